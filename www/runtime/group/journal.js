/** Writes a peer's records to its store, and holds back what depends on them until they are durable. */

import { nextTurn } from './pulse.js';

/** @typedef {Awaited<ReturnType<typeof import('../disk.js').openDisk>>['disk']} Disk */
/** @typedef {import('./records.js').StoreRecord} StoreRecord */

/** A program that awaits change after change at the host would never let a packet in, so this many take one turn. */
const ROUNDS_PER_TURN = 64;

export class Journal {
  /** @type {StoreRecord[]} */
  #records = [];
  /** @type {(() => void)[]} */
  #releases = [];
  /** It stays after a failure, so nothing is written after one. @type {Promise<void> | null} */
  #flushing = null;
  #roundCount = 0;
  #owner;

  /** @param {{disk: Disk | null, snapshot: () => StoreRecord[], onError: (error: unknown) => void}} owner */
  constructor(owner) {
    this.#owner = owner;
  }

  /** @param {StoreRecord} record */
  save(record) {
    if (this.#owner.disk) this.#records.push(record);
  }

  /** Starts to write after the other steps of this turn. @param {() => void} release - is called once all that has been saved is durable */
  after(release) {
    this.#releases.push(release);
    this.#flushing ??= Promise.resolve()
      .then(() => this.#drain())
      .catch(this.#owner.onError);
  }

  /** Resolves when no write is pending, or one has failed. */
  async flushed() {
    await this.#flushing;
  }

  async #drain() {
    const { disk, snapshot } = this.#owner;
    while (this.#releases.length > 0) {
      const releases = this.#releases.splice(0);
      if (this.#records.length > 0) await disk?.write(this.#records.splice(0), snapshot);
      this.#roundCount += 1;
      if (this.#roundCount % ROUNDS_PER_TURN === 0) await nextTurn();
      for (const release of releases) release();
    }
    this.#flushing = null;
  }
}
