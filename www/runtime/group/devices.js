/**
 * The transport between devices: WebRTC data channels, set up by PeerJS. Each name of a group is an id at the signalling
 * server, which gives it to one peer. A peer dials all other ids when it reaches the server, so nobody polls unused ones.
 */

import { messageOf } from '../checks.js';
import { PLACES } from './program.js';

/** @import { GroupOptions } from '../../../pkg/runtime.js' */
/** @import { Context } from './peer.js' */

/** The parts of PeerJS that are used. @typedef {{on: (event: string, listener: (value: any) => void) => void}} Emitter */
/** @typedef {Emitter & {peer: string, open: boolean, bufferSize?: number, send: (text: string) => void, close: () => void}} Channel */
/** @typedef {Emitter & {disconnected: boolean, connect: (id: string, options: object) => Channel | undefined, disconnect: () => void, reconnect: () => void, destroy: () => void}} Client */

/**
 * Another name of the group.
 * @typedef {object} Remote
 * @property {Channel[]} channels - the open ones, oldest first
 * @property {Map<Channel, number>} opening - with their deadlines
 * @property {Channel} [dialled] - its latest dial, until that opens
 * @property {number} dueMs - when to dial it, unless it is heard before; infinite if the server does not know it
 * @property {number} dialCount - since it was last heard
 */

/** For the server to answer, and for a channel to open. */
const CONNECT_MS = 20_000;
const RECONNECT_MS = 2000;
/** A silent peer is dialled after this long, and then half as often each time. */
const REDIAL_MS = { min: 5000, max: 60_000 };
/** Two peers that dial each other at once have two. */
const CHANNELS_MAX = 2;
/** Closing a connection discards what it has not sent yet. */
const DRAIN_MS = 1000;

/** PeerJS allows only letters, digits and single separators. @param {string} id */
function prefixOf(id) {
  const digits = Array.from(new TextEncoder().encode(id), (byte) => byte.toString(16).padStart(2, '0'));
  return `consensus-lab-g${digits.join('')}-`;
}

/**
 * Takes the first free name.
 * @param {NonNullable<GroupOptions['peerjs']>} peerjs
 * @param {Context} context
 * @param {string | undefined} preferred
 * @param {() => void} onLost
 */
export async function connectDevice({ Peer, options }, context, preferred, onLost) {
  for (const name of new Set([preferred ?? 'a', ...PLACES])) {
    // Without `config`, PeerJS would contact public STUN and TURN servers.
    const settings = { ...options, config: options.config ?? { iceServers: [] } };
    const client = /** @type {Client} */ (new Peer(prefixOf(context.id) + name, /** @type {never} */ (settings)));
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    const error = await new Promise((resolve) => {
      client.on('open', () => resolve(null));
      client.on('error', resolve);
      timer = setTimeout(resolve, CONNECT_MS, new Error('It does not answer.'));
    });
    clearTimeout(timer);
    if (!error) return new Device(client, name, context, onLost);
    client.destroy();
    if (error.type !== 'unavailable-id')
      throw new Error(`The signalling server ${options.host} cannot be used. ${messageOf(error)}`, { cause: error });
  }
  throw new Error(`The group “${context.id}” is full: it has ${PLACES.length} peers.`);
}

class Device {
  name;
  #client;
  #context;
  #prefix;
  /** By PeerJS id. @type {Map<string, Remote>} */
  #remotes = new Map();
  /** @type {(packet: string) => void} */
  #receive = () => {};
  #startMs;
  #reconnectMs = -Infinity;
  #hasServer = true;
  #isClosed = false;

