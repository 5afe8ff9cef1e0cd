/**
 * Presentation mode: the run as slides, in large type and without tools. Page Down and Page Up, which presentation
 * remotes send, step through the tour if one is showing, otherwise through the key moments. A question waits for the
 * presenter, who can mark the class's answer with its number.
 */

import { controlOf } from '../element/keys.js';
import { homeInAddress } from './home/address.js';
import { openNotes } from './notes.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */

/** @type {Record<string, 1 | -1>} */
const STEPS = { PageDown: 1, PageUp: -1 };
/** In a tour these turn the slide too, so that its text stays with its table. @type {Record<string, 1 | -1>} */
const TOUR_STEPS = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
const TOUR = ':scope > .guide:not(.mission)';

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
    const guide = shown().querySelector(TOUR);
    const by = STEPS[event.key] ?? (guide ? TOUR_STEPS[event.key] : undefined);
    const choice = guide?.querySelector('.guide-question')?.querySelectorAll('button')[Number(event.key) - 1];
    if (event.key === 'Escape') end?.();
    else if (event.key === 'b') document.documentElement.toggleAttribute('data-blank');
    else if (event.key === 'Home') restart();
    else if (event.key === 'n') showNotes();
    else if (choice) choice.click();
    else if (by !== undefined) void turnSlide(shown(), by);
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
  // The browser's Back button can lead to the home screen, which is no slide.
  window.addEventListener('popstate', () => homeInAddress() !== null && end?.(), { signal: life.signal });
  return true;
}

/** @param {ConsensusLab} element @param {1 | -1} by */
async function turnSlide(element, by) {
  const guide = element.querySelector(TOUR);
  if (guide) {
    const button = guide.querySelector(by > 0 ? '.guide-go' : '.guide-back');
    // The last slide stays, instead of opening the next tour.
    if (button instanceof HTMLElement && !button.hidden && !button.hasAttribute('data-leaves')) button.click();
    return;
  }
  const lab = await element.ready;
  const { frame } = lab.status();
  const { endMs } = lab.setup;
  // A scenario's slides end with its last key moment, although its heartbeats would go on.
  if (by > 0 && endMs !== null) {
    await lab.finish();
    lab.seek(frame);
    if (!lab.marks(0).some((mark) => mark.frame > frame && mark.timeMs <= endMs)) return;
  }
  // Frame 0 has no nodes.
  if (by > 0 || lab.neighbour(by, 'key') > 0) await element.step(by);
}
