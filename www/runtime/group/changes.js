/**
 * The program's changes, from the call to the confirmation. Those of one key take effect in the order of the calls.
 * Updates that have queued up for a key go to the host as one, so a burst takes one round trip.
 */

import { BYTES_MAX, KEYS_MAX } from './copy.js';
import { checkSize, failure, jsonOf, parseValue } from './json.js';

/** @import { Outcome } from './client.js' */

/** @typedef {{resolve: (value?: any) => void, reject: (error: unknown) => void}} Caller */
/** @typedef {Caller & {json: string | null}} SetCall */
/** @typedef {Caller & {compute: (value: any) => unknown}} UpdateCall */
/** The calls for one key. @typedef {{waiting: (SetCall | UpdateCall)[], sentCount: number, isUpdating: boolean}} Line */

const CALLS_MAX = 4000;

/** @param {Outcome} outcome @param {boolean} hasLeft */
function errorOf(outcome, hasLeft) {
  if (outcome === 'full')
    return failure(`The group is full: it holds at most ${KEYS_MAX} keys and ${BYTES_MAX} bytes.`);
  const why = hasLeft ? 'The peer has left the group.' : 'The peer does not reach enough of its group.';
  if (outcome === 'failed') return failure(why);
  return Object.assign(new Error(`The change may or may not take effect. ${why}`), { status: 'unknown' });
}

/**
 * Runs the functions of updates, each on the result of the last.
 * @param {UpdateCall[]} calls
 * @param {string | null} json
 * @returns {{json: string | null, outcomes: (() => void)[]}} the outcomes settle the calls, if this value is applied
 */
function computeAll(calls, json) {
  let latest = json;
  const outcomes = calls.map(({ compute, resolve, reject }) => {
    try {
      // Outside strict mode, an assignment to a frozen value would be ignored without an error.
      const given = structuredClone(parseValue(latest));
      const before = JSON.stringify(given);
      const computed = compute(given);
      if (computed !== undefined) latest = checkSize(jsonOf(computed));
      else if (JSON.stringify(given) !== before)
        throw new TypeError('The function of an update has changed its argument, but has not returned it.');
      const result = parseValue(latest);
      return () => resolve(result);
    } catch (error) {
      return () => reject(error);
    }
  });
  return { json: latest, outcomes };
}

export class Changes {
  /** @type {Map<string, Line>} */
  #lines = new Map();
  #callCount = 0;
  #visits;

  /** @param {import('./visits.js').Visits} visits */
  constructor(visits) {
    this.#visits = visits;
  }

  /** @param {string} key @param {Pick<SetCall, 'json'> | Pick<UpdateCall, 'compute'>} change @returns {Promise<any>} */
  add(key, change) {
    if (this.#callCount >= CALLS_MAX) throw failure('The peer has too many changes waiting. Try again later.');
    const line = this.#lines.get(key) ?? { waiting: [], sentCount: 0, isUpdating: false };
    this.#lines.set(key, line);
    this.#callCount += 1;
    return new Promise((resolve, reject) => {
      line.waiting.push({ ...change, resolve, reject });
      this.#advance(key, line);
    });
  }

  /** @param {string} key @param {Line} line */
  #advance(key, line) {
    if (line.isUpdating) return;
    while (line.waiting[0] && 'json' in line.waiting[0])
      void this.#set(key, line, /** @type {SetCall} */ (line.waiting.shift()));
    if (line.sentCount > 0) return;
    if (line.waiting.length === 0) this.#lines.delete(key);
    else void this.#update(key, line);
  }

  /** @param {string} key @param {Line} line @param {SetCall} call */
  async #set(key, line, { json, resolve, reject }) {
    line.sentCount += 1;
    const outcome = await this.#visits.withPeer((peer) => peer.request({ key, json }));
    line.sentCount -= 1;
    this.#callCount -= 1;
    if (outcome === 'done') resolve();
    else reject(errorOf(outcome, this.#visits.hasStopped()));
    this.#advance(key, line);
  }

  /** @param {string} key @param {Line} line */
  async #update(key, line) {
    line.isUpdating = true;
    // The other calls of this turn join it.
    await null;
    const count = line.waiting.findIndex((call) => 'json' in call);
    const calls = /** @type {UpdateCall[]} */ (line.waiting.splice(0, count < 0 ? line.waiting.length : count));
    /** @type {(() => void)[]} */
    let outcomes = [];
    /** @type {Outcome} */
    let outcome = 'stale';
    while (outcome === 'stale') {
      outcome = await this.#visits.withPeer((peer) => {
        const held = peer.heldValue(key);
        const computed = computeAll(calls, held?.json ?? null);
        outcomes = computed.outcomes;
        return peer.request({ key, json: computed.json, seen: held?.mark ?? null });
      });
    }
    if (outcome === 'done') for (const settle of outcomes) settle();
    else for (const { reject } of calls) reject(errorOf(outcome, this.#visits.hasStopped()));
    this.#callCount -= calls.length;
    line.isUpdating = false;
    this.#advance(key, line);
  }
}
