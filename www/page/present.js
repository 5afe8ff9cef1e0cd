/**
 * The run on a wall: nothing but the sentence, the table, the picture and the rail, in letters that the last row reads.
 * Keys and clickers walk, and a second window has what only the speaker reads; loaded when somebody presents.
 */

import { controlOf } from '../element/keys.js';
import { openNotes } from './notes.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */

/** What clickers and keyboards send. @type {Record<string, 1 | -1>} */
const STEPS = { PageDown: 1, PageUp: -1 };

/** Ends what is presented now. @type {(() => void) | null} */
let end = null;

/**
 * Begins, or ends.
 * @param {ConsensusLab} element
 * @param {(words: string) => void} say
 * @returns {boolean} whether it has begun
 */
export function present(element, say) {
  if (end) {
    end();
    return false;
  }
  // A speaker sets the pace, and has no button to stop a run that plays.
  element.pause().catch(() => {});
  const opener = document.activeElement;
  const wasLarge = element.hasAttribute('large');
  /** @type {ReturnType<typeof openNotes>} */
  let notes = null;
  const life = new AbortController();
  document.documentElement.toggleAttribute('data-present', true);
  element.toggleAttribute('data-present', true);
  element.toggleAttribute('large', true);
  document.documentElement.requestFullscreen?.().catch(() => {});
  end = () => {
    end = null;
    life.abort();
    notes?.close();
    document.documentElement.removeAttribute('data-blank');
    document.documentElement.removeAttribute('data-present');
    element.removeAttribute('data-present');
    element.toggleAttribute('large', wasLarge);
    if (opener instanceof HTMLButtonElement) opener.focus();
    if (document.fullscreenElement) void document.exitFullscreen();
  };
  /** A browser leaves the full screen where a second window opens: the talk goes on then. */
  let isOpening = false;
  const showNotes = () => {
    if (notes && !notes.closed) {
      notes.focus();
      return;
    }
    isOpening = document.fullscreenElement !== null;
    notes = openNotes(element, life.signal);
    if (!notes) say('The browser opens no window for the notes: allow it for this page.');
  };
  const onKey = (/** @type {KeyboardEvent} */ event) => {
    const [field] = event.composedPath();
    const isTyped = field instanceof Element && controlOf(field) === 'text';
    if (isTyped || event.ctrlKey || event.altKey || event.metaKey) return;
    const by = STEPS[event.key];
    if (event.key === 'Escape') end?.();
    else if (event.key === 'b') document.documentElement.toggleAttribute('data-blank');
    else if (event.key === 'n') showNotes();
    else if (by !== undefined) void element.step(by);
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  document.addEventListener('keydown', onKey, { capture: true, signal: life.signal });
  // Who leaves the full screen has done so with Escape.
  const onScreen = () => {
    if (document.fullscreenElement) return;
    if (isOpening) isOpening = false;
    else end?.();
  };
  document.addEventListener('fullscreenchange', onScreen, { signal: life.signal });
  return true;
}
