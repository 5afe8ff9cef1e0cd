// Clusters of worker threads, and the simulator following their recordings.
//
// Tier: long

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { text as readText } from 'node:stream/consumers';
import { describe, test } from 'node:test';
import { loadProtocol, memoryStore, startCluster } from 'consensus-lab/runtime';
import { openLab } from '../../support/core.mjs';
import { MEMBERS, PATIENT, QUICK_RAFT, eventually, insist, sleep } from '../../support/real-time.mjs';
import { REQUESTS, membersFor } from '../../support/step-network.mjs';

const PARAMS = { raft: QUICK_RAFT, watercraft: { step: '200ms' } };
const STORED = new URL('../../data/real-time/', import.meta.url);
const stored = (name) => readFileSync(new URL(name, STORED), 'utf8');
const far = (eventsMax) => ({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax });

/** A lab at the last frame of a recording. */
async function replayed(script, core) {
  const lab = await openLab(script, { core });
  await lab.advance(far(script.match(/^> /gm).length));
  return lab;
}

function assertFollowed(lab) {
  assert.deepEqual(lab.status().notices, []);
  assert.ok(lab.follower.isRecorded());
}

/** Continues the shown branch, and checks that its script plays the same. */
async function assertReproducible(lab) {
  const { frames } = await lab.advance(far(60));
  const again = await openLab(lab.script());
  await again.advance(far(frames));
  assert.deepEqual([await again.chain(), again.status().timeMs], [await lab.chain(), lab.status().timeMs]);
}

/** A store whose writes first wait for something. */
function delayedStore(wait) {
  const inner = memoryStore();
  const delayed = (write) => (entry) => wait().then(() => write(entry));
  return { read: inner.read, append: delayed(inner.append), replace: delayed(inner.replace) };
}
const slowStore = () => delayedStore(() => sleep(60));

describe('the simulator follows a real cluster through faults', { concurrency: 3 }, () => {
  const keys = ['raft', 'watercraft', 'itchain', 'pocket', 'paxos', 'raft-sockets', 'watercraft-sockets'];
  const slow = ['raft', 'itchain', 'watercraft-sockets'].map((key) => [key, slowStore]);
  for (const [key, store] of [...keys.map((key) => [key]), ...slow]) {
    test(store ? `${key} with slow stores` : key, async (t) => {
      const [name, over] = key.split('-');
      const protocol = await loadProtocol(name, { sockets: over !== undefined });
      const members = membersFor(name);
      const cluster = await startCluster({ protocol, members, params: PARAMS[name], store, record: true });
      t.after(() => cluster.stop());
      await insist(() => cluster.request('a', REQUESTS[name]));
      for (const fault of [
        () => cluster.bus.configure({ latencyMs: 10, jitterMs: 10, loss: 0.1 }),
        () => cluster.bus.partition([['a', 'c']]),
        () => Promise.all([cluster.add('d'), cluster.pause('b')]),
        () => cluster.crash('a'),
        () => Promise.all([cluster.resume('b'), cluster.leave('d')]),
        () => cluster.bus.heal(),
        () => cluster.restart('a'),
        () => cluster.bus.cut([['b', 'a']]),
      ]) {
        void cluster.request('c', REQUESTS[name], { timeoutMs: 100 });
        await fault();
        await sleep(300);
      }
      await cluster.stop();
      const lab = await replayed(cluster.recording());
      assertFollowed(lab);
      assert.ok(lab.marks(0).some(({ words }) => words === 'crash a'));

      const { frames } = lab.status();
      lab.seek(frames >> 1);
      assert.equal((await lab.act('crash c')).branch, 1);
      assert.equal(lab.follower.isRecorded(), false);
      await assertReproducible(lab);
      lab.seek(frames, 0);
      await lab.strike(lab.marks(0).find(({ words }) => words.startsWith('partition')).frame);
      await assertReproducible(lab);
    });
  }
});

