/**
 * The channel between the page and its nodes, with two implementations: Web Workers and in-page. It sends batches of
 * calls to a node and returns the responses. The core routes all messages between nodes, so the bus has no notion of a
 * network.
 *
 * @typedef {object} Bus
 * @property {'workers' | 'in-page'} engine
 * @property {(node: number, ticket: number, bytes: Uint8Array) => void} post - sends a batch, starting the node if
 *   necessary
 * @property {(node: number) => void} stop - terminates the node immediately
 * @property {() => void} [endSpare] - terminates the workers that wait for a node
 * @property {() => number} alive - the number of live nodes
 * @property {() => void} dispose - terminates all nodes
 *
 * @typedef {object} BusEvents
 * @property {(node: number, ticket: number, bytes: Uint8Array) => void} onAnswer
 * @property {(node: number, why: string) => void} onFailure - the node failed and was terminated
 */

import { WORKER, WORKER_TYPE } from './files.js';
import { openWorker, scriptOf } from '../../runtime/open-worker.js';

/** A node that takes longer than this for one batch is considered dead. */
const RESPONSE_TIMEOUT_MS = 10_000;

/** If the first worker takes longer than this to start, module workers are assumed to be unsupported. */
const START_MS = 8_000;

/** The maximum number of workers started in advance. */
const RESERVE_MAX = 8;

/**
 * Starts a worker and waits for its `hello` message.
 * @param {string} href
 * @returns {Promise<Worker>} rejects if module workers are unavailable
 */
function firstWorker(href) {
  return new Promise((resolve, reject) => {
    const worker = openWorker(href, WORKER_TYPE);
    /** @param {string} why */
    const giveUp = (why) => {
      worker.terminate();
      reject(new Error(why));
    };
    const timer = setTimeout(() => giveUp('the first worker did not start in time'), START_MS);
    worker.onmessage = () => {
      clearTimeout(timer);
      resolve(worker);
    };
    worker.onerror = (event) => {
      event.preventDefault();
      clearTimeout(timer);
      giveUp(event.message || 'the browser refused to start a module worker');
    };
  });
}

/** @typedef {{href: string, release: () => void, first: Promise<Worker>}} Start */

/**
 * Workers that were started before their module is known, by script URL.
 * @type {Map<string, Start>}
 */
const warm = new Map();

/**
 * Starts the next run's first worker, in parallel with fetching the core, which takes about as long.
 * @param {URL | string} [url]
 */
export function warmUp(url = WORKER) {
  if (warm.has(String(url))) return;
  const { href, release } = scriptOf(url);
  const first = firstWorker(href).catch((error) => {
    release();
    throw error;
  });
  // The error is reported by the run that takes this worker.
  first.catch(() => {});
  warm.set(String(url), { href, release, first });
}

/** @typedef {{take: () => {worker: Worker, isStarted: boolean} | undefined, end: () => void}} Reserve */

/**
 * Starts a run's workers while its core is being fetched. A run waits for each node's first step, so they would
 * otherwise start sequentially.
 * @param {number} nodes
 * @param {URL | string} [url]
 * @returns {Reserve} a pool of all workers except the first
 */
export function reserveWorkers(nodes, url = WORKER) {
  warmUp(url);
  const { href, first } = /** @type {Start} */ (warm.get(String(url)));
  /** @type {{worker: Worker, isStarted: boolean}[]} */
  let waiting = [];
  let isEnded = false;
  const add = () => {
    const one = { worker: openWorker(href, WORKER_TYPE), isStarted: false };
    one.worker.onmessage = () => {
      one.isStarted = true;
    };
    // Its node starts another worker, and reports the error if that one fails too.
    one.worker.onerror = (event) => {
      event.preventDefault();
      one.worker.terminate();
      waiting = waiting.filter((other) => other !== one);
    };
    waiting.push(one);
  };
  // Wait for the first worker, which proves that workers are allowed and caches their script.
  first
    .then(() => {
      while (!isEnded && waiting.length < Math.min(nodes - 1, RESERVE_MAX)) add();
    })
    .catch(() => {});
  return {
    take: () => waiting.shift(),
    end() {
      isEnded = true;
      for (const { worker } of waiting.splice(0)) worker.terminate();
    },
  };
}

/** @param {URL | string} url @returns {Start} */
function takeWarm(url) {
  warmUp(url);
  const start = /** @type {Start} */ (warm.get(String(url)));
  warm.delete(String(url));
  return start;
}

/**
 * A node's worker. `early` queues batches until it is ready; `awaited` maps pending tickets to their send times.
 * @typedef {{worker: Worker, isReady: boolean, early: [number, Uint8Array][], awaited: Map<number, number>}} Slot
 */

/** @param {Slot} slot @param {number} ticket @param {Uint8Array} bytes */
function send({ worker }, ticket, bytes) {
  worker.postMessage({ ticket, bytes }, [bytes.buffer]);
}

/** @param {Slot} slot */
function isOverdue({ awaited }) {
  const [oldest = Infinity] = awaited.values();
  return performance.now() - oldest > RESPONSE_TIMEOUT_MS;
}

