/**
 * The print layout of the `frames` attribute: a caption and a table for each frame.
 */

import { namedFor, noteUsedColumns, shownColumns } from './columns.js';
import { clockOf } from '../scene.js';
import { stopsOf } from '../../run/play/stops.js';
import { h } from '../../view/dom.js';
import { renderTable } from '../../view/table/parts-table.js';

/** @param {import('../needs.js').Needs<'lab' | 'shown' | 'layout' | 'send'>} needs */
export function drawHandout({ lab, shown, layout, send }) {
  layout.body.querySelector('.handout')?.remove();
  const stops = stopsOf(shown, lab.status());
  if (stops.length === 0) return;
  const sheets = stops.map(({ frame: at, table: written }, index) => {
    const frame = lab.frame({ frame: at, since: stops[index - 1]?.frame ?? Math.max(0, at - 1) });
    const scene = { lab, shown, model: { frame } };
    noteUsedColumns(scene);
    const table = h('div');
    const caption = `${index + 1} of ${stops.length} · step ${at} · ${clockOf(lab)(frame.timeMs)}`;
    const named = namedFor(lab.setup, shown, written);
    const wishes = { columns: shownColumns(scene, named), isNamed: named.length > 0, choice: shown.columnChoice };
    renderTable(table, { setup: lab.setup, frame, caption, ...wishes }, send);
    const words = written ? [h('b', { text: written.headline }), h('br'), written.text] : [frame.sentence];
    return h('li', {}, h('p', {}, ...words), table, h('small', { 'aria-hidden': true, text: caption }));
  });
  layout.body.append(h('ol', { class: 'handout' }, ...sheets));
}