test('a cluster grows, switches a rule and forces a timer, and refuses what cannot be done', async (t) => {
  const params = { ...QUICK_RAFT, no_leader: '60s', election: '60s' };
  const cluster = await startCluster({ protocol: 'raft', members: MEMBERS, params, store: slowStore, record: true });
  t.after(() => cluster.stop());
  await cluster.crash('c');
  await Promise.all([cluster.switchRule('pre_vote', false), cluster.restart('c'), cluster.add('d')]);
  await cluster.force('c', 'no_leader');
  await insist(() => cluster.request('c', 'add d', PATIENT));
  await cluster.pause('d');
  await insist(() => cluster.request('c', 'write x=1'));
  assert.deepEqual((await cluster.cells('d')).store.values, []);
  assert.deepEqual(await cluster.request('d', 'read x'), { status: 'failed', text: 'd is paused' });
  for (const [attempt, error] of [
    [() => cluster.pause('d'), /already paused/],
    [() => cluster.resume('a'), /not paused/],
    [() => cluster.force('d', 'no_leader'), /Resume it first/],
    [() => cluster.force('a', 'nonsense'), /no running timer “nonsense”/],
    [() => cluster.switchRule('nonsense', true), /no rule “nonsense”/],
    [() => cluster.switchRule('pre_vote'), /true or false/],
    [() => cluster.add('d'), /\bd\b/],
    [() => cluster.add('two words'), /name/],
    [() => cluster.add('e', { contact: 'z' }), /one of a, b, c, d/],
    [() => cluster.leave('z'), /one of a, b, c, d/],
  ])
    await assert.rejects(attempt, error);
  await cluster.resume('d');
  await eventually(async () => (await cluster.cells('d')).store.values.includes('x=1'));
  await cluster.stop();
  const lab = await replayed(cluster.recording());
  assertFollowed(lab);
  assert.deepEqual([cluster.members, lab.frame().rows.map(({ name }) => name)], [[...'abcd'], [...'abcd']]);
  await lab.act('crash d');
  await assertReproducible(lab);
});

test('a recording continues without a new node whose first write fails', async (t) => {
  const failing = Object.assign(memoryStore(), { append: fail, replace: fail });
  async function fail() {
    throw new Error('the disk is full');
  }
  const cluster = await startCluster({
    protocol: 'itchain',
    members: ['a'],
    record: true,
    store: (name) => (name === 'b' ? failing : memoryStore()),
    onProblem() {},
  });
  t.after(() => cluster.stop());
  await assert.rejects(cluster.add('b'), /the disk is full/);
  await cluster.add('c');
  await cluster.stop();
  const lab = await replayed(cluster.recording());
  assertFollowed(lab);
  assert.deepEqual(
    lab.frame().rows.map(({ name }) => name),
    ['a', 'c'],
  );
});

test('a cluster that has grown continues from its stores only with the added names', async (t) => {
  const stores = { a: memoryStore(), b: memoryStore(), c: memoryStore() };
  const options = { protocol: 'raft', members: ['a'], params: QUICK_RAFT, store: (name) => stores[name] };
  const first = await startCluster(options);
  t.after(() => first.stop());
  await first.add('b');
  await insist(() => first.request('a', 'add b', PATIENT));
  await insist(() => first.request('b', 'write x=1'));
  await first.stop();
  for (const added of [[], ['c', 'b']]) await assert.rejects(startCluster({ ...options, added }), /has grown.* b\./);
  const second = await startCluster({ ...options, added: ['b'] });
  t.after(() => second.stop());
  assert.equal(await insist(() => second.request('b', 'read x')), '1');
});

test('a worker that dies during a write is recorded as its store has it', async (t) => {
  let crashing;
  const store = () => {
    const inner = memoryStore();
    const append = async (entry) => {
      if (entry.includes('4711')) crashing = cluster.crash('a');
      await sleep(10);
      inner.append(entry);
    };
    return { ...inner, append };
  };
  const cluster = await startCluster({ protocol: 'raft', members: ['a'], params: QUICK_RAFT, store, record: true });
  t.after(() => cluster.stop());
  await insist(() => cluster.request('a', 'write x=1'));
  assert.equal((await cluster.request('a', 'write x=4711')).status, 'unknown');
  assert.equal((await cluster.request('a', 'read x')).status, 'failed');
  await Promise.all([crashing, cluster.restart('a')]);
  assert.equal(await insist(() => cluster.request('a', 'read x')), '4711');
  assertFollowed(await replayed(cluster.recording()));
});

