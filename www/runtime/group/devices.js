/**
 * The transport between devices: WebRTC data channels, set up by PeerJS. Each name of a group is an id at the signalling
 * server, which gives it to one peer. A peer dials all other ids when it reaches the server, so nobody polls unused ones.
 */

import { messageOf } from '../checks.js';
import { PLACES } from './places.js';
import { CONNECT_MS, Remote } from './remote.js';
import { sign } from './secret.js';
import { DRAIN_MS, Signalling } from './signalling.js';

/** @import { GroupOptions } from '../types/runtime.js' */
/** @import { Links } from './links.js' */
/** @import { Context } from './peer.js' */

/** After this long without the server's answer, a device goes on to open its store. */
const REGISTER_MS = 5000;
/** For this long, a device does not ask again for a name that has turned out to be another's. */
const AVOID_MS = 60_000;

/** PeerJS allows only letters, digits and single separators. @param {string} id */
const prefixOf = (id) => `consensus-lab-${sign(id, 'names')}-`;

/**
 * Takes the first free name. Without the server, it assumes that the first name is free.
 * @param {NonNullable<GroupOptions['peerjs']>} peerjs
 * @param {Context} context
 * @param {{preferred: string | undefined, lostMs: Map<string, number>, onLost: () => void}} naming - `lostMs` is when
 *   the page's earlier peers lost their names
 */
export async function connectDevice(peerjs, context, { preferred, lostMs, onLost }) {
  const { id, pulse } = context;
  for (const name of new Set([preferred ?? 'a', ...PLACES])) {
    if (pulse.nowMs - (lostMs.get(name) ?? -Infinity) < AVOID_MS) continue;
    const server = new Signalling(peerjs, prefixOf(id) + name, pulse);
    const endMs = pulse.nowMs + REGISTER_MS;
    while (!server.isUp && !server.error && pulse.nowMs < endMs) await pulse.next();
    if (server.error?.type !== 'unavailable-id')
      return new Device(server, peerjs, name, context, () => {
        lostMs.set(name, pulse.nowMs);
        onLost();
      });
    server.close();
  }
  throw new Error(`The group “${id}” is full: it has ${PLACES.length} peers.`);
}

export class Device {
  name;
  server;
  #peerjs;
  #stalledMs;
  #context;
  #prefix;
  #onLost;
  /** @type {Map<string, Remote>} */
  #remotes = new Map();
  /** @type {{boot: string, links: Links} | undefined} */
  #peer;
  #startMs;
  /** Since when another device has had this one's id. */
  #takenMs = Infinity;
  #isClosed = false;

  /** @param {Signalling} server @param {NonNullable<GroupOptions['peerjs']>} peerjs @param {string} name @param {Context} context @param {() => void} onLost */
  constructor(server, peerjs, name, context, onLost) {
    this.name = name;
    this.server = server;
    this.#peerjs = peerjs;
    this.#stalledMs = context.pulse.stalledMs();
    this.#context = context;
    this.#prefix = prefixOf(context.id);
    this.#startMs = context.pulse.nowMs;
    this.#onLost = onLost;
  }

  /** It must precede `open`. @param {string} boot @param {Links} links */
  attach(boot, links) {
    this.#peer = { boot, links };
  }

