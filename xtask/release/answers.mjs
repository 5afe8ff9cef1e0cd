// The answers to the lessons' questions. A reader's progress stores the chosen one by its label.

import { allTours } from '../build/tours.mjs';

/** @returns {string[]} each label, after the address of its card */
export function answerLabels() {
  return allTours().flatMap(({ id, chapters }) =>
    chapters.flatMap(({ choices }, at) => (choices ?? []).map(({ label }) => `${id}/${at + 1} ${label}`)),
  );
}
