/** Makes cards small enough to ship. */

const ROLE_TONES = ['leader', 'follower', 'candidate', 'joining'];

/**
 * A finished card has no menu of columns, and those that it does not show are most of its bytes. The picture reads the term,
 * and finds a node's role and its violation among all its cells.
 * @template {import('../../viewer/shapes.js').Card} Card
 * @param {Card} card
 * @returns {Card}
 */
export function withoutUnseenColumns(card) {
  const isSeen = (/** @type {number} */ index) =>
    card.shown.some((shown) => shown.index === index) ||
    ['term', 'role'].includes(card.columns[index]?.kind ?? '') ||
    card.rows.some(({ cells }) => cells[index]?.isFailed || ROLE_TONES.includes(cells[index]?.tone ?? ''));
  const kept = [...card.columns.keys()].filter(isSeen);
  return {
    ...card,
    columns: kept.map((index) => card.columns[index]),
    shown: card.shown.map((shown) => ({ ...shown, index: kept.indexOf(shown.index) })),
    rows: card.rows.map((row) => ({ ...row, cells: row.cells.filter((_, index) => kept.includes(index)) })),
  };
}
