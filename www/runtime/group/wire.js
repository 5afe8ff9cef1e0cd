/**
 * A group's packets. They have the header of ../packet.js. All that one turn sends to a peer travels in one bundle,
 * directly or through other peers.
 */

import { mismatch } from '../admission.js';
import { messageOf } from '../checks.js';
import { checkPacket, parsePacket } from '../packet.js';
import { isFarewell, isMessage } from './messages.js';

/** @import { Endpoint, Problem } from '../types/runtime.js' */
/** @import { Header } from '../packet.js' */

/**
 * `sentMs` is the time of the hello, which its welcome repeats. `routes` are the sender's paths to other peers. `isBusy`
 * says that it is working through the receiver's data, and `presenceSeen` which presence of the receiver it has.
 * `pair` is the roll for which a welcome counts as contact; see tie.js.
 * @typedef {{type: 'hello' | 'welcome', about?: string, isRunning?: boolean, sentMs: number, routes?: string[][],
 *   isRelayed?: boolean, isBusy?: boolean, presenceSeen?: string, pair?: string | undefined}} Greeting
 */
/**
 * `text` has copies of the values. With `hashes`, it is empty, and copies.js fetches it.
 * @typedef {({type: 'agree', message: import('./messages.js').Message} | {type: 'copy'}) & {text?: string, hashes?: string[]}} Ordered
 * @typedef {Greeting | Ordered | {type: 'refuse', about: string, reason: string} | {type: 'askCopy'}
 *   | {type: 'gone', farewell?: import('./choice.js').Farewell} | {type: 'want', hashes: string[]} | {type: 'piece', text: string}
 *   | {type: 'presence', serial: number, json: string}} Body
 * @typedef {Header & Body} Packet
 * @typedef {(kind: Problem['kind'], message: string) => void} Report
 */

/** A bundle is closed at this size, so that a slow uplink serves all peers in turn. */
const BUNDLE_CHARS = 16_000;
/** With more strangers than this, one can be reported again. */
const STRANGERS_MAX = 256;
const GROUP_FIELDS = new Map([
  ['hello', []],
  ['welcome', ['about']],
  ['refuse', ['about', 'reason']],
  ['gone', []],
  ['agree', []],
  ['bundle', []],
  ['relay', ['packet']],
  ['askCopy', []],
  ['copy', ['text']],
  ['want', []],
  ['piece', ['text']],
  ['presence', ['json']],
]);

/** @param {unknown} list @param {(item: any) => boolean} isValid */
const isListOf = (list, isValid) => Array.isArray(list) && list.every(isValid);

export class Wire {
  /** @type {Endpoint | undefined} */
  endpoint;
  #header;
  #members;
  #owner;
  /** Puts the header into the JSON of a body. @type {(json: string) => string} */
  #write;
  /** @type {Set<string>} */
  #strangers = new Set();
  /** In the order of sending. @type {{path: string[], bodies: string[], chars: number}[]} */
  #bundles = [];

  /**
   * @param {Header} header
   * @param {{pathTo: (name: string) => string[], onPacket: (packet: Packet, chars: number) => void, report: Report}} owner
   */
  constructor(header, owner) {
    this.#header = header;
    this.#members = header.members.split(' ');
    this.#owner = owner;
    const start = `${JSON.stringify(header).slice(0, -1)},`;
    this.#write = (json) => start + json.slice(1);
  }

  /** @param {string} to @param {Body} body @param {string[]} [path] - the peers on the way, and then `to` */
  send(to, body, path = this.#owner.pathTo(to)) {
    if (this.#bundles.length === 0) queueMicrotask(() => this.flush());
    const json = JSON.stringify(body);
    // Greetings have paths of their own, and travel alone, so that they differ little from the last.
    const chars = body.type === 'agree' ? json.length : BUNDLE_CHARS;
    const last = this.#bundles.findLast((bundle) => bundle.path.at(-1) === to);
    if (last && last.chars + chars < BUNDLE_CHARS) {
      last.bodies.push(json);
      last.chars += chars;
    } else {
      this.#bundles.push({ path, bodies: [json], chars });
    }
  }

  flush() {
    for (const { path, bodies } of this.#bundles.splice(0))
      this.#transmit(path, this.#write(bodies.length === 1 ? `${bodies}` : `{"type":"bundle","bodies":[${bodies}]}`));
  }

  /** @param {string[]} path @param {string} packet */
  #transmit([next = '', ...path], packet) {
    /** Every name is greeted, and most are not in use. @param {unknown} error */
    const fail = (error) => {
      if (packet.includes('"type":"hello"')) return;
      this.#owner.report('transport', `${this.#header.from} could not send a packet to ${next}: ${messageOf(error)}`);
    };
    try {
      const text = path.length === 0 ? packet : this.#write(JSON.stringify({ type: 'relay', path, packet }));
      const sending = /** @type {unknown} */ (this.endpoint?.send(next, text));
      if (sending instanceof Promise) sending.catch(fail);
    } catch (error) {
      fail(error);
    }
  }

  /** @param {unknown} text */
  receive(text) {
    let packets;
    try {
      const outer = this.#check(parsePacket(text));
      packets =
        outer.type === 'bundle' ? Array.from(outer.bodies, (body) => this.#check({ ...outer, ...body })) : [outer];
    } catch (error) {
      return this.#owner.report('malformed', `${this.#header.from} drops a malformed packet. ${messageOf(error)}`);
    }
    for (const packet of packets) {
      const { type, from } = packet;
      const reason = mismatch(this.#header, packet) || (this.#members.includes(from) ? '' : `${from} is not a member.`);
      if (type === 'refuse') this.#owner.onPacket(reason ? { ...packet, from: '' } : packet, 0);
      else if (reason) this.refuse(packet, reason);
      else if (type === 'relay') this.#transmit(packet.path, packet.packet);
      else if (type !== 'bundle') this.#owner.onPacket(packet, String(text).length / packets.length);
    }
  }

  /** Throws if it is malformed. @param {any} packet */
  #check(packet) {
    checkPacket(packet, this.#header.from, GROUP_FIELDS);
    const { type, routes = [], hashes = type === 'want' ? null : [], sentMs = 0, text = '' } = packet;
    /** @param {any} path */
    const isPath = (path) =>
      isListOf(path, (name) => typeof name === 'string') && path.length > 0 && new Set(path).size === path.length;
    const isValid =
      isListOf(routes, isPath) &&
      isListOf(hashes, (hash) => typeof hash === 'string') &&
      Number.isFinite(sentMs) &&
      typeof text === 'string' &&
      (type !== 'agree' || isMessage(packet.message)) &&
      (packet.farewell === undefined || isFarewell(packet.farewell)) &&
      (type !== 'bundle' || Array.isArray(packet.bodies)) &&
      (type !== 'relay' || (isPath(packet.path) && this.#members.includes(packet.path[0]))) &&
      (type !== 'presence' || Number.isSafeInteger(packet.serial));
    if (!isValid) throw new Error('It has an invalid field.');
    return packet;
  }

  /** @param {Packet} packet @param {string} reason */
  refuse({ type, from, boot }, reason) {
    if (type === 'hello') this.send(from, { type: 'refuse', about: boot, reason }, [from]);
    if (this.#strangers.has(boot)) return;
    if (this.#strangers.size >= STRANGERS_MAX) this.#strangers.clear();
    this.#strangers.add(boot);
    this.#owner.report('refused', `${this.#header.from} refuses a peer: ${reason}`);
  }
}
