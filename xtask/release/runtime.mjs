// Records what real-time nodes store: each protocol's `save` records, stores and recording.

import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../shell.mjs';

/** @import { Cells, Protocol } from '../../www/runtime/types/step.js' */

/** With fewer than four nodes, it-chain makes no block. */
const MEMBERS = ['a', 'b', 'c', 'd'];
const OVER_SOCKETS = ['raft', 'watercraft', 'itchain', 'paxos'];
/** These have a step function, which the runtime refuses. */
export const SIMULATED_ONLY = ['vr'];
/** How long a cluster runs on after a request or a restart, so that the other nodes store something too. */
const SETTLE_MS = 4000;

/** A module that is built, or that belongs to the tests. @param {string} file */
export const load = (file) => import(pathToFileURL(path.join(ROOT, file)).href);

/** @returns {Promise<typeof import('../../www/runtime/types/runtime.js')>} */
export const runtime = () => load('pkg/runtime/index.js');

/** @param {string} key - like `raft` or `raft-sockets` */
export async function protocolOf(key) {
  const name = /** @type {import('../../www/runtime/types/step.js').ProtocolName} */ (key.replace(/-sockets$/, ''));
  return (await runtime()).loadProtocol(name, { sockets: name !== key });
}

/** The part of the cells that is for programs. @param {Cells} cells */
function valuesOf(cells) {
  return Object.fromEntries(Object.entries(cells).map(([id, { values }]) => [id, values]));
}

/**
 * Drives the step through one request, in virtual time, and returns node b's records.
 * @param {Protocol} protocol @param {string[]} members @param {string} request
 */
async function stepThrough(protocol, members, request) {
  const { StepNetwork } = await load('tests/support/step-network.mjs');
  const { nodes, disks } = new StepNetwork(protocol, members).serve(request);
  return {
    saved: /** @type {string[]} */ (disks.b),
    compacted: /** @type {string[]} */ (nodes.b.disk()),
  };
}

/** The cells of a node after a restart from records. @param {Protocol} protocol @param {string[]} members @param {string[]} disk */
export function restartFromRecords(protocol, members, disk, name = 'b') {
  return valuesOf(protocol.start({ name, members, disk }).node.cells());
}

/**
 * The cells of a node that starts alone from a store.
 * @param {Protocol} protocol @param {string[]} members @param {string} name @param {readonly string[]} entries
 */
export async function restartFromStore(protocol, members, name, entries) {
  const { createBus, memoryStore, runNode } = await runtime();
  const store = memoryStore();
  for (const entry of entries) await store.append(entry);
  /** @type {(step: {cells: Cells}) => void} */
  let onStep = () => {};
  /** @type {Promise<{cells: Cells}>} */
  const firstStep = new Promise((resolve) => {
    onStep = resolve;
  });
  const node = await runNode({ protocol, name, members, store, transport: createBus(), joinMs: 0, onStep });
  const { cells } = await firstStep;
  await node.stop();
  return valuesOf(cells);
}

/** Runs real workers through a request, a crash and a restart. @param {Protocol} protocol @param {string} request */
async function runCluster(protocol, request) {
  const { memoryStore, startCluster } = await runtime();
  const { insist, sleep } = await load('tests/support/real-time.mjs');
  /** @type {Map<string, import('../../www/runtime/types/runtime.js').Store>} */
  const opened = new Map();
  const store = (/** @type {string} */ name) => {
    const created = memoryStore();
    opened.set(name, created);
    return created;
  };
  const cluster = await startCluster({ protocol, members: MEMBERS, store, record: true });
  await sleep(SETTLE_MS);
  await insist(() => cluster.request('a', request));
  await sleep(SETTLE_MS);
  await cluster.crash('b');
  await cluster.restart('b');
  await sleep(SETTLE_MS);
  await cluster.stop();
  const stores = [];
  for (const [name, one] of opened) {
    const entries = await one.read();
    stores.push({ name, entries, values: await restartFromStore(protocol, MEMBERS, name, entries) });
  }
  return { stores, recording: cluster.recording() };
}

/**
 * @param {string} folder - of the release; gets `runtime/`
 * @returns {Promise<Record<string, string>>} each protocol's recording
 */
export async function writeRuntime(folder) {
  const { REQUESTS } = await load('tests/support/step-network.mjs');
  const target = path.join(folder, 'runtime');
  mkdirSync(target);
  /** @type {Record<string, string>} */
  const recordings = {};
  for (const key of [...Object.keys(REQUESTS), ...OVER_SOCKETS.map((name) => `${name}-sockets`)]) {
    const protocol = await protocolOf(key);
    const request = REQUESTS[key.replace(/-sockets$/, '')];
    const step = await stepThrough(protocol, MEMBERS, request);
    const restarted = restartFromRecords(protocol, MEMBERS, step.saved);
    const { stores = [], recording = '' } = SIMULATED_ONLY.includes(key) ? {} : await runCluster(protocol, request);
    const recorded = { key, members: MEMBERS, request, step, restarted, stores, recording };
    writeFileSync(path.join(target, `${key}.json`), `${JSON.stringify(recorded)}\n`);
    recordings[key] = recording;
  }
  return recordings;
}
