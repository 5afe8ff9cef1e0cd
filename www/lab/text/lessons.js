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
  const course = { text: `${tour.course} lessons`, href: `${contents}#${tour.id.split('/')[0]}` };
  return { course, count: `Lesson ${lessonNumber(tour)} · ${place}` };
}

/** What a card says once the reader has changed its run. */
export const CHANGED_CARD = {
  title: 'You have changed the run',
  text: 'The lesson describes the original run, so it waits here. Press Play to see what your change does. The script’s later events still happen.',
  button: 'Back to the lesson',
};

/** A card has room for this many requests. */
const ANSWERS_MAX = 2;

/**
 * The latest requests up to a frame, with what their clients know there.
 * @param {import('../engine/messages.js').ClientCall[]} calls
 * @param {number} frame
 */
export function answersAt(calls, frame) {
  const asked = calls.filter(({ askedFrame }) => askedFrame <= frame).slice(-ANSWERS_MAX);
  return asked.map(({ node, words, answer, answeredFrame, status, fits }) => {
    const isAnswered = answeredFrame !== null && answeredFrame <= frame;
    return {
      request: `${words} at ${node}`,
      answer: isAnswered ? (status === 'done' ? `“${answer}”` : status) : 'nothing yet',
      isWrong: isAnswered && !fits,
    };
  });
}
