/**
 * The run loop. It advances a core, forwards the core's commands to the nodes over the bus, and regularly yields to the
 * event loop. Operations are serialized.
 */

import { guarded } from './error.js';

/** How long the main thread works before yielding. */
const WORK_MS = 8;
/** A slice that reads frames is longer, because it ends by seeking back. */
const READ_MS = 30;

/** @typedef {import('./shapes.js').JobRequest} JobRequest */
/**
 * The class `Core`, with the types of its requests. `Lab` in messages.js describes each result.
 * @typedef {Omit<InstanceType<import('./cores.js').LoadedCore['glue']['Core']>, 'view' | 'locate' | 'change' | 'begin'> & {
 *   view: (request: import('./shapes.js').ViewRequest) => any,
 *   locate: (place: import('./shapes.js').Place) => number | undefined,
 *   change: (change: import('./shapes.js').RunChange) => void,
 *   begin: (job: JobRequest) => void}} Core
 */

/**
 * @typedef {object} Drive
 * @property {Core} core
 * @property {import('./bus.js').Bus | null} bus - null until the nodes can be reached
 * @property {boolean} isDisposed
 * @property {boolean} isBroken - the core has crashed
 * @property {number} answers - the number of responses received from nodes
 * @property {(() => void) | null} wake - resolves the pending wait for a response
 * @property {Promise<unknown>} last - the tail of the operation queue
 * @property {number} turn - a generation counter; operations of an older generation are cancelled
 * @property {{frame: number, timeMs: number} | null} origin - where the running operation must return, even if it is
 *   cancelled
 */

/** @param {Core} core @returns {Drive} */
export function createDrive(core) {
  return {
    core,
    bus: null,
    isDisposed: false,
    isBroken: false,
    answers: 0,
    wake: null,
    last: Promise.resolve(),
    turn: 0,
    origin: null,
  };
}

/** Stops the nodes after the core has crashed. @param {Drive} drive */
export function abandon(drive) {
  drive.isBroken = true;
  drive.bus?.dispose();
  drive.wake?.();
}

/** Bus callbacks that forward node events to the core. @param {Drive} drive @returns {import('./bus.js').BusEvents} */
export function eventsFor(drive) {
  const forward = (/** @type {() => void} */ deliver) => {
    if (drive.isDisposed || drive.isBroken) return;
    try {
      deliver();
    } catch {
      // If the core crashed, its next call reports the error.
    }
    drive.answers += 1;
    drive.wake?.();
  };
  return {
    onAnswer: (node, ticket, bytes) => forward(() => drive.core.change({ do: 'answer', node, ticket, bytes })),
    onFailure: (node, why) => forward(() => drive.core.change({ do: 'fail', node, text: why })),
  };
}

/**
 * Starts a new generation, which cancels the running operations.
 * @param {Drive} drive
 * @returns {() => boolean} whether this generation is still current
 */
export function takeTurn(drive) {
  returnToOrigin(drive);
  drive.turn += 1;
  return sameTurn(drive);
}

/** @param {Drive} drive */
export function returnToOrigin(drive) {
  const { core, origin } = drive;
  drive.origin = null;
  if (origin !== null && !drive.isDisposed && !drive.isBroken) guarded(() => core.seek(origin.frame));
}

/**
 * An operation that will return does not move the shown frame, although the core is ahead of it meanwhile.
 * @param {Drive} drive
 * @returns {import('./messages.js').Status}
 */
export function statusOf({ core, origin }) {
  return { ...core.status(), ...origin };
}

/** Joins the current generation. @param {Drive} drive @returns {() => boolean} whether it is still current */
export function sameTurn(drive) {
  const mine = drive.turn;
  return () => mine === drive.turn;
}

/**
 * Queues an operation after all earlier ones.
 * @template T
 * @param {Drive} drive
 * @param {() => Promise<T>} work
 * @returns {Promise<T>}
 */
export function inTurn(drive, work) {
  const result = drive.last.then(work, work);
  drive.last = result.catch(() => undefined);
  return result;
}

/**
 * Runs until a limit is reached, waiting for nodes and yielding to the event loop as needed. The core may get ahead of
 * the workers, but this resolves only when they have confirmed every frame, even if it is cancelled.
 * @param {Drive} drive
 * @param {{untilMs: number, eventsMax: number}} limits
 * @param {() => boolean} isWanted
 * @returns {Promise<boolean>} whether it stopped at a frame that matches the watched query
 */
