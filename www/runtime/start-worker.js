/** Starts node-worker.js in one of its roles. */

import { messageOf } from './checks.js';
import { SILENCE_MS_MAX, watchdog } from './clock.js';
import { spawnWorker } from './platform.js';
import { stepFile } from './step-files.js';

/** A node gets its code and its port to the hub. @typedef {'hub' | {program: import('./protocol.js').Program, port: MessagePort}} Role */

/**
 * The worker can be used at once: messages wait here until it listens. No callback is called after `terminate`.
 * @param {Role} role
 * @param {(message: any) => void} onMessage
 * @param {(reason: string) => void} onFailure
 */
export function startWorker(role, onMessage, onFailure) {
  /** @type {Awaited<ReturnType<typeof spawnWorker>> | undefined} */
  let worker;
  /** Null once the worker listens. @type {unknown[] | null} */
  let waiting = [];
  let isTerminated = false;
  const cancelWatchdog = watchdog(SILENCE_MS_MAX, () => fail('it does not answer'));

  /** @param {string} reason */
  function fail(reason) {
    if (!isTerminated) onFailure(reason);
  }

  /** @param {unknown} message */
  function receive(message) {
    if (isTerminated) return;
    if (!waiting) return onMessage(message);
    cancelWatchdog();
    try {
      worker?.postMessage(role, role === 'hub' ? [] : [role.port]);
      for (const early of waiting) worker?.postMessage(early);
    } catch (error) {
      fail(messageOf(error));
    }
    waiting = null;
  }

  spawnWorker(stepFile('worker'), receive, fail).then(
    (spawned) => {
      worker = spawned;
      if (isTerminated) worker.terminate();
    },
    (error) => fail(messageOf(error)),
  );
  return {
    /** @param {unknown} message */
    postMessage(message) {
      if (waiting) waiting.push(message);
      else worker?.postMessage(message);
    },
    terminate() {
      isTerminated = true;
      cancelWatchdog();
      worker?.terminate();
    },
  };
}
