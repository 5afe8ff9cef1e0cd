import assert from 'node:assert/strict';
import { test } from 'node:test';
import { axisOf, momentAt, positionOf } from '../../../www/run/axis.js';
import { createEras } from '../../../www/run/eras.js';
import { placePins } from '../../../www/view/parts/pins.js';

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

test('terms and partitions are found without looking at every key moment', () => {
  const marks = marksAt(Array.from({ length: 60 }, (_, index) => index * 100)).map((mark) => ({
    ...mark,
    kind: { 200: 'fault', 400: 'repair' }[mark.frame] ?? 'news',
  }));
  let looks = 0;
  const frame = (/** @type {{frame: number}} */ { frame: at }) => {
    looks += 1;
    const term = at < 50 ? 0 : at < 330 ? 1 : 3;
    return { rows: [{ cells: [{ text: `${term}` }] }, { cells: [{ text: '' }] }], cuts: at === 200 ? [{}] : [] };
  };
  const erasOf = createEras(/** @type {any} */ ({ frame }), 0);
  const { terms, cuts } = erasOf({ branch: 0, keys: 60 }, /** @type {any} */ (marks));
  assert.deepEqual(
    [...terms.map((era) => `${era.frame}: ${era.term}`), ...cuts.map((era) => `${era.frame}: ${era.isCut}`)],
    ['50: 1', '330: 3', '200: true', '400: false'],
  );
  const before = looks;
  erasOf({ branch: 0, keys: 60 }, /** @type {any} */ (marks));
  assert.ok(before < 20 && looks === before, `${before}, then ${looks} frames were replayed`);
});
