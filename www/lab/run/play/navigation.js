/**
 * Navigation within a run: by frame, time, fraction, step or mark. Every move pauses playback.
 */

import { runTo } from '../saved/journal.js';
import { isDecided } from '../failure/verdict.js';
import { marksOf } from '../time/marks.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */

/** The event limit for stepping to the next key frame at the end of a run. */
const STEP_EVENTS_MAX = 400;
/** A frame number above this means the last recorded frame. */
const FRAMES_MAX = 1_000_000;
/** How many events to run per call while looking for the next mark. */
const MARK_EVENTS = 64;
/** The same for the next table of a long script. */
const TABLE_EVENTS = 2000;
/** How long to look for the next mark, in virtual time. */
const MARK_TIMEOUT_MS = 60_000;

/**
 * @param {object} options
 * @param {Lab} options.lab
 * @param {<T>(task: () => T | Promise<T>) => Promise<T>} options.exclusive - runs a task with exclusive access to the lab
 * @param {() => void} options.pause
 * @param {() => 'key' | 'all'} options.unit
 * @param {(words: string) => void} options.note
 * @param {boolean} options.isFree - the run has no expectations
 * @param {(isOtherBranch: boolean, end?: 'end' | 'finish') => void} options.onArrival - called after each move; `end`
 *   means the end of the recorded frames, and `finish` the end of the scenario
 */
export function createNavigation({ lab, exclusive, pause, unit, note, isFree, onArrival }) {
  /** Aborted by the next move, which cancels a move that is still simulating ahead. */
  let current = new AbortController();

  /** Pauses playback and cancels the previous move. */
  function beginMove() {
    pause();
    current.abort();
    current = new AbortController();
    return current.signal;
  }

  /**
   * Seeks to a frame, simulating ahead if necessary. A frame above `FRAMES_MAX` means the last recorded one.
   * @param {number} frame
   * @param {number} [branch]
   */
  async function seek(frame, branch) {
    const signal = beginMove();
    await exclusive(async () => {
      const before = lab.status();
      let after = lab.seek(Math.min(frame, Number.MAX_SAFE_INTEGER), branch ?? before.branch);
      if (frame > after.frames && frame <= FRAMES_MAX) {
        await runTo(lab, frame, signal);
        after = lab.seek(frame);
      }
      onArrival(after.branch !== before.branch, frame > after.frames ? 'end' : undefined);
    });
  }

  /**
   * @param {number} by
   * @param {'key' | 'all'} kind
   */
  async function step(by, kind) {
    beginMove();
    await exclusive(() => stepBy(lab, by, kind, note).then(() => onArrival(false)));
  }

  /** @type {{timeMs: number, isFinal: boolean, branch: number | null} | null} */
  let wanted = null;

  /**
   * Seeks to a slider position. Requests that arrive while the lab is busy are coalesced into the last.
   * @param {number} timeMs
   * @param {boolean} isFinal - the slider was released, so snap to the step unit
   * @param {number | null} [branch] - a branch to switch to
   */
  async function seekTime(timeMs, isFinal, branch = null) {
    const isFirst = wanted === null;
    wanted = { timeMs, isFinal, branch };
    if (!isFirst) return;
    beginMove();
    await exclusive(() => {
      const target = wanted;
      wanted = null;
      const { branch: before } = lab.status();
      if (target?.branch !== null && target !== null) lab.seek(0, target.branch);
      if (target) lab.seek(lab.frameAt(Math.max(0, Math.round(target.timeMs)), target.isFinal ? unit() : 'all'));
      onArrival(lab.status().branch !== before);
    });
  }

  /**
   * Seeks to a fraction of the scenario's duration, or of the recorded time if it has no end.
   * @param {number} share - 0 to 1
   */
  async function seekShare(share) {
    const signal = beginMove();
    await exclusive(async () => {
      const timeMs = (isFree ? null : lab.setup.endMs) ?? lab.status().endMs;
      await goToTime(lab, timeMs * Math.min(1, Math.max(0, share)), unit(), signal);
      onArrival(false);
    });
  }

  /** Seeks to the previous or next mark, simulating ahead if necessary. @param {-1 | 1} by */
  async function toMark(by) {
    const signal = beginMove();
    await exclusive(async () => {
      if (!(await goToMark(lab, by, isFree, signal))) note('There are no more tables in this run.');
      onArrival(false);
    });
  }

  /** Runs a script up to its first table after a frame, or else to its end. @param {number} after */
  async function runToTable(after) {
    const signal = beginMove();
    await exclusive(async () => onArrival(false, await goToTable(lab, after, signal)));
  }

  /** Seeks to the first failure, running an undecided scenario to its end first. */
  async function toFailure() {
    const signal = beginMove();
    const { frame } = lab.status();
    if (!isFree && !isDecided(lab.status().outcome)) await exclusive(() => lab.finish());
    if (signal.aborted) return;
    const target = lab.mainFailure();
    if (target === undefined) note(isFree ? 'No failure so far.' : 'Nothing fails in this run.');
    await seek(target ?? frame);
  }

  /** Runs to the end of the scenario at full speed. */
  async function finish() {
    beginMove();
    await exclusive(() => lab.finish());
    onArrival(false, 'finish');
  }

  return { seek, step, seekTime, seekShare, toMark, runToTable, toFailure, finish };
}

