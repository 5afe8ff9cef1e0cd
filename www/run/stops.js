/**
 * The frames that an author has chosen, to be shown like slides: `3,7,9` comes in, and where each move leads goes out.
 */

import { runTo } from './journal.js';

/** @typedef {import('../engine/messages.js').Hit} Stop */

const STOPS_MAX = 100;

/** @param {string} text @returns {number[]} in their order, each once */
export function readStops(text) {
  const words = text.split(/[\s,]+/).filter((word) => word !== '');
  if (words.length > STOPS_MAX) throw new Error(`Choose at most ${STOPS_MAX} frames, not ${words.length}.`);
  const wrong = words.find((word) => !/^\d{1,6}$/.test(word));
  if (wrong !== undefined) throw new Error(`“${wrong}” is not a frame. Write numbers such as 3,7,9.`);
  return [...new Set(words.map(Number))].sort((one, other) => one - other);
}

/**
 * Records the run up to the last of them; the shown frame stays. Those that the run does not reach are left out.
 * @param {import('../engine/messages.js').Lab} lab
 * @param {number[]} frames
 * @param {AbortSignal} signal
 * @param {import('./journal.js').Watcher} [watcher]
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
 * They are frames of the run as its author knows it: another branch has none.
 * @param {{stops: Stop[]}} shown
 * @param {{branch: number}} status
 */
export function stopsOf({ stops }, { branch }) {
  return branch === 0 ? stops : [];
}

/**
 * The frame so many stops away, or the last one that way.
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
 * @returns {number | null} the stop to which it leads; null where it does what it always does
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
