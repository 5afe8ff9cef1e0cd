import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cardColumns, liveColumns } from '../../../www/view/parts/card-columns.js';

const IDS = ['role', 'term', 'log', 'votes', 'store'];
const columns = IDS.map((id, place) => ({ id, place, kind: 'text', rank: 0 }));

/** The columns in the order of their ranks; those that are always shown have a "!". */
function chosen(wanted, cells = {}, tableColumns = ['role', 'term']) {
  const rows = [{ statusWas: '', cells: IDS.map((id) => ({ values: [], ...cells[id] })) }];
  const ranks = cardColumns({ columns, appearance: { tableColumns } }, rows, wanted);
  return [...ranks].map(([index, rank]) => IDS[index] + (rank === 0 ? '!' : '')).join(' ');
}

test('a table always has the column of its headline and a violated one, whatever else has changed', () => {
  const declared = ['unknown', 'votes', 'log'];
  assert.equal(chosen({ declared }, { store: { isChanged: true } }), 'votes! role log term');
  assert.equal(chosen({ declared }, { store: { isFailed: true } }), 'votes! store! role log term');
});

test('the author’s columns replace the declared ones, and the reader’s choice overrides both', () => {
  const choice = new Map().set(3, false).set(4, true);
  assert.equal(chosen({ declared: ['log'], named: [3, 1] }), 'votes! term!');
  assert.equal(chosen({ declared: ['log'], named: [3, 1], choice }), 'term! store!');
  assert.equal(chosen({ declared: ['votes'], choice }), 'store! role term');
});

test('where nothing is declared, the changed columns come first', () => {
  assert.equal(chosen({ declared: [] }, { role: { values: ['up'] }, log: { isChanged: true } }, []), 'log role');
});

test('the page’s columns are those of every table, and only a violation or the reader adds one', () => {
  const wanted = { declared: ['votes'], fixed: ['role', 'log'] };
  assert.equal(chosen(wanted), 'role! log!');
  assert.equal(chosen(wanted, { store: { isFailed: true } }), 'role! log! store!');
  assert.equal(chosen({ ...wanted, choice: new Map([[1, true]]) }), 'term! role! log!');
});

test('a usual column with a value comes before the headline’s other columns, except in a failure', () => {
  const [declared, cells] = [['votes', 'log', 'store'], { term: { values: ['1'] } }];
  assert.equal(chosen({ declared }, cells), 'votes! role term log store');
  assert.equal(chosen({ declared, required: 2 }, cells), 'votes! log! role store term');
});

test('the live card has the usual columns and then those in use, whatever its cells hold', () => {
  const setup = { columns, appearance: { tableColumns: ['role', 'log'] } };
  for (const values of [[], ['1']]) {
    const rows = [{ cells: IDS.map((id) => ({ values: id === 'log' ? values : ['1'] })) }];
    assert.deepEqual([...liveColumns(setup, rows, { used: [4, 1] }).keys()], [0, 2, 1, 4]);
  }
});
