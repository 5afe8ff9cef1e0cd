/**
 * Chooses the tables of Over time: the author's tables or frames, or else the engine's choice. A failure that is known
 * from the start is explained by the steps or the tables of its explanation, and a replay with other rules has tables at the
 * same moments.
 *
 * No table is shown until that is settled. From then on tables are only appended, unless the reader asks for others.
 */

import { withoutWords } from './kept.js';
import { explainedOn, failureAt, stepsAt } from '../failure/failures.js';
import { initialSwitches } from '../failure/remedy.js';
import { isDecided } from '../../run/failure/verdict.js';
import { eachAction, isChanged, mainFailureOf } from '../../run/time/marks.js';
import { stopsOf } from '../../run/play/stops.js';
import { appended, tableOfWritten } from '../../run/time/tables.js';
import { firstActionOf } from '../../run/time/written-tables.js';
import { hasSteps } from '../../text/chain.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/shapes.js').Explanation} Explanation */
/**
 * A table without `text` gets the engine's caption. `label` names it on the timeline. One of a replay has the columns of
 * the failure's explanation as `shared`.
 * @typedef {Partial<import('../../engine/shapes.js').FailureTable> & {frame: number, since: number, label?: string,
 *   shared?: string[], written?: import('../../engine/shapes.js').WrittenTable}} Table
 */
/**
 * @typedef {object} Series
 * @property {number} branch
 * @property {Table[]} tables
 * @property {boolean} isPending - the scenario is being recorded, or its failure explained
 * @property {number} mainCount - the number of main tables: the first ones, which explain the failure or its replay
 * @property {boolean} hasMain - the user can choose between those and all tables
 * @property {Explanation | null | undefined} [explanation] - the one that the main tables come from
 * @property {Explanation['steps']} [steps] - those of a failure, each of which has a table and a row beside the cards
 * @property {boolean} [hasSteps] - the failure can be explained by such rows
 * @property {boolean} [hasLiveCard] - the cluster runs on without a script
 * @property {boolean} [isAtLiveCard] - no earlier table is selected
 * @property {boolean} [canGoOn] - Forward leads beyond the last table
 * @property {number} [offset] - the index of the first table that the strip has
 * @property {Table} [selected] - the table at which the run is paused
 */
/**
 * What the reader has been shown of a branch.
 * @typedef {object} Seen
 * @property {Table[]} usual - all tables
 * @property {string} extent - identifies how much of the run `usual` covers
 * @property {number} [judged] - the last frame that the home screen, or the author of a stored run, has considered for a table
 * @property {number} [covered] - no frame up to this one is still to get a table
 * @property {Table[]} added - those of steps that the reader or the author has asked for
 * @property {boolean} [showsMain] - whether the main tables are shown; undefined until the first are shown
 * @property {boolean} [hasTimes] - the tables are headed by their times
 * @property {number} [failure] - the frame of the failure to explain
 * @property {number[] | undefined} [steps] - the frames of a failure's steps that still happen, if edited code does not fail
 */

/** A line of an explanation brings in its own column, unless that is among so many of the explanation's. */
const REQUIRED_COLUMNS = 2;

/** Whether the scenario has yet to be run to its end. @param {Scene} scene */
export function isUnrecorded({ lab, shown, model: { isToRun, status } }) {
  // A step at the very end may have been reached by a seek, which does not judge the run.
  const isOpen = isToRun || (status.endMs === lab.setup.endMs && !isDecided(status.outcome));
  return isOpen && !shown.isFree && !shown.slides && !lab.realTime && !shown.recorded.has(status.branch);
}

/** @param {Scene} scene @returns {Series} */
export function chooseTables(scene) {
  const { lab, shown, model } = scene;
  const { branch } = model.status;
  const seen = shown.seenTables.get(branch) ?? inherited(scene);
  shown.seenTables.set(branch, seen);
  const plain = { branch, tables: seen.usual, isPending: false, mainCount: 0, hasMain: false };
  if (isUnrecorded(scene)) return { ...plain, isPending: true };
  const story = storyOf(scene, seen);
  if (story) return { ...plain, ...story };
  const stops = stopsOf(shown, model.status).map(({ frame }) => frame);
  if (stops.length > 0) return { ...plain, tables: appended([], stops) };
  extend(scene, seen);
  if (shown.home || (shown.hasGoal && !shown.isExplained)) {
    if (shown.home) seen.showsMain = false;
    return { ...plain, tables: seen.usual };
  }

  chooseFailureToExplain(scene, seen);
  const { failure, steps } = seen;
  const replayed = failure === undefined && !steps ? replayedBy(scene) : undefined;
  const known = failure === undefined ? steps && stepsAt(scene, steps) : failureAt(scene, failure);
  const explanation = known ? known.explanation : replayed;
  if (lab.realTime?.isRunning) seen.showsMain ??= false;
  if (known && explanation === undefined && seen.showsMain !== false)
    return { ...(shown.series?.branch === branch ? shown.series : { ...plain, tables: [] }), isPending: true };
  if (explanation && !replayed && hasSteps(explanation)) {
    seen.showsMain ??= true;
    if (seen.showsMain) return { ...plain, ...bySteps(explanation) };
    return { ...plain, tables: withAdded(scene, seen, seen.usual, null), hasMain: true, hasSteps: true };
  }
  const own = explanation?.tables ?? [];
  const chosen = replayed ? inReplay(scene, replayed) : own.map((table, index) => labelled(table, index, own));
  seen.showsMain ??= chosen.length > 0;
  const mainTables = seen.showsMain ? chosen : [];
  const frames = seen.usual.map(({ frame }) => frame);
  const tables = withAdded(scene, seen, mainTables.length > 0 ? appended(mainTables, frames) : seen.usual, explanation);
  const count = tables.findLastIndex((table) => mainTables.includes(table)) + 1;
  return {
    ...plain,
    tables,
    mainCount: count,
    hasMain: chosen.length > 0,
    explanation: count > 0 ? explanation : null,
  };
}

