/**
 * Postpones the timeouts of forwarded writes. Raft gives one up after an election timeout, but a real leader with a
 * backlog takes longer, and the client would be told `unknown` of a write that is about to be applied.
 */

import { hasVerb } from './traits.js';

/** @import { Call } from './requests.js' */

/** The request or its answer may also have been lost, so the wait ends after this many timeouts. */
const TIMEOUTS_MAX = 8;

export class Forwards {
  /** By timer. @type {Map<string, {call: Call, afterMs: number, count: number, leader?: string}>} */
  #waiting = new Map();
  #traits;

  /** @param {import('./traits.js').Traits} traits */
  constructor(traits) {
    this.#traits = traits;
  }

  /** @param {import('./types/step.js').Effect[]} effects @param {Call} [call] - the request that their step has handled */
  watch(effects, call) {
    const { forwardTimer, reads } = this.#traits;
    for (const effect of effects) {
      if (effect.type === 'cancelTimer') this.#waiting.delete(effect.timer);
      if (effect.type !== 'setTimer' || !call || !forwardTimer || !effect.timer.startsWith(forwardTimer)) continue;
      // A read is simply repeated.
      if (hasVerb(call.text, reads)) continue;
      const leader = effects.find((other) => other.type === 'send')?.to;
      this.#waiting.set(effect.timer, { call, afterMs: effect.maxMs, count: 0, leader });
    }
  }

  /** @param {string} timer - one that is due @param {() => string | undefined} leaderNow @returns {number} 0 if it has to fire */
  extraMs(timer, leaderNow) {
    const forward = this.#waiting.get(timer);
    if (!forward) return 0;
    forward.count += 1;
    if (forward.count < TIMEOUTS_MAX && !forward.call.isOverdue && leaderNow() === forward.leader)
      return forward.afterMs;
    this.#waiting.delete(timer);
    return 0;
  }
}
