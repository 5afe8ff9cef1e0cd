import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isOffered } from '../../../www/lab/element/scene.js';
import { linesOf } from '../../../www/lab/view/sheets.js';

/** @param {string} key @param {'' | 'new' | 'gone'} turn */
const row = (key, turn = '') => ({ key, turn, cells: [] });

test('a node has one row per item, and one for the overflow', () => {
  const lines = linesOf({ rows: [row('none'), row('more', 'gone')], more: 1200 }, { title: 'Sockets' });
  assert.deepEqual(
    lines.map(({ key, words }) => words ?? key),
    ['row none', 'row more', 'and 1,200 more'],
  );
  assert.equal(new Set(lines.map(({ key }) => key)).size, 3, 'an item may have any name');
});

test('an empty node is labelled as empty', () => {
  assert.deepEqual(
    linesOf({ rows: [], more: 0 }, { title: 'Blocks' }).map(({ words }) => words),
    ['no blocks'],
  );
});

test('a view without content for the protocol is not offered', () => {
  const setup = /** @type {any} */ ({ relations: [{}], sheets: [] });
  const tabs = /** @type {const} */ (['state', 'relations', 'inside', 'messages']);
  assert.deepEqual(
    tabs.map((tab) => isOffered({ setup }, tab)),
    [true, true, false, true],
  );
  assert.equal(isOffered({ setup: { ...setup, sheets: [{}] } }, 'inside'), true);
});
