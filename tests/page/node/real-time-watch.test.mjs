// What a real-time run reports while it follows its cluster in the background.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Agenda } from '../../../www/lab/run/play/agenda.js';
import { carryOut } from '../../../www/lab/run/play/real-time-orders.js';
import { Watch } from '../../../www/lab/run/play/real-time.js';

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
  const watch = new Watch(core, { cluster, agenda: new Agenda([]) }, new Map());
  const lab = watch.asLab();
  const ticking = watch.tick(false);
  assert.deepEqual([core.status().frame, lab.status().frame], [9, 2]);
  await ticking;
  assert.deepEqual([lab.status().frame, lab.status().frames], [2, 9]);
});

test('a late line postpones the rest of the script', () => {
  const agenda = new Agenda([
    { dueMs: 1000, line: 'crash a' },
    { dueMs: 3000, line: 'restart a' },
  ]);
  assert.equal(agenda.takeDue(999), undefined);
  assert.equal(agenda.takeDue(9050).line, 'crash a');
  assert.equal(agenda.nextMs(), 11_000);
});

test('a repeated request counts its turns from the time at which it was recorded', async () => {
  const agenda = new Agenda([]);
  const cluster = { recorder: { nowMs: () => 1000 }, annotate: async () => 1070, caughtUp() {} };
  await carryOut({ kind: 'repeat', request: 'x', everyMs: 200, count: 1 }, { cluster, agenda });
  assert.equal(agenda.nextMs(), 1270);
});

test('a repeated request takes only the last of its missed turns, and ends at its count', () => {
  const agenda = new Agenda([]);
  agenda.repeat({ request: 'x', everyMs: 100, count: 5 }, 0);
  const turns = [100, 350, 350, 9000, 9999].map((nowMs) => agenda.takeDue(nowMs)?.nth);
  assert.deepEqual(turns, [1, 3, undefined, 5, undefined]);
});
