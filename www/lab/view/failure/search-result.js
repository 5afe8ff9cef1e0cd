/** The one view of what a search has shown, for the checker's panel, the editor of plug-ins and Random faults. */

import { h, setAttribute, setText, show } from '../../../viewer/dom.js';

/**
 * @typedef {object} SearchResult
 * @property {'fails' | 'holds' | 'open'} kind
 * @property {string} title
 * @property {string} text
 * @property {string[]} [details] - what was searched, and what was not
 * @property {string | null | undefined} [otherRun] - the script of a failure that is not shown yet
 */

/** How each verdict of the engine looks. */
export const KINDS = /** @type {const} */ ({ violated: 'fails', held: 'holds', undecided: 'open' });
export const SIGNS = { fails: '✕ ', holds: '✓ ', open: '' };

/**
 * Returns the heading and the rest apart, so that a counterexample can stand between them.
 * @param {HTMLElement} heading
 * @param {{play?: (script: string) => void, openSign?: string, isUnfolded?: boolean}} [options] - `play` opens a
 *   result's `otherRun` at its failure
 */
export function createSearchResult(heading, { play, openSign = '', isUnfolded = false } = {}) {
  const text = h('p', { class: 'search-text' });
  const button = h('button', { type: 'button', class: 'button', text: 'Show that run' });
  const other = h('p', {}, button);
  const details = h('p', { class: 'checker-effort' });
  const more = h('details', { open: isUnfolded }, h('summary', { text: 'What was searched' }), details);
  return {
    heading,
    body: h('div', {}, text, other, more),
    /** @param {SearchResult} result */
    show(result) {
      const { kind, otherRun } = result;
      setText(heading, (SIGNS[kind] || openSign) + result.title);
      setAttribute(heading, 'data-kind', kind);
      setText(text, result.text);
      button.onclick = () => otherRun && play?.(otherRun);
      show(other, Boolean(otherRun));
      setText(details, result.details?.join('\n') ?? '');
      show(more, Boolean(result.details?.length));
    },
  };
}
