// The build queue, and the summary of a test run.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { workQueue } from '../../xtask/build/queue.mjs';
import { summary } from '../../xtask/test/results.mjs';

test('a requested job goes first', async () => {
  const order = [];
  const queue = workQueue(
    ['a', 'b', 'c'],
    async (key) => order.push(key),
    async () => {},
  );
  await queue.request('c');
  await queue.done;
  assert.deepEqual([order, queue.pending.size], [['c', 'a', 'b'], 0]);
});

test('after a failure the later jobs fail without running', async () => {
  const started = [];
  const first = async (key) => {
    started.push(key);
    if (key === 'b') throw new Error('b is wrong');
  };
  const queue = workQueue(['a', 'b', 'c'], first, async () => {});
  await assert.rejects(queue.done, /b is wrong/);
  await assert.rejects(queue.request('c'), /b is wrong/);
  assert.deepEqual(
    [started, [...queue.pending]],
    [
      ['a', 'b'],
      ['b', 'c'],
    ],
  );
});

test('a part that did not run is not reported as passed', () => {
  const of = (count) => summary([{ name: 'fuzz', count, time: '1 s' }], ['hosts']);
  assert.equal(of({ passed: 3, failed: 0 }).status, 0);
  assert.match(of({ passed: 3, failed: 0 }).text, /^not run: hosts$/m);
  for (const count of [
    { passed: 0, failed: 0, notRun: 'no tool' },
    { passed: 0, failed: 0 },
  ]) {
    assert.match(of(count).text, /^fuzz +not run: /);
    assert.equal(of(count).status, 2);
  }
  assert.match(of({ passed: 1, failed: 0, notRun: 'no data' }).text, /partly not run: no data/);
  assert.equal(of({ passed: 0, failed: 1, notRun: 'no data' }).status, 1);
});
