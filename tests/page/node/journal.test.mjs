// Replaying a journal restores the same branches, as far as its actions can be repeated.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { prepareTrail, replay, runTo, withJournal } from '../../../www/lab/run/saved/journal.js';
import { openLab, openRaft } from '../../support/core.mjs';

const SCRIPT = 'nodes b c d\nrun 60s\n';
const ALIVE = new AbortController().signal;

async function playedLab() {
  const lab = withJournal(await openRaft(SCRIPT));
  await runTo(lab, 30, ALIVE);
  lab.seek(10);
  const { branch } = await lab.act('crash c');
  lab.rename(branch, 'without c');
  await runTo(lab, 25, ALIVE);
  return lab;
}

/** @param {import('../../../www/lab/run/saved/journal.js').JournalledLab} lab @returns {import('../../../www/lab/run/saved/record.js').Record} */
function recordOf(lab) {
  const { branch, frame, branches } = lab.status();
  const { version, title, script, seed } = lab.setup;
  return {
    version,
    title,
    script,
    seed,
    isFree: false,
    actions: structuredClone(lab.actions()),
    branches: branches.map(({ frames }) => ({ frames, isDecided: false })),
    branch,
    frame,
    address: '',
  };
}

test('actions are recorded with their position', async () => {
  const lab = await playedLab();
  assert.deepEqual(lab.actions(), [
    { do: 'act', branch: 0, frame: 10, frames: 30, line: 'crash c', timeMs: null },
    { do: 'rename', branch: 1, name: 'without c' },
  ]);
});

test('removed and scheduled actions are recorded too', async () => {
  const lab = withJournal(await openRaft(SCRIPT));
  await runTo(lab, 20, ALIVE);
  await lab.act('crash c', { timeMs: 9000 });
  await lab.strike(21);
  assert.deepEqual(lab.actions(), [
    { do: 'act', branch: 0, frame: 20, frames: 20, line: 'crash c', timeMs: 9000 },
    { do: 'strike', branch: 0, frame: 21, frames: 21 },
  ]);
});

test('a cancelled removal is not recorded', async () => {
  const core = await openRaft(SCRIPT);
  const lab = withJournal({ ...core, strike: async () => core.status() });
  await lab.strike(0);
  assert.deepEqual(lab.actions(), []);
});

test('a run’s last state is available after its core has crashed', async () => {
  const core = await openRaft('nodes b c d\nrun 5s\nat 5s crash d\nexpect role b is follower\n');
  const lab = withJournal(core);
  const { version, title, script, seed } = lab.setup;
  const settings = core.settingsOf(script);
  const run = { version, title, script, seed, settings, actions: [], branch: 0, columns: null, fingerprint: '' };
  const start = { ...run, branches: [{ frames: 0, isDecided: false }], frame: 0 };
  assert.deepEqual(lab.lastSeen(), start);
  const { frames } = await lab.finish();
  core.status = () => assert.fail('the core is broken');
  const end = { ...run, branches: [{ frames, isDecided: true }], frame: frames };
  assert.deepEqual(lab.lastSeen(), end);
});

test('a rejected line is not recorded', async () => {
  const lab = withJournal(await openRaft(SCRIPT));
  await assert.rejects(lab.act('dance b'));
  assert.deepEqual(lab.actions(), []);
});

test('a replay restores the branches and the shown frame', async () => {
  const before = await playedLab();
  before.seek(12);
  const after = withJournal(await openRaft(SCRIPT));
  const { forks } = await replay(after, recordOf(before), ALIVE);
  assert.deepEqual(after.status(), before.status());
  assert.deepEqual(after.frame(), before.frame());
  assert.deepEqual(after.actions(), before.actions(), 'so that it can be saved again');
  assert.deepEqual([...forks.keys()], [1]);
});

test('an action at the end of a branch is replayed at its time, without a new branch', async () => {
  const lab = await openRaft(SCRIPT);
  const before = withJournal(await openRaft(SCRIPT));
  await runTo(before, 20, ALIVE);
  await before.act('crash c', { timeMs: 9000 });
  await before.act('restart c');
  const { forks, struck } = await replay(lab, recordOf(before), ALIVE);
  assert.deepEqual([forks.size, struck.size], [0, 0]);
  assert.match(lab.script(), /crash c\n.*restart c/);
  assert.deepEqual([lab.script(), lab.status()], [before.script(), before.status()]);
});

test('a replay restores removed actions and deleted branches', async () => {
  const before = await playedLab();
  before.rename(0, 'as it was');
  before.seek(11, 1);
  const { timeMs } = before.status();
  await before.strike(11);
  const after = withJournal(await openRaft(SCRIPT));
  const { forks, struck, removed } = await replay(after, { ...recordOf(before), removed: [1] }, ALIVE);
  assert.deepEqual(after.status(), before.status());
  assert.deepEqual([...forks.keys()], [1, 2]);
  assert.equal(forks.get(2), timeMs);
  assert.deepEqual([...struck], [[2, { line: 'crash c', name: 'without c', branch: 1, frame: 11 }]]);
  assert.deepEqual([...removed], [1]);
});

