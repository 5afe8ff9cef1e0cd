// Equal requests at real-time nodes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBus, memoryStore, runNode } from 'consensus-lab/runtime';
import { loadProtocol } from 'consensus-lab/step';
import { PATIENT, eventually, insist, sleep } from '../../support/real-time.mjs';

/** The nodes a and b. While `isHolding`, the packets to b that match go into `held`, as functions that deliver them. */
async function startPair(t, protocol, pattern, params = {}) {
  const bus = createBus();
  const pair = { held: [], isHolding: false };
  const receivers = {};
  const stores = { a: memoryStore(), b: memoryStore() };
  const transport = {
    open(name, receive) {
      receivers[name] = receive;
      return bus.open(name, (packet) => {
        // So only a can be elected.
        if (name === 'a' && /(Pre|Request)Vote\\"/.test(packet)) return;
        pair.onPacket?.(packet);
        if (pair.isHolding && name === 'b' && pattern.test(packet)) pair.held.push(() => receivers.b(packet));
        else receive(packet);
      });
    },
  };
  pair.start = async (name) => {
    const settings = { name, members: ['a', 'b'], params, contact: name === 'b' ? 'a' : null };
    // A busy machine must not make the leader step down.
    if (protocol === 'raft') settings.rules = { check_quorum: false };
    pair[name] = await runNode({ ...settings, protocol, transport, store: stores[name], joinMs: 0, onProblem() {} });
    t.after(pair[name].stop);
  };
  await pair.start('a');
  await pair.start('b');
  return pair;
}

/** A counter at a, to which b forwards. `sent` and `answered` are the code that keeps the request and finds it again. */
const counter = (sent, answered) => ({
  js: `export default { name: 'counter', init: () => ({ count: 0, open: {}, last: 0 }),
    requests: { 'write x+=1'(ctx, s, _, request) { ${sent}; ctx.send('a', 'Add', { key }); } },
    on: { Add(ctx, s, { key }, from) { ctx.send(from, 'ClientResponse', { key, count: ++s.count }); },
      ClientResponse(ctx, s, { key, count }) { ${answered}; ctx.reply(request, 'x=' + count); } } };`,
});
const ADD = 'write x+=1';
const RAFT = { heartbeat: '50ms', no_leader: '300ms', election: '300ms', spread: '10ms' };
const texts = async (answers) => (await Promise.all(answers)).map(({ text }) => text);

for (const [what, protocol] of Object.entries({
  Raft: 'raft',
  'a plug-in that sends the request': counter('const key = request', 'const request = key'),
  'a plug-in that keeps the request': counter(
    'const key = ++s.last; s.open[key] = request',
    'const request = s.open[key]',
  ),
  'a plug-in with its state in memory': {
    js: counter('const key = ++s.last; s.open[key] = request', 'const request = s.open[key]').js.replace(
      'init:',
      "state: 'memory', init:",
    ),
  },
})) {
  test(`in ${what}, each of several equal requests gets its own answer`, async (t) => {
    const pair = await startPair(t, protocol, /ClientResponse/, protocol === 'raft' ? RAFT : {});
    await insist(() => pair.b.request(ADD, PATIENT));
    pair.isHolding = true;
    for (const _ of ['lost', 'late']) assert.equal((await pair.b.request(ADD, { timeoutMs: 1 })).status, 'unknown');
    const answers = [4, 5, 6].map(() => pair.b.request(ADD, PATIENT));
    await eventually(() => pair.held.length === 5);
    for (const index of [1, 4, 3, 2]) pair.held[index]();
    assert.deepEqual(await texts(answers), ['x=4', 'x=5', 'x=6']);
  });
}

test('equal Raft requests without a key are open together, and an answer settles only its own', async (t) => {
  const pair = await startPair(t, 'raft', /ClientResponse/, RAFT);
  await insist(() => pair.b.request(ADD, PATIENT));
  pair.isHolding = true;
  assert.equal((await pair.b.request('settle', { timeoutMs: 1 })).status, 'unknown');
  const order = [];
  const answers = [1, 2, 3].map((index) => pair.b.request('settle', PATIENT).then(() => order.push(index)));
  await eventually(() => pair.held.length === 4);
  for (const index of [3, 1, 2]) {
    pair.held[index]();
    await answers[index - 1];
  }
  assert.deepEqual(order, [3, 1, 2]);
});

test('a Raft leader gives each of several equal writes and reads its own answer', async (t) => {
  const pair = await startPair(t, 'raft', /AppendEntries/, RAFT);
  await insist(() => pair.a.request(ADD, PATIENT));
  pair.isHolding = true;
  for (const request of [ADD, 'read x'])
    assert.equal((await pair.a.request(request, { timeoutMs: 1 })).status, 'unknown');
  const writes = [3, 4, 5].map(() => pair.a.request(ADD, PATIENT));
  const reads = [1, 2].map(() => pair.a.request('read x', PATIENT));
  pair.isHolding = false;
  assert.deepEqual(await texts(writes), ['x=3', 'x=4', 'x=5']);
  for (const { status } of await Promise.all(reads)) assert.equal(status, 'done');
});

for (const protocol of ['raft', counter('const key = request', 'const request = key')]) {
  test(`no answer from before a restart reaches a request of ${protocol.js ? 'a plug-in' : 'Raft'}`, async (t) => {
    const pair = await startPair(t, protocol, /ClientResponse/, protocol === 'raft' ? RAFT : {});
    pair.isHolding = true;
    const options = { ...PATIENT, waitForLeader: true };
    void pair.b.request(ADD, options);
    await eventually(() => pair.held.length === 1);
    await pair.b.stop();
    await pair.start('b');
    const answer = pair.b.request(ADD, options);
    await eventually(() => pair.held.length === 2);
    for (const deliver of pair.held) deliver();
    assert.equal((await answer).text, 'x=2');
  });
}

/**
 * A counter at a, which saves each answer and gives it at the request `flush`. `kept` is what it saves of the request,
 * and `found` finds it again. With `replays`, it gives all answers again after a restart.
 */
const outbox = ({ kept = 'request', found = 'kept', replays = false, state = 'value' }) => ({
  js: `function add(ctx, s, { kept }, from) { s.answers.push({ kept, from, count: ++s.count }); save(ctx, s); }
  function answer(ctx, s, { kept, count }) { ctx.reply(${found}, 'x=' + count); }
  function save(ctx, { answers, count }) { ctx.save({ answers, count }); }
  export default { name: 'outbox', state: '${state}',
    init: (ctx, disk) => ({ answers: disk.answers ?? [], count: disk.count ?? 0 }),
    requests: { '${ADD}'(ctx, s, _, request) { ctx.tell('a', 'Add', { kept: ${kept} }); },
      flush(ctx, s, _, request) {
        for (const it of s.answers.splice(0)) ctx.tell(it.from, 'Answer', it);
        if (!${replays}) save(ctx, s);
        ctx.reply(request);
      } },
    on: { Add: add, Answer: answer } };`,
});
const REBUILDS = { kept: '0', found: `'${ADD}'` };

for (const [what, shape, { at, restarted, sockets = false, keepsIds = true }] of [
  ['saves the request', {}, { at: 'a', restarted: 'a' }],
  ['has its state in memory', { state: 'memory' }, { at: 'a', restarted: 'a' }],
  ['saves the request of a peer', {}, { at: 'b', restarted: 'ab' }],
  ['repeats its answers', { replays: true }, { at: 'a', restarted: 'a' }],
  ['repeats its answers to a peer', { replays: true }, { at: 'b', restarted: 'a' }],
  ['rebuilds the request', REBUILDS, { at: 'a', restarted: 'a', keepsIds: false }],
  ['sends the request over sockets', {}, { at: 'b', restarted: 'b', sockets: true, keepsIds: false }],
]) {
  test(`a plug-in that ${what} gives no new request an answer from before a restart`, async (t) => {
    const pair = await startPair(t, await loadProtocol(outbox(shape), { sockets }), /^$/);
    async function add(count) {
      const answer = pair[at].request(ADD, PATIENT);
      await eventually(() => pair.a.cells().count.text === String(count));
      return { answer };
    }
    const flush = () => pair.a.request('flush', PATIENT);
    const first = await add(1);
    if (shape.replays) await Promise.all([flush(), first.answer]);
    for (const name of restarted) await pair[name].stop();
    for (const name of restarted) await pair.start(name);
    const second = await add(2);
    await flush();
    const { status, text } = await second.answer;
    assert.equal(keepsIds ? text : status, keepsIds ? 'x=2' : 'unknown');
    const third = await add(3);
    await flush();
    assert.deepEqual(await third.answer, { status: 'done', text: 'x=3' });
  });
}

for (const [what, protocol, together] of [
  ['rebuilds', counter('const key = 0', `const request = '${ADD}'`), 3],
  ['makes a key of', counter('const key = request; s.open[key] = 1', 'const request = key; delete s.open[key]'), 1],
  [
    'compares',
    counter('if (s.last === request) return; const key = s.last = request', 'const request = key; s.last = 0'),
    1,
  ],
]) {
  test(`a plug-in that ${what} the request answers all equal ones`, async (t) => {
    const pair = await startPair(t, protocol, /ClientResponse/);
    pair.isHolding = true;
    const answers = [1, 2, 3].map(() => pair.b.request(ADD, PATIENT));
    await eventually(() => pair.held.length >= together);
    await sleep(20);
    assert.equal(pair.held.length, together);
    pair.isHolding = false;
    for (const deliver of pair.held) deliver();
    assert.deepEqual(await texts(answers), ['x=1', 'x=2', 'x=3']);
  });
}

test('a plug-in that sends the request over sockets answers equal ones that are made at different times', async (t) => {
  const protocol = await loadProtocol(counter('const key = request', 'const request = key'), { sockets: true });
  const pair = await startPair(t, protocol, /"type":"message"/);
  pair.isHolding = true;
  const answers = [];
  for (const _ of [1, 2, 3]) {
    answers.push(pair.b.request(ADD, PATIENT));
    await sleep(20);
  }
  pair.isHolding = false;
  for (const deliver of pair.held) deliver();
  assert.deepEqual(await texts(answers), ['x=1', 'x=2', 'x=3']);
});

test('a plug-in’s ids travel in its messages, beside the bodies that its code reads', async (t) => {
  const pair = await startPair(t, counter('const key = request', 'const request = key'), /ClientResponse/);
  const packets = [];
  pair.onPacket = (packet) => packets.push(JSON.parse(packet));
  await insist(() => pair.b.request(ADD, PATIENT));
  const sent = packets.filter(({ type }) => type === 'message');
  assert.equal(sent.length, 2);
  for (const { body, marked_body: marked } of sent.map(({ message }) => JSON.parse(message))) {
    assert.match(JSON.parse(marked).key, /^write x\+=1 \ufdd0\d+\ufdd0$/);
    assert.equal(marked.replace(/ \ufdd0\d+\ufdd0/, ''), body);
  }
});

test('WaterCraft answers each of several equal sets', async (t) => {
  const pair = await startPair(t, 'watercraft', /^$/, { step: '200ms' });
  await insist(() => pair.b.request('set colour blue', PATIENT));
  const answers = await Promise.all(Array.from({ length: 5 }, () => pair.b.request('set colour red', PATIENT)));
  assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set(['done']));
});
