// What a core decides about a card reaches the page.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rankedIds } from '../../support/cards.mjs';
import { openLab, openRaft } from '../../support/core.mjs';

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

async function played() {
  const lab = await openRaft(STORY);
  await lab.finish();
  return lab;
}

test('a written card has its author’s words and messages', async () => {
  const lab = await played();
  const written = lab.writtenTables();
  const storyFrames = written.map(({ frame }) => frame);
  const [split, card] = written.map(({ frame, since, headline, text, messages }) =>
    lab.card({ frame, since, headline, text, storyFrames, messageIds: messages }),
  );
  assert.deepEqual(split.badge, { kind: 'fault', text: 'Fault: partition' });
  assert.deepEqual([card.headline, card.text], ['B cannot commit', 'It needs three copies.']);
  assert.deepEqual(
    card.arrows.map(({ from, to }) => card.rows[from].name + card.rows[to].name),
    ['ba'],
  );
  assert.equal(card.requests.listed[0].state, 'waiting');
  lab.dispose();
});

test('the sides of a card are those of the live card and the large picture', async () => {
  const lab = await played();
  const { frame: shown } = lab.status();
  const sides = lab.tables().map((frame) => {
    const [table, ...others] = ['table', 'live', 'large'].map(
      (kind) => lab.card({ kind, since: frame - 1, frame }).sides,
    );
    assert.deepEqual(others, [table, table]);
    return table.join('|');
  });
  assert.deepEqual([...new Set(sides)], ['0,1,2,3,4', '0,1|2,3,4']);
  assert.equal(lab.status().frame, shown);
  lab.dispose();
});

test('an explanation’s columns come first, and its mistake has a badge', async () => {
  const lab = await played();
  const main = { since: 5, frame: 20, isExplained: true, columns: { own: ['votes', 'term'], shared: ['log', 'role'] } };
  const mistake = lab.card({ ...main, instead: 'It would refuse.' });
  assert.match(rankedIds(mistake), /^(votes! log!|log! votes!) [^!]*$/);
  assert.equal(mistake.badge.text, 'The mistake');
  assert.match(rankedIds(lab.card({ ...main, isFailure: true })), /^term! votes! [^!]*$/);
  lab.dispose();
});

test('the author’s or the page’s columns replace the core’s, and the reader’s choice overrides them', async () => {
  const lab = await played();
  const ids = (columns, more) => rankedIds(lab.card({ since: 5, frame: 20, columns, ...more }));
  const choice = { turnedOff: ['votes'], turnedOn: ['store'] };
  assert.equal(ids({ named: ['votes', 'term'] }), 'votes! term!');
  assert.equal(ids({ named: ['votes', 'term'], ...choice }), 'term! store!');
  assert.match(ids(choice), /^(?!.*votes).*store!/);
  const fixed = ['role', 'log'];
  assert.equal(ids({ fixed }), 'role! log!');
  assert.equal(ids({ fixed, turnedOn: ['term'] }), 'role! term! log!');
  const reads = [{ id: 'store', violators: ['a'] }];
  assert.equal(ids({ fixed }, { reads }), 'role! log! store!');
  assert.match(ids({}, { reads }), /store!/);
  lab.dispose();
});

test('the live card has the usual columns and then those in use, whatever its cells hold', async () => {
  const lab = await played();
  const ids = lab
    .tables()
    .map((frame) => rankedIds(lab.card({ kind: 'live', since: frame, frame, columns: { used: ['store'] } })));
  assert.equal(new Set(ids).size, 1);
  assert.match(ids[0], /^role! .*log.* store$/);
  lab.dispose();
});

test('a large card marks the node that the text beside it is about', async () => {
  const lab = await played();
  const actors = ({ rows }) => rows.flatMap(({ name, acted }) => (acted ? name : [])).join();
  const all = Array.from({ length: 30 }, (_, frame) => actors(lab.frame({ frame })));
  assert.ok(new Set(all).size > 2);
  for (const [narratedFrame, actor] of all.entries())
    assert.equal(actors(lab.card({ kind: 'large', since: 0, frame: 30, narratedFrame })), actor);
  lab.dispose();
});

test('a link that is cut both ways is one line, and nodes that still reach each other are on one side', async () => {
  const lab = await openRaft('nodes a b c\nat 1s cut b - a\nat 1s cut c -> a\nrun 1s');
  const { frame } = await lab.finish();
  const { sides, brokenLinks } = lab.card({ since: 0, frame });
  assert.deepEqual(sides, [[0, 1, 2]]);
  assert.deepEqual(
    brokenLinks.map(({ from, to, isBothWays }) => [from, to, isBothWays]),
    [
      [0, 1, true],
      [2, 0, false],
    ],
  );
  lab.dispose();
});

test('a connection opens, traffic goes through the hub, and a crashed hub loses its connections', async () => {
  const lab = await openLab('protocol watercraft\nnodes a b c\nnetwork latency=50ms\nat 8s crash a\nrun 8s', {
    seed: '1',
  });
  const { frames } = await lab.finish();
  const looks = (frame) =>
    lab
      .card({ kind: 'live', since: frame, frame })
      .connections.map(({ a, b, look }) => `${Math.min(a, b)}-${Math.max(a, b)} ${look}`)
      .sort();
  assert.deepEqual(looks(frames - 1), ['0-1 open', '0-2 open', '1-2 idle']);
  assert.deepEqual(looks(frames), ['0-1 lost', '0-2 lost', '1-2 idle']);
  assert.ok(
    Array.from({ length: frames }, (_, frame) => looks(frame))
      .flat()
      .includes('0-1 opening'),
  );
  lab.dispose();
});
