/**
 * The table over time as plain text, for a picture: a lab comes in, its last key moments up to the shown frame go out.
 */

import { createMarks, keysUpTo } from '../run/marks.js';
import { clockOf } from '../element/scene.js';
import { count } from '../text/words.js';
import { SIGNS_MAX, folded } from '../view/over-time.js';
import { signsOverTime } from '../view/parts/reigns.js';

const ROWS_MAX = 40;
/** So many moments are looked at: a commit that fifty nodes learn is fifty moments and one row. */
const MOMENTS_MAX = 200;
/** The changes of so many nodes stand in a row. With more nodes, all that repeats is folded. */
const NODES_MAX = 7;
/** Of a longer value only the end is told. */
const VALUE_CHARS = 60;

/**
 * @param {import('../engine/messages.js').Lab} lab
 * @param {boolean} isExpected - whether anything is expected of the run
 * @returns {{cells: import('../text/tables.js').Cells, words: string}} `words`: what stands below the table
 * @throws {Error} with a sentence, before the first key moment
 */
export function overTimeCells(lab, isExpected) {
  const [status, { rows: nodes }] = [lab.status(), lab.frame()];
  const marks = createMarks(lab, isExpected)(status);
  const end = keysUpTo({ marks, status }, status.frame);
  const moments = lab.overTime(Math.max(0, end - MOMENTS_MAX), Math.min(end, MOMENTS_MAX));
  if (!moments[0]) throw new Error('Nothing has happened yet. Go to a later frame.');
  const { rows: first } = lab.frame({ frame: moments[0].frame });
  const signs = signsOverTime(moments, { rows: first, shown: nodes }, lab.setup.columns);
  const hasRoles = [...signs.values()].flat().some(({ word }) => word !== '');
  const columns = hasRoles && nodes.length <= SIGNS_MAX ? nodes : [];
  const failures = new Set(marks.flatMap(({ kind, frame }) => (kind === 'failure' ? [frame] : [])));
  const shown = folded({ moments, nodes, failures }, nodes.length > NODES_MAX).slice(-ROWS_MAX);
  const rows = shown.map((moment) => [
    `${clockOf(lab)(moment.timeMs)}${failures.has(moment.frame) ? ' ✗' : ''}`,
    moment.sentence + (moment.also.length === 0 ? '' : ` Then the same at ${count(moment.also.length, 'more node')}.`),
    changesOf(moment, nodes),
    ...columns.map(({ node }) => signs.get(moment.frame)?.find((one) => one.node === node)?.word ?? ''),
  ]);
  const legend = shown.some(({ frame }) => failures.has(frame)) ? ' ✗ marks a failure.' : '';
  return {
    cells: { heads: ['Time', 'What happened', 'What changed', ...columns.map(({ name }) => name)], rows },
    words: `Key moments from frame ${shown[0]?.frame} to ${status.frame}.${legend}`,
  };
}

/**
 * A line a node. The values with which a node starts, and those that it loses in a crash, are left out.
 * @param {import('../engine/messages.js').Moment} moment
 * @param {{node: number, name: string}[]} nodes
 */
function changesOf({ cells }, nodes) {
  const short = (/** @type {string} */ text) =>
    text.length > VALUE_CHARS ? `…${[...text].slice(-VALUE_CHARS).join('')}` : text || '–';
  const lines = cells.flatMap(({ node, status, changes }) => {
    const told = status || changes.map(({ column, was, now }) => `${column} ${short(was)} → ${short(now)}`).join('; ');
    return told === '' ? [] : [`${nodes.find((one) => one.node === node)?.name}: ${told}`];
  });
  return (lines.length > NODES_MAX ? [...lines.slice(0, NODES_MAX), '…'] : lines).join('\n');
}
