/**
 * All cards at once, for paper. A browser prints without running another frame, so nothing here waits for an observer:
 * the cards have a fixed width, and are measured out of sight.
 */

import { paintCard } from './card.js';
import { h, setText, show } from '../dom.js';
import { chooseRows } from '../parts/relevance.js';
import { fitPictures } from '../picture/cluster.js';

/** A card with more rows would not fit on a page. */
const ROWS_MAX = 20;

/**
 * @param {HTMLElement} list - in the document
 * @param {import('./strip.js').CardsData & {indices: number[]}} data
 */
export function renderPrintout(list, data) {
  for (const index of data.indices) {
    const card = data.cardAt(index);
    if (!card) continue;
    const element = list.appendChild(h('li'));
    const drawTable = paintCard(element, card, data, () => {});
    const rows = chooseRows([card], ROWS_MAX, {});
    drawTable(rows);
    const more = /** @type {HTMLElement} */ (element.querySelector('.more-rows'));
    setText(more, `${rows.length} of ${card.rows.length} nodes`);
    show(more, rows.length < card.rows.length);
  }
  // Paper does not scroll, so the cards widen for their columns.
  const tables = [...list.querySelectorAll('.moment-table')];
  const excess = Math.max(0, ...tables.map(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth));
  if (excess > 1) list.style.setProperty('--excess', `${excess + 2}px`);
  fitPictures([...list.querySelectorAll('.cluster')]);
}
