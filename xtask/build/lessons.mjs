// Writes pkg/lessons.json, the built-in lessons. Each is a file tests/scenarios/<protocol>/<name>.lesson, in the format of
// docs/handbook/teaching.md. tests/scenarios/lessons.json lists them in their order, with what only the library needs:
//
//   level      first, regular or deep; talk, which is listed among the stories; or goal
//   course     makes it a part of that course, with the number that its name begins with
//   minutes    about how long it takes
//   handbook   its chapters in docs/handbook
//   covers     the scenarios that it explains, beside which a search lists it
//   formerly   an earlier id, which keeps opening

import path from 'node:path';
import { SCENARIOS } from './scenario-folders.mjs';
import { ROOT } from '../shell.mjs';
import { readText, writeList } from './files.mjs';

/** @typedef {import('../../www/lab/engine/messages.js').ListedLesson} ListedLesson */
/** @typedef {Pick<ListedLesson, 'id' | 'level' | 'course' | 'minutes' | 'handbook' | 'covers' | 'formerly'>} Entry */

const LIST = path.join(ROOT, 'pkg', 'lessons.json');

/** @param {string} id */
export const lessonText = (id) => readText(path.join(SCENARIOS, `${id}.lesson`));

/** The number of a lesson in its course. @param {string} id */
export const lessonNumber = (id) => Number.parseInt(id.slice(id.indexOf('/') + 1), 10);

/** @param {string} text @param {string} keyword - what follows it in each of its lines */
const argumentsOf = (text, keyword) =>
  [...text.matchAll(new RegExp(`^${keyword}\\b *(.*)`, 'gm'))].map(([, rest = '']) => rest);

/**
 * `cards` has the number of cards of each part, `switches` the rules and ladder steps of its replays, and `note` says where
 * it stands in its course.
 * @returns {ListedLesson[]}
 */
export function allLessons() {
  /** @type {Entry[]} */
  const entries = JSON.parse(readText(path.join(SCENARIOS, 'lessons.json')));
  /** The lessons lead to each other, and so do the goals. @param {Entry} entry */
  const seriesOf = ({ level }) => (level === 'talk' || level === 'goal' ? level : '');
  return entries.map((entry, index) => {
    const { id, course } = entry;
    const text = lessonText(id);
    const next = entries[index + 1];
    const inCourse = entries.filter((one) => one.course === course).length;
    const [, ...stories] = text.split(/^story\b/m);
    return {
      ...entry,
      title: argumentsOf(text, 'lesson').join(' '),
      about: argumentsOf(text, 'about').join(' '),
      note: course ? `${course}, lesson ${lessonNumber(id)} of ${inCourse}` : '',
      next: next && seriesOf(next) === seriesOf(entry) ? next.id : '',
      cards: stories.map((story) => argumentsOf(story, 'table').length),
      switches: argumentsOf(text, 'replay').flatMap((line) => line.replaceAll('ladder', '').match(/\w+/g) ?? []),
      // Only the command line checks claims.
      text: text.replace(/^(claim |#).*\n|(?<=^(right|wrong) .*?) *\|.*/gm, '').replace(/^(\w+) +/gm, '$1 '),
    };
  });
}

/** Writes the list, if it has changed. */
export const listLessons = () => writeList(LIST, allLessons());
