// What a program gives a real-time node arrives whole and lasts, or is refused.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBus, loadProtocol, memoryStore, runNode, startCluster } from 'consensus-lab/runtime';
import { MEMBERS, PATIENT, QUICK_RAFT, eventually, insist } from '../../support/real-time.mjs';

async function start(t, options) {
  const usual = { name: 'a', members: ['a'], transport: createBus(), store: memoryStore(), joinMs: 0, onProblem() {} };
  const node = await runNode({ ...usual, ...options });
  t.after(node.stop);
  return node;
}

/** Gives a store another format, without checksums. */
function relabel(store, format) {
  const [first, ...rest] = store.read().map((entry) => ({ ...JSON.parse(entry), checksum: undefined }));
  store.replace(JSON.stringify({ ...first, format, id: undefined, peerStores: undefined }));
  for (const entry of rest) store.append(JSON.stringify(entry));
}

test('a plug-in’s requests, answers and values are whole, and a failed request changes nothing', async (t) => {
  const js = `export default { name: 'echo', init: () => ({ last: '' }), requests: {
    'echo {times} {word}'(ctx, s, { times, word }, request) {
      s.last = decodeURIComponent(word).repeat(times);
      ctx.reply(request, s.last);
    } } };`;
  const kinds = [];
  const node = await start(t, { protocol: { js }, onProblem: ({ kind }) => kinds.push(kind) });
  const text = 'a\n\t\0  e\u0301\u2028"😀'.repeat(60);
  assert.deepEqual(await node.request(`echo 1 ${encodeURIComponent(text)}`, PATIENT), { status: 'done', text });
  await assert.rejects(node.request('echo 300000 x', PATIENT), /the limit is 262144/);
  await assert.rejects(node.request('echo 1 %', PATIENT), /URIError/);
  assert.deepEqual([node.cells().last.values, kinds], [[text], ['plugin', 'plugin']]);
});

test('a request that would be changed is refused', async (t) => {
  const node = await start(t, { protocol: 'watercraft', params: { step: '100ms' } });
  for (const value of ['a  b', 'a\nb', 'a ', ' a', 'a\u00a0b', 'a\u0085b', 'e\u0301'])
    await assert.rejects(node.request(`set key ${value}`), /Invalid request/);
  await node.request('set key é "b" #c', PATIENT);
  assert.deepEqual(node.cells().register.values, ['key=é "b" #c']);
  const sockets = await start(t, { protocol: 'pocket', members: MEMBERS });
  await assert.rejects(sockets.request(`ask ${'x'.repeat(41)} of b`), /at most 40 characters/);
});

test('the first “=” ends a key of Raft', async (t) => {
  const node = await start(t, { protocol: 'raft', params: QUICK_RAFT });
  for (const value of ['i+=1', 'a+=b', '=']) {
    await insist(() => node.request(`write code=${value}`));
    assert.equal(await insist(() => node.request(' read  code\n')), value);
  }
});

test('a write that would overfill a plug-in’s disk fails, and an overfull store opens', async (t) => {
  const js = `export default { name: 'journal', init: (ctx, disk) => ({ count: Object.keys(disk).length }), requests: {
    put(ctx, s, _, request) { ctx.save({ ['e' + s.count++]: 'x'.repeat(220000) }); ctx.reply(request); } } };`;
  const options = { protocol: { js }, store: memoryStore() };
  const node = await start(t, options);
  for (const status of ['done', 'done', 'done', 'done', 'failed'])
    assert.equal((await node.request('put', PATIENT)).status, status);
  await node.stop();
  const record = JSON.stringify({ write: [['old', JSON.stringify('x'.repeat(220_000))]] });
  relabel(options.store, 3);
  options.store.append(JSON.stringify({ dials: [0], records: [record] }));
  assert.deepEqual((await start(t, options)).cells().count.values, ['5']);
});

test('a node does not start from a store with a changed, missing or cut entry', async (t) => {
  const options = { protocol: 'raft', params: QUICK_RAFT, store: memoryStore() };
  const node = await start(t, options);
  for (const value of [7000, 8000, 9000]) await insist(() => node.request(`write balance=${value}`));
  await node.stop();
  const entries = options.store.read();
  for (const damaged of [
    entries.map((entry) => entry.replace('7000', '1000')),
    entries.toSpliced(-2, 1),
    [entries[0].slice(0, 50)],
    [entries[0].replace('"format":5', '"format":3'), ...entries.slice(1)],
  ])
    await assert.rejects(
      start(t, { ...options, store: { ...memoryStore(), read: () => damaged } }),
      /entry \d+ is damaged/,
    );
  const again = await start(t, options);
  assert.equal(await insist(() => again.request('read balance')), '9000');
});

test('a node of WaterCraft keeps its register', async (t) => {
  const options = { protocol: 'watercraft', params: { step: '100ms' }, store: memoryStore() };
  const node = await start(t, options);
  for (const request of ['set colour red', 'set size 2', 'delete size']) await insist(() => node.request(request));
  await node.stop();
  assert.deepEqual((await start(t, options)).cells().register.values, ['colour=red']);
});

test('WaterCraft refuses a change without a majority, and keeps that of the other side', async (t) => {
  const transport = createBus();
  const options = { protocol: 'watercraft', members: MEMBERS, params: { step: '200ms' }, transport };
  const nodes = await Promise.all(MEMBERS.map((name) => start(t, { ...options, name, joinMs: 20 })));
  const [a, b] = nodes;
  await insist(() => a.request('set colour red', PATIENT));
  transport.partition([['a'], ['b', 'c']]);
  await eventually(() => a.cells().knows.values.every((name) => name === 'a') && b.cells().host.text === 'b');
  const refused = await a.request('set colour blue', { timeoutMs: 1000 });
  assert.deepEqual([refused.status, a.cells().host.text], ['failed', 'a']);
  assert.match(refused.text, /needs a majority/);
  await insist(() => b.request('set colour white', PATIENT));
  const waiting = a.request('append colour black', PATIENT);
  transport.heal();
  await insist(() =>
    waiting.then((answer) => (answer.status === 'failed' ? a.request('append colour black') : answer)),
  );
  await eventually(() => nodes.every((node) => node.cells().register.values.join() === 'colour=white+black'));
});

test('VR, and any plug-in that recovers from its peers, says why it does not run', async (t) => {
  const js = `export default { name: 'mine', init: () => ({}), recovery: { role: 'r', timer: 't', advice: '' } };`;
  const why = /runs only in the simulator.*lose confirmed writes/;
  for (const protocol of ['vr', await loadProtocol('vr', { sockets: true }), { js }])
    await assert.rejects(start(t, { protocol }), why);
  await assert.rejects(startCluster({ protocol: 'vr', members: ['a'] }), why);
});

test('a store of an earlier format gets format 5 with its first write, and a later one is left alone', async (t) => {
  const store = memoryStore();
  const options = { protocol: 'raft', params: QUICK_RAFT, store };
  let value = 'nothing';
  for (const format of [1, 2, 3, 6]) {
    const node = await start(t, options);
    assert.equal(await insist(() => node.request('read x')), value);
    value = String(format);
    await insist(() => node.request(`write x=${value}`));
    await node.stop();
    assert.equal(JSON.parse(store.read()[0]).format, 5);
    relabel(store, format);
  }
  const before = store.read();
  await assert.rejects(start(t, options), /format 6, which needs a newer version/);
  assert.deepEqual(store.read(), before);
});
