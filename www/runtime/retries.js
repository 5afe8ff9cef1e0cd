/** Repeats a request once its node can serve it. Only what certainly had no effect is repeated. */

import { REQUESTS_MAX } from './requests.js';

/** @import { Answer, RequestOptions } from '../../pkg/runtime.js' */
/** @import { Obstacle } from './traits.js' */
/** @typedef {{awaited: Obstacle[], endMs: number, wake: (mayRepeat: boolean) => void}} Waiter */

/** The node's state is read at this interval, and not after each step, which also spaces the repeats. */
const CHECK_MS = 20;

export class Retries {
  /** Oldest first, so that the requests keep their order. @type {Set<Waiter>} */
  #waiters = new Set();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #isClosed = false;
  #obstacleNow;

  /** @param {() => Obstacle | null} obstacleNow */
  constructor(obstacleNow) {
    this.#obstacleNow = obstacleNow;
  }

  /**
   * @param {(timeoutMs: number) => Promise<import('./requests.js').Answer>} attempt
   * @param {Required<RequestOptions> & {isRead: boolean}} options
   * @returns {Promise<Answer>} that of the last attempt
   */
  async run(attempt, { timeoutMs, waitForLeader, isRead }) {
    const endMs = performance.now() + timeoutMs;
    /** @type {Obstacle[]} */
    const awaited = waitForLeader ? ['joining', 'leaderless'] : ['joining'];
    for (let leftMs = timeoutMs; ; leftMs = Math.max(0, Math.ceil(endMs - performance.now()))) {
      const { status, text, obstacle } = await attempt(leftMs);
      const wasTooEarly = status === 'failed' && awaited.some((one) => one === obstacle);
      const isLostRead = status !== 'done' && isRead && waitForLeader;
      const mayRepeat = (wasTooEarly || isLostRead) && (await this.#wait(awaited, endMs));
      if (!mayRepeat) return { status, text };
    }
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const { wake } of this.#waiters) wake(false);
    this.#waiters.clear();
  }

  /** @param {Obstacle[]} awaited @param {number} endMs @returns {Promise<boolean>} whether they have passed in time */
  async #wait(awaited, endMs) {
    if (this.#isClosed || this.#waiters.size >= REQUESTS_MAX) return false;
    if (this.#waiters.size === 0) this.#timer = setTimeout(() => this.#check(), CHECK_MS);
    return new Promise((wake) => this.#waiters.add({ awaited, endMs, wake }));
  }

  #check() {
    const obstacle = this.#obstacleNow();
    for (const waiter of this.#waiters) {
      const hasTime = performance.now() < waiter.endMs;
      if (hasTime && obstacle && waiter.awaited.includes(obstacle)) continue;
      this.#waiters.delete(waiter);
      waiter.wake(hasTime);
    }
    if (this.#waiters.size > 0) this.#timer = setTimeout(() => this.#check(), CHECK_MS);
  }
}
