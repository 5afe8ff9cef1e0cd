/**
 * The state that rendering depends on, and helpers that the renderers share.
 */

import { stepOf } from '../run/play/step-number.js';
import { tableOfWritten } from '../run/time/tables.js';
import { MARKS, clock, grouped } from '../text/format.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('../engine/messages.js').Status} Status */
/** @typedef {import('../view/commands.js').Send} Send */
/** @typedef {import('./layout.js').Layout} Layout */

/**
 * The view state: the user's display settings, separate from the run itself.
 * @typedef {object} Shown
 * @property {import('../view/commands.js').Tab} tab
 * @property {'key' | 'all'} unit
 * @property {string} relation
 * @property {string} sheet
 * @property {string} sheetNode - the node whose rows the sheet shows; '' for all
 * @property {Set<number>} recorded - the branches that "Over time" has run to the end of the scenario
 * @property {number | undefined} failure - the frame of the failure that there is to explain
 * @property {boolean | null} isExplained - whether its explanation is open; null until it first opens or is put away
 * @property {{branch: number, frame: number} | null} followed - the failure whose chain the user is following backwards
 * @property {import('./cards/table-series.js').Series | null} [series] - the tables of Over time, while it is shown
 * @property {import('./cards/table-series.js').Series} [lastSeries] - those that it had last, which the other views follow
 * @property {Map<number, import('./cards/table-series.js').Seen>} seenTables - by branch
 * @property {import('../engine/shapes.js').WrittenTable[]} written - the script's own tables
 * @property {number | undefined} snapFrom - if the run is at this frame, Over time moves it to a table
 * @property {number | undefined} placedFrame - the frame at which Over time was asked to open, until it has a table
 * @property {number | undefined} [opensAt] - the index of the first card that the author of a link had in view
 * @property {import('../../viewer/cards/strip.js').InView} strip - which of the cards can be seen
 * @property {boolean} isExact - the host page has not asked for the cards, so its calls reach the frames that they
 *   reach in the table, and are not moved on to a card
 * @property {boolean} isFramed - it is the run of the lab's page, which adds the script and the model checker
 * @property {boolean} [isStory] - the page shows it as a story, so the drawer does not open by itself
 * @property {import('./actions/declared-offers.js').Home | null} declared - what its protocol declares for the lab's page
 * @property {import('./cards/home.js').HomeCards | null} home - the columns of the home screen's cluster, if it is one
 * @property {(scene: Scene) => void} [restrict] - disables the controls that a real-time cluster lacks
 * @property {() => void} [onDraw] - lets the page's editor follow the run
 * @property {() => void} [onTools] - tells that editor to uncover the drawer
 * @property {(scene: Scene) => void} [drawSource] - draws the Source view, if the page has the plug-in's sources
 * @property {boolean} isComparing - a link's comparison is being opened
 * @property {boolean} isDimmed - Space-time dims what is not part of the chain
 * @property {number | null} logFrom - the first frame of the event log; null to follow the current frame
 * @property {boolean} isLogBrief - the list of events has only the notable steps
 * @property {string} logNode - the node whose steps the event log shows; '' for all
 * @property {Map<number, boolean>} columnChoice - the columns that the user has turned on or off
 * @property {number[]} named - the columns of the `columns` attribute; empty for the default
 * @property {string[]} [preferred] - the ids of the columns that a request has changed
 * @property {{branches: number[], frames: number[][], labels: string[]} | null} steps - the steps of the compared
 *   counterexample, each with its frame in both branches and its label in the first
 * @property {import('../run/saved/link.js').Comparison | null} comparison - the one that was last drawn
 * @property {{index: number, count: number, timeMs: number} | null} compared - its shown moment, among those listed
 * @property {string[]} computed - the conditions of computed columns, which follow the others in `setup`
 * @property {string} columnError - the error for the last condition entered, or ''
 * @property {Set<number>} usedColumns - the columns that have had content
 * @property {Set<number>} nonzeroColumns - the columns that have had a value other than zero
 * @property {number | null} menuNode
 * @property {boolean} isFollowing
 * @property {boolean} isNarrow
 * @property {boolean} isWide - the drawer is beside the run, and not a sheet over it
 * @property {boolean} isPhone - the frame is a single column
 * @property {number} heightEm - the height of the element
 * @property {number} rowsMax - the largest number of nodes shown so far
 * @property {boolean} canPicture - the run has a picture
 * @property {import('./layout.js').Tool} tool - the selected tab of the drawer
 * @property {boolean} isToolWanted - the user has opened the drawer
 * @property {boolean} isSkimmed - during fast scrubbing, or a large cluster at top speed: timers, reasons and arrows
 *   are omitted
 * @property {boolean} isCrowd - the run has had more nodes than the picture can draw
 * @property {boolean} isSpeedChosen - the user or the page set the speed; otherwise it depends on the view
 * @property {boolean} hasPlayed
 * @property {Slides | null} slides - those that stand in front of the lab
 * @property {boolean} hasGoal - the reader is to reach a lesson's goal, by the actions of the tools alone
 * @property {boolean} isIsolating - that goal is reached by isolating nodes
 * @property {() => void} [onGoalDraw] - lets that goal follow the run
 * @property {boolean} hasActions - the user has changed the run, or it came from a link that may contain changes
 * @property {boolean} isFree - the cluster runs without a scenario or expectations
 * @property {{description: string, claim: string}} about - the scenario's description
 * @property {'full' | 'mini' | 'none'} controls
 * @property {boolean} hasKeys - keyboard shortcuts are enabled
 * @property {Map<number, 'open' | 'holds' | 'broken'>} verdicts - the last known verdict of each branch
 * @property {number} timelineWidth
 * @property {Map<number, {line: string, name: string, branch: number, frame: number}>} struck - for each branch that
 *   omits an action: the action, and the branch and frame that still have it
 * @property {{words: string, name: string, branch: number, frame: number} | null} branched
 * @property {Set<number>} removed - deleted branches, which the lab keeps but the page hides
 * @property {Notice | null} notice - the latest notice; the next notice or action clears it
 * @property {{words: string, branch: number, frames: number, hits: import('../engine/messages.js').Hit[]} | null}
 *   found - the search query and its matches
 * @property {{branch: number, frames: number, calls: import('../engine/messages.js').ClientCall[]} | null} calls - the
 *     client history, as last fetched
 * @property {import('../run/play/stops.js').Stop[]} stops - the frames to show as slides
 * @property {string} pauseOn - a search query at whose matches playback pauses, or ''
 * @property {Set<import('../view/commands.js').Pause>} pauses - other pause conditions
 * @property {boolean} isWatching - the lab stops advancing at matches of a query
 * @property {number} [columnNotice] - the id of the notice about an unknown column
 * @property {number} noticesMade - the number of notices so far, used for ids
 * @property {Record<string, import('../engine/messages.js').RuleResult> | null} ruleResults - the counterexample for each rule;
 *   null until the Rules tab is opened
 * @property {Record<string, import('../engine/messages.js').ListedLesson[]>} lessons - those that switch each rule
 * @property {boolean} isUntouched - the run opened at a `start-at` time, and the user has not interacted yet
 */

