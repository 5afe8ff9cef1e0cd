// What a real-time run reports while it follows its cluster in the background.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Watch } from '../../www/run/real-time.js';

test('the status stays at the shown frame while the core catches up', async () => {
  let frame = 2;
  let frames = 5;
  const core = {
    status: () => ({ branch: 0, frame, frames, branches: [{ frames }] }),
    seek(to) {
      frame = Math.min(to, frames);
    },
    async advance({ eventsMax }) {
      frames += eventsMax;
      frame = frames;
    },
  };
  const cluster = { recorder: { lines: Array(8).fill('a step'), nowMs: () => 0 } };
  const watch = new Watch(core, cluster, { takeDue: () => [] }, new Map());
  const lab = watch.asLab();
  const ticking = watch.tick(false);
  assert.deepEqual([core.status().frame, lab.status().frame], [9, 2]);
  await ticking;
  assert.deepEqual([lab.status().frame, lab.status().frames], [2, 9]);
});
