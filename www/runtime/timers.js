/** A node's timers. One never fires early, since a lease may rely on it, and never after it was cancelled or set again. */

import { DELAY_MS_MAX } from './checks.js';

/** @import { NodeEvent } from '../../pkg/step.js' */

export class Timers {
  /** @type {Map<string, {id?: ReturnType<typeof setTimeout>}>} */
  #running = new Map();
  #onDue;

  /**
   * @param {(take: () => NodeEvent | null) => void} onDue - the node calls `take` when it is ready for the event. By
   *   then, an earlier step may have cancelled the timer.
   */
  constructor(onDue) {
    this.#onDue = onDue;
  }

  /** @param {string} name @param {number} afterMs @param {() => NodeEvent} fire */
  set(name, afterMs, fire) {
    this.cancel(name);
    const dueMs = performance.now() + afterMs;
    const take = () => {
      if (this.#running.get(name) !== timer) return null;
      this.#running.delete(name);
      return fire();
    };
    const check = () => {
      const leftMs = dueMs - performance.now();
      if (leftMs > 0) timer.id = setTimeout(check, Math.min(Math.ceil(leftMs), DELAY_MS_MAX));
      else this.#onDue(take);
    };
    const timer = { id: setTimeout(check, Math.min(afterMs, DELAY_MS_MAX)) };
    this.#running.set(name, timer);
  }

  /** @param {string} name */
  cancel(name) {
    clearTimeout(this.#running.get(name)?.id);
    this.#running.delete(name);
  }

  cancelAll() {
    for (const name of this.#running.keys()) this.cancel(name);
  }
}
