/**
 * What the tabs of one site share, so that any tab can go on without the answers of the others. A Web Lock shows that a
 * peer is alive, and another one who is host. A candidate takes the host's lock and then reads all stores, while a host
 * writes its store and then checks the lock. So the candidate sees all that the host has confirmed, as in Disk Paxos.
 */

import { messageOf } from '../checks.js';
import { nameOf } from './choice.js';

/** Holds a lock until the result is called, or it is stolen. @param {string} name @param {LockOptions} options @returns {Promise<() => void>} */
function hold(name, options = {}) {
  return new Promise((resolve, reject) => {
    const untilReleased = () => new Promise((release) => resolve(() => release(undefined)));
    navigator.locks.request(name, options, untilReleased).catch(reject);
  });
}

/** @param {string} prefix @returns {Promise<string[]>} the rest of the name of each held lock with this prefix */
async function heldLocks(prefix) {
  const { held = [] } = await navigator.locks.query();
  return held.flatMap(({ name }) => (name?.startsWith(prefix) ? name.slice(prefix.length) : []));
}

export class Site {
  /** @type {Promise<() => void>[]} */
  #holds = [];
  #isClosed = false;
  #lastProblem = '';
  #id = '';
  #prefix;
  #storage;
  #report;

  /** @param {string} id - the group's @param {import('./storage.js').Storage} storage @param {(message: string) => void} report */
  constructor(id, storage, report) {
    this.#prefix = `consensus-lab ${JSON.stringify(id)} `;
    this.#storage = storage;
    this.#report = report;
  }

  /** Shows that this peer is alive, until `close`. @param {string} id - the peer's */
  async enter(id) {
    this.#id = id;
    await this.#hold(`peer ${id}`);
  }

  /** @param {string} name @param {LockOptions} [options] */
  #hold(name, options) {
    const holding = hold(this.#prefix + name, options);
    this.#holds.push(holding);
    if (this.#isClosed) this.close();
    return holding;
  }

  /**
   * Each host has a lock of its own, because a query cannot tell two peers of one page apart. So a candidate takes its own,
   * and then steals those of all others. Of two that do so together, at least one loses its own.
   */
  async #fence() {
    for (const holding of this.#holds.splice(1)) (await holding)();
    await this.#hold(`host ${this.#id}`, { steal: true });
    const rivals = (await heldLocks(`${this.#prefix}host `)).filter((id) => id !== this.#id);
    for (const id of rivals) (await hold(`${this.#prefix}host ${id}`, { steal: true }))();
  }

  /** @type {import('./agreement.js').Site['survey']} */
  async survey(present) {
    try {
      await this.#fence();
      // A peer that ends after this has left nothing that is not read below.
      const alive = await heldLocks(`${this.#prefix}peer `);
      const stores = await this.#storage.readOthers(present.map(nameOf));
      return {
        alive,
        term: Math.max(0, ...stores.map(({ term }) => term)),
        stored: stores.flatMap(({ ids }) => ids),
        copies: stores.map(({ copy }) => copy),
      };
    } catch (error) {
      if (messageOf(error) !== this.#lastProblem) this.#report(messageOf(error));
      this.#lastProblem = messageOf(error);
      return null;
    }
  }

  async holdsLock() {
    // A page that is closing can no longer ask.
    const hosts = await heldLocks(`${this.#prefix}host `).catch(() => /** @type {string[]} */ ([]));
    return hosts.includes(this.#id);
  }

  close() {
    this.#isClosed = true;
    for (const holding of this.#holds.splice(0))
      holding.then(
        (release) => release(),
        () => {},
      );
  }
}