/**
 * A lesson's cannot be closed.
 * @typedef {ReturnType<typeof import('../../viewer/slides/slides.js').createSlides> & {close?: () => void,
 *   allParts: () => Promise<{title: string, parts: import('../../viewer/slides/model.js').Part[]}>}} Slides
 */

/**
 * `next`: an action to offer. `atStart`: the part of `words` that was reported when the run opened.
 * @typedef {{id: number, kind: 'error' | 'note', words: string, atStart?: string, next?: {words: string,
 *   command: import('../view/commands.js').Command}}} Notice
 */

/**
 * @typedef {object} Scene
 * @property {import('../run/saved/journal.js').JournalledLab} lab
 * @property {Layout} layout
 * @property {Shown} shown
 * @property {Send} send
 * @property {import('../run/view-model.js').ViewModel} model - a snapshot of the lab, taken when the render began
 * @property {(branch: number, from: number, end: number) => import('../engine/messages.js').StoryLine[]} storyLog
 * @property {Map<number, number>} forks - branch → the time of its fork
 * @property {() => void} redraw - asks for another render
 */

/**
 * Whether the protocol has anything for a view to show.
 * @param {Pick<Lab, 'setup'>} lab
 * @param {import('../view/commands.js').Tab} tab
 */
export function isOffered({ setup }, tab) {
  if (tab === 'clients') return setup.requests.length > 0 || showsHistory({ setup });
  if (tab === 'relations') return setup.relations.length > 0;
  // A trace without messages has nothing for these views, and its rows may not be nodes.
  if (/^(messages|picture|space-time)$/.test(tab) && showsTrace({ setup }))
    return setup.kinds.length > 0 || (tab === 'picture' && showsFrames({ setup }));
  return tab !== 'inside' || setup.sheets.length > 0;
}

