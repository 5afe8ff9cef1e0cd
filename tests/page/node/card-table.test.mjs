// The table of a card: the indices of its log, the widths of its columns, and the sides of a partition.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planLog, shownIndices } from '../../../www/viewer/table/log.js';
import { bySide } from '../../../www/viewer/table/table.js';
import { createSurvey, observe, planColumns } from '../../../www/viewer/table/widths.js';

/** The room of a log beside Role and Term in a card of 290 px, and the scale of the page's font. */
const ROOM = 11.1;
const scale = 0.98;
/** What its column needs beside that. */
const PADDING = 0.15;

/** "-" is a no-op, and "x=1/2" has term 2. */
function logOf(text, { first = 1, compacted = 0 } = {}) {
  const entries = text.split(' ').flatMap((word) => {
    const [label, term = 1] = word.split('/');
    return word ? { label: label === '-' ? 'no-op' : label, term: Number(term), isCommitted: true } : [];
  });
  return { kind: 'sequence', first, compacted, entries };
}
const rowOf = (drawing) => ({ cells: [{ drawing, changes: [] }] });
const writes = (count, term = 1) => Array.from({ length: count }, (_, index) => `x=${index % 10}/${term}`).join(' ');

function planned(...rows) {
  const logs = rows.map(({ cells }) => cells[0].drawing);
  const last = Math.max(...logs.map(({ first, entries }) => first + entries.length - 1));
  const differs = ({ label, term }, place) =>
    logs.some(({ entries }) => entries[place] && (entries[place].label !== label || entries[place].term !== term));
  const difference = logs[0].entries.findIndex(differs) + 1 || null;
  const plan = planLog({ rows, columns: [{ focus: { difference, important: [last] } }] }, 0, ROOM + PADDING, { scale });
  assert.ok(plan.places.reduce((sum, { width }) => sum + width, 0) <= ROOM + 1e-9, 'the log fits');
  return plan;
}

/** "…" is a gap, "n" marks a narrow index, and "t" one with its terms. */
const outline = (...rows) =>
  planned(...rows)
    .places.map(({ from, isGap, isNarrow, hasTerms }) =>
      isGap ? '…' : from + (isNarrow ? 'n' : '') + (hasTerms ? 't' : ''),
    )
    .join(' ');

test('a log shows at least its last four entries, however long it and its values are', () => {
  assert.equal(outline(rowOf(logOf(writes(24), { first: 977 }))), '… 997 998 999 1000');
  const { places } = planned(rowOf(logOf(Array(9).fill('greeting=hello-to-everybody').join(' '))));
  assert.equal(shownIndices({ places }, '#'), '#6–9');
  assert.equal(outline(rowOf(logOf(''))), '');
});

test('no-ops are narrow, so a write stays in view after several elections', () => {
  assert.equal(outline(rowOf(logOf('- x=1 -/2 -/3 -/4 -/5 -/6'))), '1n 2 3n 4n 5n 6n 7n');
});

test('an index at which terms differ has their numbers, and is narrow only if it holds nothing else', () => {
  assert.equal(outline(rowOf(logOf('- x=1 x=2')), rowOf(logOf('- x=1 -/2 x=3/2'))), '1n 2 3t 4');
  assert.equal(outline(rowOf(logOf('- -/2')), rowOf(logOf('- -/3'))), '1n 2nt');
});

test('the place where logs differ stays in view, far before their end', () => {
  const rows = [rowOf(logOf('- x=1 x=2')), rowOf(logOf(`- x=1 -/2 ${writes(15, 2)}`))];
  assert.equal(outline(...rows), '… 3t … 16 17 18');
  assert.equal(shownIndices(planned(...rows), '#'), '#3, 16–18');
});

test('a snapshot has one place for all that it replaces', () => {
  assert.equal(outline(rowOf(logOf('x=1 x=2', { first: 41, compacted: 40 }))), '40 41 42');
  assert.equal(outline(rowOf(logOf('', { first: 41, compacted: 40 }))), '40');
});

test('columns have the same widths whatever their cells hold, and one that does not fit is left out', () => {
  const columns = ['role', 'term', 'sequence', 'tally'].map((kind) => ({ kind, title: 'Term', chars: 0 }));
  const shown = [0, 2, 1, 3].map((rank, index) => ({ index, rank }));
  const widths = (role, term, log) => {
    const cells = [role, term, '', ''].map((text) => ({ text, values: [text] }));
    cells[2].drawing = logOf(log);
    const card = { columns, shown, cast: ['A'], rows: [{ node: 0, name: 'A', cells }] };
    const survey = { ...createSurvey(card), scale };
    observe(survey, card);
    return planColumns(card, survey, 22.6).slots.map(({ kind, width }) => [kind, width]);
  };
  const calm = widths('leader', '1', '');
  assert.deepEqual(widths('pre-candidate', '120', 'greeting=hello'), calm);
  assert.deepEqual(
    calm.map(([kind]) => kind),
    ['role', 'term', 'sequence'],
  );
  assert.ok(calm[2][1] >= ROOM);
});

test('a short name with a hyphen gets one line, and a long one wraps where there is no room', () => {
  const widthOf = (name, hostWidth = 6) => {
    const card = { shown: [], cast: [name] };
    return planColumns(card, createSurvey(card), hostWidth).nameWidth;
  };
  assert.ok(widthOf('etcd-1', 4) > widthOf('etcd-', 4));
  assert.equal(widthOf('consul-server-1'), widthOf('consul-'));
  assert.ok(widthOf('consul-server-1', 22.6) > widthOf('consul-', 22.6));
});

test('the rows of each side stand together, in their usual order', () => {
  const arranged = (...sides) => {
    const all = [...'ABCDE'].map((name) => ({ name }));
    const { rows, firsts } = bySide(
      all,
      sides.map((side) => [...side]),
    );
    return rows.map((row) => (firsts.includes(row) ? '|' : '') + row.name).join('');
  };
  assert.equal(arranged('ECA', 'DB'), 'ACE|BD');
  assert.equal(arranged('AE', 'BD', 'C'), 'AE|BD|C');
  assert.equal(arranged(), 'ABCDE');
});
