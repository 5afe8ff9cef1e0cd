/**
 * One peer under one name. It first collects the values of its stores and of all peers that answer, and only then takes
 * part in the agreement. So the group does not wait for a newcomer that is about to become host.
 */

import { checkMethods, messageOf } from '../checks.js';
import { PACKET_FORMAT } from '../packet.js';
import { Agreement } from './agreement.js';
import { nameOf } from './choice.js';
import { Copies } from './copies.js';
import { Copy, uncovered } from './copy.js';
import { Journal } from './journal.js';
import { parseValue } from './json.js';
import { BUSY_CHARS, Links } from './links.js';
import { Presence } from './presence.js';
import { randomWord } from './random.js';
import { recordsOf } from './records.js';
import { Tie } from './tie.js';
import { Wire } from './wire.js';

/** @import { Group, Problem, Transport } from '../types/runtime.js' */
/** @import { Past } from './agreement.js' */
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
 * @property {import('./site.js').Site} [site] - of a tab
 * @property {import('./devices.js').Device} [device]
 */
/** `host` is null while nobody decides the peer's changes. @typedef {{name: string, host: string | null, peers: string[], presence: [string, string][], status: Group['status']}} Members */
/**
 * What all of a group's successive peers share.
 * @typedef {object} Context
 * @property {string} id
 * @property {string} protocol - packets and stores have it, so those of another group are refused
 * @property {string} version - the lab's
 * @property {import('./copy.js').Mode} mode
 * @property {import('./pulse.js').Pulse} pulse
 * @property {number} timeoutMs
 * @property {number} heartbeatMs - between the greetings of the host
 * @property {boolean} joinOnly
 * @property {(members: Members) => void} onMembers
 * @property {(update: import('./ledger.js').Update) => void} onUpdate
 * @property {(problem: Problem) => void} onProblem
 */

/** A peer that answers greetings is asked for its copy this often. */
const ASKS_MAX = 20;
/**
 * A peer gives up on joining after this many timeouts, and at least a minute, in which no values were arriving. This is
 * real time, because pulses are rare on an overloaded machine. One long sleep counts only as `gapMsMax`.
 */
const JOINING = { timeouts: 15, minMs: 60_000, gapMsMax: 15_000 };

export class Peer {
  name;
  presence;
  /** @type {Agreement | undefined} */
  #agreement;
  /** @type {Journal | undefined} */
  #journal;
  /** @type {Past | undefined} */
  #past;
  /** @type {Tie | undefined} */
  #tie;
  #id;
  #seat;
  #context;
  #header;
  #wire;
  #links;
  #copies;
  #joiningMs = 0;
  #pulsedUnixMs = Date.now();
  /** Its latest host, and when it last had one. */
  #hostName = '';
  #hostedMs = -Infinity;
  /** The copies of the peers that it has asked while it starts. @type {Map<string, string>} */
  #collected = new Map();
  /** When each peer that it has no link with began to greet. @type {Map<string, number>} */
  #greetedMs = new Map();
  /** The peers that it has said goodbye to. @type {string[] | null} */
  #told = null;
  #refusal = '';
  #isListening = false;
  #hasJoined = false;
  #stopPulse = () => {};
  /** @type {Promise<unknown> | undefined} */
  #opening;
  /** @type {Error | undefined} */
  #end;
  /** @type {Promise<void> | undefined} */
  #stopping;

