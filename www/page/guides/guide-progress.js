/**
 * Stores the user's completed tour chapters and mission stars in localStorage.
 */

/** @typedef {Pick<import('../../lab/engine/messages.js').Tour, 'id' | 'edition'>} Edition */

const KEY = 'consensus-lab.tours';

/** @returns {Record<string, unknown>} */
function read() {
  try {
    return JSON.parse(localStorage.getItem(KEY) ?? '{}') ?? {};
  } catch {
    return {};
  }
}

/** @param {string} id @param {number | number[]} done */
function write(id, done) {
  try {
    localStorage.setItem(KEY, JSON.stringify({ ...read(), [id]: done }));
  } catch {
    // Storage is unavailable, so progress is not saved.
  }
}

/** Each edition of a tour has its own entry, because its chapters differ. @param {Edition} tour */
const keyOf = ({ id, edition }) => (edition > 1 ? `${id} ${edition}` : id);

/** The indexes of a tour's completed chapters, excluding skipped ones. @param {Edition} tour */
export function chaptersDone(tour) {
  const done = read()[keyOf(tour)];
  return Array.isArray(done) ? done.map(Number) : [];
}

/** @param {Edition} tour @param {number} at - the chapter's index */
export function noteChapter(tour, at) {
  write(keyOf(tour), [...new Set([...chaptersDone(tour), at])]);
}

/** @param {string} mission */
export function starsWon(mission) {
  return Number(read()[`mission ${mission}`]) || 0;
}

/** @param {string} mission @param {number} stars */
export function noteStars(mission, stars) {
  write(`mission ${mission}`, Math.max(stars, starsWon(mission)));
}
