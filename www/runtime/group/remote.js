/**
 * A device's channels to one other name of its group, and when to dial it. The server gives a name's id away as soon as
 * its owner loses the server. So a channel from another device is used only if the owner no longer answers.
 */

import { ChannelEnd, metadataOf } from './channel-end.js';

/** For the server to answer, and for a channel to open. */
export const CONNECT_MS = 20_000;
/** A silent peer is dialled after half a timeout, and then half as often each time, but at least this often. */
const REDIAL_MS_MAX = 60_000;
/** Two peers that dial each other at once have two. */
const CHANNELS_MAX = 2;

export class Remote {
  /** When it was last heard. */
  #heardMs = -Infinity;
  /** When a channel last opened. */
  openedMs = -Infinity;
  /** Whether it has offered or accepted a channel that is not open yet. */
  isCalling = false;
  /** The channels in use, oldest first. @type {ChannelEnd[]} */
  #ends = [];
  /** Those that are not in use yet, with their deadlines. @type {Map<ChannelEnd, number>} */
  #opening = new Map();
  /** Those that claim a name in use, with the real time at which its owner was greeted. @type {Map<ChannelEnd, number>} */
  #rivals = new Map();
  /** The latest dial, until it opens. @type {ChannelEnd | undefined} */
  #dialled;
  /** When to dial it, unless it is heard before; infinite if the server does not know it. */
  #dueMs = 0;
  /** Since it was last heard. */
  #dialCount = 0;
  #name;
  #owner;

  /**
   * @param {string} name
   * @param {object} owner
   * @param {string} owner.secret
   * @param {string} owner.boot
   * @param {import('./links.js').Links} owner.links
   * @param {import('./pulse.js').Pulse} owner.pulse
   * @param {(name: string, metadata: object) => import('./channel-end.js').Channel | undefined} owner.dial
   * @param {() => boolean} owner.hasServer
   * @param {(packet: string) => void} owner.onPacket
   * @param {() => void} owner.onRefused - a connected peer has this device's name
   * @param {(what: string) => void} owner.onStranger - a channel with it has another format or id
   */
  constructor(name, owner) {
    this.#name = name;
    this.#owner = owner;
  }

  /** False once the server has said that it does not know the name. */
  mayBeUsed() {
    return Number.isFinite(this.#dueMs);
  }

  markUnused() {
    this.#dueMs = Infinity;
    this.isCalling = false;
    this.#dialled?.close();
  }

  /** Dials at the next pulse, unless a channel is delivering. */
  search() {
    if (this.#ends.length > 0 && this.#owner.pulse.nowMs - this.#heardMs < this.#redialAfterMs()) return;
    this.#dueMs = 0;
    this.#dialCount = 0;
  }

  /** @param {string} packet */
  send(packet) {
    this.#ends.at(-1)?.send(packet);
  }

  /** @param {import('./channel-end.js').Notice} notice */
  notify(notice) {
    this.#ends.at(-1)?.notify(notice);
  }

  #redialAfterMs() {
    const { links } = this.#owner;
    return Math.max(links.timeoutMs() / 2, links.freshMs());
  }

  /** @param {import('./channel-end.js').Channel} channel @param {ReturnType<typeof metadataOf> | null} dialledWith */
  adopt(channel, dialledWith) {
    const { secret, boot, pulse, onRefused } = this.#owner;
    /** @type {ChannelEnd} */
    const end = new ChannelEnd(channel, {
      secret,
      boot,
      dialledWith,
      onReady: () => this.#handleReady(end),
      onPacket: (packet) => this.#ends.includes(end) && this.#handlePacket(packet),
      onNotice: (notice) => {
        if (notice === 'taken') onRefused();
        if (notice === 'rival' && this.#opening.size === 0) this.#dial();
      },
      onRefusal: (reason) => this.#owner.onStranger(`${this.#name} ${reason}`),
      onClose: () => this.#handleClose(end),
    });
    this.#opening.set(end, pulse.nowMs + CONNECT_MS);
    if (!this.mayBeUsed()) this.#dueMs = pulse.nowMs + this.#redialAfterMs();
    return end;
  }

  /** @param {ChannelEnd} end */
  #handleReady(end) {
    const { links, pulse } = this.#owner;
    this.openedMs = pulse.nowMs;
    this.isCalling = false;
    if (this.#dialled === end) this.#dialled = undefined;
    if (!this.#isRival(end)) return this.#use(end);
    this.#rivals.set(end, performance.now());
    links.greet(this.#name);
  }

  /** @param {ChannelEnd} end */
  #isRival({ boot }) {
    const { links } = this.#owner;
    const link = links.get(this.#name);
    const hasPath = this.#ends.length > 0 || links.pathTo(this.#name).length > 1;
    return Boolean(link && link.boot !== boot && hasPath);
  }

  /** @param {ChannelEnd} end */
  #use(end) {
    this.#opening.delete(end);
    this.#rivals.delete(end);
    this.#ends.push(end);
    const kept = this.#ends.filter(({ boot }) => boot === end.boot).slice(-CHANNELS_MAX);
    for (const old of this.#ends) if (!kept.includes(old)) old.close();
    this.#owner.links.greet(this.#name);
  }

  /** @param {string} packet */
  #handlePacket(packet) {
    this.#heardMs = this.#owner.pulse.nowMs;
    this.#dueMs = this.#heardMs + this.#redialAfterMs();
    this.#dialCount = 0;
    this.isCalling = false;
    this.#owner.onPacket(packet);
  }

  /** @param {ChannelEnd} end */
  #handleClose(end) {
    this.#opening.delete(end);
    this.#rivals.delete(end);
    const wasInUse = this.#ends.at(-1) === end;
    this.#ends = this.#ends.filter((other) => other !== end);
    if (!wasInUse) return;
    if (this.#ends.length === 0) this.#owner.links.loseDirect(this.#name);
    if (this.#dialCount === 0) this.#dial();
  }

  #dial() {
    const { pulse, dial, hasServer } = this.#owner;
    if (!hasServer()) return;
    this.#dialCount += 1;
    this.#dueMs = pulse.nowMs + Math.min(REDIAL_MS_MAX, 2 * this.#redialAfterMs() * 2 ** this.#dialCount);
    const metadata = metadataOf(this.#owner.boot);
    const channel = dial(this.#name, metadata);
    this.#dialled = channel && this.adopt(channel, metadata);
  }

  close() {
    for (const end of [...this.#ends, ...this.#opening.keys()]) end.close();
  }

  onPulse() {
    const { links, pulse } = this.#owner;
    for (const [end, greetedMs] of this.#rivals) {
      if (!this.#isRival(end)) this.#use(end);
      else if ((links.get(this.#name)?.sentMs ?? 0) >= greetedMs) end.notify('taken');
    }
    for (const [end, endMs] of this.#opening) {
      if (pulse.nowMs < endMs) continue;
      this.#opening.delete(end);
      end.close();
    }
    // On an overloaded device, further dials would only delay the channel that is being set up.
    const isConnecting = this.isCalling && this.#opening.size > 0 && this.#dueMs > 0;
    if (pulse.nowMs >= this.#dueMs && !isConnecting) this.#dial();
  }
}
