// `joinGroup` between real tabs. For the long form of the test under faults:
//
//   CONSENSUS_LAB_SECONDS=600 node --test tests/runtime/browser/group.test.mjs

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { serve } from '../../../xtask/serve.mjs';
import { eventually, sleep } from '../../support/real-time.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';

const EMPTY = '/tests/data/pages/blank.html';
const SECONDS = Number(process.env['CONSENSUS_LAB_SECONDS'] ?? 0);
/** In the long form, a fault may outlast the ping timeout, or not. */
const PAUSE_MS_MAX = SECONDS > 0 ? 4000 : 0;
const KEYS = ['eggs', 'oat milk', 'rice', 'tea'];

const pick = (list) => list[Math.floor(Math.random() * list.length)];
const listOf = (tab) => tab.evaluate(() => JSON.stringify(window.group.entries()));

/** Runs in a page. Resolves with whether that has kept its group. */
async function join(hasStore) {
  if (window.group) return true;
  const { joinGroup, memoryStore } = await import('/pkg/runtime/index.js');
  window.group = await joinGroup('list', hasStore ? {} : { store: memoryStore });
  return false;
}

async function openTab(first, hasStore = false) {
  const tab = await first.browserContext().newPage();
  await tab.goto(first.url());
  await tab.evaluate(join, hasStore);
  return tab;
}

/** The harness serves with `no-store`, which keeps a page out of the back/forward cache. */
function inCacheablePage(body) {
  return async ({ open }) => {
    const server = await serve({ cache: 'no-cache' });
    try {
      const page = await (await open(EMPTY)).browserContext().newPage();
      await page.goto(server.url + EMPTY);
      await body(page);
    } finally {
      await server.close();
    }
  };
}

async function findHost(tabs) {
  for (const tab of tabs) if (await tab.evaluate(() => window.group.isHost)) return tab;
  return null;
}

eachBrowser.both('stored values outlive all tabs, whichever closes last', async ({ open }) => {
  const first = await open(EMPTY);
  const a = await openTab(first, true);
  const b = await openTab(first, true);
  await b.evaluate(() => Promise.all([window.group.set('x', 1), window.group.set('y', 1)]));
  await a.close();
  await b.evaluate(() => Promise.all([window.group.set('x', 2), window.group.delete('y')]));
  await b.close();
  for (let visit = 0; visit < 2; visit += 1) {
    await eventually(() => first.evaluate(async () => (await navigator.locks.query()).held.length === 0));
    const tab = await openTab(first, true);
    const list = await listOf(tab);
    assert.equal(list, '[["x",2]]');
    await tab.close();
  }
});

eachBrowser.both(
  'tabs that start together have the stored values, and a last set survives a reload',
  async ({ open }) => {
    const first = await open(EMPTY);
    const tabs = [await openTab(first, true), await openTab(first, true), await openTab(first, true)];
    for (const tab of tabs.slice(0, 2)) await tab.evaluate(() => window.group.leave());
    await tabs[2].evaluate(() => window.group.set('draft', 1));
    for (const tab of tabs) await tab.reload();
    const atJoin = `(${join})(true).then(() => window.group.get('draft'))`;
    const drafts = await Promise.all(tabs.map((tab) => tab.evaluate(atJoin)));
    assert.deepEqual(drafts, [1, 1, 1]);
    await tabs[2].evaluate(() => addEventListener('visibilitychange', () => void window.group.set('draft', 2)));
    await tabs[2].reload();
    await eventually(async () => (await listOf(tabs[0])) === '[["draft",2]]');
  },
);

eachBrowser('a tab has the stored values of one that holds its store and does not answer', async ({ open }) => {
  const first = await open(EMPTY);
  await first.evaluate(join, true);
  await first.evaluate(async () => {
    await window.group.set('draft', 1);
    BroadcastChannel.prototype.postMessage = () => {};
  });
  const list = await listOf(await openTab(first, true));
  assert.equal(list, '[["draft",1]]');
});

eachBrowser(
  'a tab that was blocked changes the latest value, and one that it blocks goes on',
  async ({ open }) => {
    const first = await open(EMPTY);
    const [busy, other] = [await openTab(first, true), await openTab(first, true)];
    const session = await busy.createCDPSession();
    await session.send('Debugger.enable');
    await Promise.all([
      new Promise((paused) => session.once('Debugger.paused', paused)),
      session.send('Debugger.pause'),
    ]);
    await other.evaluate(() => window.group.set('title', 'old 1').then(() => window.group.set('title', 'old 2')));
    await session.send('Debugger.disable');
    const title = await busy.evaluate(() => window.group.update('title', (old) => `${old}, latest`));
    assert.equal(title, 'old 2, latest');
  },
  { browsers: ['chromium'] },
);

eachBrowser('a peer outlasts a closed connection to its database, but not the database', async ({ open }) => {
  const page = await open(EMPTY);
  const outcomes = await page.evaluate(async () => {
    const connections = new Set();
    const { transaction } = IDBDatabase.prototype;
    IDBDatabase.prototype.transaction = function (...given) {
      connections.add(this);
      return transaction.apply(this, given);
    };
    const group = await (await import('/pkg/runtime/group.js')).joinGroup('list', { onProblem() {} });
    const set = () =>
      group.set('x', Math.random()).then(
        () => 'done',
        ({ status }) => status,
      );
    for (const connection of connections) connection.close();
    const afterClosing = await set();
    const deleting = indexedDB.deleteDatabase('consensus-lab group list a');
    await new Promise((resolve) => deleting.addEventListener('success', resolve));
    return [afterClosing, await set(), group.status];
  });
  assert.deepEqual(outcomes, ['done', 'unknown', 'left']);
});

