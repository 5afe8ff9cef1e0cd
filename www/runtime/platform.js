/** What differs between a browser and Node.js: reading the package's files, and starting a worker. */

import { openWorker, scriptOf } from './open-worker.js';
import { messageOf } from './checks.js';

/** The name is a variable, so that a bundler for the browser leaves it alone. @param {string} name */
export const importBuiltIn = (name) => import(name);

/** Firefox can hang when a worker starts workers of its own. It has no `vendor`, and nor has Node.js. */
export const nestsWorkers = () => Boolean(Object(globalThis.navigator).vendor);

/** Whether a file has to be reached through Node's own modules. @param {URL} url */
const isNodeFile = (url) => url.protocol === 'file:' && 'process' in globalThis;

/** @param {URL} url @returns {Promise<Uint8Array<ArrayBuffer>>} */
export async function readWasm(url) {
  try {
    if (isNodeFile(url)) return await (await importBuiltIn('node:fs/promises')).readFile(url);
    const response = await fetch(url);
    if (!response.ok) throw new Error(`the server answered ${response.status}`);
    const bytes = new Uint8Array(await response.arrayBuffer());
    if (String.fromCharCode(...bytes.subarray(0, 4)) === '\0asm') return bytes;
    throw new Error('it is not a WebAssembly module. A bundler may have moved it');
  } catch (error) {
    throw new Error(`${url} could not be loaded: ${messageOf(error)}.`);
  }
}

/**
 * @template Message
 * @param {URL} url
 * @param {(message: Message) => void} onMessage
 * @param {(reason: string) => void} onFailure
 * @returns {Promise<{postMessage: (message: unknown, transfer?: Transferable[]) => void, terminate: () => void}>}
 */
export async function spawnWorker(url, onMessage, onFailure) {
  if (isNodeFile(url)) {
    const threads = await importBuiltIn('node:worker_threads');
    // A worker rejects some of its parent's options, such as --input-type.
    const thread = new threads.Worker(url, { execArgv: [] });
    return thread.on('message', onMessage).on('error', (/** @type {unknown} */ error) => onFailure(messageOf(error)));
  }
  const { href, release } = scriptOf(url);
  const worker = openWorker(href, 'module');
  worker.onmessage = ({ data }) => onMessage(data);
  worker.onmessageerror = () => onFailure('its message could not be read');
  worker.onerror = (event) => {
    event.preventDefault();
    onFailure(event.message || `the browser did not start ${url}`);
  };
  return {
    postMessage: (message, transfer = []) => worker.postMessage(message, transfer),
    terminate() {
      worker.terminate();
      release();
    },
  };
}
