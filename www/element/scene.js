/**
 * What drawing needs to know, and what all that is drawn has in common: where one stands, what a mark looks like.
 */

import { MARKS, clock, grouped } from '../text/words.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('../engine/messages.js').Status} Status */
/** @typedef {import('../view/dom.js').Send} Send */
/** @typedef {import('./layout.js').Layout} Layout */

/**
 * What a person has set on the page; nothing of the run itself.
 * @typedef {object} Shown
 * @property {import('../view/dom.js').Tab} tab
 * @property {'key' | 'all'} unit
 * @property {string} relation
 * @property {string} sheet
 * @property {string} sheetNode - whose rows the sheet shows; '' for all
 * @property {Set<number>} recorded - the branches that "Over time" has run to the end of the scenario
 * @property {number | null} logFrom - where the window of the logs starts; null: it follows the frame
 * @property {string} logNode - whose steps the logs show; '' for all
 * @property {Map<number, boolean>} columnChoice - the columns that a person has switched on or off
 * @property {number[]} named - the columns that the author has named; none: those that there are to see
 * @property {string[]} computed - the conditions that were added as columns; they stand behind the others
 * @property {string} columnError - what is wrong with the one that was added last; '' for nothing
 * @property {Set<number>} usedColumns - those that hold something or once did
 * @property {Set<number>} nonzeroColumns - those of them that have held more than zeros
 * @property {number | null} menuNode
 * @property {boolean} isFollowing
 * @property {boolean} isNarrow
 * @property {boolean} isWide - the header has space for the view tabs
 * @property {boolean} isPhone - the frame is a single column
 * @property {number} heightEm - the height of the element
 * @property {{branch: number, frame: number, since: number} | null} since - a frame whose previous table a guide chose
 * @property {number} rowsMax - the most nodes that the run has shown
 * @property {boolean} canPicture - the run has a picture
 * @property {import('./layout.js').Tool} tool - the selected tab of the tool panel
 * @property {boolean} isToolWanted - a guide or the user has asked for a tool, so the panel shows beside a guide too
 * @property {boolean} isSkimmed - the slider is dragged fast, or a crowd plays at top speed: timers, reasons and
 *   arrows are left out
 * @property {boolean} isCrowd - there are, or once were, more nodes than the picture draws
 * @property {boolean} isSpeedChosen - by the reader or the page; until then it goes by the view
 * @property {boolean} hasPlayed
 * @property {boolean} isGuided - the page has put a guide beside the run, with a button of its own
 * @property {boolean} isExplored - a guide was there, and the reader has put it away
 * @property {boolean} hasActions - something was done by hand, or the link that was opened may hold such actions
 * @property {boolean} isFree - no scenario was asked for: the cluster just runs, and nothing is expected of it
 * @property {{description: string, claim: string}} about - what the scenario shows, in sentences
 * @property {'full' | 'mini' | 'none'} controls
 * @property {boolean} hasKeys - the element takes keys
 * @property {Map<number, 'open' | 'holds' | 'broken'>} verdicts - branch → how it stood when it was last seen
 * @property {number} timelineWidth
 * @property {Map<number, {line: string, name: string, branch: number, frame: number}>} struck - branch → what was
 *   struck out to make it, and where that is still
 *   done
 * @property {{words: string, name: string, branch: number, frame: number} | null} branched
 * @property {Set<number>} removed - the branches that were deleted: the lab keeps them, the page shows them no more
 * @property {Notice | null} notice - the newest; another takes its place, and the next act puts it away
 * @property {{words: string, branch: number, frames: number, hits: import('../engine/messages.js').Hit[]} | null}
 *   found - what was looked for, and where it is
 * @property {{branch: number, frames: number, calls: import('../engine/messages.js').ClientCall[]} | null} calls - what
 *   clients asked, as it was last looked for
 * @property {import('../run/stops.js').Stop[]} stops - the frames that the author wants shown like slides
 * @property {string} pauseOn - what playing pauses at, as a search has it; '' for nothing
 * @property {Set<import('../view/dom.js').Pause>} pauses - what else it pauses on
 * @property {boolean} isWatching - the lab stops at what is looked for while it runs on
 * @property {number} noticesMade - how many there have been
 * @property {Record<string, import('../engine/messages.js').Harm> | null} harms - what breaks without each rule; null:
 *   nobody has opened the rules yet
 * @property {Record<string, import('../engine/messages.js').Tour[]>} tours - those that use each rule
 * @property {boolean} isOpening - nobody has touched the story yet that begins at a certain time
 */

/**
 * `next`: an action to offer. `opening`: the part of `words` that was reported when the run opened.
 * @typedef {{id: number, kind: 'error' | 'note', words: string, opening?: string, next?: {words: string,
 *   command: import('../view/dom.js').Command}}} Notice
 */

/**
 * @typedef {object} Scene
 * @property {Lab} lab
 * @property {Layout} layout
 * @property {Shown} shown
 * @property {Send} send
 * @property {import('../run/view-model.js').ViewModel} model - of where the lab stood when the drawing began
 * @property {(branch: number, from: number, end: number) => import('../engine/messages.js').StoryLine[]} storyLog
 * @property {Map<number, number>} forks - branch → the time of its fork
 */

