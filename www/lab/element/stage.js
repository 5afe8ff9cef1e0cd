/**
 * Builds the element around an open lab: creates the parts, gives each what it needs, and disposes of them when the
 * signal is aborted.
 */

import { prepareTrail } from '../run/saved/journal.js';
import { keptCardsOf } from './cards/kept.js';
import { createCommands } from './commands.js';
import { namedColumns } from './table/columns.js';
import { createActions } from './actions/actions.js';
import { createDrawing } from './redraw.js';
import { followMoment, pointAtLab } from './shell/lab-link.js';
import { createLayout } from './layout.js';
import { listen, listenToPage, measure } from './input/listen.js';
import { loadDiagrams, loadLinks, loadPanes, loadTools, loadView, loadedPanes, loadedTools } from './load-parts.js';
import { readLook, readPart } from './shell/settings.js';
import { createMenus } from './input/menus.js';
import { createPlayer } from './playback/player.js';
import { createReflection } from './shell/reflect.js';
import { hasStaticFigure } from './shell/static-figure.js';
import { isStill } from './scene.js';
import { createShown, note, tabOf, usualTab } from './view-state.js';
import { browserTicker } from './playback/ticker.js';
import { BrokenCoreError, EngineError } from '../engine/engine-error.js';
import { diagnosticOf, messageOf } from '../run/open.js';
import { createPace } from '../run/play/pace.js';
import { createPlayback } from '../run/play/playback.js';
import { ownPlugin } from '../run/plugin-code.js';
import { createQueue } from '../run/play/queue.js';
import { createNavigation } from '../run/play/navigation.js';
import { h, setText } from '../../viewer/dom.js';

export { loadStyle } from './style.js';

/** @import { Needs } from './needs.js' */
/** @typedef {import('../view/commands.js').Command} Command */

/**
 * @typedef {object} StageOptions
 * @property {import('../run/open.js').Wanted} wanted
 * @property {string} tour - the address of a built-in lesson, or ''
 * @property {string} frames - the frames to show as slides, such as "3,7,9"
 * @property {() => void} reopen - makes the element reopen its run
 * @property {boolean} ownsHash
 * @property {(broken: BrokenCoreError, past: import('../run/open.js').Past, frame: number) => void} onBroken - called
 *   when the core has crashed, with the last known state of the run
 */

/**
 * The settings that can change while the lab is open.
 * @typedef {import('./shell/settings.js').Look} Look
 */

/**
 * @typedef {object} Stage
 * @property {import('../run/saved/journal.js').JournalledLab} lab
 * @property {(command: Command) => Promise<unknown>} send - runs a command and redraws; resolves with the error if it
 *   was refused
 * @property {() => Promise<void>} rest - pauses and releases the workers while the element is out of view
 * @property {() => void} wake - resumes after `rest`
 * @property {() => boolean} isPlaying
 * @property {() => Record<string, boolean>} rulesNow - whether each rule is on at the shown frame
 * @property {() => number} speed
 * @property {boolean} isFree - the cluster runs without a scenario
 * @property {() => {tab: import('../view/commands.js').Tab, unit: 'key' | 'all', removed: number[]}} shownView - the
 *   current view, the step unit and the deleted branches
 * @property {() => Promise<import('../../viewer/index.js').Deck>} cards - those of the shown branch
 * @property {() => ReturnType<typeof keptCardsOf>} keptCards - what a saved run has of them
 * @property {() => boolean} hasActions - the user has changed the run, or it came from a link that may have changes
 * @property {(hasSource: boolean) => Promise<string>} link - the URL fragment for the current frame
 * @property {() => Promise<string>} address - the same for the address bar
 * @property {(attribute: string) => void} configure - applies the current value of an attribute
 */

/**
 * @param {import('./shell/settings.js').ConsensusLab} host
 * @param {ShadowRoot} root
 * @param {StageOptions} given
 * @param {Awaited<ReturnType<typeof import('./shell/open-run.js').openRun>>} opened
 * @param {AbortSignal} signal
 * @returns {Stage}
 */
