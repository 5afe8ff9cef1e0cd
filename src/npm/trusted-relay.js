// The thread of trusted.js: passes each message to the process of trusted-engine.js, and sends exactly one reply.

import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { workerData } from 'node:worker_threads';
import { send } from './lanes.js';

const ENGINE = fileURLToPath(new URL('trusted-engine.js', import.meta.url));
/** A runaway allocation mostly meets the engine's time limit before this one, and then its steps are known. */
const HEAP_MB = 2048;
/** The engine stops its own calls much sooner, unless they are stuck in a built-in function. */
const SILENCE_MS_MAX = 60_000;

const channel = /** @type {import('./lanes.js').Channel} */ (workerData);
/** @type {import('node:child_process').ChildProcess | undefined} */
let engine;
/** Runs while a reply is due. @type {NodeJS.Timeout | undefined} */
let deadline;

/** @param {string} text */
function reply(text) {
  if (!deadline) return;
  clearTimeout(deadline);
  deadline = undefined;
  send(channel, Buffer.from(text));
}

/** @param {string} why */
function stop(why) {
  engine?.kill('SIGKILL');
  engine = undefined;
  reply(`-${why}`);
}

/** The process ends by itself when this thread does. */
function start() {
  const flags = [`--max-old-space-size=${HEAP_MB}`, '--single-threaded-gc'];
  const started = spawn(process.execPath, [...flags, ENGINE], { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
  let isOutOfMemory = false;
  started.stderr?.on('data', (bytes) => {
    isOutOfMemory ||= /out of memory|invalid size error|invalid (array|table) (length|size)/i.test(String(bytes));
  });
  started.on('message', (text) => started === engine && reply(String(text)));
  started.on('error', (error) => started === engine && stop(`Node.js cannot be run: ${error.message}`));
  started.on('close', () => {
    if (started !== engine) return;
    stop(isOutOfMemory ? 'out of memory: look for an array or a text that grows without end' : 'Node.js has ended');
  });
  return started;
}

channel.port.on('message', (/** @type {Uint8Array} */ bytes) => {
  const message = JSON.parse(Buffer.from(bytes).toString());
  if (message.load) {
    engine?.kill('SIGKILL');
    engine = start();
  }
  deadline = setTimeout(() => stop('one call has not returned: look for an endless loop'), SILENCE_MS_MAX);
  if (engine) engine.send(message);
  else reply('-Node.js has ended');
});