eachBrowser('the chapter’s module joins once, however often it runs', async ({ open, url }) => {
  const chapter = readFileSync(new URL('../../../docs/handbook/groups.md', import.meta.url), 'utf8');
  const recipe = chapter.split(/```(?:[jt]s)?/).find((block) => block.includes("from 'react'"));
  const script = (await (await import('esbuild')).transform(recipe, { loader: 'ts' })).code;
  const code = script.replace('consensus-lab/group', `${url}/pkg/runtime/group.js`).replace(/import .* "react";/, '');
  const page = await open(EMPTY);
  const run = async (text) =>
    (await (await import(URL.createObjectURL(new Blob([text], { type: 'text/javascript' })))).joinOnce('game')).peers;
  for (let save = 0; save < 2; save += 1) {
    const peers = await page.evaluate(run, code);
    assert.deepEqual(peers, ['a']);
  }
});

eachBrowser('a joining tab has what the last one stores just before it leaves', async ({ open }) => {
  const page = await open(EMPTY);
  const seat = await page.evaluate(async () => {
    const { indexedDbStore, joinGroup } = await import('/pkg/runtime/group.js');
    const enter = () => joinGroup('list', { store: (name) => indexedDbStore(`list-${name}`) });
    const first = await enter();
    const { postMessage } = BroadcastChannel.prototype;
    // The newcomer has the first one's copy when it reports that it has no host.
    BroadcastChannel.prototype.postMessage = function (packet) {
      if (!packet.includes('"kind":"lost"')) postMessage.call(this, packet);
      else if (first.host) first.set('seat', 'first').then(first.leave, () => {});
    };
    return (await enter()).get('seat');
  });
  assert.equal(seat, 'first');
});

eachBrowser(
  'five tabs keep every confirmed change while they are closed, reloaded, frozen and sent back',
  inCacheablePage(async (first) => {
    const awake = new Set(await Promise.all(Array.from({ length: 5 }, () => openTab(first))));
    const expected = new Map();
    const counts = { faults: 0, changes: 0, fromCache: 0 };

    /** Each takes a tab away, and returns the function that brings it back. */
    const faults = [
      async (tab) => {
        await tab.goto(`${first.url()}?away`);
        return async () => {
          await tab.goBack();
          if (await tab.evaluate(join)) counts.fromCache += 1;
          return tab;
        };
      },
      async (tab) => {
        const session = await tab.createCDPSession();
        await session.send('Page.setWebLifecycleState', { state: 'frozen' });
        return () => session.send('Page.setWebLifecycleState', { state: 'active' }).then(() => tab);
      },
      async (tab) => {
        await tab.close();
        return () => openTab(first);
      },
      async (tab) => {
        await tab.reload();
        return () => tab.evaluate(join).then(() => tab);
      },
    ];

    const expectedList = () =>
      JSON.stringify(
        [...expected.keys()]
          .sort()
          .filter((key) => expected.get(key))
          .map((key) => [key, expected.get(key)]),
      );
    const untilCurrent = (tab) => eventually(async () => (await listOf(tab)) === expectedList());

    /** A tab changes only what it has seen, so there is no conflict, and the guarantee covers every change. */
    async function change() {
      const tab = pick([...awake]);
      await untilCurrent(tab);
      counts.changes += 1;
      const key = pick(KEYS);
      const count = expected.get(key) && Math.random() < 0.5 ? 0 : counts.changes;
      await tab.evaluate(
        (item, value) => (value ? window.group.set(item, value) : window.group.delete(item)),
        key,
        count,
      );
      expected.set(key, count);
    }

    /** A returning tab adds an item at once, even if it still takes itself for the host. */
    async function welcome(tab) {
      counts.changes += 1;
      const key = `item ${counts.changes}`;
      await tab.evaluate((item) => window.group.set(item, 1), key);
      expected.set(key, 1);
      awake.add(tab);
    }

    const away = [];
    for (const endMs = Date.now() + SECONDS * 1000; counts.faults < faults.length || Date.now() < endMs;) {
      for (let made = 0; made < 3; made += 1) await change();
      // Each kind of fault hits the host first.
      const planned = faults[counts.faults];
      const victim = planned || Math.random() < 0.5 ? await eventually(() => findHost(awake)) : pick([...awake]);
      awake.delete(victim);
      // Closing the front tab would show another, which ends its freeze.
      await first.bringToFront();
      // A peer that has all changes lives on.
      await untilCurrent(pick([...awake]));
      const [bringBack] = await Promise.all([(planned ?? pick(faults))(victim), change()]);
      away.push(bringBack);
      counts.faults += 1;
      for (let made = 0; made < 3; made += 1) await change();
      await sleep(Math.random() * PAUSE_MS_MAX);
      while (away.length > pick([0, 1, 2])) await welcome(await away.shift()());
    }
    for (const bringBack of away) await welcome(await bringBack());
    for (const tab of awake) await eventually(() => tab.evaluate(() => window.group.peers.length === 5));
    for (const tab of awake) await untilCurrent(tab);
    if (SECONDS > 0) {
      console.log(counts);
      assert.ok(counts.fromCache > 0, 'no page came from the back/forward cache');
    }
  }),
  // Only Chromium can be told to freeze a page, and its headless shell has no back/forward cache.
  { browsers: ['chromium'], needsFullBrowser: true, takesMs: SECONDS * 1000 },
);
