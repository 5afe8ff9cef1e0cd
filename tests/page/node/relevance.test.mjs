import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseRows, neededNodes } from '../../../www/viewer/parts/relevance.js';

const COLUMNS = ['role', 'term', 'log', 'commit', 'votes'].map((id) => ({ id, title: id, kind: 'text', rank: 1 }));
const NAMES = Array.from({ length: 25 }, (_, node) => `n${node + 1}`);

/** A table of 25 nodes. `cells` has the cells that are not plain, by node name and column id. */
function table(cells, { actor = '', down = '' } = {}) {
  const rows = NAMES.map((name, node) => ({
    name,
    node,
    acted: name === actor,
    status: name === down ? 'crashed' : 'running',
    statusWas: '',
    cells: COLUMNS.map(({ id }) => cells[name]?.[id] ?? {}),
  }));
  return { rows };
}
const [FAILED, LEADER, CHANGED] = [{ isFailed: true }, { tone: 'leader' }, { isChanged: true }];

test('twenty failing nodes hide neither the leader, nor the node that acts, nor a crashed node', () => {
  const failing = Object.fromEntries(NAMES.slice(0, 20).map((name) => [name, { log: FAILED }]));
  const told = table({ ...failing, n25: { role: LEADER } }, { actor: 'n22', down: 'n23' });
  assert.deepEqual(chooseRows([told], 5), ['n1', 'n2', 'n22', 'n23', 'n25']);
});

test('named nodes get their rows first, and the rows keep the order of the nodes', () => {
  const told = table({ n3: { log: FAILED }, n4: { role: LEADER } });
  assert.deepEqual(chooseRows([told], 3, { named: ['n21', 'nobody', 'n9'] }), ['n3', 'n9', 'n21']);
  assert.deepEqual(chooseRows([told], 1, { named: ['n21', 'n9'] }), ['n21']);
});

test('the node that acts in each table needs a row, before the lesser nodes of an explanation', () => {
  const tables = [table({}, { actor: 'n7' }), table({}, { actor: 'n9' })];
  const named = ['n1', 'n2', 'n3', 'n4'];
  assert.deepEqual(neededNodes(tables, named), ['n1', 'n2', 'n3', 'n7', 'n9']);
  assert.deepEqual(chooseRows(tables, 5, { named }), ['n1', 'n2', 'n3', 'n7', 'n9']);
});

test('rows stay while nothing needs their place', () => {
  assert.deepEqual(chooseRows([table({ n7: { term: CHANGED } })], 3, { before: ['n11', 'n12'] }), ['n7', 'n11', 'n12']);
});
