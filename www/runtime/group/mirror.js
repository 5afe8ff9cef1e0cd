/** The program's view of its peer. What it returns is frozen, and stays the same object until it changes. */

import { parseValue } from './json.js';

/** @import { Update } from './ledger.js' */

export class Mirror {
  name = '';
  /** @type {string | null} */
  host = null;
  /** @type {import('./peer.js').Members['status']} */
  status = 'offline';
  /** @type {readonly string[]} */
  peers = [];
  /** @type {Readonly<Record<string, any>>} */
  presence = Object.freeze({});
  /** @type {Map<string, string>} */
  #presenceJson = new Map();
  /** @type {Map<string, {json: string, value: any}>} */
  #values = new Map();
  /** @type {readonly (readonly [string, any])[] | null} */
  #entries = null;
  #changeCount = 0;

  /** @param {string} key */
  get(key) {
    return this.#values.get(key)?.value;
  }

  entries() {
    const entryOf = (/** @type {string} */ key) => Object.freeze(/** @type {const} */ ([key, this.get(key)]));
    this.#entries ??= Object.freeze([...this.#values.keys()].sort().map(entryOf));
    return this.#entries;
  }

  /** @param {import('./peer.js').Members} members @returns {boolean} whether anything has changed */
  takeMembers({ name, host, peers, presence, status }) {
    const hasOtherPeers = peers.join() !== this.peers.join();
    const hasOtherSeat = name !== this.name || host !== this.host || status !== this.status;
    this.name = name;
    this.host = host;
    this.status = status;
    if (hasOtherPeers) this.peers = Object.freeze(peers);
    return this.#takePresence(presence) || hasOtherPeers || hasOtherSeat;
  }

  /** @param {[string, string][]} pairs */
  #takePresence(pairs) {
    const known = this.#presenceJson;
    if (pairs.length === known.size && pairs.every(([name, json]) => known.get(name) === json)) return false;
    const values = pairs.map(([name, json]) => [
      name,
      known.get(name) === json ? this.presence[name] : parseValue(json),
    ]);
    this.presence = Object.freeze(Object.fromEntries(values.filter(([, value]) => value !== undefined)));
    this.#presenceJson = new Map(pairs);
    return true;
  }

  /** @param {Update} update @returns {boolean} whether anything has changed */
  takeUpdate(update) {
    const countBefore = this.#changeCount;
    this.#apply(update);
    return this.#changeCount !== countBefore;
  }

  /** @param {Update} update */
  #apply(update) {
    if ('one' in update) return this.#put(...update.one);
    const all = new Map(update.all);
    for (const key of this.#values.keys()) if (!all.has(key)) this.#put(key, null);
    for (const [key, json] of all) this.#put(key, json);
  }

  /** @param {string} key @param {string | null} json */
  #put(key, json) {
    if (json === (this.#values.get(key)?.json ?? null)) return;
    const value = parseValue(json);
    if (json === null || value === undefined) this.#values.delete(key);
    else this.#values.set(key, { json, value });
    this.#entries = null;
    this.#changeCount += 1;
  }
}
