// What passes between a program and the hub of its cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, runNode, startCluster } from 'consensus-lab/runtime';
import { MEMBERS, QUICK_RAFT, insist } from '../../support/real-time.mjs';
import { rallyWhileBlocked } from '../../support/rally.mjs';
import { keptStores, running, serve } from '../../support/serving.mjs';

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

test('a node that has left stays down at the next start, until it is restarted', async (t) => {
  const { store } = keptStores();
  const first = await startCluster({ ...RAFT, store });
  t.after(() => first.stop());
  await serve(first, 'raft', 'x');
  await first.stop();
  const read = t.mock.method(store('a'), 'read');
  const second = await startCluster({ ...RAFT, store, left: ['a'] });
  t.after(() => second.stop());
  await serve(second, 'raft', 'y');
  assert.deepEqual([second.members, running(second), read.mock.callCount()], [MEMBERS, ['b', 'c'], 0]);
  assert.equal((await second.request('a', 'read x')).status, 'failed');
  await second.restart('a');
  second.bus.partition([['a', 'b']]);
  assert.equal(await insist(() => second.request('a', 'read y')), '1');
});

test('the names that have left are checked', async () => {
  await assert.rejects(startCluster({ ...RAFT, left: 'a' }), /Invalid left/);
  await assert.rejects(startCluster({ ...RAFT, left: ['z'] }), /one of a, b, c/);
  await assert.rejects(startCluster({ ...RAFT, left: MEMBERS }), /All nodes have left/);
  await assert.rejects(startCluster({ ...RAFT, left: ['a'], record: true }), /before any node has left/);
});
