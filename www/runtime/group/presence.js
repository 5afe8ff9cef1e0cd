/**
 * The values that peers publish about themselves. Each belongs to one start of a peer, and goes from there to all others
 * without the host or a store. A greeting says which one its sender has, so a lost one is sent again.
 */

/** @import { Body, Packet } from './wire.js' */

export class Presence {
  /** The JSON is empty if there is no value. @type {Map<string, {boot: string, serial: number, json: string}>} */
  #byName = new Map();
  /** When each peer was last sent the own value. @type {Map<string, number>} */
  #sentMs = new Map();
  /** The peers that have not been sent the latest one. @type {Set<string>} */
  #unsent = new Set();
  #own;
  #owner;

  /**
   * @param {object} owner
   * @param {string} owner.name
   * @param {string} owner.boot
   * @param {import('./links.js').Links} owner.links
   * @param {(to: string, body: Body) => void} owner.send
   * @param {() => void} owner.onChange
   */
  constructor(owner) {
    this.#owner = owner;
    this.#own = { boot: owner.boot, serial: 0, json: '' };
    this.#byName.set(owner.name, this.#own);
  }

  /** @param {string[]} peers @returns {[string, string][]} */
  of(peers) {
    return peers.flatMap((name) => {
      const json = this.#byName.get(name)?.json;
      return json ? [[name, json]] : [];
    });
  }

  /** @param {string} json */
  publish(json) {
    if (json === this.#own.json) return;
    this.#own.serial += 1;
    this.#own.json = json;
    this.#unsent = new Set(this.#owner.links.names());
    this.sendDue();
    this.#owner.onChange();
  }

  /** A peer gets at most two values in a round trip, so a stream of them cannot fill a slow link. */
  sendDue() {
    for (const name of this.#unsent) if (this.#roundTripsSinceSent(name) >= 1 / 2) this.#sendTo(name);
  }

  /** @param {string} name */
  #roundTripsSinceSent(name) {
    const sinceMs = performance.now() - (this.#sentMs.get(name) ?? -Infinity);
    return sinceMs / (this.#owner.links.get(name)?.roundTripMs || 1);
  }

  /** @param {string} name */
  #sendTo(name) {
    this.#unsent.delete(name);
    this.#sentMs.set(name, performance.now());
    this.#owner.send(name, { type: 'presence', serial: this.#own.serial, json: this.#own.json });
  }

  /** Identifies the value that this peer has of another. @param {string} name */
  seenOf(name) {
    const known = this.#byName.get(name);
    return known && `${known.boot} ${known.serial}`;
  }

  /** @param {string} from @param {string | undefined} seen */
  repair(from, seen) {
    const isOnItsWay = this.#roundTripsSinceSent(from) < 2;
    if (this.#own.serial > 0 && seen !== this.seenOf(this.#owner.name) && !isOnItsWay) this.#sendTo(from);
  }

  /** @param {Packet & {type: 'presence'}} packet */
  receive({ from, boot, serial, json }) {
    if (this.#owner.links.get(from)?.boot !== boot || serial <= (this.#byName.get(from)?.serial ?? 0)) return;
    this.#byName.set(from, { boot, serial, json });
    this.#owner.onChange();
  }

  /** Drops a value at the first sign that its name has another owner. @param {Packet} packet */
  checkOwner({ from, boot }) {
    if ((this.#byName.get(from)?.boot ?? boot) === boot) return;
    this.#byName.delete(from);
    this.#owner.onChange();
  }
}
