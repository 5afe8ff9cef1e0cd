/**
 * The worker of one node in a cluster. It owns the node's state and timers. Its transport and its store are in the hub,
 * and reached by messages. worker-handle.js is the other side.
 *
 * A packet crosses as a string, which is copied much faster than an object. On its way out, its receiver's name and a
 * space come first.
 */

import { messageOf } from './checks.js';
import { Clock } from './clock.js';
import { openNode } from './node.js';
import { instantiate } from './protocol.js';

/** @import { FromWorker, Start, ToWorker } from './worker-handle.js' */

/** @type {MessagePort} */
let hub;
/** An instant write, which shares its message with the packet that follows it. @type {Extract<FromWorker, {type: 'write'}> | null} */
let heldWrite = null;
/** @type {import('./protocol.js').Program} */
let program;
/** @type {import('./protocol.js').LoadedProtocol} */
let protocol;
/** @type {import('./types/runtime.js').RunningNode} */
let node;
/** @type {import('./node.js').Controls} */
let controls;
/** @type {import('./node.js').Hosting} */
const hosting = {
  isInCluster: true,
  onReleased: postHeldWrite,
  onControls: (given) => {
    controls = given;
  },
  onFarewell: (packet) => post({ type: 'farewell', packet }),
};
/** @type {(packet: string) => void} */
let receive = () => {};
/** @type {(error: string | undefined) => void} */
let onWritten = () => {};

function postHeldWrite() {
  if (heldWrite) hub.postMessage(heldWrite);
  heldWrite = null;
}

/** @param {FromWorker} message */
function post(message) {
  if (heldWrite && typeof message === 'string') {
    heldWrite.packet = message;
    postHeldWrite();
  } else {
    postHeldWrite();
    hub.postMessage(message);
  }
}

/** @param {'append' | 'replace'} method @param {string} entry @param {boolean} isInstant @returns {Promise<void> | void} */
function write(method, entry, isInstant) {
  heldWrite = { type: 'write', method, entry };
  // The recorder must have a step before it sees the step's packets.
  if (!isInstant || hosting.onReport) postHeldWrite();
  if (isInstant) return;
  return new Promise((resolve, reject) => {
    onWritten = (error) => (error === undefined ? resolve() : reject(new Error(error)));
  });
}

/** @param {Start} start */
async function start({ settings, seat, entries, isStoreInstant, clock, isRecorded, startsAtZero, reportsSteps }) {
  hosting.seat = seat;
  hosting.isStoreInstant = isStoreInstant;
  hosting.clock = new Clock(clock);
  // As in the simulator, all nodes start at time 0, and a recording counts their dials from 0.
  if (startsAtZero) hosting.startMs = 0;
  if (isRecorded) {
    hosting.firstAttempt = 0;
    hosting.onReport = (report) => post({ type: 'report', report });
    hosting.onLoss = (id, cause) => post({ type: 'loss', id, cause });
  }
  /** @type {import('./node.js').Options} */
  const options = {
    ...settings,
    // The cluster has given all its nodes the same settings, and the bus refuses a name in use.
    joinMs: 0,
    transport: {
      open(_, given) {
        receive = given;
        return { send: (to, packet) => post(`${to} ${packet}`), close() {} };
      },
    },
    store: {
      read: () => entries.splice(0),
      append: (entry) => write('append', entry, isStoreInstant),
      replace: (entry) => write('replace', entry, isStoreInstant),
    },
    onProblem: (problem) => post({ type: 'problem', problem }),
  };
  if (reportsSteps) options.onStep = (step) => post({ type: 'step', step });
  node = await openNode(protocol, options, hosting);
}

/** @param {import('./worker-handle.js').Call} call */
async function resultOf(call) {
  if (call.type === 'request') {
    // The simulator would send a repeated request again if it was recorded before its time.
    hosting.clock?.catchUp(call.sentMs);
    return node.request(call.request, call.options);
  }
  if (call.type === 'cells') return node.cells();
  if (call.type === 'load') protocol = await instantiate(program);
  else if (call.type === 'freeze') await controls.freeze(call.awaitsWrites);
  else if (call.type === 'reconfigure') controls.reconfigure(call.settings, call.added);
  else if (call.type === 'timer') controls.operateTimer(call.verb, call.timer);
  else await start(call);
  return true;
}

/** @param {ToWorker} data */
function onMessage(data) {
  if (typeof data === 'string') receive(data);
  else if (data.type === 'written') onWritten(data.error);
  else if (data.type === 'thaw') controls.thaw();
  else if (data.type === 'round-trip') hosting.roundTripMs = data.ms;
  else {
    resultOf(data).then(
      (value) => post({ type: 'result', id: data.id, value }),
      (error) => post({ type: 'result', id: data.id, error: messageOf(error) }),
    );
  }
}

/** Makes this worker a node's. @param {typeof program} given @param {MessagePort} port */
export function hostNode(given, port) {
  program = given;
  hub = port;
  hub.onmessage = ({ data }) => onMessage(data);
}
