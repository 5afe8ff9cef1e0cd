/**
 * The program's changes, from the call to the confirmation. Those of one key take effect in the order of the calls.
 * Updates that have queued up for a key go to the host as one, so a burst takes one round trip.
 * While a device is cut off, its updates stay in their queues.
 */

import { checkSize, jsonOf, parseValue } from './json.js';
import { STALE } from './replica.js';

/** @import { Answer } from '../types/step.js' */
/** @import { Peer } from './peer.js' */

/** @typedef {{resolve: (value?: any) => void, reject: (error: unknown) => void}} Caller */
/** @typedef {Caller & {json: string | null}} SetCall */
/** @typedef {Caller & {compute: (value: any) => unknown, endMs: number}} UpdateCall */
/** The calls for one key. @typedef {{waiting: (SetCall | UpdateCall)[], sentCount: number}} Line */

/** Each update under way has a writer, which the group has to remember. */
const UPDATING_MAX = 8;
const CALLS_MAX = 4000;
/** An update waits this many timeouts for a device that is cut off, as long as a node waits for a host. */
const WAIT_TIMEOUTS = 8;
/** @type {Answer} */
const CUT_OFF = { status: 'failed', text: 'The device is cut off from its group. Try again when it is back.' };
/** @type {Answer} */
const HAS_LEFT = { status: 'failed', text: 'The peer has left the group.' };

/** @param {Answer} answer */
export function errorOf({ status, text }) {
  const message = status === 'failed' ? text : `The change may or may not take effect: ${text.replace(/\.$/, '')}.`;
  return Object.assign(new Error(message), { status });
}

/**
 * Runs the functions of updates, each on the result of the last.
 * @param {UpdateCall[]} calls
 * @param {string | null} json
 * @returns {{json: string | null, outcomes: (() => void)[]}} the outcomes settle the calls, if this value is applied
 */
