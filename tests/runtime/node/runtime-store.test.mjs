// Raft's store as a program uses it, and what `done` means.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, startCluster } from 'consensus-lab/runtime';
import { openLab } from '../../support/core.mjs';
import { MEMBERS, PATIENT, QUICK_RAFT, eventually, insist, sleep } from '../../support/real-time.mjs';

const TEXTS = [
  JSON.stringify({ op: 'add', title: 'Buy milk' }),
  '',
  ' a  b\n#c at a ',
  'e\u0301\u00a0%20😀',
  'é'.repeat(16_000),
];

async function start(t, options) {
  const cluster = await startCluster({ protocol: 'raft', members: MEMBERS, params: QUICK_RAFT, ...options });
  t.after(() => cluster.stop());
  return cluster;
}

test('any text is stored, compared and deleted, and the recording of that replays', async (t) => {
  const cluster = await start(t, { record: true });
  const ask = (request) => insist(() => cluster.request('b', request));
  for (const text of TEXTS) {
    await ask(`write k=${text}`);
    assert.equal(await ask('read k'), text);
  }
  await ask('write k="a b"');
  await ask('cas k "a b" {"c":"d e"} as ann#1');
  await ask('delete k');
  assert.equal(await ask('read k'), 'nothing');
  await assert.rejects(cluster.request('a', 'write k=nothing'), /stands for a missing key/);
  await assert.rejects(cluster.request('a', `write k=${'x'.repeat(32_001)}`), /at most 32,000/);
  await cluster.stop();
  const recording = cluster.recording();
  const lab = await openLab(recording);
  await lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: recording.match(/^> /gm).length });
  assert.deepEqual([lab.status().notices, lab.follower.isRecorded()], [[], true]);
  lab.dispose();
});

test('an app keeps its own view from the apply effects, also at a node that gets a snapshot', async (t) => {
  const views = Object.fromEntries(MEMBERS.map((name) => [name, new Map()]));
  function onStep({ name, effects }) {
    for (const effect of effects.filter(({ type }) => type === 'apply')) {
      const { snapshot, change } = JSON.parse(effect.value);
      if (snapshot) views[name] = new Map(snapshot.entries);
      else if (change.value === null) views[name].delete(change.key);
      else views[name].set(change.key, change.value);
    }
  }
  const cluster = await start(t, { onStep });
  const ask = (request) => insist(() => cluster.request('a', request));
  await ask('write gone=1');
  await cluster.crash('c');
  const expected = new Map(
    Array.from({ length: 300 }, (_, id) => [`item${id}`, JSON.stringify({ title: `Buy ${id}` })]),
  );
  for (const [key, value] of expected) await ask(`write ${key}=${value}`);
  await ask('delete gone');
  await cluster.restart('c');
  await eventually(() => MEMBERS.every((name) => views[name].size === expected.size && !views[name].has('gone')));
  for (const name of MEMBERS) assert.deepEqual(views[name], expected);
});

test('a serial number that is used again for another command fails', async (t) => {
  const cluster = await start(t, { members: ['a'] });
  const ask = (request) => cluster.request('a', request, { ...PATIENT, waitForLeader: true });
  const first = await ask('write x+=1 as ann#1');
  assert.deepEqual(await ask('write x+=1 as ann#1'), first);
  assert.match((await ask('write y=2 as ann#1')).text, /used this serial number for another command/);
  assert.deepEqual([(await ask('read x')).text, (await ask('read y')).text], ['1', 'nothing']);
});

test('a transfer is done when its target leads, and not if that is down', async (t) => {
  const cluster = await start(t);
  const leaderAt = async (name) => (await cluster.cells(name)).leader.values[0];
  const transfer = async (leader) => {
    const target = MEMBERS.find((name) => name !== leader);
    return { target, ...(await cluster.request(leader, `transfer to ${target}`)) };
  };
  const { target } = await eventually(async () => {
    const answer = await transfer(await eventually(() => leaderAt('a')));
    return answer.status === 'done' && answer;
  });
  assert.equal((await cluster.cells(target)).role.values[0], 'leader');
  await cluster.crash(MEMBERS.find((name) => name !== target));
  assert.notEqual((await transfer(target)).status, 'done');
});

test('a transaction of it-chain is answered with its outcome in a block', async (t) => {
  const four = await start(t, { protocol: 'itchain', members: [...MEMBERS, 'd'], params: {} });
  assert.equal((await four.request('b', 'tx mint alice 100', PATIENT)).status, 'done');
  assert.equal((await four.request('b', 'query get alice')).text, '100');
  const refused = await four.request('b', 'tx transfer bob alice 5', PATIENT);
  assert.deepEqual(refused, { status: 'failed', text: 'there is no such account' });
  const three = await start(t, { protocol: 'itchain', params: {} });
  assert.equal((await three.request('a', 'tx mint alice 100', { timeoutMs: 3000 })).status, 'unknown');
});

test('a node goes on stepping while it stores the ids of its peers’ stores', async (t) => {
  const store = () => {
    const { read, append, replace } = memoryStore();
    const slowly = (write) => (entry) => sleep(150).then(() => write(entry));
    return { read, append: slowly(append), replace: slowly(replace) };
  };
  const problems = [];
  const cluster = await start(t, { members: [...'abcde'], store, onProblem: ({ message }) => problems.push(message) });
  await insist(() => cluster.request('a', 'write x=1'));
  for (const name of cluster.members) {
    assert.deepEqual(problems, []);
    assert.equal(await insist(() => cluster.request(name, 'read x')), '1');
  }
});
