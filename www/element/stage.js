/**
 * Everything of the element that is not its shell: takes the lab that was opened, puts the parts together, and carries
 * out what views and keys ask for. Ends with its signal.
 */

import { carryOut, play, tellEnd } from './commands.js';
import { namedColumns } from './columns.js';
import { createActions } from './actions.js';
import { createDrawing } from './redraw.js';
import { dropAim } from './goal.js';
import { followMoment, pointAtLab } from './lab-link.js';
import { createLayout } from './layout.js';
import { listen, listenToPage, lookForGuide, measure } from './listen.js';
import { readLook, readPart } from './look.js';
import { createMenus } from './menus.js';
import { createShown, note, tabOf } from './parts.js';
import { createReflection } from './reflect.js';
import { showsTrace, isStill } from './scene.js';
import { browserTicker } from './ticker.js';
import { BrokenCoreError } from '../engine/engine-error.js';
import { captureLink } from '../run/capture.js';
import { diagnosticOf, sentenceOf } from '../run/open.js';
import { createPace } from '../run/pace.js';
import { createPlayback } from '../run/playback.js';
import { createQueue } from '../run/queue.js';
import { createWalk } from '../run/walk.js';
import { setText } from '../view/dom.js';

export { loadStyle } from './style.js';

/** @typedef {import('./parts.js').Parts} Parts */
/** @typedef {import('../view/dom.js').Command} Command */

const QUIET = 'Nothing more will happen on its own. Do something, or go back.';

/**
 * @typedef {object} StageOptions
 * @property {import('../run/open.js').Wanted} wanted
 * @property {string} tour - its name; '' for none
 * @property {string} frames - those to show like slides: "3,7,9"
 * @property {() => void} renew - has the element open its run anew
 * @property {boolean} ownsHash
 * @property {(broken: BrokenCoreError, run: import('../run/record.js').Record) => void} onBroken - the core is of
 *   no use any more; with the run as it was last seen
 */

/**
 * What of them can change while the lab is open.
 * @typedef {import('./look.js').Look} Look
 */

/**
 * @typedef {object} Stage
 * @property {import('../run/journal.js').JournalledLab} lab
 * @property {(command: Command) => Promise<unknown>} send - resolves when it is carried out and drawn, with the error
 *   where it was refused
 * @property {() => Promise<void>} rest - nobody looks: it stands still and gives its workers back
 * @property {() => void} wake - somebody looks again: it goes on as it was
 * @property {() => boolean} isPlaying
 * @property {() => number} speed
 * @property {boolean} isFree - no scenario was asked for
 * @property {() => {tab: import('../view/dom.js').Tab, unit: 'key' | 'all', removed: number[]}} shownView - the view,
 *   which frames are walked, and
 *   which branches were deleted
 * @property {() => boolean} hasActions - something was done by hand, or the link that was opened may hold such actions
 * @property {() => Promise<string>} link - the fragment that leads to the shown moment
 * @property {(attribute: string) => void} configure - takes up what this attribute says now
 */

/**
 * @param {import('./look.js').ConsensusLab} host
 * @param {ShadowRoot} root
 * @param {StageOptions} given
 * @param {Awaited<ReturnType<typeof import('./open-run.js').openRun>>} opened
 * @param {AbortSignal} signal
 * @returns {Stage}
 */
export function createStage(host, root, given, opened, signal) {
  const options = { ...given, ...readLook(host), wanted: opened.wanted };
  const { lab, isFree } = opened;
  const parts = assemble({ host, root, options, opened, signal });
  const { shown, layout, playback, drawing } = parts;
  for (const words of opened.notices) note(shown, words);
  shown.stops = opened.stops;
  configure(parts, { speed: options.speed, label: options.label, labPage: options.labPage, columns: options.columns });
  root.replaceChildren(layout.body);
  opened.chapter?.showCard(parts);
  lookForGuide(parts);
  measure(parts);
  drawing.draw();
  // The rail's width is known when it is there.
  if (measure(parts)) drawing.draw();
  listen(parts);
  followMoment(parts, () => linkOf(parts));
  if (options.hasPageKeys) listenToPage(parts);
  if (host.autoplay && !opened.isPlaced && !isStill()) play(parts);
  return {
    lab,
    isFree,
    send: (command) => send(parts, command),
    ...sleeper(parts),
    link: () => linkOf(parts),
    configure: (attribute) => {
      configure(parts, readPart(host, attribute));
      drawing.request();
    },
    shownView: () => ({ tab: shown.tab, unit: shown.unit, removed: [...shown.removed] }),
    isPlaying: playback.isPlaying,
    hasActions: () => shown.hasActions,
    speed: playback.speed,
  };
}

/**
 * Makes the parts. They know each other through the one object that holds them all, and use it when all are there.
 * @param {{host: HTMLElement, root: ShadowRoot, options: StageOptions & Look, opened: import('../run/open.js').Opened,
 *   signal: AbortSignal}} given
 * @returns {Parts}
 */
