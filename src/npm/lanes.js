// The lanes of src/host/lanes.rs: further instances of the program, each in a worker thread, that send texts to the first.

import { MessageChannel, Worker, receiveMessageOnPort, resourceLimits } from 'node:worker_threads';

/** @typedef {import('./program.js').ProgramData} ProgramData */
/**
 * @typedef {object} Channel  lets a thread without an event loop wait for another
 * @property {import('node:worker_threads').MessagePort} port  carries texts, and `null` at the end
 * @property {Int32Array} sent  a shared count of those messages
 */
/** @typedef {Channel & {number: number, worker?: Worker}} Lane  only the first instance sees its worker */

/** A lane that is silent for this long while its result is awaited has died, for example for lack of memory. */
const SILENCE_MS_MAX = 120_000;

/** @param {Channel} channel @param {Uint8Array | null} text */
export function send({ port, sent }, text) {
  port.postMessage(text);
  Atomics.add(sent, 0, 1);
  Atomics.notify(sent, 0);
}

/** @param {ProgramData} data @param {number} number @returns {Lane} */
function start(data, number) {
  const { port1, port2 } = new MessageChannel();
  const lane = { number, port: port2, sent: new Int32Array(new SharedArrayBuffer(4)) };
  const options = { workerData: { ...data, lane }, transferList: [port2], resourceLimits, stdout: true, stderr: true };
  const worker = new Worker(new URL('program-worker.js', import.meta.url), options);
  worker.unref();
  return { ...lane, port: port1, worker };
}

/** @param {Channel} channel @param {boolean} waits @returns {Uint8Array | null | undefined} `null` at its end */
export function receive({ port, sent }, waits) {
  for (;;) {
    const seen = Atomics.load(sent, 0);
    const received = receiveMessageOnPort(port);
    if (received || !waits) return received?.message;
    if (Atomics.wait(sent, 0, seen, SILENCE_MS_MAX) === 'timed-out') return null;
  }
}

/**
 * @param {ProgramData} data
 * @param {() => WebAssembly.Memory} memory
 * @param {() => boolean} isRepeatable - whether another instance could read all that this one has
 */
export function laneImports(data, memory, isRepeatable) {
  /** @type {Map<number, Lane>} */
  const lanes = new Map();
  /** @type {Uint8Array | null | undefined} */
  let text;
  /** @param {number} at @param {number} len */
  const bytes = (at, len) => new Uint8Array(memory().buffer, at >>> 0, len);
  return {
    /** @param {number} count */
    start_lanes(count) {
      if (data.lane) return data.lane.number;
      for (const { worker } of lanes.values()) worker?.terminate();
      lanes.clear();
      for (let number = 1; number < count && isRepeatable(); number++) lanes.set(number, start(data, number));
      return 0;
    },
    /** @param {number} at @param {number} len */
    send_text(at, len) {
      if (data.lane) send(data.lane, bytes(at, len).slice());
      else data.shared = bytes(at, len).slice();
    },
    /** @param {number} number @param {number} waits */
    receive_text(number, waits) {
      const lane = lanes.get(number);
      text = number === 0 ? data.shared : lane && receive(lane, waits !== 0);
      if (text === null) lanes.delete(number);
      return text?.length ?? -1;
    },
    /** @param {number} at @param {number} len */
    copy_text: (at, len) => bytes(at, len).set(text ?? []),
  };
}
