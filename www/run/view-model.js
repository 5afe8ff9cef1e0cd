/**
 * One look at a lab: where it stands comes in, one picture goes out, and all that is drawn at once is drawn from it. So
 * the table's heading, its marks, the sentence, the cursor and the outcome cannot tell of different moments.
 */

import { keysUpTo } from './marks.js';
import { stopsOf } from './stops.js';
import { isDecided } from './verdict.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('../engine/messages.js').Status} Status */

/**
 * @typedef {object} ViewModel
 * @property {Status} status
 * @property {Mark[]} marks
 * @property {Frame} frame - the shown frame; its cells' `was` is what stood at `frame.since`
 * @property {Frame} narrated - whose sentence is shown: the shown frame, or the last key frame before it. It lies
 *   after `frame.since` and not after the shown frame, so what is narrated is among what is marked
 * @property {import('../engine/messages.js').Standing[]} last - how the properties stand at the last frame of the
 *   branch
 * @property {number | null} sinceMs - where the marks tell of more than the shown frame alone: the time from which on
 *   they do
 * @property {number} smaller - how many frames lie between the narrated frame and the shown one, which is one of them
 * @property {number} nowMs - the clock; from the shown frame's time until then nothing happens
 * @property {boolean} isPlaying
 * @property {boolean} isLive - it plays at the end of what is recorded
 * @property {number} speed
 * @property {number} rate - times real time just now
 * @property {boolean} isOpening - nobody has pressed anything yet
 * @property {boolean} isToRun - the scenario's end is not reached
 * @property {string} id - "branch.frame.since.narrated": every part that is drawn carries the picture's
 */

/**
 * What a look depends on beside the lab.
 * @typedef {object} Eye
 * @property {'key' | 'all'} unit
 * @property {import('./stops.js').Stop[]} [stops] - each of these frames is compared with the one before it
 * @property {boolean} isFollowing - it plays, or has just stopped: then, in key frames, the last key frame is narrated
 *   and what has changed from it on stays marked until the next one
 * @property {number} positionMs - where the clock of the playing stands
 * @property {number} ranMs - up to which time the branch has been run
 * @property {boolean} isPlaying
 * @property {boolean} isLive
 * @property {number} speed
 * @property {number} rate
 * @property {boolean} isOpening - nobody has pressed anything yet: nothing has changed so far that one could have seen
 *   before
 */

/** @typedef {{frame: Frame, narrated: Frame}} Frames */

/**
 * @returns {(lab: Lab, eye: Eye, marksOf: (status: Status) => Mark[]) => ViewModel}
 */
export function createViewModel() {
  /** @type {{signature: string, frames: Frames} | null} */
  let last = null;
  /** @type {{at: string, properties: import('../engine/messages.js').Standing[]}} */
  let end = { at: '', properties: [] };
  return (lab, eye, marksOf) => {
    const status = lab.status();
    const marks = marksOf(status);
    // A column that somebody adds is the last one.
    const columns = `${lab.setup.columns.length}.${lab.setup.columns.at(-1)?.id}`;
    const signature = `${status.branch}.${status.frame}.${eye.unit}.${eye.isFollowing}.${eye.isOpening}.${columns}`;
    const isKey = marks[keysUpTo({ marks, status }, status.frame) - 1]?.frame === status.frame;
    if (last?.signature !== signature)
      last = { signature, frames: takeFrames(lab, eye, isKey, last?.frames.narrated ?? null) };
    const { frame, narrated } = last.frames;
    const at = `${status.branch}.${status.frames}`;
    if (frame.frame === status.frames) end = { at, properties: frame.properties };
    else if (end.at !== at) end = { at, properties: lab.frame({ frame: status.frames, isTextOnly: true }).properties };
    return Object.freeze({
      status,
      marks,
      frame,
      narrated,
      last: end.properties,
      sinceMs: sinceMs(frame, narrated, marks, eye.stops),
      smaller: frame.frame - narrated.frame,
      nowMs: eye.isFollowing || frame.frame === status.frames ? Math.max(eye.positionMs, frame.timeMs) : frame.timeMs,
      isToRun: lab.setup.endMs !== null && eye.ranMs < lab.setup.endMs && !isDecided(status.outcome),
      isPlaying: eye.isPlaying,
      isLive: eye.isLive,
      speed: eye.speed,
      rate: eye.rate,
      isOpening: eye.isOpening,
      id: `${frame.branch}.${frame.frame}.${frame.since}.${narrated.frame}`,
    });
  };
}

/**
 * @param {Lab} lab
 * @param {Eye} eye
 * @param {boolean} isKey - the shown frame is one; to ask for it would cost a whole frame more
 * @param {Frame | null} toldBefore
 * @returns {Frames}
 */
function takeFrames(lab, { unit, isFollowing, isOpening, stops = [] }, isKey, toldBefore) {
  const at =
    stops.length === 0 ? -1 : stopsOf({ stops }, lab.status()).findIndex(({ frame }) => frame === lab.status().frame);
  if (at >= 0) return same(at === 0 ? lab.frame() : lab.frame({ since: stops[at - 1]?.frame ?? 0 }));
  if (isOpening) return same(lab.frame({ since: lab.status().frame }));
  if (unit === 'all') return same(lab.frame());
  if (!isFollowing) return same(isKey ? lab.frame({ since: lab.neighbour(-1, 'key') }) : lab.frame());
  if (isKey) return same(lab.frame());
  // Between two key frames of a playing run: the sentence stays with the last of them.
  const key = lab.neighbour(-1, 'key');
  if (key === 0) return same(lab.frame());
  const shown = lab.frame({ since: key - 1 });
  const narrated =
    toldBefore?.branch === shown.branch && toldBefore.frame === key && toldBefore.since === key - 1
      ? toldBefore
      : lab.frame({ frame: key });
  // Who took the step that is narrated, not the last one.
  const actors = new Set(narrated.rows.filter((row) => row.acted).map((row) => row.node));
  return { frame: { ...shown, rows: shown.rows.map((row) => ({ ...row, acted: actors.has(row.node) })) }, narrated };
}

/** @param {Frame} frame @returns {Frames} */
function same(frame) {
  return { frame, narrated: frame };
}

/**
 * @param {Frame} frame
 * @param {Frame} narrated
 * @param {Mark[]} marks - among them every key frame
 * @param {import('./stops.js').Stop[]} [stops]
 */
function sinceMs(frame, narrated, marks, stops = []) {
  if (narrated !== frame) return narrated.timeMs;
  if (frame.since >= frame.frame - 1) return null;
  const isSince = (/** @type {{frame: number}} */ one) => one.frame === frame.since;
  return (marks.findLast(isSince) ?? stops.find(isSince))?.timeMs ?? 0;
}
