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
 * @property {number} answeredMs
 * @property {number} directMs - when it last answered without a relay
 * @property {number} busyMs - when either end last had a backlog of the other's data
 * @property {number} heartbeatMs - how often it needs its host's ping
 * @property {number} chars - received since the last pulse
 */

/** The interval at which unused names are greeted. */
const SEARCH_MS = 1000;
/** The longest ping timeout that WaterCraft takes: 100 ticks. */
export const TIMEOUT_MS_MAX = 100 * PULSE_MS;
/** A new connection takes this many round trips until its first ping is answered. */
const ROUND_TRIPS = 3;
/** The estimate of a round trip rises at once, and falls by this factor with each answer. */
const DECAY = 0.7;
/** With this much data in one pulse, pings may be queued behind more. */
export const BUSY_CHARS = 2000;

export class Links {
  isRunning = false;
  /** @type {Map<string, Link>} */
  #links = new Map();
  #owner;

  /**
   * @param {object} owner
   * @param {string} owner.name
   * @param {string} owner.boot
   * @param {readonly string[]} owner.members
   * @param {number} owner.timeoutMs - on a link without delay
   * @param {number} owner.heartbeatMs - the shortest interval between heartbeats on an idle link
   * @param {import('./pulse.js').Pulse} owner.pulse
   * @param {(to: string, body: Greeting, path: string[]) => void} owner.send
   * @param {(name: string, boot: string) => void} owner.onReplaced - another peer has that one's name now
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

  timeoutMs() {
    const longestMs = Math.max(0, ...Array.from(this.#links.values(), (link) => link.roundTripMs));
    const extraMs = Math.round((ROUND_TRIPS * longestMs) / PULSE_MS) * PULSE_MS;
    return Math.min(TIMEOUT_MS_MAX, this.#owner.timeoutMs + extraMs);
  }

  /** It grows with the group, so that a peer sends about ten greetings a second at most. */
  #spacingMs() {
    return Math.max(2, Math.ceil(this.#links.size / 2)) * PULSE_MS;
  }

  /** Between two greetings of a peer. */
  intervalMs() {
    return Math.max(this.#owner.heartbeatMs, this.#spacingMs());
  }

  /** For how long an answer shows that a link works. */
  freshMs() {
    return 2 * this.intervalMs();
  }

  /** @param {string} name */
  isFresh(name) {
    const link = this.#links.get(name);
    return link !== undefined && this.#owner.pulse.nowMs - Math.max(link.answeredMs, link.busyMs) <= this.freshMs();
  }

  /** Between two pings of an idle host. @param {string} name */
  heartbeatMs(name) {
    return Math.min(this.#owner.heartbeatMs, this.#links.get(name)?.heartbeatMs ?? PULSE_MS);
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
    const { heartbeatMs } = this.#owner;
    const pace = heartbeatMs > PULSE_MS && { heartbeatMs };
    this.#owner.send(to, { ...body, ...pace, isRunning: this.isRunning, routes }, path);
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
    const keptMs = this.timeoutMs() + 2 * this.#spacingMs();
    for (const name of members) {
      const link = this.#links.get(name);
      if (!link) {
        if (!this.isRunning || (name !== me && pulse.nowMs % SEARCH_MS === 0)) this.greet(name);
        continue;
      }
      const isBusy = link.chars >= BUSY_CHARS;
      link.chars = 0;
      if (isBusy) link.busyMs = pulse.nowMs;
      if (pulse.nowMs - Math.max(link.answeredMs, link.busyMs) > keptMs) this.#links.delete(name);
      else if (isBusy || pulse.nowMs % this.intervalMs() === 0) this.greet(name, isBusy);
    }
  }

  /** @param {string} from @param {number} chars */
  countData(from, chars) {
    const link = this.#links.get(from);
    if (link) link.chars += chars;
  }

  /** @param {Packet & Greeting} packet */
  handleHello({ from, boot, sentMs, isRelayed, isRunning, isBusy }) {
    this.#send(from, { type: 'welcome', about: boot, sentMs, isRelayed }, isRelayed ? this.pathTo(from) : [from]);
    const link = this.#links.get(from);
    if (link?.boot !== boot) return;
    link.isRunning ||= isRunning === true;
    if (isBusy) link.busyMs = this.#owner.pulse.nowMs;
  }

  /** @param {Packet & Greeting} packet */
  handleWelcome({ from, boot, about, sentMs, isRelayed, isRunning, routes = [], heartbeatMs = PULSE_MS }) {
    const { pulse, members, onReplaced } = this.#owner;
    let link = this.#links.get(from);
    const answersOwnHello = about === this.#owner.boot && sentMs <= performance.now() + 1;
    if (!answersOwnHello) return;
    if (link?.boot !== boot) {
      // This is a late answer of the name's previous owner.
      if (link && sentMs <= link.sentMs) return;
      if (link) onReplaced(from, link.boot);
      const times = { roundTripMs: 0, sentMs, answeredMs: 0, directMs: -Infinity, busyMs: 0 };
      link = { boot, isRunning: false, routes: [], chars: 0, heartbeatMs, ...times };
      this.#links.set(from, link);
    }
    link.isRunning ||= isRunning === true;
    link.routes = routes.filter((path) => path.every((name) => name !== from && members.includes(name)));
    link.sentMs = Math.max(link.sentMs, sentMs);
    link.answeredMs = pulse.nowMs;
    if (!isRelayed) link.directMs = pulse.nowMs;
    const measuredMs = Math.min(performance.now() - sentMs, TIMEOUT_MS_MAX / ROUND_TRIPS);
    link.roundTripMs = Math.max(measuredMs, DECAY * link.roundTripMs);
  }

  /** @param {string} name @param {string} boot */
  forget(name, boot) {
    if (this.#links.get(name)?.boot === boot) this.#links.delete(name);
  }
}