/**
 * The script's own tables, and the engine's from the reader's first action on. With all controls, the View
 * menu offers all tables too.
 * @param {Scene} scene @param {Seen} seen @returns {Partial<Series> | null}
 */
function storyOf(scene, seen) {
  const { lab, shown, model } = scene;
  if (shown.written.length === 0 || model.status.branch !== 0) return null;
  const acted = shown.hasActions ? firstActionOf(lab, model.marks) : Infinity;
  // An action that was taken in another view may precede the time that the author names.
  const actedMs = eachAction(model.marks).find(({ frame }) => frame === acted)?.timeMs ?? Infinity;
  const own = shown.written
    .filter(({ frame }) => frame < acted && frame <= model.status.frames)
    .map((written) => tableOfWritten((written.timeMs ?? 0) > actedMs ? { ...written, timeMs: actedMs } : written));
  if (own.length === 0) return null;
  const hasMain = shown.controls === 'full';
  seen.showsMain ??= true;
  const wantsAll = !seen.showsMain;
  if (wantsAll || acted < Infinity) extend(scene, seen);
  if (wantsAll) return { tables: withAdded(scene, seen, seen.usual, null), hasMain };
  const later = seen.usual.map(({ frame }) => frame).filter((frame) => frame >= acted);
  const tables = withAdded(scene, seen, appended(own, later), null);
  return { tables, hasMain, mainCount: hasMain ? tables.findLastIndex(({ written }) => written) + 1 : 0 };
}

/** A table for each step. That of the failure has the explanation's words. @param {Explanation} explanation */
function bySteps(explanation) {
  const { steps, frame: failure } = explanation;
  // A deadline can expire after a step that has no part in the failure.
  const frames = [...new Set([...steps.map(({ frame }) => frame), failure])];
  const told = explanation.tables.find(({ frame, headline }) => frame === failure && headline !== '');
  const tables = frames.map((frame) => ({ ...(frame === failure && told), frame, since: Math.max(0, frame - 1) }));
  return { steps, tables, explanation, mainCount: tables.length };
}

/**
 * A branch that the reader makes in this view keeps the tables before its action. An explanation's words are about a
 * failure that the branch may not have, so they go.
 * @param {Scene} scene @returns {Seen}
 */
function inherited({ shown: { series, seenTables }, model: { status } }) {
  const { parent, fork = 0 } = status.branches.find(({ id }) => id === status.branch) ?? {};
  if (!series || series.branch !== parent || fork === 0) return { usual: [], extent: '', added: [] };
  const tables = series.steps ? (seenTables.get(series.branch)?.usual ?? []) : series.tables;
  const before = tables
    .filter(({ frame }) => frame <= fork)
    .map((table) => (table.written ? table : withoutWords(table)));
  return { usual: appended(before, [fork + 1]), extent: '', added: [], showsMain: false };
}

/** Appends the tables of the frames that are new. @param {Scene} scene @param {Seen} seen */
function extend({ lab, shown, model: { status, isPlaying, isToRun, frame } }, seen) {
  const isGrowing = lab.realTime?.presentMs(status) !== undefined || (isPlaying && (shown.isFree || isToRun));
  const extent = `${status.frames} ${status.marks} ${isGrowing}`;
  if (extent === seen.extent) return;
  // A run is rolled back if a worker fails.
  const kept = seen.usual.filter((table) => table.frame <= status.frames);
  const hasJustStarted = kept.length === 0 && frame.rows.length >= lab.setup.cast.length && lab.tables().length === 0;
  const { frames, judged } = lab.newTables({
    last: kept.at(-1)?.frame,
    judged: seen.judged,
    isEnded: !isGrowing || hasJustStarted,
    columns: Object.keys(shown.home?.tables ?? {}),
  });
  Object.assign(seen, { extent, usual: appended(kept, frames), judged: judged ?? undefined });
  seen.covered = isGrowing ? Math.max(seen.judged ?? 0, seen.usual.at(-1)?.frame ?? 0) : status.frames;
}

