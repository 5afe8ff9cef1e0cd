import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LabError } from '../../../www/lab/engine/lab.js';
import { openLab } from '../../support/core.mjs';

const SCRIPT = 'protocol watercraft\nnodes a b c\nseed 7\nrun 20s';
const FAR = { untilMs: 20_000, eventsMax: 1_000_000 };

/** A lab with in-process nodes; the browser tests cover workers. @param {string} [script] */
const open = (script = SCRIPT) => openLab(script);

test('a run advances to its limits, and an action in the past creates a branch', async () => {
  const lab = await open();
  const few = await lab.advance({ untilMs: 20_000, eventsMax: 10 });
  assert.deepEqual([few.frames, few.branches.length], [10, 1]);
  const all = await lab.advance(FAR);
  assert.ok(all.timeMs <= 20_000 && all.frames > 10);
  lab.seek(5);
  const { branch, frame, frames } = await lab.act('crash b');
  assert.deepEqual([branch, frame, frames], [1, 6, 6]);
  assert.match(lab.frame().sentence, /^b crashes/);
  const { frame: first } = await lab.compare(0, 1);
  assert.equal(first, 6, 'the branches fork where b crashed');
  lab.dispose();
});

test('seeking back stops a running advance', async () => {
  const lab = await open(SCRIPT.replace('run 20s', 'run 80000s'));
  const finishing = lab.finish();
  // It yields between slices of work.
  while (lab.status().frames === 0) await new Promise((done) => setTimeout(done));
  lab.seek(0);
  const { frame, frames, endMs } = await finishing;
  assert.ok(frames > 0 && endMs < 80_000_000, 'it started but did not finish');
  assert.equal(frame, 0);
  lab.dispose();
});

test('an invalid line changes nothing and gets a suggestion', async () => {
  const lab = await open();
  await lab.advance(FAR);
  const before = lab.status();
  await assert.rejects(lab.act('crsh b'), (error) => error instanceof LabError && error.detail.nearest === 'crash');
  assert.deepEqual(lab.status(), before);
  await assert.rejects(open('nodes'), LabError);
  lab.dispose();
});

test('closing a lab stops its nodes and its pending work', async () => {
  const ending = new AbortController();
  const lab = await openLab(SCRIPT, { signal: ending.signal });
  const running = lab.advance({ untilMs: 10_000_000, eventsMax: 1_000_000 });
  assert.ok(lab.alive() >= 0);
  ending.abort();
  await running.catch(() => {});
  assert.equal(lab.alive(), 0);
});
