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
