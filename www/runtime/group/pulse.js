/**
 * A peer's only clock. Its time is counted in pulses, so a stall of any length is one pulse, and times nobody out.
 * A browser slows down the timers of a hidden tab, but not those of its worker, so each pulse is asked of both.
 */

import { messageOf } from '../checks.js';
import { spawnWorker } from '../platform.js';

export const PULSE_MS = 200;

export class Pulse {
  nowMs = 0;
  /** @type {Set<() => void>} */
  #listeners = new Set();
  /** @type {(() => void)[]} */
  #waiting = [];
  /** @type {Awaited<ReturnType<typeof spawnWorker>> | undefined} */
  #worker;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #unixMs = Date.now();
  #stalledMs = -Infinity;
  /** After a longer gap, the other peers may have given this one up. */
  #gapMsMax;
  #isClosed = false;

  /** @param {number} timeoutMs @param {(reason: string) => void} onWorkerFailure */
  constructor(timeoutMs, onWorkerFailure) {
    this.#gapMsMax = Math.max(2 * PULSE_MS, timeoutMs - 2 * PULSE_MS);
    this.#schedule();
    if (!('document' in globalThis)) return;
    const url = new URL('../../../pkg/runtime/pulse-worker.js', import.meta.url);
    spawnWorker(url, (askedMs) => askedMs === this.nowMs && this.#beat(), onWorkerFailure).then(
      (worker) => {
        this.#worker = worker;
        if (this.#isClosed) worker.terminate();
        else this.#schedule();
      },
      (error) => onWorkerFailure(messageOf(error)),
    );
  }

  /** @param {() => void} listener @returns {() => void} removes it */
  listen(listener) {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Resolves at the next pulse or `wake`. @returns {Promise<void>} */
  next() {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  wake() {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /** The time of the latest stall, even if no pulse has followed it yet. */
  stalledMs() {
    return Date.now() - this.#unixMs > this.#gapMsMax ? this.nowMs : this.#stalledMs;
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#worker?.terminate();
    this.wake();
  }

  #schedule() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#beat(), PULSE_MS);
    this.#worker?.postMessage({ askedMs: this.nowMs, afterMs: PULSE_MS });
  }

  #beat() {
    if (this.#isClosed) return;
    this.#stalledMs = this.stalledMs();
    this.#unixMs = Date.now();
    this.nowMs += PULSE_MS;
    this.#schedule();
    for (const listener of this.#listeners) listener();
    this.wake();
  }
}

/** Resolves in a later turn of the event loop, without a timer. @returns {Promise<void>} */
export function nextTurn() {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.onmessage = () => resolve(port1.close());
    port2.postMessage(null);
  });
}