/**
 * The failure to explain is the main one, until the user follows another or goes to one that has no table.
 * @param {Scene} scene
 * @param {Seen} seen
 */
function chooseFailureToExplain(scene, seen) {
  const { lab, shown, model } = scene;
  const { frame } = model.status;
  const hasTable = shown.series?.tables.some((table) => table.frame === frame);
  const asked = shown.followed?.frame ?? (isFailure(scene, frame) && !hasTable && !model.isPlaying ? frame : undefined);
  const isKept = seen.showsMain && isFailure(scene, seen.failure);
  const main = isKept ? seen.failure : mainFailureOf(lab, model.marks);
  // The tables of a replay stay if it fails later on.
  if (asked !== undefined || !seen.showsMain || seen.failure !== undefined || seen.steps) seen.failure = asked ?? main;
}

/** @param {Scene} scene @param {number | undefined} frame */
function isFailure({ model }, frame) {
  return model.marks.some((mark) => mark.kind === 'failure' && mark.frame === frame);
}

/**
 * Inserts a table for each step that was asked for: a line of the explanation, a failure, or the opening frame.
 * @param {Scene} scene
 * @param {Seen} seen
 * @param {Table[]} tables
 * @param {Series['explanation']} explanation
 */
function withAdded(scene, seen, tables, explanation) {
  const { shown, model } = scene;
  const { frame, frames } = model.status;
  const lacks = (/** @type {Table[]} */ some, /** @type {number} */ at) => !some.some((table) => table.frame === at);
  if (!model.isPlaying && lacks(tables, frame) && lacks(seen.added, frame)) {
    const line = explanation && followedLine(scene, explanation);
    const isPlaced = frame === shown.placedFrame && frame < frames;
    if (line) seen.added.push(closeUp(line));
    else if (isPlaced || isFailure(scene, frame))
      seen.added.push({ frame, since: tables.findLast((table) => table.frame < frame)?.frame ?? 0 });
  }
  shown.placedFrame = undefined;
  const added = seen.added.filter((table) => table.frame <= frames && lacks(tables, table.frame));
  return added.length === 0 ? tables : [...tables, ...added].sort((one, other) => one.frame - other.frame);
}

/** @param {Table} table @param {number} index @param {Table[]} all @returns {Table} */
function labelled(table, index, all) {
  const isSetUp = index === 0 && all.some(({ instead }) => instead);
  const label = table.instead ? 'Mistake' : isSetUp ? 'Set-up' : undefined;
  return { ...table, text: table.headline ? table.text : undefined, label: index + 1 < all.length ? label : undefined };
}

/** The line of the chain that has led to the shown frame. @param {Scene} scene @param {Explanation} explanation */
function followedLine({ shown, model }, { frame, chain }) {
  return shown.followed?.frame === frame ? chain.find((line) => line.lastFrame === model.status.frame) : undefined;
}

/** A table that marks only what one line changes. @param {Explanation['chain'][number]} line @returns {Table} */
function closeUp(line) {
  const { text, instead, lastTimeMs = line.timeMs } = line;
  return { frame: line.lastFrame, since: Math.max(0, line.frame - 1), timeMs: lastTimeMs, text, instead };
}

/** The explained failure of the branch that the shown one was made from. @param {Scene} scene */
export function replayedBy({ lab, model: { status } }) {
  return explainedOn(lab, status.branches.find(({ id }) => id === status.branch)?.parent ?? null);
}

/** @type {WeakMap<object, {branch: number, tables: Table[]}>} */
const replays = new WeakMap();

/**
 * The moments of a failure's tables in a branch that only switches rules at the start; none in any other branch.
 * @param {Scene} scene
 * @param {Explanation} explanation
 * @returns {Table[]}
 */
function inReplay({ lab, model: { marks, status } }, { tables: original, columns: shared }) {
  const switches = initialSwitches(lab, marks);
  const known = replays.get(original);
  if (known?.branch === status.branch) return known.tables;
  if (switches.length === 0 || isChanged(lab, marks)) return [];
  const tables = lab.replayedTables(original, switches.length).map((table) => ({ ...table, shared }));
  replays.set(original, { branch: status.branch, tables });
  return tables;
}

/**
 * The ids of the columns that an explanation is about. While the user follows a line, they include that line's own.
 * @param {Scene} scene
 * @param {Explanation} explanation
 */
export function scopeOf(scene, explanation) {
  const { columns } = explanation;
  const line = followedLine(scene, explanation);
  // The failure's own table has its marked cells already.
  if (!line || line.lastFrame === explanation.frame) return columns;
  const [own] = scene.lab.caption(closeUp(line)).columns;
  if (!own || columns.slice(0, REQUIRED_COLUMNS).includes(own)) return columns;
  return [...new Set([...columns.slice(0, 1), own, ...columns])];
}
