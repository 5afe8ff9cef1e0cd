// How real-time nodes find each other, and what they report of each other.
//
// Needs: plugin, step-raft, step-watercraft, step-itchain, step-watercraft-sockets, step-plugin

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBus, loadProtocol, memoryStore, runNode } from 'consensus-lab/runtime';
import { MEMBERS, QUICK_RAFT, eventually, insist } from '../../support/real-time.mjs';

/** A bus, the problems of its nodes, and a function that starts one. */
function network(t, shared) {
  const bus = createBus();
  const problems = [];
  const usual = { members: MEMBERS, transport: bus, joinMs: 20, onProblem: (one) => problems.push(one), ...shared };
  async function start(name, options) {
    const node = await runNode({ ...usual, name, store: memoryStore(), ...options });
    t.after(node.stop);
    return node;
  }
  return { bus, problems, start, kinds: () => problems.map(({ name, kind }) => `${name} ${kind}`).sort() };
}

/** A transport that changes fields of the packets that it sends to others. */
const rewriting = (bus, fields) => ({
  open(name, receive) {
    const { send, close } = bus.open(name, receive);
    return {
      send: (to, packet) => to !== name && send(to, JSON.stringify({ ...JSON.parse(packet), ...fields })),
      close,
    };
  },
});

for (const [name, sockets, column, params] of [
  ['watercraft', false, 'host', { step: '200ms' }],
  ['watercraft', true, 'host', { step: '200ms' }],
  ['itchain', false, 'leader', {}],
]) {
  const protocol = await loadProtocol(name, { sockets });
  test(`a node of ${protocol.name} that starts during an outage joins after it`, async (t) => {
    const { bus, start } = network(t, { protocol, params });
    bus.partition([['a', 'b']]);
    const nodes = [await start('a'), await start('b'), await start('c')];
    const leaders = () => nodes.map((node) => node.cells()[column].values[0]);
    await eventually(() => leaders()[2] === 'c');
    bus.heal();
    await eventually(() => leaders()[0] && new Set(leaders()).size === 1);
  });
}

test('a node of another version or packet format is refused, and both sides learn why', async (t) => {
  const { bus, start, problems, kinds } = network(t, { protocol: 'raft', params: QUICK_RAFT });
  const a = await start('a');
  for (const [fields, reason] of [
    [
      { format: 1 },
      /b has version \S+ \(packet format 1\), but a has version \S+ \(packet format 3\)\. All peers need/,
    ],
    [{ version: '9.9.9' }, /b has version 9\.9\.9 \(packet format 3\), but a has version \d/],
  ]) {
    await assert.rejects(start('b', { transport: rewriting(bus, fields) }), reason);
    assert.match(problems.at(-1).message, reason);
  }
  assert.deepEqual(kinds(), ['a refused', 'a refused']);
  await start('b');
  await insist(() => a.request('write x=1'));
});

test('a plug-in with other code is refused', async (t) => {
  const js = `export default { name: 'idle', init: () => ({}) };`;
  const { start } = network(t, { protocol: { js } });
  await start('a');
  await assert.rejects(start('b', { protocol: { js: `${js}\n` } }), /different code for idle/);
});

test('peers with different settings report each other once', async (t) => {
  const { start, problems, kinds } = network(t, { protocol: 'watercraft' });
  await start('a');
  await (await start('c', { params: { step: '1000ms' } })).stop();
  await start('b', { params: { host: 'largest' }, rules: { merge_registers: false } });
  assert.deepEqual(kinds(), ['a settings', 'b settings']);
  assert.match(problems[0].message, /only b has host=largest, only a has \+merge_registers, only a has host=smallest/);
});

test('a node that has lost its store is reported, and gets no answer to a request from before', async (t) => {
  const { start, kinds } = network(t, { protocol: 'raft', params: QUICK_RAFT });
  const [a] = [await start('a'), await start('b')];
  await insist(() => a.request('write x=1'));
  const store = memoryStore();
  const first = await start('c', { store });
  await eventually(async () => {
    await first.request('cas lock nothing ann');
    return (await first.request('read lock')).text === 'ann';
  });
  await first.stop();
  await (await start('c', { store })).stop();
  assert.deepEqual(kinds(), []);
  const empty = await start('c');
  assert.notEqual((await empty.request('cas lock nothing bob', { waitForLeader: true })).status, 'done');
  await eventually(() => kinds().length === 3);
  assert.deepEqual(kinds(), ['a store', 'b store', 'c store']);
});

test('WaterCraft may return with an empty store', async (t) => {
  const { start, kinds } = network(t, { protocol: 'watercraft', params: { step: '200ms' } });
  await start('a');
  for (const value of [1, 2]) {
    const b = await start('b');
    await insist(() => b.request(`set k ${value}`));
    await b.stop();
  }
  assert.deepEqual(kinds(), []);
});
