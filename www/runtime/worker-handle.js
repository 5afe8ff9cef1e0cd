/**
 * The hub's side of one node's worker, from its start to its termination. It connects the worker to the bus and the
 * store, and passes its reports to the recorder.
 *
 * The store is on this side because a worker can be terminated at any instruction. Here a write has either arrived or
 * not, so the recording has a step exactly if the store has its write.
 */

import { checkTexts, messageOf } from './checks.js';
import { SILENCE_MS_MAX, TICK_MS } from './clock.js';
import { REQUESTS_MAX, TOO_MANY, refuse } from './requests.js';

/** @import { Answer, Cells, Endpoint, Problem, RequestOptions, Settings, Step, Store } from './types/runtime.js' */
/** @import { Cause, Recorder, Report } from './recorder.js' */

/**
 * @typedef {{type: 'start', settings: Settings & {name: string, contact: string | null}, entries: string[],
 *   clock: import('./clock.js').Reading, isRecorded: boolean, startsAtZero: boolean, reportsSteps: boolean,
 *   isStoreInstant: boolean, seat: import('./protocol.js').Seat}} Start
 * @typedef {Start | {type: 'load'} | {type: 'cells'} | {type: 'freeze', awaitsWrites: boolean}
 *   | {type: 'reconfigure', settings: Settings, added: readonly string[]} | {type: 'timer', verb: TimerVerb, timer: string}
 *   | {type: 'request', request: string, options: RequestOptions, sentMs: number}} Call
 * @typedef {string | Call & {id: number} | {type: 'written', error?: string} | {type: 'round-trip', ms: number}
 *   | {type: 'thaw'}} ToWorker
 * @typedef {string | {type: 'result', id: number, value?: unknown, error?: string}
 *   | {type: 'write', method: 'append' | 'replace', entry: string, packet?: string} | {type: 'farewell', packet: string}
 *   | {type: 'report', report: Report} | {type: 'loss', id: string, cause: Cause}
 *   | {type: 'step', step: Step} | {type: 'problem', problem: Problem}} FromWorker
 */

/** @typedef {'force' | 'hold' | 'release'} TimerVerb */
/** How a node starts. `configured` is its initial membership, unless that is the cluster's first members. @typedef {{contact: string | null, configured?: readonly string[]}} Entrance */
/** @typedef {{postMessage: (message: ToWorker) => void, terminate: () => void}} NodeWorker */
/** @typedef {(onMessage: (message: FromWorker) => void, onFailure: (reason: string) => void) => NodeWorker} Spawn */

/**
 * What the nodes of a cluster share.
 * @typedef {ReturnType<typeof import('./listeners.js').listenersOf> & {spawn: Spawn,
 *   settings: Settings, added: readonly string[], bus: import('./bus.js').LocalBus, recorder: Recorder | null,
 *   clock: import('./clock.js').Clock}} Shared
 */

/**
 * An instant store has a write before the hub handles the node's next message. All outputs of a node pass through the
 * hub, so it need not wait for such a write.
 * @typedef {Store & {isInstant: boolean}} HostedStore
 */

export class WorkerHandle {
  /** @type {'starting' | 'up' | 'down'} */
  status = 'starting';
  isPaused = false;
  #name;
  #store;
  #shared;
  /** @type {NodeWorker | undefined} */
  #worker;
  /** @type {Endpoint | undefined} */
  #endpoint;
  /** What the store had before the start. @type {string[]} */
  #entries = [];
  /** @type {Entrance} */
  #entrance = { contact: null };
  /** Settles when a start that has begun is over. @type {Promise<unknown> | undefined} */
  #starting;
  #farewell = '';
  #failure = 'it was stopped';
  /** @type {Map<number, {leftMs: number, resolve: (value: unknown) => void, reject: (error: Error) => void}>} */
  #calls = new Map();
  #lastCall = 0;
  /** One for all calls, because setting a timer takes as long as a step. @type {ReturnType<typeof setInterval> | undefined} */
  #watchdog;
  /** Wakes each request that waits for the start. @type {Set<() => void>} */
  #early = new Set();
  /** The steps from the first whose write is not durable yet. A crash undoes them. @type {Report[]} */
  #unwritten = [];
  /** What the store is busy with: the end of the previous worker, a write, or this worker's end. */
  #pending;

  /** @param {string} name @param {HostedStore} store @param {Shared} shared @param {Promise<void>} [previous] - the end of the node's last worker */
  constructor(name, store, shared, previous) {
    this.#pending = previous ?? Promise.resolve();
    this.#name = name;
    this.#store = store;
    this.#shared = shared;
  }

