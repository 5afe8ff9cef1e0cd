// The runtime's clocks and watchdogs, on a machine that stalls or sleeps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { createBus, memoryStore, runNode, startCluster } from 'consensus-lab/runtime';
import { Clock, watchStalls, watchdog } from '../../../www/runtime/clock.js';
import { PATIENT } from '../../support/real-time.mjs';

const HOUR_MS = 3_600_000;
const protocol = {
  js: `export default { name: 'clock', timing: { clock: true }, init: () => ({}),
    requests: { now(ctx, s, _, request) { ctx.save({ at: ctx.now }); ctx.reply(request, String(ctx.now)); } } };`,
};

test('a cluster’s clock starts at 0, and never goes back for its stores', async () => {
  const store = memoryStore();
  const seen = [];
  for (let run = 0; run < 2; run += 1) {
    const cluster = await startCluster({ protocol, members: ['a'], store: () => store });
    const look = async () => seen.push(Number((await cluster.request('a', 'now', PATIENT)).text));
    await look();
    await cluster.crash('a');
    await cluster.restart('a');
    await look();
    await cluster.stop();
  }
  assert.ok(seen[1] < Date.now() / 2, 'it is not the Unix time');
  assert.deepEqual(
    seen,
    seen.toSorted((one, other) => one - other),
  );
});

test('a thread that starts after a sleep has the clock of the others', (t) => {
  const now = { unixMs: 1e12, threadMs: 100 };
  t.mock.method(Date, 'now', () => now.unixMs);
  t.mock.method(performance, 'now', () => now.threadMs);
  const clock = Clock.fromZero();
  now.threadMs += 2000;
  now.unixMs += 2000 + HOUR_MS;
  const reading = clock.read();
  now.threadMs = 0;
  now.unixMs += 31;
  assert.equal(new Clock(reading).nowMs(), 2030);
});

test('a clock catches up with its original, and does not go back for it', (t) => {
  t.mock.method(performance, 'now', () => 0);
  t.mock.method(Date, 'now', () => 0);
  const clock = Clock.fromZero();
  for (const shownMs of [20, 10]) clock.catchUp(shownMs);
  assert.equal(clock.nowMs(), 20);
});

test('a watchdog does not count a stall', (t) => {
  const timers = [];
  t.mock.method(globalThis, 'setTimeout', (run, _, given) => timers.push(() => run(given)));
  const onTimeout = t.mock.fn();
  watchdog(3000, onTimeout);
  // After a stall, each timer that was set fires once.
  const counts = [1, 2, 3].map(() => {
    timers.shift()();
    return onTimeout.mock.callCount();
  });
  assert.deepEqual(counts, [0, 0, 1]);
});

test('a stall is reported once, and a small delay is not', (t) => {
  let unixMs = 0;
  t.mock.method(Date, 'now', () => unixMs);
  const { mock } = t.mock.method(globalThis, 'setInterval', () => {});
  const stalls = [];
  watchStalls((lengthMs) => stalls.push(lengthMs));
  const [tick, tickMs] = mock.calls[0].arguments;
  for (const lateMs of [0, 500, HOUR_MS, 0]) {
    unixMs += tickMs + lateMs;
    tick();
  }
  assert.deepEqual(stalls, [HOUR_MS]);
});

test('a store that hangs is reported, also while its node stops', async (t) => {
  const [kinds, writes] = [[], []];
  const store = { ...memoryStore(), replace: () => new Promise((resolve) => writes.push(resolve)) };
  const onProblem = ({ kind }) => kinds.push(kind);
  const node = await runNode({
    protocol,
    name: 'a',
    members: ['a'],
    transport: createBus(),
    store,
    joinMs: 0,
    onProblem,
  });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  void node.request('now');
  while (writes.length === 0) await turn();
  const stopping = node.stop();
  for (let second = 0; second < 100; second += 1) t.mock.timers.tick(1000);
  writes[0]();
  await stopping;
  assert.deepEqual(kinds, ['store']);
});
