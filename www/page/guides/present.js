/**
 * Presentation mode: the run as slides, in large type and without tools. A question waits for the presenter,
 * who can mark the class's answer with its number.
 */

import { controlOf } from '../../lab/element/input/keys.js';
import { sendCommand } from '../../lab/view/guide.js';
import { byId } from '../by-id.js';
import { openNotes } from './notes.js';

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */

/** Ends the presentation. @type {(() => void) | null} */
let end = null;

/**
 * Starts or ends a presentation.
 * @param {() => ConsensusLab} shown - a tour replaces the element from chapter to chapter
 * @param {(words: string) => void} notify
 * @param {() => void} restart - goes to the first slide
 * @returns {boolean} whether it has started
 */
export function present(shown, notify, restart) {
  if (end) {
    end();
    return false;
  }
  // There is no pause button on a slide.
  shown()
    .pause()
    .catch(() => {});
  // A slide has the large picture. A story's text is in its cards.
  const first = shown();
  const hasCards = first.shownView?.tab === 'over-time' && !first.hasAttribute('data-story');
  if (first.dataset['tool'] === 'script') void sendCommand(first, { do: 'tools', isOpen: false });
  if (hasCards) void sendCommand(first, { do: 'tab', tab: 'state' });
  const opener = document.activeElement;
  const wasLarge = shown().hasAttribute('large');
  /** @type {ReturnType<typeof openNotes>} */
  let notes = null;
  const life = new AbortController();
  document.documentElement.toggleAttribute('data-present', true);
  shown().toggleAttribute('data-present', true);
  shown().toggleAttribute('large', true);
  document.documentElement.requestFullscreen?.().catch(() => {});
  end = () => {
    end = null;
    life.abort();
    notes?.close();
    document.documentElement.removeAttribute('data-blank');
    for (const presented of document.querySelectorAll('consensus-lab[data-present]'))
      presented.toggleAttribute('large', wasLarge);
    for (const presented of document.querySelectorAll('[data-present]')) presented.removeAttribute('data-present');
    if (hasCards) void sendCommand(first, { do: 'tab', tab: 'over-time' });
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
    const choice = shown().querySelector('.guide-question')?.querySelectorAll('button')[Number(event.key) - 1];
    if (event.key === 'Escape') end?.();
    else if (event.key === 'b') document.documentElement.toggleAttribute('data-blank');
    else if (event.key === 'Home') restart();
    else if (event.key === 'n') showNotes();
    else if (choice) choice.click();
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
