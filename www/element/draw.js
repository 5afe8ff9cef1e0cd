/**
 * Draws a lab into the layout: where it stands comes in, the views that are visible are rendered. Nothing here changes
 * the lab.
 */

import { shownColumns } from './columns.js';
import { HELP } from './keys.js';
import { ladderData } from './ladder.js';
import { TABS, fitTabs, placeStory, placeTabs } from './layout.js';
import { drawPanels } from './panels.js';
import { PANES } from './panes.js';
import {
  frameOf,
  isInteractive,
  isOffered,
  isSplit,
  isStacked,
  isStill,
  lookOf,
  placeOf,
  sinceOf,
  titleOf,
} from './scene.js';
import { suggest, suggestRepair } from './suggest.js';
import { isScriptsRun } from '../run/marks.js';
import { FOLLOW } from '../run/playback.js';
import { stopsOf } from '../run/stops.js';
import { verdictOf } from '../run/verdict.js';
import { ofOriginal, rulesOf } from '../text/about.js';
import { MARKS, SPEEDS, clock, count, rateWords, speedWords } from '../text/words.js';
import { button, h, icon, keep, once, setAttribute, setText, show } from '../view/dom.js';
import { renderAbout } from '../view/about.js';
import { renderColumns } from '../view/columns.js';
import { renderHelp } from '../view/help.js';
import { renderLadder } from '../view/ladder.js';
import { renderNodeMenu } from '../view/node-menu.js';
import { renderOutcome } from '../view/outcome.js';
import { renderNetworkChip } from '../view/params.js';
import { renderStory } from '../view/story.js';
import { renderTimeline } from '../view/timeline.js';
import { renderPlayer } from '../view/player.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../engine/messages.js').Status} Status */
/** @typedef {import('./scene.js').Scene} Scene */

/** @param {Scene} scene */
export function drawScene(scene) {
  const { layout, model } = scene;
  for (const part of [layout.outcome, layout.story, layout.main, layout.bar]) part.dataset['moment'] = model.id;
  setAttribute(layout.body, 'data-skimmed', scene.shown.isSkimmed);
  drawHead(scene);
  drawNotice(scene);
  drawStory(scene);
  drawTabs(scene);
  PANES[scene.shown.tab](scene);
  if (isSplit(scene.shown)) PANES.picture(scene);
  if (isStacked(scene.shown)) PANES['over-time'](scene);
  drawBar(scene);
  if (scene.shown.controls === 'full') drawPanels(scene);
  drawMenu(scene);
  drawColumnMenu(scene);
  // Last, because it measures: the page is laid out once.
  once(layout.tabs, `${scene.shown.tab}|${scene.shown.controls}|${scene.shown.tabsRoom}`, () => fitTabs(layout));
}

/** What runs, and over what, if that is not the usual. @param {import('../engine/messages.js').Setup} setup */
function whatRuns({ protocol, protocols, transport }) {
  const [usual = transport] = protocols.find(({ key }) => key === protocol.key)?.transports ?? [];
  return transport === usual ? protocol.title : `${protocol.title} over ${transport}`;
}

/** @param {Scene} scene */
function drawHead(scene) {
  const { lab, layout, model, shown, send } = scene;
  setText(layout.title, lab.setup.title);
  setText(layout.protocol, whatRuns(lab.setup));
  setAttribute(layout.protocol, 'title', lab.setup.protocol.summary);
  const { status, frame, last } = model;
  const isScript = isScriptsRun(status, shown.hasActions, model.marks);
  const verdict = verdictOf({
    setup: lab.setup,
    outcome: status.outcome,
    now: frame.properties,
    last,
    isFree: shown.isFree,
    isScript,
  });
  shown.verdicts.set(status.branch, verdict.standing);
  renderOutcome(layout.outcome, verdict, send);
  if (shown.controls !== 'full') return;
  setAttribute(layout.body, 'data-free', shown.isFree);
  const isToRun = model.isToRun && !shown.isFree;
  renderAbout(
    layout.about,
    {
      ...aboutShown(scene, isScript),
      measured: isToRun || shown.isFree ? [] : measuredOf(status, shown, verdict),
      isToRun,
    },
    send,
  );
  renderLadder(layout.ladder, ladderData(scene), send);
  renderNetworkChip(layout.chip, shown.isFree && isInteractive(scene) ? frame.network : [], send);
  if (!layout.ladder.parentElement) layout.about.append(layout.ladder, layout.chip);
}

