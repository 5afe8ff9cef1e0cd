/**
 * What a peer knows of its links. It greets all names again and again. The answers tell it who is there, how long a round
 * trip takes, and through whom it reaches a peer that does not answer directly.
 */

import { PULSE_MS } from './pulse.js';

/** @import { Greeting, Packet } from './wire.js' */

/**
 * A peer that has answered.
 * @typedef {object} Link
 * @property {string} boot
 * @property {boolean} isRunning
 * @property {string[][]} routes
 * @property {number} roundTripMs
 * @property {number} sentMs - that of the latest hello that it has answered
 * @property {number} dueMs - when it is dropped, unless it answers again
 * @property {number} directMs - when it last answered without a relay
 * @property {number} busyMs - when either end last had a backlog of the other's data
 * @property {number} chars - received since the last pulse
 */

/** The interval at which unused names are greeted. */
const SEARCH_MS = 1000;
/** No round trip makes a timeout longer than this. */
export const TIMEOUT_MS_MAX = 20_000;
/** A new connection takes this many round trips until its first greeting is answered. */
const ROUND_TRIPS = 3;
/** The estimate of a round trip rises at once, and falls by this factor with each answer. */
const DECAY = 0.7;
/** With this much data in one pulse, greetings may be queued behind more. */
export const BUSY_CHARS = 2000;

export class Links {
  isRunning = false;
  /** @type {Map<string, Link>} */
  #links = new Map();
  /** The latest boots that have said goodbye. A relayed answer can arrive after that. @type {string[]} */
  #departed = [];
  #owner;

  /**
   * @param {object} owner
   * @param {string} owner.name
   * @param {string} owner.boot
   * @param {readonly string[]} owner.members
   * @param {number} owner.timeoutMs - on a link without delay
   * @param {number} owner.heartbeatMs - the interval at which it greets its host
   * @param {import('./pulse.js').Pulse} owner.pulse
   * @param {(to: string, body: Greeting, path: string[]) => void} owner.send
   * @param {(id: string) => string | undefined} owner.grant - the `pair` of a welcome
   * @param {(name: string) => void} owner.onReplaced - another peer has that one's name now
   */
  constructor(owner) {
    this.#owner = owner;
  }

