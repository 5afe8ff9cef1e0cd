/** The tables of the page's home screen. All have the same columns, and each differs visibly from the one before. */

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Mark} Mark */
/** @typedef {import('../../run/time/tables.js').Span} Span */
/** Column ids, each with what it adds to the least width of a card, in a cell's em. @typedef {Record<string, number>} Columns */
/**
 * The value of `data-home`, as JSON.
 * @typedef {object} HomeCards
 * @property {Columns} tables
 * @property {Columns} live
 */

/** What a card needs beside its columns, and the size of a cell's font in a card's. */
const NAMES_EM = 2.2;
const CELL_SIZE = 0.85;

/** The least width of a card with these columns, in its own em. @param {Columns} columns */
export function cardEm(columns) {
  return CELL_SIZE * Object.values(columns).reduce((sum, width) => sum + width, NAMES_EM);
}

/** Whether a script or the visitor has caused this step. @param {Mark} mark */
export const isAction = ({ kind }) => kind === 'fault' || kind === 'repair' || kind === 'action';

/**
 * Whether a table shows a change, a fault, a repair, an answer or another status.
 * @param {Lab} lab @param {HomeCards} cards @param {Span} span
 */
export function isNews(lab, cards, span) {
  if ((lab.health(span.frame)?.sinceFrame ?? 0) > span.since) return true;
  const columns = lab.setup.columns.flatMap(({ id }, index) => (Object.hasOwn(cards.tables, id) ? index : []));
  const [before, after] = [span.since, span.frame].map((frame) => {
    const { rows, cuts } = lab.frame({ frame, since: frame });
    return JSON.stringify([cuts, rows.map(({ status, cells }) => [status, columns.map((index) => cells[index])])]);
  });
  if (before !== after) return true;
  const { highlight, hasAnswer } = lab.caption(span);
  return Boolean(highlight || hasAnswer);
}
