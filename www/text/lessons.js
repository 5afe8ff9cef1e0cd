/**
 * How a lesson is named on its card and in the lists.
 */

/** @typedef {import('../engine/messages.js').Tour} Tour */

/** The number of a lesson in its course. @param {Pick<Tour, 'id'>} tour */
export function lessonNumber({ id }) {
  return Number.parseInt(id.slice(id.indexOf('/') + 1), 10);
}

/**
 * The first line of a lesson's card.
 * @param {Tour} tour
 * @param {string} place - "2 of 7"
 * @param {string} [contents] - the URL of the contents page
 */
export function lessonHead(tour, place, contents = '') {
  const course = { text: `${tour.course} course`, href: `${contents}#${tour.id.split('/')[0]}` };
  return { course, count: `Lesson ${lessonNumber(tour)} · ${place}` };
}
