import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createQueue } from '../../www/run/queue.js';
import { createWalk } from '../../www/run/walk.js';
import { openRaft } from '../fixture/core.mjs';

/** @param {string} script */
async function stage(script) {
  const lab = await openRaft(script);
  /** @type {string[]} */
  const notes = [];
  const walk = createWalk({
    lab,
    alone: createQueue(),
    pause: () => {},
    unit: () => 'all',
    note: (words) => notes.push(words),
    isFree: lab.setup.endMs === null,
    onArrival: () => {},
  });
  return { lab, walk, notes };
}

const SCRIPT = 'nodes a b c\nat 3s crash a\nrun 9s';

test('a frame, a share and a mark that the run has not come to are run ahead to', async () => {
  const { lab, walk, notes } = await stage(SCRIPT);
  assert.equal(lab.status().frames, 0);
  await walk.seek(3);
  assert.deepEqual([lab.status().frame, lab.status().frames], [3, 3]);
  await walk.toMark(1);
  assert.equal(lab.frame().mark !== '', true, 'a marked frame');
  const { frame } = lab.status();
  await walk.toMark(-1);
  assert.ok(lab.status().frame <= frame);
  await walk.seekShare(1);
  assert.ok(lab.status().timeMs > 8000, `${lab.status().timeMs}`);
  await walk.seekShare(0.5);
  assert.ok(Math.abs(lab.status().timeMs - 4500) <= 1000, `${lab.status().timeMs}`);
  assert.deepEqual(notes, []);
});

test('where nothing more is marked it stays where it is, and says so', async () => {
  const { lab, walk, notes } = await stage(SCRIPT);
  await walk.finish();
  const { frame } = lab.status();
  await walk.toMark(1);
  assert.equal(lab.status().frame, frame);
  assert.deepEqual(notes, ['Nothing more is marked in this run.']);
});

test('who goes elsewhere does not wait for a run that is on its way', async () => {
  const { lab, walk } = await stage('nodes a b c');
  const far = walk.seek(900_000);
  await walk.seek(2);
  await far;
  assert.equal(lab.status().frame, 2);
  assert.ok(lab.status().frames < 900_000);
});
