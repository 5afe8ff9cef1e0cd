/**
 * The presenter's notes window. It shows the words of the current card, the headline of the next one, and the elapsed time.
 */

import { fetchCss } from '../../viewer/css.js';
import { h, setText } from '../../viewer/dom.js';

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */

/** @param {number} ms */
const minutesOf = (ms) => `${Math.floor(ms / 60_000)}:${`${Math.floor(ms / 1000) % 60}`.padStart(2, '0')}`;

/** Forwards a key press in the notes window to the main page. @param {KeyboardEvent} event */
function passOn(event) {
  const { key, code, shiftKey, ctrlKey, altKey, metaKey } = event;
  if (ctrlKey || altKey || metaKey) return;
  const copy = new KeyboardEvent('keydown', { key, code, shiftKey, bubbles: true, cancelable: true });
  if (!document.body.dispatchEvent(copy)) event.preventDefault();
}

/**
 * @param {() => ConsensusLab} shown
 * @param {AbortSignal} signal
 * @returns {Window | null} null if the pop-up was blocked
 */
export function openNotes(shown, signal) {
  const own = window.open('', 'consensus-lab-notes', 'popup,width=680,height=560');
  if (!own) return null;
  const { document: doc } = own;
  // Write a document now, so that the browser does not replace it with about:blank later.
  doc.open();
  doc.close();
  const began = Date.now();
  const [spent, now, why, next] = [
    h('p', { class: 'clock' }),
    h('p'),
    h('p', { class: 'text' }),
    h('p', { class: 'next' }),
  ];
  doc.title = 'Notes – Consensus Lab';
  doc.documentElement.lang = 'en';
  // A constructed style sheet is allowed under any Content Security Policy.
  const sheet = /** @type {CSSStyleSheet} */ (new /** @type {any} */ (own).CSSStyleSheet());
  void fetchCss(import.meta.url, 'notes.css').then((css) => sheet.replaceSync(css));
  doc.adoptedStyleSheets = [sheet];
  doc.body.replaceChildren(spent, now, why, next);

  function draw() {
    const card = shown().shadowRoot?.querySelector('.slides .moment[aria-current]');
    const words = (/** @type {Element | null | undefined} */ of, /** @type {string} */ part) =>
      of?.querySelector(`.caption > ${part}`)?.textContent ?? '';
    const upcoming = words(card?.nextElementSibling, 'h3');
    setText(now, words(card, 'h3'));
    setText(why, words(card, 'p'));
    setText(next, upcoming ? `Next: ${upcoming}` : 'This is the last table of its row.');
  }
  const tick = () => setText(spent, minutesOf(Date.now() - began));
  const ticking = setInterval(tick, 1000);
  signal.addEventListener('abort', () => clearInterval(ticking));
  for (const type of ['lab-framechange', 'lab-ready']) document.addEventListener(type, draw, { signal });
  doc.addEventListener('keydown', passOn, { signal });
  tick();
  draw();
  return own;
}
