import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPace, rateOf } from '../../../www/lab/run/play/pace.js';

/** @typedef {import('../../../www/lab/engine/messages.js').Message} Message */
/** @param {number} flightMs @param {Message['fate']} [fate] */
const message = (flightMs, fate = 'in flight') => /** @type {Message} */ ({ fate, sentMs: 100, dueMs: 100 + flightMs });

test('the shortest flight takes 1.2 s, and no flight more than 4 s', () => {
  assert.equal(rateOf([]), 0);
  assert.equal(rateOf([message(20, 'delivered')]), 0);
  assert.equal(1 / rateOf([message(120), message(200)]), 1200 / 120);
  assert.equal(1 / rateOf([message(20), message(2000)]), 4000 / 2000);
  assert.equal(rateOf([message(60_000)]), 1, 'time is never faster than real while something moves');
});

test('while nothing is in flight time speeds up, by at most eight times', () => {
  /** @type {Message[]} */
  let messages = [];
  const pace = createPace({ messages: () => messages });
  const at = (/** @type {number} */ frame) =>
    /** @type {import('../../../www/lab/engine/messages.js').Status} */ ({ branch: 0, frame });
  const quiet = [pace(at(1), 300), pace(at(1), 300), pace(at(1), 30_000)];
  assert.deepEqual(quiet, [2, 3, 8]);
  messages = [message(120)];
  assert.equal(pace(at(1), 16), 8, 'each frame’s messages are requested once');
  assert.equal(pace(at(2), 16), 0.1);
});
