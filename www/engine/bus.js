/**
 * How the page reaches its nodes: one interface, two makers. What comes in: batches of calls for a node. What goes
 * out: the node's answers. Every message between nodes passes the page, so the bus knows of nodes but of no network.
 *
 * @typedef {object} Bus
 * @property {'workers' | 'in-page'} engine
 * @property {(node: number, ticket: number, bytes: Uint8Array) => void} post - starts the node if it is not there
 * @property {(node: number) => void} stop - ends the node at once
 * @property {() => number} alive - how many nodes there are
 * @property {() => void} dispose - ends all nodes
 *
 * @typedef {object} BusEvents
 * @property {(node: number, ticket: number, bytes: Uint8Array) => void} onAnswer
 * @property {(node: number, why: string) => void} onFailure - the node is gone
 */

import { WORKER, WORKER_TYPE } from './files.js';

/** How long a node may take for one batch before it counts as dead, in milliseconds. */
const PATIENCE_MS = 10_000;

/** How long the first worker may take to start before the browser counts as one without module workers. */
const START_MS = 8_000;

/** So many workers are started before their nodes are. */
const RESERVE_MAX = 8;

/**
 * The address of a worker's script. It must be of the page's own origin; one that imports the real script may be made
 * anywhere.
 * @param {URL | string} url
 * @returns {{href: string, release: () => void}} - `release`: when no worker is started from it any more
 */
function scriptOf(url) {
  const { href, origin, protocol } = new URL(url, location.href);
  // What a page has made itself is its own, even where browsers name the origin of a file in two ways.
  if (origin === location.origin || protocol === 'blob:') return { href, release: () => {} };
  const shim = URL.createObjectURL(new Blob([`import ${JSON.stringify(href)};`], { type: 'text/javascript' }));
  return { href: shim, release: () => URL.revokeObjectURL(shim) };
}

/** @type {{createScriptURL: (url: string) => string} | undefined} */
let policy;

/**
 * A page with Trusted Types lets only policies with a name say what a worker runs. It allows this one with
 * `trusted-types consensus-lab`.
 * @param {string} href
 */
function openWorker(href) {
  const { trustedTypes } = /** @type {any} */ (globalThis);
  policy ??= trustedTypes?.createPolicy('consensus-lab', { createScriptURL: (/** @type {string} */ url) => url });
  return new Worker(policy?.createScriptURL(href) ?? href, { type: WORKER_TYPE });
}

/**
 * A worker that has said hello.
 * @param {string} href
 * @returns {Promise<Worker>} rejected with a sentence where module workers are refused
 */
