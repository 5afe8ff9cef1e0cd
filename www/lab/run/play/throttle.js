/**
 * Limits the render rate during playback, because layout and paint cost more than the simulation. New events appear
 * within two ticks; otherwise the clock and timers update at a readable rate.
 */

/** The minimum interval between renders that show new events. */
const HAPPENING_EVERY_MS = 30;
/** The minimum interval between renders in which only the clock has moved. */
const CLOCK_EVERY_MS = 100;
/** The minimum interval between renders at top speed, where each one takes its time from the simulation. */
const TOP_EVERY_MS = 250;

/**
 * `moment` identifies the state to render. `isNew` forces a render, because no later tick will show that state.
 * `isAtTop` is true at top speed.
 * @typedef {{moment: string, isNew: boolean, isAtTop?: boolean}} Tick
 */

/**
 * @param {() => number} nowMs
 * @returns {{isDue: (tick: Tick) => boolean, drew: (moment: string) => void}} call `drew` after every render,
 *   throttled or not
 */
export function createThrottle(nowMs) {
  let drawn = { moment: '', atMs: -Infinity };
  return {
    isDue: ({ moment, isNew, isAtTop }) =>
      isNew ||
      nowMs() - drawn.atMs >= (isAtTop ? TOP_EVERY_MS : moment === drawn.moment ? CLOCK_EVERY_MS : HAPPENING_EVERY_MS),
    drew: (moment) => {
      drawn = { moment, atMs: nowMs() };
    },
  };
}