/** Whether the run is an imported, read-only trace. @param {Pick<Lab, 'setup'>} lab */
export function showsTrace({ setup }) {
  return setup.module === 'trace';
}

/**
 * The time formatter of a run. A trace without times plays one step per second, and shows step numbers.
 * @param {Pick<Lab, 'setup'>} lab
 * @returns {(timeMs: number) => string}
 */
export function clockOf(lab) {
  return lab.setup.hasTimes ? clock : (timeMs) => `step ${grouped(Math.floor(timeMs / 1000))}`;
}

/** Whether the run is a program's own frames. @param {Pick<Lab, 'setup'>} lab */
export function showsFrames({ setup }) {
  return showsTrace({ setup }) && setup.protocol.key === 'frames';
}

/** Whether the run is an imported client history. @param {Pick<Lab, 'setup'>} lab */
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

/**
 * Whether the drawer is open: the user has opened it, or it explains a failure. The steps of a failure do that themselves.
 * @param {Shown} shown
 */
export function hasTools({ controls, isToolWanted, failure, isExplained, series }) {
  return controls === 'full' && (isToolWanted || (failure !== undefined && isExplained === true && !series?.steps));
}

/**
 * Whether the run is counted in steps because its times mean nothing: no time passes in it, or it is a trace without
 * times, whose states the engine spaces a second apart.
 * @param {Pick<Scene, 'lab' | 'model'>} scene
 */
export function isTimeless({ lab, model: { status, nowMs, frame } }) {
  if (showsTrace(lab)) return !lab.setup.hasTimes;
  if (lab.realTime) return false;
  const hasStarted = status.frames > frame.rows.length;
  return hasStarted && nowMs === 0 && (lab.setup.endMs ?? 0) <= 1 && status.branches.every(({ endMs }) => endMs === 0);
}

/** Whether tables and violations are placed by their steps, as the lines of the chain are. @param {Scene} scene */
export function isCounted(scene) {
  return isTimeless(scene) || scene.model.start > 0;
}

/** @type {MediaQueryList | undefined} */
let noMotion;

/** Whether the user prefers reduced motion. */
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
  return look ? { shape: /** @type {import('../../viewer/dom.js').IconName} */ (look.shape), word: look.word } : null;
}

/** @param {Scene} scene */
export function placeOf(scene) {
  const { status } = scene.model;
  return `${frameOf(scene)}${status.branches.length > 1 ? ` · ${nameOf(status, status.branch)}` : ''}`;
}

/** "step 37 of 112". The total is left out while it is not known. @param {Pick<Scene, 'model'>} scene */
export function frameOf({ model: { status, isToRun, start } }) {
  if (start > 0) return `step ${stepOf(status.frame, start)}`;
  return `step ${grouped(status.frame)}${isToRun && status.frame === status.frames ? '' : ` of ${grouped(status.frames)}`}`;
}

/**
 * What the table's marks are compared with, if that is not the previous step.
 * @param {Pick<Scene, 'lab' | 'model'>} scene
 */
export function sinceOf({ lab, model: { frame, sinceMs, start } }) {
  if (sinceMs === null) return '';
  const step = `step ${grouped(stepOf(frame.since, start))}`;
  return `since ${lab.setup.hasTimes ? `${clock(sinceMs)} (${step})` : step}`;
}

/** @param {Status} status @param {number} id */
export function nameOf(status, id) {
  return status.branches.find((branch) => branch.id === id)?.name ?? '';
}

/**
 * The tables of the shown branch, as far as the reader, or the author of a stored run, has had them in Over time.
 * @param {Pick<Scene, 'lab' | 'shown'>} scene
 * @returns {import('./cards/table-series.js').Table[]}
 */
export function knownTables({ lab, shown: { lastSeries, seenTables, written } }) {
  const { branch } = lab.status();
  if (lastSeries?.branch === branch) return lastSeries.tables;
  const seen = seenTables.get(branch);
  if (!seen) return [];
  const isStory = branch === 0 && written.length > 0 && seen.showsMain !== false && lab.actions().length === 0;
  return isStory ? written.map(tableOfWritten) : [...seen.usual, ...seen.added];
}

/** Whether an embed shows the tables that its script has written. @param {Scene} scene */
export function isEmbeddedStory({ shown, model: { status } }) {
  const { controls, tab, written, series } = shown;
  if (controls === 'full' || tab !== 'over-time' || status.branch !== 0 || written.length === 0) return false;
  return !series || series.isPending || series.tables.some((table) => table.written);
}
