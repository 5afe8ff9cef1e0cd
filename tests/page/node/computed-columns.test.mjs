// User-defined columns: conditions evaluated by the core.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addColumn,
  columnsAt,
  restoreComputed,
  freshColumns,
  namedColumns,
  noteUsedColumns,
  removeColumn,
  shownColumns,
} from '../../../www/lab/element/table/columns.js';
import { loadParser, openLab } from '../../support/core.mjs';

const { parseScript } = await loadParser();

/** A new Raft run and its view state. @param {string} nodes */
async function opened(nodes) {
  const lab = await openLab(`protocol raft\nnodes ${nodes}\nspacing 0ms\nrun 1s`, { seed: '1' });
  await lab.advance({ untilMs: 0, eventsMax: 100 });
  const shown = { ...freshColumns(), computed: restoreComputed(lab), columnError: '', usedColumns: new Set([0]) };
  const titles = () => {
    const scene = /** @type {any} */ ({ lab, shown, model: { frame: lab.frame() } });
    return shownColumns(scene).map((index) => lab.setup.columns[index]?.title);
  };
  const answers = () =>
    lab.frame().rows.map(({ cells }) => cells.slice(-shown.computed.length).map(({ text }) => text));
  return { lab, shown, titles, answers };
}

test('an added column comes first, carries over to runs that support it, and can be removed', async () => {
  const one = await opened('a b');
  const own = one.lab.setup.columns.length;
  assert.deepEqual(one.titles(), ['Role']);
  addColumn(one, '  role  is follower ');
  addColumn(one, 'term b > 0');
  addColumn(one, 'role is follower');
  assert.deepEqual(one.titles(), ['role is follower', 'term b > 0', 'Role']);
  assert.deepEqual(one.answers(), [
    ['✓', ''],
    ['✓', '✗'],
  ]);

  const other = await opened('a c');
  assert.deepEqual(other.titles(), ['role is follower', 'Role'], 'there is no b here');
  removeColumn(other, 'role is follower');
  assert.deepEqual([other.titles(), other.lab.setup.columns.length], [['Role'], own]);
  assert.equal(other.lab.frame().rows[0]?.cells.length, own);
});

test('an error comes with a suggestion, and changes nothing', async () => {
  const one = await opened('Aïcha Noé');
  addColumn(one, 'log is 3');
  addColumn(one, 'lgo is 3');
  assert.match(one.shown.columnError, /^There is no column “lgo”: .* Did you mean “log”\?$/);
  addColumn(one, 'log Noe is 3');
  assert.match(one.shown.columnError, /Did you mean “Noé”\?$/);
  assert.deepEqual(one.shown.computed, ['log is 3']);
  addColumn(one, 'term > 0');
  assert.equal(one.shown.columnError, '');
});

test('a table of more than seven columns hides all-zero ones, and an author can select any', () => {
  const ids = [...'abcdefghij'];
  const setup = /** @type {any} */ ({
    columns: ids.map((id) => ({ id })),
    parsed: parseScript('expect j everyone is 1'),
  });
  /** @param {string} row - one character per cell; a space is an empty cell */
  const frameOf = (row) =>
    /** @type {any} */ ({ rows: [{ cells: [...row].map((sign) => ({ values: sign === ' ' ? [] : [sign] })) }] });
  const shown = freshColumns();
  const wordOf = (/** @type {number[]} */ places) => places.map((place) => ids[place]).join('');
  const at = (/** @type {string} */ row) => {
    const scene = /** @type {any} */ ({ lab: { setup }, shown, model: { frame: frameOf(row) } });
    noteUsedColumns(scene);
    return wordOf(shownColumns(scene));
  };
  assert.equal(at('1000001   '), 'abcdefg');
  assert.equal(at('1000001  0'), 'agj');
  assert.equal(at('1200001  0'), 'abgj');
  assert.equal(at('1000001  0'), 'abgj', 'a column that has had values stays');
  shown.columnChoice.set(0, false).set(2, true);
  assert.equal(at('1000001  0'), 'bcgj');
  // An author's columns keep their order, even if they are empty.
  assert.equal(wordOf(columnsAt(setup, frameOf('111       '), 'h, a x')), 'ha');
  assert.match(namedColumns(setup, 'h, a x').errorMessage, /^There is no column “x”\. This table has: a, b, /);
});
