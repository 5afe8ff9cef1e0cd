/**
 * Runs one node: turns packets, timers and requests into events, and performs the effects of each step. As in the
 * simulator, a step's timers start at once, and its outputs wait until its writes are durable. A failed write stops the
 * node.
 */

import { crc32 } from './crc32.js';
import { Admission } from './admission.js';
import { DELAY_MS_MAX, checkMethods, checkNumber, messageOf, requestOptionsOf } from './checks.js';
import { Clock } from './clock.js';
import { Connections } from './connections.js';
import { openDisk } from './disk.js';
import { Forwards } from './forwards.js';
import { Inbox } from './inbox.js';
import { listenersOf } from './listeners.js';
import { Outbox } from './outbox.js';
import { PACKET_FORMAT, hasMalformedBody, packetWriter, readPacket } from './packet.js';
import { PeerStores, lostStoreMessage } from './peer-stores.js';
import { plainRequest } from './request-text.js';
import { Requests, refuse } from './requests.js';
import { Retries } from './retries.js';
import { Timers } from './timers.js';
import { hasVerb, valuesOf } from './traits.js';
import { watchedStore } from './watched-store.js';

/** @import { Endpoint, NodeOptions, Problem, RequestOptions, RunningNode } from './types/runtime.js' */
/** @import { Answer, Effect, NodeEvent } from './types/step.js' */
/** @import { Greeting, Header, Traffic } from './packet.js' */
/** @import { LoadedProtocol, StepError, WasmNode } from './protocol.js' */
/** @import { Cause, Report } from './recorder.js' */
/** @import { Call } from './requests.js' */
/** @import { Output } from './step-output.js' */
/** @typedef {Omit<NodeOptions, 'protocol'>} Options */

/**
 * What a cluster changes about its nodes.
 * @typedef {object} Hosting
 * @property {boolean} [isInCluster] - the cluster introduces its nodes to each other, and watches their stores
 * @property {import('./protocol.js').Seat} [seat]
 * @property {(controls: Controls) => void} [onControls]
 * @property {boolean} [isStoreInstant] - a write ends within the turn of its steps
 * @property {() => void} [onReleased] - the outputs that waited for a write have left
 * @property {Clock} [clock]
 * @property {number} [startMs] - the time of its start on that clock, in place of the measured one
 * @property {number} [firstAttempt] - the number of the first dial from an empty store
 * @property {number} [roundTripMs] - the longest on the transport; it may change
 * @property {(packet: string) => void} [onFarewell] - gets the packet that tells a peer that this node has stopped
 * @property {(report: Report) => void} [onReport] - called for each step, before its write
 * @property {(id: string, cause: Cause) => void} [onLoss]
 */

/** What a cluster can do to a running node. @typedef {Pick<Runner, 'freeze' | 'thaw' | 'reconfigure' | 'operateTimer'>} Controls */

/** A step's effect, with the number that the runtime chose for it: a timer's duration, a dial's attempt or a message's serial. @typedef {{effect: Effect, chosen: number}} Decided */

/** Where an event comes from. @typedef {{call?: Call, packet?: Header & Traffic & {type: 'message'}, isForced?: boolean}} Source */
/** @typedef {Pick<Report, 'event' | 'atMs' | 'messageId' | 'isForced'>} Input */

const JOIN_MS = 500;
/** As in the simulator. */
const DIAL_TIMEOUT_MS = 1000;

/** @param {number} min @param {number} max - inclusive */
const between = (min, max) => min + Math.floor(Math.random() * (max - min + 1));

/**
 * @param {LoadedProtocol} protocol
 * @param {Options} options
 * @param {Hosting} [hosting]
 * @returns {Promise<RunningNode>}
 */
export async function openNode(protocol, options, hosting = {}) {
  checkMethods('transport', options.transport, ['open']);
  checkMethods('store', options.store, ['read', 'append', 'replace']);
  checkNumber('joinMs', options.joinMs ?? JOIN_MS, DELAY_MS_MAX);
  const runner = new Runner(protocol, options, hosting);
  try {
    await runner.start(protocol, options);
  } catch (error) {
    await runner.halt(null);
    throw error;
  }
  hosting.onControls?.(runner);
  return {
    name: options.name,
    request: (request, how) => runner.request(request, how),
    cells: () => runner.cells(),
    stop: () => runner.halt(null),
    stopped: runner.stopped,
  };
}

