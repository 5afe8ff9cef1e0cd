// Scripts and stories on real worker threads, driven as the page drives them.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { openRealTime } from '../../../www/lab/run/play/real-time.js';
import { sampled } from '../../../xtask/test/tier.mjs';
import { openLab } from '../../support/core.mjs';
import { eventually } from '../../support/real-time.mjs';

const STORIES = {
  raft: ['replication', 'majority', 'outdated-candidate', 'new-member', 'snapshot'],
  watercraft: ['take-over', 'networks-join', 'member-leaves', 'newcomers', 'new-host'],
  itchain: ['peer-tables', 'election', 'block', 'disconnection', 'late-joiner'],
  pocket: ['life-cycle', 'corrupt-chunk', 'broadcast-crash', 'dead-link', 'pool'],
};

/** Plays a script as *Run in real time* does. `until` keeps it going, and fails if a line is skipped. */
async function play(t, script) {
  const { story } = (await openLab(script)).follower.plan();
  const { lab, notices } = await openRealTime(await openLab(story), openLab, new AbortController().signal);
  t.after(() => lab.dispose());
  const until = (isOver) =>
    eventually(async () => {
      notices.push(...(await lab.realTime.tick(true)), ...(await lab.realTime.toPresent()).notices);
      assert.deepEqual(notices, []);
      return isOver();
    });
  return { lab, until };
}

/** Replays a recording to its end, and returns the outcome of these `expect` lines. */
async function judge(recording, expectations) {
  const endMs = Math.max(...recording.match(/(?<=^> )\d+/gm));
  const lab = await openLab(`${recording}run ${endMs}ms\n${expectations.join('\n')}\n`);
  await lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: recording.match(/^> /gm).length });
  assert.deepEqual([lab.follower.isRecorded(), lab.status().notices], [true, []]);
  return (await lab.finish()).outcome;
}

const cellsOf = (lab, id) => {
  const column = lab.setup.columns.findIndex((one) => one.id === id);
  return lab.frame().rows.map(({ cells }) => cells[column]?.values.join() ?? '');
};

const healthOf = (lab) => lab.card({ kind: 'live', frame: lab.status().frame, since: lab.status().frame }).health;

describe('real workers play', { concurrency: 5 }, () => {
  for (const [protocol, names] of Object.entries(STORIES)) {
    for (const name of sampled(names, (_, index) => index === 0)) {
      test(`the story ${protocol}/${name} to its end`, async (t) => {
        const script = readFileSync(new URL(`../../scenarios/${protocol}/story-${name}.txt`, import.meta.url), 'utf8');
        // Real times differ from the simulator's, so only what holds at the end is asked.
        const final = script
          .match(/^expect +(?!at |.* until | ).*/gm)
          .map((line) => line.replace(/ (by|from) [\d.]+m?s /, ' '));
        const { endMs } = (await openLab(script)).setup;
        const { lab, until } = await play(t, script);
        const lastMs = lab.realTime.plan.agenda.at(-1).dueMs;
        const nowMs = () => lab.realTime.presentMs({ branch: 0 });
        await until(() => lab.realTime.idleMs() === Infinity);
        const overMs = nowMs() + endMs - lastMs;
        await until(() => nowMs() >= overMs);
        await lab.realTime.stop();
        const { expectations } = await judge(lab.lastSeen().script, final);
        assert.deepEqual(
          expectations.filter(({ status }) => status !== 'holds'),
          [],
        );
      });
    }
  }

  test('a departure, a late founder, two networks and a new name', async (t) => {
    const script = `protocol watercraft\nparams step=300ms\nnodes a (b) c | m
      at 1s spawn b through c\nat 2s leave a\nat 3s spawn d through b\nat 4s dial m at c`;
    const { lab, until } = await play(t, script);
    await until(() => cellsOf(lab, 'host').join() === ',b,b,b,b');
    assert.deepEqual(
      lab.frame().rows.map(({ name }) => name),
      [...'acmbd'],
    );
  });

  test('no new name while a first member has yet to start', async (t) => {
    const { lab } = await play(t, 'protocol watercraft\nnodes a (b)');
    await assert.rejects(lab.act('spawn z'), /b has to start before z/);
    for (const line of ['spawn b through a', 'spawn z']) await lab.act(line);
    assert.equal(lab.frame().rows.length, 3);
  });

  test('a request gets its table while a first member has yet to start', async (t) => {
    const { lab, until } = await play(t, 'protocol paxos\nnodes a b (c)');
    await until(() => lab.frame().rows.length === 2);
    await lab.act('propose 5 at a');
    await until(async () => (await lab.clients())[0]?.status === 'done');
    await until(() => lab.tables().some((frame) => /\b5\b/.test(lab.caption({ since: 0, frame }).headline)));
  });

  test('a rule that wakes an idle timer', async (t) => {
    const { lab, until } = await play(t, 'protocol itchain\nnodes a b\nparams rotation=1s');
    await until(() => cellsOf(lab, 'leader').join() === 'a,a');
    await lab.act('rule rotate_leader on');
    await until(() => cellsOf(lab, 'leader').join() === 'b,b');
  });

  test('repeated requests, of which one is cancelled', async (t) => {
    const { lab, until } = await play(t, 'protocol watercraft\nnodes a');
    await until(() => cellsOf(lab, 'role')[0] === 'host');
    for (const line of [
      'every 60s set k {n} at a',
      'every 200ms set k {n} at a for 1400ms',
      'cancel every 60s set k {n} at a',
    ])
      await lab.act(line);
    await until(() => lab.realTime.idleMs() === Infinity && cellsOf(lab, 'register')[0] === 'k=7');
    await assert.rejects(lab.act('cancel every'), /No such request/);
  });

  test('a held timer, changed settings, and a request to a paused node', async (t) => {
    const { lab, until } = await play(
      t,
      'protocol raft\nnodes a b\nparams no_leader=60s election=60s\nrules -check_quorum',
    );
    for (const line of [
      'hold no_leader at b',
      'release no_leader at b',
      'hold no_leader at b',
      'param heartbeat=100ms no_leader=500ms',
      'force no_leader at a',
    ])
      await lab.act(line);
    await until(() => cellsOf(lab, 'role')[0] === 'leader');
    for (const line of ['pause b', 'write x=1 to b', 'rule check_quorum on']) await lab.act(line);
    await until(() => cellsOf(lab, 'role')[0] !== 'leader');
  });
});

