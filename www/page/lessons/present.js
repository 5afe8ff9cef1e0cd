/**
 * *Present*: hides the page around the element's slides, and adds the presenter's keys and notes.
 */

import { controlOf } from '../../lab/element/input/keys.js';
import { sendCommand } from '../../lab/view/send-command.js';
import { byId } from '../by-id.js';
import { openNotes } from './notes.js';

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */

/** Ends the presentation. @type {(() => void) | null} */
let end = null;

/**
 * Starts or ends a presentation.
 * @param {() => ConsensusLab} shown
 * @param {(words: string) => void} notify
 * @returns {boolean} whether it has started
 */
export function present(shown, notify) {
  if (end) {
    end();
    return false;
  }
  const first = shown();
  if (first.dataset['lesson'] === 'goal') {
    notify('A goal needs the tools, so it has no slides.');
    return false;
  }
  // There is no pause button on a slide.
  first
    .pause()
    .then(() => sendCommand(first, { do: 'present', isOn: true }))
    // The element has said why it has no cards.
    .then(() => first.shadowRoot?.querySelector('.slides') ?? end?.())
    .catch(() => end?.());
  const opener = document.activeElement;
  // Space would press that button again.
  if (opener instanceof HTMLElement) opener.blur();
  /** @type {ReturnType<typeof openNotes>} */
  let notes = null;
  const life = new AbortController();
  document.documentElement.toggleAttribute('data-present', true);
  shown().toggleAttribute('data-present', true);
  document.documentElement.requestFullscreen?.().catch(() => {});
  end = () => {
    end = null;
    life.abort();
    notes?.close();
    document.documentElement.removeAttribute('data-blank');
    for (const presented of document.querySelectorAll('[data-present]')) presented.removeAttribute('data-present');
    first.ready.then(() => sendCommand(first, { do: 'present', isOn: false })).catch(() => {});
    if (opener instanceof HTMLButtonElement) opener.focus();
    if (document.fullscreenElement) void document.exitFullscreen();
  };
  /** Opening the notes leaves full screen, which must not end the presentation. */
  let isOpening = false;
  const showNotes = () => {
    if (notes && !notes.closed) {
      notes.focus();
      return;
    }
    isOpening = document.fullscreenElement !== null;
    notes = openNotes(shown, life.signal);
    if (!notes) notify('The browser blocked the notes window. Allow pop-ups for this page.');
  };
  const onKey = (/** @type {KeyboardEvent} */ event) => {
    const [field] = event.composedPath();
    const isTyped = field instanceof Element && controlOf(field) === 'text';
    if (isTyped || event.ctrlKey || event.altKey || event.metaKey) return;
    if (event.key === 'Escape') end?.();
    else if (event.key === 'b') document.documentElement.toggleAttribute('data-blank');
    else if (event.key === 'n') showNotes();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  document.addEventListener('keydown', onKey, { capture: true, signal: life.signal });
  // The page receives no key event for the Escape that exits full screen.
  const onScreen = () => {
    if (document.fullscreenElement) return;
    if (isOpening) isOpening = false;
    else end?.();
  };
  document.addEventListener('fullscreenchange', onScreen, { signal: life.signal });
  byId('stop-presenting').addEventListener('click', () => end?.(), { signal: life.signal });
  // The browser's Back button can lead to a run that is no slide.
  const runs = new MutationObserver(() => shown().hasAttribute('data-present') || end?.());
  runs.observe(/** @type {Node} */ (shown().parentNode), { childList: true });
  life.signal.addEventListener('abort', () => runs.disconnect());
  return true;
}
