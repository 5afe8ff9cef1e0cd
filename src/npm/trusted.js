// The engine of `--trust`, for the imports of src/bin/consensus-lab/trusted.rs. The protocol runs in a process of its
// own, because V8 aborts a whole process when it runs out of memory. The program cannot wait for a process, so a thread
// passes the messages on: trusted-relay.js.

import { MessageChannel, Worker } from 'node:worker_threads';
import { receive } from './lanes.js';

/** @param {() => WebAssembly.Memory} memory */
export function trustedImports(memory) {
  /** @type {import('./lanes.js').Channel | undefined} */
  let relay;
  /** @type {Uint8Array} */
  let reply = new Uint8Array();
  /** @param {number} at @param {number} len */
  const bytes = (at, len) => new Uint8Array(memory().buffer, at >>> 0, len);
  return {
    /** @param {number} at @param {number} len */
    ask(at, len) {
      relay ??= startRelay();
      relay.port.postMessage(bytes(at, len).slice());
      reply = receive(relay, true) ?? Buffer.from('-Node.js has not answered');
      return reply.length;
    },
    /** @param {number} at @param {number} len */
    copy_reply: (at, len) => bytes(at, len).set(reply),
  };
}

/** @returns {import('./lanes.js').Channel} */
function startRelay() {
  const { port1, port2 } = new MessageChannel();
  const sent = new Int32Array(new SharedArrayBuffer(4));
  const options = { workerData: { port: port2, sent }, transferList: [port2], stdout: true, stderr: true };
  new Worker(new URL('trusted-relay.js', import.meta.url), options).unref();
  return { port: port1, sent };
}
