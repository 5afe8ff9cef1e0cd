/** Reports a member that may take part, but endangers the cluster: its settings differ, or it has lost its store. */

/** @import { Packet } from './packet.js' */

/** @param {string} name */
export const lostStoreMessage = (name) =>
  `${name} has started with an empty store, although it had saved state before. It may break what it has promised.`;

/** The rules and parameters that only the first has. @param {string} settings @param {string} other */
function only(settings, other) {
  const shared = new Set(other.split(/\s/));
  return settings.split(/\s/).filter((setting) => !shared.has(setting));
}

export class PeerChecks {
  /** The latest boot in which each peer had saved state. @type {Map<string, string>} */
  #savedIn = new Map();
  /** The latest boot that was reported, by kind and peer. @type {Map<string, string>} */
  #reported = new Map();
  #own;
  #report;

  /**
   * @param {{name: string, settings: string, needsStore: boolean}} own
   * @param {(kind: 'settings' | 'store', message: string) => void} report
   */
  constructor(own, report) {
    this.#own = own;
    this.#report = report;
  }

  /** Whether a packet's sender must have a store from an earlier start. @param {Packet} packet */
  expectsStore({ from, boot }) {
    return this.#own.needsStore && (this.#savedIn.get(from) ?? boot) !== boot;
  }

  /** @param {Packet} packet - from another member */
  check(packet) {
    const { from, boot } = packet;
    if (packet.beganEmpty && this.expectsStore(packet)) this.#reportOnce('store', packet, lostStoreMessage(from));
    if (packet.hasSaved) this.#savedIn.set(from, boot);
    if (!('settings' in packet) || typeof packet.settings !== 'string') return;
    const { name, settings } = this.#own;
    const differences = [
      ...only(packet.settings, settings).map((setting) => `only ${from} has ${setting}`),
      ...only(settings, packet.settings).map((setting) => `only ${name} has ${setting}`),
    ];
    if (differences.length > 0)
      this.#reportOnce('settings', packet, `The settings of ${name} and ${from} differ: ${differences.join(', ')}.`);
  }

  /** @param {'settings' | 'store'} kind @param {Packet} packet @param {string} message */
  #reportOnce(kind, { from, boot }, message) {
    if (this.#reported.get(`${kind} ${from}`) !== boot) this.#report(kind, message);
    this.#reported.set(`${kind} ${from}`, boot);
  }
}
