import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cardColumns, liveColumns } from '../../../www/element/cards/card-columns.js';

const IDS = ['role', 'term', 'log', 'votes', 'store'];
const columns = IDS.map((id, place) => ({ id, place, kind: 'text', rank: 0 }));

/** The columns in the order of their ranks; those that are always shown have a "!". The core has ranked three. */
function chosen(wanted, cells = {}) {
  const rows = [{ statusWas: '', cells: IDS.map((id) => ({ values: [], ...cells[id] })) }];
  const ranks = cardColumns({ columns }, rows, { ranked: [3, 0, 1], required: 1, ...wanted });
  return [...ranks].map(([index, rank]) => IDS[index] + (rank === 0 ? '!' : '')).join(' ');
}

test('a table always has the core’s required columns and a violated one', () => {
  assert.equal(chosen({}, { store: { isChanged: true } }), 'votes! role term');
  assert.equal(chosen({ required: 2 }), 'votes! role! term');
  assert.equal(chosen({}, { store: { isFailed: true } }), 'votes! store! role term');
});

test('the author’s columns replace the core’s, and the reader’s choice overrides both', () => {
  const choice = new Map().set(3, false).set(4, true);
  assert.equal(chosen({ named: [3, 1] }), 'votes! term!');
  assert.equal(chosen({ named: [3, 1], choice }), 'term! store!');
  assert.equal(chosen({ choice }), 'store! role term');
});

test('the page’s columns are those of every table, and only a violation or the reader adds one', () => {
  const wanted = { fixed: ['role', 'log'] };
  assert.equal(chosen(wanted), 'role! log!');
  assert.equal(chosen(wanted, { store: { isFailed: true } }), 'role! log! store!');
  assert.equal(chosen({ ...wanted, choice: new Map([[1, true]]) }), 'term! role! log!');
});

test('the live card has the usual columns and then those in use, whatever its cells hold', () => {
  const setup = { columns, appearance: { tableColumns: ['role', 'log'] } };
  for (const values of [[], ['1']]) {
    const rows = [{ cells: IDS.map((id) => ({ values: id === 'log' ? values : ['1'] })) }];
    assert.deepEqual([...liveColumns(setup, rows, { used: [4, 1] }).keys()], [0, 2, 1, 4]);
  }
});
