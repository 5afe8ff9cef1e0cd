// Needs: raft

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suggest } from '../../../www/element/suggest.js';
import { clock, count, left, nextSpeed, speedWords } from '../../../www/text/format.js';
import { openRaft } from '../../support/core.mjs';

test('times are formatted as on a clock', () => {
  assert.equal(clock(0), '0.00 s');
  assert.equal(clock(4120), '4.12 s');
  assert.equal(clock(59_990), '59.99 s');
  assert.equal(clock(60_000), '1 min 00.0 s');
  assert.equal(clock(123_450), '2 min 03.4 s');
  assert.equal(clock(4_500_000), '1 h 15 min');
  assert.equal(clock(270_000_000), '75 h');
});

test('a countdown has no more digits than it needs', () => {
  assert.deepEqual([420, 12_300, 59_700, 599_000, 600_000, 4_500_000].map(left), [
    '0.42 s',
    '12 s',
    '1 min',
    '9 min 59 s',
    '10 min',
    '1 h 15 min',
  ]);
});

test('counts agree with their noun', () => {
  assert.equal(count(1, 'cell'), '1 cell');
  assert.equal(count(0, 'cell'), '0 cells');
  assert.equal(count(12_345, 'cell'), '12,345 cells');
});

test('speeds are clamped at both ends', () => {
  assert.equal(nextSpeed(1, 1), 2);
  assert.equal(nextSpeed(0.25, -1), 0);
  assert.equal(nextSpeed(0, -1), 0);
  assert.deepEqual([speedWords(0), speedWords(4), speedWords(Infinity)], ['follow messages', '4×', 'maximum']);
  assert.equal(nextSpeed(Infinity, 1), Infinity);
  assert.equal(nextSpeed(3, 1), 8);
});

test('the majority side of a partition counts only running nodes', async () => {
  const lab = await openRaft('nodes a b c d e');
  await lab.advance({ untilMs: 0, eventsMax: 100 });
  const partition = () =>
    suggest(lab.frame())
      .map((one) => one.command)
      .find((command) => String(command).startsWith('partition'));
  assert.equal(partition(), 'partition a b | c d e');
  await lab.act('crash e');
  assert.equal(
    partition(),
    'partition a | b c d e',
    'three of five running nodes are on one side, together with the crashed node',
  );
  assert.equal(suggest(lab.frame()).at(-1)?.title, 'Partition 1 | 4');
  await lab.act('crash a');
  assert.equal(partition(), 'partition b | a c d e');
  assert.match(suggest(lab.frame()).at(-1)?.help, /Too few nodes are up for a majority/);
  for (const name of ['b', 'c']) await lab.act(`crash ${name}`);
  assert.equal(partition(), undefined, 'a single node has no peer to lose');
});

test('the suggestion is to crash the leader, then to restart it', async () => {
  const lab = await openRaft('nodes b a c d');
  await lab.advance({ untilMs: 2000, eventsMax: 100 });
  assert.deepEqual(
    suggest(lab.frame()).map((one) => one.command),
    ['crash a', 'partition a | b c d'],
  );
  const requests = [
    { verb: 'say', line: 'say {text}', title: '', help: '', example: '' },
    { verb: 'put', line: 'put {x}', title: '', help: '', example: 'put 1' },
  ];
  assert.ok(suggest(lab.frame(), requests).some((one) => one.command === 'put 1 at a'));
  await lab.act('crash a');
  assert.equal(suggest(lab.frame())[0]?.command, 'restart a');
  await lab.act('partition b | c d');
  assert.ok(suggest(lab.frame()).some((one) => one.command === 'merge'));
});
