/**
 * One end of a data channel. In channel format 1 it carries only packets. Format 2 adds deltas and notices, which begin
 * with `!`. The dialler offers it in the channel's metadata, and the other end accepts with the notice `boot`.
 */

import { Deltas } from './deltas.js';

/** @typedef {{on: (event: string, listener: (value: any) => void) => void}} Emitter */
/** @typedef {Emitter & {peer: string, open: boolean, metadata?: any, bufferSize?: number, send: (text: string) => void, close: () => void}} Channel */
/** `taken`: a connected peer has the receiver's name. `rival`: another device has registered the sender's id. @typedef {'taken' | 'rival'} Notice */

const CHANNEL_FORMAT = 2;

/** @param {string} boot */
export const metadataOf = (boot) => ({ format: CHANNEL_FORMAT, boot });

export class ChannelEnd {
  /** The other end's, in format 2. @type {string | undefined} */
  boot;
  #isReady = false;
  #sent = new Deltas();
  #received = new Deltas();
  #channel;
  #owner;

  /**
   * @param {Channel} channel
   * @param {object} owner
   * @param {string} owner.boot
   * @param {boolean} owner.isDialler
   * @param {() => void} owner.onReady - it is open, and its format is known
   * @param {(packet: string) => void} owner.onPacket
   * @param {(notice: string) => void} owner.onNotice
   * @param {() => void} owner.onClose
   */
  constructor(channel, owner) {
    this.#channel = channel;
    this.#owner = owner;
    channel.on('data', (text) => this.#receive(text));
    channel.on('close', owner.onClose);
    if (owner.isDialler) return;
    if (channel.open) queueMicrotask(() => this.#accept());
    else channel.on('open', () => this.#accept());
  }

  #accept() {
    const { format, boot } = Object(this.#channel.metadata);
    if (format >= CHANNEL_FORMAT && typeof boot === 'string') {
      this.boot = boot;
      this.#channel.send(`!boot ${this.#owner.boot}`);
    }
    this.#becomeReady();
  }

  #becomeReady() {
    if (this.#isReady) return;
    this.#isReady = true;
    this.#owner.onReady();
  }

  /** @param {string} text */
  #receive(text) {
    if (typeof text !== 'string') return this.#owner.onPacket(text);
    if (text.startsWith('!boot ')) this.boot ??= text.slice('!boot '.length);
    if (this.#owner.isDialler) this.#becomeReady();
    if (text.startsWith('!')) return this.#owner.onNotice(text.slice(1));
    let packet;
    try {
      packet = this.#received.decode(text);
    } catch {
      // All later deltas could be wrong, and a new channel starts without any.
      return this.close();
    }
    this.#owner.onPacket(packet);
  }

  /** @param {string} packet */
  send(packet) {
    // PeerJS queues without limit once the browser's buffer is full.
    if (!this.#channel.open || this.#channel.bufferSize) return;
    this.#channel.send(this.boot ? this.#sent.encode(packet) : packet);
  }

  /** @param {Notice} notice */
  notify(notice) {
    if (this.boot && this.#channel.open) this.#channel.send(`!${notice}`);
  }

  close() {
    this.#channel.close();
  }
}
