/**
 * Builds a node's connections over packets. As in the simulator, a connection is no more reliable than the network: it
 * tells a protocol who is there, and repeats nothing.
 */

/** @import { Connection, NodeEvent } from './types/step.js' */
/** @import { Header, Traffic } from './packet.js' */

/** This node's end. `boot` is the peer's, and null until it has accepted. @typedef {{peer: string, connection: Connection, boot: string | null}} End */

/** A further dial is turned down. */
const ENDS_MAX = 4096;

/** It has a space, so it is no name of a protocol's timer. @param {string} peer @param {Connection} connection */
const keyOf = (peer, { dialler, attempt }) => `${peer} ${dialler} ${attempt}`;

export class Connections {
  /** @type {Map<string, End>} */
  #ends = new Map();
  #post;
  #timers;

  /** @param {(to: string, body: Traffic) => void} post @param {Pick<import('./timers.js').Timers, 'set' | 'cancel'>} timers */
  constructor(post, timers) {
    this.#post = post;
    this.#timers = timers;
  }

  /** @param {string} peer @param {Connection} connection @param {number} timeoutMs */
  dial(peer, connection, timeoutMs) {
    this.#ends.set(keyOf(peer, connection), { peer, connection, boot: null });
    this.#timers.set(keyOf(peer, connection), timeoutMs, () => {
      this.close(peer, connection);
      return { type: 'disconnected', peer, connection };
    });
    this.#post(peer, { type: 'dial', connection });
  }

  /** @param {string} peer @param {Connection} connection */
  close(peer, connection) {
    if (this.#forget(keyOf(peer, connection))) this.#post(peer, { type: 'close', connection });
  }

  closeAll() {
    for (const { peer, connection } of [...this.#ends.values()]) this.close(peer, connection);
  }

  /** @param {string} peer @param {Connection} connection */
  isOpen(peer, connection) {
    return Boolean(this.#ends.get(keyOf(peer, connection))?.boot);
  }

  /** @param {Header & Traffic & {type: 'message'}} packet @returns {NodeEvent | null} null if its connection is not open */
  receiveMessage({ from, message, connection }) {
    if (!connection) return { type: 'message', from, message };
    if (this.isOpen(from, connection)) return { type: 'message', from, message, connection };
    if (!this.#ends.has(keyOf(from, connection))) this.#post(from, { type: 'close', connection });
    return null;
  }

  /**
   * The events that any other packet causes. The node must handle each before it asks for the next.
   * @param {Header & Exclude<Traffic, {type: 'message'}>} packet
   * @returns {Generator<NodeEvent>}
   */
  *receive(packet) {
    const { from: peer, boot } = packet;
    yield* this.#dropDead(packet);
    if (packet.type === 'gone') return;
    const { connection } = packet;
    const key = keyOf(peer, connection);
    const end = this.#ends.get(key);
    if (packet.type === 'close') {
      if (this.#forget(key)) yield { type: 'disconnected', peer, connection };
    } else if (packet.type === 'dial' && !end && this.#ends.size < ENDS_MAX) {
      this.#ends.set(key, { peer, connection, boot });
      yield { type: 'connected', peer, connection };
    } else if (packet.type === 'accept' && end?.boot === null) {
      end.boot = boot;
      this.#timers.cancel(key);
      yield { type: 'connected', peer, connection };
    } else if (!end) {
      // A reset, as in TCP.
      this.#post(peer, { type: 'close', connection });
    }
  }

  /**
   * Closes the connections to a peer that has stopped, or has restarted since they opened.
   * @param {Header & Traffic} packet
   * @returns {Generator<NodeEvent>}
   */
  *#dropDead({ type, from, boot }) {
    for (const [key, end] of this.#ends) {
      const isDead = type === 'gone' ? end.boot === boot : end.boot !== null && end.boot !== boot;
      if (end.peer !== from || !isDead) continue;
      this.#forget(key);
      yield { type: 'disconnected', peer: from, connection: end.connection };
    }
  }

  /** @param {string} key */
  #forget(key) {
    this.#timers.cancel(key);
    return this.#ends.delete(key);
  }
}
