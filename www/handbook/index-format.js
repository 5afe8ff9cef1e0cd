/**
 * The format of the handbook's search index. The build writes it and the search reads it, with the same options.
 */

import { stemOf, wordsOf } from './terms.js';

export const INDEX_FILE = 'search.json';

/** A document is one section of a chapter, and its id is that section's URL from the handbook's root. */
export const INDEX_OPTIONS = {
  fields: ['chapter', 'heading', 'text'],
  storeFields: ['chapter', 'heading', 'excerpt'],
  tokenize: wordsOf,
  // The whole word is indexed too, because a half-typed word can be longer than its stem.
  processTerm: (/** @type {string} */ word) => [...new Set([stemOf(word), word])],
};

/** @typedef {import('minisearch').AsPlainObject} PlainIndex */

/**
 * Applies `change` to the documents that have a term in a field.
 * @param {any} plain @param {(documents: any) => unknown} change
 */
function withDocuments(plain, change) {
  const changed = (/** @type {object} */ fields) => Object.entries(fields).map(([field, all]) => [field, change(all)]);
  /** @type {[term: string, fields: object][]} */
  const terms = plain.index;
  return { ...plain, index: terms.map(([term, fields]) => [term, Object.fromEntries(changed(fields))]) };
}

/**
 * Lists each document by its distance from the one before, followed by the term's count. Distances repeat, so the file
 * compresses a fifth better than with the documents' numbers.
 * @param {PlainIndex} plain
 */
export function packIndex(plain) {
  const distances = (/** @type {Record<string, number>} */ counts) =>
    Object.entries(counts).flatMap(([id, count], at, all) => [Number(id) - Number(all[at - 1]?.[0] ?? 0), count]);
  return JSON.stringify(withDocuments(plain, distances));
}

/** @param {string} text - from `packIndex` @returns {PlainIndex} */
export function unpackIndex(text) {
  return withDocuments(JSON.parse(text), (/** @type {number[]} */ distances) => {
    /** @type {Record<number, number | undefined>} */
    const counts = {};
    let id = 0;
    for (let at = 0; at < distances.length; at += 2) {
      id += distances[at] ?? 0;
      counts[id] = distances[at + 1];
    }
    return counts;
  });
}
