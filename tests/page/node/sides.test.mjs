// The geometry of a partition in the picture, and the sides that home's button chooses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offersOf } from '../../../www/element/actions/declared-offers.js';
import { placeFlights } from '../../../www/viewer/picture/flights.js';
import { DISC_SHARE, layOut, layOutRing, slotsFor } from '../../../www/viewer/picture/layout.js';
import { sidesOf } from '../../../www/viewer/parts/sides.js';
import { distanceTo, divide, isWithin, placeTitle } from '../../../www/viewer/picture/sides.js';
import { allHomes } from '../../../xtask/build/homes.mjs';

/** In em: a table's card, the live card, a phone's card and a large screen's. */
const CARDS = [
  [19.3, 12.7],
  [26.7, 12.7],
  [23, 8.7],
  [26, 21.3],
].map(([width, height]) => ({ width, height }));
const [CARD] = CARDS;
const LARGE = [
  [24, 42],
  [50, 16],
].map(([width, height]) => ({ width, height }));

const range = (count) => [...Array(count).keys()];
const cutsOf = (...groups) =>
  groups.flatMap((group) =>
    [...group].flatMap((from) =>
      groups.flatMap((other) => (other === group ? [] : [...other].map((to) => ({ from, to })))),
    ),
  );

/** Every way to divide the nodes into at least two sides, and at most `sidesMax`. */
function divisions(count, sidesMax) {
  let all = [[]];
  for (const node of range(count))
    all = all.flatMap((sides) => [
      ...sides.map((side, at) => sides.with(at, [...side, node])),
      ...(sides.length < sidesMax ? [[...sides, [node]]] : []),
    ]);
  return all.filter(({ length }) => length > 1);
}

function assertDivided(ring, sides) {
  const layout = divide(ring, sides);
  const { places, regions, radius, width, height } = layout;
  const what = `${sides.join(' | ')} in ${width} × ${height}`;
  assert.equal(new Set(places).size, sides.flat().length, what);
  for (const { members, outline, divide: zigzag } of regions)
    for (const [row, place] of places.entries()) {
      assert.equal(isWithin(outline, place), members.includes(row), `${what}: the side of ${row}`);
      assert.ok(distanceTo(zigzag, place) >= radius * DISC_SHARE, `${what}: the divide touches ${row}`);
    }
  return layout;
}

test('in every division of 2 to 9 nodes, each lies on its own side, clear of the divide', () => {
  for (const count of range(10).slice(2)) {
    const rings = [...CARDS.map((size) => layOutRing(count, count, size)), ...LARGE.map((size) => layOut(count, size))];
    for (const ring of rings) for (const sides of divisions(count, count > 6 ? 2 : count)) assertDivided(ring, sides);
  }
});

test('so it does with newcomers, with places kept for later nodes, and in a crowd', () => {
  for (const size of CARDS) {
    for (const [slots, count] of [
      [4, 5],
      [4, 6],
      [5, 2],
      [9, 3],
      [27, 4],
    ])
      for (const sides of divisions(count, 3)) assertDivided(layOutRing(slots, count, size), sides);
    assertDivided(
      layOutRing(27, 27, size),
      [0, 1, 2].map((side) => range(27).filter((row) => row % 3 === side)),
    );
  }
});

test('nodes keep their places if their sides are arcs, and otherwise few move', () => {
  const ring = layOutRing(5, 5, CARD);
  const movedBy = (...sides) => divide(ring, sides).places.filter((place, row) => place !== ring.places[row]).length;
  assert.equal(movedBy([0, 1], [2, 3, 4]), 0);
  assert.equal(movedBy([0, 4], [1, 2, 3]), 0);
  assert.equal(movedBy([0, 4], [1], [2, 3]), 0);
  assert.equal(movedBy([0, 2], [1, 3, 4]), 2);
});

test('both sides of a card have room for their counts, and the usual two have the upper corners', () => {
  const title = { width: 2.5, height: 1 };
  const titlesOf = (layout) => layout.regions.map((region) => placeTitle(layout, region, title));
  for (const size of CARDS)
    for (const count of [2, 3, 4, 5, 6])
      for (const sides of divisions(count, 2))
        assert.ok(
          titlesOf(divide(layOutRing(count, count, size), sides)).every(Boolean),
          `${sides.join(' | ')} in ${size.width}`,
        );
  const [left, right] = titlesOf(divide(layOutRing(5, 5, CARD), [range(2), [2, 3, 4]]));
  assert.ok(left.x < 1 && left.y < 1 && right.x + right.width > CARD.width - 1 && right.y < 1);
});

test('a node that is down joins no two sides, and can be a side by itself', () => {
  assert.deepEqual(sidesOf([...'abc'], cutsOf('b', 'c'), new Set('a')), [[0, 1], [2]]);
  assert.deepEqual(sidesOf([...'abc'], cutsOf('a', 'bc'), new Set('a')), [[0], [1, 2]]);
});

test('a message that the partition stops is not drawn, but one that is lost within a side is', () => {
  const layout = divide(layOutRing(3, 3, CARD), [[0, 1], [2]]);
  const frame = { frame: 2, since: 0, rows: [...'abc'].map((name) => ({ name })) };
  const messages = [...'bc'].flatMap((to) =>
    ['lost', 'in flight'].map((fate) => ({ from: 'a', to, fate, fateFrame: 1, label: 'x', sentMs: 0, dueMs: 2 })),
  );
  for (const given of [{ messages }, { messages: [], named: messages }]) {
    const flights = placeFlights({ ...given, frame, atMs: 1, isCompact: true }, layout);
    assert.deepEqual(
      flights.map(({ message }) => message.to),
      ['b', 'b'],
    );
  }
});

test('home’s partition moves no node, whichever leads and however many were added', () => {
  for (const home of allHomes()) {
    const founders = home.script
      .find((line) => line.startsWith('nodes '))
      .split(' ')
      .slice(1);
    for (const added of range((home.newcomers?.length ?? 0) + 1)) {
      const names = [...founders, ...(home.newcomers ?? []).slice(0, added)];
      const ring = layOutRing(slotsFor(founders.length, names.length), names.length, CARD);
      for (const leader of names) {
        const rows = names.map((name) => ({
          name,
          status: 'running',
          cells: name === leader ? [{ tone: 'leader' }] : [],
        }));
        const line = offersOf(home, { rows, cuts: [] }, 1)
          .flatMap(({ lines }) => lines)
          .find((one) => one.startsWith('partition'));
        const sides = line
          .slice('partition '.length)
          .split(' | ')
          .map((side) => side.split(' ').map((name) => names.indexOf(name)));
        assert.deepEqual(divide(ring, sides).places, ring.places, line);
        const [few] = sides;
        assert.ok(few.includes(names.indexOf(leader)) && 2 * few.length < names.length, line);
        if (names.length < 6) assert.equal(few.at(-1) - few[0], few.length - 1, `${line}: neighbours in the rows`);
      }
    }
  }
});
