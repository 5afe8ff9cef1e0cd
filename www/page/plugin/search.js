/** The search beside the code. It is the engine's session of `consensus-lab test`, and this only gives it a title. */

import { startSearch } from '../../lab/engine/checker.js';

/** @typedef {import('../../lab/engine/checker.js').TestKnown} Known */
/** `script` is that of a failure. @typedef {import('../../lab/view/failure/search-result.js').SearchResult & {script?: string}} Result */

/** @param {Known | undefined} known - the last report @param {string} [error] @returns {Result} */
export function resultOfSearch(known, error) {
  const script = known?.conclusion.script;
  if (script) return { kind: 'fails', title: 'The search found a failure', text: '', script };
  if (error) return { kind: 'open', title: 'The search did not finish', text: error };
  if (!known) return { kind: 'open', title: 'The search was stopped', text: '' };
  const { verdict, summary, details } = known.conclusion;
  const text = `Searched ${known.effort}.`;
  if (!known.isOver) return { kind: 'open', title: 'The search was stopped', text, details };
  if (verdict !== 'held') return { kind: 'open', title: 'The search is undecided', text: summary, details };
  return { kind: 'holds', title: 'No failure found', text: `${text} This is not a proof.`, details };
}

/**
 * @param {Pick<import('../../lab/engine/messages.js').Lab, 'setup'>} lab
 * @param {{limitMs: number, mayEndEarly: boolean, megabytes: number | null,
 *   onProgress: (text: string) => void, onEnd: (result: Result) => void}} options
 * @returns {() => void} ends the search with what it has
 */
export function searchPlugin({ setup }, { limitMs, mayEndEarly, megabytes, onProgress, onEnd }) {
  const asked = { core: setup.core, protocol: setup.protocol.key, megabytes, ...(!mayEndEarly && { limitMs }) };
  /** @type {Known | undefined} */
  let latest;
  /** Set by the first report, so that loading does not count. @type {number | undefined} */
  let beganMs;

  /** @param {string} [error] */
  function end(error) {
    stop();
    onEnd(resultOfSearch(latest, error));
  }

  /** @param {Known} known */
  function hear(known) {
    latest = known;
    if (known.isOver) return end();
    beganMs ??= Date.now();
    const seconds = Math.floor((Date.now() - beganMs) / 1000);
    onProgress(`${seconds} of ${limitMs / 1000} s: ${known.effort}.`);
  }

  const stop = startSearch('test', asked, { hear, fail: end });
  return () => end();
}
