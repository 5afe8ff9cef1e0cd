// The runtime's examples, from the installed tarball.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { serveFiles } from '../../../src/npm/file-server.js';
import { HANG_MS, eachBrowser } from '../../support/browser/harness.mjs';
import { poll } from '../../support/poll.mjs';
import { REAL_TIME } from '../../support/readme.mjs';
import { MEMBERS, eventually } from '../../support/real-time.mjs';
import { publishedProject, start } from '../install/projects.mjs';

const installed = async () => path.join(await publishedProject(), 'node_modules', 'consensus-lab');

async function freePorts() {
  const servers = MEMBERS.map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => String(server.address().port));
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

test('Raft in three processes keeps a write when all are killed', { timeout: HANG_MS }, async (t) => {
  const cwd = path.join(await publishedProject(), 'tcp');
  cpSync(path.join(await installed(), 'examples', 'tcp'), cwd, { recursive: true });
  const launch = async (name, ports) => {
    const { child, closed } = start([...REAL_TIME.command('node').with(-1, name), ...ports], { cwd });
    const kill = () => child.kill('SIGKILL') && closed;
    t.after(kill);
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    assert.equal((await lines.next()).value, `${name} is running.`);
    const insist = (request) =>
      eventually(async () => {
        child.stdin.write(`${request}\n`);
        return /^done.*/.exec((await lines.next()).value)?.[0];
      });
    return { insist, kill };
  };
  const launchAll = (names, ports) => Promise.all(names.map((name) => launch(name, ports)));
  const first = await launchAll(MEMBERS, []);
  await first[0].insist('write x=41');
  await first[0].kill();
  await first[1].insist('write y=42');
  await Promise.all(first.map(({ kill }) => kill()));
  const [a] = await launchAll(['a', 'c'], await freePorts());
  assert.deepEqual([await a.insist('read x'), await a.insist('read y')], ['done: 41', 'done: 42']);
});

/** A peer that makes the change on each line of its input, and prints its host and values. */
const PEER = `
import { createInterface } from 'node:readline';
import { joinGroup } from 'consensus-lab/runtime';
import { fileStore } from './file-store.mjs';
import { tcpTransport } from './tcp-transport.mjs';

const [name, ...ports] = process.argv.slice(2);
const [a, b, c] = ports.map(Number);
const group = await joinGroup('lobby', { name, transport: tcpTransport({ a, b, c }), store: fileStore, joinOnly: false });
for await (const line of createInterface({ input: process.stdin })) {
  const [key, value] = line.split('=');
  if (key === 'alone') await group.takeOver();
  else if (key) await (value ? group.set(key, value) : group.delete(key));
  console.log(group.host, group.entries().join(' '));
}`;

test('a group of processes outlives its host, whose old store undoes nothing', { timeout: HANG_MS }, async (t) => {
  const cwd = path.join(await publishedProject(), 'group');
  cpSync(path.join(await installed(), 'examples', 'tcp'), cwd, { recursive: true });
  writeFileSync(path.join(cwd, 'peer.mjs'), PEER);
  const launch = (name, ports) => {
    const { child, closed } = start([process.execPath, 'peer.mjs', name, ...ports], { cwd });
    const kill = () => child.kill('SIGKILL') && closed;
    t.after(kill);
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const ask = async (line) => {
      child.stdin.write(`${line}\n`);
      return (await lines.next()).value;
    };
    return { ask, kill, shows: (text) => eventually(async () => (await ask('')) === text) };
  };
  const launchBoth = (ports) => [launch('a', ports), launch('b', ports)];
  const [a, b] = launchBoth(await freePorts());
  await a.ask('x=1');
  await a.ask('y=1');
  await b.shows('a x,1 y,1');
  await a.kill();
  // Nothing tells b that a is not just cut off.
  await b.shows('null x,1 y,1');
  await b.ask('alone');
  await b.ask('x=2');
  assert.equal(await b.ask('y'), 'b x,2');
  await b.kill();
  for (const peer of launchBoth(await freePorts())) await peer.shows('a x,2');
});

eachBrowser('WaterCraft’s values outlive the host’s tab, and its empty return', async ({ open }) => {
  const site = await serveFiles({ root: await installed(), home: '/page/' }, { port: 0 });
  try {
    const chapter = await open('/tests/data/pages/blank.html');
    await chapter.goto(`${site.url}/handbook/handbook/real-time.html`);
    const url = await chapter.$eval('main a[href*="examples/tabs"]', (link) => link.href);
    const shows = (tab, id, pattern) => poll(() => tab.$eval(`#${id}`, (cell) => cell.textContent)).match(pattern);
    const openTab = async () => {
      const tab = await chapter.browserContext().newPage();
      await tab.goto(url);
      return tab;
    };
    const tabs = [];
    for (const name of MEMBERS) {
      tabs.push(await openTab());
      await shows(tabs.at(-1), 'name', new RegExp(`^${name}$`));
      await shows(tabs.at(-1), 'host', /^a$/);
    }
    const [a, b, c] = tabs;
    await c.$eval('form', (form) => {
      form.querySelector('input').value = 'oat milk';
      form.requestSubmit();
    });
    for (const tab of tabs) await shows(tab, 'list', /^1 × oat milk/);
    await a.close();
    for (const tab of [b, c]) await shows(tab, 'host', /^b$/);
    for (const tab of [await openTab(), b, c]) {
      await shows(tab, 'host', /^a$/);
      await shows(tab, 'list', /^1 × oat milk/);
    }
  } finally {
    await site.close();
  }
});
