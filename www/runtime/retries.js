/**
 * Repeats a request once its node can serve it. Only what certainly had no effect is repeated.
 *
 * A refusal takes a while to get here, and the node may become ready meanwhile. So the node reports it in the step
 * itself, and later requests yield until the refused one has had its turn.
 */

import { REQUESTS_MAX } from './requests.js';

/** @import { Answer, RequestOptions } from './types/runtime.js' */
/** @import { Obstacle } from './traits.js' */
/** A request through all its attempts. @typedef {{serial: number, awaited: Obstacle[], endMs: number}} Ticket */

/** The node's state is read at this interval, and not after each step, which also spaces the repeats. */
const CHECK_MS = 20;

/** @param {Ticket} ticket @param {Obstacle | null} obstacle */
const waitsFor = ({ awaited }, obstacle) => obstacle !== null && awaited.includes(obstacle);

export class Retries {
  /** The requests that came too early or have yielded, until their next attempt. @type {Set<Ticket>} */
  #deferred = new Set();
  /** @type {Map<Ticket, (mayRepeat: boolean) => void>} */
  #waiters = new Map();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #serial = 0;
  #isClosed = false;
  #obstacleNow;

  /** @param {() => Obstacle | null} obstacleNow */
  constructor(obstacleNow) {
    this.#obstacleNow = obstacleNow;
  }

  /**
   * @param {(timeoutMs: number, ticket: Ticket) => Promise<Answer>} attempt
   * @param {Required<RequestOptions> & {isRead: boolean}} options
   * @returns {Promise<Answer>} that of the last attempt
   */
  async run(attempt, { timeoutMs, waitForLeader, isRead }) {
    const endMs = performance.now() + timeoutMs;
    this.#serial += 1;
    /** @type {Ticket} */
    const ticket = { serial: this.#serial, awaited: waitForLeader ? ['joining', 'leaderless'] : ['joining'], endMs };
    for (let leftMs = timeoutMs; ; leftMs = Math.max(0, Math.ceil(endMs - performance.now()))) {
      const { status, text } = await attempt(leftMs, ticket);
      const wasTooEarly = status === 'failed' && this.#deferred.has(ticket);
      const isLostRead = status !== 'done' && isRead && waitForLeader;
      const mayRepeat = (wasTooEarly || isLostRead) && (await this.#wait(ticket));
      if (mayRepeat) continue;
      this.#deferred.delete(ticket);
      return { status, text };
    }
  }

  /** @param {Ticket} ticket @param {Obstacle | null} obstacle - the node's state when it refused the request */
  noteRefusal(ticket, obstacle) {
    if (waitsFor(ticket, obstacle)) this.#deferred.add(ticket);
  }

  /**
   * Whether a request would overtake an earlier one that the node can serve by now. It must then fail without a step.
   * @param {Ticket} ticket
   */
  yields(ticket) {
    this.#deferred.delete(ticket);
    if (this.#deferred.size === 0) return false;
    const obstacle = this.#obstacleNow();
    const nowMs = performance.now();
    for (const other of this.#deferred) {
      if (other.serial > ticket.serial || other.endMs <= nowMs || waitsFor(other, obstacle)) continue;
      this.#deferred.add(ticket);
      return true;
    }
    return false;
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const wake of this.#waiters.values()) wake(false);
    this.#waiters.clear();
  }

  /** @param {Ticket} ticket @returns {Promise<boolean>} whether its obstacles have passed in time */
  async #wait(ticket) {
    if (this.#isClosed || this.#waiters.size >= REQUESTS_MAX) return false;
    if (this.#waiters.size === 0) this.#timer = setTimeout(() => this.#check(), CHECK_MS);
    return new Promise((wake) => this.#waiters.set(ticket, wake));
  }

  #check() {
    const obstacle = this.#obstacleNow();
    const oldestFirst = [...this.#waiters].sort(([one], [other]) => one.serial - other.serial);
    for (const [ticket, wake] of oldestFirst) {
      const hasTime = performance.now() < ticket.endMs;
      if (hasTime && waitsFor(ticket, obstacle)) continue;
      this.#waiters.delete(ticket);
      wake(hasTime);
    }
    if (this.#waiters.size > 0) this.#timer = setTimeout(() => this.#check(), CHECK_MS);
  }
}