/** The last sentence about a lab's rules: they seldom change. @type {WeakMap<Lab, {of: string, words: string}>} */
const ruleWords = new WeakMap();

/**
 * The author's words are of the script's own run; the rules are those of the shown frame.
 * @param {Scene} scene
 * @param {boolean} isScript - that run is shown
 */
function aboutShown({ lab, model: { frame }, shown: { about, isFree } }, isScript) {
  if (isFree || lab.setup.rules.length === 0) return { ...about, rules: '' };
  const [known, of] = [ruleWords.get(lab), frame.rules.join()];
  const words = known?.of === of ? known.words : rulesOf(lab.setup, frame.rules);
  ruleWords.set(lab, { of, words });
  return { ...about, description: isScript ? about.description : ofOriginal(about.description), rules: words };
}

/**
 * What came of the shown branch, and where there are others that are decided, of those too.
 * @param {Status} status
 * @param {import('./scene.js').Shown} shown
 * @param {import('../run/verdict.js').Verdict} verdict - of the shown branch
 * @returns {import('../view/about.js').Measured[]}
 */
function measuredOf({ branch, branches }, { verdicts }, { standing, words }) {
  if (standing === 'open') return [];
  const all = branches.flatMap(({ id, name }) => {
    const standing = verdicts.get(id) ?? 'open';
    return standing === 'open' ? [] : [{ branch: id, standing, words: `${standing} in “${name}”` }];
  });
  return all.length > 1 ? all : [{ branch, standing, words }];
}

/** @param {Scene} scene */
function drawNotice({ layout, shown, send }) {
  keep(
    layout.notices,
    shown.notice ? [shown.notice] : [],
    (notice) => notice.id,
    (notice) =>
      h(
        'p',
        { class: `notice ${notice.kind}`, role: notice.kind === 'error' ? 'alert' : 'status' },
        h('span', { text: notice.words }),
        notice.next ? button(send, notice.next.command, { class: 'link', text: notice.next.words }) : null,
        button(
          send,
          { do: 'dismiss', notice: notice.id },
          { class: 'quiet', 'aria-label': 'dismiss this notice' },
          icon('cross'),
        ),
      ),
  );
  show(layout.notices, shown.notice !== null);
}

/** @param {Scene} scene */
function drawStory(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { narrated, frame } = model;
  const isOnBar = shown.isNarrow && shown.controls === 'full';
  // On the bar a word on the branch would cover the table for as long as it is played.
  const isBrief = isOnBar && model.isPlaying;
  placeStory(layout, isOnBar);
  renderStory(
    layout.story,
    {
      narrated,
      when: whenOf(model),
      isSkimmed: shown.isSkimmed,
      smaller: stopsOf(shown, model.status).length > 0 ? '' : smallerOf(model),
      look: lookOf(narrated.mark),
      suggestions: suggestionsOf(scene),
      struck: isBrief ? null : (shown.struck.get(model.status.branch) ?? null),
      branched: isBrief ? null : shown.branched,
      isInteractive: isInteractive(scene),
      failures: frame.properties
        .filter((property) => property.standing === 'broken')
        .map((property) => ({
          words: property.words || titleOf(lab, property.id),
          frame: property.frame ?? frame.frame,
        })),
    },
    send,
  );
}

/**
 * The moment that is told, in the words in which the table's heading says what is marked.
 * @param {import('../run/view-model.js').ViewModel} model
 */
