import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pinsOf } from '../../../www/lab/element/playback/timeline.js';
import { axisOf, momentAt, positionOf } from '../../../www/lab/run/time/axis.js';
import { createOutages } from '../../../www/lab/run/time/outages.js';
import { placePins } from '../../../www/viewer/parts/pins.js';
import { markAt } from '../../../www/viewer/bar/timeline.js';

/** Key moments at these times, ten frames apart. @param {number[]} timesMs */
const marksAt = (timesMs) => timesMs.map((timeMs, index) => ({ frame: 10 * (index + 1), timeMs }));

/** @param {number[]} timesMs @param {number} storyMs */
function axisFor(timesMs, storyMs, spanMs = storyMs, isComplete = true) {
  const marks = marksAt(timesMs);
  const axis = axisOf({ marks, keys: marks.length, frames: 10 * marks.length + 5, storyMs, spanMs, isComplete });
  return { axis, places: marks.map((mark) => positionOf(axis, mark)) };
}

test('evenly spread moments are placed by their times', () => {
  assert.deepEqual(axisFor([2000, 4000, 6000, 8000], 10_000).places, [0.2, 0.4, 0.6, 0.8]);
});

test('a run that takes no time is divided by steps', () => {
  const axis = axisOf({ marks: marksAt([0]), keys: 1, frames: 10, storyMs: 0, spanMs: 0, isComplete: true });
  for (let frame = 0; frame <= 10; frame += 1) {
    assert.equal(positionOf(axis, { frame, timeMs: 0 }), frame / 10);
    assert.equal(momentAt(axis, frame / 10).frame, frame);
  }
});

test('simultaneous moments get distinct positions that map back to them', () => {
  const { axis, places } = axisFor([5000, 5000, 5000], 10_000);
  assert.equal(new Set(places).size, 3);
  assert.deepEqual(
    places.slice(1).map((at) => momentAt(axis, at).frame),
    [20, 30],
  );
});

test('neither a long quiet end nor playing on squeezes the story into a corner', () => {
  assert.ok(Number(axisFor([100, 110, 120], 3000).places.at(-1)) > 0.6);
  assert.ok(Number(axisFor([2000, 4000, 6000, 8000, 10_000], 10_000, 540_000).places.at(-1)) >= 0.75);
});

test('while a scenario is being recorded, its future keeps its width', () => {
  assert.ok(Number(axisFor([1000, 1500, 2000], 30_000, 30_000, false).places.at(-1)) < 0.1);
});

test('the axis of a long run is small, and still in order', () => {
  const timesMs = Array.from({ length: 50_000 }, (_, index) => Math.floor(index / 3) * 7);
  const { axis, places } = axisFor(timesMs, 1000, 150_000);
  assert.ok(axis.length < 140, `${axis.length} knots`);
  assert.ok(places.every((at, index) => at >= (places[index - 1] ?? 0) && at <= 1));
});

test('labels never overlap, and the more important moment keeps its own', () => {
  const marks = Array.from({ length: 200 }, (_, index) => ({
    x: (index * 37) % 600,
    weight: index === 150 ? 9 : index % 5,
    label: 'x'.repeat(3 + (index % 40)),
  }));
  const pins = placePins(marks, 600);
  const boxes = pins.flatMap(({ box }) => box ?? []).sort((a, b) => a.left - b.left);
  assert.ok(boxes.length >= 3);
  for (const [index, box] of boxes.slice(1).entries())
    assert.ok(box.left >= Number(boxes[index]?.left) + Number(boxes[index]?.width));
  assert.ok(pins.find(({ weight }) => weight === 9)?.box);
});

test('a label is repeated only among a few marks', () => {
  const labelled = (length) => {
    const marks = Array.from({ length }, (_, index) => ({ x: 50 + 100 * index, weight: 1, label: 'a writes' }));
    return placePins(marks, 2000).filter(({ box }) => box).length;
  };
  assert.deepEqual([labelled(4), labelled(15)], [4, 1]);
});

test('outages are found with one look for each change', () => {
  // The status changes every ten frames. Two of three periods do not work, and the first is the start.
  const statuses = ['recovering', 'working', 'unavailable'];
  let looks = 0;
  const health = (frame) => {
    looks += 1;
    const period = Math.floor(frame / 10);
    return { status: statuses[period % 3], sinceFrame: period * 10, isStarting: period === 0 };
  };
  const find = createOutages({ health });
  assert.deepEqual(find(0, 25), [{ from: 20, to: Infinity }]);
  assert.deepEqual(find(0, 45), [{ from: 20, to: 40 }]);
  const expected = Array.from({ length: 20 }, (_, index) => ({ from: 20 + 30 * index, to: 40 + 30 * index }));
  assert.deepEqual(find(0, 615), expected);
  assert.ok(looks < 70, `${looks} frames were looked at`);
});

test('a table’s pin shows the gravest mark since the table before it', () => {
  const marks = ['fault', 'leader', 'commit', 'failure', 'fault'].map((kind, index) => ({ frame: index + 1, kind }));
  const pins = pinsOf([{ frame: 2 }, { frame: 3 }, { frame: 5 }, { frame: 9 }], marks);
  assert.deepEqual(
    pins.map(({ kind, number }) => `${number} ${kind}`),
    ['1 fault', '2 commit', '3 failure', '4 news'],
  );
});

test('among close marks, a click means the violation, then the fault, then the nearest', () => {
  const targets = ['news', 'fault', 'failure', 'news', 'news'].map((kind, at) => ({ x: at * 6, mark: { kind, at } }));
  assert.deepEqual(
    [0, 7, 23, 40].map((x) => markAt(targets, x)?.at),
    [1, 2, 4, undefined],
  );
});
