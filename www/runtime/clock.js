/** Time on a machine that can stall or sleep. */

/** What a clock showed at some Unix time. @typedef {{shownMs: number, unixMs: number}} Reading */

/** A worker that is this late is taken for dead. */
export const SILENCE_MS_MAX = 30_000;
export const TICK_MS = 1000;
/** A shorter delay is usual on a busy machine. */
const STALL_MS = 1000;
const STALL_TICK_MS = 200;

/**
 * A clock that never goes back. Threads share one by a reading, because `performance.now()` may stand still during
 * sleep: their own origins then disagree by its length.
 */
export class Clock {
  #offsetMs;

  /** @param {Reading} [reading] - without one, it starts at the Unix time */
  constructor({ shownMs, unixMs } = { shownMs: 0, unixMs: 0 }) {
    // `Date.now()` is rounded, and a copy must not be ahead of its original.
    this.#offsetMs = shownMs + Math.max(0, Date.now() - unixMs - 1) - performance.now();
  }

  static fromZero() {
    return new Clock({ shownMs: 0, unixMs: Date.now() });
  }

  nowMs() {
    return Math.floor(this.#offsetMs + performance.now());
  }

  /** A copy starts a little behind its original. @param {number} shownMs - a time that the original has shown */
  catchUp(shownMs) {
    this.#offsetMs = Math.max(this.#offsetMs, shownMs - performance.now());
  }

  /** @returns {Reading} */
  read() {
    return { shownMs: this.#offsetMs + performance.now(), unixMs: Date.now() };
  }
}

/**
 * A timeout for something that may hang. A stall of any length counts as a second, since nothing could answer in it.
 * @param {number} afterMs
 * @param {() => void} onTimeout
 * @returns {() => void} cancels it
 */
export function watchdog(afterMs, onTimeout) {
  /** @type {ReturnType<typeof setTimeout>} */
  let timer;
  const wait = (/** @type {number} */ leftMs) => {
    if (leftMs > 0) timer = setTimeout(wait, TICK_MS, leftMs - TICK_MS);
    else onTimeout();
  };
  wait(afterMs);
  return () => clearTimeout(timer);
}

/**
 * Reports each time that this thread has not run, until it ends.
 * @param {(lengthMs: number) => void} onStall
 * @returns {() => void} checks at once, for work that may come before the overdue timer
 */
export function watchStalls(onStall) {
  let lastMs = Date.now();
  const check = () => {
    const lateMs = Date.now() - lastMs - STALL_TICK_MS;
    lastMs = Date.now();
    if (lateMs >= STALL_MS) onStall(lateMs);
  };
  setInterval(check, STALL_TICK_MS);
  return check;
}