function computeAll(calls, json) {
  let latest = json;
  let value = parseValue(json);
  const outcomes = calls.map(({ compute, resolve, reject }) => {
    try {
      const computed = compute(value);
      if (computed !== undefined) {
        latest = checkSize(jsonOf(computed));
        value = parseValue(latest);
      }
      const result = value;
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
  /** The keys with an update under way. @type {Set<string>} */
  #updating = new Set();
  /** The keys that wait to be among them. @type {Set<string>} */
  #queued = new Set();
  #callCount = 0;
  #lastId = 0;
  #visits;
  #pulse;
  #waitMs;

  /** @param {import('./visits.js').Visits} visits @param {import('./pulse.js').Pulse} pulse @param {number} timeoutMs */
  constructor(visits, pulse, timeoutMs) {
    this.#visits = visits;
    this.#pulse = pulse;
    this.#waitMs = WAIT_TIMEOUTS * timeoutMs;
    // After the peer's own listener, which may end the wait.
    pulse.listen(() => queueMicrotask(() => this.resume()));
  }

  /** Starts the queued updates that can start, and rejects those that have waited too long for a device's return. */
  resume() {
    if (this.#queued.size === 0) return;
    const isCutOff = this.#visits.isCutOff();
    const keys = [...this.#queued];
    this.#queued.clear();
    for (const key of keys) {
      if (isCutOff) this.#expire(key);
      this.#advance(key);
    }
  }

  /** @param {string} key */
  #expire(key) {
    const line = this.#lines.get(key);
    if (!line || this.#updating.has(key)) return;
    const isLate = (/** @type {SetCall | UpdateCall} */ call) => 'compute' in call && this.#pulse.nowMs >= call.endMs;
    for (const { reject } of line.waiting.filter(isLate)) {
      this.#callCount -= 1;
      reject(errorOf(CUT_OFF));
    }
    line.waiting = line.waiting.filter((call) => !isLate(call));
  }

  /** @param {string} key @param {Pick<SetCall, 'json'> | Pick<UpdateCall, 'compute'>} change @returns {Promise<any>} */
  add(key, change) {
    if (this.#callCount >= CALLS_MAX)
      throw errorOf({ status: 'failed', text: 'The peer has too many sets waiting for its host. Try again later.' });
    const line = this.#lines.get(key) ?? { waiting: [], sentCount: 0 };
    this.#lines.set(key, line);
    this.#callCount += 1;
    return new Promise((resolve, reject) => {
      line.waiting.push({ ...change, resolve, reject, endMs: this.#pulse.nowMs + this.#waitMs });
      this.#advance(key);
    });
  }

  /** @param {string} key */
  #advance(key) {
    const line = this.#lines.get(key);
    if (!line || this.#updating.has(key)) return;
    while (line.waiting[0] && 'json' in line.waiting[0])
      void this.#set(key, line, /** @type {SetCall} */ (line.waiting.shift()));
    if (line.sentCount > 0) return;
    if (line.waiting.length === 0) this.#lines.delete(key);
    else if (this.#updating.size >= UPDATING_MAX || this.#visits.isCutOff()) this.#queued.add(key);
    else void this.#update(key, line);
  }

  #nextId() {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** @param {string} key @param {Line} line @param {SetCall} call */
  async #set(key, line, { json, resolve, reject }) {
    line.sentCount += 1;
    const id = this.#nextId();
    const answer = await this.#visits.withPeer(
      async ({ replica }) => replica?.request('change', id, key, json) ?? HAS_LEFT,
    );
    line.sentCount -= 1;
    this.#callCount -= 1;
    if (answer.status === 'done') resolve();
    else reject(errorOf(answer));
    this.#advance(key);
  }

  /** @param {string} key @param {Line} line */
  async #update(key, { waiting }) {
    this.#updating.add(key);
    await this.#visits.withPeer(async (peer) => {
      await peer.untilUnited();
      if (peer.isCutOff()) return;
      const count = waiting.findIndex((call) => 'json' in call);
      const calls = /** @type {UpdateCall[]} */ (waiting.splice(0, count < 0 ? waiting.length : count));
      if (await this.#propose(peer, key, calls)) this.#callCount -= calls.length;
      else waiting.unshift(...calls);
    });
    this.#updating.delete(key);
    const keys = [...this.#queued, key];
    this.#queued.clear();
    for (const next of keys) this.#advance(next);
  }

  /** @param {Peer} peer @param {string} key @param {UpdateCall[]} calls @returns {Promise<boolean>} false if they have to wait again */
  async #propose(peer, key, calls) {
    const { replica } = peer;
    const id = this.#nextId();
    /** A former host may have applied any of them. */
    const proposals = [];
    let answer = HAS_LEFT;
    let isSplitLasting = false;
    while (replica && (proposals.length === 0 || answer.text === STALE)) {
      const seen = replica.values.get(key);
      const { json, outcomes } = computeAll(calls, seen ?? null);
      // The page may have been blocked since the call, even by these functions.
      if (!isSplitLasting && !peer.isUnited()) {
        await peer.untilUnited();
        isSplitLasting = !peer.isUnited();
        if (replica.values.get(key) !== seen) continue;
      }
      if (peer.isCutOff()) {
        if (proposals.length === 0) return false;
        // This ends when the device is back, or its node has given the update up.
        while (peer.isCutOff() && replica.remembers(id)) await this.#pulse.next();
        if (replica.remembers(id)) continue;
      }
      proposals.push(outcomes);
      answer = await replica.request('update', id, key, json);
    }
    const outcomes = answer.status === 'done' && proposals[Number(answer.text)];
    const status = answer.status === 'failed' && proposals.length <= 1 ? 'failed' : 'unknown';
    if (outcomes) for (const settle of outcomes) settle();
    else for (const { reject } of calls) reject(errorOf({ status, text: answer.text }));
    return true;
  }
}
