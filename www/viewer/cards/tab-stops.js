/** Keeps the way through a strip short: Tab enters only one of its tables. The arrow keys select another. */

/**
 * @param {Element} card
 * @param {boolean} isEntered
 */
export function setTabStops(card, isEntered) {
  for (const part of /** @type {Iterable<HTMLElement>} */ (card.querySelectorAll('button, .moment-table'))) {
    // A table that does not fit has to be scrolled by keyboard too.
    const isScroller = part.matches('.moment-table');
    const isStop = isScroller ? isEntered || part.scrollWidth > part.clientWidth : isEntered;
    // The picture's nodes have the same menus as the rows.
    const index = isStop && !part.closest('.moment-picture') ? 0 : -1;
    if (part.tabIndex !== index) part.tabIndex = index;
  }
}
