import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countFlights, describeFlight, placeFlights, shareOf, tooFast } from '../../../www/viewer/picture/flights.js';
import { clearShare, connectionsOf, cutLinks } from '../../../www/viewer/picture/ground.js';
import { layOut } from '../../../www/viewer/picture/layout.js';
import { sidesOf } from '../../../www/viewer/parts/sides.js';
import { roleOf, colourOf } from '../../../www/viewer/picture/nodes.js';

const FRAME = { frame: 12, since: 11, rows: [{ name: 'a' }, { name: 'b' }] };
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
const flights = (...messages) => placeFlights({ messages: messages.map(message), atMs: 150, frame: FRAME }, LAYOUT);
const cell = (text, tone, values = [text]) => ({ text, values, tone });
const range = (count, from = 0) => Array.from({ length: count }, (_, index) => from + index);
const bothWays = (...pairs) =>
  pairs.flatMap(([a, b]) => [
    { from: a, to: b },
    { from: b, to: a },
  ]);

function assertInside(box, { x, y }, radius, what) {
  const [left, top] = [box.x ?? 0, box.y ?? 0];
  const isInside =
    x - radius >= left && x + radius <= left + box.width && y - radius >= top && y + radius <= top + box.height;
  assert.ok(isInside, `${what}: a node at ${x}, ${y} with radius ${radius}`);
}

test('up to 50 nodes are inside the box and none touches another', () => {
  for (const box of BOXES)
    for (const count of range(50, 1)) {
      const { places, radius } = layOut(count, box);
      const what = `${count} nodes in ${box.width} × ${box.height}`;
      assert.equal(places.length, count);
      for (const [index, place] of places.entries()) {
        assertInside(box, place, radius, what);
        for (const other of places.slice(0, index))
          assert.ok(Math.hypot(other.x - place.x, other.y - place.y) > 2 * radius, what);
      }
    }
  assert.ok(layOut(5, BOXES[1]).radius > 2, 'five nodes on a phone have room for name and term');
});

test('a partition has sides', () => {
  assert.deepEqual(sidesOf([...'abcde'], bothWays('ac', 'ad', 'ae', 'bc', 'bd', 'be')), [range(2), range(3, 2)]);
});

test('nodes that are joined through another one, or in one direction, are on one side', () => {
  assert.deepEqual(sidesOf([...'abc'], bothWays('ac')), [range(3)]);
  assert.deepEqual(sidesOf([...'ab'], [{ from: 'a', to: 'b' }]), [range(2)]);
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
  const placed = flights({}, { id: 2 }, { id: 3 });
  for (const [index, one] of placed.entries())
    for (const other of placed.slice(0, index)) assert.ok(Math.hypot(one.x - other.x, one.y - other.y) >= 1.6);
});

test('a waiting message is drawn at its receiver, a lost one until the next table, and others not at all', () => {
  const [waiting, lost] = flights(
    { fate: 'waiting' },
    { id: 2, fate: 'lost', fateFrame: 12, cause: 'the link is cut', words: 'term 3' },
  );
  assert.ok(waiting.x > 15 && lost.x === 10);
  assert.deepEqual(
    [waiting, lost].map((one) => describeFlight(one, 150)),
    ['PING a → b: waits, b is paused', 'PING a → b: lost, the link is cut (term 3)'],
  );
  assert.deepEqual(
    flights({ fate: 'lost', fateFrame: 11 }, { fate: 'delivered', fateFrame: 12 }, { to: 'a' }, { to: 'somebody' }),
    [],
  );
  const twice = flights({ fate: 'lost', fateFrame: 12 }, { id: 2, fate: 'lost', fateFrame: 12 });
  assert.deepEqual(
    twice.map(({ text }) => text),
    ['2 lost'],
  );
});

test('only the newest of many messages are drawn, and all are counted by kind', () => {
  const ids = flights(...range(100).map((id) => ({ id }))).map((one) => one.message.id);
  assert.deepEqual([ids.length, ids[0], ids.at(-1)], [40, 60, 99]);
  const three = flights({}, { id: 2, fate: 'lost', fateFrame: 12 }, { id: 3 });
  assert.match(countFlights(three), /^2\s×\sPING, 1\s×\sPING \(lost\)$/);
});

test('a heartbeat is a dot, and so is a message whose label would cover a node', () => {
  assert.equal(flights({ shape: 'heartbeat' })[0].text, '');
  const near = { ...LAYOUT, places: [at(0, 5), at(9, 5)] };
  const textOf = (label) => placeFlights({ messages: [message({ label })], atMs: 150, frame: FRAME }, near)[0].text;
  assert.deepEqual([textOf('ok'), textOf('entries 120–130')], ['ok', '']);
});

test('named messages keep their labels, beside the mark of a cut link', () => {
  const named = [1, 2, 3, 4, 5].map((id) => message({ id }));
  const place = (crosses) => placeFlights({ messages: [], named, atMs: 150, frame: FRAME }, LAYOUT, { crosses });
  const [cross] = place([]);
  for (const { text, x, y } of place([cross])) {
    assert.equal(text, 'ping');
    assert.ok(Math.hypot(x - cross.x, y - cross.y) > 1);
  }
});

test('a label neither leaves the picture nor covers the title of a partition’s side', () => {
  const textIn = (layout, ground) =>
    placeFlights({ messages: [message({})], atMs: 150, frame: FRAME }, { ...LAYOUT, ...layout }, ground)[0];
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

test('a link that is cut both ways is one line, and one that is cut one way says which', () => {
  assert.deepEqual(cutLinks([...bothWays('ba'), { from: 'c', to: 'a' }]), [
    { from: 'a', to: 'b', isBothWays: true },
    { from: 'c', to: 'a', isBothWays: false },
  ]);
});

test('a connection is open if both ends have it, and never to a crashed node', () => {
  const [no, yes, bad] = [{ holds: false }, { holds: true, tone: '' }, { holds: true, tone: 'bad' }];
  const nodes = ['running', 'running', 'running', 'crashed'].map((status, node) => ({ node, status }));
  const pairs = [
    [no, yes, yes, yes],
    [yes, no, bad, no],
    [no, yes, no, no],
    [no, no, no, no],
  ];
  assert.deepEqual(
    connectionsOf({ nodes, pairs }, nodes).map(({ a, b, look }) => `${b}-${a} ${look}`),
    ['0-1 open', '0-2 opening', '1-2 faulty'],
  );
});

test('a message that was too fast to follow is replayed once, and only during playback', () => {
  const before = { atMs: 1000, frame: { branch: 0, frame: 10 } };
  const messages = [
    message({ id: 1, fate: 'delivered', sentMs: 990, fateFrame: 10 }),
    message({ id: 2, fate: 'delivered', sentMs: 500, fateFrame: 11 }),
    message({ id: 3, fate: 'delivered', sentMs: 990, fateFrame: 12 }),
    message({ id: 4, fate: 'lost', sentMs: 990, fateFrame: 12 }),
  ];
  const again = (rate) =>
    tooFast({ messages, rate, atMs: 1020, frame: { branch: 0, frame: 12 } }, before).map(({ id }) => id);
  assert.deepEqual([0, 0.01, 1, 8, Infinity].map(again), [[], [], [3], [2, 3], [2, 3]]);
});

test('the cross of a cut link is in its middle, unless another link passes there', () => {
  const square = [at(0, 0), at(10, 0), at(10, 10), at(0, 10)];
  assert.equal(clearShare(square[0], square[1], square), 0.5);
  assert.notEqual(clearShare(square[0], square[2], square), 0.5);
});
