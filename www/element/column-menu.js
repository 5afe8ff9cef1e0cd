/**
 * Feeds the menu of the state table's columns, while it is open.
 */

import { renderColumns } from '../view/columns.js';
import { drawnColumns } from '../view/state.js';

/** @param {import('./scene.js').Scene} scene */
export function drawColumnMenu(scene) {
  const { layout, lab, shown, send } = scene;
  if (!layout.columnMenu.matches(':popover-open')) return;
  const places = drawnColumns(layout.panes.state);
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
