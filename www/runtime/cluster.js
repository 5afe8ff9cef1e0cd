/** A cluster with one worker for each node. The workers hear each other only through its bus. */

import { PageBus } from './bus.js';
import { checkMethods, checkObject, checkWhole, invalid, plainRequest, requestOptionsOf } from './checks.js';
import { Clock } from './clock.js';
import { listenersOf } from './listeners.js';
import { Recorder, recordingHead } from './recorder.js';
import { memoryStore } from './stores.js';
import { watchedStore } from './watched-store.js';
import { WorkerHandle } from './worker-handle.js';

/** @import { Cluster, ClusterOptions, RequestOptions, Store } from '../../pkg/runtime.js' */
/** @typedef {Omit<ClusterOptions, 'protocol'>} Options */
/** What a recording begins with: a script without a `network` line, and the lab's version. @typedef {{script: string, version: string}} Preamble */

/** A browser takes many seconds to start more workers. */
const MEMBERS_MAX = 100;
/** This fits a saved run and the browser's store. */
const RECORDING_CHARS = 1_000_000;
/** At three bytes a character, this fits the limit of a script with a recording. */
const RECORDING_CHARS_MAX = 10_000_000;

/**
 * @param {import('./protocol.js').Program} program
 * @param {Options} options
 * @param {Preamble} preamble
 */
export async function openCluster(program, options, preamble) {
  const cluster = new WorkerCluster(program, options, preamble);
  try {
    await cluster.startAll(recordedChars(options.record));
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return cluster;
}

/** @param {Options['record']} record @returns {number | null} null for no recording */
function recordedChars(record = false) {
  if (typeof record === 'boolean') return record ? RECORDING_CHARS : null;
  checkObject('record', record, ['charsMax']);
  return checkWhole('charsMax', record.charsMax, RECORDING_CHARS_MAX);
}

/** @implements {Cluster} */
export class WorkerCluster {
  /** @type {import('./worker-handle.js').Shared} */
  #shared;
  /** @type {Map<string, {store: Store, handle: WorkerHandle}>} */
  #nodes = new Map();
  /** @type {Promise<void> | undefined} */
  #stopping;

  /** @param {import('./protocol.js').Program} program @param {Options} options @param {Preamble} preamble */
  constructor(program, options, { script, version }) {
    const { rules, params, bus = {}, store: storeOf = memoryStore } = options;
    const members = Object.freeze([...options.members]);
    if (members.length > MEMBERS_MAX) throw new Error(`A real-time cluster has at most ${MEMBERS_MAX} nodes.`);
    if (typeof storeOf !== 'function') throw invalid('store', 'a function from a node’s name to its store', storeOf);
    this.members = members;
    this.bus = new PageBus(bus);
    /** The recording without its steps. */
    this.head = `${script}\n${this.bus.networkLine()}\n${recordingHead(version)}\n`;
    const settings = structuredClone({ members, rules, params });
    this.#shared = { ...listenersOf(options), program, settings, bus: this.bus, recorder: null, clock: new Clock() };
    const stores = new Set();
    for (const name of members) {
      const given = storeOf(name);
      checkMethods('store', given, ['read', 'append', 'replace']);
      if (stores.has(given)) throw new Error('Each node needs a store of its own.');
      stores.add(given);
      const store = watchedStore(given, name, this.#shared.onProblem);
      this.#nodes.set(name, { store, handle: new WorkerHandle(name, store, this.#shared) });
    }
    this.#watchBus();
  }

  get recorder() {
    return this.#shared.recorder;
  }

  #watchBus() {
    let overflowMs = -Infinity;
    this.bus.watcher = {
      members: this.members,
      onChange: (line) => {
        this.recorder?.action(line);
        for (const { handle } of this.#nodes.values()) handle.updateRoundTrip();
      },
      onLoss: (packet, name, cause) => {
        this.recorder?.lose(this.recorder.idOf(packet), cause);
        // One report a second is enough.
        if (cause !== 'full' || performance.now() - overflowMs < 1000) return;
        overflowMs = performance.now();
        this.#shared.onProblem({
          name,
          kind: 'overflow',
          message: `The bus drops packets of ${name}: a link is full.`,
        });
      },
    };
  }

  /** As in a script, the others join through the first member. @param {number | null} charsMax - of the recording */
  async startAll(charsMax) {
    const handles = [...this.#nodes.values()].map(({ handle }) => handle);
    const areEmpty = await Promise.all(handles.map((handle) => handle.prepare()));
    const used = this.members[areEmpty.indexOf(false)];
    // A used store may have times of an earlier run. The Unix time is later than all of them.
    if (!used) this.#shared.clock = Clock.fromZero();
    if (charsMax !== null) {
      if (used) throw new Error(`A recording must begin with empty stores, but that of ${used} has entries.`);
      const message = `The recording is full: it has reached ${charsMax} characters.`;
      const onFull = () => this.#shared.onProblem({ name: '', kind: 'recording-full', message });
      this.#shared.recorder = new Recorder(this.members, this.#shared.clock, charsMax, onFull);
    }
    const [founder = null] = this.members;
    await Promise.all(handles.map((handle, index) => handle.start(index === 0 ? null : founder, !used)));
  }

  /** @param {string} name */
  #node(name) {
    const node = this.#nodes.get(name);
    if (!node) throw invalid('node', `one of ${this.members.join(', ')}`, name);
    return node;
  }

  /** @param {string} name @param {string} request @param {RequestOptions} [options] */
  async request(name, request, options = {}) {
    return this.#node(name).handle.request(plainRequest(request), requestOptionsOf(options));
  }

  /** @param {string} name */
  async cells(name) {
    return this.#node(name).handle.cells();
  }

  /** @param {string} name */
  isUp(name) {
    return this.#node(name).handle.status === 'up';
  }

  /** @param {string} name */
  async crash(name) {
    await this.#node(name).handle.terminate();
  }

  /** @param {string} name @param {{contact?: string}} [options] */
  async restart(name, options = {}) {
    checkObject('options', options, ['contact']);
    const node = this.#node(name);
    if (this.#stopping) throw new Error('The cluster has stopped.');
    if (node.handle.status !== 'down') throw new Error(`${name} is running. Crash it before you restart it.`);
    const handle = new WorkerHandle(name, node.store, this.#shared, node.handle.terminate());
    node.handle = handle;
    try {
      await handle.prepare();
      await handle.start(options.contact ?? null);
    } catch (error) {
      await handle.terminate();
      throw error;
    }
  }

  recording() {
    if (!this.recorder) throw new Error('This cluster is not recorded. Start it with the option “record”.');
    return this.head + this.recorder.lines.map((line) => `${line}\n`).join('');
  }

  stop() {
    this.#stopping ??= this.#shutDown();
    return this.#stopping;
  }

  async #shutDown() {
    if (this.recorder) this.recorder.isClosed = true;
    await Promise.all([...this.#nodes.values()].map(({ handle }) => handle.terminate()));
    await Promise.all([...this.#nodes.values()].map(({ store }) => store.close?.()));
  }
}
