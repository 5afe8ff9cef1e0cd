/**
 * The presenter's notes window. It shows the reasons for the current step, the next step and the elapsed time.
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
  const [spent, now, why, next] = [h('p', { class: 'clock' }), h('p'), h('ul'), h('p', { class: 'next' })];
  doc.title = 'Notes – Consensus Lab';
  doc.documentElement.lang = 'en';
  // A constructed style sheet is allowed under any Content Security Policy.
  const sheet = /** @type {CSSStyleSheet} */ (new /** @type {any} */ (own).CSSStyleSheet());
  void fetchCss(import.meta.url, 'notes.css').then((css) => sheet.replaceSync(css));
  doc.adoptedStyleSheets = [sheet];
  doc.body.replaceChildren(spent, now, why, next);

  function draw() {
    const { lab } = shown();
    if (!lab) return;
    const { frame, sentence, reasons } = lab.frame();
    const after = lab.neighbour(1, 'key');
    const upcoming = after > frame ? lab.story(after, 1)[0] : undefined;
    setText(now, sentence);
    why.replaceChildren(...reasons.map(({ text }) => h('li', { text })));
    setText(next, upcoming ? `Next: ${upcoming.sentence}` : 'Nothing more is recorded.');
  }
  const tick = () => setText(spent, minutesOf(Date.now() - began));
  const ticking = setInterval(tick, 1000);
  signal.addEventListener('abort', () => clearInterval(ticking));
  document.addEventListener('lab-framechange', draw, { signal });
  doc.addEventListener('keydown', passOn, { signal });
  tick();
  draw();
  return own;
}