  /** @param {Seat} seat @param {Context} context */
  constructor(seat, context) {
    const { name, members } = seat;
    const { protocol, version, pulse, timeoutMs, heartbeatMs } = context;
    const boot = randomWord();
    this.name = name;
    this.#id = `${name} ${boot}`;
    this.#seat = seat;
    this.#context = context;
    this.#header = { format: PACKET_FORMAT, protocol, version, members: members.join(' '), from: name, boot };
    this.#wire = new Wire(this.#header, {
      pathTo: (to) => this.#links.pathTo(to),
      onPacket: (packet, chars) => this.#handle(packet, chars),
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
      grant: (id) => this.#tie?.grant(id),
      onReplaced: (peer) => this.#copies.abandon(peer),
    });
    seat.device?.attach(boot, this.#links);
    this.#copies = new Copies({
      pulse,
      timeoutMs: () => this.#links.timeoutMs(),
      snapshot: () => this.#text(),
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

  /** What it would store now; null until it has read its store. @returns {import('./records.js').Stored | null} */
  stored() {
    if (!this.#past) return null;
    const { term, copy } = this.#agreement ?? this.#past;
    return { ids: [this.#id, ...this.#past.formers], term, copy };
  }

  #text() {
    return this.stored()?.copy.toText() ?? '';
  }

  /**
   * @param {import('./records.js').Stored | null} inherited - from this page's previous peer
   * @param {boolean} isReturning - whether one of this page's peers has joined before
   */
  async join(inherited, isReturning) {
    const { name, members, transport, storage, site } = this.#seat;
    const { id, pulse, joinOnly } = this.#context;
    const links = this.#links;
    const endpoint = await transport.open(name, (text) => this.#isListening && this.#wire.receive(text));
    checkMethods('result of open()', endpoint, ['send', 'close']);
    if (this.#end) endpoint.close();
    else this.#wire.endpoint = endpoint;
    await site?.enter(this.#id);
    this.#throwIfEnded();
    const opening = storage.open(this.#id, inherited);
    this.#opening = opening;
    const { disk, past } = await opening;
    this.#past = past;
    this.#throwIfEnded();
    this.#isListening = true;
    this.#stopPulse = pulse.listen(() => this.#onPulse());
    for (const member of members) links.greet(member);
    const hasValues = past.copy.era !== '';
    await this.#collect({ hasValues, isReturning });
    const mayBeAlone = !joinOnly || isReturning || hasValues;
    // The founder may be starting at the same moment.
    if (!mayBeAlone) await this.#waitFor(() => links.names().length === 0 || links.running().length > 0);
    this.#throwIfEnded();
    if (this.#refusal && links.names().length === 0) throw new Error(this.#refusal);
    const noPeer = () =>
      new Error(`No peer of the group “${id}” is running. Try again when one is. A new group needs “joinOnly: false”.`);
    if (!mayBeAlone && links.running().length === 0) throw noPeer();

    const agreement = this.#startAgreement(disk, past);
    const isSettled = () => agreement.isMember() || agreement.isBlocked();
    while (!this.#end && !isSettled()) await pulse.next();
    this.#throwIfEnded();
    if (agreement.host() === null) {
      if (!mayBeAlone && agreement.copy.era === '' && links.running().length === 0) throw noPeer();
      this.#showUnconfirmed(agreement);
    }
    this.#collected.clear();
    this.#hasJoined = true;
    this.#showMembers();
  }

  #throwIfEnded() {
    if (this.#end) throw this.#end;
  }

  /** @param {import('./journal.js').Disk | null} disk @param {Past} past */
  #startAgreement(disk, past) {
    const { site = null, device } = this.#seat;
    const { mode, joinOnly, pulse, onUpdate, onProblem } = this.#context;
    const links = this.#links;
    this.#journal = new Journal({
      disk,
      snapshot: () => recordsOf(/** @type {import('./records.js').Stored} */ (this.stored())),
      onError: (cause) =>
        this.#fail(new Error(`A write to the store of ${this.name} failed: ${messageOf(cause)}`, { cause })),
    });
    const agreement = new Agreement(past, {
      id: this.#id,
      peers: () => [this.#id, ...links.running().map((name) => `${name} ${links.get(name)?.boot}`)].sort(),
      send: (to, message, text) => this.#sendInOrder(nameOf(to), { type: 'agree', message, ...(text && { text }) }),
      journal: this.#journal,
      nowMs: () => pulse.nowMs,
      timeoutMs: () => links.timeoutMs(),
      isBusy: (id) => links.isBusy(nameOf(id)) || this.#copies.isFetching(nameOf(id)),
      expectsMore: () => links.names().length > links.running().length || this.#awaitsAnswer(),
      // A store of format 3 or earlier has values, but no members to wait for.
      mayFound: !joinOnly || (past.copy.era !== '' && !past.copy.view),
      hasFoundAll: () => device?.hasFoundAll() ?? true,
      mode,
      site,
      onUpdate,
      onDiscarded: (key, json) => {
        const message = `A merge has discarded a value of “${key}”, which another peer had changed meanwhile.`;
        // The program may answer with a change, which must not begin in the middle of a step.
        queueMicrotask(() => onProblem({ name: this.name, kind: 'discarded', message, key, value: parseValue(json) }));
      },
      onChange: () => queueMicrotask(() => this.#handleChange()),
    });
    this.#agreement = agreement;
    if (device)
      this.#tie = new Tie({
        pair: () => [agreement.pair()].find((roll) => roll?.id !== agreement.wonTie),
        register: (rollId) => device.registerTie(rollId),
        roundTripMs: () => links.roundTripMs(),
        onWon: (rollId) => agreement.winTie(rollId),
      });
    links.isRunning = true;
    for (const peer of links.names()) links.greet(peer);
    agreement.review();
    return agreement;
  }

  /** Without a host, it shows the latest values that it has seen. @param {Agreement} agreement */
  #showUnconfirmed(agreement) {
    const collected = [...this.#collected.values()].flatMap((text) => this.#parse(text));
    const [first = agreement.copy, ...others] = uncovered([...agreement.copies(), ...collected]);
    const shown = Copy.parse(first.toText());
    for (const other of others) shown.merge(other);
    this.#context.onUpdate({ all: shown.pairs() });
  }

  /** @param {string} text */
  #parse(text) {
    try {
      return [Copy.parse(text)];
    } catch (error) {
      this.#report('malformed', `${this.name} drops a malformed copy. ${messageOf(error)}`);
      return [];
    }
  }

  /** @param {Parameters<Seat['expectsMore']>[2]} past */
  async #collect(past) {
    const { pulse } = this.#context;
    const startMs = pulse.nowMs;
    /** @type {Map<string, {count: number, dueMs: number}>} */
    const asks = new Map();
    for (; ; await pulse.next()) {
      const expectsMore = await this.#seat.expectsMore(this.#links, pulse.nowMs - startMs, past);
      this.#throwIfEnded();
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

  /** Waits for two timeouts at most. @param {() => boolean} isReady */
  async #waitFor(isReady) {
    const { pulse } = this.#context;
    const startMs = pulse.nowMs;
    while (!this.#end && !isReady() && pulse.nowMs - startMs < 2 * this.#links.timeoutMs()) await pulse.next();
  }

  /** A key's latest version, which need not be confirmed yet. @param {string} key */
  heldValue(key) {
    return this.#agreement?.copy.values.get(key);
  }

  /** @type {Agreement['request']} */
  async request(change) {
    if (this.#end || !this.#agreement) return 'failed';
    const outcome = this.#agreement.request(change);
    if (this.#told) this.#sendLastRequest(this.#told);
    return outcome;
  }

  /** Resolves once it has a host, or has stopped. */
  async takeOver() {
    this.#agreement?.takeOver();
    while (!this.#end && this.#agreement?.host() === null) await this.#context.pulse.next();
  }

  /** Says goodbye. @param {boolean} isClosing - the page cannot wait for its changes, so the others get them */
  farewell(isClosing) {
    const names = [...new Set([...this.#links.names(), ...this.#greetedMs.keys()])];
    // A closing page that is alone can still store a change.
    if (!this.#isListening || (isClosing && names.length === 0)) return;
    this.#isListening = false;
    this.#stopPulse();
    this.#tie?.close();
    const farewell = this.#agreement?.leave();
    for (const name of names) this.#wire.send(name, { type: 'gone', ...(farewell && { farewell }) });
    if (isClosing) this.#told = names;
    this.#sendLastRequest(this.#told ?? []);
  }

  /** @param {string[]} names */
  #sendLastRequest(names) {
    const message = names.length > 0 && this.#agreement?.lastRequest();
    if (message) for (const name of names) this.#wire.send(name, { type: 'agree', message });
    this.#wire.flush();
  }

  stop() {
    this.#end ??= new Error(`${this.name} has left the group.`);
    this.#stopping ??= this.#close();
    return this.#stopping;
  }

  async #close() {
    this.farewell(false);
    this.#agreement?.stop();
    this.#context.pulse.wake();
    await Promise.allSettled([this.#opening, this.#journal?.flushed()]);
    this.#seat.site?.close();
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

  #handleChange() {
    // Neither of two devices can go on alone before the other has answered it.
    for (const id of this.#tie?.lackingContact()?.members ?? []) if (id !== this.#id) this.#links.greet(nameOf(id));
    this.#showMembers();
    this.#context.pulse.wake();
  }

  #showMembers() {
    const agreement = this.#agreement;
    if (!agreement || this.#end || !this.#isListening) return;
    const { nowMs } = this.#context.pulse;
    const host = agreement.host();
    if (host !== null) {
      this.#hostName = nameOf(host);
      this.#hostedMs = nowMs;
    }
    if (agreement.isBlocked()) this.#hostedMs = -Infinity;
    if (!this.#hasJoined) return;
    const peers = [this.name, ...this.#links.running()].sort();
    // An election usually takes a moment, and is no news for the program.
    const isOnline = nowMs - this.#hostedMs <= this.#links.timeoutMs();
    const status = this.#seat.device?.server.isUp === false ? 'no-server' : 'online';
    this.#context.onMembers({
      name: this.name,
      host: isOnline && peers.includes(this.#hostName) ? this.#hostName : null,
      peers,
      presence: this.presence.of(peers),
      status: isOnline ? status : 'offline',
    });
  }

  /** @param {string} to @param {Ordered} body */
  #sendInOrder(to, body) {
    this.#wire.send(to, this.#copies.shorten(body));
  }

  #onPulse() {
    this.#links.onPulse();
    this.#copies.onPulse();
    this.presence.sendDue();
    this.#tie?.onPulse();
    this.#agreement?.onPulse();
    this.#showMembers();
    if (!this.#hasJoined) this.#limitJoining();
  }

  #limitJoining() {
    const gapMs = Math.min(Date.now() - this.#pulsedUnixMs, JOINING.gapMsMax);
    this.#pulsedUnixMs = Date.now();
    if (!this.#links.names().some((name) => this.#copies.isFetching(name))) this.#joiningMs += gapMs;
    if (this.#joiningMs > Math.max(JOINING.minMs, JOINING.timeouts * this.#context.timeoutMs))
      this.#fail(new Error(`${this.name} cannot join: the group does not settle. Try again later.`));
  }

  /** @param {Packet} packet @param {number} chars - its share of what has arrived */
  #handle(packet, chars) {
    const { from } = packet;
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
        return this.#sendInOrder(from, { type: 'copy', text: this.#text() });
      case 'want':
        return this.#copies.handleWant(from, packet.hashes);
      case 'piece':
        return this.#copies.handlePiece(packet.text);
      case 'gone':
        return this.#handleGone(packet);
      case 'copy':
        return this.#agreement ? undefined : this.#copies.receive(packet);
      case 'agree':
        this.#links.countData(from, chars);
        return this.#copies.receive(packet);
    }
  }

  /** A starting peer greets its own name too. Of two that start together, one keeps it. @param {Packet} packet */
  #handleNameClash(packet) {
    const { boot } = this.#header;
    if (packet.type === 'refuse' && packet.about === boot) {
      this.#refusal = `${this.name} was refused: ${packet.reason}`;
      if (packet.from === this.name) this.#fail(new Error(this.#refusal));
    } else if (packet.type === 'hello' && packet.boot !== boot && (this.#agreement || boot < packet.boot)) {
      this.#wire.refuse(packet, `The name ${this.name} is in use.`);
    }
  }

  /** @param {Packet & Greeting} packet */
  #handleGreeting(packet) {
    const { from, boot } = packet;
    const before = this.#links.running().map((name) => this.#links.get(name));
    if (packet.type === 'hello') this.#links.handleHello(packet);
    else if (this.#links.handleWelcome(packet)) this.#tie?.handleGrant(packet.pair, packet.sentMs);
    const link = this.#links.get(from);
    if (link?.boot === boot) {
      this.#greetedMs.delete(from);
      this.presence.repair(from, packet.presenceSeen);
      if (before.includes(link) === link.isRunning) return;
      this.#agreement?.review();
      this.#showMembers();
    } else if (!this.#greetedMs.has(from)) {
      this.#greetedMs.set(from, this.#context.pulse.nowMs);
      this.#links.greet(from);
    }
  }

  /** @param {Packet & {type: 'gone'}} packet */
  #handleGone({ from, boot, farewell }) {
    this.#greetedMs.delete(from);
    this.#copies.abandon(from);
    this.#links.forget(from, boot);
    if (farewell?.id === `${from} ${boot}`) this.#agreement?.hearFarewell(farewell);
    this.#agreement?.review();
    this.#showMembers();
  }

  /** @param {Packet & Ordered} packet */
  #deliver(packet) {
    const { from, boot, text = '' } = packet;
    if (packet.type === 'copy') return void this.#collected.set(from, text);
    try {
      this.#agreement?.receive(`${from} ${boot}`, packet.message, text);
    } catch (error) {
      this.#report('malformed', `${this.name} drops a message from ${from}. ${messageOf(error)}`);
    }
  }
}
