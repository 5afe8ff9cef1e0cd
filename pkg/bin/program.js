// Runs the WASI build of the command-line program. It runs in a worker thread, so that the main thread stays free to
// receive Ctrl-C.

import { once } from 'node:events';
import { isatty } from 'node:tty';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { requireBuilt } from './usage-error.js';

const MODULE = fileURLToPath(new URL('consensus-lab.wasm', import.meta.url));

/** A native main thread has 8 MB. Frames of unoptimised WebAssembly are larger. */
const STACK_MB = 32;

/**
 * @typedef {object} ProgramData
 * @property {string} module  path of the WebAssembly module
 * @property {string[]} args
 * @property {string} columns  the terminal's width; empty for a pipe
 * @property {Int32Array} isCaught  a shared flag: the main thread has installed its handler for Ctrl-C
 * @property {Int32Array} isInterrupted  a shared flag: Ctrl-C or SIGTERM has arrived
 * @property {import('./lanes.js').Lane} [lane]  set in an instance that helps the first
 * @property {Uint8Array} [shared]  what the first instance has sent for the others
 */

/**
 * @param {string[]} args
 * @returns {Promise<number>} the exit status
 */
export async function runProgram(args) {
  requireBuilt(MODULE);
  const isCaught = new Int32Array(new SharedArrayBuffer(4));
  const isInterrupted = new Int32Array(new SharedArrayBuffer(4));
  // Touching `process.stdout` would make a pipe non-blocking.
  const columns = isatty(1) ? String(process.stdout.columns) : '';
  const worker = new Worker(new URL('program-worker.js', import.meta.url), {
    workerData: /** @satisfies {ProgramData} */ ({ module: MODULE, args, columns, isCaught, isInterrupted }),
    resourceLimits: { stackSizeMb: STACK_MB },
    // The program writes to the file descriptors itself. Forwarding the worker's streams would make them non-blocking.
    stdout: true,
    stderr: true,
  });
  // Ctrl-C kills the process until the program asks to catch it, as it does natively.
  const interrupt = () => Atomics.store(isInterrupted, 0, 1);
  worker.on('message', (message) => {
    if (typeof message === 'object') {
      // Output for a Windows console.
      const stream = message.fd === 1 ? process.stdout : process.stderr;
      stream.write(message.bytes);
      return;
    }
    for (const signal of ['SIGINT', 'SIGTERM']) {
      process.off(signal, interrupt);
      if (message === 'catch-interrupt') process.on(signal, interrupt);
    }
    Atomics.store(isCaught, 0, 1);
    Atomics.notify(isCaught, 0);
  });
  const [status] = await once(worker, 'exit');
  return status;
}
