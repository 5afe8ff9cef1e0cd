/** The one view of what a search has shown, for the checker's panel, the editor of plug-ins and Random faults. */

import { h, setAttribute, setText, show } from '../dom.js';

/**
 * @typedef {object} SearchResult
 * @property {'fails' | 'holds' | 'open'} kind
 * @property {string} title
 * @property {string} text
 * @property {string[]} [details] - what was searched, and what was not
 * @property {import('../../engine/shapes.js').StallWarning | null | undefined} [warning]
 * @property {string | null | undefined} [otherRun] - the script of a failure that is not shown yet
 */

/** How each verdict of the engine looks. */
export const KINDS = /** @type {const} */ ({ violated: 'fails', held: 'holds', undecided: 'open' });
export const SIGNS = { fails: '✕ ', holds: '✓ ', open: '' };

/**
 * Returns the heading and the rest apart, so that a counterexample can stand between them.
 * @param {HTMLElement} heading
 * @param {(script: string) => void} play - opens a run at its failure
 * @param {{openSign?: string, isUnfolded?: boolean}} [look]
 */
export function createSearchResult(heading, play, { openSign = '', isUnfolded = false } = {}) {
  const text = h('p', { class: 'search-text' });
  const stall = h('span');
  const button = h('button', { type: 'button', class: 'button', text: 'Show that run' });
  const warning = h('p', { class: 'search-warning' }, stall, ' ', button);
  const details = h('p', { class: 'checker-effort' });
  const more = h('details', { open: isUnfolded }, h('summary', { text: 'What was searched' }), details);
  return {
    heading,
    body: h('div', {}, text, warning, more),
    /** @param {SearchResult} result */
    show(result) {
      const stalled = result.otherRun ? null : result.warning;
      // A cluster that has stopped is never green, even if it has promised no progress.
      const kind = stalled && result.kind === 'holds' ? 'open' : result.kind;
      setText(heading, (SIGNS[kind] || openSign) + result.title);
      setAttribute(heading, 'data-kind', kind);
      setText(text, result.text);
      setText(stall, stalled ? `Warning: ${stalled.summary} ${stalled.advice}` : '');
      const script = result.otherRun ?? stalled?.script;
      button.onclick = () => script && play(script);
      show(warning, Boolean(script));
      setText(details, result.details?.join('\n') ?? '');
      show(more, Boolean(result.details?.length));
    },
  };
}
