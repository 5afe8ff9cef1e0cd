/**
 * A reader's progress in the built-in lessons, in localStorage. Progress from before 0.3 counts chapters, and is converted
 * when it is read. It is never changed, so an older copy of the lab keeps working beside this one.
 */

import { FIRST_CARD } from '../../lab/run/lessons/address.js';
import { FORMER_CHAPTERS } from '../../lab/run/lessons/former-chapters.js';

/**
 * `card` is the one that was shown last, and `answers` has a label for each card with a question.
 * @typedef {{card: string, isDone: boolean, stars: number, answers: Record<string, string>}} LessonProgress
 */

/** Its entries are in the order in which the lessons were last shown. */
const KEY = 'consensus-lab.lessons';
const FORMER_KEY = 'consensus-lab.tours';

/** @param {string} key @returns {Record<string, any>} */
function read(key) {
  try {
    return { ...JSON.parse(localStorage.getItem(key) ?? '{}') };
  } catch {
    return {};
  }
}

/** @param {string} id @returns {LessonProgress} */
export function progressIn(id) {
  const { card, isDone, stars, answers } = read(KEY)[id] ?? formerProgress(id);
  return {
    card: typeof card === 'string' ? card : FIRST_CARD,
    isDone: isDone === true,
    stars: Math.max(0, Math.min(3, Math.floor(stars) || 0)),
    answers: { ...answers },
  };
}

/** A lesson goes on at its first chapter that was not completed. @param {string} id @returns {Partial<LessonProgress>} */
function formerProgress(id) {
  const stored = read(FORMER_KEY);
  const stars = Number(stored[`mission ${id}`]);
  const { edition = 1, starts = '', results = '' } = FORMER_CHAPTERS[id] ?? {};
  const done = stored[edition > 1 ? `${id} ${edition}` : id];
  if (!Array.isArray(done)) return { stars, isDone: stars > 0 };
  const card = starts.split(' ').find((_, chapter) => !done.map(Number).includes(chapter));
  return { card: card ?? results.split(' ').at(-1) ?? FIRST_CARD, isDone: card === undefined };
}

/** A lesson stays done, and keeps its best stars. @param {string} id @param {Partial<LessonProgress>} now */
export function noteProgress(id, now) {
  const before = progressIn(id);
  const { [id]: _, ...others } = read(KEY);
  /** @type {LessonProgress} */
  const progress = {
    card: now.card ?? before.card,
    isDone: before.isDone || Boolean(now.isDone),
    stars: Math.max(before.stars, now.stars ?? 0),
    answers: { ...before.answers, ...now.answers },
  };
  try {
    localStorage.setItem(KEY, JSON.stringify({ ...others, [id]: progress }));
  } catch {
    // Storage is unavailable, so progress is not saved.
  }
}

/**
 * Where a reader goes on in a series of lessons: in the one that was shown last, or else in the next that is not done.
 * @param {string[]} ids - in their order
 * @returns {{id: string, card: string} | null} null if all are done
 */
export function placeToContinue(ids) {
  const latest = Object.keys(read(KEY)).findLast((id) => ids.includes(id));
  const from = Math.max(0, ids.indexOf(latest ?? ''));
  const id = [...ids.slice(from), ...ids].find((one) => !progressIn(one).isDone);
  return id === undefined ? null : { id, card: progressIn(id).card };
}

/** The card at which a lesson opens from a list. @param {string} id */
export function cardToOpen(id) {
  const { card, isDone } = progressIn(id);
  return isDone ? FIRST_CARD : card;
}

/** Such as "Done" or "3 of 9 cards"; empty before it is begun. @param {string} id @param {string[]} cards - all of its cards */
export function progressWords(id, cards) {
  const { card, isDone } = progressIn(id);
  const seen = cards.indexOf(card) + 1;
  return isDone ? 'Done' : seen > 1 ? `${seen} of ${cards.length} tables` : '';
}
