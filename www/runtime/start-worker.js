/** Starts node-worker.js in one of its roles. */

import { messageOf } from './checks.js';
import { SILENCE_MS_MAX, watchdog } from './clock.js';
import { spawnWorker } from './platform.js';

/** A node gets its code, and a port to the hub unless that is its parent. @typedef {'hub' | {program: import('./protocol.js').Program, port?: MessagePort}} Role */

/**
 * The worker can be used at once: messages wait here until it listens. No callback is called after `terminate`.
 * @param {URL} url
 * @param {Role} role
 * @param {(message: any) => void} onMessage
 * @param {(reason: string) => void} onFailure
 */
export function startWorker(url, role, onMessage, onFailure) {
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
      worker?.postMessage(role, typeof role === 'object' && role.port ? [role.port] : []);
      for (const early of waiting) worker?.postMessage(early);
    } catch (error) {
      fail(messageOf(error));
    }
    waiting = null;
  }

  spawnWorker(url, receive, fail).then(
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
