/**
 * The axis of the timeline, which maps moments of a run to positions and back.
 *
 * Time alone makes a poor axis: many key moments share one instant, a counterexample takes no time at all, and a few
 * minutes of heartbeats would squeeze the story into a corner. So the axis is piecewise linear between key moments.
 * A piece is as wide as it is long, within bounds, and a piece that takes no time is divided by steps.
 */

/** @typedef {{frame: number, timeMs: number}} Moment */
/** `at`: the position, from 0 to 1. @typedef {(Moment & {at: number})[]} Axis */

/** With more key moments than this, only every second, fourth, … one starts a piece. */
const PIECES_MAX = 128;
/** A piece is at least this share of the story's length, unless there are too many for that. */
const PIECE_MIN = 1 / 60;
/** In a complete run, no piece is wider than this share of the story, or than half of the other pieces together. */
const PIECE_MAX = 1 / 4;
/** What follows the story is at most this wide, relative to the story. */
const TAIL_MAX = 1 / 3;

/**
 * @param {object} run
 * @param {readonly Moment[]} run.marks - its key moments in order, then any others
 * @param {number} run.keys - the number of key moments
 * @param {number} run.frames - the last recorded frame
 * @param {number} run.storyMs - the scenario's length; the story also includes all key moments
 * @param {number} run.spanMs - the time at the right end; 0 for a run in which no time passes
 * @param {boolean} run.isComplete - the whole story is recorded, so it is known which stretches are quiet
 * @returns {Axis}
 */
export function axisOf({ marks, keys, frames, storyMs, spanMs, isComplete }) {
  const start = { frame: 0, timeMs: 0, at: 0 };
  if (spanMs === 0) return [start, { frame: Math.max(1, frames), timeMs: 0, at: 1 }];
  const stride = 2 ** Math.ceil(Math.log2(Math.max(1, keys / PIECES_MAX)));
  /** @type {Moment[]} */
  const knots = [];
  for (let index = stride - 1; index < keys; index += stride) {
    const mark = /** @type {Moment} */ (marks[index]);
    // The nodes all start at time 0, which is not worth any width.
    if (mark.timeMs > 0) knots.push(mark);
  }
  const endMs = Math.max(1, storyMs, marks[keys - 1]?.timeMs ?? 0);
  if (endMs > (knots.at(-1)?.timeMs ?? 0) || (spanMs <= endMs && frames > (knots.at(-1)?.frame ?? 0)))
    knots.push({ frame: frames, timeMs: endMs });
  const least = endMs * Math.min(PIECE_MIN, 1 / knots.length);
  const widths = knots.map(({ timeMs }, index) => Math.max(least, timeMs - (knots[index - 1]?.timeMs ?? 0)));
  const others = widths.reduce((sum, width) => sum + width) - Math.max(...widths);
  const most = isComplete && knots.length > 2 ? Math.min(endMs * PIECE_MAX, others / 2) : Infinity;
  const axis = [start];
  let total = 0;
  for (const [index, { frame, timeMs }] of knots.entries()) {
    total += Math.min(most, widths[index] ?? 0);
    axis.push({ frame, timeMs, at: total });
  }
  if (spanMs > endMs) {
    total += Math.min(spanMs - endMs, total * TAIL_MAX);
    axis.push({ frame: frames, timeMs: spanMs, at: total });
  }
  return axis.map((knot) => ({ ...knot, at: knot.at / total }));
}

/** The position of a moment, from 0 to 1. @param {Axis} axis @param {Moment} moment */
export function positionOf(axis, { frame, timeMs }) {
  // A long run places thousands of marks each time that it grows.
  let next = 0;
  for (let end = axis.length; next < end;) {
    const middle = (next + end) >> 1;
    const knot = /** @type {Moment} */ (axis[middle]);
    if (knot.timeMs > timeMs || (knot.timeMs === timeMs && knot.frame >= frame)) end = middle;
    else next = middle + 1;
  }
  const [from, to] = [axis[next - 1], axis[next]];
  if (!from || !to) return next === 0 ? 0 : 1;
  const by = to.timeMs > from.timeMs ? 'timeMs' : 'frame';
  const share = ((by === 'frame' ? frame : timeMs) - from[by]) / (to[by] - from[by]);
  return from.at + share * (to.at - from.at);
}

/**
 * The moment at a position. It has a frame where its time alone does not identify one.
 * @param {Axis} axis
 * @param {number} at - from 0 to 1
 * @returns {{timeMs: number, frame?: number}}
 */
export function momentAt(axis, at) {
  const next = axis.findIndex((knot) => knot.at >= Math.min(1, at));
  const [from, to] = [axis[next - 1], axis[next]];
  if (!from || !to) return { timeMs: 0, frame: 0 };
  const share = (at - from.at) / (to.at - from.at);
  if (to.timeMs > from.timeMs) return { timeMs: Math.round(from.timeMs + share * (to.timeMs - from.timeMs)) };
  return { timeMs: to.timeMs, frame: Math.round(from.frame + share * (to.frame - from.frame)) };
}
