// What a core decides about a card reaches the page.
//
// Needs: raft

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sidesAt } from '../../../www/viewer/parts/sides.js';
import { openRaft } from '../../support/core.mjs';

const STORY = `nodes a b c d e
at 100ms force no_leader at b
at 2s partition a b | c d e
at 2100ms write x=2 to b
at 9s crash a
run 12s
table The network splits
when partition a b | c d e
table B cannot commit
when write x=2 to b
text It needs three copies.
show AppendEntries b -> a`;

const PLAIN = { storyFrames: [], messageIds: [], ownColumns: [], sharedColumns: [] };
const ORDINARY = {
  ...PLAIN,
  headline: undefined,
  text: undefined,
  isMain: false,
  isFailure: false,
  isTurningPoint: false,
};

async function played() {
  const lab = await openRaft(STORY);
  await lab.finish();
  return lab;
}

test('a written card has its author’s words and messages', async () => {
  const lab = await played();
  const written = lab.writtenTables();
  const storyFrames = written.map(({ frame }) => frame);
  const requests = written.map((table) => ({ ...ORDINARY, ...table, storyFrames, messageIds: table.messages }));
  const [split, { caption, requests: line }] = requests.map(lab.card);
  assert.deepEqual(split.badge, { kind: 'fault', text: 'Fault: partition' });
  assert.deepEqual([caption.headline, caption.text], ['B cannot commit', 'It needs three copies.']);
  assert.deepEqual(
    caption.messages.map(([{ from, to }]) => from + to),
    ['ba'],
  );
  assert.equal(line.listed[0].state, 'waiting');
  lab.dispose();
});

test('the sides of a card are those of the live card and the large picture', async () => {
  const lab = await played();
  const { frame: shown } = lab.status();
  const sides = lab.tables().map((frame) => {
    const plan = lab.card({ ...ORDINARY, since: frame - 1, frame });
    assert.deepEqual(plan.sides, sidesAt(lab.frame({ frame })));
    return plan.sides.join('|');
  });
  assert.deepEqual([...new Set(sides)], ['0,1,2,3,4', '0,1|2,3,4']);
  assert.equal(lab.status().frame, shown);
  lab.dispose();
});

test('an explanation’s columns come first, and its mistake has a badge', async () => {
  const lab = await played();
  const main = { ...ORDINARY, since: 5, frame: 20, isMain: true, ownColumns: [3, 1], sharedColumns: [4, 2] };
  const { columns, required, badge } = lab.card({ ...main, isTurningPoint: true });
  assert.deepEqual([columns.slice(0, required), badge.text], [[3, 4], 'The mistake']);
  assert.deepEqual(lab.card({ ...main, isFailure: true }).columns.slice(0, 2), [3, 1]);
  lab.dispose();
});
