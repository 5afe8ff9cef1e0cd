// What passes between a program and the hub of its cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, runNode, startCluster } from 'consensus-lab/runtime';
import { MEMBERS, QUICK_RAFT, insist } from '../fixture/real-time.mjs';
import { rallyWhileBlocked } from '../fixture/rally.mjs';

const RAFT = { protocol: 'raft', members: MEMBERS, params: QUICK_RAFT };

test('packets and memory stores do not wait for the program’s thread', async () => {
  const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  assert.ok(await rallyWhileBlocked(undefined, block));
  assert.ok(await rallyWhileBlocked(() => memoryStore(), block));
});

test('a node in the program’s thread takes over a worker’s store and its place on the bus', async (t) => {
  const stores = { a: memoryStore(), b: memoryStore() };
  const options = { ...RAFT, members: ['a', 'b'] };
  const cluster = await startCluster({ ...options, store: (name) => stores[name] });
  t.after(() => cluster.stop());
  await insist(() => cluster.request('a', 'write x=4711'));
  assert.match(stores.b.read().join(), /4711/);
  assert.throws(() => cluster.bus.open('b', () => {}), /The name b is in use/);
  assert.throws(() => cluster.bus.cut([['a', 'z']]), /one of a, b/);
  await cluster.crash('b');
  const node = await runNode({ ...options, name: 'b', transport: cluster.bus, store: stores.b, joinMs: 0 });
  t.after(node.stop);
  assert.equal(await insist(() => node.request('read x')), '4711');
  await node.stop();
  await cluster.restart('b');
});

test('a built-in store with a changed method counts as the program’s own', async (t) => {
  const store = memoryStore();
  store.append = async (entry) => assert.doesNotMatch(entry, /4711/);
  const cluster = await startCluster({ ...RAFT, members: ['a'], store: () => store, onProblem() {} });
  t.after(() => cluster.stop());
  await insist(() => cluster.request('a', 'write x=1'));
  assert.equal((await cluster.request('a', 'write x=4711', { timeoutMs: 200_000 })).status, 'unknown');
  assert.equal(cluster.isUp('a'), false);
  const error = new RangeError('locked');
  store.read = () => Promise.reject(error);
  await assert.rejects(cluster.restart('a'), (thrown) => thrown === error);
});

test('crashes, restarts and a stop take effect in the order of their calls', async (t) => {
  const cluster = await startCluster({ ...RAFT, members: ['a'] });
  t.after(() => cluster.stop());
  const calls = [cluster.crash('a'), cluster.restart('a'), cluster.crash('a')];
  assert.equal(cluster.isUp('a'), false);
  await Promise.allSettled(calls);
  assert.deepEqual([cluster.isUp('a'), await cluster.cells('a')], [false, null]);
  await cluster.restart('a');
  await assert.rejects(cluster.restart('a'), /a is running/);
  assert.equal(cluster.isUp('a'), true);
  await Promise.allSettled([cluster.crash('a'), cluster.restart('a'), cluster.stop()]);
  assert.deepEqual([cluster.isUp('a'), await cluster.cells('a')], [false, null]);
  await assert.rejects(cluster.restart('a'), /has stopped/);
});
