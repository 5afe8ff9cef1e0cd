import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createThrottle } from '../../../www/lab/run/play/throttle.js';

/**
 * How many of a second's sixty ticks are drawn.
 * @param {(tick: number) => import('../../../www/lab/run/play/throttle.js').Tick} tickAt
 */
function drawnInASecond(tickAt) {
  let nowMs = 0;
  const throttle = createThrottle(() => nowMs);
  let count = 0;
  for (let at = 0; at < 60; at += 1) {
    nowMs = (at * 1000) / 60;
    const tick = tickAt(at);
    if (!throttle.isDue(tick)) continue;
    throttle.drew(tick.moment);
    count += 1;
  }
  return count;
}

test('an idle run is rendered at most ten times a second, and a busy one thirty times', () => {
  assert.equal(
    drawnInASecond(() => ({ moment: '0.1', isNew: false })),
    10,
  );
  assert.equal(
    drawnInASecond((at) => ({ moment: `0.${at}`, isNew: false })),
    30,
  );
  assert.equal(
    drawnInASecond(() => ({ moment: '0.1', isNew: true })),
    60,
  );
});

test('a run at top speed is rendered four times a second', () => {
  assert.equal(
    drawnInASecond((at) => ({ moment: `0.${at}`, isNew: false, isAtTop: true })),
    4,
  );
});

test('the first event after an idle period is rendered at once', () => {
  let nowMs = 0;
  const throttle = createThrottle(() => nowMs);
  assert.ok(throttle.isDue({ moment: '0.1', isNew: false }), 'nothing was drawn yet');
  throttle.drew('0.1');
  nowMs = 40;
  assert.ok(!throttle.isDue({ moment: '0.1', isNew: false }));
  assert.ok(throttle.isDue({ moment: '0.2', isNew: false }));
});
