/**
 * Adds the reader's progress to the contents page, which xtask/build/course.mjs writes. The page works without it.
 */

import { cardToOpen, placeToContinue, progressIn, progressWords } from './lessons/progress.js';
import { cardsOf, lessonAddress } from '../lab/run/lessons/address.js';
import { starWords } from '../lab/text/goals.js';

/** @param {ParentNode} within @param {string} selector */
const all = (within, selector) => /** @type {HTMLElement[]} */ ([...within.querySelectorAll(selector)]);

/** @param {HTMLElement} item */
const idOf = (item) => item.dataset['lesson'] ?? '';

function draw() {
  for (const item of all(document, '[data-lesson]')) {
    const id = idOf(item);
    const { isDone, stars } = progressIn(id);
    const cards = cardsOf({ cards: item.dataset['cards']?.split(' ').map(Number) ?? [] });
    item.classList.toggle('is-done', isDone);
    item
      .querySelector('.progress')
      ?.replaceChildren(...[stars > 0 ? starWords(stars) : progressWords(id, cards)].filter(Boolean));
    item.querySelector('.name')?.setAttribute('href', `./${lessonAddress(id, cardToOpen(id))}`);
  }
  for (const start of all(document, '.start')) {
    const section = start.closest('section') ?? start;
    const ids = all(section, '[data-lesson]').map(idOf);
    const next = placeToContinue(ids);
    const isBegun = section.querySelector('.progress:not(:empty)') !== null;
    start.textContent = !isBegun ? 'Start' : next ? 'Continue' : 'Start again';
    start.setAttribute('href', `./${lessonAddress(next?.id ?? ids[0] ?? '', next?.card)}`);
  }
}

// `pageshow` also fires when Back restores the page, and `storage` when a lesson is taken in another tab.
for (const type of ['pageshow', 'storage']) window.addEventListener(type, draw);
draw();