export function createStage(host, root, given, opened, signal) {
  const options = { ...given, ...readLook(host), wanted: opened.wanted };
  const { lab, isFree } = opened;
  const { shown, layout, playback, player, drawing, send, showError, link, address, exclusive } = assemble(
    host,
    root,
    options,
    opened,
    signal,
  );
  const apply = (/** @type {Partial<Look>} */ look) => configure({ host, lab, shown, layout, playback }, look);
  shown.stops = opened.stops;
  shown.written = opened.written;
  apply({ speed: options.speed, label: options.label, labPage: options.labPage, columns: options.columns });
  const adoptTools = () => {
    const sheet = loadedTools()?.sheet;
    const [base, ...others] = root.adoptedStyleSheets;
    if (!signal.aborted && base && sheet) root.adoptedStyleSheets = [...new Set([base, sheet, ...others])];
  };
  const needTools = () => {
    if (shown.controls !== 'full') return;
    loadTools().then(adoptTools).then(drawing.request, showError);
    if (lab.setup.appearance.hasDiagrams) loadDiagrams(lab.setup).then(drawing.request, showError);
  };
  const needPanes = () => loadView(shown.tab)?.then(drawing.request, showError);
  adoptTools();
  const from = ownPlugin(lab.setup)?.from;
  if (from) layout.bar.append(h('strong', { class: 'badge off foreign-code', text: `code from this ${from}` }));
  const staticFigure = hasStaticFigure(host) && h('slot', { class: 'static-figure' });
  for (const part of [...root.childNodes]) if (!isKeptSlides(part)) part.remove();
  root.append(h('div', { class: 'lab-container' }, layout.body, staticFigure));
  opened.lesson?.mount({ root, signal, lab, exclusive, shown, layout, send, showError });
  measure({ host, layout, shown });
  // On the lab's page, a scenario's cards are all there at once, and are read from the first.
  const isRead = options.isFramed && shown.tab === 'over-time' && !isFree;
  const isAutoplay = host.autoplay && !opened.isPlaced && !isStill() && !isRead && !opened.lesson;
  if (isAutoplay) shown.snapFrom = undefined;
  drawing.draw();
  // The width of the timeline is known only after the first draw.
  if (measure({ host, layout, shown })) drawing.draw();
  listen({ host, root, signal, shown, layout, playback, drawing, send });
  followMoment({ layout, playback, showError, signal }, async () => host.dataset['address'] ?? link(true));
  if (options.hasPageKeys) listenToPage({ host, signal, shown, send });
  // `controls` or `view` may have been set while the run was opening.
  if (!loadedTools()) needTools();
  needPanes();
  const { comparison } = opened;
  const { branch, branches } = lab.status();
  if (comparison && branches[comparison.a] && branches[comparison.b] && [comparison.a, comparison.b].includes(branch)) {
    // Until it is open, the address must not be rewritten without it.
    const { a, b, at, search } = comparison;
    Object.assign(shown, { comparison: { a, b, at, search }, isComparing: true });
    void send({ do: 'compare', ...comparison }).then(() => Object.assign(shown, { isComparing: false }));
  }
  if (lab.realTime || isAutoplay) player.play();
  if (lab.realTime) void send({ do: 'real-time', what: 'watch' });
  const presenting = opened.isPresented ? send({ do: 'present', isOn: true }) : null;
  return {
    lab,
    isFree,
    send: presenting ? (command) => presenting.then(() => send(command)) : send,
    rest: player.rest,
    wake: player.wake,
    link,
    address,
    configure: (attribute) => {
      apply(readPart(host, attribute));
      if (attribute === 'controls') needTools();
      if (presenting && (attribute === 'view' || shown.controls === 'full')) shown.slides?.close?.();
      needPanes();
      drawing.request();
    },
    cards: () => cardsOf({ exclusive, drawing, send, signal }),
    keptCards: () => keptCardsOf(lab, shown),
    shownView: () => viewOf(shown),
    isPlaying: playback.isPlaying,
    rulesNow: () => rulesNow(lab),
    hasActions: () => shown.hasActions,
    speed: playback.speed,
  };
}

