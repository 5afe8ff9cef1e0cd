/** Prints the cards of a story, of the `frames` attribute or of Over time, in place of the shown view. */

import { cardsData } from './over-time.js';
import { stopsOf } from '../../run/play/stops.js';
import { renderPrintout } from '../../../viewer/cards/printout.js';
import { h } from '../../../viewer/dom.js';

/** @typedef {import('../scene.js').Scene} Scene */

/** As many as an author can name. A longer run is printed from the cards in view on, or up to its end. */
const CARDS_MAX = 100;

/** The author's tables, whichever view is shown. @param {Scene} scene @returns {import('./request.js').Tables} */
export function authoredTables({ shown, model }) {
  const tables = stopsOf(shown, model.status).map(({ frame, table }, index, all) => ({
    frame,
    since: all[index - 1]?.frame ?? 0,
    ...(table && { written: table, timeMs: table.timeMs ?? undefined }),
  }));
  return { tables, mainCount: 0 };
}

/** @param {Scene} scene */
export function drawPrintout(scene) {
  const { layout, shown } = scene;
  const series = shown.series ?? authoredTables(scene);
  const { length } = series.tables;
  if (length === 0 || !layout.compare.hidden) return;
  const first = Math.max(0, Math.min(shown.strip.first, length - CARDS_MAX));
  const list = h('ol', { class: 'printout', 'aria-hidden': true, inert: true });
  layout.diagrams.before(list);
  const indices = [...series.tables.keys()].slice(first, first + CARDS_MAX);
  renderPrintout(list, { ...cardsData(scene, series), hasWhy: false, indices });
}
