// Requests at real-time nodes that cannot serve them yet.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBus, memoryStore, runNode, startCluster } from 'consensus-lab/runtime';
import { Retries } from '../../../www/runtime/retries.js';
import { MEMBERS, PATIENT, QUICK_RAFT, eventually, insist } from '../../support/real-time.mjs';

const LED = { ...PATIENT, waitForLeader: true };

async function start(t, options) {
  const node = await runNode({
    name: 'a',
    members: MEMBERS,
    transport: createBus(),
    store: memoryStore(),
    joinMs: 0,
    ...options,
  });
  t.after(node.stop);
  return node;
}

test('requests wait in order for a node that is joining', async (t) => {
  const node = await start(t, { protocol: 'watercraft', members: ['a'], params: { step: '200ms' } });
  const answers = await Promise.all(['blue', 'red'].map((value) => node.request(`set colour ${value}`, PATIENT)));
  assert.deepEqual(
    answers.map(({ status }) => status),
    ['done', 'done'],
  );
  assert.deepEqual(node.cells().register.values, ['colour=red']);
});

for (const [protocol, params, role, verb] of [
  ['watercraft', { step: '200ms' }, 'host', 'set x '],
  ['raft', QUICK_RAFT, 'leader', 'write x='],
]) {
  test(`a request to a node that has just become ${role} does not overtake one that waits`, async (t) => {
    const done = [];
    let onReady;
    const ready = new Promise((resolve) => {
      onReady = resolve;
    });
    function onStep({ cells, effects }) {
      if (cells.role.values.includes(role)) onReady();
      for (const { status, request } of effects) if (status === 'done') done.push(request);
    }
    const node = await start(t, { protocol, params, members: ['a'], onStep });
    await Promise.all([node.request(`${verb}1`, LED), ready.then(() => node.request(`${verb}2`, LED))]);
    assert.deepEqual(done, [`${verb}1`, `${verb}2`]);
  });
}

test('a request that waits in vain fails at its timeout, or when the node stops', async (t) => {
  const node = await start(t, { protocol: 'raft' });
  assert.equal((await node.request('write x=2', { ...LED, timeoutMs: 50 })).status, 'failed');
  const waiting = node.request('write x=1', LED);
  await node.request('read x', PATIENT);
  await node.stop();
  assert.equal((await waiting).status, 'failed');
  await assert.rejects(node.request('read x', { waitForLeader: 1 }), /waitForLeader: expected true or false/);
});

test('waitForLeader waits for an election, and does not repeat what a leader has refused', async (t) => {
  const requests = [];
  const onStep = ({ event }) => event?.request && requests.push(event.request);
  const node = await start(t, { protocol: 'raft', members: ['a'], params: QUICK_RAFT, onStep });
  assert.equal((await node.request('write x+=1')).status, 'failed');
  assert.equal((await node.request('write x+=1', LED)).status, 'done');
  assert.equal((await node.request('cas x 5 6', LED)).status, 'failed');
  assert.deepEqual(await node.request('read x'), { status: 'done', text: '1' });
  assert.equal(requests.filter((request) => request.startsWith('cas')).length, 1);
});

test('a write that may have had an effect is not repeated', async () => {
  const answers = [{ status: 'unknown' }, { status: 'done' }];
  const retries = new Retries(() => null);
  async function attempt(_, ticket) {
    retries.noteRefusal(ticket, 'leaderless');
    return answers.shift();
  }
  const { status } = await retries.run(attempt, { ...LED, isRead: false });
  assert.equal(status, 'unknown');
});

test('a read with waitForLeader outlasts the leader, and waits for a restart', async (t) => {
  const cluster = await startCluster({ protocol: 'raft', members: MEMBERS, params: QUICK_RAFT });
  t.after(() => cluster.stop());
  await insist(() => cluster.request('a', 'write x=7'));
  const leader = await eventually(async () => (await cluster.cells('a')).leader.values[0]);
  await cluster.crash(leader);
  const seven = { status: 'done', text: '7' };
  assert.deepEqual(await cluster.request(leader === 'a' ? 'b' : 'a', 'read x', LED), seven);
  void cluster.restart(leader);
  assert.deepEqual(await cluster.request(leader, 'read x', LED), seven);
});

test('a loop that repeats a request at a stopped node lets timers run', async (t) => {
  const node = await start(t, { protocol: 'raft' });
  const cluster = await startCluster({ protocol: 'raft', members: ['a'] });
  await Promise.all([node.stop(), cluster.stop()]);
  for (const send of [() => node.request('read x'), () => cluster.request('a', 'read x')]) {
    const tick = t.mock.fn();
    setTimeout(tick);
    for (let count = 0; count < 10; count += 1) assert.equal((await send()).status, 'failed');
    assert.equal(tick.mock.callCount(), 1);
  }
});
