/**
 * The tables that a script writes itself. They describe its own run, so they end where the reader first acts.
 */

import { unscripted } from './marks.js';

/** @typedef {import('../../engine/shapes.js').WrittenTable} WrittenTable */

/** The most messages that a core lists. */
const MESSAGES_MAX = 1000;

/**
 * @param {import('../open.js').Opened} opened
 * @returns {WrittenTable[]}
 * @throws {Error} if the moment of a table never comes. A link or a saved run opens anyway, with a notice.
 */
export function readWritten({ lab, isLinked, notices }) {
  if (lab.realTime) return [];
  try {
    return lab.writtenTables?.() ?? [];
  } catch (error) {
    if (!isLinked) {
      lab.dispose();
      throw error;
    }
    notices.push(`The script’s own tables are left out. ${/** @type {Error} */ (error).message}`);
    return [];
  }
}

/**
 * The frame of the reader's first action on the script's own branch, or Infinity.
 * @param {import('../../engine/messages.js').Lab} lab
 * @param {import('../../engine/messages.js').Mark[]} marks
 */
export function firstActionOf(lab, marks) {
  // The faults that a `chaos` line draws have no script line either.
  return unscripted(marks).find(({ frame }) => lab.frame({ frame, isTextOnly: true }).isByHand)?.frame ?? Infinity;
}

/** The messages of a table's picture. @param {import('../../engine/messages.js').Lab} lab @param {WrittenTable} table */
export function messagesOf(lab, { frame, messages }) {
  return messages.length === 0 ? [] : lab.messages(MESSAGES_MAX, { frame }).filter(({ id }) => messages.includes(id));
}
