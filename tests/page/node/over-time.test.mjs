import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eachAction, marksOf } from '../../../www/lab/run/time/marks.js';
import { appended, nextTable } from '../../../www/lab/run/time/tables.js';
import { cardsInView } from '../../../www/viewer/cards/strip.js';
import { proseParts } from '../../../www/viewer/parts/prose.js';
import { openLab } from '../../support/core.mjs';

test('only the cards in view and their neighbours are built, however many tables there are', () => {
  assert.deepEqual(cardsInView({ left: 0, width: 1200, pitch: 400 }, 100_000), [0, 1, 2, 3]);
  assert.deepEqual(cardsInView({ left: 4000, width: 390, pitch: 400 }, 100_000), [9, 10, 11]);
  assert.deepEqual(cardsInView({ left: 0, width: 1200, pitch: 400 }, 2), [0, 1]);
  assert.deepEqual(cardsInView({ left: 0, width: 1200, pitch: 400 }, 0), []);
  assert.deepEqual(cardsInView({ left: 8000, width: 1200, pitch: 400 }, 5), [4]);
});

test('Back and Forward go from table to table, also from a frame between two', () => {
  const tables = [3, 8, 20];
  const from = (frame) => [-2, -1, 1, 5].map((by) => nextTable(tables, frame, by));
  assert.deepEqual(from(10), [3, 8, 20, 20]);
  assert.deepEqual(from(3), [undefined, undefined, 8, 20]);
  assert.deepEqual(from(20), [3, 8, undefined, undefined]);
});

test('the last frame is a table only if the run has ended and it shows a change', async () => {
  const lab = await openLab('protocol raft\nnodes a b c\nat 20s write x=1 to a\nrun 40s', { seed: '1' });
  const added = new Set();
  while (lab.status().timeMs < 30_000) {
    const { frames } = await lab.advance({ untilMs: 40_000, eventsMax: 1 });
    const usual = lab.tables();
    const since = usual.at(-1) ?? 0;
    if (since === frames) continue;
    const { isKey, rows } = lab.frame({ frame: frames, since });
    const isShown = ({ isChanged }, index) => isChanged && !lab.setup.columns[index].isDetail;
    const isNew = isKey || rows.some(({ statusWas, cells }) => statusWas !== '' || cells.some(isShown));
    assert.deepEqual(lab.newTables({ isEnded: true }).frames, isNew ? [...usual, frames] : usual);
    assert.deepEqual(lab.newTables({ isEnded: true, last: frames }).frames, []);
    added.add(isNew);
  }
  assert.equal(added.size, 2);
  lab.dispose();
});

test('tables are only appended, even if the new choice has earlier ones', () => {
  const tables = appended(appended([], [3, 8]), [2, 5, 9]);
  assert.equal(tables.map(({ since, frame }) => `${since}-${frame}`).join(), '0-3,3-8,8-9');
});

test('a short node name is set apart, but not the article or a quotation', () => {
  const marked = (text) =>
    proseParts(text, ['a', 'b', 'Michel'])
      .map((part) => (part.kind === '' ? part.text : `[${part.text}]`))
      .join('');
  assert.equal(marked('a sends a heartbeat to b and Michel'), '[a] sends a heartbeat to [b] and Michel');
  assert.equal(marked('after a yes, a may wait'), 'after a yes, [a] may wait');
  assert.equal(marked('b votes for a in term 2.'), '[b] votes for [a] in [term 2].');
  assert.equal(marked('a client sent “write a=1” to a.'), 'a client sent “write a=1” to [a].');
  assert.equal(marked('a heard no heartbeat, so a got a vote'), '[a] heard no heartbeat, so [a] got a vote');
});

test('cuts at one instant share a mark, which keeps every action', async () => {
  const lab = await openLab('protocol raft\nnodes a b c\nrun 1s', { seed: '1' });
  await lab.finish();
  const before = marksOf(lab);
  assert.equal(marksOf(lab), before, 'unchanged marks are the same array');
  await lab.act('cut a - b');
  marksOf(lab);
  await lab.act('cut a - c');
  const added = marksOf(lab).slice(before.length);
  assert.deepEqual([added.length, added[0].frame, eachAction(added).length], [1, lab.status().frame, 2]);
  const { headline, label } = lab.caption({ since: added[0].frame - 2, frame: added[0].frame });
  assert.deepEqual([headline, label], ['a is cut off from b and c', 'a cut off']);
  lab.dispose();
});

test('a failed assertion is a key moment, even between others', async () => {
  const lab = await openLab('protocol raft\nnodes a b c\nrun 9s\nexpect at 8s role everyone is leader', { seed: '1' });
  await lab.finish();
  const failures = lab.marks(0).filter(({ kind }) => kind === 'failure');
  assert.deepEqual(
    failures.map(({ label }) => label),
    ['Assertion fails'],
  );
  assert.ok(lab.tables().includes(failures[0].frame));
  lab.dispose();
});
