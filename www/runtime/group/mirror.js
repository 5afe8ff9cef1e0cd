/** The program's view of its peer. What it returns is frozen, and stays the same object until it changes. */

/** @import { News, Update } from './peer.js' */

export class Mirror {
  name = '';
  /** @type {string | null} */
  host = null;
  /** @type {readonly string[]} */
  peers = [];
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

  /** @param {News} news @returns {boolean} whether anything has changed */
  take({ name, host, peers, updates }) {
    const countBefore = this.#changeCount;
    const hasOtherPeers = peers.join() !== this.peers.join();
    const hasOtherSeat = name !== this.name || host !== this.host;
    this.name = name;
    this.host = host;
    if (hasOtherPeers) this.peers = Object.freeze(peers);
    for (const update of updates) this.#apply(update);
    return hasOtherPeers || hasOtherSeat || this.#changeCount !== countBefore;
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
    if (json === null) this.#values.delete(key);
    else this.#values.set(key, { json, value: JSON.parse(json, (_, part) => Object.freeze(part)) });
    this.#entries = null;
    this.#changeCount += 1;
  }
}
