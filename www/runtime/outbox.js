/**
 * Holds back the outputs of a node's steps until the writes before them are durable, while the node goes on stepping.
 *
 * The store has one write at a time, and all that is saved meanwhile goes into the next. A write is atomic, so after a
 * crash the store has the node's steps up to some point, and nobody has heard of a later one.
 */

/** @import { WasmNode } from './protocol.js' */

/** The steps that wait for one write. `node` is the state after the last. @typedef {{records: string[], releases: (() => void)[], node: WasmNode}} Group */

/** The node takes no further step while this many wait. */
const STEPS_MAX = 8192;

export class Outbox {
  /** The node after its latest step. */
  latest;
  /** The node after its latest step whose writes are durable. */
  durable;
  /** @type {Group | null} */
  #writing = null;
  /** @type {Group | null} */
  #next = null;
  /** @type {Promise<void> | null} */
  #flushing = null;
  #isClosed = false;
  #owner;

  /**
   * @param {WasmNode} node
   * @param {object} owner
   * @param {(records: string[], snapshot: () => string[]) => Promise<void>} owner.write
   * @param {boolean} owner.isInstant - a write ends within the turn of its steps
   * @param {() => void} owner.onRoom - steps have left
   * @param {(error: unknown) => void} owner.onError - nothing leaves after it
   */
  constructor(node, owner) {
    this.latest = node;
    this.durable = node;
    this.#owner = owner;
  }

  isFull() {
    return (this.#writing?.releases.length ?? 0) + (this.#next?.releases.length ?? 0) >= STEPS_MAX;
  }

  /**
   * Takes a step, on a copy if the latest node is or will be the durable one. The caller passes the node to `add`.
   * @template T
   * @param {(node: WasmNode) => T} step
   * @param {boolean} [mayDiscard] - the caller may free the node instead
   */
  take(step, mayDiscard = false) {
    const isInPlace = !mayDiscard && (this.#next !== null || this.#owner.isInstant);
    const node = isInPlace ? this.latest : this.latest.copy();
    try {
      return { node, output: step(node) };
    } catch (error) {
      if (node !== this.latest) node.free();
      throw error;
    }
  }

  /**
   * @param {WasmNode} node - after the step; it is freed here
   * @param {string[] | null} records - null if the step needs no write
   * @param {() => void} release - performs its outputs
   */
  add(node, records, release) {
    this.latest = node;
    if (records) {
      this.#next ??= { records: [], releases: [], node };
      this.#next.records.push(...records);
      // The other steps of this turn join the write.
      this.#flushing ??= Promise.resolve()
        .then(() => this.#flush())
        .catch(this.#owner.onError);
    }
    const group = this.#next ?? this.#writing;
    if (!group) return this.#release(node, [release]);
    if (group.node !== node) group.node.free();
    group.node = node;
    group.releases.push(release);
  }

  /** Asks for a write without a step. */
  addWrite() {
    this.add(this.take(() => {}).node, [], () => {});
  }

  /** Resolves when no write is pending, or one has failed. */
  async flushed() {
    await this.#flushing;
  }

  /** Starts no further write. */
  close() {
    this.#isClosed = true;
  }

  async #flush() {
    while (this.#next && !this.#isClosed) {
      const group = this.#next;
      this.#writing = group;
      this.#next = null;
      await this.#owner.write(group.records, () => group.node.disk());
      this.#writing = null;
      this.#release(group.node, group.releases);
      this.#owner.onRoom();
    }
    this.#flushing = null;
  }

  /** @param {WasmNode} node @param {Group['releases']} releases */
  #release(node, releases) {
    if (node !== this.durable) this.durable.free();
    this.durable = node;
    for (const release of releases) release();
  }
}
