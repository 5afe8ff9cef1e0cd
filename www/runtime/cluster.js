/**
 * A cluster as the page sees it. It checks the program's calls, and passes them to hub.js, which runs the nodes. Calls,
 * results and the lines of the recording share one channel, so each arrives after all that caused it.
 */

import { checkMethods, checkObject, checkText, checkTexts, checkWhole, invalid, requestOptionsOf } from './checks.js';
import { Clock } from './clock.js';
import { ClusterBus } from './cluster-bus.js';
import { listenersOf } from './listeners.js';
import { nestsWorkers } from './platform.js';
import { recordingHead } from './recorder.js';
import { Remote } from './remote.js';
import { refuse } from './requests.js';
import { startWorker } from './start-worker.js';
import { stepFile } from './step-files.js';
import { lendStore } from './stores.js';

/** @import { Answer, Cluster, ClusterOptions, RequestOptions, Store } from './types/runtime.js' */
/** @import { Entrance, TimerVerb } from './worker-handle.js' */
/**
 * A script can give `starts`, the first few members. It then starts the others with `spawn`, in their order.
 * `validate` throws for rules or names that the protocol would refuse.
 * @typedef {Omit<ClusterOptions, 'protocol'> & {starts?: (Entrance & {name: string})[],
 *   validate?: (changes: {rules?: Record<string, boolean>, members?: string[]}) => void}} Options
 */
/** The page's copy of the recording. @typedef {{lines: string[], isClosed: boolean, nowMs: () => number}} Recorded */
/** `readError` is what its store has thrown at its latest start. @typedef {{store?: Store, readError?: unknown, isUp: boolean, hasLeft?: boolean, crashes: number}} Member */
/** What a recording begins with: a script without a `network` line, and the lab's version. @typedef {{script: string, version: string}} Preamble */

/** A browser takes many seconds to start more workers. */
const MEMBERS_MAX = 100;
/** Chromium leaks a worker that is terminated while its children are ending. It forces their end after two seconds. */
const CHILDREN_END_MS = 3000;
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
    await cluster.startAll(program, options);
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

/** As in a script, the others join through the first member that has not left. @param {Options} options */
function startsOf({ members, added = [], left = [] }) {
  const names = [...members, ...added];
  const first = names.find((name) => !left.includes(name)) ?? null;
  return names.map((name, index) => ({
    name,
    contact: name === first ? null : first,
    configured: index < members.length ? undefined : names.slice(0, index),
  }));
}

/** @param {Store | undefined} store @returns {import('./stores.js').Placement} */
const placementOf = (store) => (store ? lendStore(store) : { kind: 'hub-memory' });

/** @implements {Cluster} */
export class WorkerCluster {
  /** @type {Recorded | null} */
  recorder = null;
  /** @type {Map<string, Member>} */
  #nodes = new Map();
  /** @type {Remote<import('./hub.js').Hub>} */
  #hub;
  /** @type {ReturnType<typeof startWorker> | undefined} */
  #worker;
  /** Terminates each node's worker, by the hub's number for it. @type {Map<number, () => void>} */
  #terminators = new Map();
  /** Set once the nodes have started. @type {Clock | undefined} */
  #clock;
  #listeners;
  #storeOf;
  #validate;
  #starts;
  /** Settles when the nodes that are being added have started. @type {Promise<unknown>} */
  #adding = Promise.resolve();
  #failure = '';
  /** @type {Promise<void> | undefined} */
  #stopping;

