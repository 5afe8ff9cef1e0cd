// How real-time nodes find each other, and what they report of each other.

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

test('a node with other settings is refused, and learns which they are', async (t) => {
  const { start, kinds } = network(t, { protocol: 'watercraft' });
  await start('a');
  await (await start('c', { params: { step: '1000ms' } })).stop();
  await assert.rejects(
    start('b', { params: { host: 'largest' }, rules: { merge_registers: false } }),
    /Only b has host=largest\. Only a has \+merge_registers\. Only a has host=smallest\./,
  );
  assert.deepEqual(kinds(), ['a refused']);
  await start('b');
});

/** Three nodes of Raft that have all stored a write. */
async function raftWithWrite(t) {
  const { start, ...rest } = network(t, { protocol: 'raft', params: QUICK_RAFT, joinMs: 100 });
  const stores = Object.fromEntries(MEMBERS.map((name) => [name, memoryStore()]));
  const restart = (name) => start(name, { store: stores[name] });
  const nodes = await Promise.all(MEMBERS.map(restart));
  await insist(() => nodes[0].request('write x=1'));
  await eventually(() => nodes.every((node) => node.cells().store.values.includes('x=1')));
  return { ...rest, start, restart, nodes };
}

test('a node that has lost its store does not start, even beside peers that have restarted', async (t) => {
  const { start, restart, nodes } = await raftWithWrite(t);
  await Promise.all(nodes.map((node) => node.stop()));
  const b = await restart('b');
  await assert.rejects(start('c'), /c has lost the store that it had.*“remove c”/);
  await restart('c');
  assert.equal(await insist(() => b.request('read x')), '1');
});

test('a node that has started unseen without its store stops at its first contact', async (t) => {
  const { bus, start, nodes } = await raftWithWrite(t);
  await nodes[2].stop();
  bus.partition([['a', 'b']]);
  const empty = await start('c');
  bus.heal();
  assert.match((await empty.stopped).message, /c has lost the store/);
  await insist(() => nodes[0].request('write x=2'));
});

test('a member that was removed returns with an empty store', async (t) => {
  const { start, nodes } = await raftWithWrite(t);
  const [a, b, c] = nodes;
  await c.stop();
  await eventually(async () => {
    await a.request('remove c');
    return [a, b].every((node) => !node.cells().members.values.includes('c'));
  });
  const empty = await start('c');
  await insist(() => a.request('add c'));
  await eventually(() => empty.cells().store.values.includes('x=1'));
});

test('a node that was down while a member was added again accepts its new store', async (t) => {
  const { start, problems } = network(t, { protocol: 'raft', params: QUICK_RAFT, members: [...'abcd'] });
  const store = memoryStore();
  const [a, b, c] = await Promise.all([start('a'), start('b', { store }), start('c'), start('d')]);
  await insist(() => a.request('write x=1'));
  await eventually(() => store.read().some((entry) => JSON.parse(entry).peerStores?.c));
  await c.stop();
  await eventually(async () => (await a.request('remove c')) && !b.cells().members.values.includes('c'));
  await b.stop();
  const empty = await start('c');
  await insist(() => a.request('add c'));
  const back = await start('b', { store });
  await insist(() => back.request('write y=1'));
  await eventually(() => [back, empty].every((node) => node.cells().store.values.includes('y=1')));
  await empty.stop();
  await back.stop();
  assert.deepEqual(problems, []);
  assert.equal(await empty.stopped, null);
});

test('packets from before a peer’s first write may arrive late', async (t) => {
  const { bus, start, problems } = network(t, { protocol: 'raft', params: QUICK_RAFT });
  const early = [];
  const recording = {
    open(name, receive) {
      return bus.open(name, (packet) => {
        if (JSON.parse(packet).store === '') early.push(() => receive(packet));
        receive(packet);
      });
    },
  };
  const nodes = await Promise.all(MEMBERS.map((name) => start(name, { transport: recording })));
  for (const node of nodes) await insist(() => node.request('write x=1'));
  assert.ok(early.length > 0);
  for (const deliver of early) deliver();
  for (const node of nodes) await insist(() => node.request('write x=2'));
  assert.deepEqual(problems, []);
});

test('a node of WaterCraft returns only with its store', async (t) => {
  const { start } = network(t, { protocol: 'watercraft', params: { step: '200ms' } });
  const store = memoryStore();
  await start('a');
  for (const value of [1, 2]) {
    const b = await start('b', { store });
    await insist(() => b.request(`set k ${value}`));
    await b.stop();
  }
  await assert.rejects(start('b', { joinMs: 100 }), /b has lost the store/);
});
