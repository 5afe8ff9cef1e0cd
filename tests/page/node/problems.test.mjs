// Mapping the core's diagnostics to text ranges, and filtering completions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rankOf } from '../../../www/page/editor/code.js';
import { rangeOf } from '../../../www/page/editor/problems.js';

/**
 * The part of a text that a diagnostic is about.
 * @param {string} text
 * @param {[number, number | null, number?]} place - line, start column and exclusive end column
 */
function partOf(text, [line, column, to]) {
  return text.slice(...rangeOf(text, { line, column, to: to ?? null }));
}

test('a column counts characters, however they were typed', () => {
  const text = 'nodes b\nat 1s crahs Aïcha 👑 now\n';
  assert.equal(partOf(text, [2, 7, 12]), 'crahs');
  assert.equal(partOf(text, [2, 19, 20]), '👑');
  assert.equal(partOf(text, [2, 21, 24]), 'now');
  assert.equal(partOf(text.normalize('NFD'), [2, 21, 24]), 'now');
  assert.equal(partOf(text, [2, 24, 24]), '', 'a missing token at the end has an empty range');
});

test('a diagnostic without a column covers the line, and an out-of-range line is clamped', () => {
  assert.equal(partOf('nodes b\nrun 1s', [1, null]), 'nodes b');
  assert.equal(partOf('nodes b\nrun 1s', [9, null]), 'run 1s');
});

test('completions match by prefix first, then by description', () => {
  const rule = { word: 'vote_once', help: 'One vote each', insert: '+vote_once' };
  assert.deepEqual(
    ['', 'vote', '+vo', 'once', 'each', 'log'].map((typed) => rankOf(typed, rule)),
    [0, 0, 0, 1, 1, null],
  );
});