/**
 * @param {Lab} lab
 * @param {number} by
 * @param {'key' | 'all'} kind
 * @param {(words: string) => void} note
 */
async function stepBy(lab, by, kind, note) {
  const { frame, frames } = lab.status();
  const target = lab.neighbour(by, kind);
  if (by < 0 || target > frame) lab.seek(target);
  else if (frame < frames) lab.seek(frames);
  else await stepOn(lab, kind, note);
}

/**
 * Steps past the recorded frames, by simulating up to the next frame or key frame.
 * @param {Lab} lab
 * @param {'key' | 'all'} kind
 * @param {(words: string) => void} note
 */
async function stepOn(lab, kind, note) {
  const before = lab.status();
  for (let events = 0; events < STEP_EVENTS_MAX; events += 1) {
    const after = await lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: 1 });
    if (after.isQuiet) note('No events are pending. Inject a fault, send a request, or go back.');
    if (kind === 'all' || after.keys > before.keys || after.isQuiet) break;
  }
}

/**
 * Runs until a time, or until a predicate holds.
 * @param {Lab} lab
 * @param {number} untilMs
 * @param {AbortSignal} signal
 * @param {() => boolean} isThere
 * @param {number} [eventsMax] - between two tests of the predicate
 */
async function runUntil(lab, untilMs, signal, isThere, eventsMax = MARK_EVENTS) {
  while (!signal.aborted && !isThere()) {
    const { frames } = lab.status();
    const after = await lab.advance({ untilMs, eventsMax });
    if (after.frames < frames + eventsMax) return;
  }
}

/**
 * @param {Lab} lab
 * @param {number} timeMs
 * @param {'key' | 'all'} kind
 * @param {AbortSignal} signal
 */
async function goToTime(lab, timeMs, kind, signal) {
  if (timeMs > lab.status().endMs) await runUntil(lab, timeMs, signal, () => false);
  const { frames, endMs } = lab.status();
  lab.seek(timeMs >= endMs ? frames : lab.frameAt(timeMs, kind));
}

/**
 * @param {Lab} lab
 * @param {-1 | 1} by
 * @param {boolean} isFree
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} false if there is no later mark
 */
async function goToMark(lab, by, isFree, signal) {
  const { frame, endMs } = lab.status();
  const find = () => markFrom(lab, frame, by);
  const untilMs = isFree ? endMs + MARK_TIMEOUT_MS : (lab.setup.endMs ?? endMs);
  if (by > 0) await runUntil(lab, untilMs, signal, () => find() !== undefined);
  lab.seek(find() ?? frame);
  return by < 0 || find() !== undefined;
}

/**
 * @param {Lab} lab
 * @param {number} after
 * @param {AbortSignal} signal
 * @returns {Promise<'finish' | undefined>} whether the script has ended instead
 */
async function goToTable(lab, after, signal) {
  const find = () => lab.tables().find((frame) => frame > after);
  await runUntil(lab, lab.setup.endMs ?? 0, signal, () => find() !== undefined, TABLE_EVENTS);
  const found = find();
  if (found !== undefined) lab.seek(found);
  return found === undefined && !signal.aborted ? 'finish' : undefined;
}

/**
 * The next or previous marked frame.
 * @param {Lab} lab
 * @param {number} frame
 * @param {-1 | 1} by
 */
function markFrom(lab, frame, by) {
  const frames = marksOf(lab).map((mark) => mark.frame);
  return by > 0 ? frames.find((one) => one > frame) : frames.findLast((one) => one < frame);
}