/**
 * Creates the parts in dependency order. A part reaches a later one only through a callback, which it must not call
 * while it is being created.
 * @param {HTMLElement} host
 * @param {ShadowRoot} root
 * @param {StageOptions & Look} options
 * @param {Parameters<typeof createShown>[0]} opened
 * @param {AbortSignal} signal
 */
function assemble(host, root, options, opened, signal) {
  const { lab, isFree } = opened;
  const shown = createShown(opened, options);
  const exclusive = createQueue();
  const forks = opened.traces?.forks ?? new Map();
  const comparison = () => (layout.compare.hidden && !shown.isComparing ? null : shown.comparison);
  const { link, address } = createLinks({ lab, shown, exclusive }, comparison, opened.hasLinkedSource);
  const unit = () => shown.unit;
  const emit = (/** @type {string} */ name, detail = {}) =>
    host.dispatchEvent(new CustomEvent(name, { detail, bubbles: true, composed: true }));

  const layout = createLayout(send);
  const playback = createPlayback({
    lab,
    exclusive,
    isEndless: isFree,
    unit,
    onShow: () => drawing.onTick(),
    onPause: (cause) => {
      if (signal.aborted) return;
      player.onPause(cause);
      drawing.request();
    },
    onError: showError,
    ticker: browserTicker(() => shown.tab === 'over-time' && Boolean(lab.realTime?.isRunning)),
    pace: createPace(lab),
  });
  const walk = createNavigation({
    lab,
    exclusive,
    pause: playback.pause,
    unit,
    note: (words) => note(shown, words),
    isFree,
    onArrival: (isOtherBranch, end) => arrived({ lab, shown, playback }, isOtherBranch, end),
  });
  const reflection = createReflection({
    host,
    lab,
    playback,
    emit,
    signal,
    speak: (words) => setText(layout.spoken, words),
    link: options.ownsHash ? () => prepareTrail(lab).then(address) : null,
    isExpected: !isFree,
  });
  const player = createPlayer({ lab, exclusive, shown, playback, walk, reflection, emit });
  const view = { root, signal, shown, layout };
  const drawing = createDrawing({ ...view, lab, exclusive, forks, playback, player, reflection, send, showError });
  const menus = createMenus({ ...view, drawing });
  const actions = createActions({ lab, exclusive, playback, shown, forks, emit });
  const parts = { playback, player, walk, actions, menus, drawing };
  const runCommand = createCommands({ ...view, ...parts, host, lab, exclusive, send, showError });

  /** @param {Command} command @returns {Promise<unknown>} the error, if the command was refused */
  async function send(command) {
    let refused = null;
    const compared = comparison();
    try {
      await runCommand(command);
    } catch (error) {
      // The caller of the element's method gets the suggestion too.
      if (error instanceof Error && diagnosticOf(error)?.nearest) error.message = messageOf(error);
      refused = error;
      showError(error);
    }
    if (isDrawnLater(command)) drawing.request();
    else if (!signal.aborted) await exclusive(drawing.draw).catch(showError);
    if (comparison() !== compared) reflection.settle();
    return refused;
  }

  /** @param {unknown} error */
  function showError(error) {
    if (signal.aborted) return;
    if (error instanceof BrokenCoreError) {
      options.onBroken(error, ...lastKnown(lab, shown));
      return;
    }
    const message = messageOf(error);
    note(shown, message, 'error');
    emit('lab-error', { message, detail: diagnosticOf(error) });
    drawing.request();
  }

  signal.addEventListener('abort', () => {
    drawing.dispose();
    playback.dispose();
    lab.dispose();
  });
  return { shown, layout, playback, player, drawing, send, showError, link, address, exclusive };
}

/** A lesson's slides outlive the stage of each of its runs. @param {Node} part */
const isKeptSlides = (part) => part instanceof Element && part.matches('.slides-container');

/** A program may add many frames between two of the screen's. @param {Command} command */
const isDrawnLater = (command) => typeof command !== 'string' && command.do === 'add-frames';

/** @param {Needs<'exclusive' | 'drawing' | 'send' | 'signal'>} needs */
async function cardsOf(needs) {
  await loadPanes();
  return /** @type {NonNullable<ReturnType<typeof loadedPanes>>} */ (loadedPanes()).settledDeck(needs);
}