function whenOf(model) {
  const { narrated, smaller } = model;
  if (narrated.frame === 0) return 'at the start';
  return smaller === 0 ? `at ${clock(narrated.timeMs)} (frame ${narrated.frame})` : sinceOf(model);
}

/**
 * What is marked beside what is told: the smaller steps after a key frame that is still told, or before the one that
 * is.
 * @param {import('../run/view-model.js').ViewModel} model
 */
function smallerOf(model) {
  const { frame, narrated, smaller } = model;
  if (smaller > 0) return `${count(smaller, 'minor step')} since then.`;
  const before = frame.frame - frame.since - 1;
  return before <= 0 || narrated.frame === 0 ? '' : `Marks include ${count(before, 'minor step')}, ${sinceOf(model)}.`;
}

/** @param {Scene} scene */
function suggestionsOf(scene) {
  const { lab, shown, model } = scene;
  const { status } = model;
  if (shown.controls === 'none') return [];
  const isBroken = !shown.isFree && status.outcome.standing === 'broken';
  const repairs = isBroken ? suggestRepair(lab.setup, model.frame) : [];
  if (repairs.length > 0) return repairs;
  // A scenario is told first: until its end, or until the reader puts its guide away.
  const isOver = !model.isToRun && status.frame === status.frames;
  const isReaders = shown.isFree || shown.isExplored || isOver;
  return isReaders && isInteractive(scene) ? suggest(model.frame, lab.setup.requests) : [];
}

/** @param {Scene} scene */
function drawTabs(scene) {
  const { layout, shown, lab } = scene;
  const isBeside = isSplit(shown);
  placeTabs(layout, shown.controls !== 'full');
  setAttribute(layout.body, 'data-split', isBeside);
  setAttribute(layout.body, 'data-opening', scene.model.isOpening);
  for (const { id, title } of TABS) {
    const tab = /** @type {HTMLElement} */ (layout.tabs.querySelector(`[data-tab="${id}"]`));
    show(tab, isOffered(lab, id));
    setAttribute(tab, 'aria-pressed', String(id === shown.tab));
    if (id === 'state') setText(tab, isSplit({ ...shown, tab: id }) ? `${title} + picture` : title);
    const isToo = (id === 'picture' && isBeside) || (id === 'over-time' && isStacked(shown));
    show(layout.panes[id], id === shown.tab || isToo);
  }
}

/** @param {Scene} scene */
function drawBar(scene) {
  const { layout, lab, shown, send, model, forks } = scene;
  const { status, marks, nowMs, speed } = model;
  show(layout.bar, shown.controls !== 'none' || shown.notice !== null);
  if (shown.controls === 'none') return;
  const stops = stopsOf(shown, status);
  const slide = stops.findIndex(({ frame }) => frame === status.frame) + 1;
  renderPlayer(
    layout.player,
    {
      isPlaying: model.isPlaying,
      isLive: model.isLive,
      frame: status.frame,
      first: stops[0]?.frame ?? 0,
      frames: stops.at(-1)?.frame ?? status.frames,
      unit: shown.unit,
      speed,
      speeds: speedsWith(speed).map((value) => ({ value, words: speedWords(value) })),
      pace: speed === FOLLOW && model.isPlaying ? rateWords(model.rate) : '',
      place: frameOf(scene),
      time: `${slide > 0 ? `${slide} of ${stops.length} · ` : ''}${clock(nowMs)}`,
      isToRun: model.isToRun && !shown.isFree && stops.length === 0,
      isFull: shown.controls === 'full',
      canPause: isInteractive(scene),
      hasPauses: shown.pauses.size > 0 || shown.pauseOn !== '',
      isInvited: !shown.hasPlayed && !shown.isGuided,
      isStill: isStill(),
    },
    send,
  );
  renderTimeline(
    layout.timeline,
    {
      positionMs: nowMs,
      spanMs: spanOf(lab, status, nowMs),
      recordedMs: status.endMs,
      words: `${placeOf(scene)}, ${clock(nowMs)}: ${model.narrated.sentence}`,
      marks,
      hits: shown.found?.branch === status.branch ? shown.found.hits : stops,
      looks: MARKS,
      width: shown.timelineWidth,
      branches: branchesOf(scene),
      branch: status.branch,
      forkMs: (branch) => forks.get(branch.id) ?? 0,
      isInteractive: isInteractive(scene),
    },
    send,
  );
}

