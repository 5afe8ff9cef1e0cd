/**
 * Full-text search of the handbook, in the index that its build wrote.
 */

import MiniSearch from 'minisearch';
import { INDEX_FILE, INDEX_OPTIONS, unpackIndex } from './index-format.js';
import { keywordsOf, stemOf } from './terms.js';

const RESULTS_MAX = 12;
/** Shorter words have too many neighbours to be searched with a typing error. */
const FUZZY_CHARS_MIN = 5;
/** Relative to the text. A larger weight lets one word of a title outrank a section that has the whole question. */
const FIELD_WEIGHTS = { heading: 1.5, chapter: 1 };
/** The generated lists of rules mention nearly every subject. They rank low, unless an id such as `pre_vote` is sought. */
const GENERATED = /^(reference|counterexamples)\//;
const GENERATED_WEIGHTS = { forWords: 0.6, forId: 1.5 };

/** @typedef {{url: URL, chapter: string, heading: string, excerpt: string}} Result */

/** Downloads the index, and returns the search in it. */
export async function loadSearch() {
  const response = await fetch(new URL(INDEX_FILE, import.meta.url));
  if (!response.ok) throw new Error(`${response.status} ${response.url}`);
  return searchIn(await response.text());
}

/**
 * A section need not have every word of the query, because a question seldom uses only the words of its answer. Those
 * that have more of them rank higher.
 * @param {string} serialized - the index
 * @returns {(query: string) => Result[]} a search that returns the best sections first
 */
export function searchIn(serialized) {
  const index = MiniSearch.loadJS(unpackIndex(serialized), INDEX_OPTIONS);
  // A word that the handbook has is taken as it is. Any other may be half typed or misspelled.
  const isUnknown = (/** @type {string} */ stem) => index.search(stem, { processTerm: (term) => term }).length === 0;
  /** @type {import('minisearch').SearchOptions} */
  const options = {
    tokenize: keywordsOf,
    processTerm: stemOf,
    prefix: (stem, _, all) => all.length === 1 || isUnknown(stem),
    fuzzy: (stem) => (stem.length >= FUZZY_CHARS_MIN && isUnknown(stem) ? 1 : false),
    boost: FIELD_WEIGHTS,
  };
  return (query) => {
    const weight = query.includes('_') ? GENERATED_WEIGHTS.forId : GENERATED_WEIGHTS.forWords;
    return index
      .search(query, { ...options, boostDocument: (id) => (GENERATED.test(id) ? weight : 1) })
      .slice(0, RESULTS_MAX)
      .map(({ id, chapter, heading, excerpt }) => ({ url: new URL(id, import.meta.url), chapter, heading, excerpt }));
  };
}
