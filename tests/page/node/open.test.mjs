// Opening a run: its seed, its first moment, and a long replay that reports progress and can be cancelled.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { captureRun } from '../../../www/lab/run/saved/capture.js';
import { captureLink } from '../../../www/lab/run/saved/capture-link.js';
import { runTo, withJournal } from '../../../www/lab/run/saved/journal.js';
import { readRecord } from '../../../www/lab/run/saved/record.js';
import { writeLink } from '../../../www/lab/run/saved/link.js';
import { openWanted } from '../../../www/lab/run/open.js';
import { RAFT, openLab } from '../../support/core.mjs';

/** @param {number} frame @param {import('../../../www/lab/run/saved/journal.js').Watcher} watcher */
async function openLink(frame, watcher) {
  const script = `${RAFT}nodes b c d\n`;
  const seen = { frames: frame, isEnded: true, branch: '', tab: '' };
  const unverified = { settings: '', columns: [], fingerprint: '', trail: null };
  const fragment = await writeLink({ version: '1', script, frame, ...unverified, unit: 'all', isFree: true, seen });
  const nothing = { text: null, scenario: null, src: null, seed: null, transport: null, engine: null, past: null };
  const wanted = { ...nothing, rules: '', frame: null, startAt: '', fragment, opener: { openLab }, watcher };
  return openWanted(wanted, new AbortController().signal);
}

test('progress is reported, and cancelling shows the frame reached so far', async () => {
  /** @type {number[][]} */
  const reports = [];
  const watcher = {
    onProgress: (/** @type {number} */ ...way) => void reports.push(way),
    isCancelled: () => reports.length === 3,
  };
  const { lab, notices } = await openLink(1_000_000, watcher);
  const { frame } = lab.status();
  assert.deepEqual(
    reports.map(([, target]) => target),
    [1_000_000, 1_000_000, 1_000_000],
  );
  const [cancelledAt] = reports.at(-1);
  assert.ok(frame > 0 && frame < cancelledAt + 1_000, `frame ${frame}, cancelled at ${cancelledAt}`);
  assert.deepEqual(notices, [`The link leads to step 1000000, but this run was stopped at step ${frame}.`]);
});

test('without cancelling, the linked moment is reached', async () => {
  const { lab, notices } = await openLink(30, { onProgress: () => {}, isCancelled: () => false });
  assert.deepEqual([lab.status().frame, notices], [30, []]);
});

test('start-at takes every kind of moment, and refuses a number without a unit', async () => {
  const text = `${RAFT}nodes b c d\nat 3s crash b\nrun 5s\n`;
  const nothing = { scenario: null, src: null, seed: null, transport: null, engine: null, past: null, frame: null };
  const frameAt = async (/** @type {string} */ startAt) => {
    const wanted = { ...nothing, text, rules: '', startAt, fragment: '', opener: { openLab } };
    return (await openWanted(wanted, new AbortController().signal)).lab.status().frame;
  };
  const atThree = await frameAt('3s');
  assert.deepEqual([await frameAt('3000ms'), await frameAt('frame 7')], [atThree, 7]);
  assert.equal(await frameAt('when role some is leader'), await frameAt('opening'));
  assert.ok((await frameAt('opening')) < atThree && atThree < (await frameAt('end')));
  await assert.rejects(frameAt('3y'), /Invalid start-at “3y”/);
  await assert.rejects(frameAt('3'), /write start-at="3s" for seconds, or frame="3" for a frame/);
});

test('a script without a seed has seed 1, unless the element or a saved run gives another', async () => {
  const nothing = { scenario: null, src: null, seed: null, transport: null, engine: null, past: null, frame: null };
  const open = async (given) => {
    const wanted = { ...nothing, rules: '', startAt: '', fragment: '', opener: { openLab }, ...given };
    return (await openWanted(wanted, new AbortController().signal)).lab;
  };
  const text = 'protocol raft\nnodes a b c\nrun 2s\n';
  const seeded = await open({ text, seed: '77' });
  const { record } = readRecord(captureRun(seeded, { isFree: false, address: '' }).text);
  const labs = [
    await open({ text }),
    await openLab(text),
    await open({ text: `${text}seed 5\n` }),
    seeded,
    await open({ text, past: { record: Promise.resolve(record), refuse: assert.fail } }),
    await open({ text, fragment: await captureLink(seeded, { unit: 'key', isFree: false, tab: '' }) }),
  ];
  assert.deepEqual(
    labs.map(({ setup }) => setup.seed),
    ['1', '1', '5', '77', '77', '77'],
  );
});

test('a long saved run keeps its last action, and its replay can be stopped', async () => {
  const { signal } = new AbortController();
  const lab = withJournal(await openLab(`${RAFT}nodes a b c\n`));
  await runTo(lab, 100_500, signal);
  await lab.act('crash c');
  const { record } = readRecord(captureRun(lab, { isFree: true, address: '' }, { hasTrails: false }).text);
  const differences = [];
  let reported = 0;
  const onProgress = (frames) => {
    reported = frames;
  };
  const reopen = (isCancelled) => {
    const past = { record: Promise.resolve(record), refuse: assert.fail, onDiffer: (why) => differences.push(why) };
    return openWanted({ past, fragment: '', opener: { openLab }, watcher: { onProgress, isCancelled } }, signal);
  };
  const whole = await reopen(() => false);
  assert.deepEqual([whole.lab.script(), whole.notices, differences], [lab.script(), [], []]);
  reported = 0;
  const stopped = await reopen(() => reported > 0);
  assert.ok(stopped.lab.status().frames < reported + 1000);
  assert.deepEqual(stopped.notices, ['The replay was stopped. The last 1 of its 1 actions were not repeated.']);
  assert.deepEqual(differences, [true], 'the page keeps the original');
});
