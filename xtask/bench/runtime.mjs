// The real-time runtime in Chromium: a message between workers, many writes at once, the download, and memory over time.
//
// A message is measured with two Raft nodes, by reads at the follower. Each is six passages in a row: four messages,
// the write of the follower's ticket to its store, and the request with its answer. The bare relay makes as many
// passages through the page with a string of a packet's size, so the difference is the runtime and Raft's steps. The
// two take turns, and the median pair counts.
//
// Memory is the JavaScript heap of the page and of each worker after a garbage collection, with its buffers, and the
// workers' wasm memories.

import path from 'node:path';
import { RUNTIME, sizeOf } from '../build/files.mjs';
import { serve } from '../serve.mjs';
import { say } from '../shell.mjs';
import { launch } from '../test/browsers.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {import('puppeteer-core').Page} Page */

const RELAY_RATIO_MAX = 2.2;
const BURST_WRITES = 200;
const CLIENTS_RATIO_MIN = 15;
const DOWNLOAD_MAX_KB = 390;
/** From the end of the first tenth of the run to its end. */
const GROWTH_MAX = 1.1;
const SETTINGS = { entry: '/pkg/runtime/index.js', params: { heartbeat: '500ms', no_leader: '3s', spread: '1s' } };

/** @template T @param {(page: Page) => Promise<T>} work */
export async function inBlankPage(work) {
  const server = await serve();
  const browser = await launch('chromium');
  try {
    const page = await browser.newPage();
    await page.goto(`${server.url}/tests/data/pages/blank.html`);
    return await work(page);
  } finally {
    await browser.close();
    await server.close();
  }
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
export async function runtimeRows(quick) {
  const pairs = await inBlankPage((page) => page.evaluate(messagePairs, SETTINGS, quick ? 5 : 15));
  pairs.sort((one, other) => one.own_us / one.bare_us - other.own_us / other.bare_us);
  const { own_us = Number.NaN, bare_us = Number.NaN } = pairs[pairs.length >> 1] ?? {};
  const files = ['index.js', 'node-worker.js', 'raft/core_bg.wasm'];
  const kB = files.reduce((sum, file) => sum + sizeOf(path.join(RUNTIME, file)).gzip, 0) / 1000;
  return [
    {
      what: 'a Raft message from worker to worker, against a bare relay',
      measured: `${(own_us / bare_us).toFixed(2)} × (${own_us.toFixed(0)} µs and ${bare_us.toFixed(0)} µs)`,
      budget: `${RELAY_RATIO_MAX} ×`,
      holds: own_us / bare_us <= RELAY_RATIO_MAX,
    },
    ...(await writeRows(quick)),
    {
      what: 'a page that only runs Raft nodes, gzip',
      measured: `${kB.toFixed(1)} kB`,
      budget: `${DOWNLOAD_MAX_KB} kB`,
      holds: kB <= DOWNLOAD_MAX_KB,
    },
  ];
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
async function writeRows(quick) {
  const { burst, pairs } = await inBlankPage((page) =>
    page.evaluate(measureWrites, SETTINGS, BURST_WRITES, quick ? 3 : 7),
  );
  pairs.sort((first, second) => first.many / first.one - second.many / second.one);
  const { one = Number.NaN, many = Number.NaN } = pairs[pairs.length >> 1] ?? {};
  return [
    {
      what: `${BURST_WRITES} simultaneous Raft writes on IndexedDB`,
      measured: `${burst.done} done, ${burst.newTerms} new terms`,
      budget: 'all done, in one term',
      holds: burst.done === BURST_WRITES && burst.newTerms === 0,
    },
    {
      what: 'Raft writes a second with 100 clients, against one, with a store of 10 ms',
      measured: `${(many / one).toFixed(1)} × (${many.toFixed(0)} and ${one.toFixed(0)})`,
      budget: `at least ${CLIENTS_RATIO_MIN} ×`,
      holds: many / one >= CLIENTS_RATIO_MIN,
    },
  ];
}

/** Runs in the page. @param {typeof SETTINGS} settings @param {number} burstWrites @param {number} pairCount */
async function measureWrites({ entry }, burstWrites, pairCount) {
  /** @type {typeof import('../../www/runtime/types/runtime.js')} */
  const { startCluster, indexedDbStore } = await import(entry);
  /** @param {number} ms @returns {Promise<void>} */
  const sleep = (ms) => new Promise((wake) => setTimeout(wake, ms));
  /** @param {(name: string) => import('../../www/runtime/types/runtime.js').Store} store */
  async function start(store) {
    // The handbook's.
    const params = { heartbeat: '100ms', no_leader: '500ms', spread: '500ms' };
    const cluster = await startCluster({ protocol: 'raft', members: ['a', 'b', 'c'], params, store });
    while ((await cluster.request('a', 'write x=0')).status !== 'done') await sleep(100);
    const leader = (await cluster.cells('a'))?.['leader']?.values[0] ?? 'a';
    let value = 0;
    return {
      stop: () => cluster.stop(),
      term: async () => Number((await cluster.cells(leader))?.['term']?.values[0]),
      async write() {
        value += 1;
        return (await cluster.request(leader, `write x=${value}`)).status === 'done';
      },
    };
  }

  const durable = await start((name) => indexedDbStore(`burst-${name}`));
  const term = await durable.term();
  const areDone = await Promise.all(Array.from({ length: burstWrites }, durable.write));
  const burst = { done: areDone.filter(Boolean).length, newTerms: (await durable.term()) - term };
  await durable.stop();

  const slow = await start(() => ({ read: () => [], append: () => sleep(10), replace: () => sleep(10) }));
  const perSecond = async (/** @type {number} */ clients) => {
    const began = performance.now();
    let done = 0;
    const client = async () => {
      while (performance.now() - began < 2000) if (await slow.write()) done += 1;
    };
    await Promise.all(Array.from({ length: clients }, client));
    return (1000 * done) / (performance.now() - began);
  };
  const pairs = [];
  for (let pair = 0; pair < pairCount; pair += 1) pairs.push({ one: await perSecond(1), many: await perSecond(100) });
  await slow.stop();
  return { burst, pairs };
}

/** Runs in the page. @param {typeof SETTINGS} settings @param {number} count */
async function messagePairs({ entry, params }, count) {
  const READS = 500;
  const PASSAGES = 6;
  /** @type {typeof import('../../www/runtime/types/runtime.js')} */
  const { startCluster } = await import(entry);
  const cluster = await startCluster({ protocol: 'raft', members: ['a', 'b'], params });
  while ((await cluster.request('a', 'write x=1')).status !== 'done')
    await new Promise((wake) => setTimeout(wake, 100));
  const follower = (await cluster.cells('a'))?.['role']?.values[0] === 'leader' ? 'b' : 'a';
  const own = async () => {
    for (let read = 0; read < READS; read += 1) {
      if ((await cluster.request(follower, 'read x')).text !== '1') throw new Error('A read has failed.');
    }
  };
  await own();
  const echo = URL.createObjectURL(new Blob(['onmessage = ({ data }) => postMessage(data)']));
  const workers = [new Worker(echo), new Worker(echo)];
  const bare = () =>
    new Promise((done) => {
      let left = READS * PASSAGES;
      for (const [index, worker] of workers.entries()) {
        worker.onmessage = ({ data }) => {
          left -= 1;
          if (left > 0) workers[1 - index]?.postMessage(data);
          else done(undefined);
        };
      }
      workers[0]?.postMessage('x'.repeat(250));
    });
  const timed_us = async (/** @type {() => Promise<unknown>} */ work) => {
    const began = performance.now();
    await work();
    return (1000 * (performance.now() - began)) / (READS * PASSAGES);
  };
  const pairs = [];
  for (let pair = 0; pair < count; pair += 1)
    pairs.push({ own_us: await timed_us(own), bare_us: await timed_us(bare) });
  await cluster.stop();
  return pairs;
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
export function soakRows(quick) {
  const minutes = quick ? 1 : 10;
  return inBlankPage(async (page) => {
    const progress = await page.evaluateHandle(startRequests, SETTINGS);
    const samples_MB = [];
    for (let tenth = 0; tenth < 10; tenth += 1) {
      await new Promise((wake) => setTimeout(wake, minutes * 6000));
      samples_MB.push((await memoryOf(page)) / 1e6);
      say(`${samples_MB.at(-1)?.toFixed(2)} MB`);
    }
    const { done } = await progress.jsonValue();
    const [first = Number.NaN, last = Number.NaN] = [samples_MB[0], samples_MB.at(-1)];
    const what = `memory of three Raft workers over ${minutes} min and ${done} requests`;
    const measured = `from ${first.toFixed(2)} MB to ${last.toFixed(2)} MB`;
    return [{ what, measured, budget: `${GROWTH_MAX} ×`, holds: done > 0 && last <= first * GROWTH_MAX }];
  });
}

/** Runs in the page: one client at each node. @param {typeof SETTINGS} settings */
async function startRequests({ entry, params }) {
  /** @type {typeof import('../../www/runtime/types/runtime.js')} */
  const { startCluster } = await import(entry);
  const cluster = await startCluster({ protocol: 'raft', members: ['a', 'b', 'c'], params });
  const progress = { done: 0 };
  const client = async (/** @type {string} */ name) => {
    for (let count = 0; ; count += 1) {
      const { status } = await cluster.request(name, count % 2 ? `read ${name}` : `write ${name}=${count}`);
      if (status === 'done') progress.done += 1;
      await new Promise((wake) => setTimeout(wake, 20));
    }
  };
  for (const name of cluster.members) void client(name);
  return progress;
}

/** @param {Page} page @returns {Promise<number>} bytes */
async function memoryOf(page) {
  let bytes = 0;
  for (const session of [await page.createCDPSession(), ...page.workers().map(({ client }) => client)]) {
    const { result: prototype } = await session.send('Runtime.evaluate', {
      expression: 'WebAssembly.Memory.prototype',
    });
    // This collects the garbage too.
    const { objects } = await session.send('Runtime.queryObjects', { prototypeObjectId: prototype.objectId ?? '' });
    const { usedSize, backingStorageSize } = await session.send('Runtime.getHeapUsage');
    const functionDeclaration = 'function () { return this.reduce((sum, { buffer }) => sum + buffer.byteLength, 0); }';
    const { result } = await session.send('Runtime.callFunctionOn', {
      objectId: objects.objectId,
      functionDeclaration,
    });
    bytes += usedSize + backingStorageSize + result.value;
  }
  return bytes;
}