function assemble({ host, root, options, opened, signal }) {
  const { lab, isFree } = opened;
  const shown = createShown(opened, options);
  const parts = /** @type {Parts} */ ({ host, root, signal, lab, shown, alone: createQueue() });
  parts.onBroken = options.onBroken;
  parts.showError = (error) => showError(parts, error);
  parts.forks = opened.traces?.forks ?? new Map();
  parts.emit = (name, detail = {}) =>
    host.dispatchEvent(new CustomEvent(name, { detail, bubbles: true, composed: true }));
  parts.send = (command) => void send(parts, command);
  parts.carryOut = async (command) => void (await send(parts, command));
  parts.layout = createLayout(parts.send);
  parts.playback = createPlayback({
    lab,
    alone: parts.alone,
    isEndless: isFree,
    unit: () => shown.unit,
    onShow: () => parts.drawing.inTime(),
    onPause: (cause) => paused(parts, cause),
    onError: parts.showError,
    ticker: browserTicker,
    pace: createPace(lab),
  });
  parts.walk = createWalk({
    lab,
    alone: parts.alone,
    pause: parts.playback.pause,
    unit: () => shown.unit,
    note: (words) => note(shown, words),
    isFree,
    onArrival: (isOtherBranch, end) => arrived(parts, isOtherBranch, end),
  });
  parts.drawing = createDrawing(parts);
  parts.menus = createMenus(parts);
  parts.actions = createActions(parts);
  parts.reflection = createReflection({
    ...parts,
    speak: (words) => setText(parts.layout.spoken, words),
    link: options.ownsHash ? () => lab.fingerprints.prepare().then(() => linkOf(parts)) : null,
    isExpected: !isFree,
  });
  signal.addEventListener('abort', () => {
    parts.drawing.dispose();
    parts.playback.dispose();
    lab.dispose();
  });
  return parts;
}

/**
 * Carries out what is asked for, and draws what came of it.
 * @param {Parts} parts
 * @param {Command} command
 * @returns {Promise<unknown>} the error, if there was one
 */
async function send(parts, command) {
  let refused = null;
  try {
    await carryOut(parts, command);
  } catch (error) {
    // Whoever has called the element is told the nearest word, too.
    if (error instanceof Error && diagnosticOf(error)?.nearest) error.message = sentenceOf(error);
    refused = error;
    showError(parts, error);
  }
  if (!parts.signal.aborted) await parts.alone(parts.drawing.draw).catch(parts.showError);
  return refused;
}

/**
 * A run that is far from where somebody looks.
 * @param {Parts} parts
 * @returns {Pick<Stage, 'rest' | 'wake'>}
 */
function sleeper(parts) {
  let isInterrupted = false;
  return {
    async rest() {
      isInterrupted = parts.playback.isPlaying();
      if (isInterrupted) parts.playback.pause('unseen');
      await parts.alone(parts.lab.rest);
    },
    wake() {
      if (isInterrupted) play(parts);
      isInterrupted = false;
    },
  };
}

/** @param {Parts} parts @param {unknown} error */
function showError({ signal, lab, shown, emit, drawing, onBroken }, error) {
  if (signal.aborted) return;
  if (error instanceof BrokenCoreError) {
    const { isFree, tab, unit } = shown;
    onBroken(error, { ...lab.lastSeen(), isFree, tab, unit, address: '' });
    return;
  }
  const message = sentenceOf(error);
  note(shown, message, 'error');
  emit('lab-error', { message, detail: diagnosticOf(error) });
  drawing.request();
}

/** @param {Parts} parts @param {import('../run/playback.js').PauseCause} cause */
function paused(parts, cause) {
  if (parts.signal.aborted) return;
  parts.emit('lab-pause', { cause });
  parts.reflection.settle();
  dropAim(parts);
  if (cause === 'ended') tellEnd(parts);
  if (cause === 'quiet') note(parts.shown, showsTrace(parts.lab) ? 'The trace ends here.' : QUIET);
  parts.drawing.request();
}

/**
 * Somebody has gone to another moment.
 * @param {Parts} parts
 * @param {boolean} isOtherBranch
 * @param {'end' | 'finish'} [end]
 */
function arrived({ lab, shown, playback }, isOtherBranch, end) {
  playback.jumped(end === 'end' ? playback.ranMs() : end === 'finish' ? (lab.setup.endMs ?? 0) : 0);
  Object.assign(shown, { isFollowing: false, momentsFrom: null, logFrom: null });
  if (isOtherBranch) shown.branched = null;
}

/** The fragment that leads to the shown moment. @param {Parts} parts */
function linkOf({ lab, alone, shown }) {
  return alone(() => captureLink(lab, shown));
}

/** @param {Parts} parts @param {Partial<Look>} changed */
function configure({ host, lab, shown, layout, playback }, { tab, controls, speed, hasKeys, label, labPage, columns }) {
  if (tab) shown.tab = tabOf(lab, tab);
  if (controls) shown.controls = controls;
  if (speed !== undefined) {
    playback.setSpeed(speed);
    shown.isSpeedChosen = host.hasAttribute('speed');
  }
  if (hasKeys !== undefined) shown.hasKeys = hasKeys;
  if (label !== undefined) layout.body.setAttribute('aria-label', label || `Consensus lab: ${lab.setup.title}`);
  if (columns !== undefined) {
    const { places, mistake } = namedColumns(lab.setup, columns);
    shown.named = places;
    if (mistake !== '') note(shown, mistake, 'error');
    else if (shown.notice?.words.startsWith('There is no column')) shown.notice = null;
  }
  if (labPage !== undefined) pointAtLab(layout, labPage);
  // In a small element what happened scrolls by itself.
  layout.story.tabIndex = shown.controls === 'full' ? -1 : 0;
  layout.body.dataset['controls'] = shown.controls;
  layout.body.dataset['keys'] = String(shown.hasKeys);
}
