/**
 * Which store each of a node's peers has. A member that returns with another one, or with none, has forgotten its votes and
 * acknowledgements, so it must take no further part.
 */

/** @import { Header } from './packet.js' */

/** @param {string} name @param {boolean} canRemove - whether the protocol can remove a member */
export function lostStoreMessage(name, canRemove) {
  const remedy = canRemove
    ? `have the others “remove ${name}”, start ${name} with an empty store, and “add ${name}”, all while they run and reach each other`
    : 'stop all nodes and start them with empty stores';
  return `${name} has lost the store that it had, and could break what it has promised. Put that store back, or ${remedy}.`;
}

export class PeerStores {
  /** The id of each peer's store. @type {Map<string, string>} */
  #ids = new Map();
  /** The start of each peer that has last shown that store. @type {Map<string, string>} */
  #boots = new Map();
  #owner;

  /**
   * @param {object} owner
   * @param {(name: string) => boolean} owner.mayBeLost - whether the protocol stays safe if this peer has lost its store
   * @param {(ids: Record<string, string>) => void} owner.save
   */
  constructor(owner) {
    this.#owner = owner;
  }

  /** Takes the ids from the node's own store. They precede those that it has heard since its start. @param {Record<string, string>} ids */
  restore(ids) {
    const hasHeard = this.#ids.size > 0;
    for (const [name, id] of Object.entries(ids)) this.#ids.set(name, id);
    if (hasHeard) this.#owner.save(Object.fromEntries(this.#ids));
  }

  /** Forgets the peers that were removed, which may be added again while this node does not hear of it. */
  forgetRemoved() {
    const removed = [...this.#ids.keys()].filter((name) => this.#owner.mayBeLost(name));
    for (const name of removed) this.#ids.delete(name);
    if (removed.length > 0) this.#owner.save(Object.fromEntries(this.#ids));
  }

  /** The store that a peer must have, if any. @param {string} name */
  expected(name) {
    return this.#ids.has(name) && !this.#owner.mayBeLost(name) ? this.#ids.get(name) : undefined;
  }

  /** Whether a packet's sender still has its store. @param {Header} header */
  check({ from, boot, store }) {
    // A packet from before the sender's first write can arrive after later ones.
    if (store === undefined || (store === '' && this.#boots.get(from) === boot)) return true;
    const isKnown = store === (this.#ids.get(from) ?? '');
    if (!isKnown && this.expected(from) !== undefined) return false;
    if (store) this.#boots.set(from, boot);
    if (isKnown) return true;
    if (store) this.#ids.set(from, store);
    else this.#ids.delete(from);
    this.#owner.save(Object.fromEntries(this.#ids));
    return true;
  }
}