  /** @param {Client} client @param {string} name @param {Context} context @param {() => void} onLost */
  constructor(client, name, context, onLost) {
    this.name = name;
    this.#client = client;
    this.#context = context;
    this.#prefix = prefixOf(context.id);
    this.#startMs = context.pulse.nowMs;
    for (const other of PLACES.filter((place) => place !== name))
      this.#remotes.set(this.#prefix + other, { channels: [], opening: new Map(), dueMs: 0, dialCount: 0 });
    client.on('connection', (channel) => this.#adopt(channel));
    client.on('error', (error) => {
      if (this.#isClosed) return;
      if (error.type === 'unavailable-id') onLost();
      // PeerJS has the id only in the text.
      if (error.type === 'peer-unavailable') this.#markUnused(messageOf(error).split(' ').at(-1) ?? '');
    });
  }

  /** @type {import('../../../pkg/runtime.js').Transport['open']} */
  open(_, receive) {
    this.#receive = receive;
    const stopPulse = this.#context.pulse.listen(() => this.#onPulse());
    this.#onPulse();
    return {
      send: (to, packet) => {
        const channel = this.#remotes.get(this.#prefix + to)?.channels.at(-1);
        // PeerJS queues without limit once the browser's buffer is full.
        if (channel?.open && !channel.bufferSize) channel.send(packet);
      },
      close: () => {
        this.#isClosed = true;
        stopPulse();
        this.#client.disconnect();
        setTimeout(() => this.#client.destroy(), DRAIN_MS);
      },
    };
  }

  /** Without a running peer, it waits until the server has called every silent name unused. @param {import('./links.js').Links} links */
  expectsMore(links) {
    const isLate = this.#context.pulse.nowMs - this.#startMs > CONNECT_MS;
    if (links.running().length > 0) return links.knowsOfMore() && !isLate;
    const mayBeUsed = (/** @type {string} */ name) => Number.isFinite(this.#remotes.get(this.#prefix + name)?.dueMs);
    const silent = PLACES.filter((name) => mayBeUsed(name) && !links.get(name));
    if (silent.length > 0 && isLate && this.#hasServer)
      this.#report(
        `${this.name} starts without ${silent.join(', ')}, which it cannot reach. It may need a TURN server.`,
      );
    return silent.length > 0 && !isLate;
  }

  /** @param {string} message */
  #report(message) {
    this.#context.onProblem({ name: this.name, kind: 'transport', message });
  }

  /** @param {string} id */
  #markUnused(id) {
    const remote = this.#remotes.get(id);
    if (!remote) return;
    remote.dueMs = Infinity;
    remote.dialled?.close();
  }

  /** @param {Channel} channel */
  #adopt(channel) {
    const { pulse } = this.#context;
    const remote = this.#remotes.get(channel.peer);
    if (!remote) return channel.close();
    remote.opening.set(channel, pulse.nowMs + CONNECT_MS);
    if (remote.dueMs === Infinity) remote.dueMs = pulse.nowMs + REDIAL_MS.min;
    channel.on('open', () => {
      remote.opening.delete(channel);
      if (remote.dialled === channel) remote.dialled = undefined;
      if (remote.channels.push(channel) > CHANNELS_MAX) remote.channels[0]?.close();
    });
    channel.on('data', (packet) => {
      remote.dueMs = pulse.nowMs + REDIAL_MS.min;
      remote.dialCount = 0;
      this.#receive(packet);
    });
    channel.on('close', () => {
      remote.channels = remote.channels.filter((other) => other !== channel);
    });
  }

  #onPulse() {
    const { nowMs } = this.#context.pulse;
    const mayDial = this.#keepServer();
    for (const [id, remote] of this.#remotes) {
      for (const [channel, endMs] of remote.opening) {
        if (nowMs < endMs) continue;
        remote.opening.delete(channel);
        channel.close();
      }
      if (!mayDial || nowMs < remote.dueMs) continue;
      remote.dialCount += 1;
      remote.dueMs = nowMs + Math.min(REDIAL_MS.max, REDIAL_MS.min * 2 ** remote.dialCount);
      try {
        remote.dialled = this.#client.connect(id, { serialization: 'raw', reliable: true });
        if (remote.dialled) this.#adopt(remote.dialled);
      } catch (error) {
        this.#report(`${this.name} could not dial a peer: ${messageOf(error)}`);
      }
    }
  }

  /** Returns whether it is connected. A server that has not noticed the loss does not confirm the return. */
  #keepServer() {
    const { nowMs } = this.#context.pulse;
    if (nowMs - this.#reconnectMs < RECONNECT_MS) return false;
    if (this.#client.disconnected) {
      if (this.#hasServer) this.#report(`${this.name} has lost the signalling server. Connected peers carry on.`);
      this.#hasServer = false;
      this.#reconnectMs = nowMs;
      this.#client.reconnect();
    } else if (!this.#hasServer) {
      this.#hasServer = true;
      for (const remote of this.#remotes.values()) {
        if (remote.dialCount > 0) remote.dueMs = nowMs;
        remote.dialCount = 0;
      }
    }
    return this.#hasServer;
  }
}
