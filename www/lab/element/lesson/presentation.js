/**
 * Shows the cards of the element's own run as slides: for *Present*, and for the attribute `frames`. The slides and the
 * run follow each other, so a card has the address of its moment, and the element's methods turn the slides.
 */

import { followRun, loadSlidesStyle, mountSlides } from './mount.js';
import { loadPanes, loadedPanes } from '../load-parts.js';
import { createSlides } from '../../../viewer/slides/slides.js';

/** @import { Needs } from '../needs.js' */

/**
 * @param {Needs<'host' | 'root' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'drawing' | 'send'>} needs
 * @returns {Promise<void>} once they are shown
 */
export async function presentRun(needs) {
  const { host, lab, shown, layout } = needs;
  const [sheet] = await Promise.all([loadSlidesStyle(), loadPanes()]);
  const deck = await /** @type {NonNullable<ReturnType<typeof loadedPanes>>} */ (loadedPanes()).settledDeck(needs);
  const { cards, title } = deck;
  const part = { title, cards, strip: deck.strip };
  const { branch } = lab.status();
  const { length: actions } = lab.actions();
  /** The last card that is not after the run's frame. */
  const reached = () =>
    Math.max(
      0,
      cards.findLastIndex(({ frame }) => frame <= lab.status().frame),
    );
  const slides = createSlides({
    title,
    count: 1,
    partAt: () => part,
    onMove: async ({ card }) => {
      const { number = 1, frame = 0 } = cards[card] ?? {};
      host.dataset['card'] = String(number);
      if (card !== reached()) await seek(frame);
    },
  });
  const ending = new AbortController();
  const signal = AbortSignal.any([needs.signal, ending.signal]);
  const seek = followRun({ ...needs, signal }, () => {
    const status = lab.status();
    // The cards are those of one branch, without any later action.
    if (status.branch !== branch || lab.actions().length > actions) ending.abort();
    else if (reached() !== slides.place().card) void slides.go({ part: 0, card: reached() });
  });
  signal.addEventListener('abort', () => {
    shown.slides = null;
    host.removeAttribute('data-card');
    layout.health.before(layout.labLink);
    needs.drawing.request();
  });
  signal.throwIfAborted();
  mountSlides(needs, { slides, sheet, signal });
  shown.slides = { ...slides, close: () => ending.abort(), allParts: async () => ({ title, parts: [part] }) };
  slides.setLarge(true);
  await slides.go({ part: 0, card: reached() });
}
