// Runs the WASI build of the command-line program. It runs in a worker thread, so that the main thread stays free to
// receive Ctrl-C.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { isatty } from 'node:tty';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { brotliDecompressSync } from 'node:zlib';
import { requireBuilt } from './usage-error.js';

const MODULE = fileURLToPath(new URL('consensus-lab.wasm.brotli', import.meta.url));

/** About the size of the unpacked module, so that it is unpacked in one piece. */
const MODULE_BYTES = 8 << 20;

/** A native main thread has 8 MB. Frames of unoptimised WebAssembly are larger. */
const STACK_MB = 32;

/**
 * V8 optimises a function once it has run about this many bytes of code. With the default, 1.8 million in Node.js 20,
 * more than half of a short command's CPU time goes into functions that it has nearly finished with.
 */
const TIERING_BUDGET = 200_000_000;

/**
 * @typedef {object} ProgramData
 * @property {string} file  path of the packed module
 * @property {WebAssembly.Module} [module]  the first instance gets it in a message instead
 * @property {string[]} args
 * @property {string} columns  the terminal's width; empty for a pipe
 * @property {Int32Array} isDone  a shared flag: the main thread has carried out the last request
 * @property {Int32Array} isInterrupted  a shared flag: Ctrl-C or SIGTERM has arrived
 * @property {import('./lanes.js').Lane} [lane]  set in an instance that helps the first
 * @property {Uint8Array} [shared]  what the first instance has sent for the others
 */

/**
 * What only the main thread can do for the program: handle signals, and write to a Windows console.
 * @typedef {'catch-interrupt' | 'release-interrupt' | {fd: number, bytes: Uint8Array}} Request
 */

/**
 * @param {string[]} args
 * @returns {Promise<number>} the exit status
 */
export async function runProgram(args) {
  requireBuilt(MODULE);
  setFlagsFromString(`--wasm-tiering-budget=${TIERING_BUDGET}`);
  const isDone = new Int32Array(new SharedArrayBuffer(4));
  const isInterrupted = new Int32Array(new SharedArrayBuffer(4));
  // Touching `process.stdout` would make a pipe non-blocking.
  const columns = isatty(1) ? String(process.stdout.columns) : '';
  const worker = new Worker(new URL('program-worker.js', import.meta.url), {
    workerData: /** @satisfies {ProgramData} */ ({ file: MODULE, args, columns, isDone, isInterrupted }),
    resourceLimits: { stackSizeMb: STACK_MB },
    // The program writes to the file descriptors itself. Forwarding the worker's streams would make them non-blocking.
    stdout: true,
    stderr: true,
  });
  // While the thread is starting.
  worker.postMessage(new WebAssembly.Module(brotliDecompressSync(readFileSync(MODULE), { chunkSize: MODULE_BYTES })));
  // Ctrl-C kills the process until the program asks to catch it, as it does natively.
  const interrupt = () => Atomics.store(isInterrupted, 0, 1);
  const done = () => {
    Atomics.store(isDone, 0, 1);
    Atomics.notify(isDone, 0);
  };
  worker.on('message', (/** @type {Request} */ request) => {
    if (typeof request === 'object') {
      const stream = request.fd === 1 ? process.stdout : process.stderr;
      stream.write(request.bytes, done);
      return;
    }
    for (const signal of ['SIGINT', 'SIGTERM']) {
      process.off(signal, interrupt);
      if (request === 'catch-interrupt') process.on(signal, interrupt);
    }
    done();
  });
  const [status] = await once(worker, 'exit');
  return status;
}
