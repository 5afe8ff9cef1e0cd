/**
 * Moves a lab to a moment such as `end`, `4.2s`, `frame 12` or `when role Noé is leader`, running it as far as needed.
 * The core parses the moment.
 */

import { negated } from '../../engine/script-text.js';
import { runTo } from '../saved/journal.js';
import { eachAction } from './marks.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */

/** How many events to run per call while searching. */
const EVENTS = 2000;
/** The event limit for reaching a moment. */
const EVENTS_MAX = 1_000_000;
/** The event limit for reaching a line of a script that has no end time. */
const LINE_EVENTS_MAX = 100_000;
/** How long to wait for a condition if the scenario has no end time. */
const CONDITION_TIMEOUT_MS = 60_000;

/**
 * The virtual time at which playing until `text` stops.
 * @param {Lab} lab
 * @param {string} text
 * @returns {number | null} in milliseconds; Infinity for `end`; null if the text is a query instead
 */
export function stopTimeMs(lab, text) {
  const moment = lab.parseMoment(text);
  if (moment?.kind === 'end') return Infinity;
  return moment?.kind === 'time' ? moment.value : null;
}

/**
 * @param {Lab} lab
 * @param {string} words
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} whether the moment exists; if not, the lab's position is unspecified
 */
export async function toMoment(lab, words, signal) {
  const moment = lab.parseMoment(words);
  if (moment === null) return false;
  if (moment.kind === 'when') {
    lab.seek(0);
    return seekUntil(lab, moment.value, lab.setup.endMs ?? CONDITION_TIMEOUT_MS, signal);
  }
  if (moment.kind === 'frame' || moment.kind === 'opening') {
    const frame = moment.kind === 'frame' ? moment.value : lab.initialFrame();
    await runTo(lab, frame, signal);
    return lab.seek(frame).frame === frame;
  }
  if (moment.kind === 'time') {
    await lab.advance({ untilMs: moment.value, eventsMax: EVENTS_MAX });
    lab.seek(lab.frameAt(moment.value, 'all'));
    return true;
  }
  const { outcome, frames } = await lab.finish();
  lab.seek(frames);
  if (moment.kind === 'end') return true;
  const failure = lab.mainFailure() ?? outcome.frame;
  if (failure !== null) lab.seek(failure);
  return failure !== null;
}

/**
 * Seeks to the first frame that a script line produced. Later frames may be recorded too.
 * @param {Lab} lab
 * @param {number} line
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} whether the line was executed
 */
export async function toLine(lab, line, signal) {
  const { endMs } = lab.setup;
  const framesMax = endMs === null ? LINE_EVENTS_MAX : EVENTS_MAX;
  for (let seen = 0; !signal.aborted;) {
    // The last mark may have absorbed more actions since it was seen.
    const done = eachAction(lab.marks(Math.max(0, seen - 1))).find(({ scriptLine }) => scriptLine === line);
    if (done) {
      lab.seek(done.frame);
      return true;
    }
    const { frames, marks } = lab.status();
    seen = marks;
    const after = await lab.advance({ untilMs: endMs ?? Number.MAX_SAFE_INTEGER, eventsMax: EVENTS });
    const isOver = after.frames === frames;
    if (isOver || after.frames > framesMax) return false;
  }
  return false;
}

/**
 * Whether a condition holds at the current frame, judged by whether it last became true or false.
 * @param {Lab} lab
 * @param {string} condition
 */
export async function holdsNow(lab, condition) {
  const { frame } = lab.status();
  const last = async (/** @type {string} */ words) =>
    (await lab.search(words)).findLast((hit) => hit.frame <= frame)?.frame ?? -1;
  return (await last(condition)) > (await last(negated(condition)));
}

/**
 * Seeks to the first frame, from the current one on, at which a condition holds.
 * @param {Lab} lab
 * @param {string} condition
 * @param {number} untilMs - the deadline
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} whether the condition became true
 */
export async function seekUntil(lab, condition, untilMs, signal) {
  if (await holdsNow(lab, condition)) return true;
  const found = await findNext(lab, condition, untilMs, signal);
  return found !== null && found <= untilMs;
}

/**
 * Seeks to the next match of a query, searching recorded frames first and then running further.
 * @param {Lab} lab
 * @param {string} words - the search query
 * @param {number} untilMs - the time limit for running further
 * @param {AbortSignal} signal
 * @returns {Promise<number | null>} the match's time, or null, leaving the lab where the search ended
 */
export async function findNext(lab, words, untilMs, signal) {
  const { frame: from } = lab.status();
  const next = (await lab.search(words)).find(({ frame }) => frame > from);
  if (next) {
    lab.seek(next.frame);
    return next.timeMs;
  }
  lab.watch(words);
  try {
    for (let { frames } = lab.status(); !signal.aborted;) {
      const after = await lab.advance({ untilMs, eventsMax: EVENTS });
      if (after.isFound) return after.timeMs;
      if (after.frames - frames < EVENTS) return null;
      frames = after.frames;
    }
    return null;
  } finally {
    lab.watch(null);
  }
}
