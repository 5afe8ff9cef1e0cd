/**
 * Computes the playback rate of the `follow` speed. While messages are in flight, time slows down so that the fastest
 * one is visible; otherwise it speeds up.
 */

/** @typedef {import('../../engine/messages.js').Lab} Lab */

/** How many recent messages are checked for being in flight. */
const MESSAGES = 60;
/** The real-time duration of the shortest flight, and the limit for the longest. */
const SHORTEST_MS = 1200;
const LONGEST_MS = 4000;
/** With nothing in flight, the rate rises by 1 every `QUIET_STEP_MS`, up to `QUIET_MAX`. */
const QUIET_MAX = 8;
const QUIET_STEP_MS = 300;

/** @param {Pick<Lab, 'messages'>} lab */
export function createPace(lab) {
  let seenAt = '';
  let rate = 1;
  let quietMs = 0;
  /**
   * @param {import('../../engine/messages.js').Status} status
   * @param {number} passedMs - elapsed real time
   */
  return ({ branch, frame }, passedMs) => {
    const at = `${branch}.${frame}`;
    if (at !== seenAt) {
      seenAt = at;
      rate = rateOf(lab.messages(MESSAGES));
    }
    if (rate > 0) {
      quietMs = 0;
      return rate;
    }
    quietMs += passedMs;
    return Math.min(QUIET_MAX, 1 + quietMs / QUIET_STEP_MS);
  };
}

/**
 * The rate for the messages in flight, or 0 if there are none.
 * @param {Pick<import('../../engine/messages.js').Message, 'fate' | 'sentMs' | 'dueMs'>[]} messages
 */
export function rateOf(messages) {
  const flights = messages.flatMap(({ fate, sentMs, dueMs }) =>
    // Instant deliveries are drawn with a minimum duration.
    fate === 'in flight' && dueMs !== null ? [Math.max(10, dueMs - sentMs)] : [],
  );
  if (flights.length === 0) return 0;
  return Math.min(1, Math.max(Math.min(...flights) / SHORTEST_MS, Math.max(...flights) / LONGEST_MS));
}
