/**
 * Feeds the menu of the state table's columns, while it is open.
 */

import { renderColumns } from '../../view/table/columns.js';
import { drawnColumns } from '../../../viewer/table/table.js';

/** @param {import('../scene.js').Scene} scene */
export function drawColumnMenu(scene) {
  const { layout, lab, shown, send } = scene;
  if (!layout.columnMenu.matches(':popover-open')) return;
  const hosts = shown.series ? [...layout.panes['over-time'].querySelectorAll('.moment-table')] : [layout.panes.state];
  // In Over time, a column is ticked if every table has it.
  const [first = [], ...others] = hosts.map((host) => drawnColumns(/** @type {HTMLElement} */ (host)));
  const places = first.filter((index) => others.every((other) => other.includes(index)));
  const own = lab.setup.columns.slice(0, lab.setup.columns.length - shown.computed.length);
  const columns = own.map(({ title, help, isDurable }, index) => ({
    index,
    title,
    help,
    isDurable,
    isShown: (shown.series && shown.columnChoice.get(index)) ?? places.includes(index),
    isUsed: shown.usedColumns.has(index),
  }));
  const { computed, columnError: error } = shown;
  const isAsUsual = shown.columnChoice.size === 0;
  renderColumns(layout.columnMenu, { columns, isAsUsual, computed, error, example: `${own[0]?.id} is …` }, send);
}
