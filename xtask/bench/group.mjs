// `joinGroup`: its size, the cost of a change and its memory over a bus in this process, and a new host in Chromium.
// Also what its versions cost the simulator.

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import v8 from 'node:v8';
import vm from 'node:vm';
import { commandLine } from '../build/cargo.mjs';
import { RUNTIME, sizeOf } from '../build/files.mjs';
import { inBlankPage } from './runtime.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @import { Group, Transport } from '../../www/runtime/types/runtime.js' */

const CHANGES = 1000;
const WAIT_MS_MAX = 60_000;

/** @param {string} what @param {number} value @param {number} max @param {string} unit @returns {Row} */
export function atMost(what, value, max, unit) {
  return { what, measured: `${Number(value.toPrecision(3))} ${unit}`, budget: `${max} ${unit}`, holds: value <= max };
}

/** @param {() => boolean} isDone */
export async function until(isDone) {
  for (const endMs = Date.now() + WAIT_MS_MAX; !isDone(); await sleep(10))
    if (Date.now() > endMs) throw new Error(`This never happened: ${isDone}`);
}

/** @template T @param {string} names @param {(member: Group, all: Group[], sent: {chars: number}) => Promise<T>} work */
async function inGroup(names, work) {
  /** @type {typeof import('../../www/runtime/types/runtime.js')} */
  const { createBus, joinGroup, memoryStore } = await import(pathToFileURL(path.join(RUNTIME, 'index.js')).href);
  const bus = createBus();
  const sent = { chars: 0 };
  /** @type {Transport} */
  const transport = {
    open: (name, receive) =>
      bus.open(name, (packet) => {
        sent.chars += packet.length;
        receive(packet);
      }),
  };
  const options = { transport, store: memoryStore, joinOnly: false };
  const all = await Promise.all([...names].map((name) => joinGroup('bench', { ...options, name })));
  try {
    await until(() => all.every(({ peers, host }) => peers.length === all.length && host === 'a'));
    return await work(/** @type {Group} */ (all.at(-1)), all, sent);
  } finally {
    await Promise.all(all.map((group) => group.leave()));
  }
}

/** @param {Group} group @param {number} keys */
async function fill(group, keys) {
  for (let key = 0; key < keys; key += 1) await group.set(`k${key}`, 'x'.repeat(key === 0 ? 16_384 : 1000));
}

/** @param {number} keys */
function costOfChanges(keys) {
  return inGroup('abc', async (member, _, sent) => {
    await fill(member, keys);
    sent.chars = 0;
    const before = process.cpuUsage();
    for (let count = 0; count < CHANGES; count += 1) await member.set('k1', count);
    return { cpu_us: process.cpuUsage(before).user, chars: sent.chars };
  });
}

/** The growth of the heap and the wasm memories after the first tenth. @param {number} keys */
function memoryGrowth(keys) {
  v8.setFlagsFromString('--expose-gc');
  const usedBytes = () => {
    vm.runInNewContext('gc(); gc()');
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
  return inGroup('ab', async (member) => {
    let earlyBytes = 0;
    for (let first = 0; first < keys; first += 100) {
      if (first === keys / 10) earlyBytes = usedBytes();
      const batch = Array.from({ length: 100 }, (_, index) => `k${first + index}`);
      await Promise.all(batch.flatMap((key) => [member.set(key, 1), member.delete(key)]));
    }
    return usedBytes() / earlyBytes;
  });
}

/** @param {import('puppeteer-core').Page} first */
async function medianTakeOverMs(first) {
  const tabs = [];
  for (let count = 0; count < 4; count += 1) {
    const tab = await first.browserContext().newPage();
    await tab.goto(first.url());
    await tab.evaluate(`import('/pkg/runtime/index.js').then(async ({ joinGroup }) => {
      const group = await joinGroup('bench');
      window.tookOver = new Promise((resolve) => group.subscribe(() => group.isHost && resolve(Date.now())));
    })`);
    tabs.push(tab);
  }
  const times = [];
  while (tabs.length > 1) {
    await sleep(1000);
    const closedMs = Date.now();
    await tabs.shift()?.close();
    times.push(Number(await tabs[0]?.evaluate('window.tookOver')) - closedMs);
  }
  return times.sort((one, other) => one - other)[1] ?? Number.NaN;
}

/** The simulator's time with versions, against its time without them. @param {number} everyMs - between sets */
async function costOfVersions(everyMs) {
  const program = await commandLine();
  const setAt = (/** @type {number} */ count) =>
    `at ${3000 + count * everyMs}ms set k${count % 16} ${count} at ${'abcde'[count % 5]}`;
  const sets = Array.from({ length: 900 }, (_, count) => setAt(count));
  const timeOf = (/** @type {string} */ rules) => {
    const end = [`run ${4000 + sets.length * everyMs}ms`, 'expect property same_register'];
    const input = ['protocol watercraft', 'nodes a b c d e', rules, ...sets, ...end].join('\n');
    const beganMs = performance.now();
    execFileSync(program, ['run', '-'], { input });
    return performance.now() - beganMs;
  };
  const bestOf = (/** @type {string} */ rules) => Math.min(...Array.from({ length: 7 }, () => timeOf(rules)));
  return bestOf('') / bestOf('rules -version_values');
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
export async function groupRows(quick) {
  const keys = quick ? 10_000 : 100_000;
  const growth = await memoryGrowth(keys);
  const small = await costOfChanges(10);
  const large = await costOfChanges(1000);
  const fillMs = await inGroup('abcdefghijklmnop', async (member, all) => {
    const before = process.cpuUsage();
    await fill(member, 1000);
    await until(() => all.every((group) => group.entries().length === 1000));
    return process.cpuUsage(before).user / 1000;
  });
  const files = ['group.js', 'pulse-worker.js'];
  const kB = files.reduce((sum, file) => sum + sizeOf(path.join(RUNTIME, file)).gzip, 0) / 1000;
  return [
    atMost('CPU time for 16 peers to share 1,000 keys and 1 MB', fillMs / 1000, 30, 's'),
    atMost('CPU time of a change with 1,000 keys, against 10', large.cpu_us / small.cpu_us, 3, '×'),
    atMost('bytes of a change with 1,000 keys, against 10', large.chars / small.chars, 3, '×'),
    atMost(`memory over ${keys} sets and deletions of new keys`, growth, 1.1, '×'),
    atMost('a new host after the host’s tab closes', await inBlankPage(medianTakeOverMs), 500, 'ms'),
    atMost('a page that only joins a group, gzip', kB, 200, 'kB'),
    atMost('the simulator at one set a second, against no versions', await costOfVersions(1000), 1.2, '×'),
  ];
}