test('a replay finishes a run only if it had a verdict', async () => {
  for (const isDecided of [true, false]) {
    const lab = await openRaft(SCRIPT);
    await replay(lab, { ...recordOf(withJournal(lab)), branches: [{ frames: 10, isDecided }] }, ALIVE);
    assert.equal(lab.status().frames, isDecided ? (await (await openRaft(SCRIPT)).finish()).frames : 10);
  }
  const script = 'nodes b c d\nrun 5s\nat 5s crash d\nexpect role b is follower\n';
  const [before, after] = [withJournal(await openRaft(script)), await openRaft(script)];
  const { frames } = await before.finish();
  await replay(after, { ...recordOf(before), branches: [{ frames, isDecided: true }] }, ALIVE);
  assert.deepEqual(after.status(), before.status());
});

test('closing the lab stops a replay', async () => {
  const record = recordOf(await playedLab());
  const leaving = new AbortController();
  leaving.abort(new Error('gone'));
  const lab = await openRaft(SCRIPT);
  await assert.rejects(replay(lab, record, leaving.signal), /gone/);
  await assert.rejects(
    replay(lab, { ...record, actions: [], branches: [{ frames: 10, isDecided: false }] }, leaving.signal),
    /gone/,
  );
  assert.equal(lab.status().frames, 0);
});

test('a long replay reports progress in chunks, and can be cancelled', async () => {
  const lab = await openRaft('nodes b c d\n');
  /** @type {number[][]} */
  const reports = [];
  const onProgress = (/** @type {number} */ frames, /** @type {number} */ target) => reports.push([frames, target]);
  await runTo(lab, 250, ALIVE, { onProgress, isCancelled: () => false });
  assert.deepEqual(reports, [
    [0, 250],
    [100, 250],
    [200, 250],
  ]);
  assert.equal(lab.status().frames, 250);
  await runTo(lab, 1000, ALIVE, { onProgress, isCancelled: () => reports.length > 4 });
  assert.equal(lab.status().frames, 450);
});

test('a run that is long enough stays at its shown frame, and an idle one ends', async () => {
  const lab = await openRaft('nodes b\nat 2s crash b\n');
  await runTo(lab, 100, ALIVE);
  const { frames } = lab.status();
  assert.ok(frames > 0 && frames < 100);
  lab.seek(1);
  await runTo(lab, frames, ALIVE);
  assert.equal(lab.status().frame, 1);
});

test('a replay stops at the first action that cannot be repeated, and says why', async () => {
  const record = { ...recordOf(await playedLab()), removed: [1] };
  const act = { do: 'act', branch: 0, frame: 10, frames: 5, line: 'crash c', timeMs: null };
  const reason = 'actions could not be repeated. The run does not reach step 10 as it did.';
  for (const [actions, expected] of [
    [record.actions, { failure: '', branch: 1 }],
    [[act, ...record.actions], { failure: `The last 3 of its 3 ${reason}`, branch: 0 }],
    [[...record.actions, { ...act, frames: 12 }], { failure: `The last 1 of its 3 ${reason}`, branch: 1 }],
  ]) {
    const lab = withJournal(await openRaft(SCRIPT));
    const { failure, removed } = await replay(lab, { ...record, actions }, ALIVE);
    assert.deepEqual({ failure, branch: lab.status().branch }, expected);
    assert.deepEqual([lab.status().frame, removed.size], [25, 0]);
  }
});

test('a line that is impossible until the user acts is not skipped before its time', async () => {
  const script = 'nodes b c d\nat 3001ms restart c\nrun 60s\n';
  const before = withJournal(await openRaft(script));
  await before.advance({ untilMs: 3000, eventsMax: 10_000 });
  await before.act('crash c', { timeMs: 3000 });
  await before.advance({ untilMs: 4000, eventsMax: 10_000 });
  assert.deepEqual([before.status().notices, before.frame().rows[1].status], [[], 'running']);
  const after = await openRaft(script);
  await replay(after, recordOf(before), ALIVE);
  assert.equal(after.frame().fingerprint, before.frame().fingerprint);
});

test('trails that are begun before and after a run has grown are both finished', async () => {
  const real = await openRaft(SCRIPT);
  let slices = 0;
  // Each slice is as short as it can be.
  const trail = (branch, frames) => {
    slices += 1;
    assert.ok(slices < 1000, 'each undoes the work of the other');
    return real.trail(branch, frames, 0);
  };
  const grow = () => real.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: 3000 });
  await grow();
  const early = prepareTrail({ ...real, trail });
  await grow();
  await Promise.all([early, prepareTrail({ ...real, trail })]);
  assert.notEqual(real.trail(0, real.status().frames, 0), null);
});

test('frames that bring a new column change the fingerprints of the earlier ones, as in a reopened run', async () => {
  const first = '{"nodes": {"a": {"x": 1}}}\n{"nodes": {"a": {"x": 2}}}\n';
  const added = '{"nodes": {"a": {"y": 3}}}\n';
  const trailOf = (lab) => lab.trail(0, lab.status().frames);
  const grown = await openLab(first);
  trailOf(grown);
  grown.addFrames(added);
  assert.deepEqual(trailOf(grown), trailOf(await openLab(first + added)));
});
