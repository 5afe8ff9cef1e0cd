import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStops, stopsOf, withinStops } from '../../../www/lab/run/play/stops.js';

const stops = [3, 7, 9].map((frame) => ({ frame, timeMs: frame * 100 }));

test('selected frames are parsed in order, and an invalid one is reported', () => {
  assert.deepEqual(readStops(' 10, 3 7,3,'), [3, 7, 10]);
  assert.throws(() => readStops('3,4s'), /“4s” is not a frame/);
});

test('steps, both ends and the slider snap to selected frames; single steps and other branches do not', () => {
  const steps = (/** @type {number} */ by) => [3, 5, 9].map((from) => withinStops({ do: 'step', by }, stops, from));
  assert.deepEqual([1, -1, 5, -2].map(steps).map(String), ['7,7,9', '3,3,7', '9,9,9', '3,3,3']);
  const moves = [
    { do: 'seek', frame: 0 },
    { do: 'finish' },
    { do: 'seek-time', timeMs: 620, isFinal: true },
    { do: 'seek-time', timeMs: 620, isFinal: false },
    { do: 'step', by: 1, unit: 'all' },
    { do: 'seek', frame: 0, branch: 1 },
  ];
  assert.deepEqual(
    moves.map((move) => withinStops(move, stops, 5)),
    [3, 9, 7, null, null, null],
  );
  assert.deepEqual(stopsOf({ stops }, { branch: 1 }), []);
});
