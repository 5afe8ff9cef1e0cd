// What `joinGroup` costs an application: the traffic for a newcomer, the CPU time of its tabs, and the size of its build.

import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { PKG, filesUnder } from '../build/files.mjs';
import { load, runtime } from '../release/runtime.mjs';
import { ROOT } from '../shell.mjs';
import { atMost, until } from './group.mjs';
import { inBlankPage } from './runtime.mjs';

const SETS = 1000;
const COPY_BYTES = 300_000;

/** All traffic until three peers agree. The newcomer becomes host, and the values do not repeat. */
async function copiesForNewcomer() {
  const { joinGroup, memoryStore } = await runtime();
  const transport = (await load('tests/support/slow-network.mjs')).slowNetwork();
  const join = (/** @type {string} */ name) =>
    joinGroup('bench', { name, transport, store: memoryStore, joinOnly: name !== 'b' });
  const all = [await join('b'), await join('c')];
  try {
    for (let key = 0; key < 30; key += 1) await all[1]?.set(`k${key}`, randomBytes(COPY_BYTES / 60).toString('hex'));
    Object.assign(transport, { delayMs: 300, bytesPerSecond: 125_000, sentChars: 0 });
    all.push(await join('a'));
    await all[1]?.set('note', 1);
    await until(() => all.every((group) => group.peers.length === 3 && group.entries().length === 31));
    return transport.sentChars / COPY_BYTES;
  } finally {
    await Promise.all(all.map((group) => group.leave()));
  }
}

/** Each gives a tab `set`, `get` and `leave`, and calls `onChange`. Yjs has the least that connects tabs. */
const SETUPS = {
  ours: `import('/pkg/runtime/group.js').then(async ({ joinGroup, memoryStore }) => {
    window.shared = await joinGroup('bench', { store: memoryStore });
    shared.subscribe(() => window.onChange?.());
  })`,
  yjs: `{
    const doc = new Y.Doc();
    const map = doc.getMap();
    const channel = new BroadcastChannel('yjs');
    doc.on('update', (update, origin) => origin === channel || channel.postMessage(update));
    channel.onmessage = ({ data }) => Y.applyUpdate(doc, data, channel);
    map.observe(() => window.onChange?.());
    window.shared = { set: (key, value) => map.set(key, value), get: (key) => map.get(key), leave: () => channel.close() };
  }`,
};

/** The medians over pairs of runs, in CPU time of the whole browser. @param {import('puppeteer-core').Page} first @param {number} pairs */
async function cpuAgainstYjs(first, pairs) {
  const { build } = await import('esbuild');
  const yjs = await build({ entryPoints: ['yjs'], absWorkingDir: ROOT, bundle: true, globalName: 'Y', write: false });
  const writer = await first.browser().newPage();
  const tabs = [first, await first.browser().newPage(), writer];
  for (const tab of tabs) {
    await tab.goto(first.url());
    await tab.addScriptTag({ content: yjs.outputFiles[0]?.text ?? '' });
  }
  const session = await first.browser().target().createCDPSession();
  const cpuSeconds = async () =>
    (await session.send('SystemInfo.getProcessInfo')).processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);

  /** @param {string} setup @param {string} wait */
  async function measure(setup, wait) {
    for (const tab of tabs) {
      await tab.evaluate(setup);
      await tab.evaluate(`void (window.done = new Promise((resolve) => {
        window.onChange = () => shared.get('k0') === ${SETS} && resolve();
      }))`);
    }
    const before = await cpuSeconds();
    await writer.evaluate(
      `(async () => { for (let n = 1; n <= ${SETS}; n += 1) ${wait} shared.set('k' + n % 100, n); })()`,
    );
    for (const tab of tabs) await tab.evaluate('done');
    const seconds = (await cpuSeconds()) - before;
    for (const tab of tabs) await tab.evaluate('shared.leave()');
    return seconds;
  }

  /** @param {string} wait */
  async function median(wait) {
    const ratios = [];
    for (let pair = 0; pair < pairs; pair += 1)
      ratios.push((await measure(SETUPS.ours, wait)) / (await measure(SETUPS.yjs, wait)));
    return ratios.sort((one, other) => one - other)[pairs >> 1] ?? Number.NaN;
  }
  return { awaited: await median('await'), atOnce: await median('') };
}

async function viteBuildBytes() {
  const root = mkdtempSync(path.join(os.tmpdir(), 'group-app-'));
  try {
    mkdirSync(path.join(root, 'node_modules'));
    symlinkSync(PKG, path.join(root, 'node_modules', 'consensus-lab'), 'junction');
    const script = "import { joinGroup } from 'consensus-lab/group'; joinGroup('app');";
    writeFileSync(path.join(root, 'index.html'), `<script type="module">${script}</script>`);
    await (await import('vite')).build({ root, logLevel: 'warn' });
    return filesUnder(path.join(root, 'dist')).reduce((sum, file) => sum + statSync(file).size, 0);
  } finally {
    rmSync(root, { recursive: true });
  }
}

/** @param {boolean} quick @returns {Promise<import('./index.mjs').Row[]>} */
export async function groupCostRows(quick) {
  const { awaited, atOnce } = await inBlankPage((page) => cpuAgainstYjs(page, quick ? 3 : 7));
  return [
    atMost('a newcomer to 300 kB, at 1 Mbit/s and 300 ms', await copiesForNewcomer(), 2, 'copies'),
    atMost('CPU time of a member’s 1,000 sets in three tabs, against Yjs: at once', atOnce, 3, '×'),
    { what: 'the same, each awaited: 1,000 round trips, where Yjs makes none', measured: `${awaited.toFixed(1)} ×` },
    atMost('a Vite build of an app that only joins a group', (await viteBuildBytes()) / 1e6, 1, 'MB'),
  ];
}