  /** @param {import('./protocol.js').Program} program @param {Options} options @param {Preamble} preamble */
  constructor(program, options, { script, version }) {
    const { bus = {}, store: storeOf } = options;
    this.#storeOf = storeOf;
    this.#validate = options.validate;
    this.#starts = options.starts ?? startsOf(options);
    this.members = Object.freeze(this.#starts.map(({ name }) => name));
    if (storeOf !== undefined && typeof storeOf !== 'function')
      throw invalid('store', 'a function from a node’s name to its store', storeOf);
    this.#listeners = listenersOf(options);
    this.#hub = new Remote((message) => this.#worker?.postMessage(message), this.#servedToHub(program));
    /** @type {ClusterBus} */
    this.bus = new ClusterBus(bus, this.#hub, this, this.#listeners.onProblem);
    /** The recording without its steps. */
    this.head = `${script}\n${this.bus.networkLine()}\n${recordingHead(version)}\n`;
    for (const name of [...options.members, ...(options.added ?? [])]) this.#enrol(name);
    for (const name of options.left ?? []) Object.assign(this.#enrolled(name), { isUp: false, hasLeft: true });
  }

  /** Gets a node's store. @param {string} name */
  #enrol(name) {
    if (this.#nodes.size >= MEMBERS_MAX) throw new Error(`A real-time cluster has at most ${MEMBERS_MAX} nodes.`);
    const store = this.#storeOf?.(name);
    if (this.#storeOf) checkMethods('store', store, ['read', 'append', 'replace']);
    if (store && [...this.#nodes.values()].some((other) => other.store === store))
      throw new Error('Each node needs a store of its own.');
    this.#nodes.set(name, { store, isUp: true, crashes: 0 });
  }

  /** @param {import('./protocol.js').Program} program @returns {import('./hub.js').Page} */
  #servedToHub(program) {
    return {
      runWorker: (id, port) => this.#runWorker(id, { program, port }),
      terminateWorker: (id) => this.#terminators.get(id)?.(),
      read: async (name) => {
        const node = this.#enrolled(name);
        try {
          return checkTexts('result of read()', await node.store?.read());
        } catch (error) {
          node.readError = error;
          throw error;
        }
      },
      write: async (name, method, entry) => {
        await this.#enrolled(name).store?.[method](entry);
      },
      onPacket: (name, packet) => this.bus.deliver(name, packet),
      onLine: (line) => this.recorder?.lines.push(line),
      onStep: (step) => {
        if (!this.#stopping) this.#listeners.onStep?.(step);
      },
      onProblem: (problem) => {
        if (problem.kind === 'stopped') this.#enrolled(problem.name).isUp = false;
        if (problem.kind === 'recording-full' && this.recorder) this.recorder.isClosed = true;
        this.#listeners.onProblem(problem);
      },
    };
  }

  /** @param {import('./protocol.js').Program} program @param {Options} options */
  async startAll(program, { members, added = [], left = [], rules, params, record, onStep }) {
    const charsMax = recordedChars(record);
    if (charsMax !== null) this.recorder = { lines: [], isClosed: false, nowMs: () => this.#clock?.nowMs() ?? 0 };
    this.#worker = startWorker(
      stepFile('worker'),
      'hub',
      (message) => this.#hub.receive(message),
      (reason) => this.#fail(reason),
    );
    const starting = this.#hub.call('start', {
      settings: { members: [...members], rules: { ...rules }, params: { ...params } },
      added: [...added],
      left: [...left],
      starts: this.#starts,
      conditions: this.bus.conditions,
      stores: [...this.#nodes].map(([name, { store }]) => [name, placementOf(store)]),
      charsMax,
      program: nestsWorkers() ? program : null,
      reportsSteps: onStep !== undefined,
    });
    const reading = await starting.catch((error) => {
      throw [...this.#nodes.values()].find(({ readError }) => readError)?.readError ?? error;
    });
    if (!reading) throw new Error(`The cluster’s worker did not start: ${this.#failure}.`);
    this.#clock = new Clock(reading);
  }

  /** @param {number} id @param {import('./start-worker.js').Role} role @returns {Promise<void>} */
  #runWorker(id, role) {
    return new Promise((resolve, reject) => {
      const worker = startWorker(
        stepFile('worker'),
        role,
        () => {},
        (reason) => reject(new Error(reason)),
      );
      this.#terminators.set(id, () => {
        this.#terminators.delete(id);
        worker.terminate();
        resolve();
      });
    });
  }

  /** @param {string} reason - why the hub has failed */
  #fail(reason) {
    this.#failure = reason;
    this.#worker?.terminate();
    this.#terminateAll();
    // An error from closing a store is for the program's own call of `stop`.
    this.stop().catch(() => {});
    const message = `The cluster’s worker has failed: ${reason}.`;
    if (this.#clock) this.#listeners.onProblem({ name: '', kind: 'stopped', message });
  }

  /** @param {string} name - from the program */
  #node(name) {
    if (!this.members.includes(name)) throw invalid('node', `one of ${this.members.join(', ')}`, name);
    return this.#enrolled(name);
  }

  /** @param {string} name - from the hub, so its node may be starting for the first time */
  #enrolled(name) {
    return /** @type {Member} */ (this.#nodes.get(name));
  }

  /** @param {string} name @param {string} text @param {RequestOptions} [options] @returns {Promise<Answer>} */
  async request(name, text, options = {}) {
    this.#node(name);
    const request = checkText('request', text);
    const checked = requestOptionsOf(options);
    if (this.#stopping) return refuse(`${name} is down`);
    const answer = await this.#hub.call('request', name, request, checked);
    return answer ?? { status: 'unknown', text: `${name} has stopped` };
  }

  /** @param {string} name */
  async cells(name) {
    return this.isUp(name) ? this.#hub.call('cells', name) : null;
  }

  /** @param {string} name */
  isUp(name) {
    return this.#node(name).isUp && !this.#stopping;
  }

  /** @param {string} name */
  crash(name) {
    return this.#stopNode('crash', name);
  }

  /** @param {string} name */
  leave(name) {
    return this.#stopNode('leave', name);
  }

  /** @param {'crash' | 'leave'} verb @param {string} name */
  async #stopNode(verb, name) {
    const node = this.#node(name);
    node.isUp = false;
    node.hasLeft ||= verb === 'leave';
    node.crashes += 1;
    await this.#hub.call(verb, name);
  }

  /** @param {string} name @param {{contact?: string | null}} [options] */
  add(name, options = {}) {
    const adding = this.#adding.then(() => {
      checkObject('options', options, ['contact']);
      this.#validate?.({ members: [...this.members, checkText('name', name)] });
      const { contact = this.members.find((other) => this.isUp(other)) ?? null } = options;
      if (contact !== null) this.#node(contact);
      return this.spawn(name, { contact, configured: this.members.filter((other) => !this.#node(other).hasLeft) });
    });
    this.#adding = Promise.allSettled([adding]);
    return adding;
  }

  /** Starts a node whose name has been checked. One call at a time. @param {string} name @param {Entrance} entrance */
  async spawn(name, entrance) {
    this.#requireRunning();
    const isNew = !this.#nodes.has(name);
    if (isNew) this.#enrol(name);
    const node = this.#enrolled(name);
    try {
      await this.#hub.call('add', name, entrance, isNew ? placementOf(node.store) : null);
    } catch (error) {
      if (isNew) {
        this.#nodes.delete(name);
        await node.store?.close?.();
      }
      throw node.readError ?? error;
    }
    this.#requireRunning();
    this.members = Object.freeze([...this.members, name]);
  }

  /** @param {string} name */
  async pause(name) {
    this.#node(name);
    await this.#hub.call('setPaused', name, true);
    this.#requireRunning();
  }

  /** @param {string} name */
  async resume(name) {
    this.#node(name);
    await this.#hub.call('setPaused', name, false);
    this.#requireRunning();
  }

  /** @param {string} name @param {string} timer */
  force(name, timer) {
    return this.operateTimer(name, 'force', timer);
  }

  /** @param {string} name @param {TimerVerb} verb @param {string} timer */
  async operateTimer(name, verb, timer) {
    this.#node(name);
    await this.#hub.call('operateTimer', name, verb, checkText('timer', timer));
    this.#requireRunning();
  }

  /** @param {string} id @param {boolean} isOn */
  async switchRule(id, isOn) {
    const rules = { [checkText('rule', id)]: isOn };
    this.#validate?.({ rules });
    await this.changeSettings({ rules }, `rule ${id} ${isOn ? 'on' : 'off'}`);
  }

  /** @param {Pick<Options, 'rules' | 'params'>} changes - valid ones @param {string} line - the same, as in a script */
  async changeSettings(changes, line) {
    await this.#hub.call('changeSettings', changes, line);
    this.#requireRunning();
  }

  /** Records something that no node takes part in, and resolves with the time after that. @param {string} line */
  annotate(line) {
    return this.#hub.call('annotate', line);
  }

  /** @param {string} name @param {{contact?: string}} [options] */
  async restart(name, options = {}) {
    checkObject('options', options, ['contact']);
    const node = this.#node(name);
    const { crashes } = node;
    this.#requireRunning();
    node.readError = undefined;
    await this.#hub.call('restart', name, options.contact ?? null).catch((error) => {
      throw node.readError ?? error;
    });
    this.#requireRunning();
    node.isUp = node.crashes === crashes;
    if (node.isUp) node.hasLeft = false;
  }

  #requireRunning() {
    if (this.#stopping) throw new Error('The cluster has stopped.');
  }

  /** Resolves when the recording has all changes to the bus so far. */
  async caughtUp() {
    await this.#hub.call('ping');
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
    if (this.#worker) await this.#hub.call('stop').finally(() => this.#terminateAll());
    await Promise.all([...this.#nodes.values()].map(({ store }) => store?.close?.()));
  }

  #terminateAll() {
    for (const terminate of this.#terminators.values()) terminate();
    if (nestsWorkers()) setTimeout(() => this.#worker?.terminate(), CHILDREN_END_MS);
    else this.#worker?.terminate();
    this.#hub.close();
    if (this.recorder) this.recorder.isClosed = true;
  }
}
