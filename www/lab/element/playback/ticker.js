/**
 * The browser's clock for playback.
 */

/** The time between ticks where nothing is animated. */
const CALM_MS = 100;

/**
 * Ticks at each animation frame, or by a timer while `isCalm`. The ids of timers are negative.
 * @param {() => boolean} isCalm
 * @returns {import('../../run/play/playback.js').Ticker}
 */
export function browserTicker(isCalm) {
  return {
    now: () => performance.now(),
    request: (tick) => (isCalm() ? -window.setTimeout(tick, CALM_MS) : requestAnimationFrame(tick)),
    cancel: (id) => (id < 0 ? clearTimeout(-id) : cancelAnimationFrame(id)),
    isHidden: () => document.hidden,
  };
}
