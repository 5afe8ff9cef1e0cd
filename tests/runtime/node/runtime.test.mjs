// Single nodes of `consensus-lab/runtime`, all in this thread.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { broadcastTransport, createBus, loadProtocol, memoryStore, runNode } from 'consensus-lab/runtime';
import { Inbox } from '../../../www/runtime/inbox.js';
import { Requests } from '../../../www/runtime/requests.js';
import { MEMBERS, PATIENT, QUICK_RAFT, eventually, insist, sleep } from '../../support/real-time.mjs';

const raft = await loadProtocol('raft');

/** Starts a node that ends with the test. */
async function start(t, options) {
  const usual = {
    protocol: raft,
    name: 'a',
    members: MEMBERS,
    transport: createBus(),
    store: memoryStore(),
    joinMs: 20,
  };
  const node = await runNode({ ...usual, params: options.protocol ? {} : QUICK_RAFT, onProblem() {}, ...options });
  t.after(node.stop);
  return node;
}

/** A transport whose other side is the test. */
function wire() {
  const transport = {
    sent: [],
    open(_, receive) {
      transport.receive = receive;
      return { send: (to, packet) => transport.sent.push({ to, ...JSON.parse(packet) }), close() {} };
    },
    /** A packet from b. */
    packet: (fields) => JSON.stringify({ ...transport.sent[0], from: 'b', boot: 'x', ...fields }),
  };
  return transport;
}

/** A store whose writes end when the test says so, once `isHeld` is set. */
function heldStore() {
  const write = (entry) =>
    store.isHeld && new Promise((resolve, reject) => store.writes.push({ entry, resolve, reject }));
  const store = { isHeld: false, writes: [], read: () => [], append: write, replace: write };
  return store;
}

const SAVER = await loadProtocol({
  js: `export default { name: 'saver', init: () => ({ value: 'none' }), on: { Saved() {} }, requests: {
    'put {value}'(ctx, state, { value }, request) {
      state.value = value;
      ctx.send('b', 'Saved', {});
      ctx.reply(request, value);
      ctx.save({ value });
    } } };`,
});

for (const outcome of ['resolve', 'reject']) {
  test(`a node shows nothing of a step before its write is durable (${outcome})`, async (t) => {
    const [transport, store] = [wire(), heldStore()];
    const node = await start(t, { protocol: SAVER, transport, store });
    const seen = () => [transport.sent.filter(({ type }) => type === 'message').length, node.cells().value.text];
    store.isHeld = true;
    const answer = node.request('put 7', { timeoutMs: 200_000 });
    const write = await eventually(() => store.writes[0]);
    assert.equal(await Promise.race([answer, sleep(50)]), undefined);
    assert.deepEqual(seen(), [0, 'none']);
    write[outcome](new Error('disk full'));
    assert.equal((await answer).status, outcome === 'resolve' ? 'done' : 'unknown');
    assert.deepEqual(seen(), outcome === 'resolve' ? [1, '7'] : [0, 'none']);
    if (outcome === 'resolve') return;
    assert.match((await node.stopped).message, /write to the store of a failed: disk full/);
    assert.equal((await node.request('put 8')).status, 'failed');
  });
}

test('a node steps on while a write is pending, and groups what it saves meanwhile', async (t) => {
  const store = heldStore();
  const node = await start(t, { protocol: SAVER, store });
  store.isHeld = true;
  const answered = [];
  const put = (value) => node.request(`put ${value}`, PATIENT).then(({ text }) => answered.push(text));
  void put(1);
  await eventually(() => store.writes[0]);
  const later = [2, 3, 4].map(put);
  // The node takes at least one step in each turn.
  for (const _ of later) await sleep(0);
  store.writes[0].resolve();
  await eventually(() => store.writes[1]);
  const between = [answered.join(), node.cells().value.text];
  store.isHeld = false;
  store.writes[1].resolve();
  await Promise.all(later);
  assert.deepEqual(between, ['1', '1']);
  assert.deepEqual([answered.join(), JSON.parse(store.writes[1].entry).records.length], ['1,2,3,4', 3]);
});

