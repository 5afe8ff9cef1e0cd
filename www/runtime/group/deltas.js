/**
 * Shortens the packets of one direction of a reliable, ordered channel. Heartbeats differ from earlier ones in a few
 * characters, so a short packet travels as `[age, head, tail, middle]`: the middle between two parts of a recent one.
 */

const RECENT_MAX = 8;
/** A longer packet is no heartbeat. */
const CHARS_MAX = 2000;

export class Deltas {
  /** The newest first. @type {string[]} */
  #recent = [];

  /** @param {string} packet */
  encode(packet) {
    if (packet.length > CHARS_MAX) return packet;
    let best = { age: 0, head: 0, tail: 0 };
    for (const [age, old] of this.#recent.entries()) {
      const limit = Math.min(old.length, packet.length);
      let head = 0;
      let tail = 0;
      while (head < limit && old[head] === packet[head]) head += 1;
      while (head + tail < limit && old.at(-1 - tail) === packet.at(-1 - tail)) tail += 1;
      if (head + tail > best.head + best.tail) best = { age, head, tail };
    }
    this.#remember(packet);
    const { age, head, tail } = best;
    const delta = JSON.stringify([age, head, tail, packet.slice(head, packet.length - tail)]);
    return delta.length < packet.length ? delta : packet;
  }

  /** Throws if it is malformed. @param {string} text */
  decode(text) {
    if (!text.startsWith('[')) return this.#remember(text);
    const [age, head, tail, middle] = JSON.parse(text);
    const old = this.#recent[age];
    if (typeof old !== 'string') throw new Error('It refers to an unknown packet.');
    return this.#remember(old.slice(0, head) + middle + old.slice(old.length - tail));
  }

  /** @param {string} packet */
  #remember(packet) {
    if (packet.length <= CHARS_MAX) this.#recent = [packet, ...this.#recent.slice(0, RECENT_MAX - 1)];
    return packet;
  }
}
