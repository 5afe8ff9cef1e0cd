/**
 * Steps a peer's node and performs its effects. Unlike ../node.js, it takes a step within the call that causes it: an update
 * is computed from the node's very version, and a closing page's last change leaves before the page does.
 *
 * A node decides its open updates as soon as it is alone, and cannot withdraw one. So a device that is cut off replaces its
 * node by one that never had them.
 */

import { messageOf } from '../checks.js';
import { Connections } from '../connections.js';
import { valuesOf } from '../traits.js';
import { Journal } from './journal.js';
import { PULSE_MS } from './pulse.js';
import { changeOf } from './records.js';
import { UndoLog } from './undo-log.js';

/** @import { Answer, Effect, NodeEvent } from '../types/step.js' */
/** @import { Header, Traffic } from '../packet.js' */

/** One key, with null if it was deleted, or all keys. Values are JSON text. @typedef {{one: [string, string | null]} | {all: [string, string][]}} Update */

const MODE = { hasChecksums: false, hasNotes: true, isInPlace: true, hasLongRequests: true };
/** These messages never change the host or the peers. */
const OF_VALUES = /^\{"(Set|Change|Propose|AskReceipt|Receipt|Register)"/;
const PING = /^\{"Ping"/;
/** After anything but a ping, a host pings at every tick for this long, because the protocol advances with its pings. */
const ACTIVE_MS = 1000;
/** @type {Answer} */
const CUT_OFF = { status: 'unknown', text: 'the device was cut off from its group' };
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
  /** @type {ReturnType<import('./program.js').Program['start']>['node']} */
  // @ts-expect-error: `#start` sets it.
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
  /** The keys of those, and of the stale ones that it still remembers. @type {Map<string, string>} */
  #open = new Map();
  /** The stale updates that an earlier node remembered. @type {Set<string>} */
  #abandoned = new Set();
  /** The requests of the sets that the node has not answered. @type {Map<string, string>} */
  #unanswered = new Map();
  /** The peers that have not pinged since the device was out of touch, and may have another host. @type {Set<string>} */
  #doubted = new Set();
  /** Only a device has one. @type {UndoLog | undefined} */
  #log;
  /** The records that a new node has left out. @type {string[]} */
  #withdrawn = [];
  #cutOffMs = 0;
  #activeMs = 0;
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
   * @param {import('./reach.js').Reach | undefined} owner.reach - only a device has one
   * @param {import('./conflicts.js').Conflicts} owner.conflicts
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
    this.#start(snapshot, contact);
  }

  /** @param {string} snapshot @param {string | null} contact */
  #start(snapshot, contact) {
    const { program, reach } = this.#owner;
    if (reach) this.#log = new UndoLog(snapshot, program);
    // The ids of its changes come from this number.
    const diskGeneration = Math.floor(Math.random() * 2 ** 32);
    const options = { ...this.#settings(), contact, disk: [snapshot], diskGeneration };
    const { node, effects } = program.start(options, {}, MODE);
    this.#node = node;
    this.#performAll(effects);
    if (contact === null) this.#step({ type: 'timer', timer: 'tick' });
  }

  /** Replaces the node by one that is alone, and has its sets but none of its open updates. */
  #restart() {
    const log = /** @type {UndoLog} */ (this.#log);
    const snapshot = log.snapshot();
    this.#withdrawn = log.tentative();
    this.#journal.withdraw(this.#withdrawn);
    for (const call of this.#open.keys()) {
      if (this.#undecided.has(call)) this.#answer({ request: call, ...CUT_OFF });
      else this.#abandoned.add(call);
    }
    this.#open.clear();
    this.#connections.closeAll();
    this.#timers.clear();
    this.#node.free();
    this.#start(snapshot, null);
    for (const request of [...this.#unanswered.values()]) this.#step({ type: 'request', request });
  }

  #hasTentative() {
    return Boolean(this.#log?.tentative().length) && !this.#isStopped;
  }

  /** Whether the node can still continue this update. @param {number} id */
  remembers(id) {
    return this.#open.has(`update ${id}`);
  }

  isUpdating() {
    return this.#open.size > 0;
  }

  /** Whether a device's node must not be given an update now. */
  isCutOff() {
    const { reach, name } = this.#owner;
    if (!reach) return false;
    if (this.peers.length <= 1) return !reach.mayBeAlone();
    return reach.isCutOff() || (this.host === name && this.peers.some((peer) => this.#doubted.has(peer)));
  }

  /** The others may have replaced this device while it slept. */
  handleWake() {
    this.#activeMs = this.#owner.pulse.nowMs;
    this.#doubtPeers();
    if (this.#hasTentative()) this.#restart();
  }

  #doubtPeers() {
    this.#doubted = new Set(this.peers.filter((peer) => peer !== this.#owner.name));
  }

  /** Returns whether a device that is cut off still keeps its silent peers, so that its updates can wait for them. */
  #holdsUpdates() {
    const { reach } = this.#owner;
    if (reach && !reach.hasPeer()) this.#doubtPeers();
    this.#cutOffMs = this.isUpdating() && reach?.isCutOff() ? this.#cutOffMs + PULSE_MS : 0;
    if (this.#cutOffMs === 0) return false;
    if (this.#hasTentative() || this.#cutOffMs > this.#timeoutMs) this.#restart();
    return true;
  }

  #settings() {
    const { name, members } = this.#owner;
    const params = { step: `${PULSE_MS}ms`, patience: Math.round((10 * this.#timeoutMs) / PULSE_MS) };
    return { name, members, rules: { notice_closed: true }, params };
  }

  snapshot() {
    return this.#log && this.#hasTentative() ? this.#log.snapshot() : this.#node.disk().join();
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
      if (this.#abandoned.delete(call)) return resolve(CUT_OFF);
      const request = `${call} ${words.join(' ')}`;
      this.#calls.set(call, resolve);
      if (verb === 'update') {
        this.#undecided.add(call);
        this.#open.set(call, key);
      } else {
        this.#unanswered.set(call, request);
      }
      this.#step({ type: 'request', request });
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
    if (this.#isStopped) return;
    const isHolding = this.#holdsUpdates();
    const grownMs = links.timeoutMs() - this.#timeoutMs;
    if (grownMs !== 0) {
      this.#timeoutMs += grownMs;
      this.#node.reconfigure(this.#settings(), {});
    }
    for (const [name, { setMs, afterMs, fire }] of this.#timers) {
      if (name === 'tick' || (isHolding && name.startsWith('silent:'))) continue;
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
      return this.#log?.snapshot() ?? this.snapshot();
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
    const mayChangeMembers = event.type === 'message' ? !OF_VALUES.test(event.message) : event.type !== 'request';
    if (mayChangeMembers && this.#decidesWrongly()) return this.#restart();
    const isTick = event.type === 'timer' && event.timer === 'tick';
    if (event.type === 'message' && PING.test(event.message)) this.#doubted.delete(event.from);
    else if (!isTick) this.#activeMs = this.#owner.pulse.nowMs;
    this.#performAll(isTick ? effects.filter((effect) => !this.#isSparePing(effect)) : effects);
    if (mayChangeMembers) this.#readMembers();
    void this.#journal.flush();
  }

  /** Whether the latest step has left a device's node alone with its updates, although the group may go on elsewhere. */
  #decidesWrongly() {
    const { reach } = this.#owner;
    if (!reach || this.#undecided.size === 0) return false;
    return valuesOf(this.#node.cells(), 'knows').length === 0 && !reach.mayBeAlone();
  }

  /** @param {Effect} effect - of a tick */
  #isSparePing(effect) {
    const { pulse, links } = this.#owner;
    if (effect.type !== 'send' || !PING.test(effect.message) || pulse.nowMs - this.#activeMs <= ACTIVE_MS) return false;
    return pulse.nowMs % links.heartbeatMs(effect.to) >= PULSE_MS;
  }

  /** @param {readonly Effect[]} effects */
  #performAll(effects) {
    const records = effects.flatMap((effect) => (effect.type === 'save' ? [effect.record] : []));
    for (const effect of effects) {
      // Each change of the values has one record.
      if (effect.type === 'apply') this.#apply(JSON.parse(effect.value), records.shift() ?? '');
      else this.#perform(effect);
    }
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
      case 'reply':
        this.#answer(effect);
    }
  }

  /** The undecided update of this peer that a record applies. @param {string} record */
  #updateOf(record) {
    const change = this.#undecided.size > 0 && changeOf(record);
    if (!change || change.name !== this.#owner.name) return undefined;
    return [...this.#undecided].find((call) => this.#open.get(call) === change.key);
  }

  /** @param {Update} update @param {string} record */
  #apply(update, record) {
    this.#journal.save(record);
    this.#log?.add(record, this.#updateOf(record));
    if ('all' in update) this.#owner.conflicts.check(this.#node.disk().join(), [record], this.values);
    if ('all' in update) this.values = new Map(update.all);
    else if (update.one[1] === null) this.values.delete(update.one[0]);
    else this.values.set(update.one[0], update.one[1]);
    this.#journal.after(() => this.#withdrawn.includes(record) || this.#owner.onUpdate(update));
  }

  /** @param {Answer & {request: string}} reply */
  #answer({ request, status, text }) {
    const settle = () => {
      this.#calls.get(request)?.({ status, text });
      this.#calls.delete(request);
    };
    this.#undecided.delete(request);
    this.#unanswered.delete(request);
    if (text !== STALE) this.#open.delete(request);
    this.#log?.keep(request);
    if (status === 'done' && text !== STALE) this.#journal.after(settle);
    else settle();
  }
}
