// Clusters of Web Workers in a page without the element. For the long form of the test under faults:
//
//   CONSENSUS_LAB_SECONDS=600 node --test tests/runtime/browser/runtime.test.mjs
//
// Needs: program

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { commandLine } from '../../../xtask/build/cargo.mjs';
import { eventually, sleep } from '../../support/real-time.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { poll } from '../../support/poll.mjs';

/** A page with no script of its own. */
const EMPTY = '/tests/data/pages/blank.html';
const SECONDS = Number(process.env['CONSENSUS_LAB_SECONDS'] ?? 0);

eachBrowser.main('no node hears another while the bus is cut', async ({ open, asked }) => {
  const page = await open(EMPTY);
  const seen = await page.evaluate(async () => {
    const { startCluster } = await import('/pkg/runtime/index.js');
    const { MEMBERS, QUICK_RAFT, eventually, insist } = await import('/tests/support/real-time.mjs');
    const steps = [];
    const onStep = (step) => steps.push(step);
    const cluster = await startCluster({ protocol: 'raft', members: MEMBERS, params: QUICK_RAFT, onStep });
    await insist(() => cluster.request('a', 'write x=1'));
    const hasSent = (name) =>
      steps.filter((one) => one.name === name && one.effects.some(({ type }) => type === 'send'));
    const heard = () => steps.splice(0).filter(({ event }) => event?.type === 'message').length;
    cluster.bus.partition([]);
    // A request queues behind the packets that the bus has already delivered.
    await Promise.all(MEMBERS.map((name) => cluster.request(name, 'read x')));
    const before = heard();
    await eventually(() => MEMBERS.every((name) => hasSent(name).length >= 2));
    const during = heard();
    cluster.bus.heal();
    const after = await insist(() => cluster.request('c', 'read x'));
    await cluster.stop();
    return { hadHeard: before > 0, during, after };
  });
  assert.deepEqual(seen, { hadHeard: true, during: 0, after: '1' });
  const loaded = [...new Set(asked.filter((file) => file.startsWith('/pkg/')))].sort();
  assert.deepEqual(
    loaded,
    ['index.js', 'node-worker.js', 'raft/core_bg.wasm'].map((file) => `/pkg/runtime/${file}`),
  );
});

eachBrowser('packets and the built-in stores do not wait for a blocked page', async ({ open }) => {
  const page = await open(EMPTY);
  const seen = await page.evaluate(async () => {
    const { indexedDbStore, memoryStore } = await import('/pkg/runtime/index.js');
    const { rallyWhileBlocked } = await import('/tests/support/rally.mjs');
    const block = (ms) => {
      for (const endMs = Date.now() + ms; Date.now() < endMs;);
    };
    return [await rallyWhileBlocked(memoryStore, block), await rallyWhileBlocked(indexedDbStore, block)];
  });
  assert.deepEqual(seen, [true, true]);
});

/** Runs tests/support/torture.mjs, and gives its history and its recording to the command line. */
async function tortured(open, options) {
  const page = await open(EMPTY);
  await page.evaluate(async (given) => {
    const { torture } = await import('/tests/support/torture.mjs');
    void torture(given)
      .catch((error) => ({ failure: error.message }))
      .then((outcome) => Object.assign(window, { outcome }));
  }, options);
  await sleep(options.seconds * 1000);
  const { history, recording, ...rest } = JSON.parse(
    await eventually(() => page.evaluate(() => JSON.stringify(window.outcome))),
  );
  assert.equal(rest.failure, undefined);
  const program = await commandLine();
  const call = (command, input) => {
    const { stdout, stderr } = spawnSync(program, [command, '-'], { input, encoding: 'utf8' });
    return stdout + stderr;
  };
  const steps = recording.split('\n').length;
  if (options.seconds > 0) console.log({ ...rest, requests: history.length / 2, steps });
  const [, endMs] = recording.trimEnd().split('\n').at(-1).split(' ');
  const script = `${recording}run ${Number(endMs) + 1000}ms\nexpect from 0s property state_machine_safety\nverdict holds\n`;
  return { ...rest, checked: call('linearizability', JSON.stringify(history)), replayed: call('run', script) };
}

eachBrowser(
  'Raft is linearizable and loses no write while its workers are killed, and its recording replays',
  async ({ open }) => {
    const { checked, missing, replayed, problems } = await tortured(open, { seconds: SECONDS, isDurable: true });
    assert.match(checked, /^1 linearizable, 0 not/m);
    assert.deepEqual([missing, problems], [[], []]);
    assert.match(replayed, /^1 passed, 0 failed/m);
  },
  { takesMs: SECONDS * 1000 },
);

eachBrowser('without durability, each of those three checks fails', async ({ open }) => {
  const { checked, missing, replayed } = await tortured(open, { seconds: 0, isDurable: false });
  assert.match(checked, /^0 linearizable, 1 not/m);
  assert.notDeepEqual(missing, []);
  assert.match(replayed, /The simulator differs from the recording/);
});

eachBrowser('a database serves one node at a time, in any tab', async ({ open }) => {
  const first = await open(EMPTY);
  const second = await first.browserContext().newPage();
  await second.goto(first.url());
  const start = (page, how, request) =>
    page.evaluate(
      async (how, request) => {
        const runtime = await import('/pkg/runtime/index.js');
        const { QUICK_RAFT, insist } = await import('/tests/support/real-time.mjs');
        const options = { protocol: 'raft', members: ['a'], params: QUICK_RAFT };
        const store = runtime.indexedDbStore('shop');
        if (how === 'cluster') {
          window.running = await runtime.startCluster({ ...options, store: () => store });
          return insist(() => running.request('a', request));
        }
        window.running = await runtime.runNode({ ...options, name: 'a', transport: runtime.createBus(), store });
        return insist(() => running.request(request));
      },
      how,
      request,
    );
  await start(first, 'cluster', 'write x=1');
  await assert.rejects(start(second, 'cluster', 'write x=2'), /database shop is in use/);
  await assert.rejects(start(first, 'node', 'write x=3'), /database shop is in use/);
  await first.evaluate(() => running.stop());
  const inOtherTab = await start(second, 'node', 'read x');
  assert.equal(inOtherTab, '1');
  await second.evaluate(() => running.stop());
  const inFirstTab = await start(first, 'cluster', 'read x');
  assert.equal(inFirstTab, '1');
  await first.reload();
  const afterReload = await start(first, 'cluster', 'read x');
  assert.equal(afterReload, '1');
});

eachBrowser(
  'the tabs example says when its worker does not load',
  async ({ open }) => {
    const misdirect = () => {
      window.Worker = class extends Worker {
        constructor(_, options) {
          super('index.html', options);
        }
      };
    };
    const page = await open('/pkg/examples/tabs/index.html', {
      before: (one) => one.evaluateOnNewDocument(misdirect),
    });
    await poll(() => page.$eval('#status', (line) => line.textContent)).match(/worker has failed/);
  },
  { allowed: [/MIME/] },
);
