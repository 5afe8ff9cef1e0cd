import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareLists, listOf } from '../../../www/viewer/parts/was-now.js';

/** @param {string} before @param {string} now */
function compared(before, now) {
  const words = (/** @type {string} */ text) => text.split(' ').filter((word) => word !== '');
  return compareLists(words(before), words(now))
    .map(({ word, kind }) => `${{ same: '', gone: '-', new: '+' }[kind]}${word}`)
    .join(' ');
}

test('a list diff shows additions and removals in order', () => {
  for (const [before = '', now = '', wanted = ''] of [
    ['a b d', 'a b c d', 'a b +c d'],
    ['a b c', 'a c', 'a -b c'],
    ['', 'a b', '+a +b'],
    ['a b', '', '-a -b'],
    ['a b c d e', 'a c x e', 'a -b c -d +x e'],
    // A log may hold the same entry twice.
    ['1 1 2', '1 1 2 2', '1 1 2 +2'],
    ['1 1 2 2 3', '1 1 3', '1 1 -2 -2 3'],
    ['x y', 'y x', '-x y +x'],
  ])
    assert.equal(compared(before, now), wanted, `${before} | ${now}`);
});

test('lists that are too long to diff are shown whole', () => {
  const [one, other] = ['a', 'b'].map((message) => Array.from({ length: 300 }, (_, index) => `${message}${index}`));
  assert.equal(compareLists(one ?? [], other ?? []).length, 600);
});

test('an item that only moves out of view is not struck out', () => {
  const marked = (was, text, values) =>
    listOf({ was, text, values: values.split(' '), tone: '', isChanged: true })
      .map(({ word, kind }) => `${{ same: '', gone: '-', new: '+' }[kind]}${word}`)
      .join(' ');
  assert.equal(marked('a b c', '…1 b c d', 'a b c d'), '…1 b c +d');
  assert.equal(marked('…1 b c d', '…2 c d e', 'a b c d e'), '…2 c d +e');
  assert.equal(marked('…1 b c d', '…1 b c e', 'a b c e'), '…1 b c -d +e');
});
