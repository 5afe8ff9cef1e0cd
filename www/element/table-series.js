/**
 * Chooses the tables of Over time. Up to a failure they are those of its explanation: the set-up, the mistake and the
 * failure. A replay with other rules has tables at the same moments. All others are the engine's key moments.
 */

import { explainedOn, failureAt } from './failures.js';
import { initialSwitches } from './remedy.js';
import { isChanged, mainFailureOf } from '../run/marks.js';
import { stopsOf } from '../run/stops.js';
import { tablesOf } from '../run/tables.js';
import { lastFrameOf } from '../text/chain.js';
import { REQUIRED_COLUMNS } from '../view/parts/relevance.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/shapes.js').Explanation} Explanation */
/**
 * A table without `text` gets the engine's caption. `label` names it on the timeline.
 * @typedef {Partial<import('../engine/shapes.js').FailureTable> & {frame: number, since: number, label?: string}} Table
 */
/**
 * @typedef {object} Series
 * @property {Table[]} tables
 * @property {number} told - how many of them, from the first on, tell the failure or its replay
 * @property {boolean} canTell - the user can choose between those and all tables
 * @property {number | undefined} failure - its frame
 * @property {Explanation | null | undefined} explanation - of the failure, or of the one that is replayed
 */

/** @param {Scene} scene @returns {Series} */
export function chooseTables(scene) {
  const { lab, shown, model } = scene;
  const usual = tablesOf(lab, model.status, model.marks, !model.isPlaying);
  const failure = failureToTell(scene);
  const replayed = failure === undefined ? replayedBy(scene) : undefined;
  const explanation = failure === undefined ? replayed : failureAt(scene, failure).explanation;
  const isAuthored = stopsOf(shown, model.status).length > 0 || (shown.isGuided && !shown.isExplained);
  // An older core chooses no tables.
  const own = isAuthored ? [] : (explanation?.tables ?? []);
  const chosen = replayed ? inReplay(scene, own) : own.map((table, index) => labelled(table, index, own.length));
  const told = shown.hasAllTables ? [] : chosen;
  /** @type {Table[]} */
  const tables = [...told];
  for (const frame of usual) {
    const since = tables.at(-1)?.frame;
    if (since === undefined || frame > since) tables.push({ frame, since: since ?? 0 });
  }
  const line = explanation && followedLine(scene, explanation);
  const isAdded = line && !tables.some(({ frame }) => frame === lastFrameOf(line));
  if (isAdded) tables.splice(tables.filter(({ frame }) => frame < lastFrameOf(line)).length, 0, closeUp(line));
  const count = told.length > 0 && isAdded ? told.length + 1 : told.length;
  return { tables, told: count, canTell: chosen.length > 0, failure, explanation };
}

/** The main failure, unless the user follows another, or has opened the view at another. @param {Scene} scene */
function failureToTell({ lab, shown, model: { marks, status, isPlaying } }) {
  const { branch, frame } = status;
  const main = mainFailureOf(lab, marks);
  const isAtOther = frame !== main && marks.some((mark) => mark.kind === 'failure' && mark.frame === frame);
  const hasTable = shown.series?.tables.some((table) => table.frame === frame);
  if (isAtOther && !hasTable && !isPlaying) shown.followed ??= { branch, frame };
  return shown.followed?.frame ?? main;
}

/** @param {Table} table @param {number} index @param {number} count @returns {Table} */
function labelled(table, index, count) {
  const label = table.instead ? 'Mistake' : index === 0 ? 'Set-up' : undefined;
  return { ...table, text: table.headline ? table.text : undefined, label: index + 1 < count ? label : undefined };
}

/** The line of the chain that has led to the shown frame. @param {Scene} scene @param {Explanation} explanation */
function followedLine({ shown, model }, { frame, chain }) {
  return shown.followed?.frame === frame ? chain.find((line) => lastFrameOf(line) === model.status.frame) : undefined;
}

/** A table that marks only what one line changes. @param {Explanation['chain'][number]} line @returns {Table} */
function closeUp(line) {
  const { text, instead, lastTimeMs = line.timeMs } = line;
  return { frame: lastFrameOf(line), since: Math.max(0, line.frame - 1), timeMs: lastTimeMs, text, instead };
}

/** The explained failure of the branch that the shown one was made from. @param {Scene} scene */
export function replayedBy({ lab, model: { status } }) {
  return explainedOn(lab, status.branches.find(({ id }) => id === status.branch)?.parent ?? null);
}

/** @type {WeakMap<object, {key: string, tables: Table[]}>} */
const replays = new WeakMap();

/**
 * The moments of a failure's tables in a branch that only switches rules at the start; none in any other branch.
 * @param {Scene} scene
 * @param {Explanation['tables']} original
 */
function inReplay({ lab, model: { marks, status } }, original) {
  const switches = initialSwitches(marks);
  if (switches.length === 0 || isChanged(lab, marks)) return [];
  const key = `${status.branch}.${status.frames}`;
  const known = replays.get(original);
  if (known?.key === key) return known.tables;
  /** @type {Table[]} */
  const tables = [];
  const timeAt = (/** @type {number} */ frame) => lab.story(frame, 1)[0]?.timeMs ?? 0;
  for (const [index, { frame: own, since, timeMs }] of original.entries()) {
    // Each switch is a step. Once the runs have parted, only their times can be compared.
    const twin = Math.min(own + switches.length, status.frames);
    const frame = index + 1 < original.length && timeAt(twin) === timeMs ? twin : lab.frameAt(timeMs, 'all');
    const previous = tables.at(-1)?.frame ?? Math.min(since + switches.length, frame - 1);
    if (frame > previous) tables.push({ frame, since: previous, timeMs: timeAt(frame) });
  }
  replays.set(original, { key, tables });
  return tables;
}

/**
 * The rows and columns that an explanation is about. While the user follows a line, they include what that changes.
 * @param {Scene} scene
 * @param {Explanation} explanation
 * @returns {import('../view/parts/relevance.js').Named}
 */
export function scopeOf(scene, explanation) {
  const { nodes, columns } = explanation;
  const line = followedLine(scene, explanation);
  // The failure's own table has its marked cells already.
  if (!line || lastFrameOf(line) === explanation.frame) return { nodes, columns };
  const { frame, since } = closeUp(line);
  const rows = scene.lab.frame({ frame, since, isTextOnly: true }).rows.filter((row) => row.acted || row.statusWas);
  const all = scene.lab.setup.columns.map(({ id }) => id);
  const changed = [...columns, ...all].find((id) => rows.some(({ cells }) => cells[all.indexOf(id)]?.isChanged));
  const isShown = !changed || columns.slice(0, REQUIRED_COLUMNS).includes(changed);
  return {
    nodes: [...new Set([...nodes.slice(0, 1), ...rows.map(({ name }) => name), ...nodes])],
    columns: isShown ? columns : [...new Set([...columns.slice(0, 1), changed, ...columns])],
  };
}
