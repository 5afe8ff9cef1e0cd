/**
 * The worker at the centre of a cluster. It has the bus, the built-in stores and the recorder, so no node waits for the
 * page, unless its store is the program's own. cluster.js is the page's side.
 *
 * All packets pass through here, which gives a recording its order. Where it can, the hub starts the nodes' workers
 * itself: a `MessageChannel` is slower in Chromium, and in WebKit it waits for the page. Elsewhere the page starts them,
 * each with a port to the hub.
 */

import { LocalBus } from './bus.js';
import { Clock, watchStalls } from './clock.js';
import { Members } from './members.js';
import { Recorder } from './recorder.js';
import { Remote } from './remote.js';
import { startWorker } from './start-worker.js';
import { indexedDbStore, memoryStore } from './stores.js';
import { watchedStore } from './watched-store.js';

/** @import { BusConditions, Endpoint, Problem, RequestOptions, Settings, Step, Store } from './types/runtime.js' */
/** @import { Placement } from './stores.js' */
/** @import { Entrance, HostedStore, Shared, TimerVerb } from './worker-handle.js' */

/**
 * @typedef {object} Plan
 * @property {Settings} settings
 * @property {readonly string[]} added
 * @property {(Entrance & {name: string})[]} starts - the first nodes, which start together
 * @property {readonly string[]} left - those of them that stay down
 * @property {BusConditions} conditions
 * @property {[name: string, placement: Placement][]} stores
 * @property {number | null} charsMax - of the recording; null for none
 * @property {import('./protocol.js').Program | null} program - if the hub is to start the nodes' workers
 * @property {boolean} reportsSteps
 */

/**
 * What the hub calls in the page.
 * @typedef {object} Page
 * @property {(id: number, port: MessagePort) => Promise<void>} runWorker - until it is terminated; rejects if it fails
 * @property {(id: number) => void} terminateWorker
 * @property {(name: string) => Promise<string[]>} read
 * @property {(name: string, method: 'append' | 'replace', entry: string) => Promise<void>} write
 * @property {(name: string, packet: string) => void} onPacket - for an endpoint that the page has opened
 * @property {(line: string) => void} onLine - of the recording
 * @property {(step: Step) => void} onStep
 * @property {(problem: Problem) => void} onProblem
 */

