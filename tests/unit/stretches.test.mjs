import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stretchesBetween } from '../../www/view/parts/stretches.js';

/** The rows between key frames, and how many frames were read. Frames below 5 and frame 25 say something new. */
function between(keys, wanted = {}, unfolded = []) {
  const stepOf = (frame) => ({ frame, timeMs: frame * 100, sentence: frame < 5 || frame === 25 ? frame : '' });
  let read = 0;
  const rows = stretchesBetween(keys.map(stepOf), wanted, new Set(unfolded), (from, end) => {
    read += end - from;
    return Array.from({ length: end - from }, (_, index) => stepOf(from + index));
  });
  return { read, rows, told: rows.map(({ frame, steps }) => (steps ? `${frame}+${steps}` : frame)).join(' ') };
}

test('a quiet stretch is one row, a short one is none, and no frame is read for either', () => {
  const { rows, read } = between([1, 4, 5, 100_000]);
  assert.deepEqual(rows, [{ frame: 6, steps: 99_994, spanMs: 9_999_500, isUnfolded: false }]);
  assert.equal(read, 0);
});

test('messages are the steps that say something new, heartbeats those that come again', () => {
  assert.equal(between([1, 4, 28], { messages: true }).told, '2 3 5 6+19 25');
  assert.equal(between([1, 4, 8], { heartbeats: true }).told, '6 7');
  assert.equal(between([1, 4, 8], { messages: true, heartbeats: true }).told, '2 3 5 6 7');
});

test('what is said again in another election is no heartbeat', () => {
  const read = (from) => [{ frame: from, sentence: 'a gets a yes.' }];
  const messages = (mark) =>
    stretchesBetween([{ frame: 1 }, { frame: 3, mark }, { frame: 5 }], { messages: true }, new Set(), read).length;
  assert.deepEqual([messages('commit'), messages('leader')], [1, 2]);
});

test('of a long stretch only the ends are read', () => {
  const { read, told } = between([30, 100_000], { heartbeats: true });
  assert.equal(read, 24);
  assert.match(told, /^32 .* 42 43\+99945 99988 .* 99999$/);
});

test('a stretch unfolds by forty steps, and what is left is a stretch again', () => {
  assert.match(between([30, 73], {}, [31]).told, /^31\+42 31 .* 70 71\+2$/);
  assert.match(between([30, 73], {}, [31, 71]).told, / 70 71\+2 71 72$/);
});
