import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offersOf } from '../../../www/lab/element/actions/declared-offers.js';
import { proposedSide, usualFaults, usualRequest } from '../../../www/lab/element/actions/usual-offers.js';
import { clock, count, left, nextSpeed, speedWords } from '../../../www/lab/text/format.js';
import { openRaft } from '../../support/core.mjs';

test('times are formatted as on a clock', () => {
  assert.equal(clock(0), '0.00 s');
  assert.equal(clock(4120), '4.12 s');
  assert.equal(clock(59_990), '59.99 s');
  assert.equal(clock(60_000), '1 min 00.0 s');
  assert.equal(clock(123_450), '2 min 03.4 s');
  assert.equal(clock(4_500_000), '1 h 15 min 00.0 s');
  assert.equal(clock(7_205_300), '2 h 00 min 05.3 s');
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
  const second = () => proposedSide(lab.frame().rows)?.join(' ');
  assert.equal(second(), 'c d e');
  await lab.act('crash e');
  assert.equal(second(), 'b c d e', 'three of five running nodes are on one side, together with the crashed node');
  await lab.act('crash a');
  assert.equal(second(), 'a c d e');
  for (const name of ['b', 'c']) await lab.act(`crash ${name}`);
  assert.equal(second(), undefined, 'a single node has no peer to lose');
});

test('the usual actions crash the leader, and then restart it', async () => {
  const lab = await openRaft('nodes b a c d');
  await lab.advance({ untilMs: 2000, eventsMax: 100 });
  const lines = () => offersOf({ actions: usualFaults(lab.setup) }, lab.frame(), 1).flatMap((offer) => offer.lines);
  assert.deepEqual(lines(), ['crash a', 'partition a | b c d']);
  const requests = [
    { verb: 'say', line: 'say {text}', title: '', help: '', example: '' },
    { verb: 'put', line: 'put {x}', title: '', help: '', example: 'put 1' },
  ];
  assert.deepEqual(usualRequest({ requests }, { rows: lab.frame().rows, lines: [] }).lines, ['put 1 at a']);
  await lab.act('crash a');
  assert.ok(lines().includes('restart a'));
  await lab.act('partition b | c d');
  assert.ok(lines().includes('merge'));
});
