/**
 * Implements the `frames` attribute: parses a list such as `3,7,9`, and restricts navigation to those frames.
 */

import { runTo } from '../saved/journal.js';

/** @typedef {import('../../engine/messages.js').Hit & {table?: import('../../engine/shapes.js').WrittenTable}} Stop */

const STOPS_MAX = 100;

/** @param {string} text @returns {number[]} sorted and deduplicated */
export function readStops(text) {
  const words = text.split(/[\s,]+/).filter((word) => word !== '');
  if (words.length > STOPS_MAX) throw new Error(`Choose at most ${STOPS_MAX} frames, not ${words.length}.`);
  const wrong = words.find((word) => !/^\d{1,6}$/.test(word));
  if (wrong !== undefined) throw new Error(`“${wrong}” is not a frame. Write numbers such as 3,7,9.`);
  return [...new Set(words.map(Number))].sort((one, other) => one - other);
}

/**
 * Records the run up to the last stop, keeping the current frame. Omits stops that the run does not reach.
 * @param {import('../../engine/messages.js').Lab} lab
 * @param {number[]} frames
 * @param {AbortSignal} signal
 * @param {import('../saved/journal.js').Watcher} [watcher]
 * @returns {Promise<Stop[]>}
 */
export async function recordStops(lab, frames, signal, watcher) {
  if (frames.length === 0) return [];
  const { frame: shown } = lab.status();
  await runTo(lab, Math.max(...frames), signal, watcher);
  const { frames: last } = lab.seek(shown);
  return frames.filter((frame) => frame <= last).map((frame) => ({ frame, timeMs: lab.frame({ frame }).timeMs }));
}

/**
 * Stops refer to the author's original run, so other branches have none.
 * @param {{stops: Stop[]}} shown
 * @param {{branch: number}} status
 */
export function stopsOf({ stops }, { branch }) {
  return branch === 0 ? stops : [];
}

/**
 * The frame `by` stops away, clamped to the first or last stop.
 * @param {Stop[]} stops
 * @param {number} from
 * @param {number} by
 */
export function nextStop(stops, from, by) {
  const ahead = stops.map(({ frame }) => frame).filter((frame) => (frame - from) * by > 0);
  return (by > 0 ? ahead.slice(0, by).at(-1) : ahead.slice(by)[0]) ?? from;
}

/**
 * @param {{do: string, by?: number, unit?: string, frame?: number, branch?: number, timeMs?: number, isFinal?:
 *   boolean}} command
 * @param {Stop[]} stops
 * @param {number} from - the shown frame
 * @returns {number | null} the stop that the command leads to, or null if it keeps its normal behaviour
 */
export function withinStops({ do: move, by = 0, unit, frame, branch, timeMs = 0, isFinal }, stops, from) {
  const [first, last] = [stops[0], stops.at(-1)];
  if (!first || !last || branch !== undefined) return null;
  if (move === 'step' && unit !== 'all') return nextStop(stops, from, by);
  if (move === 'seek' && frame === 0) return first.frame;
  if (move === 'finish' || (move === 'seek' && frame === Number.MAX_SAFE_INTEGER)) return last.frame;
  if (move !== 'seek-time' || !isFinal) return null;
  const away = (/** @type {Stop} */ stop) =>
    frame === undefined ? Math.abs(stop.timeMs - timeMs) : Math.abs(stop.frame - frame);
  return stops.reduce((best, stop) => (away(stop) < away(best) ? stop : best)).frame;
}
