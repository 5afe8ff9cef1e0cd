/**
 * Whether a device is cut off from its group. To its node, peers that have crashed look the same as a network that has
 * failed. The signalling server tells them apart: a device that still reaches it is the survivor.
 */

import { PULSE_MS } from './pulse.js';

/** A device that is back waits this many timeouts for peers that the server knows. */
const SEARCH_TIMEOUTS = 4;
/** A device that wakes gives its old channels this long, before it dials all names. */
const WAKE_MS = 2 * PULSE_MS;
/** The server's answer to a probe counts for this many heartbeats, and at least for a slow round trip. */
const LEASE = { heartbeats: 3, minMs: 2000 };

export class Reach {
  #hadPeer = false;
  /** The real time of the latest wake, or of the latest loss of all peers. Answers to earlier greetings are stale. */
  #absentAtMs = 0;
  /** When a device that has just woken dials all names, unless a peer answers before. */
  #searchDueMs = Infinity;
  /** The search that has found a peer, or shown that there is none. */
  #settledMs = -Infinity;
  #stalledMs;
  #device;
  #owner;

  /**
   * @param {import('./devices.js').Device} device
   * @param {object} owner
   * @param {import('./links.js').Links} owner.links
   * @param {import('./pulse.js').Pulse} owner.pulse
   * @param {number} owner.heartbeatMs
   * @param {Map<string, number>} owner.known - the peers that have not said goodbye, with the time of their last answer
   * @param {() => void} owner.onWake
   */
  constructor(device, owner) {
    this.#device = device;
    this.#owner = owner;
    this.#stalledMs = owner.pulse.stalledMs();
    owner.known.delete(device.name);
  }

  /** Any event can be the first after a stall, so each begins with this. */
  noticeWake() {
    const { pulse, links, onWake } = this.#owner;
    if (pulse.stalledMs() <= this.#stalledMs) return;
    this.#stalledMs = pulse.stalledMs();
    this.#absentAtMs = performance.now();
    // A starting peer is searching already.
    if (links.isRunning) this.#searchDueMs = pulse.nowMs + WAKE_MS;
    onWake();
    for (const name of links.names()) links.greet(name);
  }

  /** Whether a peer's packets may have been queued while this device slept or its network stalled. @param {string} name */
  isStale(name) {
    const link = this.#owner.links.get(name);
    return link !== undefined && link.sentMs < this.#absentAtMs;
  }

  /** @param {string} name */
  handleGoodbye(name) {
    this.#owner.known.delete(name);
  }

  /** Notes one of the node's peers, which may never have answered this device. @param {string} name */
  include(name) {
    const { known, pulse } = this.#owner;
    if (name !== this.#device.name && !known.has(name)) known.set(name, pulse.nowMs);
  }

  /** Notes a peer's answer. @param {string} name */
  handleAnswer(name) {
    const link = this.#owner.links.get(name);
    if (!link?.isRunning || this.isStale(name)) return;
    this.#owner.known.set(name, link.answeredMs);
    this.#searchDueMs = Infinity;
    this.#settledMs = this.#device.searchedMs;
  }

  hasPeer() {
    const { links } = this.#owner;
    return links.running().some((name) => links.isFresh(name) && !this.isStale(name));
  }

  /** Whether a node without peers may decide updates. */
  mayBeAlone() {
    const { known, links, pulse, heartbeatMs } = this.#owner;
    if (this.hasPeer() || !this.#hasSearched()) return false;
    if (known.size === 0) return true;
    const { isUp, confirmedMs } = this.#device.server;
    // An earlier probe may have been sent before the network failed.
    const silentMs = Math.max(...known.values()) + links.intervalMs();
    const leaseMs = Math.max(LEASE.minMs, LEASE.heartbeats * heartbeatMs);
    const isConfirmed = isUp && confirmedMs > silentMs && pulse.nowMs - confirmedMs <= leaseMs;
    return isConfirmed && !this.#device.isCalled(pulse.nowMs - SEARCH_TIMEOUTS * links.timeoutMs());
  }

  #hasSearched() {
    const { pulse, links } = this.#owner;
    const { server, searchedMs } = this.#device;
    if (Number.isFinite(this.#searchDueMs)) return false;
    if (this.#settledMs === searchedMs) return true;
    // A device that has never been in touch with its group does not assume that the group is gone.
    const hasBeenSettled = Number.isFinite(this.#settledMs);
    if (!server.isUp) return hasBeenSettled;
    const isLate = hasBeenSettled && pulse.nowMs - searchedMs > SEARCH_TIMEOUTS * links.timeoutMs();
    if (this.#device.silent().length > 0 && !isLate) return false;
    this.#settledMs = searchedMs;
    return true;
  }

  isCutOff() {
    return !this.hasPeer() && !this.mayBeAlone();
  }

  /** @returns {import('../types/runtime.js').Group['status']} */
  status() {
    if (this.isCutOff()) return 'offline';
    return this.#device.server.isUp ? 'online' : 'no-server';
  }

  /** @param {boolean} isUpdating - whether the node has an update under way */
  onPulse(isUpdating) {
    const { known, links, pulse, heartbeatMs } = this.#owner;
    const { server } = this.#device;
    const hasPeer = this.hasPeer();
    if (this.#hadPeer && !hasPeer) {
      this.#absentAtMs = performance.now();
      for (const name of links.names()) links.greet(name);
    }
    this.#hadPeer = hasPeer;
    if (pulse.nowMs >= this.#searchDueMs) {
      this.#searchDueMs = Infinity;
      this.#device.search();
      server.probe(0);
    }
    const silentMs = Math.max(...known.values()) + links.intervalMs();
    // The last peer may say goodbye at any moment, and then an update depends on the server.
    const isAtRisk = isUpdating && known.size > 1 && links.running().length === 1;
    if (known.size === 0 || !(isAtRisk || pulse.nowMs > silentMs)) return;
    server.probe(isAtRisk || server.confirmedMs > silentMs ? heartbeatMs : 0);
  }
}