/** @param {Slot} slot @param {object} program - the worker's first message */
function boot(slot, program) {
  slot.worker.postMessage(program);
  slot.isReady = true;
  for (const [ticket, bytes] of slot.early.splice(0)) send(slot, ticket, bytes);
}

/**
 * Runs each node in its own module worker, all sharing one compiled module. Resolves when the first worker has started;
 * rejects if module workers are unsupported or blocked.
 * @param {WebAssembly.Module} module
 * @param {string} key - the module's key, from the setup
 * @param {BusEvents} events
 * @param {{workerUrl?: URL | string, reserve?: Reserve, core?: string, plugin?: object}} [options] - `core`: the URL
 *   that the workers import, for a custom core or a plug-in; `plugin`: what starts the plug-in
 * @returns {Promise<Bus>}
 */
export async function inWorkers(module, key, { onAnswer, onFailure }, options = {}) {
  const { href, release, first } = takeWarm(options.workerUrl ?? WORKER);
  /** @type {Worker | null} */
  let spare = await first;
  const program = { module, key, ...(options.core && { core: options.core, plugin: options.plugin }) };
  spare.postMessage(program);
  /** @type {Map<number, Slot>} */
  const slots = new Map();
  /** @type {ReturnType<typeof setInterval> | undefined} */
  let watch;

  /** @param {number} node @param {string} why */
  function fail(node, why) {
    if (!slots.has(node)) return;
    end(node);
    onFailure(node, why);
  }

  /** @param {number} node */
  function end(node) {
    slots.get(node)?.worker.terminate();
    slots.delete(node);
    if (slots.size === 0) {
      clearInterval(watch);
      watch = undefined;
      options.reserve?.end();
    }
  }

  function checkTimeouts() {
    for (const [node, slot] of [...slots]) if (isOverdue(slot)) fail(node, 'it has not answered for 10 s');
  }

  /** @param {number} node @returns {Slot} */
  function start(node) {
    const reserved = spare ? undefined : options.reserve?.take();
    const worker = spare ?? reserved?.worker ?? openWorker(href, WORKER_TYPE);
    /** @type {Slot} */
    const slot = { worker, isReady: spare !== null, early: [], awaited: new Map() };
    slots.set(node, slot);
    watch ??= setInterval(checkTimeouts, 1_000);
    spare = null;
    const isCurrent = () => slots.get(node) === slot;
    worker.onmessage = ({ data }) => {
      if (!isCurrent()) return;
      // Validate the message before trusting it.
      const { type, ticket, bytes, message } = Object(data);
      if (type === 'hello' && !slot.isReady) {
        boot(slot, program);
      } else if (type === 'answer' && slot.awaited.has(ticket) && bytes instanceof Uint8Array) {
        // The ticket stays pending until the response has been processed.
        onAnswer(node, ticket, bytes);
        slot.awaited.delete(ticket);
      } else {
        const why = typeof message === 'string' && message !== '' ? message : 'no reason given';
        fail(node, type === 'failed' ? why : 'it sent an invalid message');
      }
    };
    worker.onerror = (event) => {
      event.preventDefault();
      if (isCurrent()) fail(node, event.message || 'the browser refused to start it');
    };
    worker.onmessageerror = () => isCurrent() && fail(node, 'its answer could not be read');
    if (reserved?.isStarted) boot(slot, program);
    return slot;
  }

  function endSpare() {
    options.reserve?.end();
    spare?.terminate();
    spare = null;
  }

  return {
    engine: 'workers',
    post(node, ticket, bytes) {
      let slot = slots.get(node);
      if (!slot) {
        try {
          slot = start(node);
        } catch (error) {
          onFailure(node, String(error));
          return;
        }
      }
      slot.awaited.set(ticket, performance.now());
      if (slot.isReady) send(slot, ticket, bytes);
      else slot.early.push([ticket, bytes]);
    },
    stop: end,
    alive: () => slots.size + (spare ? 1 : 0),
    endSpare,
    dispose() {
      endSpare();
      for (const node of [...slots.keys()]) end(node);
      release();
    },
  };
}

/**
 * Runs all nodes on the main thread. This is the fallback, and behaves identically to workers.
 * @param {Pick<import('./cores.js').LoadedCore['glue'], 'NodeHost'>} core
 * @param {string} key - the module's key, from the setup
 * @param {BusEvents} events
 * @returns {Bus}
 */
export function inPage({ NodeHost }, key, { onAnswer, onFailure }) {
  /** @type {Map<number, InstanceType<typeof NodeHost>>} */
  const hosts = new Map();

  /** @param {number} node */
  function end(node) {
    hosts.get(node)?.free();
    hosts.delete(node);
  }

  return {
    engine: 'in-page',
    post(node, ticket, bytes) {
      let answer;
      try {
        const host = hosts.get(node) ?? new NodeHost(key);
        hosts.set(node, host);
        answer = host.handle(bytes);
      } catch (error) {
        end(node);
        onFailure(node, String(error));
        return;
      }
      onAnswer(node, ticket, answer);
    },
    stop: end,
    alive: () => hosts.size,
    dispose() {
      for (const node of [...hosts.keys()]) end(node);
    },
  };
}
