/**
 * One end of a data channel, which carries packets as deltas, and notices, which begin with `!`. The dialler names the
 * channel format in the metadata, and the other end accepts with the notice `boot`. Any other channel is closed.
 */

import { Deltas } from './deltas.js';

/** @typedef {{on: (event: string, listener: (value: any) => void) => void}} Emitter */
/** @typedef {Emitter & {peer: string, open: boolean, metadata?: any, bufferSize?: number, send: (text: string) => void, close: () => void}} Channel */
/** `taken`: a connected peer has the receiver's name. `rival`: another device has registered the sender's id. @typedef {'taken' | 'rival'} Notice */

const CHANNEL_FORMAT = 2;
const ACCEPTED = '!boot ';

/** @param {string} boot */
export const metadataOf = (boot) => ({ format: CHANNEL_FORMAT, boot });

export class ChannelEnd {
  /** The other end's, once the channel is ready. @type {string | undefined} */
  boot;
  #sent = new Deltas();
  #received = new Deltas();
  #channel;
  #owner;

  /**
   * @param {Channel} channel
   * @param {object} owner
   * @param {string} owner.boot
   * @param {boolean} owner.isDialler
   * @param {() => void} owner.onReady - it is open, and both ends have the same format
   * @param {() => void} owner.onMismatch - they do not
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
    if (format !== CHANNEL_FORMAT || typeof boot !== 'string') return this.#refuse();
    this.#channel.send(ACCEPTED + this.#owner.boot);
    this.#becomeReady(boot);
  }

  /** @param {string} boot */
  #becomeReady(boot) {
    this.boot = boot;
    this.#owner.onReady();
  }

  #refuse() {
    this.#owner.onMismatch();
    this.close();
  }

  /** @param {string} text */
  #receive(text) {
    if (typeof text !== 'string') return this.#owner.onPacket(text);
    if (this.#owner.isDialler && this.boot === undefined)
      return text.startsWith(ACCEPTED) ? this.#becomeReady(text.slice(ACCEPTED.length)) : this.#refuse();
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
    this.#channel.send(this.#sent.encode(packet));
  }

  /** @param {Notice} notice */
  notify(notice) {
    if (this.#channel.open) this.#channel.send(`!${notice}`);
  }

  close() {
    this.#channel.close();
  }
}