  /** Reads the store and loads the worker, so that `start` is quick. @returns {Promise<boolean>} whether the store is empty */
  async prepare() {
    const reading = this.#pending.then(() => this.#store.read());
    // A read may take a lock, so the store must not be closed before it has ended.
    this.#pending = Promise.allSettled([reading]).then(() => {});
    this.#entries = checkTexts('result of read()', await reading);
    this.#requireAlive();
    const onMessage = (/** @type {FromWorker} */ message) => this.status !== 'down' && this.#onMessage(message);
    this.#worker = this.#shared.spawn(onMessage, (reason) => this.fail(reason));
    await this.#call({ type: 'load' });
    this.#requireAlive();
    return this.#entries.length === 0;
  }

  /** @param {Entrance} entrance */
  start(entrance, startsAtZero = false) {
    const starting = this.#start(entrance, startsAtZero);
    this.#starting = Promise.allSettled([starting]);
    return starting;
  }

  /** @param {Entrance} entrance @param {boolean} startsAtZero */
  async #start(entrance, startsAtZero) {
    this.#requireAlive();
    const { bus, clock, settings, added, recorder, onStep } = this.#shared;
    const { contact, configured } = entrance;
    this.#entrance = entrance;
    this.#endpoint = bus.open(this.#name, (packet) => {
      recorder?.move(packet, this.#name);
      this.#worker?.postMessage(packet);
    });
    this.updateRoundTrip();
    await this.#call({
      type: 'start',
      settings: { ...settings, name: this.#name, contact },
      seat: { added, configured },
      entries: this.#entries.splice(0),
      isStoreInstant: this.#store.isInstant,
      clock: clock.read(),
      isRecorded: recorder !== null,
      startsAtZero,
      reportsSteps: onStep !== undefined,
    });
    this.#requireAlive();
    this.status = 'up';
    for (const wake of this.#early) wake();
  }

  /** Resolves when the node takes no further step, and the recording has all that it has taken. */
  async freeze() {
    await this.#starting;
    const awaitsWrites = this.#shared.recorder !== null;
    if (this.status === 'up') await this.#call({ type: 'freeze', awaitsWrites });
    if (awaitsWrites) await this.#pending;
  }

  thaw() {
    if (this.status === 'up' && !this.isPaused) this.#worker?.postMessage({ type: 'thaw' });
  }

  /** Gives a running node the cluster's present names, rules and parameters. */
  async reconfigure() {
    const { settings, added } = this.#shared;
    if (this.status === 'up') await this.#call({ type: 'reconfigure', settings, added });
  }

  /** @param {TimerVerb} verb @param {string} timer */
  async operateTimer(verb, timer) {
    this.requireUp();
    await this.#call({ type: 'timer', verb, timer });
    this.requireUp();
  }

  requireUp() {
    if (this.status !== 'up') throw new Error(`${this.#name} is not running.`);
  }

  updateRoundTrip() {
    const { latencyMs, jitterMs } = this.#shared.bus.conditions;
    this.#worker?.postMessage({ type: 'round-trip', ms: 2 * (latencyMs + jitterMs) });
  }

  /** @param {string} request @param {Required<RequestOptions>} given @returns {Promise<Answer>} */
  async request(request, given) {
    if (this.#calls.size + this.#early.size >= REQUESTS_MAX) return refuse(TOO_MANY);
    const timeoutMs = this.status === 'starting' ? await this.#awaitStart(given.timeoutMs) : given.timeoutMs;
    if (this.status !== 'up') return refuse(`${this.#name} is down`);
    if (this.isPaused) return refuse(`${this.#name} is paused`);
    const options = { ...given, timeoutMs };
    const sentMs = this.#shared.clock.nowMs();
    const answer = /** @type {Answer | null} */ (
      await this.#call({ type: 'request', request, options, sentMs }, timeoutMs)
    );
    return answer ?? { status: 'unknown', text: `${this.#name} has stopped` };
  }

  /** @param {number} timeoutMs @returns {Promise<number>} what is left of it */
  #awaitStart(timeoutMs) {
    const endMs = performance.now() + timeoutMs;
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        this.#early.delete(wake);
        resolve(Math.max(0, Math.floor(endMs - performance.now())));
      };
      const timer = setTimeout(wake, timeoutMs);
      this.#early.add(wake);
    });
  }

  async cells() {
    return /** @type {Cells | null} */ (this.status === 'up' ? await this.#call({ type: 'cells' }) : null);
  }

  /** Terminates the worker at once, and resolves when its store is free. @param {'crash' | 'leave'} [verb] */
  terminate(verb = 'crash') {
    if (this.status === 'down') return this.#pending;
    this.status = 'down';
    for (const wake of this.#early) wake();
    this.#worker?.terminate();
    clearInterval(this.#watchdog);
    for (const id of this.#calls.keys()) this.#settle({ id, value: null });
    this.#pending = this.#pending.then(() => {
      this.#shared.recorder?.stop(this.#name, verb);
      // As an operating system closes the sockets of a process that has died.
      const peers = [...this.#shared.settings.members, ...this.#shared.added].filter((name) => name !== this.#name);
      if (this.#farewell) for (const peer of peers) this.#endpoint?.send(peer, this.#farewell);
      this.#endpoint?.close();
    });
    return this.#pending;
  }

  /** The handle of the node's next worker. */
  successor() {
    return new WorkerHandle(this.#name, this.#store, this.#shared, this.terminate());
  }

  #requireAlive() {
    if (this.status === 'down') throw new Error(`The worker of ${this.#name} did not start: ${this.#failure}.`);
  }

  /** @param {string} reason */
  fail(reason) {
    const wasUp = this.status === 'up';
    this.#failure = reason;
    void this.terminate();
    const message = `The worker of ${this.#name} has failed: ${reason}.`;
    if (wasUp) this.#shared.onProblem({ name: this.#name, kind: 'stopped', message });
  }

  /** @param {Call} call @returns {Promise<unknown>} null if the worker ends first */
  #call(call, takesMs = 0) {
    if (this.status === 'down') return Promise.resolve(null);
    this.#lastCall += 1;
    const id = this.#lastCall;
    this.#worker?.postMessage({ ...call, id });
    this.#watchdog ??= setInterval(() => this.#watchCalls(), TICK_MS);
    return new Promise((resolve, reject) => this.#calls.set(id, { leftMs: takesMs + SILENCE_MS_MAX, resolve, reject }));
  }

  /** A stall of any length counts as one tick, since nothing could answer in it. */
  #watchCalls() {
    for (const call of this.#calls.values()) {
      call.leftMs -= TICK_MS;
      if (call.leftMs < 0) return this.fail('it does not answer');
    }
  }

  /** @param {{id: number, value?: unknown, error?: string}} result */
  #settle({ id, value, error }) {
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    if (error === undefined) call?.resolve(value);
    else call?.reject(new Error(error));
  }

  /** @param {FromWorker} message @returns {void} */
  #onMessage(message) {
    const { recorder, onStep, onProblem } = this.#shared;
    if (typeof message === 'string') {
      const space = message.indexOf(' ');
      recorder?.move(message, null);
      return this.#endpoint?.send(message.slice(0, space), message.slice(space + 1));
    }
    switch (message.type) {
      case 'result':
        return this.#settle(message);
      case 'write': {
        const steps = this.#unwritten.length;
        // The store is called in a later turn, so that `terminate` sees this write even from within it.
        this.#pending = this.#pending.then(() => this.#write(message.method, message.entry, steps));
        if (message.packet) this.#onMessage(message.packet);
        return;
      }
      case 'report':
        if (message.report.hasWrite || this.#unwritten.length > 0) this.#unwritten.push(message.report);
        else this.#record(message.report);
        return;
      case 'loss':
        return recorder?.lose(message.id, message.cause);
      case 'farewell':
        this.#farewell = message.packet;
        return;
      case 'step':
        return onStep?.(message.step);
      case 'problem':
        if (message.problem.kind === 'stopped') void this.terminate();
        return onProblem(message.problem);
    }
  }

  /** @param {'append' | 'replace'} method @param {string} entry @param {number} steps - how many of the unwritten it has */
  async #write(method, entry, steps) {
    try {
      await this.#store[method](entry);
    } catch (error) {
      return this.#worker?.postMessage({ type: 'written', error: messageOf(error) });
    }
    let durable = steps;
    while (this.#unwritten[durable]?.hasWrite === false) durable += 1;
    for (const report of this.#unwritten.splice(0, durable)) this.#record(report);
    if (!this.#store.isInstant) this.#worker?.postMessage({ type: 'written' });
  }

  /** @param {Report} report */
  #record(report) {
    this.#shared.recorder?.step(this.#name, report, this.#entrance);
  }
}
