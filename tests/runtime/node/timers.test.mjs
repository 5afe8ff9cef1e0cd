// The timers of a real-time node, on a mock clock.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Timers } from '../../../www/runtime/timers.js';

test('a timer fires once, at the time that was set last, unless it is cancelled', (t) => {
  let nowMs = 0;
  t.mock.timers.enable({ apis: ['setTimeout'] });
  t.mock.method(performance, 'now', () => nowMs);
  const due = [];
  const timers = new Timers((take) => due.push({ atMs: nowMs, take }));
  const set = (name, afterMs) => timers.set(name, afterMs, () => name);
  set('advanced', 50);
  set('postponed', 5);
  set('cancelled', 10);
  set('cancelled while it waits', 25);
  set('advanced', 20);
  set('postponed', 30);
  timers.cancel('cancelled');
  for (nowMs = 1; nowMs <= 100; nowMs += 1) t.mock.timers.tick(1);
  timers.cancel('cancelled while it waits');
  assert.deepEqual(
    due.map(({ atMs, take }) => `${atMs} ${take()}`),
    ['20 advanced', '25 null', '30 postponed'],
  );
});