export class Hub {
  #bus = new LocalBus({});
  /** @type {Remote<Page>} */
  #page;
  /** @type {Shared} */
  #shared = {
    spawn: (onMessage, onFailure) => this.#spawn(onMessage, onFailure),
    settings: { members: [] },
    added: [],
    bus: this.#bus,
    recorder: null,
    clock: new Clock(),
    onStep: undefined,
    onProblem: (problem) => this.#page.notify('onProblem', problem),
  };
  #members = new Members(this.#shared);
  /** The endpoints that the page has opened. @type {Map<string, Endpoint>} */
  #endpoints = new Map();
  #workerCount = 0;

  /** @param {MessagePort} page */
  constructor(page) {
    this.#page = new Remote((message) => {
      const ports = 'args' in message ? message.args.filter((one) => one instanceof MessagePort) : [];
      page.postMessage(message, ports);
    }, this);
    page.onmessage = ({ data }) => this.#page.receive(data);
  }

  /** @param {Plan} plan @returns the cluster's time */
  async start({ settings, added, starts, left, conditions, stores, charsMax, program, reportsSteps }) {
    const shared = Object.assign(this.#shared, { settings, added });
    if (program && 'Worker' in globalThis)
      shared.spawn = (onMessage, onFailure) => startWorker(new URL(location.href), { program }, onMessage, onFailure);
    if (reportsSteps) shared.onStep = (step) => this.#page.notify('onStep', step);
    this.#bus.configure(conditions);
    this.#watchBus();
    const areEmpty = await Promise.all(
      stores.map(async ([name, placement]) => {
        const store = this.#hostStore(name, placement);
        if (!left.includes(name)) return this.#members.prepare(name, store);
        await this.#members.keepDown(name, store, starts.find((start) => start.name === name)?.configured);
        // Its store is not read, but has been used.
        return false;
      }),
    );
    const [used] = stores[areEmpty.indexOf(false)] ?? [];
    // A used store may have times of an earlier run. The Unix time is later than all of them.
    if (!used) shared.clock = Clock.fromZero();
    if (charsMax !== null) {
      if (used) throw new Error(`A recording must begin with empty stores, but that of ${used} has entries.`);
      const message = `The recording is full: it has reached ${charsMax} characters.`;
      const names = starts.map(({ name }) => name);
      shared.recorder = new Recorder(names, shared.clock, charsMax, {
        // A stall is recorded before the timeouts that it has caused.
        beforeLine: watchStalls((lengthMs) => shared.recorder?.action(`stalled ${lengthMs}`)),
        onLine: (line) => this.#page.notify('onLine', line),
        onFull: () => shared.onProblem({ name: '', kind: 'recording-full', message }),
      });
    }
    const staying = starts.filter(({ name }) => !left.includes(name));
    await Promise.all(staying.map((start) => this.#members.start(start.name, start, !used)));
    return shared.clock.read();
  }

  /** @param {string} name @param {Placement} placement @returns {HostedStore} */
  #hostStore(name, placement) {
    const isInstant = placement.kind === 'hub-memory' || placement.kind === 'page-memory';
    return { ...watchedStore(this.#openStore(name, placement), name, this.#shared.onProblem), isInstant };
  }

  /** @type {import('./worker-handle.js').Spawn} */
  #spawn(onMessage, onFailure) {
    this.#workerCount += 1;
    const id = this.#workerCount;
    const { port1: near, port2: far } = new MessageChannel();
    near.onmessage = ({ data }) => onMessage(data);
    this.#page.call('runWorker', id, far).catch(({ message }) => onFailure(message));
    return {
      postMessage: (message) => near.postMessage(message),
      terminate: () => {
        near.close();
        this.#page.notify('terminateWorker', id);
      },
    };
  }

  /** @param {string} name @param {Placement} placement @returns {Store} */
  #openStore(name, placement) {
    if (placement.kind === 'hub-memory') return memoryStore();
    if (placement.kind === 'database') return indexedDbStore(placement.database);
    /** @param {'append' | 'replace'} method @param {string} entry */
    const write = (method, entry) => {
      const writing = this.#page.call('write', name, method, entry);
      if (placement.kind === 'page') return writing.then(() => {});
      // The page's memory need not be waited for: it lasts as long as this message, and a later read comes after it.
      writing.catch(({ message }) => this.#members.handle(name).fail(`a write to its store failed: ${message}`));
    };
    return {
      read: async () => /** @type {string[]} */ (await this.#page.call('read', name)),
      append: (entry) => write('append', entry),
      replace: (entry) => write('replace', entry),
    };
  }

  #watchBus() {
    let overflowMs = -Infinity;
    this.#bus.watcher = {
      members: this.#members.started,
      onChange: (line) => {
        this.#shared.recorder?.action(line);
        for (const handle of this.#members.handles()) handle.updateRoundTrip();
      },
      onLoss: (packet, name, cause) => {
        this.#shared.recorder?.lose(this.#shared.recorder.idOf(packet), cause);
        // One report a second is enough.
        if (cause !== 'full' || performance.now() - overflowMs < 1000) return;
        overflowMs = performance.now();
        const message = `The bus drops packets of ${name}: a link is full.`;
        this.#page.notify('onProblem', { name, kind: 'overflow', message });
      },
    };
  }

  /** @param {string} name @param {string} request @param {Required<RequestOptions>} options */
  request(name, request, options) {
    return this.#members.handle(name).request(request, options);
  }

  /** @param {string} name */
  cells(name) {
    return this.#members.handle(name).cells();
  }

  /** @param {string} name */
  crash(name) {
    return this.#members.handle(name).terminate();
  }

  /** @param {string} name @param {string | null} contact */
  restart(name, contact) {
    return this.#members.restart(name, contact);
  }

  /** @param {string} name @param {Entrance} entrance @param {Placement | null} placement - null for a first member that starts late */
  add(name, entrance, placement) {
    if (!placement) return this.#members.start(name, entrance);
    return this.#members.add(name, this.#hostStore(name, placement), entrance);
  }

  /** @param {string} name */
  leave(name) {
    return this.#members.leave(name);
  }

  /** @param {string} name @param {boolean} isPaused */
  setPaused(name, isPaused) {
    return this.#members.setPaused(name, isPaused);
  }

  /** @param {string} name @param {TimerVerb} verb @param {string} timer */
  operateTimer(name, verb, timer) {
    return this.#members.operateTimer(name, verb, timer);
  }

  /** @param {Pick<Settings, 'rules' | 'params'>} changes @param {string} line */
  changeSettings(changes, line) {
    return this.#members.changeSettings(changes, line);
  }

  /** Records something that no node takes part in. @param {string} line @returns {number} the time after that */
  annotate(line) {
    this.#shared.recorder?.action(line);
    return this.#shared.clock.nowMs();
  }

  /** @param {'configure' | 'partition' | 'cut' | 'heal'} method @param {any} argument - the page has checked it */
  changeBus(method, argument) {
    this.#bus[method](argument);
  }

  /** @param {string} name */
  openEndpoint(name) {
    const endpoint = this.#bus.open(name, (packet) => this.#page.notify('onPacket', name, packet));
    this.#endpoints.set(name, endpoint);
  }

  /** @param {string} name @param {string} to @param {string} packet */
  send(name, to, packet) {
    this.#endpoints.get(name)?.send(to, packet);
  }

  /** @param {string} name */
  closeEndpoint(name) {
    this.#endpoints.get(name)?.close();
    this.#endpoints.delete(name);
  }

  /** Its result follows all that the hub has sent so far. */
  ping() {}

  async stop() {
    if (this.#shared.recorder) this.#shared.recorder.isClosed = true;
    await this.#members.stop();
  }
}
