/** A node's timers. One never fires early, since a lease may rely on it, and never after it was cancelled or set again. */

import { DELAY_MS_MAX } from './checks.js';

/** @import { NodeEvent } from './types/step.js' */

export class Timers {
  /** `dueMs` is infinite once the node has been told. @type {Map<string, {dueMs: number, fire: () => NodeEvent}>} */
  #running = new Map();
  /**
   * The platform's one timer. Most steps postpone a timeout, and to wake in vain is cheaper than to set it each time.
   * @type {{id: ReturnType<typeof setTimeout>, atMs: number} | null}
   */
  #wake = null;
  /** @type {Map<string, {leftMs: number, fire: () => NodeEvent}>} */
  #held = new Map();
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
    const dueMs = performance.now() + afterMs;
    this.#held.delete(name);
    this.#running.set(name, { dueMs, fire });
    this.#wakeBy(dueMs);
  }

  /** @param {string} name */
  cancel(name) {
    this.#running.delete(name);
    this.#held.delete(name);
  }

  /** Suspends a timer until it is released, set again or cancelled. @param {string} name */
  hold(name) {
    const timer = this.#running.get(name);
    if (!timer) throw new Error(`The timer “${name}” is not running.`);
    this.#running.delete(name);
    const leftMs = timer.dueMs === Infinity ? 0 : timer.dueMs - performance.now();
    this.#held.set(name, { leftMs, fire: timer.fire });
  }

  /** @param {string} name */
  release(name) {
    const timer = this.#held.get(name);
    if (!timer) throw new Error(`The timer “${name}” is not held.`);
    this.set(name, timer.leftMs, timer.fire);
  }

  cancelAll() {
    this.#running.clear();
    clearTimeout(this.#wake?.id);
    this.#wake = null;
  }

  /** @param {number} atMs */
  #wakeBy(atMs) {
    if (atMs >= (this.#wake?.atMs ?? Infinity)) return;
    clearTimeout(this.#wake?.id);
    const leftMs = Math.max(0, Math.ceil(atMs - performance.now()));
    this.#wake = { id: setTimeout(() => this.#reportDue(), Math.min(leftMs, DELAY_MS_MAX)), atMs };
  }

  #reportDue() {
    this.#wake = null;
    const nowMs = performance.now();
    const due = [...this.#running].filter(([, { dueMs }]) => dueMs <= nowMs);
    for (const [name, timer] of due.sort(([, one], [, other]) => one.dueMs - other.dueMs)) {
      timer.dueMs = Infinity;
      this.#onDue(() => {
        if (this.#running.get(name) !== timer) return null;
        this.#running.delete(name);
        return timer.fire();
      });
    }
    for (const { dueMs } of this.#running.values()) this.#wakeBy(dueMs);
  }
}