describe('real workers keep what is confirmed through', { concurrency: true }, () => {
  test('a split of WaterCraft, in which only one of two hosts confirms a change', async (t) => {
    const { lab, until } = await play(t, 'protocol watercraft\nparams step=300ms\nnodes a b c');
    const untilStatuses = (wanted) => until(async () => `${(await lab.clients()).map((it) => it.status)}` === wanted);
    await until(() => cellsOf(lab, 'host').join() === 'a,a,a');
    await lab.act('partition a | b c');
    await until(() => cellsOf(lab, 'host').join() === 'a,b,b');
    for (const line of ['set x 1 at a', 'set x 2 at c', 'append x 3 at c']) await lab.act(line);
    await untilStatuses('refused,done,done');
    assert.match(healthOf(lab).text, /A change needs 2 of the first members, so only b and c can make one\./);
    await lab.act('merge');
    await until(() => cellsOf(lab, 'register').join() === 'x=2+3,x=2+3,x=2+3');
  });

  test('crashes of all peers of WaterCraft, whose registers stay on disk', async (t) => {
    const { lab, until } = await play(t, 'protocol watercraft\nparams step=300ms\nnodes a b c');
    await until(() => cellsOf(lab, 'host').join() === 'a,a,a');
    await lab.act('set x 1 at a');
    await until(async () => (await lab.clients())[0]?.status === 'done');
    await until(() => cellsOf(lab, 'register').join() === 'x=1,x=1,x=1');
    for (const line of ['crash b', 'crash c']) await lab.act(line);
    await until(() => healthOf(lab).headline === 'No value can be changed');
    await lab.act('crash a');
    await until(() => healthOf(lab).headline === 'No node is running');
    assert.equal(healthOf(lab).text, 'Every node is down. Restart a and b to go on.');
    assert.deepEqual(cellsOf(lab, 'register'), ['x=1', 'x=1', 'x=1']);
  });
});

test('a script of VR says why it does not run in real time', async () => {
  const opening = openRealTime(await openLab('protocol vr\nnodes a'), openLab, new AbortController().signal);
  await assert.rejects(opening, /vr runs only in the simulator/);
});

test('a recording starts a new cluster with its nodes', async (t) => {
  const recording = readFileSync(new URL('../../data/real-time/lost-write.txt', import.meta.url), 'utf8');
  const { lab } = await openRealTime(await openLab(recording), openLab, new AbortController().signal);
  t.after(() => lab.dispose());
  assert.deepEqual(
    lab.frame().rows.map(({ name }) => name),
    [...'abc'],
  );
});

test('the story for real time has the user’s changes, and the script’s own at their times', async () => {
  const lab = await openLab('protocol raft\nnodes a b\nat 1s rule pre_vote off\nrun 5s\nexpect term a > 0');
  await lab.advance({ untilMs: 2000, eventsMax: 1000 });
  for (const line of ['param heartbeat=70ms', 'spawn c', 'crash a']) await lab.act(line);
  const lines = lab.follower.plan().story.replace(/ +/g, ' ').trim().split('\n').slice(1);
  assert.deepEqual(lines, [
    'protocol raft',
    'nodes a b c',
    'spacing 100ms',
    'params heartbeat=70ms',
    'at 1s rule pre_vote off',
  ]);
});
