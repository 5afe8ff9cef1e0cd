// The answers to the lessons' questions. A reader's progress stores the chosen one by its label.

import { FORMER_CHAPTERS } from '../../www/lab/run/lessons/former-chapters.js';
import { cardsOf } from '../../www/lab/run/lessons/address.js';
import { allLessons } from '../build/lessons.mjs';

/** @returns {string[]} each label, after the address of its card, and again after that of its former chapter */
export function answerLabels() {
  return allLessons().flatMap((lesson) => {
    const [, ...tables] = lesson.text.split(/^table /m);
    const chapters = Object.entries(FORMER_CHAPTERS[lesson.id]?.questions ?? {});
    return cardsOf(lesson).flatMap((card, index) => {
      const labels = [...(tables[index] ?? '').matchAll(/^(?:right|wrong) (.+?)(?: \|.*)?$/gm)].map(
        ([, label]) => label,
      );
      const names = [card, ...chapters.flatMap(([chapter, [asked]]) => (asked === card ? chapter : []))];
      return names.flatMap((name) => labels.map((label) => `${lesson.id}/${name} ${label}`));
    });
  });
}
