import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cardColumns } from '../../../www/view/parts/card-columns.js';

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
