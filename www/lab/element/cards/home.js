/** The cards of the page's home screen. All have the same columns. */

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

/** Whether a script or the visitor has caused this step. @param {import('../../engine/messages.js').Mark} mark */
export const isAction = ({ kind }) => kind === 'fault' || kind === 'repair' || kind === 'action';
