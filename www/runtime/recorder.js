/**
 * Writes what a cluster's nodes report as the lines of a recording, which `src/engine/scenario/recording.rs` reads.
 * Reports and packets pass through one thread, so their order there has every message sent before it is received.
 */

import { recordedRequest } from './request-text.js';

/** @typedef {'cut' | 'chance' | 'down' | 'closed' | 'full' | 'dropped'} Cause */

/**
 * One step of a node. `event` is null for its start.
 * @typedef {object} Report
 * @property {import('./types/step.js').NodeEvent | null} event
 * @property {string} [messageId]
 * @property {number} timerIndex
 * @property {boolean} [isForced] - the timer has fired before its time
 * @property {number} atMs
 * @property {number} checksum
 * @property {{id: string, to: string}[]} sent
 * @property {number[]} drawnMs
 * @property {boolean} hasWrite - the step has happened only once its write is durable
 */

/** `holder` is the node whose worker has the message, and null while it is on the bus. @typedef {{from: string, to: string, holder: string | null}} Flight */

/** The first line of a recording. @param {string} version - the lab's */
export const recordingHead = (version) => `> recording 5 ${version}`;

export class Recorder {
  isClosed = false;
  /** The nodes that start together, at time 0. */
  #members;
  /** The last start or stop of each node, which decides what a script can do to it. @type {Map<string, 'start' | 'crash' | 'leave'>} */
  #fates = new Map();
  #clock;
  #charsLeft;
  #output;
  /** The messages without a fate, oldest first. @type {Map<string, Flight>} */
  #flights = new Map();
  /** The first starts, by node. The simulator numbers nodes as they start, so these go first and in order. @type {Map<string, string>} */
  #spawns = new Map();
  /** The lines that wait for those. @type {string[]} */
  #early = [];

  /**
   * @param {readonly string[]} members
   * @param {import('./clock.js').Clock} clock
   * @param {number} charsMax
   * @param {{beforeLine: () => void, onLine: (line: string) => void, onFull: () => void}} output
   */
  constructor(members, clock, charsMax, output) {
    this.#clock = clock;
    this.#members = members;
    this.#charsLeft = charsMax;
    this.#output = output;
  }

  /** @param {string} name @param {Report} report @param {import('./worker-handle.js').Entrance} entrance */
  step(name, { event, messageId = '', timerIndex, isForced, atMs, checksum, sent, drawnMs }, entrance) {
    if (this.isClosed) return;
    const start = `> ${atMs} ${[checksum, ...drawnMs].join()}`;
    if (!event) this.#start(start, name, entrance);
    else if (event.type === 'message') this.#add(`${start} message ${this.#land(messageId)}`);
    else if (event.type === 'timer' && isForced) this.#add(`${start} force ${event.timer} at ${name}`);
    else if (event.type === 'timer') this.#add(`${start} timer ${name} ${timerIndex}`);
    else if (event.type === 'request') this.#add(`${start} request ${recordedRequest(event.request)} at ${name}`);
    else
      this.#add(`${start} ${event.type} ${event.peer} ${name} ${event.connection.dialler} ${event.connection.attempt}`);
    for (const { id, to } of sent) this.#flights.set(id, { from: name, to, holder: name });
  }

  /** @param {string} line - a fault or a repair, as in a script */
  action(line) {
    this.#add(`> ${this.#clock.nowMs()} - ${line}`);
  }

  /** @param {string} name @param {'crash' | 'leave'} verb */
  stop(name, verb) {
    // A worker can end before its first step, and a crashed node can still leave.
    const fate = this.#fates.get(name);
    if (fate === 'start' || (fate === 'crash' && verb === 'leave')) {
      this.#fates.set(name, verb);
      this.action(`${verb} ${name}`);
    }
    for (const [id, { to, holder }] of this.#flights)
      if (holder === name) this.lose(id, to === name ? 'down' : 'closed');
  }

  /** @param {string} name */
  hasSpawned(name) {
    return this.#fates.has(name);
  }

  /** @param {string} packet @param {Flight['holder']} holder */
  move(packet, holder) {
    const flight = this.#flights.get(this.idOf(packet));
    if (flight) flight.holder = holder;
  }

  /** @param {string} id @param {Cause} cause */
  lose(id, cause) {
    if (this.#flights.has(id)) this.action(`lost ${this.#land(id)} ${cause}`);
  }

  /** @param {string} packet @returns {string} empty unless it has a protocol's message */
  idOf(packet) {
    return /"type":"message","id":"([^"]+)"/.exec(packet)?.[1] ?? '';
  }

  /** Removes a message from those in flight, and names it by its link and its position there. @param {string} id */
  #land(id) {
    const { from, to } = this.#flights.get(id) ?? {};
    let index = 0;
    for (const [other, flight] of this.#flights) {
      if (other === id) break;
      if (flight.from === from && flight.to === to) index += 1;
    }
    this.#flights.delete(id);
    return `${from} ${to} ${index}`;
  }

  /** @param {string} lead - the line's time and result @param {string} name @param {import('./worker-handle.js').Entrance} entrance */
  #start(lead, name, { contact, configured }) {
    const through = contact === null ? '' : ` through ${contact}`;
    const isNew = !this.#fates.has(name);
    this.#fates.set(name, 'start');
    if (!isNew) return this.#add(`${lead} restart ${name}${through}`);
    const line = `${lead} spawn ${name}${through}${configured ? ` | ${configured.join(' ')}` : ''}`;
    if (!this.#members.includes(name)) return this.#add(line);
    this.#spawns.set(name, line);
    if (this.#spawns.size < this.#members.length) return;
    for (const member of this.#members) this.#add(this.#spawns.get(member) ?? '');
    for (const early of this.#early.splice(0)) this.#add(early);
  }

  /** @param {string} line */
  #add(line) {
    this.#output.beforeLine();
    if (this.isClosed) return;
    if (this.#spawns.size < this.#members.length) {
      this.#early.push(line);
    } else if (line.length < this.#charsLeft) {
      this.#charsLeft -= line.length + 1;
      this.#output.onLine(line);
    } else {
      this.isClosed = true;
      this.#output.onFull();
    }
  }
}
