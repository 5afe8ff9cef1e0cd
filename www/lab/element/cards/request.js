/**
 * Asks the core for cards. A request says what only the page knows: whose words a table has, which columns the author and
 * the reader want, and whether tables are headed by their steps.
 */

import { readsAt } from '../failure/failures.js';
import { columnRequest } from '../table/columns.js';
import { isCounted } from '../scene.js';
import { writtenRequest } from '../../run/time/written-tables.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').CardRequest} CardRequest */
/** @typedef {Pick<import('./table-series.js').Series, 'tables' | 'mainCount' | 'explanation' | 'steps'>} Tables */

/**
 * @param {Scene} scene
 * @param {Tables} series
 * @param {number} index
 * @param {boolean} hasPicture
 * @returns {import('../../../viewer/cards/card.js').Card}
 */
export function cardOf(scene, { tables, mainCount, explanation, steps }, index, hasPicture) {
  const { lab, shown, model } = scene;
  const table = tables[index] ?? { frame: 0, since: 0 };
  const { frame, since, written } = table;
  const storyFrames = shown.written.map((one) => one.frame);
  const isExplained = index < mainCount || table.shared !== undefined;
  const columns = {
    ...columnRequest(scene, written),
    own: table.columns,
    shared: table.shared ?? (isExplained ? explanation?.columns : []),
    fixed: shown.home && !written ? Object.keys(shown.home.tables) : [],
  };
  /** @type {CardRequest} */
  const request = {
    since,
    frame,
    timeMs: table.timeMs,
    startFrame: steps || showsSteps(scene) ? model.start : undefined,
    omitsPicture: !hasPicture,
    treeFrame: shown.isFree || shown.home ? frame : (explanation?.frame ?? tables.at(-1)?.frame),
    headline: table.headline,
    text: table.text,
    instead: table.instead,
    notes: table.instead ? table.messages : [],
    isExplained,
    isFailure: !table.shared && frame === explanation?.frame,
    reads: readsAt(lab, model.status.branch, frame),
    ...(written && writtenRequest(written, storyFrames)),
    columns,
  };
  return { ...lab.card(steps && explanation ? ofStep(scene, request, explanation) : request), number: index + 1 };
}

/**
 * The card of a failure's step always has what the property reads, even the fields that have no column.
 * @param {Scene} scene @param {CardRequest} request @param {import('../../engine/shapes.js').Explanation} explanation
 * @returns {CardRequest}
 */
function ofStep({ lab }, request, { reads, requests }) {
  const { frame, isFailure, columns = {} } = request;
  const hasColumn = (/** @type {string} */ id) => lab.setup.columns.some((column) => column.id === id);
  const read = columns.named?.length ? [] : reads.map(({ column }) => column);
  return {
    ...request,
    // A frame may mark a plug-in's first column only because it knows no better.
    replacesMarks: isFailure && (requests !== undefined || reads.some(({ nodes }) => nodes.length > 0)),
    reads: reads.map(({ column: id, title, nodes, values }) => ({
      id,
      violators: isFailure ? nodes : [],
      title: hasColumn(id) ? undefined : title,
      values: values.filter((value) => value.frame === frame),
    })),
    columns: { ...columns, turnedOn: [...(columns.turnedOn ?? []), ...read] },
  };
}

/** Whether the tables are headed by their steps. Once they have had times, they keep them. @param {Scene} scene */
export function showsSteps(scene) {
  const { series, seenTables } = scene.shown;
  const seen = seenTables.get(scene.model.status.branch);
  if (!series) return isCounted(scene);
  if (seen && series.tables.length > 0) seen.hasTimes ||= !isCounted(scene);
  return !seen?.hasTimes;
}
