/**
 * Formatting helpers for times, counts and lists.
 */

const HOUR_S = 3600;

/**
 * An integer with thousands separators: "80,000". `toLocaleString` would take a tenth of each render's script time.
 * @param {number} whole
 */
export function grouped(whole) {
  return String(whole).replace(/\B(?=(\d{3})+$)/g, ',');
}

/**
 * Formats a virtual time: "4.12 s", "2 min 03.5 s", "1 h 15 min 00.0 s".
 * @param {number} timeMs
 */
export function clock(timeMs) {
  const seconds = timeMs / 1000;
  // Half a hundredth is rounded up, as in the engine's sentences. `toFixed` would round the nearest float.
  if (seconds < 60) return `${(Math.round(timeMs / 10) / 100).toFixed(2)} s`;
  const minutes = Math.floor(seconds / 60);
  const rest = (Math.floor((timeMs % 60_000) / 100) / 10).toFixed(1).padStart(4, '0');
  if (seconds < HOUR_S) return `${minutes} min ${rest} s`;
  return `${grouped(Math.floor(minutes / 60))} h ${String(minutes % 60).padStart(2, '0')} min ${rest} s`;
}

/**
 * Formats a countdown: "0.42 s", "12 s", "9 min 59 s", "10 min", "1 h 15 min".
 * @param {number} leftMs
 */
export function left(leftMs) {
  const seconds = Math.max(0, leftMs) / 1000;
  const whole = Math.round(seconds);
  const minutes = Math.floor((whole % HOUR_S) / 60);
  if (whole >= HOUR_S) return `${grouped(Math.floor(whole / HOUR_S))} h${minutes === 0 ? '' : ` ${minutes} min`}`;
  if (whole >= 60) return `${minutes} min${whole % 60 === 0 ? '' : ` ${whole % 60} s`}`;
  return seconds < 10 ? `${seconds.toFixed(2)} s` : `${seconds.toFixed(0)} s`;
}

/**
 * @param {number} count
 * @param {string} one
 * @param {string} [many]
 */
export function count(count, one, many = `${one}s`) {
  return `${grouped(count)} ${count === 1 ? one : many}`;
}

/**
 * @param {readonly string[]} words
 * @returns {string} "a, b and c"
 */
export function list(words) {
  if (words.length < 2) return words.join('');
  return `${words.slice(0, -1).join(', ')} and ${words[words.length - 1]}`;
}

/**
 * The label of a speed in the menu.
 * @param {number} speed
 */
export function speedWords(speed) {
  if (speed === 0) return 'follow messages';
  return speed === Infinity ? 'maximum' : `${speed}×`;
}

/**
 * Describes the current rate of the `follow` speed.
 * @param {number} rate - a multiple of real time
 */
export function rateWords(rate) {
  if (Math.round(1 / rate) > 1) return `slow motion 1/${Math.round(1 / rate)}`;
  return rate > 1 ? `quiet · ${Math.round(rate)}×` : 'about real time';
}

/** The speeds in the menu. Infinity is as fast as possible, and 0 follows messages. */
export const SPEEDS = [0, 0.25, 0.5, 1, 2, 4, 8, 16, 64, Infinity];

/**
 * The next faster or slower speed in the menu.
 * @param {number} speed
 * @param {-1 | 1} by
 */
export function nextSpeed(speed, by) {
  const index = SPEEDS.findIndex((candidate) => candidate >= speed);
  return SPEEDS[Math.min(SPEEDS.length - 1, Math.max(0, index + by))] ?? 1;
}

/**
 * The icon and the name of each kind of mark. Where marks compete for space, the greater weight wins.
 * @type {Record<import('../engine/messages.js').Mark['kind'], {shape: string, word: string, weight: number}>}
 */
export const MARKS = {
  failure: { shape: 'cross', word: 'failure', weight: 9 },
  recovered: { shape: 'tick', word: 'recovered', weight: 5 },
  leader: { shape: 'crown', word: 'leader', weight: 7 },
  membership: { shape: 'diamond', word: 'membership', weight: 4 },
  commit: { shape: 'tick', word: 'commit', weight: 3 },
  news: { shape: 'dot', word: 'event', weight: 1 },
  fault: { shape: 'bolt', word: 'fault', weight: 8 },
  repair: { shape: 'heal', word: 'repair', weight: 6 },
  action: { shape: 'plus', word: 'action', weight: 2 },
};

/** "5 Jan 2027, 14:30" @param {number} sinceEpochMs */
export function dateAndTime(sinceEpochMs) {
  return new Date(sinceEpochMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
}
