import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LabError } from '../../www/engine/lab.js';
import { openLab } from '../fixture/core.mjs';

const SCRIPT = 'protocol watercraft\nnodes a b c\nseed 7\nrun 20s';
const FAR = { untilMs: 20_000, eventsMax: 1_000_000 };

/** A lab whose nodes live here: workers are the browsers' tests' to try. @param {string} [script] */
const open = (script = SCRIPT) => openLab(script);

test('a run goes on to its limits, and an act in its past makes a branch', async () => {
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
  assert.equal(first, 6, 'the branches part where b has crashed');
  lab.dispose();
});

test('whoever looks back ends the run that is going on', async () => {
  const lab = await open(SCRIPT.replace('run 20s', 'run 80000s'));
  const finishing = lab.finish();
  // Between two pieces of its work it lets others in.
  while (lab.status().frames === 0) await new Promise((done) => setTimeout(done));
  lab.seek(0);
  const { frame, frames, endMs } = await finishing;
  assert.ok(frames > 0 && endMs < 80_000_000, 'it has begun, and did not come to its end');
  assert.equal(frame, 0);
  lab.dispose();
});

test('a line with a mistake changes nothing and says what is nearest', async () => {
  const lab = await open();
  await lab.advance(FAR);
  const before = lab.status();
  await assert.rejects(lab.act('crsh b'), (error) => error instanceof LabError && error.detail.nearest === 'crash');
  assert.deepEqual(lab.status(), before);
  await assert.rejects(open('nodes'), LabError);
  lab.dispose();
});

test('a lab that is given up ends its nodes, and what it was doing', async () => {
  const ending = new AbortController();
  const lab = await openLab(SCRIPT, { signal: ending.signal });
  const running = lab.advance({ untilMs: 10_000_000, eventsMax: 1_000_000 });
  assert.ok(lab.alive() >= 0);
  ending.abort();
  await running.catch(() => {});
  assert.equal(lab.alive(), 0);
});
