/**
 * A device's connection to the signalling server, under one id. A socket can be dead for minutes without closing, so the
 * server counts as reached only while it returns the probes that the device addresses to itself. A server may check what it
 * relays, so a probe is an ICE candidate just as PeerJS writes one.
 */

import { messageOf } from '../checks.js';
import { randomWord } from './random.js';

/** @import { GroupOptions } from '../types/runtime.js' */
/** @import { Channel, Emitter } from './channel-end.js' */

/**
 * The parts of PeerJS that are used.
 * @typedef {Emitter & {disconnected: boolean, destroyed: boolean, socket?: Emitter & {send: (message: object) => void},
 *   connect: (id: string, options: object) => Channel | undefined, disconnect: () => void, reconnect: () => void,
 *   destroy: () => void, _getMessages?: (connectionId: string) => unknown}} Client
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
/** It is never used. The address is one that RFC 5737 reserves for examples. */
const CANDIDATE = {
  candidate: 'candidate:1 1 udp 2113937151 192.0.2.1 9 typ host generation 0 ufrag lab0 network-cost 999',
  sdpMid: '0',
  sdpMLineIndex: 0,
  usernameFragment: 'lab0',
};
const PROBES_MAX = 100;
/** Closing a connection discards what it has not sent yet. */
export const DRAIN_MS = 1000;

export class Signalling {
  isUp = false;
  /** Since when it has been up without a break, by `performance.now()`. */
  upSinceMs = Infinity;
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
  #token = randomWord();
  /** What to do when each probe returns, by its connection id. @type {Map<string, () => void>} */
  #probes = new Map();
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
    this.#client = this.#register();
  }

  /** @returns {Client} */
  #register() {
    const { Peer, options } = this.#peerjs;
    // Without `config`, PeerJS would contact public STUN and TURN servers.
    const settings = { ...options, token: this.#token, config: options.config ?? { iceServers: [] } };
    const client = /** @type {Client} */ (new Peer(this.#id, /** @type {never} */ (settings)));
    client.on('open', () => this.#handleAnswer());
    client.on('connection', (channel) => {
      if (this.#listener) this.#listener.onChannel(channel);
      else this.#early.push(channel);
    });
    client.on('disconnected', () => client === this.#client && this.#setUp(false));
    client.on('error', (error) => client === this.#client && this.#handleError(error));
    client.socket?.on('message', ({ type, src, payload }) => {
      if (type === 'OFFER' || type === 'ANSWER') this.#listener?.onSignal(src);
      const onReturn = src === this.#id && this.#probes.get(payload?.connectionId);
      if (!onReturn) return;
      this.#probes.delete(payload.connectionId);
      // PeerJS keeps the messages of an unknown connection until it is asked for them.
      client._getMessages?.(payload.connectionId);
      this.#handleAnswer();
      onReturn();
    });
    return client;
  }

  /** @param {Error & {type?: string}} error */
  #handleError(error) {
    // PeerJS has the id only in the text.
    if (error.type === 'peer-unavailable') return this.#listener?.onUnused(messageOf(error).split(' ').at(-1) ?? '');
    if (!this.#hasBeenUp) this.error = error;
    if (error.type === 'unavailable-id') this.#listener?.onTaken();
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
    this.upSinceMs = isUp ? performance.now() : Infinity;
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

  /** @param {() => void} [onReturn] */
  probe(onReturn = () => {}) {
    const { nowMs } = this.#pulse;
    const { socket, disconnected } = this.#client;
    if (disconnected) return;
    this.#probedMs = nowMs;
    // A class that stands in for PeerJS may have no socket. Its connection then counts until it reports the loss.
    if (!socket) return this.isUp ? onReturn() : undefined;
    this.#askedMs = Math.min(this.#askedMs, nowMs);
    const connectionId = `dc_${randomWord().slice(-11)}`;
    if (this.#probes.size >= PROBES_MAX) this.#probes.clear();
    this.#probes.set(connectionId, onReturn);
    // A hidden tab delays PeerJS's own heartbeat until the server's limit.
    socket.send({ type: 'HEARTBEAT' });
    socket.send({ type: 'CANDIDATE', payload: { candidate: CANDIDATE, type: 'data', connectionId }, dst: this.#id });
  }

  onPulse() {
    const { nowMs } = this.#pulse;
    if (nowMs - this.#askedMs > SILENT_MS.lost) this.#setUp(false);
    if (nowMs - this.#askedMs > SILENT_MS.dead) this.#client.disconnect();
    // A server that has not noticed the loss does not confirm the return, except by answering a probe.
    if (!this.#client.disconnected)
      return !this.isUp || nowMs - this.#probedMs >= IDLE_PROBE_MS ? this.probe() : undefined;
    if (nowMs - this.#connectedMs < RECONNECT_MS) return;
    this.#connectedMs = nowMs;
    this.#askedMs = nowMs;
    if (this.#hasBeenUp && !this.#client.destroyed) return this.#client.reconnect();
    this.#client.destroy();
    this.#client = this.#register();
  }

  close() {
    this.#listener = undefined;
    this.#client.disconnect();
    setTimeout(() => this.#client.destroy(), DRAIN_MS);
  }
}