  names() {
    return [...this.#links.keys()].sort();
  }

  running() {
    return this.names().filter((name) => this.#links.get(name)?.isRunning);
  }

  /** @param {string} name */
  get(name) {
    return this.#links.get(name);
  }

  /** Whether a peer reaches another that has not answered this one. */
  knowsOfMore() {
    return this.#owner.members.some((name) => !this.#links.has(name) && this.pathTo(name).length > 1);
  }

  /** The longest. */
  roundTripMs() {
    return Math.max(0, ...Array.from(this.#links.values(), (link) => link.roundTripMs));
  }

  timeoutMs() {
    const extraMs = Math.round((ROUND_TRIPS * this.roundTripMs()) / PULSE_MS) * PULSE_MS;
    return Math.min(TIMEOUT_MS_MAX, this.#owner.timeoutMs + extraMs);
  }

  /**
   * Between two greetings of a peer. It grows with the group, so that a peer sends about ten a second at most. The loss of
   * the host has to show sooner.
   * @param {string} [name]
   */
  #intervalMs(name) {
    const { heartbeatMs, name: me } = this.#owner;
    const spacingMs = Math.ceil(this.#links.size / 2) * PULSE_MS;
    const isHost = spacingMs > heartbeatMs && name !== undefined && name < me && name === this.running()[0];
    return isHost ? heartbeatMs : Math.max(heartbeatMs, spacingMs);
  }

  /** For how long an answer shows that a link works. */
  freshMs() {
    return 2 * this.#intervalMs();
  }

  /** For how long a peer stays without a further sign. @param {string} name */
  #keptMs(name) {
    return Math.max(this.timeoutMs(), 2 * this.#intervalMs(name));
  }

  /** Whether either end has a backlog of the other's data. @param {string} name */
  isBusy(name) {
    return this.#owner.pulse.nowMs - (this.#links.get(name)?.busyMs ?? -Infinity) <= 2 * PULSE_MS;
  }

  /** Sends through other peers at once. @param {string} name */
  loseDirect(name) {
    const link = this.#links.get(name);
    if (link) link.directMs = -Infinity;
  }

  /** @param {Link | undefined} link */
  #isDirect(link) {
    return link !== undefined && this.#owner.pulse.nowMs - link.directMs <= this.freshMs();
  }

  /** The peers on the shortest known way, and then the receiver. @param {string} to */
  pathTo(to) {
    if (this.#isDirect(this.#links.get(to))) return [to];
    /** @type {string[] | undefined} */
    let best;
    for (const [name, link] of this.#links) {
      const route = link.routes.find((path) => path.at(-1) === to && !path.includes(this.#owner.name));
      if (route && this.#isDirect(link) && route.length + 1 < (best?.length ?? Infinity)) best = [name, ...route];
    }
    return best ?? [to];
  }

  /** @param {string} to @param {Greeting} body @param {string[]} path */
  #send(to, body, path) {
    const routes = this.names()
      .filter((name) => name !== to)
      .map((name) => this.pathTo(name))
      .filter(([first = '']) => this.#isDirect(this.#links.get(first)));
    this.#owner.send(to, { ...body, isRunning: this.isRunning, routes }, path);
  }

  /** @param {string} to */
  greet(to, isBusy = false) {
    const hello = /** @type {const} */ ({ type: 'hello', sentMs: Math.ceil(performance.now()), isBusy });
    this.#send(to, hello, [to]);
    const path = this.pathTo(to);
    if (path.length > 1) this.#send(to, { ...hello, isRelayed: true }, path);
  }

  onPulse() {
    const { name: me, members, pulse } = this.#owner;
    for (const name of members) {
      const link = this.#links.get(name);
      if (!link) {
        if (!this.isRunning || (name !== me && pulse.nowMs % SEARCH_MS === 0)) this.greet(name);
        continue;
      }
      const isBusy = link.chars >= BUSY_CHARS;
      link.chars = 0;
      if (isBusy) link.busyMs = pulse.nowMs;
      if (pulse.nowMs > Math.max(link.dueMs, link.busyMs + this.timeoutMs())) this.#links.delete(name);
      else if (isBusy || pulse.nowMs % this.#intervalMs(name) === 0) this.greet(name, isBusy);
    }
  }

  /** @param {string} from @param {number} chars */
  countData(from, chars) {
    const link = this.#links.get(from);
    if (link) link.chars += chars;
  }

  /** @param {Packet & Greeting} packet */
  handleHello({ from, boot, sentMs, isRelayed, isRunning, isBusy }) {
    const pair = this.#owner.grant(`${from} ${boot}`);
    this.#send(from, { type: 'welcome', about: boot, pair, sentMs, isRelayed }, isRelayed ? this.pathTo(from) : [from]);
    const link = this.#links.get(from);
    if (link?.boot !== boot) return;
    link.isRunning ||= isRunning === true;
    if (isBusy) link.busyMs = this.#owner.pulse.nowMs;
  }

  /** @param {Packet & Greeting} packet @returns {boolean} whether it answers a greeting of this peer */
  handleWelcome({ from, boot, about, sentMs, isRelayed, isRunning, routes = [] }) {
    const { pulse, members, onReplaced } = this.#owner;
    let link = this.#links.get(from);
    const answersOwnHello = about === this.#owner.boot && sentMs <= performance.now() + 1;
    if (!answersOwnHello || this.#departed.includes(boot)) return false;
    if (link?.boot !== boot) {
      // This is a late answer of the name's previous owner.
      if (link && sentMs <= link.sentMs) return false;
      if (link) onReplaced(from);
      const times = { roundTripMs: 0, sentMs, dueMs: 0, directMs: -Infinity, busyMs: -Infinity };
      link = { boot, isRunning: false, routes: [], chars: 0, ...times };
      this.#links.set(from, link);
    }
    link.isRunning ||= isRunning === true;
    link.routes = routes.filter((path) => path.every((name) => name !== from && members.includes(name)));
    link.sentMs = Math.max(link.sentMs, sentMs);
    if (!isRelayed) link.directMs = pulse.nowMs;
    const measuredMs = Math.min(performance.now() - sentMs, TIMEOUT_MS_MAX / ROUND_TRIPS);
    link.roundTripMs = Math.max(measuredMs, DECAY * link.roundTripMs);
    link.dueMs = pulse.nowMs + this.#keptMs(from);
    return true;
  }

  /** @param {string} name @param {string} boot */
  forget(name, boot) {
    this.#departed = [boot, ...this.#departed.slice(0, this.#owner.members.length)];
    if (this.#links.get(name)?.boot === boot) this.#links.delete(name);
  }
}
