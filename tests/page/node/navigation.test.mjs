import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createQueue } from '../../../www/lab/run/play/queue.js';
import { createNavigation } from '../../../www/lab/run/play/navigation.js';
import { openRaft } from '../../support/core.mjs';

/** @param {string} script */
async function stage(script) {
  const lab = await openRaft(script);
  /** @type {string[]} */
  const notes = [];
  const walk = createNavigation({
    lab,
    exclusive: createQueue(),
    pause: () => {},
    unit: () => 'all',
    note: (words) => notes.push(words),
    isFree: lab.setup.endMs === null,
    onArrival: () => {},
  });
  return { lab, walk, notes };
}

const SCRIPT = 'nodes a b c\nat 3s crash a\nrun 9s';

test('seeking to an unrecorded frame, fraction or mark runs ahead to it', async () => {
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

test('without a further mark the position is unchanged, with a notice', async () => {
  const { lab, walk, notes } = await stage(SCRIPT);
  await walk.finish();
  const { frame } = lab.status();
  await walk.toMark(1);
  assert.equal(lab.status().frame, frame);
  assert.deepEqual(notes, ['There are no more tables in this run.']);
});

test('seeking elsewhere does not wait for a running advance', async () => {
  const { lab, walk } = await stage('nodes a b c');
  const far = walk.seek(900_000);
  await walk.seek(2);
  await far;
  assert.equal(lab.status().frame, 2);
  assert.ok(lab.status().frames < 900_000);
});