test('a crash undoes the steps that wait for a later write, in the recording too', async (t) => {
  const js = `export default { name: 'sum', init: (ctx, disk) => ({ sum: disk.sum ?? 0 }), on: { Added() {} }, requests: {
    'add {value}'(ctx, s, { value }) { s.sum += Number(value); ctx.save({ sum: s.sum }); ctx.broadcast('Added', {}); },
    'look {value}'(ctx, s, _, request) { ctx.broadcast('Added', {}); ctx.reply(request); } } };`;
  const writes = [];
  const store = () => delayedStore(() => new Promise((resolve) => writes.push(resolve)));
  const cluster = await startCluster({ protocol: { js }, members: ['a', 'b'], store, record: true });
  t.after(() => cluster.stop());
  const send = async (...requests) => {
    for (const request of requests) void cluster.request('a', request, PATIENT);
    await cluster.cells('a');
  };
  await send('add 1');
  await eventually(() => writes[0]);
  await send('add 2', 'add 4');
  writes[0]();
  await eventually(() => writes[1]);
  await send('look 1', 'add 8', 'look 2');
  const crashing = cluster.crash('a');
  writes[1]();
  await crashing;
  await cluster.restart('a');
  assert.deepEqual((await cluster.cells('a')).sum.values, ['7']);
  assert.deepEqual(cluster.recording().match(/(add|look) \d/g), ['add 1', 'add 2', 'add 4', 'look 1']);
  assertFollowed(await replayed(cluster.recording(), { js }));
});

test('a plug-in’s long answer replays, and so does its exception', async (t) => {
  const js = `export default { name: 'buggy', init: () => ({ round: null }), on: { Vote(ctx, s) { s.round.votes++; } },
    requests: { go(ctx, s, _, request) { ctx.broadcast('Vote', { request }); ctx.reply(request, 'x'.repeat(600)); } } };`;
  const kinds = [];
  const onProblem = ({ kind }) => kinds.push(kind);
  const cluster = await startCluster({ protocol: { js }, members: ['a', 'b'], record: true, onProblem });
  t.after(() => cluster.stop());
  assert.equal((await cluster.request('a', 'go', PATIENT)).text.length, 600);
  await eventually(() => !cluster.isUp('b'));
  await cluster.stop();
  assert.deepEqual(kinds, ['plugin', 'stopped']);
  const lab = await replayed(cluster.recording(), { js });
  assertFollowed(lab);
  assert.match(lab.pluginFailure().message, /votes/);
});

test('a class with its own timers and random numbers runs on workers, and the simulator follows it', async (t) => {
  const js = `export default { name: 'ticks', state: 'memory',
    init(ctx) {
      const s = { heard: 0, last: 0 };
      setInterval(() => ctx.broadcast('Tick', { at: Date.now() + Math.random() }), 20 + 20 * Math.random());
      return s;
    },
    on: { Tick(ctx, s, { at }) { Object.assign(s, { heard: s.heard + 1, last: at }); } },
  };`;
  const cluster = await startCluster({ protocol: { js }, members: ['a', 'b'], record: true });
  t.after(() => cluster.stop());
  const hasHeard = async () => Number((await cluster.cells('b')).heard.text) >= 3;
  await eventually(hasHeard);
  await cluster.crash('b');
  await cluster.restart('b');
  await eventually(hasHeard);
  await cluster.stop();
  assertFollowed(await replayed(cluster.recording(), { js }));
});

const NEEDS_SIGNALS = { skip: process.platform === 'win32' && 'Windows cannot stop a process by a signal' };

test('a stall of the machine gets a table, and violates no deadline', NEEDS_SIGNALS, async (t) => {
  const program = `import { startCluster } from 'consensus-lab/runtime';
    const cluster = await startCluster({ protocol: 'paxos', members: ['a', 'b', 'c'], bus: { latencyMs: 40 }, record: true });
    const answer = cluster.request('a', 'propose x', { timeoutMs: 200000 });
    await cluster.cells('a');
    await new Promise((sent) => process.send('stalling', sent));
    process.kill(process.pid, 'SIGSTOP');
    await answer;
    await cluster.stop();
    process.stdout.write(cluster.recording());`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  t.after(() => child.kill('SIGKILL'));
  await once(child, 'message');
  const waking = setInterval(() => child.kill('SIGCONT'), 6000);
  const recording = await readText(child.stdout).finally(() => clearInterval(waking));
  const lab = await replayed(recording);
  assertFollowed(lab);
  const hasFailure = (one) => one.marks(0).some(({ kind }) => kind === 'failure');
  const headlines = lab.tables().map((frame) => lab.caption({ since: frame - 1, frame }).headline);
  assert.match(headlines.join('\n'), /^The machine stalls/m);
  assert.equal(hasFailure(lab), false);
  assert.equal(hasFailure(await replayed(recording.replace(/.* stalled .*\n/g, ''))), true);
});

