/**
 * Adds the reader's progress to the contents page, which xtask/build/course.mjs writes. The page works without it.
 */

import { chaptersDone, starsWon } from './guides/guide-progress.js';
import { guideAddress } from '../lab/run/address.js';
import { starWords } from '../lab/text/missions.js';

/** @param {ParentNode} within @param {string} selector */
const all = (within, selector) => /** @type {HTMLElement[]} */ ([...within.querySelectorAll(selector)]);

/** @param {HTMLElement} item */
function progressOf({ dataset: { tour: id = '', edition, chapters } }) {
  const done = chaptersDone({ id, edition: Number(edition) });
  const left = Array.from({ length: Number(chapters) }, (_, at) => at).filter((at) => !done.includes(at));
  return { id, left, done: Number(chapters) - left.length, total: Number(chapters) };
}

/** @param {HTMLElement} item @param {string} words */
const setProgress = (item, words) => item.querySelector('.progress')?.replaceChildren(words);

function draw() {
  for (const item of all(document, '[data-tour]')) {
    const { done, total } = progressOf(item);
    item.classList.toggle('is-done', done === total);
    setProgress(item, done === 0 ? '' : done === total ? 'Done' : `${done} of ${total} done`);
  }
  for (const item of all(document, '[data-mission]')) {
    const stars = starsWon(item.dataset['mission'] ?? '');
    setProgress(item, stars === 0 ? '' : starWords(stars));
  }
  for (const start of all(document, '.start')) {
    const lessons = all(start.closest('section') ?? start, '[data-tour]').map(progressOf);
    const next = lessons.find(({ left }) => left.length > 0);
    const isBegun = lessons.some(({ done }) => done > 0);
    start.textContent = !isBegun ? 'Start' : next ? 'Continue' : 'Start again';
    start.setAttribute('href', `./${guideAddress((next ?? lessons[0])?.id ?? '', next?.left[0])}`);
  }
}

// `pageshow` also fires when Back restores the page, and `storage` when a lesson is taken in another tab.
for (const type of ['pageshow', 'storage']) window.addEventListener(type, draw);
draw();
