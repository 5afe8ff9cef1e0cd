/**
 * One peer under one name. It first collects the values of its stores and of all peers that answer, and only then starts
 * its node. So it is never empty, and the group does not wait for a newcomer that is about to become host.
 */

import { checkMethods, messageOf } from '../checks.js';
import { PACKET_FORMAT } from '../packet.js';
import { Copies } from './copies.js';
import { BUSY_CHARS, Links } from './links.js';
import { Presence } from './presence.js';
import { PULSE_MS } from './pulse.js';
import { Reach } from './reach.js';
import { Replica } from './replica.js';
import { Wire } from './wire.js';

/** @import { Group, Problem, Transport } from '../types/runtime.js' */
/** @import { Greeting, Ordered, Packet } from './wire.js' */

/**
 * A name in the group, and what comes with it.
 * @typedef {object} Seat
 * @property {string} name
 * @property {readonly string[]} members
 * @property {Transport} transport
 * @property {import('./storage.js').Storage} storage
 * @property {(links: Links, waitedMs: number, past: {hasValues: boolean, isReturning: boolean}) => boolean | Promise<boolean>} expectsMore -
 *   whether a starting peer should wait for further answers
 * @property {import('./devices.js').Device} [device]
 */
/** `host` is null while the peer is in no group. @typedef {{name: string, host: string | null, peers: string[], presence: [string, string][], status: Group['status']}} Members */
/**
 * What all of a group's successive peers share.
 * @typedef {object} Context
 * @property {string} id
 * @property {import('./program.js').Program} program
 * @property {import('./pulse.js').Pulse} pulse
 * @property {number} timeoutMs
 * @property {number} heartbeatMs - between the heartbeats of an idle link
 * @property {boolean} joinOnly
 * @property {Map<string, number>} known - a device's peers that have not said goodbye; see reach.js
 * @property {import('./conflicts.js').Conflicts} conflicts
 * @property {(members: Members) => void} onMembers
 * @property {(update: import('./replica.js').Update) => void} onUpdate
 * @property {(problem: Problem) => void} onProblem
 */

/** A peer that answers greetings is asked for its copy this often. */
const ASKS_MAX = 20;
/**
 * A peer gives up on joining after this many timeouts, and at least a minute, in which no values were arriving. This is
 * real time, because pulses are rare on an overloaded machine. One long sleep counts only as `gapMsMax`.
 */
const JOINING = { timeouts: 15, minMs: 60_000, gapMsMax: 15_000 };
/** How long a closing page's listeners may send changes after its goodbye. */
const LINGER_MS = 50;

export class Peer {
  name;
  presence;
  /** @type {Replica | undefined} */
  replica;
  /** The values while no node runs. */
  snapshot = '';
  #seat;
  #context;
  #header;
  #wire;
  #links;
  #copies;
  /** @type {Reach | undefined} */
  #reach;
  /** @type {Group['status']} */
  #status = 'online';
  #joiningMs = 0;
  #pulsedUnixMs = Date.now();
  /** The peers whose values it has collected. @type {Set<string>} */
  #collected = new Set();
  /** When each peer that it has no link with began to greet. @type {Map<string, number>} */
  #greetedMs = new Map();
  /** @type {Map<string, {boot: string, dueMs: number}>} */
  #lingering = new Map();
  /** The names whose owners have said goodbye or were replaced. @type {Set<string>} */
  #departed = new Set();
  #refusal = '';
  #isListening = false;
  #hasJoined = false;
  #stopPulse = () => {};
  /** @type {Promise<unknown> | undefined} */
  #reading;
  /** @type {Error | undefined} */
  #end;
  /** @type {Promise<void> | undefined} */
  #stopping;