class Runner {
  #name;
  #program;
  #traits;
  #clock;
  #hosting;
  #listeners;
  #admission;
  #peerStores = new PeerStores({
    mayBeLost: (name) => this.#mayLoseStore(name),
    save: (ids) => this.#savePeerStores(ids),
  });
  /** @type {Header} */
  #header;
  #writePacket;
  #boot = Math.random().toString(36).slice(2).padEnd(1, '0');
  #inbox = new Inbox(
    () => this.#isFrozen || this.#outbox.isFull(),
    (error) => this.#fail(error),
  );
  #timers = new Timers((take) => this.#inbox.push(() => this.#fire(take())));
  #connections = new Connections((to, body) => this.#post(to, body), this.#timers);
  #requests = new Requests();
  #forwards;
  #retries = new Retries(() => this.#outbox.latest.obstacle());
  /** @type {Outbox} */
  #outbox;
  /** @type {Awaited<ReturnType<typeof openDisk>>['disk'] | undefined} */
  #disk;
  /** Set once the store is in use. @type {(() => Promise<void>) | undefined} */
  #closeStore;
  /** @type {Endpoint | undefined} */
  #endpoint;
  /** The peers to tell when it stops; null until it runs. @type {string[] | null} */
  #peers = null;
  #sentCount = 0;
  #isOverflowing = false;
  #isFrozen = false;
  #hasFailed = false;
  /** @type {{error: Error | null} | null} */
  #end = null;
  /** @type {(error: Error | null) => void} */
  #onStopped = () => {};
  /** @type {Promise<Error | null>} */
  stopped = new Promise((resolve) => {
    this.#onStopped = resolve;
  });

  /** @param {LoadedProtocol} protocol @param {Options} options @param {Hosting} hosting */
  constructor(protocol, options, hosting) {
    const { name, members, rules, params, contact } = options;
    // This reports an invalid setting before the node takes its name. `start` replaces it.
    const { node } = protocol.start({ name, members, rules, params, contact }, hosting.seat);
    if (node.traits.recoversFromPeers) {
      node.free();
      throw new Error(
        `${protocol.name} runs only in the simulator: its nodes keep their data in memory, and recover it from each other. ` +
          'In real time, a restart of a majority would lose confirmed writes.',
      );
    }
    this.#outbox = new Outbox(node, {
      write: (records, snapshot) => this.#write(records, snapshot),
      isInstant: hosting.isStoreInstant ?? false,
      onRoom: () => {
        hosting.onReleased?.();
        this.#inbox.resume();
      },
      onError: (error) => this.#fail(error),
    });
    this.#name = name;
    this.#traits = node.traits;
    this.#program = protocol.program;
    this.#forwards = new Forwards(this.#traits);
    this.#clock = hosting.clock ?? new Clock();
    this.#hosting = hosting;
    this.#listeners = listenersOf(options);
    const { version } = protocol;
    this.#header = {
      format: PACKET_FORMAT,
      protocol: protocol.name,
      version,
      members: members.join(' '),
      from: name,
      boot: this.#boot,
      ...(!hosting.isInCluster && { settingsSum: crc32(new TextEncoder().encode(node.settings())) }),
    };
    this.#writePacket = packetWriter(this.#header);
    this.#admission = new Admission(this.#header, {
      settings: node.settings(),
      stores: this.#peerStores,
      describeLoss: (peer) => lostStoreMessage(peer, this.#traits.membersColumn !== null),
      // A program that names the contact decides itself whom its node joins.
      meet: (peer) => contact !== undefined || this.#meet(peer),
      post: (to, body) => this.#post(to, body),
      report: (kind, message) => this.#report(kind, message),
      halt: (error) => void this.halt(error),
    });
    this.#admission.setAdded(hosting.seat?.added ?? []);
    hosting.onFarewell?.(this.#writePacket({ type: 'gone' }));
  }

  /** @param {LoadedProtocol} protocol @param {Options} options */
  async start(protocol, options) {
    const { name, rules, params, transport, joinMs = JOIN_MS, contact: wanted } = options;
    const members = [...options.members];
    const { onProblem } = this.#listeners;
    const store = this.#hosting.isInCluster ? options.store : watchedStore(options.store, name, onProblem);
    const endpoint = await transport.open(name, (packet) => this.#receive(packet));
    checkMethods('result of open()', endpoint, ['send', 'close']);
    this.#endpoint = endpoint;
    const found = await this.#admission.join(joinMs);
    this.#throwIfEnded();
    const owner = { protocol: protocol.name, name, members, added: this.#hosting.seat?.added ?? [] };
    // A loss may go unnoticed. Only a new cluster has had none, and a recording has no generations.
    const isNew = this.#hosting.startMs !== undefined || this.#hosting.onReport !== undefined;
    const mayBeLost = () => !isNew && this.#traits.numbersRequests;
    // A node that has lost its store must not repeat the numbers of its last connections.
    const opening = openDisk(store, owner, this.#hosting.firstAttempt ?? between(0, 0xffff), mayBeLost);
    this.#closeStore = () => Promise.allSettled([opening]).then(() => store.close?.());
    const stored = await opening;
    this.#throwIfEnded();
    this.#disk = stored.disk;
    if ([...this.#admission.expectedStores].some((id) => id !== stored.id))
      throw new Error(lostStoreMessage(name, this.#traits.membersColumn !== null));
    this.#peerStores.restore(stored.peerStores);
    this.#requests.restore(stored.unanswered);
    this.#announce({ store: stored.id ?? '' });
    const nowMs = this.#hosting.startMs ?? this.#clock.nowMs();
    const contact = wanted === undefined ? found : wanted;
    const { node } = protocol.start(
      { name, members, rules, params, contact, disk: stored.records, diskGeneration: stored.generation, nowMs },
      this.#hosting.seat,
      { hasChecksums: Boolean(this.#hosting.onReport), hasNotes: Boolean(options.onStep), isInPlace: true },
    );
    this.#commit(node, node.output(), { event: null, atMs: nowMs });
    await this.#outbox.flushed();
    if (this.#end) throw await this.stopped;
    this.#peers = members.filter((member) => member !== name);
    this.#peerStores.forgetRemoved();
    if (!this.#hosting.isInCluster) this.#admission.keepGreeting(this.#peers);
    // A cluster's nodes have not greeted each other, and a lost store has to show before its node takes part.
    else if (stored.id === undefined && !isNew) this.#admission.greet(this.#peers);
    this.#inbox.open();
  }

  /** @param {string} peer */
  #mayLoseStore(peer) {
    const { membersColumn } = this.#traits;
    if (membersColumn === null || this.#peers === null) return false;
    const members = valuesOf(this.cells(), membersColumn);
    // A node that is no member yet knows of none.
    return members.length > 0 && !members.includes(peer);
  }

  /** @param {Record<string, string>} ids */
  #savePeerStores(ids) {
    this.#disk?.setPeerStores(ids);
    // A recording has no writes without a step.
    if (!this.#hosting.onReport) this.#inbox.push(() => this.#outbox.addWrite());
  }

  /** Has the protocol join a peer, unless it knows it. @param {string} peer @returns {boolean} whether it does */
  #meet(peer) {
    const { peers } = this.#traits;
    if (!peers || valuesOf(this.cells(), peers.column).includes(peer)) return true;
    const request = `${peers.verb} ${peer}`;
    // A node that is joining is about to be introduced.
    if (!valuesOf(this.#outbox.latest.cells(), 'role').includes('joining'))
      this.#submit(request, request, DIAL_TIMEOUT_MS).catch((error) => this.#fail(error));
    return false;
  }

  /** Takes no step until `thaw`. Packets and timers wait. @param {boolean} awaitsWrites */
  async freeze(awaitsWrites) {
    this.#isFrozen = true;
    if (awaitsWrites) await this.#outbox.flushed();
  }

  thaw() {
    this.#isFrozen = false;
    this.#inbox.resume();
  }

  /** @param {import('./types/step.js').Settings} settings @param {readonly string[]} added */
  reconfigure(settings, added) {
    const change = (/** @type {WasmNode} */ node) => node.reconfigure({ ...settings, name: this.#name }, { added });
    const { node, output } = this.#outbox.take(change);
    for (const decided of this.#decide(output)) this.#updateTimer(decided);
    this.#outbox.add(node, null, () => {});
    this.#admission.setAdded(added);
    this.#disk?.setAdded(added);
  }

  /** @param {'force' | 'hold' | 'release'} verb @param {string} timer */
  operateTimer(verb, timer) {
    if (verb !== 'force') return this.#timers[verb](timer);
    this.#step({ type: 'timer', timer }, { isForced: true });
  }

  /** @param {Decided} decided */
  #updateTimer({ effect, chosen }) {
    if (effect.type === 'cancelTimer') this.#timers.cancel(effect.timer);
    if (effect.type === 'setTimer')
      this.#timers.set(effect.timer, chosen, () => ({ type: 'timer', timer: effect.timer }));
  }

  /** Adds fields to all further packets. @param {Partial<Header>} fields */
  #announce(fields) {
    this.#header = { ...this.#header, ...fields };
    this.#writePacket = packetWriter(this.#header);
  }

  #throwIfEnded() {
    if (this.#end) throw this.#end.error;
  }

  cells() {
    return this.#outbox.durable.cells();
  }

  /** @param {string} text @param {RequestOptions} [options] @returns {Promise<Answer>} */
  async request(text, options = {}) {
    const request = plainRequest(text, this.#traits);
    const { timeoutMs, waitForLeader } = requestOptionsOf(options);
    const canonical = this.#outbox.latest.canonical(request);
    const isRead = hasVerb(canonical, this.#traits.reads);
    return this.#retries.run((leftMs, ticket) => this.#submit(request, canonical, leftMs, ticket), {
      timeoutMs,
      waitForLeader,
      isRead,
    });
  }

  /** @param {string} request @param {string} canonical @param {number} timeoutMs @param {Call['ticket']} [ticket] */
  #submit(request, canonical, timeoutMs, ticket) {
    if (this.#end) return refuse(`${this.#name} has stopped`);
    if (this.#inbox.isFull()) return refuse(`${this.#name} is overloaded`);
    const handle = (/** @type {Call} */ call) => {
      if (call.ticket && this.#retries.yields(call.ticket))
        this.#requests.settle(call, { status: 'failed', text: 'it was still waiting behind an earlier request' });
      else if (this.#requests.admits(call)) this.#step({ type: 'request', request }, { call });
    };
    return this.#requests.add(canonical, timeoutMs, (call) => this.#inbox.pushRequest(() => handle(call)), ticket);
  }

  /** @param {Error | null} error */
  async halt(error) {
    if (this.#end) return void (await this.stopped);
    for (const peer of this.#peers ?? []) this.#post(peer, { type: 'gone' });
    this.#end = { error };
    this.#admission.close();
    this.#inbox.close();
    this.#outbox.close();
    this.#timers.cancelAll();
    this.#retries.close();
    this.#requests.abandon(`${this.#name} has stopped`);
    if (error && this.#peers) this.#report('stopped', `${this.#name} has stopped. ${error.message}`);
    // The name stays taken until a write in progress has ended.
    await this.#outbox.flushed();
    await this.#closeStore?.().catch((thrown) => {
      this.#report('stopped', `${this.#name} could not close its store: ${messageOf(thrown)}`);
    });
    try {
      await this.#endpoint?.close();
    } catch (thrown) {
      this.#report('transport', `${this.#name} could not close its transport: ${messageOf(thrown)}`);
    }
    this.#onStopped(error);
  }

  /** @param {unknown} error */
  #fail(error) {
    void this.halt(error instanceof Error ? error : new Error(messageOf(error)));
  }

  /** @param {Problem['kind']} kind @param {string} message */
  #report(kind, message) {
    this.#listeners.onProblem({ name: this.#name, kind, message });
  }

  /** @param {string} to @param {Greeting | Traffic} body */
  #post(to, body) {
    if (this.#end) return;
    const fail = (/** @type {unknown} */ error) => {
      // A member that never starts is greeted without end.
      if (body.type === 'hello' && body.isRunning) return;
      this.#report('transport', `${this.#name} could not send a packet to ${to}: ${messageOf(error)}`);
    };
    try {
      const sending = /** @type {unknown} */ (this.#endpoint?.send(to, this.#writePacket(body)));
      if (sending instanceof Promise) sending.catch(fail);
    } catch (error) {
      fail(error);
    }
  }

  /** @param {string} text */
  #receive(text) {
    if (this.#end) return;
    let packet;
    try {
      packet = readPacket(text, this.#name);
    } catch (error) {
      return this.#report('malformed', `${this.#name} drops a malformed packet. ${messageOf(error)}`);
    }
    if (!this.#admission.admits(packet)) return;
    const isFull = this.#inbox.isFull();
    if (isFull && !this.#isOverflowing) this.#report('overflow', `${this.#name} drops packets: its queue is full.`);
    this.#isOverflowing = isFull;
    if (!isFull) this.#inbox.push(() => this.#handle(packet), text.length);
    else if (packet.type === 'message') this.#hosting.onLoss?.(packet.id, 'full');
  }

  /** @param {Header & Traffic} packet */
  #handle(packet) {
    // It may have arrived before this node knew what its store says of the sender.
    if (!this.#admission.hasStore(packet)) return;
    if (packet.type !== 'message') {
      for (const event of this.#connections.receive(packet)) this.#step(event);
      return;
    }
    const event = this.#connections.receiveMessage(packet);
    if (!event) return this.#hosting.onLoss?.(packet.id, 'closed');
    this.#step(event, { packet });
  }

  /** @param {NodeEvent | null} event */
  #fire(event) {
    if (!event) return;
    if (event.type === 'timer') {
      const extraMs = this.#forwards.extraMs(event.timer, () => valuesOf(this.#outbox.latest.cells(), 'leader')[0]);
      if (extraMs > 0) return this.#timers.set(event.timer, extraMs, () => event);
    }
    this.#step(event);
  }

  /** @param {NodeEvent} event @param {Source} [source] */
  #step(event, source = {}) {
    if (this.#end || this.#hasFailed) return;
    const { call, packet, isForced } = source;
    const atMs = this.#clock.nowMs();
    event.nowMs = atMs;
    const input = { event, atMs, messageId: packet?.id, isForced };
    const forced = isForced && event.type === 'timer' ? event.timer : null;
    const advance = (/** @type {WasmNode} */ node) =>
      forced === null ? node.advance(event, call?.id) : node.force(forced, atMs);
    let taken;
    try {
      taken = this.#outbox.take(advance, Boolean(call && this.#program.plugin));
    } catch (error) {
      return this.#handleStepError(/** @type {StepError} */ (error), source, input);
    }
    // A plug-in may turn out to lose the id only in the step. The step is then undone if the request has to wait.
    if (call && this.#program.plugin && !taken.output.requestId && !this.#requests.admits(call, true))
      return taken.node.free();
    if (forced !== null) this.#timers.cancel(forced);
    this.#commit(taken.node, taken.output, input, call);
  }

  /**
   * A request is refused, and an invalid message dropped. Any other failure stops the node, as in the simulator.
   * @param {StepError} error
   * @param {Source} source
   * @param {Input} input
   */
  #handleStepError(error, { call, packet }, input) {
    const { kind, message, output } = error;
    if (kind === 'panic') return this.#fail(error);
    if (packet && (!kind || (!this.#program.sockets && hasMalformedBody(packet.message)))) {
      this.#hosting.onLoss?.(packet.id, 'dropped');
      return this.#report('malformed', `${this.#name} drops a message from ${packet.from}. ${message}`);
    }
    if (kind === 'plugin') this.#report(kind, message);
    if (call) return this.#requests.settle(call, kind === 'limit' ? { status: 'failed', text: message } : error);
    if (!output) throw error;
    if (kind === 'plugin') this.#record(input, output, this.#decide(output), false);
    this.#hasFailed = true;
    // The earlier steps still count.
    this.#outbox.add(this.#outbox.latest, null, () => this.#fail(error));
  }

  /**
   * Starts a step's timers, and passes the rest of it to the outbox.
   * @param {WasmNode} next
   * @param {Output} output
   * @param {Input} input
   * @param {Call} [call]
   */
  #commit(next, output, input, call) {
    const { event } = input;
    const { effects } = output;
    const decided = this.#decide(output);
    const answers = this.#requests.pair(output, call);
    // The store lists a plug-in's unanswered requests. One that is answered in its own step does not change that list.
    const changesUnanswered = call ? answers.length !== 1 || answers[0]?.[0] !== call : answers.length > 0;
    const hasWrite =
      effects.some(({ type }) => type === 'save' || type === 'connect') ||
      Boolean(this.#program.plugin && changesUnanswered);
    this.#record(input, output, decided, hasWrite);
    const records = [];
    for (const one of decided) {
      if (one.effect.type === 'save') records.push(one.effect.record);
      this.#updateTimer(one);
    }
    this.#forwards.watch(effects, call);
    const refused = answers.filter(([, { status }]) => status === 'failed');
    const obstacle = refused.length > 0 ? next.obstacle() : null;
    for (const [{ ticket }] of refused) if (ticket) this.#retries.noteRefusal(ticket, obstacle);
    const { onStep } = this.#listeners;
    const step = onStep && { name: this.#name, event, effects, cells: next.cells() };
    this.#outbox.add(next, hasWrite ? records : null, () => {
      if (event?.type === 'connected' && event.connection.dialler !== this.#name)
        this.#post(event.peer, { type: 'accept', connection: event.connection });
      for (const one of decided) if (!this.#end) this.#output(one);
      for (const [answered, answer] of answers) this.#requests.settle(answered, answer);
      if (step && !this.#end) onStep(step);
    });
  }

  /** @param {string[]} records @param {() => string[]} snapshot */
  async #write(records, snapshot) {
    try {
      await this.#disk?.write(records, snapshot, this.#program.plugin ? this.#requests.unanswered() : []);
    } catch (error) {
      throw new Error(`A write to the store of ${this.#name} failed: ${messageOf(error)}`, { cause: error });
    }
    if (this.#header.store || !this.#disk) return;
    this.#announce({ store: this.#disk.id });
    // Two followers might otherwise never hear from each other again.
    if (!this.#hosting.onReport) this.#admission.greet(this.#peers ?? []);
  }

  /** @param {Effect} effect */
  #choose(effect) {
    if (effect.type === 'setTimer') return between(effect.minMs, effect.maxMs);
    if (effect.type === 'connect') return this.#disk?.nextAttempt(effect.peer) ?? 0;
    if (effect.type === 'send') this.#sentCount += 1;
    return this.#sentCount;
  }

  /** @param {Output} output @returns {Decided[]} */
  #decide({ effects }) {
    return effects.map((effect) => ({ effect, chosen: this.#choose(effect) }));
  }

  /** @param {Input} input @param {Output} output @param {Decided[]} decided @param {boolean} hasWrite */
  #record(input, { checksum, timerIndex }, decided, hasWrite) {
    if (!this.#hosting.onReport) return;
    const sent = [];
    const drawnMs = [];
    for (const { effect, chosen } of decided) {
      if (effect.type === 'send') sent.push({ id: `${this.#boot}.${chosen}`, to: effect.to });
      if (effect.type === 'setTimer' && effect.minMs < effect.maxMs) drawnMs.push(chosen);
    }
    this.#hosting.onReport({ ...input, sent, drawnMs, checksum, timerIndex, hasWrite });
  }

  /** @param {Decided} decided */
  #output({ effect, chosen }) {
    switch (effect.type) {
      case 'send': {
        const { to, message, connection } = effect;
        const id = `${this.#boot}.${chosen}`;
        if (connection && !this.#connections.isOpen(to, connection)) return this.#hosting.onLoss?.(id, 'closed');
        return this.#post(to, { type: 'message', id, message, connection });
      }
      case 'connect': {
        const timeoutMs = DIAL_TIMEOUT_MS + (this.#hosting.roundTripMs ?? 0);
        return this.#connections.dial(effect.peer, { dialler: this.#name, attempt: chosen }, timeoutMs);
      }
      case 'disconnect':
        return this.#connections.close(effect.peer, effect.connection);
    }
  }
}
