// The geometry of a picture: nodes, messages and their labels.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tooFast } from '../../../www/lab/view/picture/large.js';
import { layOut } from '../../../www/lab/view/picture/layout.js';
import { countFlights, describeFlight, placeFlights, shareOf } from '../../../www/viewer/picture/flights.js';
import { clearShare } from '../../../www/viewer/picture/ground.js';
import { roleOf, colourOf } from '../../../www/viewer/picture/nodes.js';
import { clusterOf } from '../../support/cards.mjs';

const at = (x, y) => ({ x, y, isLabelAbove: false });
const LAYOUT = { width: 20, height: 10, places: [at(0, 5), at(20, 5)], radius: 2, hasLabels: true, regions: [] };
/** A desktop column, a phone, an embed, a card of the Over time strip and a whole window, in em. */
const BOXES = [
  [24, 44],
  [26, 18],
  [50, 16],
  [24, 12],
  [90, 48],
].map(([width, height]) => ({ width, height }));

const message = (fields) => ({
  id: 1,
  kind: 'PING',
  label: 'ping',
  shape: 'request',
  words: '',
  from: 'a',
  to: 'b',
  sentFrame: 11,
  sentMs: 100,
  dueMs: 200,
  fate: 'in flight',
  fateFrame: null,
  cause: '',
  ...fields,
});
function placed(fields, layout = LAYOUT, ground = {}, hasNamedMessages = false) {
  const messages = fields.map(message);
  const arrows = messages.map(({ from, to, label, fate }, index) => {
    return { message: index, from: 'ab'.indexOf(from), to: 'ab'.indexOf(to), label, isLost: fate === 'lost' };
  });
  return placeFlights({ card: { messages, arrows, hasNamedMessages }, atMs: 150 }, layout, ground);
}
const flights = (...fields) => placed(fields);
const cell = (text, tone, values = [text]) => ({ text, values, tone });
const range = (count, from = 0) => Array.from({ length: count }, (_, index) => from + index);

function assertInside(box, { x, y }, radius, what) {
  const [left, top] = [box.x ?? 0, box.y ?? 0];
  const isInside =
    x - radius >= left && x + radius <= left + box.width && y - radius >= top && y + radius <= top + box.height;
  assert.ok(isInside, `${what}: a node at ${x}, ${y} with radius ${radius}`);
}

test('up to 50 nodes are inside the box and none touches another', async () => {
  for (const count of range(50, 1)) {
    const { cardWith, dispose } = await clusterOf(count);
    for (const box of BOXES) {
      const { ring } = await cardWith([], { kind: 'large', aspect: box.width / box.height });
      const { places, radius } = layOut(ring, box);
      if (count === 5 && box === BOXES[1]) assert.ok(radius > 2, 'five nodes on a phone have room for name and term');
      const what = `${count} nodes in ${box.width} × ${box.height}`;
      assert.equal(places.length, count);
      for (const [index, place] of places.entries()) {
        assertInside(box, place, radius, what);
        for (const other of places.slice(0, index))
          assert.ok(Math.hypot(other.x - place.x, other.y - place.y) > 2 * radius, what);
      }
    }
    dispose();
  }
});

test('a message’s position is proportional to its elapsed time, offset from the line', () => {
  const [half] = flights({});
  assert.deepEqual([half.x, half.y, half.text], [10, 5.5, 'ping']);
  assert.equal(describeFlight(half, 150), 'PING a → b: arrives in 0.05 s');
  assert.equal(flights({ from: 'b', to: 'a' })[0].y, 4.5, 'the other direction passes by');
  assert.deepEqual(
    [100, 175, 300].map((atMs) => shareOf(message({}), atMs)),
    [0, 0.75, 1],
  );
  assert.equal(shareOf(message({ dueMs: 100 }), 100), 1, 'one that takes no time');
});

test('messages at the same spot do not cover each other', () => {
  const all = flights({}, { id: 2 }, { id: 3 });
  for (const [index, one] of all.entries())
    for (const other of all.slice(0, index)) assert.ok(Math.hypot(one.x - other.x, one.y - other.y) >= 1.6);
});

