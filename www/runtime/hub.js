/**
 * The worker at the centre of a cluster. It has the bus, the built-in stores and the recorder, so no node waits for the
 * page, unless its store is the program's own. cluster.js is the page's side.
 *
 * All packets pass through here, which gives a recording its order. The page starts the nodes' workers, each with a
 * port to this one, because Firefox can hang when a worker starts workers of its own.
 */

import { LocalBus } from './bus.js';
import { Clock, watchStalls } from './clock.js';
import { Recorder } from './recorder.js';
import { Remote } from './remote.js';
import { indexedDbStore, memoryStore } from './stores.js';
import { watchedStore } from './watched-store.js';
import { WorkerHandle } from './worker-handle.js';

/** @import { BusConditions, Endpoint, Problem, RequestOptions, Settings, Step, Store } from '../../pkg/runtime.js' */
/** @import { Placement } from './stores.js' */
/** @import { HostedStore, Shared } from './worker-handle.js' */

/**
 * @typedef {object} Plan
 * @property {Settings} settings
 * @property {BusConditions} conditions
 * @property {[name: string, placement: Placement][]} stores
 * @property {number | null} charsMax - of the recording; null for none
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
 * @property {(lengthMs: number) => void} onStall
 */

export class Hub {
  #bus = new LocalBus({});
  /** @type {Remote<Page>} */
  #page;
  /** @type {Recorder | null} */
  #recorder = null;
  /** @type {Map<string, {store: HostedStore, handle: WorkerHandle}>} */
  #nodes = new Map();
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

  /** As in a script, the others join through the first member. @param {Plan} plan @returns the cluster's time */
  async start({ settings, conditions, stores, charsMax, reportsSteps }) {
    const { members } = settings;
    this.#bus.configure(conditions);
    this.#watchBus(members);
    /** @type {Shared} */
    const shared = {
      spawn: (onMessage, onFailure) => this.#spawn(onMessage, onFailure),
      settings,
      bus: this.#bus,
      recorder: null,
      clock: new Clock(),
      onStep: reportsSteps ? (step) => this.#page.notify('onStep', step) : undefined,
      onProblem: (problem) => this.#page.notify('onProblem', problem),
    };
    for (const [name, placement] of stores) {
      const isInstant = placement.kind === 'hub-memory' || placement.kind === 'page-memory';
      const store = { ...watchedStore(this.#openStore(name, placement), name, shared.onProblem), isInstant };
      this.#nodes.set(name, { store, handle: new WorkerHandle(name, store, shared) });
    }
    const areEmpty = await Promise.all(this.#handles().map((handle) => handle.prepare()));
    const used = members[areEmpty.indexOf(false)];
    // A used store may have times of an earlier run. The Unix time is later than all of them.
    if (!used) shared.clock = Clock.fromZero();
    if (charsMax !== null) {
      if (used) throw new Error(`A recording must begin with empty stores, but that of ${used} has entries.`);
      const message = `The recording is full: it has reached ${charsMax} characters.`;
      this.#recorder = new Recorder(members, shared.clock, charsMax, {
        onLine: (line) => this.#page.notify('onLine', line),
        onFull: () => shared.onProblem({ name: '', kind: 'recording-full', message }),
      });
      shared.recorder = this.#recorder;
    }
    const [founder = null] = members;
    await Promise.all(this.#handles().map((handle, index) => handle.start(index === 0 ? null : founder, !used)));
    watchStalls((lengthMs) => this.#page.notify('onStall', lengthMs));
    return shared.clock.read();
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
      writing.catch(({ message }) => this.#node(name).handle.fail(`a write to its store failed: ${message}`));
    };
    return {
      read: async () => /** @type {string[]} */ (await this.#page.call('read', name)),
      append: (entry) => write('append', entry),
      replace: (entry) => write('replace', entry),
    };
  }

  /** @param {readonly string[]} members */
  #watchBus(members) {
    let overflowMs = -Infinity;
    this.#bus.watcher = {
      members,
      onChange: (line) => {
        this.#recorder?.action(line);
        for (const handle of this.#handles()) handle.updateRoundTrip();
      },
      onLoss: (packet, name, cause) => {
        this.#recorder?.lose(this.#recorder.idOf(packet), cause);
        // One report a second is enough.
        if (cause !== 'full' || performance.now() - overflowMs < 1000) return;
        overflowMs = performance.now();
        const message = `The bus drops packets of ${name}: a link is full.`;
        this.#page.notify('onProblem', { name, kind: 'overflow', message });
      },
    };
  }

  #handles() {
    return [...this.#nodes.values()].map(({ handle }) => handle);
  }

  /** @param {string} name - the page has checked it */
  #node(name) {
    return /** @type {{store: HostedStore, handle: WorkerHandle}} */ (this.#nodes.get(name));
  }

  /** @param {string} name @param {string} request @param {Required<RequestOptions>} options */
  request(name, request, options) {
    return this.#node(name).handle.request(request, options);
  }

  /** @param {string} name */
  cells(name) {
    return this.#node(name).handle.cells();
  }

  /** @param {string} name */
  crash(name) {
    return this.#node(name).handle.terminate();
  }

  /** @param {string} name @param {string | null} contact */
  async restart(name, contact) {
    const node = this.#node(name);
    if (node.handle.status !== 'down') throw new Error(`${name} is running. Crash it before you restart it.`);
    const handle = node.handle.successor();
    node.handle = handle;
    try {
      await handle.prepare();
      await handle.start(contact);
    } catch (error) {
      await handle.terminate();
      throw error;
    }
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
    if (this.#recorder) this.#recorder.isClosed = true;
    await Promise.all(this.#handles().map((handle) => handle.terminate()));
    await Promise.all([...this.#nodes.values()].map(({ store }) => store.close?.()));
  }
}