export async function run(drive, { untilMs, eventsMax }, isWanted) {
  const { core } = drive;
  if (!isWanted()) return false;
  let left = eventsMax;
  let yieldedAt = performance.now();
  while (!drive.isDisposed) {
    // With a limit of 0, the core only waits for its workers.
    const limit = isWanted() ? left : 0;
    const progress = guarded(() => core.run(untilMs, limit, WORK_MS));
    left -= core.view({ of: 'taken' });
    const seen = drive.answers;
    dispatchCommands(drive);
    if (progress === 'waiting') {
      if (drive.answers === seen) {
        await nextAnswer(drive);
        yieldedAt = performance.now();
      }
    } else if (progress === 'behind' ? !isWanted() : progress !== 'events' || limit < 1) {
      return progress === 'found' && isWanted();
    }
    if (performance.now() - yieldedAt >= WORK_MS) yieldedAt = await nextTask();
  }
  return false;
}

/**
 * Replays and verifies a saved run, waiting for nodes and yielding to the event loop as needed.
 * @param {Drive} drive
 * @param {import('./messages.js').SavedRun} record
 * @param {import('./messages.js').Watcher} watcher
 * @returns {Promise<import('./shapes.js').Replayed>}
 */
export async function restore(drive, record, { onProgress, isCancelled }) {
  const { core } = drive;
  // The core would copy the other fields too, which hold the script and a plug-in's code.
  const { actions, branches, branch, frame, columns, fingerprint = '', removed = [] } = record;
  const saved = { actions, branches, branch, frame, columns, fingerprint, removed };
  guarded(() => core.begin({ kind: 'restore', saved }));
  while (!drive.isDisposed) {
    const found = guarded(() => core.work('restore', READ_MS, isCancelled()));
    const seen = drive.answers;
    dispatchCommands(drive);
    if (typeof found === 'object') return found;
    if (found !== 'waiting') {
      onProgress(core.status().frames, found);
      await nextTask();
    } else if (drive.answers === seen) await nextAnswer(drive);
  }
  throw new DOMException('This run has ended.', 'AbortError');
}

/**
 * Runs a job that replays whole branches, in time slices, yielding between them.
 * @template T
 * @param {Drive} drive
 * @param {JobRequest} job
 * @param {() => boolean} [isWanted]
 * @returns {Promise<T | null>} null if the job was cancelled
 */
export async function runJob(drive, job, isWanted = () => true) {
  if (drive.isDisposed) return null;
  guarded(() => drive.core.begin(job));
  for (;;) {
    const found = guarded(() => drive.core.work(job.kind, WORK_MS, false));
    if (found !== undefined) return found;
    await nextTask();
    if (drive.isDisposed || !isWanted()) {
      drive.core.work(job.kind, 0, true);
      return null;
    }
  }
}

/**
 * Reads frames of the shown branch in time slices. Between those, the position is unchanged.
 * @template T
 * @param {Drive} drive
 * @param {readonly number[]} frames - in ascending order, which is the quickest
 * @param {(frame: import('./messages.js').Frame) => T} read
 */
export async function mapFrames(drive, frames, read) {
  const { core } = drive;
  const { branch } = core.status();
  /** @type {T[]} */
  const results = [];
  while (results.length < frames.length && !drive.isDisposed) {
    const here = core.status();
    const endAt = performance.now() + READ_MS;
    do {
      guarded(() => core.seek(frames[results.length] ?? 0, branch));
      results.push(read(core.frame()));
    } while (results.length < frames.length && performance.now() < endAt);
    core.seek(here.frame, here.branch);
    await nextTask();
  }
  if (drive.isDisposed) throw new Error('This run has ended.');
  return results;
}

/**
 * Terminates all workers. Each is respawned on its node's next step.
 * @param {Drive} drive
 * @returns {Promise<void>}
 */
export function rest(drive) {
  takeTurn(drive);
  return inTurn(drive, async () => {
    if (drive.isDisposed || drive.isBroken) return;
    drive.core.change({ do: 'rest' });
    dispatchCommands(drive);
  });
}

/** @param {Drive} drive */
export function dispose(drive) {
  if (drive.isDisposed) return;
  drive.isDisposed = true;
  drive.bus?.dispose();
  drive.wake?.();
  // Free the core after pending operations have finished. A crashed core cannot be freed.
  drive.last = drive.last.finally(() => drive.isBroken || drive.core.free());
}

/** @param {Drive} drive */
function dispatchCommands({ core, bus }) {
  for (const command of core.commands()) {
    if (command.kind === 'stop') bus?.stop(command.node);
    else bus?.post(command.node, command.ticket, command.bytes);
  }
}

/** @param {Drive} drive */
async function nextAnswer(drive) {
  await new Promise((resolve) => {
    drive.wake = () => resolve(undefined);
  });
  drive.wake = null;
}

/** Yields to the event loop. @returns {Promise<number>} the time at which it resumed */
export function nextTask() {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      port1.close();
      resolve(performance.now());
    };
    port2.postMessage(null);
  });
}