test('a waiting message is drawn at its receiver, and a lost one halfway', () => {
  const [waiting, lost] = flights(
    { fate: 'waiting' },
    { id: 2, fate: 'lost', fateFrame: 12, cause: 'the link is cut', words: 'term 3' },
  );
  assert.ok(waiting.x > 15 && lost.x === 10);
  assert.deepEqual(
    [waiting, lost].map((one) => describeFlight(one, 150)),
    ['PING a → b: waits, b is paused', 'PING a → b: lost, the link is cut (term 3)'],
  );
});

test('only the newest of many messages are drawn, and all are counted by kind', () => {
  const ids = flights(...range(100).map((id) => ({ id }))).map((one) => one.message.id);
  assert.deepEqual([ids.length, ids[0], ids.at(-1)], [40, 60, 99]);
  const three = flights({}, { id: 2, fate: 'lost', fateFrame: 12 }, { id: 3 });
  assert.match(countFlights(three), /^2\s×\sPING, 1\s×\sPING \(lost\)$/);
});

test('a message whose label would cover a node is a dot', () => {
  const near = { ...LAYOUT, places: [at(0, 5), at(9, 5)] };
  const textOf = (label) => placed([{ label }], near)[0].text;
  assert.deepEqual([textOf('ok'), textOf('entries 120–130')], ['ok', '']);
});

test('named messages keep their labels, beside the mark of a cut link', () => {
  const named = [1, 2, 3, 4, 5].map((id) => message({ id }));
  const place = (crosses) => placed(named, LAYOUT, { crosses }, true);
  const [cross] = place([]);
  for (const { text, x, y } of place([cross])) {
    assert.equal(text, 'ping');
    assert.ok(Math.hypot(x - cross.x, y - cross.y) > 1);
  }
});

test('a label neither leaves the picture nor covers the title of a partition’s side', () => {
  const textIn = (layout, ground) => placed([{}], { ...LAYOUT, ...layout }, ground)[0];
  assert.equal(textIn({ height: 6 }).text, '');
  assert.ok(textIn({}, { titles: [{ x: 0, y: 4, width: 20, height: 1.5 }] }).y >= 6.3);
});

test('a node is described by its status if it is down, otherwise by the first cell with a role', () => {
  const cells = [cell('3', ''), cell('x', 'bad'), cell('♛ leader', 'leader', ['leader']), cell('Prevote', 'candidate')];
  assert.deepEqual(roleOf({ status: 'running', cells }), { word: 'leader', tone: 'leader' });
  assert.deepEqual(roleOf({ status: 'paused', cells }), { word: 'paused, leader', tone: 'leader' });
  assert.deepEqual(roleOf({ status: 'crashed', cells: [] }), { word: 'crashed', tone: '' });
  assert.deepEqual(roleOf({ status: 'running', cells: [cell('3', '')] }), { word: '', tone: '' });
  assert.deepEqual([0, 1, 5, 6, null].map(colourOf), ['t0', 't1', 't5', 't1', 't1']);
});

test('a message that was too fast to follow is replayed once, and only during playback', () => {
  const before = { atMs: 1000, card: { branch: 0, frame: 10 } };
  const messages = [
    message({ id: 1, fate: 'delivered', sentMs: 990, fateFrame: 10 }),
    message({ id: 2, fate: 'delivered', sentMs: 500, fateFrame: 11 }),
    message({ id: 3, fate: 'delivered', sentMs: 990, fateFrame: 12 }),
    message({ id: 4, fate: 'lost', sentMs: 990, fateFrame: 12 }),
  ];
  const again = (rate) => tooFast({ rate, card: { messages, branch: 0, frame: 12 } }, before).map(({ id }) => id);
  assert.deepEqual([0, 0.01, 1, 8, Infinity].map(again), [[], [], [3], [2, 3], [2, 3]]);
});

test('the cross of a cut link is in its middle, unless another link passes there', () => {
  const square = [at(0, 0), at(10, 0), at(10, 10), at(0, 10)];
  assert.equal(clearShare(square[0], square[1], square), 0.5);
  assert.notEqual(clearShare(square[0], square[2], square), 0.5);
});