/**
 * The branches with what became of them; of a cluster that just runs nothing was expected.
 * @param {Scene} scene
 */
function branchesOf({ model: { status }, shown }) {
  const standingOf = (/** @type {import('../engine/messages.js').Branch} */ { id, outcome }) =>
    shown.isFree ? 'open' : (shown.verdicts.get(id) ?? outcome.standing);
  const there = status.branches.filter(({ id }) => !shown.removed.has(id) || id === status.branch);
  return there.map((branch) => ({ ...branch, outcome: { ...branch.outcome, standing: standingOf(branch) } }));
}

/** @param {number} speed */
function speedsWith(speed) {
  return SPEEDS.includes(speed) ? SPEEDS : [...SPEEDS, speed].sort((a, b) => a - b);
}

/**
 * What the slider's whole width stands for: the scenario's length, or for a run without an end a round time beyond what
 * is recorded.
 * @param {Lab} lab
 * @param {Status} status
 * @param {number} positionMs
 */
function spanOf(lab, status, positionMs) {
  const recorded = Math.max(positionMs, ...status.branches.map((branch) => branch.endMs));
  if (lab.setup.endMs !== null && recorded <= lab.setup.endMs) return lab.setup.endMs;
  const wanted = Math.max(recorded * 1.08, 10_000);
  const size = 10 ** Math.floor(Math.log10(wanted));
  return (Math.ceil((wanted / size) * 2) / 2) * size;
}

/** @param {Scene} scene */
function drawMenu({ layout, lab, shown, model, send }) {
  const { menu } = layout;
  if (shown.menuNode === null) return;
  const { frame } = model;
  const row = frame.rows.find((one) => one.node === shown.menuNode);
  if (!row) return;
  const others = frame.rows.filter((one) => one.name !== row.name && one.status !== 'left');
  const isCutOff =
    others.length > 0 &&
    others.every((other) => frame.cuts.some((cut) => cut.from === row.name && cut.to === other.name));
  menu.dataset['node'] = String(row.node);
  menu.setAttribute('aria-label', row.name);
  renderNodeMenu(
    menu,
    {
      row,
      isCutOff,
      hasPeers: others.length > 0,
      hasRequests: lab.setup.requests.length > 0,
      aheadMs: model.nowMs - frame.timeMs,
    },
    send,
  );
}

/** @param {Scene} scene */
function drawColumnMenu(scene) {
  const { layout, lab, shown, send } = scene;
  if (!layout.columnMenu.matches(':popover-open')) return;
  const places = shownColumns(scene);
  const own = lab.setup.columns.slice(0, lab.setup.columns.length - shown.computed.length);
  const columns = own.map(({ title, help, isDurable }, index) => ({
    index,
    title,
    help,
    isDurable,
    isShown: places.includes(index),
    isUsed: shown.usedColumns.has(index),
  }));
  const { computed, columnError: error } = shown;
  const isAsUsual = shown.columnChoice.size === 0;
  renderColumns(layout.columnMenu, { columns, isAsUsual, computed, error, example: `${own[0]?.id} is …` }, send);
}

/** @param {Pick<Scene, 'layout' | 'send'>} scene */
export function drawHelp({ layout, send }) {
  renderHelp(
    layout.help,
    { keys: HELP, marks: Object.entries(MARKS).map(([kind, { shape, word }]) => ({ kind, shape, word })) },
    send,
  );
}
