/**
 * What a link or a saved run keeps of its author's cards: which frames have a table, and the columns that the author has
 * chosen. A replay alone would give other tables, because an action by hand gets its own, and a script's may not.
 */

import { isIndex, isListOf } from './field-checks.js';

/**
 * `columns` are the ids of those that the table is about, and `shared` those of the explanation that has chosen it.
 * @typedef {{frame: number, since: number, timeMs?: number, columns?: string[], shared?: string[]}} OwnTable
 */
/**
 * The tables of one branch.
 * @typedef {object} KeptTables
 * @property {number[]} frames - ascending
 * @property {OwnTable[]} [own] - those of these tables that their frames alone do not describe
 * @property {number[]} [steps] - the frames of a failure's steps that still happen, if edited code does not fail
 * @property {number} covered - no other frame up to this one gets a table
 * @property {{frame: number, since: number}[]} added - those of steps that the author has asked for
 * @property {boolean} [showsMain] - whether a story's or a failure's own tables are shown, in place of these
 * @property {boolean} [hasTimes] - the tables are headed by their times, even if the run counts steps
 * @property {number} [failure] - the frame of the failure that is explained
 */
/**
 * @typedef {object} KeptCards
 * @property {(KeptTables | null)[]} tables - by branch; null if its cards have not been shown
 * @property {[id: string, isOn: boolean][]} columns - those that were turned on or off
 * @property {string[]} computed - the conditions of computed columns
 * @property {string[]} preferred - the ids of the columns that the live card shows for a request
 * @property {number} [first] - the index of the first card in view, if the author has scrolled away from the selected one
 */

/** @param {unknown} value */
const isText = (value) => typeof value === 'string';

/** @param {any} cards @returns {cards is KeptCards} */
export function isKeptCards(cards) {
  return (
    isListOf(cards?.tables, (tables) => tables === null || isKeptTables(tables)) &&
    isListOf(cards.columns, (column) => Array.isArray(column) && isText(column[0]) && typeof column[1] === 'boolean') &&
    isListOf(cards.computed, isText) &&
    isListOf(cards.preferred, isText) &&
    isIndex(cards.first ?? 0)
  );
}

/** @param {any} frames */
const isAscending = (frames) => isListOf(frames, (frame, at) => isIndex(frame) && (at === 0 || frame > frames[at - 1]));

/** @param {any} span */
const isSpan = (span) => isIndex(span?.frame) && isIndex(span.since) && span.since <= span.frame;

/** @param {any} table */
function isOwnTable({ timeMs = 0, columns = [], shared = [], ...span }) {
  return isSpan(span) && isIndex(timeMs) && [columns, shared].every((ids) => isListOf(ids, isText));
}

/** @param {any} tables */
function isKeptTables({
  frames,
  own = [],
  steps = [],
  covered,
  added,
  showsMain = false,
  hasTimes = false,
  failure = 0,
}) {
  return (
    [frames, steps].every(isAscending) &&
    isListOf(own, isOwnTable) &&
    isListOf(added, isSpan) &&
    [covered, failure].every(isIndex) &&
    [showsMain, hasTimes].every((flag) => typeof flag === 'boolean')
  );
}

/**
 * The cards to open a run with. If it no longer plays as it was stored, its frames are other moments, so only the columns stay.
 * @param {KeptCards | undefined} cards
 * @param {boolean} isSameRun
 * @returns {KeptCards | undefined}
 */
export function cardsToRestore(cards, isSameRun) {
  return cards && !isSameRun ? { ...cards, tables: [], first: undefined } : cards;
}
