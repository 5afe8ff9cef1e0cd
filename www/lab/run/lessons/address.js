/**
 * The short addresses of lessons and their cards: `#raft/4-one-vote-each`, and `#raft/4-one-vote-each/2.3` for the third
 * card of its second part. Their names begin with a digit, and a scenario's never does, so the page can tell them apart
 * without a list.
 */

import { FORMER_CHAPTERS } from './former-chapters.js';

/** @typedef {import('../../engine/messages.js').ListedLesson} ListedLesson */

export const FIRST_CARD = '1.1';

/** Whether a URL fragment has the form of such an address. @param {string} fragment */
export function isLessonAddress(fragment) {
  return /^#\w+\/\d/.test(fragment);
}

/** @param {string} id - of a lesson @param {string} [card] */
export function lessonAddress(id, card = FIRST_CARD) {
  return card === FIRST_CARD ? `#${id}` : `#${id}/${card}`;
}

/**
 * Splits off the card, as it was written; '' if there is none.
 * @param {string} name - an address without its `#`, in which the protocol may be missing
 */
export function splitAddress(name) {
  const [, id = name, card = ''] = /^((?:\w+\/)?\d[^/]*-[^/]*)\/(.*)$/.exec(name) ?? [];
  return { id, card };
}

/** @param {ListedLesson[]} lessons @param {string} name - its id or its former one, with or without the protocol */
export function findLesson(lessons, name) {
  const fits = (id = '') => id !== '' && (id === name || id.endsWith(`/${name}`));
  return lessons.find(({ id, formerly }) => fits(id) || fits(formerly));
}

/** All cards of a lesson, in order. @param {Pick<ListedLesson, 'cards'>} lesson */
export function cardsOf({ cards }) {
  return cards.flatMap((count, part) => Array.from({ length: count }, (_, card) => `${part + 1}.${card + 1}`));
}

/**
 * The card that an address names. A single number is a former chapter, or in a lesson that never had those, a part.
 * @param {ListedLesson} lesson
 * @param {string} written - what follows its id
 * @throws {Error} if there is no such card
 */
export function cardNamed(lesson, written) {
  if (written === '') return FIRST_CARD;
  const starts = FORMER_CHAPTERS[lesson.id]?.starts.split(' ');
  const ofNumber = starts ? starts[Number(written) - 1] : `${written}.1`;
  const card = /^\d+$/.test(written) ? ofNumber : written;
  const all = cardsOf(lesson);
  if (card && all.includes(card)) return card;
  throw new Error(`The lesson “${lesson.title}” has no table “${written}”: expected ${FIRST_CARD} to ${all.at(-1)}.`);
}
