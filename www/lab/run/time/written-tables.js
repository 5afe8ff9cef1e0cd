/**
 * The tables that a script writes itself. They describe its own run, so they end where the reader first acts.
 */

import { unscripted } from './marks.js';

/** @typedef {import('../../engine/shapes.js').WrittenTable} WrittenTable */

/**
 * @param {import('../open.js').Opened} opened
 * @param {boolean} isForAuthor - warnings become notices. A reader of a document could do nothing about them.
 * @returns {WrittenTable[]}
 * @throws {Error} if the moment of a table never comes, or if that of a checked script is in doubt. A link or a saved run
 *   opens anyway, with a notice.
 */
export function readWritten({ lab, isLinked, notices }, isForAuthor) {
  if (lab.realTime) return [];
  try {
    const tables = lab.writtenTables();
    for (const text of warningsOf(tables)) {
      console.warn(`consensus-lab: ${text}`);
      if (isForAuthor) notices.push(text);
    }
    return tables;
  } catch (error) {
    if (!isLinked) {
      lab.dispose();
      throw error;
    }
    notices.push(`The script’s own tables are left out. ${/** @type {Error} */ (error).message}`);
    return [];
  }
}

/** The warnings about tables, each with its line. @param {WrittenTable[]} tables */
export function warningsOf(tables) {
  return tables
    .flatMap(({ warnings }) => warnings)
    .map(({ line, message, nearest }) => `Line ${line}: ${message}${nearest ? ` Did you mean “${nearest}”?` : ''}`);
}

/**
 * The frame of the reader's first action on the script's own branch, or Infinity.
 * @param {import('../saved/journal.js').JournalledLab} lab
 * @param {import('../../engine/messages.js').Mark[]} marks
 */
export function firstActionOf(lab, marks) {
  // The actions of a recording were made by hand too, but are now the script's. Only the journal tells them apart.
  const first = lab.actions().find((it) => it.do === 'act' && it.branch === 0 && it.frame === it.frames);
  if (first?.do !== 'act') return Infinity;
  // The faults that a `chaos` line draws have no script line either.
  const isOwn = (/** @type {{frame: number}} */ { frame }) => frame > first.frame && lab.frame({ frame }).isByHand;
  return unscripted(marks).find(isOwn)?.frame ?? Infinity;
}

/**
 * What an author's table asks of its card.
 * @param {WrittenTable} table
 * @param {number[]} storyFrames - those of all tables of its story
 * @returns {import('../../engine/messages.js').CardRequest}
 */
export function writtenRequest({ since, frame, timeMs, headline, text, messages, columns, failed }, storyFrames) {
  return {
    since,
    frame,
    timeMs: timeMs ?? undefined,
    treeFrame: storyFrames.at(-1),
    headline,
    text,
    storyFrames,
    messageIds: messages,
    columns: { named: columns, used: columns },
    ...(failed && { replacesMarks: true, reads: [{ id: failed[0], violators: failed[1] }] }),
  };
}
