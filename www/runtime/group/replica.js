/**
 * Steps a peer's node and performs its effects. Unlike ../node.js, it takes a step within the call that causes it: an update
 * is computed from the node's very version, and a closing page's last change leaves before the page does.
 */

import { messageOf } from '../checks.js';
import { Connections } from '../connections.js';
import { valuesOf } from '../traits.js';
import { Journal } from './journal.js';
import { PULSE_MS } from './pulse.js';

/** @import { Answer, Effect, NodeEvent } from '../../../pkg/step.js' */
/** @import { Header, Traffic } from '../packet.js' */

/** One key, with null if it was deleted, or all keys. Values are JSON text. @typedef {{one: [string, string | null]} | {all: [string, string][]}} Update */

const MODE = { hasChecksums: false, hasNotes: true, isInPlace: true, hasLongRequests: true };
/** These messages never change the host or the peers. */
const OF_VALUES = /^\{"(Set|Register)"/;
/** The node's answer to an update whose key has changed; see `versions/updates.rs`. */
export const STALE = 'stale';
/** A newcomer gives up on its contact after eight ticks, so it gets only this many in a timeout. */
const JOINING_TICKS = 4;

export class Replica {
  /** @type {string | null} */
  host = null;
  /** @type {string[]} */
  peers = [];
  /** The node's values, which may be ahead of the store. @type {Map<string, string>} */
  values = new Map();
  #node;
  #owner;
  #journal;
  #connections;
  #timeoutMs;
  /** @type {Map<string, {setMs: number, afterMs: number, fire: () => NodeEvent}>} */
  #timers = new Map();
  /** By the request's verb and id. @type {Map<string, (answer: Answer) => void>} */
  #calls = new Map();
  /** The updates that the node has not answered. @type {Set<string>} */
  #undecided = new Set();
  #attempt = Math.floor(Math.random() * 0xffff);
  #isStopped = false;

  /**
   * @param {{snapshot: string, contact: string | null, disk: import('./journal.js').Disk | null}} start
   * @param {object} owner
   * @param {import('./program.js').Program} owner.program
   * @param {string} owner.name
   * @param {readonly string[]} owner.members
   * @param {import('./pulse.js').Pulse} owner.pulse
   * @param {import('./links.js').Links} owner.links
   * @param {(to: string, body: Traffic) => void} owner.send
   * @param {(update: Update) => void} owner.onUpdate - once it is durable
   * @param {() => void} owner.onMembers
   * @param {import('./wire.js').Report} owner.report
   * @param {(error: Error) => void} owner.onError
   */
  constructor({ snapshot, contact, disk }, owner) {
    this.#owner = owner;
    this.#timeoutMs = owner.links.timeoutMs();
    this.#connections = new Connections(owner.send, {
      set: (name, afterMs, fire) => void this.#timers.set(name, { setMs: owner.pulse.nowMs, afterMs, fire }),
      cancel: (name) => void this.#timers.delete(name),
    });
    this.#journal = new Journal({
      disk,
      snapshot: () => this.#node.disk(),
      // A host's update that only its store has would come back later, and could beat one that its successor has confirmed.
      mustWait: () => this.host === owner.name && this.#undecided.size > 0,
      onError: (cause) =>
        owner.onError(new Error(`A write to the store of ${owner.name} failed: ${messageOf(cause)}`, { cause })),
    });
    // The ids of its changes come from this number.
    const diskGeneration = Math.floor(Math.random() * 2 ** 32);
    const options = { ...this.#settings(), contact, disk: [snapshot], diskGeneration };
    const { node, effects } = owner.program.start(options, {}, MODE);
    this.#node = node;
    for (const effect of effects) this.#perform(effect);
    if (contact === null) this.#step({ type: 'timer', timer: 'tick' });
  }

  #settings() {
    const { name, members } = this.#owner;
    const params = { step: `${PULSE_MS}ms`, patience: Math.round((10 * this.#timeoutMs) / PULSE_MS) };
    return { name, members, rules: { notice_closed: true }, params };
  }

  snapshot() {
    return this.#node.disk().join();
  }

  /** Resolves when the steps so far are durable, or a write has failed. */
  async flushed() {
    await this.#journal.flush();
  }

  /** @param {'change' | 'update'} verb @param {number} id @param {string} key @param {string | null} json @returns {Promise<Answer>} */
  request(verb, id, key, json) {
    const call = `${verb} ${id}`;
    const words = (json === null ? [key] : [key, json]).map((text) => `=${encodeURIComponent(text)}`);
    return new Promise((resolve) => {
      if (this.#isStopped) return resolve({ status: 'failed', text: `${this.#owner.name} has left the group.` });
      this.#calls.set(call, resolve);
      if (verb === 'update') this.#undecided.add(call);
      this.#step({ type: 'request', request: `${call} ${words.join(' ')}` });
    });
  }

  /** Joins a running peer, unless the node knows it or is about to be introduced. @param {string} peer */
  meet(peer) {
    if (this.host !== null && !this.peers.includes(peer)) this.#step({ type: 'request', request: `dial ${peer}` });
  }

  /** @param {Header & Traffic} packet */
  receive(packet) {
    const events =
      packet.type === 'message' ? [this.#connections.receiveMessage(packet)] : this.#connections.receive(packet);
    for (const event of events) {
      if (event?.type === 'connected' && packet.type === 'dial')
        this.#owner.send(event.peer, { type: 'accept', connection: event.connection });
      if (event) this.#step(event);
    }
  }

  onPulse() {
    const { pulse, links } = this.#owner;
    const grownMs = links.timeoutMs() - this.#timeoutMs;
    if (grownMs !== 0) {
      this.#timeoutMs += grownMs;
      this.#node.reconfigure(this.#settings(), {});
    }
    for (const [name, { setMs, afterMs, fire }] of this.#timers) {
      if (name === 'tick') continue;
      // A peer is not silent while its pings are queued behind data.
      const busyMs = links.get(name.replace(/^silent:/, ''))?.busyMs ?? 0;
      if (pulse.nowMs < Math.max(setMs, busyMs) + Math.max(afterMs, this.#timeoutMs)) continue;
      this.#timers.delete(name);
      this.#step(fire());
    }
    const sinceMs = pulse.nowMs - (this.#timers.get('tick')?.setMs ?? 0);
    if (this.host !== null || sinceMs >= this.#timeoutMs / JOINING_TICKS) this.#step({ type: 'timer', timer: 'tick' });
  }

  /** Finishes its writes, and answers all requests. @returns {Promise<string>} its last snapshot, or '' after a panic */
  async stop() {
    this.#isStopped = true;
    await this.flushed();
    for (const resolve of this.#calls.values()) resolve({ status: 'unknown', text: `${this.#owner.name} has left` });
    try {
      return this.snapshot();
    } catch {
      return '';
    } finally {
      this.#node.free();
    }
  }

  /** @param {NodeEvent} event */
  #step(event) {
    if (this.#isStopped) return;
    let effects;
    try {
      ({ effects } = this.#node.advance(event));
    } catch (error) {
      const { name, report, onError } = this.#owner;
      if (event.type !== 'message' || Object(error).kind) return onError(/** @type {Error} */ (error));
      return report('malformed', `${name} drops a message from ${event.from}. ${messageOf(error)}`);
    }
    for (const effect of effects) this.#perform(effect);
    if (event.type === 'message' ? !OF_VALUES.test(event.message) : event.type !== 'request') this.#readMembers();
    void this.#journal.flush();
  }

  #readMembers() {
    const cells = this.#node.cells();
    const before = `${this.host} ${this.peers}`;
    this.host = valuesOf(cells, 'host')[0] ?? null;
    this.peers = [this.#owner.name, ...valuesOf(cells, 'knows')].sort();
    if (`${this.host} ${this.peers}` !== before) this.#journal.after(this.#owner.onMembers);
  }

  /** @param {Effect} effect */
  #perform(effect) {
    const { name, pulse, send } = this.#owner;
    switch (effect.type) {
      case 'send': {
        const { to, message, connection } = effect;
        if (connection && this.#connections.isOpen(to, connection))
          send(to, { type: 'message', id: '', message, connection });
        break;
      }
      case 'connect':
        this.#attempt = (this.#attempt + 1) & 0xffff;
        this.#connections.dial(effect.peer, { dialler: name, attempt: this.#attempt }, this.#timeoutMs);
        break;
      case 'disconnect':
        this.#connections.close(effect.peer, effect.connection);
        break;
      case 'setTimer': {
        const { timer, maxMs } = effect;
        this.#timers.set(timer, { setMs: pulse.nowMs, afterMs: maxMs, fire: () => ({ type: 'timer', timer }) });
        break;
      }
      case 'cancelTimer':
        this.#timers.delete(effect.timer);
        break;
      case 'save':
        this.#journal.save(effect.record);
        break;
      case 'apply':
        this.#apply(JSON.parse(effect.value));
        break;
      case 'reply':
        this.#answer(effect);
    }
  }

  /** @param {Update} update */
  #apply(update) {
    if ('all' in update) this.values = new Map(update.all);
    else if (update.one[1] === null) this.values.delete(update.one[0]);
    else this.values.set(update.one[0], update.one[1]);
    this.#journal.after(() => this.#owner.onUpdate(update));
  }

  /** @param {Answer & {request: string}} reply */
  #answer({ request, status, text }) {
    const settle = () => {
      this.#calls.get(request)?.({ status, text });
      this.#calls.delete(request);
    };
    this.#undecided.delete(request);
    if (status === 'done' && text !== STALE) this.#journal.after(settle);
    else settle();
  }
}