/**
 * What a new core can restore of a run whose core has crashed, and its frame.
 * @param {Stage['lab']} lab @param {import('./scene.js').Shown} shown
 * @returns {[import('../run/open.js').Past, number]}
 */
function lastKnown(lab, shown) {
  const record = { ...lab.lastSeen(), isFree: shown.isFree, ...viewOf(shown), address: '' };
  const refuse = (/** @type {string} */ reason) => {
    throw new EngineError('The run could not be restored.', reason);
  };
  return [{ record: Promise.resolve(record), refuse }, record.frame];
}

/** @param {Stage['lab']} lab */
function rulesNow(lab) {
  const { rules } = lab.frame();
  return Object.fromEntries(lab.setup.rules.map((rule, index) => [rule.id, rules[index] ?? rule.default]));
}

/** What a saved run has of the view state. @param {import('./scene.js').Shown} shown */
const viewOf = ({ tab, unit, removed }) => ({ tab, unit, removed: [...removed] });

/**
 * @param {Needs<'lab' | 'shown' | 'exclusive'>} needs
 * @param {() => import('../run/saved/link.js').Comparison | null} comparison - the one that is shown
 * @param {boolean} [hasLinkedSource] - the plug-in's source came in the address
 */
function createLinks({ lab, shown, exclusive }, comparison, hasLinkedSource = false) {
  const capture = (/** @type {boolean} */ hasSource, /** @type {boolean} */ hasPlace) =>
    exclusive(async () => {
      const { captureLink, hasStory } = await loadLinks();
      await prepareTrail(lab);
      const kept = keptCardsOf(lab, shown, Boolean(comparison()) || hasStory(lab));
      const cards = kept && !hasPlace ? { ...kept, first: undefined } : kept;
      return captureLink(lab, { ...shown, cards }, comparison(), { hasSource });
    });
  // Browsers keep, sync and suggest addresses, so no source is added to one. Nor does scrolling change it.
  return {
    link: (/** @type {boolean} */ hasSource) => capture(hasSource, true),
    address: () => capture(hasLinkedSource, false),
  };
}

/**
 * Updates playback and the view state after a seek.
 * @param {Needs<'lab' | 'shown' | 'playback'>} needs
 * @param {boolean} isOtherBranch
 * @param {'end' | 'finish'} [end]
 */
function arrived({ lab, shown, playback }, isOtherBranch, end) {
  playback.jumped(end === 'end' ? playback.ranMs() : end === 'finish' ? (lab.setup.endMs ?? 0) : 0);
  Object.assign(shown, { isFollowing: false, logFrom: null });
  if (isOtherBranch) shown.branched = null;
}

/** @param {Needs<'host' | 'lab' | 'shown' | 'layout' | 'playback'>} needs @param {Partial<Look>} changed */
function configure({ host, lab, shown, layout, playback }, { tab, controls, speed, hasKeys, label, labPage, columns }) {
  if (tab) shown.isExact = false;
  if (tab !== undefined)
    shown.tab = tabOf(
      lab,
      tab ?? usualTab(lab, readLook(/** @type {import('./shell/settings.js').ConsensusLab} */ (host))),
    );
  if (controls) shown.controls = controls;
  if (speed !== undefined) {
    playback.setSpeed(speed);
    shown.isSpeedChosen = host.hasAttribute('speed');
  }
  if (hasKeys !== undefined) shown.hasKeys = hasKeys;
  if (label !== undefined) layout.body.setAttribute('aria-label', label || `Consensus lab: ${lab.setup.title}`);
  if (columns !== undefined) {
    const { places, errorMessage } = namedColumns(lab.setup, columns);
    Object.assign(shown, { named: places });
    if (errorMessage !== '') {
      note(shown, errorMessage, 'error');
      shown.columnNotice = shown.noticesMade;
    } else if (shown.notice?.id === shown.columnNotice) shown.notice = null;
  }
  if (labPage !== undefined) pointAtLab(layout, labPage);
  // A long caption scrolls.
  layout.story.tabIndex = 0;
  layout.body.dataset['controls'] = shown.controls;
  layout.body.dataset['keys'] = String(shown.hasKeys);
}