test('a full recording says so and still replays, while the cluster goes on', async (t) => {
  const problems = [];
  const options = { record: { charsMax: 1000 }, onProblem: ({ kind }) => problems.push(kind) };
  const cluster = await startCluster({ protocol: 'raft', members: MEMBERS, params: QUICK_RAFT, ...options });
  t.after(() => cluster.stop());
  await eventually(() => problems.length > 0);
  const full = cluster.recording();
  await insist(() => cluster.request('b', 'write x=1'));
  assert.deepEqual([problems, cluster.recording()], [['recording-full'], full]);
  assertFollowed(await replayed(full));

  const [, start, checksum] = /^(> \d+ )(\d+)/m.exec(full);
  const altered = await replayed(full.replace(start + checksum, start + (Number(checksum) + 65_536)));
  assert.match(altered.status().notices.join(), /differs from the recording at step 2, where a node has another/);
});

test('the recordings of format 1 replay to their ends', async () => {
  const names = readdirSync(STORED).filter((name) => name.endsWith('.txt'));
  assert.ok(names.length > 0);
  for (const name of names) assertFollowed(await replayed(stored(name)));
});

test('a recorded line replays in the millisecond of the step before it', async () => {
  const lines = stored('lost-write.txt').split('\n');
  const start = lines.slice(0, lines.findLastIndex((line) => / spawn /.test(line)) + 1).join('\n');
  for (const line of ['network latency=10ms jitter=10ms', 'network loss=5%', 'partition a | b c', 'crash a']) {
    const lab = await replayed(`${start}\n> 0 - ${line}\n`);
    assertFollowed(lab);
    assert.equal(lab.marks(0).at(-1).words, line);
  }
});

test('a recording that is damaged, too new or made with other settings says so', async () => {
  const text = stored('lost-write.txt');
  await assert.rejects(openLab(text.replace(' timer ', ' timer z')), /recording is damaged/);
  await assert.rejects(openLab(text.replace('> recording 1', '> recording 6')), /has format “6”/);
  await assert.rejects(openLab(`${text}at 1ms crash a`), /before the end of the recording/);
  const other = await replayed(text.replace('spread=600ms', 'spread=900ms'));
  assert.match(other.status().notices.join(), /at step 2, and cannot follow it any further/);
  assert.equal(other.follower.isRecorded(), false);
});

// Real messages and timers can be overdue, which those of the simulator never are.
test('the simulator takes over from any step of a recording, after any kind of action', async () => {
  const actions = ['crash a', 'crash c', 'pause a', 'partition a', 'clock a 200%', 'network latency=1ms'];
  for (const name of ['lost-write.txt', 'connections.txt']) {
    const lines = stored(name).split('\n');
    const first = lines.findLastIndex((line) => / spawn /.test(line)) + 1;
    const last = lines.findIndex((line) => / crash /.test(line));
    for (let count = first; count < last; count += 1) {
      const lab = await replayed(lines.slice(0, count).join('\n'));
      const { frames } = lab.status();
      for (const action of actions) {
        lab.seek(frames, 0);
        await lab.act(action);
        const after = await lab.advance(far(10));
        assert.deepEqual([after.frames, after.notices], [frames + 11, []], `${name}, line ${count}: ${action}`);
      }
    }
  }
});

test('a cluster that nobody records starts a plug-in on its first disk', async (t) => {
  const js = `export default { name: 'disks', init: (ctx) => ({ generation: ctx.diskGeneration }) };`;
  const cluster = await startCluster({ protocol: { js }, members: ['a'] });
  t.after(() => cluster.stop());
  assert.deepEqual((await cluster.cells('a')).generation.values, ['0']);
});