function firstWorker(href) {
  return new Promise((resolve, reject) => {
    const worker = openWorker(href);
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
 * Workers that start before it is known what they are to run, by the addresses of their scripts.
 * @type {Map<string, Start>}
 */
const warm = new Map();

/**
 * Starts the first worker of the next run, which takes as long as to fetch the core: both can be done at once.
 * @param {URL | string} [url]
 */
export function warmUp(url = WORKER) {
  if (warm.has(String(url))) return;
  const { href, release } = scriptOf(url);
  const first = firstWorker(href).catch((error) => {
    release();
    throw error;
  });
  // The run that it is for hears of it.
  first.catch(() => {});
  warm.set(String(url), { href, release, first });
}

/** @typedef {{take: () => {worker: Worker, hasGreeted: boolean} | undefined, end: () => void}} Reserve */

/**
 * Starts the workers of a run while its core is fetched. A run waits for each node's first step, so otherwise they
 * would start one after the other.
 * @param {number} nodes
 * @param {URL | string} [url]
 * @returns {Reserve} all but the first
 */
export function reserveWorkers(nodes, url = WORKER) {
  warmUp(url);
  const { href, first } = /** @type {Start} */ (warm.get(String(url)));
  /** @type {{worker: Worker, hasGreeted: boolean}[]} */
  let waiting = [];
  let isEnded = false;
  const add = () => {
    const one = { worker: openWorker(href), hasGreeted: false };
    one.worker.onmessage = () => {
      one.hasGreeted = true;
    };
    // Its node starts another one, and tells of it if that fails, too.
    one.worker.onerror = (event) => {
      event.preventDefault();
      one.worker.terminate();
      waiting = waiting.filter((other) => other !== one);
    };
    waiting.push(one);
  };
  // The first shows that workers are allowed, and brings their script into the cache.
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
 * A node's worker. `early`: what came before it was ready; `awaited`: ticket → since when it owes the answer.
 * @typedef {{worker: Worker, isReady: boolean, early: [number, Uint8Array][], awaited: Map<number, number>}} Slot
 */

/** @param {Slot} slot @param {number} ticket @param {Uint8Array} bytes */
function send({ worker }, ticket, bytes) {
  worker.postMessage({ ticket, bytes }, [bytes.buffer]);
}

/** @param {Slot} slot @param {object} program - the worker's first message */
function boot(slot, program) {
  slot.worker.postMessage(program);
  slot.isReady = true;
  for (const [ticket, bytes] of slot.early.splice(0)) send(slot, ticket, bytes);
}

/**
 * One module worker a node, all of one compiled module. Resolves when the first worker is there, which waits for the
 * first node; rejects where the browser has or allows no module workers.
 * @param {WebAssembly.Module} module
 * @param {string} key - of the module, as the setup has it
 * @param {BusEvents} events
 * @param {{workerUrl?: URL | string, reserve?: Reserve, core?: string}} [options] - `core`: the URL of the glue that
 *   the workers import, for a custom core
 * @returns {Promise<Bus>}
 */
export async function inWorkers(module, key, { onAnswer, onFailure }, options = {}) {
  const { href, release, first } = takeWarm(options.workerUrl ?? WORKER);
  /** @type {Worker | null} */
  let spare = await first;
  const program = { module, key, ...(options.core && { core: options.core }) };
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

  function look() {
    const now = performance.now();
    for (const [node, { awaited }] of [...slots]) {
      const [oldest = now] = awaited.values();
      if (now - oldest > PATIENCE_MS) fail(node, 'it has not answered for 10 s');
    }
  }

  /** @param {number} node @returns {Slot} */
  function start(node) {
    const reserved = spare ? undefined : options.reserve?.take();
    const worker = spare ?? reserved?.worker ?? openWorker(href);
    /** @type {Slot} */
    const slot = { worker, isReady: spare !== null, early: [], awaited: new Map() };
    slots.set(node, slot);
    watch ??= setInterval(look, 1_000);
    spare = null;
    const isCurrent = () => slots.get(node) === slot;
    worker.onmessage = ({ data }) => {
      if (!isCurrent()) return;
      // Whatever else it may be: it is looked at before it is believed.
      const { type, ticket, bytes, message } = Object(data);
      if (type === 'hello' && !slot.isReady) {
        boot(slot, program);
      } else if (type === 'answer' && slot.awaited.has(ticket) && bytes instanceof Uint8Array) {
        // It counts as awaited until it has been taken in.
        onAnswer(node, ticket, bytes);
        slot.awaited.delete(ticket);
      } else {
        const why = typeof message === 'string' && message !== '' ? message : 'it does not say why';
        fail(node, type === 'failed' ? why : 'it said something that no node says');
      }
    };
    worker.onerror = (event) => {
      event.preventDefault();
      if (isCurrent()) fail(node, event.message || 'the browser refused to start it');
    };
    worker.onmessageerror = () => isCurrent() && fail(node, 'its answer could not be read');
    if (reserved?.hasGreeted) boot(slot, program);
    return slot;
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
    dispose() {
      options.reserve?.end();
      spare?.terminate();
      spare = null;
      for (const node of [...slots.keys()]) end(node);
      release();
    },
  };
}

/**
 * All nodes in the page's own thread: the fallback, and the same in every other respect.
 * @param {Pick<import('./cores.js').LoadedCore['glue'], 'NodeHost'>} core
 * @param {string} key - of the module, as the setup has it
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