/**
 * Whether the protocol has anything for a view to show.
 * @param {Pick<Lab, 'setup'>} lab
 * @param {import('../view/dom.js').Tab} tab
 */
export function isOffered({ setup }, tab) {
  if (tab === 'clients') return setup.requests.length > 0 || showsHistory({ setup });
  if (tab === 'relations') return setup.relations.length > 0;
  // A trace without messages has none to show, and its rows need not be nodes.
  if (/^(messages|picture|space-time)$/.test(tab) && showsTrace({ setup })) return setup.kinds.length > 0;
  return tab !== 'inside' || setup.sheets.length > 0;
}

/** Whether the run is a trace from elsewhere, which nobody can change. @param {Pick<Lab, 'setup'>} lab */
export function showsTrace({ setup }) {
  return setup.module === 'trace';
}

/**
 * How a run's times are written. A trace has none: it plays one step per second, and shows the number of the step.
 * @param {Pick<Lab, 'setup'>} lab
 * @returns {(timeMs: number) => string}
 */
export function clockOf(lab) {
  return showsTrace(lab) ? (timeMs) => `step ${grouped(Math.floor(timeMs / 1000))}` : clock;
}

/** Whether that trace is a client history. @param {Pick<Lab, 'setup'>} lab */
export function showsHistory({ setup }) {
  return showsTrace({ setup }) && setup.protocol.key === 'history';
}

/** @param {Scene} scene */
export function isInteractive({ lab, shown }) {
  return shown.controls === 'full' && !showsTrace(lab);
}

/** The height in em that an embed needs for a row of the table, and for the picture, caption and player. */
const EMBED_EM = { row: 2.45, rest: 24 };

/** Whether the picture is shown together with the table. @param {Shown} shown */
export function isSplit({ canPicture, isCrowd, tab, controls, heightEm, rowsMax }) {
  const fits = controls === 'full' || (controls === 'mini' && heightEm >= EMBED_EM.rest + rowsMax * EMBED_EM.row);
  return canPicture && !isCrowd && tab === 'state' && fits;
}

/** Whether the picture is shown, alone or beside the table. @param {Shown} shown */
export function isPictured(shown) {
  return (shown.tab === 'picture' && !shown.isCrowd) || isSplit(shown);
}

/** A guide and the strip of Over time need the tools' space, unless a tool is asked for. @param {Shown} shown */
export function hasTools({ controls, isGuided, isToolWanted, tab }) {
  return controls === 'full' && (isToolWanted || !(isGuided || tab === 'over-time'));
}

/** @param {Shown} shown */
export function hasHistory({ controls, tab, isGuided, isPhone }) {
  return controls === 'full' && tab === 'state' && !isGuided && !isPhone;
}

/** The index of the column that holds each node's term; -1 if there is none. @param {Lab['setup']} setup */
export function termColumn({ columns }) {
  return columns.findIndex(({ kind }) => kind === 'term');
}

/**
 * Whether the run is counted in steps because its times mean nothing: no time passes in it, or it is a trace without
 * times, whose states the engine spaces a second apart.
 * @param {Pick<Scene, 'lab' | 'model'>} scene
 */
export function isTimeless({ lab, model: { status, nowMs, frame } }) {
  if (showsTrace(lab)) return status.endMs === status.frames * 1000;
  const hasStarted = status.frames > frame.rows.length;
  return hasStarted && nowMs === 0 && (lab.setup.endMs ?? 0) <= 1 && status.branches.every(({ endMs }) => endMs === 0);
}

/** @type {MediaQueryList | undefined} */
let noMotion;

/** Whether the reader wants no motion. */
export function isStill() {
  noMotion ??= matchMedia('(prefers-reduced-motion: reduce)');
  return noMotion.matches;
}

/** @param {Lab} lab @param {string} id */
export function titleOf(lab, id) {
  return lab.setup.properties.find((property) => property.id === id)?.title ?? id;
}

/** @param {Mark['kind'] | ''} kind */
export function lookOf(kind) {
  const look = kind === '' ? undefined : MARKS[kind];
  return look ? { shape: /** @type {import('../view/dom.js').IconName} */ (look.shape), word: look.word } : null;
}

/** @param {Scene} scene */
export function placeOf(scene) {
  const { status } = scene.model;
  return `${frameOf(scene)}${status.branches.length > 1 ? ` · ${nameOf(status, status.branch)}` : ''}`;
}

/** "step 37 of 112". The total is left out while it is not known. @param {Pick<Scene, 'model'>} scene */
export function frameOf({ model: { status, isToRun } }) {
  return `step ${grouped(status.frame)}${isToRun && status.frame === status.frames ? '' : ` of ${grouped(status.frames)}`}`;
}

/**
 * What the table's marks are compared with, if that is not the previous step.
 * @param {Pick<Scene, 'lab' | 'model'>} scene
 */
export function sinceOf({ lab, model: { frame, sinceMs } }) {
  if (sinceMs === null) return '';
  const step = `step ${grouped(frame.since)}`;
  return `since ${showsTrace(lab) ? step : `${clock(sinceMs)} (${step})`}`;
}

/** @param {Status} status @param {number} id */
export function nameOf(status, id) {
  return status.branches.find((branch) => branch.id === id)?.name ?? '';
}