  /** @type {import('../types/runtime.js').Transport['open']} */
  open(_, onPacket) {
    const { boot, links } = /** @type {{boot: string, links: Links}} */ (this.#peer);
    const { id: secret, pulse } = this.#context;
    const owner = {
      secret,
      boot,
      links,
      pulse,
      onPacket,
      dial: (/** @type {string} */ name, /** @type {object} */ metadata) => this.#dial(name, metadata),
      hasServer: () => this.server.isUp && !this.#isClosed,
      onRefused: () => this.#giveUpName(),
      onStranger: (/** @type {string} */ what) => this.#report(`${this.name} refuses a peer: ${what}.`, 'refused'),
    };
    for (const name of PLACES) if (name !== this.name) this.#remotes.set(name, new Remote(name, owner));
    this.#listen(links);
    const onPulse = () => {
      this.#noticeWake();
      this.server.onPulse();
      for (const remote of this.#remotes.values()) remote.onPulse();
    };
    const stopPulse = pulse.listen(onPulse);
    onPulse();
    return {
      send: (to, packet) => this.#remotes.get(to)?.send(packet),
      close: () => {
        this.#isClosed = true;
        stopPulse();
        this.server.close();
        // PeerJS itself closes only every second channel to one peer.
        setTimeout(() => {
          for (const remote of this.#remotes.values()) remote.close();
        }, DRAIN_MS);
      },
    };
  }

  /** After a sleep, its socket may be dead, and the others may have given up dialling it. */
  #noticeWake() {
    const stalledMs = this.#context.pulse.stalledMs();
    if (stalledMs <= this.#stalledMs) return;
    this.#stalledMs = stalledMs;
    this.server.probe();
    if (this.#peer?.links.isRunning) this.search();
  }

  /** Asks the server for the name of a tie. @param {string} rollId */
  registerTie(rollId) {
    return new Signalling(this.#peerjs, `${this.#prefix}tie-${rollId}`, this.#context.pulse);
  }

  /** Whether the server has called every name unused that does not answer. */
  hasFoundAll() {
    return this.silent().length === 0;
  }

  /** @param {Links} links */
  #listen(links) {
    const remoteOf = (/** @type {string} */ id) => this.#remotes.get(String(id).replace(this.#prefix, ''));
    this.server.listen({
      onChannel: (channel) => remoteOf(channel.peer)?.adopt(channel, null) ?? channel.close(),
      onUnused: (id) => remoteOf(id)?.markUnused(),
      onSignal(id) {
        const remote = remoteOf(id);
        if (remote) remote.isCalling = true;
      },
      onTaken: () => this.#handleTaken(links),
      onChange: (isUp) => {
        if (!isUp) return this.#report(`${this.name} has lost the signalling server. Connected peers carry on.`);
        this.#takenMs = Infinity;
        this.search();
      },
    });
    if (this.server.error?.type === 'unavailable-id') this.#giveUpName();
  }

  /** A connected peer keeps its name, and has its peers refuse the rival. @param {Links} links */
  #handleTaken(links) {
    const { nowMs } = this.#context.pulse;
    this.#takenMs = Math.min(this.#takenMs, nowMs);
    if (!links.isRunning || links.running().length === 0 || nowMs - this.#takenMs > CONNECT_MS) this.#giveUpName();
    else for (const remote of this.#remotes.values()) remote.notify('rival');
  }

  #giveUpName() {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#onLost();
  }

  /** @param {string} name @param {object} metadata */
  #dial(name, metadata) {
    try {
      return this.server.dial(this.#prefix + name, metadata);
    } catch (error) {
      return void this.#report(`${this.name} could not dial a peer: ${messageOf(error)}`);
    }
  }

  /** Dials all names that are not delivering. */
  search() {
    for (const remote of this.#remotes.values()) remote.search();
  }

  /** The names that have not answered, and that the server has not called unused. */
  silent() {
    return PLACES.filter((name) => this.#remotes.get(name)?.mayBeUsed() && !this.#peer?.links.get(name));
  }

  /**
   * Without a running peer, it waits until the server has called every silent name unused. Throws if it must not start.
   * @type {import('./peer.js').Seat['expectsMore']}
   */
  expectsMore(links, _, { hasValues, isReturning }) {
    const progressMs = Math.max(this.#startMs, ...Array.from(this.#remotes.values(), ({ openedMs }) => openedMs));
    const isLate = this.#context.pulse.nowMs - progressMs > CONNECT_MS;
    if (links.running().length > 0) return links.knowsOfMore() && !isLate;
    const silent = this.silent();
    if (silent.length === 0) return false;
    if (!this.server.isUp) {
      const { error } = this.server;
      const message = `The signalling server ${this.#peerjs.options.host} cannot be used. ${error ? messageOf(error) : 'It does not answer.'}`;
      if (hasValues || isReturning) {
        this.#report(message);
        return false;
      }
      if (error || isLate) throw new Error(message, { cause: error });
    }
    if (!isLate || isReturning) return !isLate;
    throw new Error(
      `The group has a peer that does not answer: ${silent.join(', ')}. Its page may be suspended or offline, or the ` +
        'network may block the connection. Try again later.',
    );
  }

  /** @param {string} message @param {'transport' | 'refused'} [kind] */
  #report(message, kind = 'transport') {
    this.#context.onProblem({ name: this.name, kind, message });
  }
}
