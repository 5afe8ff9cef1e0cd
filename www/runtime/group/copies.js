/**
 * Carries whole copies of the values. A host sends one to each follower that differs from it, which would flood a slow link.
 * So only the hashes of its pieces are sent, and the receiver fetches those that it lacks, as fast as they arrive.
 * The sender's later messages wait behind the copy, so they arrive in order.
 */

import { CHARS_MAX } from '../packet.js';
import { Pieces } from './pieces.js';

/** @import { Body, Ordered, Packet } from './wire.js' */

/** A shorter copy is sent as it is. */
const CUT_CHARS = 4000;
/** The number of pieces that are asked for at a time. */
const WINDOW = { min: 2, max: 64 };
/** The window shrinks if a piece takes this much longer than the fastest, because pings share its queue. */
const QUEUE_MS = 300;
/** A copy is dropped after this many timeouts without a piece. Its sender repeats it. */
const TIMEOUTS_MAX = 4;
const HELD_MAX = 8192;
/** The pieces are freed after this long without a copy. */
const IDLE_MS = 60_000;

export class Copies {
  #pieces = new Pieces();
  /** By sender, from its first incomplete copy on. @type {Map<string, {packets: (Packet & Ordered)[], progressMs: number}>} */
  #held = new Map();
  /** When each piece was asked for, in real time. @type {Map<string, number>} */
  #asked = new Map();
  #window = WINDOW.min;
  #fastestMs = Infinity;
  #usedMs = 0;
  #owner;

  /**
   * @param {object} owner
   * @param {import('./pulse.js').Pulse} owner.pulse
   * @param {() => number} owner.timeoutMs
   * @param {() => string} owner.snapshot - this peer's own copy
   * @param {(to: string, body: Body) => void} owner.send
   * @param {(packet: Packet & Ordered) => void} owner.deliver
   */
  constructor(owner) {
    this.#owner = owner;
  }

  /** @param {Ordered} body @returns {Ordered} what to send in its place */
  shorten(body) {
    if (body.text === undefined || body.text.length < CUT_CHARS) return body;
    this.#usedMs = this.#owner.pulse.nowMs;
    return { ...body, text: '', hashes: this.#pieces.cut(body.text) };
  }

  /** @param {string} from */
  isFetching(from) {
    return this.#held.has(from);
  }

  /** @param {Packet & Ordered} packet */
  receive(packet) {
    const { pulse, snapshot, deliver } = this.#owner;
    if (!packet.hashes && !this.#held.has(packet.from)) return deliver(packet);
    if (this.#held.size === 0 && !this.#isComplete(packet)) this.#pieces.cut(snapshot());
    const held = this.#held.get(packet.from) ?? { packets: [], progressMs: pulse.nowMs };
    this.#held.set(packet.from, held);
    if (held.packets.length < HELD_MAX) held.packets.push(packet);
    if (packet.hashes) this.#advance();
  }

  /** @param {string} from @param {string[]} hashes */
  handleWant(from, hashes) {
    this.#usedMs = this.#owner.pulse.nowMs;
    for (const hash of hashes.slice(0, WINDOW.max))
      if (this.#pieces.has(hash)) this.#owner.send(from, { type: 'piece', text: this.#pieces.get(hash) });
  }

  /** @param {string} text */
  handlePiece(text) {
    if (this.#held.size === 0) return;
    const hash = this.#pieces.add(text);
    const tookMs = performance.now() - (this.#asked.get(hash) ?? -Infinity);
    this.#asked.delete(hash);
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    const step = tookMs < this.#fastestMs + QUEUE_MS ? 1 : -1;
    this.#window = Math.max(WINDOW.min, Math.min(WINDOW.max, this.#window + step));
    for (const held of this.#held.values()) held.progressMs = this.#owner.pulse.nowMs;
    this.#advance();
  }

  /** Drops a peer's incomplete copies, and delivers the rest. @param {string} from */
  abandon(from) {
    const packets = this.#held.get(from)?.packets ?? [];
    this.#held.delete(from);
    for (const packet of packets) if (this.#isComplete(packet)) this.#deliver(packet);
  }

  onPulse() {
    const { pulse, timeoutMs } = this.#owner;
    if (this.#held.size === 0) {
      this.#asked.clear();
      this.#window = WINDOW.min;
      this.#fastestMs = Infinity;
      if (pulse.nowMs - this.#usedMs > IDLE_MS) this.#pieces = new Pieces();
      return;
    }
    for (const [hash, askedMs] of this.#asked) if (performance.now() - askedMs > timeoutMs()) this.#asked.delete(hash);
    for (const [from, { progressMs }] of this.#held)
      if (pulse.nowMs - progressMs > TIMEOUTS_MAX * timeoutMs()) this.abandon(from);
    this.#advance();
  }

  /** @param {Ordered} packet */
  #isComplete({ hashes = [] }) {
    return hashes.every((hash) => this.#pieces.has(hash));
  }

  /** @param {Packet & Ordered} packet */
  #deliver(packet) {
    if (!packet.hashes) return this.#owner.deliver(packet);
    let text = '';
    for (const hash of packet.hashes) {
      text += this.#pieces.get(hash);
      if (text.length > CHARS_MAX) return;
    }
    this.#owner.deliver({ ...packet, text });
  }

  #advance() {
    this.#usedMs = this.#owner.pulse.nowMs;
    for (const [from, { packets }] of this.#held) {
      const count = packets.findIndex((packet) => !this.#isComplete(packet));
      if (count < 0) this.#held.delete(from);
      for (const packet of packets.splice(0, count < 0 ? packets.length : count)) this.#deliver(packet);
      const needed = new Set(packets.flatMap(({ hashes = [] }) => hashes));
      const missing = [...needed].filter((hash) => !this.#pieces.has(hash) && !this.#asked.has(hash));
      const hashes = missing.slice(0, Math.max(0, this.#window - this.#asked.size));
      for (const hash of hashes) this.#asked.set(hash, performance.now());
      if (hashes.length > 0) this.#owner.send(from, { type: 'want', hashes });
    }
  }
}
