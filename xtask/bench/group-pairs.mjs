// `joinGroup` against another build of the package, in alternating runs with the same stores. CONSENSUS_LAB_BASE names that
// build's folder pkg. Also the cost of a write to Raft's store with many keys, against one with few.

import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { PKG } from '../build/files.mjs';
import { load } from '../release/runtime.mjs';
import { Stop } from '../shell.mjs';
import { atMost } from './group.mjs';

/** @typedef {Record<string, number>} Costs */

const SETS = 1000;
const WRITES = 6000;
const SETTLE_MS = 2500;
const IDLE_MS = 4000;
/** The most that each may cost, against the other build. @type {Record<string, number>} */
const RATIOS_MAX = { 'a new host': 1.5, CPU: 1.25, idle: 1.25 };

/** Runs in a page: counts what it sends to its peers. */
const COUNT_BYTES = `window.sent = 0;
  // PeerJS gives each data channel a method of its own. SCTP and DTLS add about 100 bytes to a message.
  const senders = [[BroadcastChannel.prototype, 'postMessage', 0], ...channels.map((one) => [one, 'send', 100])];
  for (const [owner, name, added] of senders) {
    const send = owner[name];
    owner[name] = function (text) { sent += text.length + added; send.call(this, text); };
  }`;

/** @param {number[]} values */
const median = (values) => values.toSorted((one, other) => one - other)[values.length >> 1] ?? Number.NaN;

/** Until a peer's next change is confirmed. @param {any} survivor @param {() => Promise<unknown>} endHost */
async function replacementMs(survivor, endHost) {
  const beganMs = Date.now();
  await endHost();
  await survivor.run('group.update("n", (n = 0) => n + 1)');
  return Date.now() - beganMs;
}

/** @param {string} pkg @param {'tabs' | 'devices'} kind @returns {Promise<Costs>} */
async function costsOf(pkg, kind) {
  const lab = await (await load('tests/support/devices.mjs')).startDevices(pkg);
  try {
    const site = kind === 'tabs' ? await lab.browser.createBrowserContext() : undefined;
    /** @type {any[]} */
    const all = [];
    while (all.length < 4) all.push(await lab.member('bench', site, { hasStore: true }));
    const [a, b, c, d] = all;
    const session = await lab.browser.target().createCDPSession();
    /** @returns {Promise<number>} */
    const cpuSeconds = async () =>
      (await session.send('SystemInfo.getProcessInfo')).processInfo.reduce(
        (/** @type {number} */ sum, /** @type {{cpuTime: number}} */ { cpuTime }) => sum + cpuTime,
        0,
      );
    await sleep(SETTLE_MS);
    for (const member of all) await member.run(COUNT_BYTES);
    await sleep(IDLE_MS);
    const sent = await Promise.all(all.map((member) => member.run('sent')));
    const before = await cpuSeconds();
    await d.run(`(async () => { for (let n = 1; n <= ${SETS}; n += 1) await group.set('k' + n % 100, n); })()`);
    /** @type {Costs} */
    const costs = { 'CPU seconds of 1,000 sets': (await cpuSeconds()) - before };
    costs['idle bytes a second'] = (1000 * sent.reduce((sum, bytes) => sum + bytes)) / IDLE_MS;
    costs['a new host after a close, ms'] = await replacementMs(d, a.close);
    await sleep(SETTLE_MS);
    costs['a new host after a crash, ms'] = await replacementMs(d, b.crash);
    await sleep(SETTLE_MS);
    costs['a new host after the crash of one of two, ms'] = await replacementMs(d, c.crash);
    return costs;
  } finally {
    await lab.close();
  }
}

/** The CPU time of writes to three nodes in this process. @param {number} keys */
async function raftCpuUs(keys) {
  /** @type {typeof import('../../www/runtime/types/runtime.js')} */
  const { startCluster } = await import(pathToFileURL(path.join(PKG, 'runtime', 'index.js')).href);
  const params = { heartbeat: '200ms', no_leader: '1s', spread: '1s' };
  const cluster = await startCluster({ protocol: 'raft', members: ['a', 'b', 'c'], params });
  /** @param {string} name @param {number} count */
  async function write(name, count) {
    for (let n = 0; n < count; n += 1) {
      const { status } = await cluster.request(name, `write key${n % keys}=a value of ${n}`, { waitForLeader: true });
      if (status !== 'done') throw new Stop(`A write was ${status}.`);
    }
  }
  try {
    await write('a', 2000);
    const leader = (await cluster.cells('a'))?.leader.values[0] ?? 'a';
    const before = process.cpuUsage();
    await write(leader, WRITES);
    const { user, system } = process.cpuUsage(before);
    return user + system;
  } finally {
    await cluster.stop();
  }
}

/** @param {boolean} quick @returns {Promise<import('./index.mjs').Row[]>} */
export async function groupPairRows(quick) {
  const pairs = quick ? 1 : 3;
  const ratios = [];
  while (ratios.length < pairs) ratios.push((await raftCpuUs(2000)) / (await raftCpuUs(10)));
  const rows = [atMost('CPU time of a Raft write with 2,000 keys, against 10', median(ratios), 1.5, '×')];
  const base = process.env['CONSENSUS_LAB_BASE'];
  if (!base) return [...rows, { what: 'against another build', measured: 'not run: set CONSENSUS_LAB_BASE' }];
  for (const kind of /** @type {const} */ (['tabs', 'devices'])) {
    /** @type {[Costs, Costs][]} */
    const runs = [];
    while (runs.length < pairs) runs.push([await costsOf(PKG, kind), await costsOf(base, kind)]);
    for (const what of Object.keys(runs[0]?.[0] ?? {})) {
      const [own = 0, other = 0] = [0, 1].map((side) => median(runs.map((pair) => pair[side]?.[what] ?? 0)));
      const max = Object.entries(RATIOS_MAX).find(([start]) => what.startsWith(start))?.[1] ?? 1;
      rows.push(
        atMost(`${kind}: ${what}: ${own.toPrecision(3)} against ${other.toPrecision(3)}`, own / other, max, '×'),
      );
    }
  }
  return rows;
}