test('a timer starts at its step, and not after the write', async (t) => {
  const js = `export default { name: 'lease', init: () => ({ holds: false }),
    requests: { take(ctx, s, _, request) { s.holds = true; ctx.save({ n: 1 }); ctx.setTimer('expire', 5); ctx.reply(request); } },
    timers: { expire(ctx, s) { s.holds = false; } } };`;
  const store = heldStore();
  const node = await start(t, { protocol: { js }, store });
  store.isHeld = true;
  const taking = node.request('take', PATIENT);
  await eventually(() => store.writes[0]);
  // The timers of one thread fire in order, but the node's may wake early and be set once more.
  await sleep(20);
  await sleep(20);
  store.writes[0].resolve();
  await taking;
  assert.deepEqual(node.cells().holds.values, ['false']);
});

test('a timer overtakes a backlog of requests, and endless packets do not starve them', async (t) => {
  let served = 0;
  t.mock.method(performance, 'now', () => served);
  const inbox = new Inbox(() => false, assert.ifError);
  t.after(() => inbox.close());
  for (let count = 0; count < 100; count += 1) inbox.pushRequest(() => (served += 1));
  inbox.open();
  await sleep(0);
  assert.ok((await new Promise((resolve) => inbox.push(() => resolve(served)))) < 100);
  const echo = () => inbox.push(echo);
  echo();
  await eventually(() => served === 100);
});

test('a node keeps its store small, and restarts from it', async (t) => {
  const options = { members: ['a'], store: memoryStore() };
  const node = await start(t, options);
  await insist(() => node.request('read x'));
  for (let count = 0; count < 3000; count += 1) await node.request('write x+=1');
  await node.stop();
  assert.ok(options.store.read().length < 1000);
  const again = await start(t, options);
  assert.equal(await insist(() => again.request('read x')), '3000');
  await again.stop();
  await assert.rejects(start(t, { store: options.store }), /belongs to a of the raft cluster a, not to/);
  options.store.append('{"dials":');
  await assert.rejects(start(t, options), /entry \d+ is damaged/);
});

test('a node is refused with the reason, and the cluster goes on', async (t) => {
  const [transport, problems] = [createBus(), []];
  const first = await start(t, { transport, onProblem: ({ kind }) => problems.push(kind) });
  for (const [options, reason] of [
    [{ members: ['b', 'a', 'c'] }, /b was refused: b has the members “b a c”, but a has “a b c”/],
    [{ name: 'd', members: ['a', 'd'] }, /d has the members “a d”/],
    [{ protocol: 'watercraft' }, /b runs watercraft, but a runs raft/],
    [{ protocol: { ...raft, version: '9.9.9+1f' } }, /b has version 9\.9\.9 .* All peers need the same version/],
    [{ name: 'a' }, /The name a is in use/],
  ]) {
    await assert.rejects(start(t, { name: 'b', transport, ...options }), reason);
  }
  assert.deepEqual(problems, Array(4).fill('refused'));
  await start(t, { name: 'b', transport });
  await insist(() => first.request('write x=1'));
});

test('a node finds by its greeting that its name is in use', async (t) => {
  const transport = broadcastTransport('twins');
  await start(t, { transport });
  const error = await start(t, { transport }).then(
    ({ stopped }) => stopped,
    (thrown) => thrown,
  );
  assert.match(error.message, /The name a is in use/);
});

test('a node drops and reports malformed packets, and bounds its queues', async (t) => {
  const [transport, store, problems] = [wire(), heldStore(), []];
  const node = await start(t, { protocol: SAVER, transport, store, onProblem: ({ kind }) => problems.push(kind) });
  const fields = [
    { type: 'constructor' },
    { type: 'message' },
    { type: 'dial' },
    { type: 'message', id: '1', message: '[' },
    { type: 'message', id: '2', message: JSON.stringify({ kind: 'Saved', body: '[', shape: 'request' }) },
  ];
  const bad = [undefined, 7, '', 'null', '{', ...fields.map(transport.packet)];
  for (const packet of bad) transport.receive(packet);
  assert.equal((await node.request('put 1')).status, 'done');
  assert.deepEqual(problems.splice(0), Array(bad.length).fill('malformed'));
  await assert.rejects(node.request('get'), /no request “get”/);

  store.isHeld = true;
  const answers = Array.from({ length: 5000 }, (_, index) => node.request(`put ${index}`, { timeoutMs: 10 }));
  for (let count = 0; count < 20_000; count += 1) transport.receive(transport.packet({ type: 'gone' }));
  const statuses = (await Promise.all(answers)).map(({ status }) => status);
  void node.stop();
  store.writes[0].resolve();
  assert.deepEqual(statuses, [...Array(4096).fill('unknown'), ...Array(904).fill('failed')]);
  assert.deepEqual(problems, ['overflow']);
});

