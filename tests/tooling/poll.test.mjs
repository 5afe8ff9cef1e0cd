// The assertions that wait.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { poll, testSignal } from '../support/poll.mjs';

test('an assertion reads again until it holds, also after a read has thrown', async () => {
  const reads = [() => 'old', () => assert.fail('no such part'), () => 'new', () => 'newer'];
  assert.equal(await poll(() => reads.shift()()).match(/^new/), 'new');
  assert.equal(reads.length, 1);
});

test('one that never holds fails with the last value and the test’s line', async () => {
  let count = 0;
  const error = await poll(() => ({ count: ++count }), { timeoutMs: 0 })
    .deepEqual({ count: 0 }, 'nothing is counted')
    .then(assert.fail, (thrown) => thrown);
  assert.match(error.message, /nothing is counted.*\nLast value: { count: 1 }/s);
  assert.match(error.stack, /poll\.test\.mjs:\d+/);
});

test('a reader that always throws is reported as such', async () => {
  const waiting = poll(() => assert.fail('no such part'), { timeoutMs: 0 }).doesNotMatch(/error/);
  await assert.rejects(waiting, /no such part\nNo read has succeeded/);
});

test('a wait ends with its test', async () => {
  const waiting = testSignal.run(AbortSignal.abort(), () => poll(() => 1).equal(2));
  await assert.rejects(waiting, /Last value: 1/);
});