  /** @param {Seat} seat @param {Context} context */
  constructor(seat, context) {
    const { name, members } = seat;
    const { program, pulse, timeoutMs, heartbeatMs, known } = context;
    const boot = Math.random().toString(36).slice(2).padEnd(1, '0');
    this.name = name;
    this.#seat = seat;
    this.#context = context;
    const { name: protocol, version } = program;
    this.#header = { format: PACKET_FORMAT, protocol, version, members: members.join(' '), from: name, boot };
    this.#wire = new Wire(this.#header, {
      pathTo: (to) => this.#links.pathTo(to),
      onPacket: (packet) => this.#handle(packet),
      report: this.#report,
    });
    this.#links = new Links({
      name,
      boot,
      members,
      timeoutMs,
      heartbeatMs,
      pulse,
      // A channel can open while the store is being read, and the answer to a greeting would then be dropped.
      send: (to, body, path) =>
        this.#isListening && this.#wire.send(to, { ...body, presenceSeen: this.presence.seenOf(to) }, path),
      onReplaced: (peer, oldBoot) => this.#handleGone(peer, oldBoot),
    });
    if (seat.device) {
      const onWake = () => this.replica?.handleWake();
      seat.device.attach(boot, this.#links);
      this.#reach = new Reach(seat.device, { links: this.#links, pulse, heartbeatMs, known, onWake });
    }
    this.#copies = new Copies({
      pulse,
      timeoutMs: () => this.#links.timeoutMs(),
      snapshot: () => this.replica?.snapshot() ?? this.snapshot,
      send: (to, body) => this.#wire.send(to, body),
      deliver: (packet) => this.#deliver(packet),
    });
    this.presence = new Presence({
      name,
      boot,
      links: this.#links,
      send: (to, body) => this.#wire.send(to, body),
      onChange: () => this.#showMembers(),
    });
  }

  /**
   * @param {string[]} inherited - the snapshot of this page's previous peer
   * @param {boolean} isReturning - whether one of this page's peers has joined before
   * @returns {Promise<boolean>} false if another has to try again
   */
  async join(inherited, isReturning) {
    const { name, members, transport, storage } = this.#seat;
    const { id, program, pulse, conflicts, joinOnly, onUpdate } = this.#context;
    const links = this.#links;
    const endpoint = await transport.open(name, (text) => this.#isListening && this.#wire.receive(text));
    checkMethods('result of open()', endpoint, ['send', 'close']);
    if (this.#end) endpoint.close();
    else this.#wire.endpoint = endpoint;
    const { disk, snapshots } = await this.#read(() => storage.open());
    this.snapshot = program.merge([...inherited, ...snapshots]);
    this.#isListening = true;
    this.#stopPulse = pulse.listen(() => this.#onPulse());
    for (const member of members) links.greet(member);
    const empty = program.merge([]);
    await this.#collect({ hasValues: this.snapshot !== empty, isReturning });
    const mayFound = () => !joinOnly || isReturning || this.snapshot !== empty;
    // The founder may be starting at the same moment.
    if (!mayFound()) await this.#waitFor(() => links.names().length === 0 || links.running().length > 0);
    if (this.#end) throw this.#end;
    if (this.#refusal && links.names().length === 0) throw new Error(this.#refusal);
    const [contact = null] = links.running();
    if (contact === null) {
      const more = await this.#read(() => storage.readAgain(this.#collected.size));
      if (more.length > 0) this.snapshot = program.merge([this.snapshot, ...more]);
      if (!mayFound()) throw new Error(`No peer of the group “${id}” is running. Try again when one is.`);
    }
    this.replica = new Replica(
      { snapshot: this.snapshot, contact, disk },
      {
        program,
        name,
        members,
        pulse,
        links,
        reach: this.#reach,
        conflicts,
        send: (to, body) => this.#sendInOrder(to, body),
        onUpdate,
        onMembers: () => this.#showMembers(),
        report: this.#report,
        onError: (error) => this.#fail(error),
      },
    );
    links.isRunning = true;
    for (const peer of links.names()) links.greet(peer);
    while (this.replica.host === null && !this.#end) await pulse.next();
    await this.#waitFor(() => this.#hasMet(links.names()) && !this.#awaitsAnswer());
    await this.#read(async () => this.replica?.flushed());
    if (await this.#hasMissedValues(contact)) return false;
    this.#hasJoined = true;
    this.#showMembers();
    return true;
  }

  /** A tab may have stored a change and left, after it sent its copy and before it met the node. @param {string | null} contact */
  async #hasMissedValues(contact) {
    const hasLeft = (/** @type {string} */ name) => this.#departed.has(name) || !this.#links.get(name);
    if (!(contact === null ? [...this.#collected, ...this.#departed] : [contact]).some(hasLeft)) return false;
    const stored = await this.#read(() => this.#seat.storage.readAgain(Infinity));
    const own = this.replica?.snapshot() ?? this.snapshot;
    return stored.length > 0 && this.#context.program.merge([own, ...stored]) !== own;
  }

  /** Uses the store, which `stop` then does not close meanwhile. @template T @param {() => Promise<T>} work */
  async #read(work) {
    if (this.#end) throw this.#end;
    const reading = work();
    this.#reading = reading;
    const result = await reading;
    if (this.#end) throw this.#end;
    return result;
  }

  /** @param {Parameters<Seat['expectsMore']>[2]} past */
  async #collect(past) {
    const { pulse } = this.#context;
    const startMs = pulse.nowMs;
    /** @type {Map<string, {count: number, dueMs: number}>} */
    const asks = new Map();
    for (; ; await pulse.next()) {
      const expectsMore = await this.#seat.expectsMore(this.#links, pulse.nowMs - startMs, past);
      if (this.#end) throw this.#end;
      const lacking = this.#links.names().filter((name) => !this.#collected.has(name));
      if (lacking.length === 0 && !expectsMore && !this.#awaitsAnswer()) return;
      for (const name of lacking) {
        const { count = 0, dueMs = 0 } = asks.get(name) ?? {};
        if (pulse.nowMs < dueMs || this.#copies.isFetching(name)) continue;
        if (count === ASKS_MAX) throw new Error(`${this.name} cannot join: the values of ${name} do not arrive.`);
        asks.set(name, { count: count + 1, dueMs: pulse.nowMs + this.#links.timeoutMs() / 2 });
        this.#wire.send(name, { type: 'askCopy' });
      }
    }
  }

  /** Whether a peer has lately begun to greet this one, and has not answered yet. */
  #awaitsAnswer() {
    const sinceMs = this.#context.pulse.nowMs - 2 * this.#links.timeoutMs();
    return [...this.#greetedMs.values()].some((greetedMs) => greetedMs > sinceMs);
  }

  /** @param {string[]} names */
  #hasMet(names) {
    return names.every((name) => this.replica?.peers.includes(name));
  }

  /** Waits for two timeouts at most. @param {() => boolean} isReady */
  async #waitFor(isReady) {
    const { pulse } = this.#context;
    const startMs = pulse.nowMs;
    while (!this.#end && !isReady() && pulse.nowMs - startMs < 2 * this.#links.timeoutMs()) await pulse.next();
  }

  /** Whether this is a device that must not decide an update now. */
  isCutOff() {
    this.#reach?.noticeWake();
    return !this.#end && (this.replica?.isCutOff() ?? false);
  }

  untilUnited() {
    return this.#waitFor(() => this.isUnited());
  }

  /** False if the peer has reason to think that it is on one side of a split, which is about to end. */
  isUnited() {
    const links = this.#links;
    /** @param {string} name */
    const isCurrent = (name) => (links.get(name)?.answeredMs ?? 0) > this.#context.pulse.stalledMs() + PULSE_MS;
    return !this.isCutOff() && this.#hasMet(links.running()) && links.running().every(isCurrent);
  }

  /** Says goodbye for a page that is closing. The peer can still send changes. */
  farewell(lingers = true) {
    if (!this.#isListening) return;
    this.#isListening = false;
    this.#stopPulse();
    for (const name of new Set([...this.#links.names(), ...this.#greetedMs.keys(), ...(this.replica?.peers ?? [])]))
      if (name !== this.name) this.#wire.send(name, { type: 'gone', lingers });
    this.#wire.flush();
  }

  stop() {
    this.#end ??= new Error(`${this.name} has left the group.`);
    this.#stopping ??= this.#close();
    return this.#stopping;
  }

  async #close() {
    this.farewell(false);
    this.#context.pulse.wake();
    if (this.replica) this.snapshot = await this.replica.stop();
    await Promise.allSettled([this.#reading]);
    // The name stays taken until the last write has ended.
    await this.#seat.storage.close().catch((error) => {
      this.#report('store', `${this.name} could not close its store: ${messageOf(error)}`);
    });
    try {
      await this.#wire.endpoint?.close();
    } catch (error) {
      this.#report('transport', `${this.name} could not close its transport: ${messageOf(error)}`);
    }
  }

  /** @param {Error} error */
  #fail(error) {
    if (this.#end) return;
    this.#end = error;
    void this.stop();
    if (this.#hasJoined) this.#report('stopped', `${this.name} has stopped. ${error.message}`);
  }

  /** @type {import('./wire.js').Report} */
  #report = (kind, message) => this.#context.onProblem({ name: this.name, kind, message });

  #showMembers() {
    if (!this.#hasJoined || !this.replica || this.#end) return;
    const { host, peers } = this.replica;
    this.#status = this.#reach?.status() ?? 'online';
    this.#context.onMembers({ name: this.name, host, peers, presence: this.presence.of(peers), status: this.#status });
  }

  /** @param {string} to @param {Ordered} body */
  #sendInOrder(to, body) {
    this.#wire.send(to, this.#copies.shorten(body));
  }

  #onPulse() {
    this.#reach?.noticeWake();
    for (const [name, { boot, dueMs }] of this.#lingering) if (performance.now() >= dueMs) this.#handleGone(name, boot);
    this.#links.onPulse();
    this.#copies.onPulse();
    this.presence.sendDue();
    for (const name of this.replica?.peers ?? []) if (!this.#departed.has(name)) this.#reach?.include(name);
    this.#reach?.onPulse(this.replica?.isUpdating() ?? false);
    this.replica?.onPulse();
    if (this.#reach && this.#reach.status() !== this.#status) this.#showMembers();
    if (!this.#hasJoined) this.#limitJoining();
  }

  #limitJoining() {
    const gapMs = Math.min(Date.now() - this.#pulsedUnixMs, JOINING.gapMsMax);
    this.#pulsedUnixMs = Date.now();
    if (!this.#links.names().some((name) => this.#copies.isFetching(name))) this.#joiningMs += gapMs;
    if (this.#joiningMs > Math.max(JOINING.minMs, JOINING.timeouts * this.#context.timeoutMs))
      this.#fail(new Error(`${this.name} cannot join: the group does not settle. Try again later.`));
  }

  /** @param {Packet} packet */
  #handle(packet) {
    const { from, boot } = packet;
    this.#reach?.noticeWake();
    if (packet.type === 'refuse' || from === this.name) return this.#handleNameClash(packet);
    if (!this.#hasJoined) this.#context.pulse.wake();
    if (this.#copies.isFetching(from)) this.#links.countData(from, BUSY_CHARS);
    this.presence.checkOwner(packet);
    switch (packet.type) {
      case 'hello':
      case 'welcome':
        return this.#handleGreeting(packet);
      case 'presence':
        return this.presence.receive(packet);
      case 'askCopy':
        return this.#sendInOrder(from, { type: 'copy', message: this.replica?.snapshot() ?? this.snapshot });
      case 'want':
        return this.#copies.handleWant(from, packet.hashes);
      case 'piece':
        return this.#copies.handlePiece(packet.text);
      case 'gone':
        if (!packet.lingers) return this.#handleGone(from, boot);
        return void this.#lingering.set(from, { boot, dueMs: performance.now() + LINGER_MS });
      default:
        if (packet.type === 'copy' && this.replica) return;
        // A former host would decide the proposals that were queued while it was away.
        if (packet.type === 'message' && this.#reach?.isStale(from)) return;
        if (packet.type === 'message') this.#links.countData(from, packet.message.length);
        return this.#copies.receive(packet);
    }
  }

  /** A starting peer greets its own name too. Of two that start together, one keeps it. @param {Packet} packet */
  #handleNameClash(packet) {
    const { boot } = this.#header;
    if (packet.type === 'refuse' && packet.about === boot) {
      this.#refusal = `${this.name} was refused: ${packet.reason}`;
      if (packet.from === this.name) this.#fail(new Error(this.#refusal));
    } else if (packet.type === 'hello' && packet.boot !== boot && (this.replica || boot < packet.boot)) {
      this.#wire.refuse(packet, `The name ${this.name} is in use.`);
    }
  }

  /** @param {Packet & Greeting} packet */
  #handleGreeting(packet) {
    const { from, boot } = packet;
    if (packet.type === 'hello') this.#links.handleHello(packet);
    else this.#links.handleWelcome(packet);
    const link = this.#links.get(from);
    if (link?.boot === boot) {
      this.#greetedMs.delete(from);
      this.#reach?.handleAnswer(from);
      this.presence.repair(from, packet.presenceSeen);
      if (link.isRunning) this.replica?.meet(from);
    } else if (!this.#greetedMs.has(from)) {
      this.#greetedMs.set(from, this.#context.pulse.nowMs);
      this.#links.greet(from);
    }
  }

  /** @param {string} from @param {string} boot */
  #handleGone(from, boot) {
    this.#departed.add(from);
    this.#lingering.delete(from);
    this.#greetedMs.delete(from);
    this.#copies.abandon(from);
    if ((this.#links.get(from)?.boot ?? boot) === boot) this.#reach?.handleGoodbye(from);
    this.#links.forget(from, boot);
    this.replica?.receive({ ...this.#header, from, boot, type: 'gone' });
  }

  /** @param {Packet & Ordered} packet */
  #deliver(packet) {
    if (packet.type !== 'copy') return this.replica?.receive(packet);
    if (this.replica) return;
    try {
      if (packet.message !== this.snapshot)
        this.snapshot = this.#context.program.merge([this.snapshot, packet.message]);
      this.#collected.add(packet.from);
    } catch (error) {
      this.#report('malformed', `${this.name} drops a copy from ${packet.from}. ${messageOf(error)}`);
    }
  }
}
