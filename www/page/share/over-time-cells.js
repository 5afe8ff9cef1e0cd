/**
 * Over time as the rows of one table, for an exported image: each table's caption, and the role of each node.
 */

import { clockOf } from '../../element/scene.js';
import { tablesToEnd } from '../../run/time/tables.js';

const ROWS_MAX = 40;
/** With more nodes than this, their columns would leave no room for the captions. */
const NODES_MAX = 9;

/**
 * @param {import('../../engine/messages.js').Lab} lab
 * @returns {{cells: import('../../text/tables.js').Cells, words: string}} `words`: the line below the table
 * @throws {Error} before the first step
 */
export function overTimeCells(lab) {
  const shown = lab.frame({ isTextOnly: true });
  const all = tablesToEnd(lab, lab.status()).filter((frame) => frame <= shown.frame);
  if (all.length === 0) throw new Error('Nothing has happened yet. Go to a later step.');
  const role = lab.setup.columns.findIndex(({ kind }) => kind === 'role');
  const nodes = role >= 0 && shown.rows.length <= NODES_MAX ? shown.rows : [];
  const first = Math.max(0, all.length - ROWS_MAX);
  const tables = all.slice(first).map((at, index) => ({
    frame: lab.frame({ frame: at, isTextOnly: true }),
    caption: lab.caption({ since: all[first + index - 1] ?? 0, frame: at }),
  }));
  const rows = tables.map(({ frame, caption }) => [
    `${clockOf(lab)(frame.timeMs)}${frame.mark === 'failure' ? ' ✗' : ''}`,
    `${caption.headline}. ${caption.text}`.trim(),
    ...nodes.map(({ node }) => {
      const row = frame.rows.find((one) => one.node === node);
      return (row?.status === 'running' ? row.cells[role]?.values[0] : row?.status) ?? '';
    }),
  ]);
  const legend = tables.some(({ frame }) => frame.mark === 'failure') ? ' ✗ marks a failure.' : '';
  return {
    cells: { heads: ['Time', 'What happened', ...nodes.map(({ name }) => name)], rows },
    words: `Tables ${first + 1} to ${all.length}, up to step ${shown.frame}.${legend}`,
  };
}
