/**
 * One end of a data channel, which carries packets as deltas, and notices, which begin with `!`.
 *
 * The dialler names the channel format in the metadata. The other end accepts with the notice `boot`, which proves that it
 * knows the group's id, and the dialler answers with its own `proof`. Both cover the certificates of the connection, so a
 * server cannot pass them on from one channel to another. Any other channel is closed.
 */

import { Deltas } from './deltas.js';
import { randomWord } from './random.js';
import { sign } from './secret.js';

/** @typedef {{on: (event: string, listener: (value: any) => void) => void}} Emitter */
/** @typedef {Emitter & {peer: string, open: boolean, metadata?: any, bufferSize?: number, peerConnection?: RTCPeerConnection, send: (text: string) => void, close: () => void}} Channel */
/** `taken`: a connected peer has the receiver's name. `rival`: another device has registered the sender's id. @typedef {'taken' | 'rival'} Notice */

const CHANNEL_FORMAT = 3;
const PART = '!part ';
/** A message has at most 256 kB, and a character up to three bytes. */
const PART_CHARS = 64_000;
/** As the longest packet. */
const JOINED_CHARS_MAX = 16 << 20;

/** @param {string} boot */
export const metadataOf = (boot) => ({ format: CHANNEL_FORMAT, boot, nonce: randomWord() });

export class ChannelEnd {
  /** The other end's, once the channel is ready. @type {string | undefined} */
  boot;
  #sent = new Deltas();
  #received = new Deltas();
  #parts = '';
  #nonce = randomWord();
  #channel;
  #owner;

  /**
   * @param {Channel} channel
   * @param {object} owner
   * @param {string} owner.secret - the group's id
   * @param {string} owner.boot
   * @param {ReturnType<typeof metadataOf> | null} owner.dialledWith - null at the end that accepts
   * @param {() => void} owner.onReady - it is open, and both ends have the same format and id
   * @param {(reason: string) => void} owner.onRefusal - they do not
   * @param {(packet: string) => void} owner.onPacket
   * @param {(notice: string) => void} owner.onNotice
   * @param {() => void} owner.onClose
   */
  constructor(channel, owner) {
    this.#channel = channel;
    this.#owner = owner;
    channel.on('data', (text) => this.#receive(text));
    channel.on('close', owner.onClose);
    if (owner.dialledWith) return;
    if (channel.open) queueMicrotask(() => this.#accept());
    else channel.on('open', () => this.#accept());
  }

  #metadata() {
    return this.#owner.dialledWith ?? Object(this.#channel.metadata);
  }

  /** @param {'boot' | 'proof'} notice @param {string} boot @param {string} nonce - both of the end that accepts */
  #proof(notice, boot, nonce) {
    const { localDescription, remoteDescription } = this.#channel.peerConnection ?? {};
    const found = `${localDescription?.sdp}\n${remoteDescription?.sdp}`.toUpperCase().match(/^A=FINGERPRINT:.*\w/gm);
    const certificates = [...new Set(found)].sort();
    const dialler = this.#metadata();
    return sign(this.#owner.secret, notice, dialler.boot, dialler.nonce, boot, nonce, ...certificates);
  }

  #accept() {
    const { format, boot, nonce } = this.#metadata();
    if (format !== CHANNEL_FORMAT || typeof boot !== 'string' || typeof nonce !== 'string')
      return this.#refuse('has another version of consensus-lab');
    const own = this.#owner.boot;
    this.#channel.send(`!boot ${own} ${this.#nonce} ${this.#proof('boot', own, this.#nonce)}`);
  }

  /** @param {string} text - the other end's first message */
  #handleProof(text) {
    const { boot: own, dialledWith } = this.#owner;
    const [notice, boot = '', nonce = '', proof] = text.split(' ', 4);
    if (notice !== (dialledWith ? '!boot' : '!proof')) return this.#refuse('has another version of consensus-lab');
    const isProven = dialledWith
      ? proof === this.#proof('boot', boot, nonce)
      : text === `!proof ${this.#proof('proof', own, this.#nonce)}`;
    if (!isProven) return this.#refuse('does not know the group’s id');
    if (dialledWith) this.#channel.send(`!proof ${this.#proof('proof', boot, nonce)}`);
    this.boot = dialledWith ? boot : this.#metadata().boot;
    this.#owner.onReady();
  }

  /** @param {string} reason */
  #refuse(reason) {
    this.#owner.onRefusal(reason);
    this.close();
  }

  /** @param {unknown} text */
  #receive(text) {
    if (typeof text !== 'string' || this.#parts.length > JOINED_CHARS_MAX) return this.close();
    if (this.boot === undefined) return this.#handleProof(text);
    if (text.startsWith(PART)) {
      this.#parts += text.slice(PART.length);
      return;
    }
    if (text.startsWith('!') && !this.#parts) return this.#owner.onNotice(text.slice(1));
    let packet;
    try {
      packet = this.#received.decode(this.#parts + text);
    } catch {
      // All later deltas could be wrong, and a new channel starts without any.
      return this.close();
    }
    this.#parts = '';
    this.#owner.onPacket(packet);
  }

  /** @param {string} packet */
  send(packet) {
    // PeerJS queues without limit once the browser's buffer is full.
    if (!this.#channel.open || this.#channel.bufferSize) return;
    let rest = this.#sent.encode(packet);
    while (rest.length > PART_CHARS) {
      // No pair of surrogates is split, and the last part never looks like a notice.
      const end = PART_CHARS + rest.slice(PART_CHARS).search(/[^!\udc00-\udfff]|$/);
      if (end === rest.length) break;
      this.#channel.send(PART + rest.slice(0, end));
      rest = rest.slice(end);
    }
    this.#channel.send(rest);
  }

  /** @param {Notice} notice */
  notify(notice) {
    if (this.#channel.open) this.#channel.send(`!${notice}`);
  }

  close() {
    this.#channel.close();
  }
}
