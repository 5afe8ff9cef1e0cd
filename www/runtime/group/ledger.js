/** A peer's copy on its way to the program: each entry is applied and saved at once, and shown when it is confirmed and on disk. */

import { covers, isSameMark } from './copy.js';

/** @import { Copy, Entry } from './copy.js' */

/** One key, with null if it was deleted, or all keys. Values are JSON text. @typedef {{one: [string, string | null]} | {all: [string, string][]}} Update */

export class Ledger {
  /** The term of which it has shown a state, or 0. */
  shownTerm = 0;
  /** The latest view that it has shown. @type {import('./copy.js').View | null} */
  shownView = null;
  /** What to do as each index is reached. @type {{index: number, show: () => void}[]} */
  #waiting = [];
  #confirmed = 0;
  #stored = 0;
  #peer;
  #client;

  /**
   * @param {{copy: Copy, strays: Copy[]}} past - the strays are from the site's other stores, until a host has merged them
   * @param {import('./agreement.js').Peer} peer
   * @param {import('./client.js').Client} client
   */
  constructor({ copy, strays }, peer, client) {
    this.copy = copy;
    this.strays = strays;
    this.#peer = peer;
    this.#client = client;
  }

  /** Whether it has stored entries that it does not know to be confirmed. */
  isWaiting() {
    return this.#waiting.length > 0 && this.#stored === this.copy.index;
  }

  /** Takes a whole copy, which has to be followed by `beginTerm` or by the entry that begins one. @param {Copy} copy */
  replace(copy) {
    this.copy = copy;
    this.strays = this.strays.filter((stray) => !covers(copy.summary(), stray.summary()));
    this.#peer.journal.save({ copy: copy.toText() });
  }

  /** @param {import('./messages.js').Loss[]} losses - of a merge whose result is about to replace the copy */
  reportLosses(losses) {
    for (const [key, mark] of losses) {
      const value = this.copy.values.get(key);
      if (value && isSameMark(value.mark, mark)) this.#peer.onDiscarded(key, value.json);
    }
  }

  /** Forgets what was not confirmed, and waits for the present state to be. */
  beginTerm() {
    const { index, term, view, sessions } = this.copy;
    const all = this.copy.pairs();
    const session = structuredClone(sessions.get(this.#peer.id));
    const show = () => {
      this.shownTerm = term;
      this.shownView = view;
      this.#peer.onUpdate({ all });
      if (session) this.#client.settle(session);
      this.#client.restart();
      this.#peer.onChange();
    };
    this.#waiting = [{ index, show }];
    this.#confirmed = 0;
    this.#stored = 0;
  }

  /** @param {Entry} entry */
  accept(entry) {
    this.copy.apply(entry);
    this.#peer.journal.save({ entry });
    if ('term' in entry) return this.beginTerm();
    this.#waiting.push({ index: this.copy.index, show: () => this.#show(entry) });
  }

  /** @param {Exclude<Entry, {term: number}>} entry */
  #show(entry) {
    if ('view' in entry) {
      this.shownView = entry.view;
      return this.#peer.onChange();
    }
    if (entry.key !== undefined) this.#peer.onUpdate({ one: [entry.key, entry.json ?? null] });
    if (entry.by === this.#peer.id) this.#client.settleOne(entry);
  }

  /** @param {{confirmed?: number, stored?: number}} reached - indices of the copy's term */
  advance({ confirmed = 0, stored = 0 }) {
    this.#confirmed = Math.max(this.#confirmed, confirmed);
    this.#stored = Math.max(this.#stored, stored);
    const reached = Math.min(this.#confirmed, this.#stored);
    const count = this.#waiting.findIndex(({ index }) => index > reached);
    for (const { show } of this.#waiting.splice(0, count < 0 ? this.#waiting.length : count)) show();
  }
}
