// `joinGroup` over WebRTC, between browser contexts that share nothing, with the example's server. For the long form:
//
//   CONSENSUS_LAB_SECONDS=600 node --test tests/runtime/browser/group-devices.test.mjs

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { ROOT } from '../../../xtask/shell.mjs';
import { UNWATCHED, launch } from '../../../xtask/test/browsers.mjs';
import { runsShort } from '../../../xtask/test/tier.mjs';
import { eventually, sleep } from '../../support/real-time.mjs';

const SECONDS = Number(process.env['CONSENSUS_LAB_SECONDS'] ?? 0);
const LOOPBACK = ['--allow-loopback-in-peer-connection', '--disable-features=WebRtcHideLocalIpsWithMdns'];

async function startServer(t, port) {
  const args = ['pkg/examples/tabs/serve.mjs', '--port', port];
  const child = spawn(process.execPath, args, { cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => child.kill());
  const [line] = await once(child.stdout, 'data');
  return { url: new URL(String(line)), stop: () => child.kill() && once(child, 'exit') };
}

/** Runs in a page: joins, and then counts under its own tag and tries for the current seat, again and again. */
async function play(tag) {
  const { indexedDbStore, joinGroup } = await import('/runtime/group.js');
  await import('/peerjs.js');
  const options = { host: '127.0.0.1', port: Number(location.port), config: { iceServers: [] } };
  const store = (name) => indexedDbStore(`game-${name}`);
  // With this timeout, a busy machine makes no change fail.
  const group = await joinGroup('game é 0d7c41f9-5b2e-4a83-9c16-e8f3a7b20d54', {
    peerjs: { Peer: window.Peer, options },
    store,
    joinOnly: !tag.startsWith('first'),
    timeoutMs: 15_000,
  });
  const log = { asked: 0, confirmed: 0, seats: {}, errors: [] };
  const save = () => localStorage.setItem(tag, JSON.stringify(log));
  async function turn() {
    log.asked += 1;
    save();
    const counts = await group.update('counts', (old = {}) => ({ ...old, [tag]: (old[tag] ?? 0) + 1 }));
    log.confirmed += 1;
    save();
    const seat = `seat ${Math.floor(Object.values(counts).reduce((sum, count) => sum + count) / 8)}`;
    log.seats[seat] = await group.update(seat, (owner) => owner ?? tag);
  }
  Object.assign(window, { group, log, isPlaying: true });
  group.setPresence(tag);
  window.playing = (async () => {
    while (window.isPlaying) {
      await turn().catch((error) => log.errors.push(error.message));
      save();
      // All devices wake at the same moment.
      await new Promise((resolve) => setTimeout(resolve, 500 - (Date.now() % 500)));
    }
  })();
  return group.get('counts');
}

async function fourDevices(t) {
  let server = await startServer(t, '0');
  const browser = await launch('chromium', { args: [...UNWATCHED.chromium.args, ...LOOPBACK] });
  t.after(() => browser.close());
  const errors = [];
  async function open(context) {
    const page = await context.newPage();
    page.on('pageerror', (error) => errors.push(error.message));
    await page.goto(`${server.url}style.css`, { timeout: 0 });
    return page;
  }
  const pages = [];
  for (let count = 0; count < 4; count += 1) pages.push(await open(await browser.createBrowserContext()));
  const askAll = (question) => Promise.all(pages.map((page) => page.evaluate(question)));
  const untilAll = (question) => eventually(async () => (await askAll(question)).every(Boolean) || sleep(300));
  async function untilAllHaveCounted() {
    await askAll(() => Object.assign(window.log, { goal: window.log.confirmed + 3 }));
    await untilAll(() => window.log.confirmed >= window.log.goal && Object.keys(window.group.presence).length === 4);
  }
  await Promise.all(pages.map((page, index) => page.evaluate(play, `first ${index}`)));

  let faults = 0;
  for (const endMs = Date.now() + SECONDS * 1000; faults < 2 || Date.now() < endMs; faults += 1) {
    await untilAllHaveCounted();
    await sleep(SECONDS > 0 ? Math.random() * 8000 : 0);
    const index = (await eventually(async () => (await askAll(() => window.group.isHost)).indexOf(true) + 1)) - 1;
    // Sometimes a second device goes, and the two swap their names.
    const leaving = faults % 3 === 1 ? [(index + 1) % 4, index] : [index];
    for (const at of leaving) await (faults % 2 === 0 ? pages[at].reload({ timeout: 0 }) : pages[at].close());
    for (const at of leaving) {
      if (pages[at].isClosed()) pages[at] = await open(pages[at].browserContext());
      const counts = await pages[at].evaluate(play, `${faults}.${at}`);
      assert.ok(counts, 'it has joined without the values');
    }
  }
  await untilAllHaveCounted();
  await server.stop();
  await untilAllHaveCounted();
  await askAll(() => Object.assign(window, { isPlaying: false }).playing);
  await eventually(async () => new Set(await askAll(() => JSON.stringify(window.group.entries()))).size === 1);

  const values = Object.fromEntries(await pages[0].evaluate(() => window.group.entries()));
  let total = 0;
  for (const [tag, text] of (await askAll(() => Object.entries(localStorage))).flat()) {
    const { asked, confirmed, seats, errors: rejections } = JSON.parse(text);
    const counted = values.counts[tag] ?? 0;
    assert.ok(confirmed <= counted && counted <= asked, `${tag}: ${confirmed} ≤ ${counted} ≤ ${asked}`);
    for (const [seat, owner] of Object.entries(seats)) assert.equal(values[seat], owner, seat);
    errors.push(...rejections);
    total += confirmed;
  }
  t.diagnostic(`${faults} hosts left; ${total} confirmed increments; ${Object.keys(values).length - 1} seats`);

  // Alone, a device has its store under another name.
  const last = pages[(await askAll(() => window.group.name)).findIndex((name) => name !== 'a')];
  await askAll(() => window.group.leave());
  server = await startServer(t, server.url.port);
  const stored = await last.evaluate(play, 'alone');
  assert.deepEqual(stored, values.counts);
  assert.deepEqual(errors, []);
}

if (runsShort())
  test(
    'four devices count and take seats while hosts go, and without the server',
    { timeout: (600 + SECONDS) * 1000 },
    fourDevices,
  );