test('a node opens the stores of format 1', async (t) => {
  const stores = JSON.parse(readFileSync(new URL('../../data/real-time/stores-1.json', import.meta.url), 'utf8'));
  assert.ok(stores.length > 0);
  for (const { protocol, sockets, entries, cells } of stores) {
    const store = { ...memoryStore(), read: () => entries };
    const node = await start(t, { protocol: await loadProtocol(protocol, { sockets }), store, joinMs: 0 });
    for (const [id, values] of Object.entries(cells)) assert.deepEqual(node.cells()[id].values, values, protocol);
  }
});

test('without ids, a client never gets the answer to an equal request that has timed out', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.mock.method(performance, 'now', () => Date.now());
  const requests = new Requests();
  let submitted = 0;
  const read = (timeoutMs) =>
    requests.add('read x', timeoutMs, (call) => {
      if (!requests.admits(call)) return;
      submitted += 1;
      requests.pair({ effects: [], requestId: 0 }, call);
    });
  const answer = (text) => {
    const effects = [{ type: 'reply', request: 'read x', status: 'done', text }];
    for (const pair of requests.pair({ effects, replyIds: [0] })) requests.settle(...pair);
  };
  const calls = [read(100), read(50), read(1000)];
  assert.equal(submitted, 1);
  t.mock.timers.tick(50);
  t.mock.timers.tick(50);
  answer('old');
  answer('new');
  assert.deepEqual(
    (await Promise.all(calls)).map(({ status }) => status),
    ['unknown', 'failed', 'unknown'],
  );

  // One request is never answered. The doubt ends, although the client keeps asking.
  void read(10);
  t.mock.timers.tick(10);
  const statuses = [];
  for (let round = 0; round < 4; round += 1) {
    const call = read(25_000);
    answer('new');
    t.mock.timers.tick(25_000);
    statuses.push((await call).status);
  }
  assert.deepEqual(statuses, ['unknown', 'unknown', 'unknown', 'done']);
});

test('the bus delays packets in order, and loses them where it is told to', async () => {
  const bus = createBus({ latencyMs: 5, jitterMs: 20 });
  const heard = [];
  const [a, b] = MEMBERS.map((name) => bus.open(name, (packet) => heard.push(packet)));
  for (const digit of '0123456789') a.send('b', digit);
  await eventually(() => heard.length === 10);
  assert.equal(heard.splice(0).join(''), '0123456789');
  const passing = () => {
    a.send('b', 'ab');
    b.send('a', 'ba');
    a.send('c', 'ac');
    return heard.splice(0).join(' ');
  };
  bus.configure({ latencyMs: 0, jitterMs: 0 });
  bus.partition([['a', 'b']]);
  assert.equal(passing(), 'ab ba');
  bus.cut([['a', 'b']]);
  assert.equal(passing(), 'ba');
  bus.heal();
  assert.equal(passing(), 'ab ba ac');
  bus.configure({ loss: 1 });
  assert.equal(passing(), '');
  assert.throws(() => bus.configure({ loss: 5 }), /from 0 to 1/);
});

test('a forwarded write waits beyond an election timeout for a leader that is still there', async (t) => {
  const bus = createBus();
  const params = { ...QUICK_RAFT, no_leader: '2s' };
  const open = (name, receive) =>
    bus.open(name, (packet) =>
      packet.includes('ClientResponse') ? setTimeout(receive, 2500, packet) : receive(packet),
    );
  const members = ['a', 'b'];
  const nodes = await Promise.all(members.map((name) => start(t, { name, members, params, transport: { open } })));
  const follows = (node) => node.cells().leader.values.some((leader) => leader !== node.name);
  await insist(async () => (await eventually(() => nodes.find(follows))).request('write x=1', PATIENT));
});
