/**
 * A device's connection to the signalling server, under one id. A socket can be dead for minutes without closing, so the
 * server counts as reached only while it returns the probes that the device addresses to itself.
 */

import { messageOf } from '../checks.js';

/** @import { GroupOptions } from '../types/runtime.js' */
/** @import { Channel, Emitter } from './channel-end.js' */

/**
 * The parts of PeerJS that are used.
 * @typedef {Emitter & {disconnected: boolean, destroyed: boolean, socket?: Emitter & {send: (message: object) => void},
 *   connect: (id: string, options: object) => Channel | undefined, disconnect: () => void, reconnect: () => void,
 *   destroy: () => void}} Client
 */
/**
 * @typedef {object} Listener
 * @property {(channel: Channel) => void} onChannel
 * @property {(id: string) => void} onUnused - the server does not know this id
 * @property {(id: string) => void} onSignal - this id has sent an offer or an answer
 * @property {() => void} onTaken - another device has registered this one's id
 * @property {(isUp: boolean) => void} onChange
 */

const RECONNECT_MS = 2000;
/** A server that leaves a probe unanswered for the first time is lost, and after the second it gets a new socket. */
const SILENT_MS = { lost: 2000, dead: 10_000 };
/** The interval of probes while nothing depends on them. */
const IDLE_PROBE_MS = 15_000;
/** Closing a connection discards what it has not sent yet. */
const DRAIN_MS = 1000;

export class Signalling {
  isUp = false;
  /** When the latest probe that has returned was sent. */
  confirmedMs = -Infinity;
  /** Why the first attempt has failed. @type {(Error & {type?: string}) | undefined} */
  error;
  /** @type {Listener | undefined} */
  #listener;
  /** The channels that have arrived before the listener. @type {Channel[]} */
  #early = [];
  #client;
  #id;
  #peerjs;
  #pulse;
  /** The server gives an id to anyone with the same token, so each device needs its own. */
  #token = Math.random().toString(36).slice(2);
  #probedMs;
  #connectedMs;
  /** Since when an answer is due. */
  #askedMs;
  #hasBeenUp = false;

  /** @param {NonNullable<GroupOptions['peerjs']>} peerjs @param {string} id @param {import('./pulse.js').Pulse} pulse */
  constructor(peerjs, id, pulse) {
    this.#peerjs = peerjs;
    this.#id = id;
    this.#pulse = pulse;
    this.#probedMs = pulse.nowMs;
    this.#connectedMs = pulse.nowMs;
    this.#askedMs = pulse.nowMs;
    this.#client = this.#register(this.#token);
  }

  /** @param {string} token @returns {Client} */
  #register(token) {
    const { Peer, options } = this.#peerjs;
    // Without `config`, PeerJS would contact public STUN and TURN servers.
    const settings = { ...options, token, config: options.config ?? { iceServers: [] } };
    const client = /** @type {Client} */ (new Peer(this.#id, /** @type {never} */ (settings)));
    client.on('open', () => this.#handleAnswer());
    client.on('connection', (channel) => {
      if (this.#listener) this.#listener.onChannel(channel);
      else this.#early.push(channel);
    });
    client.on('disconnected', () => client === this.#client && this.#setUp(false));
    client.on('error', (error) => client === this.#client && this.#handleError(error, token));
    client.socket?.on('message', ({ type, src, payload }) => {
      if (type === 'OFFER' || type === 'ANSWER') this.#listener?.onSignal(src);
      if (src !== this.#id || !Number.isFinite(payload?.probedMs)) return;
      this.confirmedMs = payload.probedMs;
      this.#handleAnswer();
    });
    return client;
  }

  /** @param {Error & {type?: string}} error @param {string} token */
  #handleError(error, token) {
    // PeerJS has the id only in the text.
    if (error.type === 'peer-unavailable') return this.#listener?.onUnused(messageOf(error).split(' ').at(-1) ?? '');
    const isTaken = error.type === 'unavailable-id';
    const given = Object(this.#peerjs.options).token;
    if (!this.#hasBeenUp && !isTaken && given && token !== given) {
      // The server may admit only the program's token.
      this.#client.destroy();
      this.#client = this.#register(given);
      return;
    }
    if (!this.#hasBeenUp) this.error = error;
    if (isTaken) this.#listener?.onTaken();
    this.#pulse.wake();
  }

  #handleAnswer() {
    this.#askedMs = Infinity;
    this.#hasBeenUp = true;
    this.error = undefined;
    this.#setUp(true);
    this.#pulse.wake();
  }

  /** @param {boolean} isUp */
  #setUp(isUp) {
    if (isUp === this.isUp) return;
    this.isUp = isUp;
    this.#listener?.onChange(isUp);
  }

  /** @param {Listener} listener */
  listen(listener) {
    this.#listener = listener;
    for (const channel of this.#early.splice(0)) listener.onChannel(channel);
  }

  /** @param {string} id @param {object} metadata */
  dial(id, metadata) {
    return this.#client.connect(id, { serialization: 'raw', reliable: true, metadata });
  }

  /** Sends a probe, unless the last is younger than this. @param {number} intervalMs */
  probe(intervalMs) {
    const { nowMs } = this.#pulse;
    if (nowMs - this.#probedMs < intervalMs || this.#client.disconnected) return;
    this.#probedMs = nowMs;
    const { socket } = this.#client;
    if (!socket) {
      // A class that stands in for PeerJS may have none. Its connection then counts until it reports the loss.
      if (this.isUp) this.confirmedMs = nowMs;
      return;
    }
    this.#askedMs = Math.min(this.#askedMs, nowMs);
    // Every server relays a candidate, and PeerJS ignores one that belongs to no connection.
    socket.send({ type: 'CANDIDATE', dst: this.#id, payload: { probedMs: nowMs } });
  }

  onPulse() {
    const { nowMs } = this.#pulse;
    if (nowMs - this.#askedMs > SILENT_MS.lost) this.#setUp(false);
    if (nowMs - this.#askedMs > SILENT_MS.dead) this.#client.disconnect();
    // A server that has not noticed the loss does not confirm the return, except by answering a probe.
    if (!this.#client.disconnected) return this.probe(this.isUp ? IDLE_PROBE_MS : 0);
    if (nowMs - this.#connectedMs < RECONNECT_MS) return;
    this.#connectedMs = nowMs;
    this.#askedMs = nowMs;
    if (this.#hasBeenUp && !this.#client.destroyed) return this.#client.reconnect();
    this.#client.destroy();
    this.#client = this.#register(this.#token);
  }

  close() {
    this.#listener = undefined;
    this.#client.disconnect();
    setTimeout(() => this.#client.destroy(), DRAIN_MS);
  }
}
