/**
 * Writes a peer's changes to its store, and holds back what the program learns of them until they are durable.
 * Messages do not wait: each start has writers of its own, so a peer that forgets what it has sent contradicts nothing.
 */

import { nextTurn } from './pulse.js';

/** @typedef {Awaited<ReturnType<typeof import('../disk.js').openDisk>>['disk']} Disk */

/** A program that awaits change after change at the host would never let a packet in, so this many take one turn. */
const ROUNDS_PER_TURN = 64;

export class Journal {
  /** @type {string[]} */
  #records = [];
  /** @type {(() => void)[]} */
  #releases = [];
  /** It stays after a failure, so nothing is written after one. @type {Promise<void> | null} */
  #flushing = null;
  #roundCount = 0;
  #owner;

  /** @param {{disk: Disk | null, snapshot: () => string[], mustWait: () => boolean, onError: (error: unknown) => void}} owner */
  constructor(owner) {
    this.#owner = owner;
  }

  /** @param {string} record */
  save(record) {
    if (this.#owner.disk) this.#records.push(record);
  }

  /** Takes back records that are still waiting. @param {string[]} records */
  withdraw(records) {
    this.#records = this.#records.filter((record) => !records.includes(record));
  }

  /** @param {() => void} release - is called once all that has been saved is durable */
  after(release) {
    this.#releases.push(release);
  }

  /** Starts to write after the other steps of this turn. */
  flush() {
    if (this.#releases.length === 0) return this.#flushing;
    this.#flushing ??= Promise.resolve()
      .then(() => this.#drain())
      .catch(this.#owner.onError);
    return this.#flushing;
  }

  async #drain() {
    const { disk, snapshot, mustWait } = this.#owner;
    while (this.#releases.length > 0 && !(disk && mustWait())) {
      const releases = this.#releases.splice(0);
      if (this.#records.length > 0) await disk?.write(this.#records.splice(0), snapshot);
      this.#roundCount += 1;
      if (this.#roundCount % ROUNDS_PER_TURN === 0) await nextTurn();
      for (const release of releases) release();
    }
    this.#flushing = null;
  }
}
