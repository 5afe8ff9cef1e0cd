/** Where a card is narrower than its table, as on a phone, this scrolls to the column that the card is about. */

import { boxOf } from '../parts/box.js';

/** The width that each table had when it was last scrolled. From then on the reader scrolls it. @type {WeakMap<Element, number>} */
const revealedAt = new WeakMap();

/**
 * Shows the violated cell, or else the changed one that is furthest right. The nodes' names stay in view.
 * @param {HTMLElement} host - of a card's table
 */
export function revealKeyColumn(host) {
  const { scrollWidth, clientWidth } = host;
  const isWide = scrollWidth > clientWidth + 1;
  host.classList.toggle('is-wide', isWide);
  if (!isWide || revealedAt.get(host) === clientWidth) return;
  revealedAt.set(host, clientWidth);
  const failed = host.querySelectorAll('td.failed');
  const cells = [...(failed.length > 0 ? failed : host.querySelectorAll('td.changed'))];
  const right = Math.max(...cells.map((cell) => boxOf(cell).right));
  host.scrollLeft += Math.max(0, Math.ceil(right - boxOf(host).right));
}
