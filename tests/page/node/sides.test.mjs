// The geometry of a partition in the picture, and the sides that home's button chooses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offersOf } from '../../../www/lab/element/actions/declared-offers.js';
import { layOut } from '../../../www/lab/view/picture/layout.js';
import { DISC_SHARE, layOutRing } from '../../../www/viewer/picture/layout.js';
import { distanceTo, divide, isWithin, placeTitle } from '../../../www/viewer/picture/sides.js';
import { allHomes } from '../../../xtask/build/homes.mjs';
import { clusterOf } from '../../support/cards.mjs';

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

/** A card's picture in a box. */
const pictureOf = ({ ring, sides }, size, lay = layOutRing) => divide(lay(ring, size), sides);

function assertDivided(layout, sides) {
  const { places, regions, radius, width, height } = layout;
  const what = `${sides.join(' | ')} in ${width} × ${height}`;
  assert.equal(regions.length, sides.length, what);
  assert.equal(new Set(places).size, sides.flat().length, what);
  for (const { members, outline, divide: zigzag } of regions)
    for (const [row, place] of places.entries()) {
      assert.equal(isWithin(outline, place), members.includes(row), `${what}: the side of ${row}`);
      assert.ok(distanceTo(zigzag, place) >= radius * DISC_SHARE, `${what}: the divide touches ${row}`);
    }
}

test('in every division of 2 to 9 nodes, each lies on its own side, clear of the divide', async () => {
  for (const count of range(10).slice(2)) {
    const { cardWith } = await clusterOf(count);
    for (const sides of divisions(count, count > 6 ? 2 : count)) {
      const card = await cardWith(sides);
      for (const size of CARDS) assertDivided(pictureOf(card, size), sides);
      for (const size of LARGE) {
        const large = await cardWith([], { kind: 'large', aspect: size.width / size.height });
        assertDivided(pictureOf(large, size, layOut), sides);
      }
    }
  }
});

test('so it does with newcomers, with places kept for later nodes, and in a crowd', async () => {
  const crowd = [0, 1, 2].map((side) => range(27).filter((row) => row % 3 === side));
  for (const [founders, count] of [
    [4, 5],
    [4, 6],
    [5, 2],
    [9, 3],
    [27, 4],
    [27, 27],
  ]) {
    const { cardWith } = await clusterOf(founders, count);
    for (const sides of count === 27 ? [crowd] : divisions(count, 3)) {
      const card = await cardWith(sides);
      for (const size of CARDS) assertDivided(pictureOf(card, size), sides);
    }
  }
});

test('nodes keep their places if their sides are arcs, and otherwise few move', async () => {
  const { cardWith } = await clusterOf(5);
  const { seats } = (await cardWith()).ring;
  const movedBy = async (...sides) =>
    (await cardWith(sides)).ring.seats.filter(({ row }, place) => row !== seats[place].row).length;
  assert.equal(await movedBy([0, 1], [2, 3, 4]), 0);
  assert.equal(await movedBy([0, 4], [1, 2, 3]), 0);
  assert.equal(await movedBy([0, 4], [1], [2, 3]), 0);
  assert.equal(await movedBy([0, 2], [1, 3, 4]), 2);
});

test('both sides of a card have room for their counts, and the usual two have the upper corners', async () => {
  const title = { width: 2.5, height: 1 };
  const titlesOf = (layout) => layout.regions.map((region) => placeTitle(layout, region, title));
  for (const count of [2, 3, 4, 5, 6]) {
    const { cardWith } = await clusterOf(count);
    for (const sides of divisions(count, 2)) {
      const card = await cardWith(sides);
      for (const size of CARDS)
        assert.equal(
          titlesOf(pictureOf(card, size)).filter(Boolean).length,
          2,
          `${sides.join(' | ')} in ${size.width}`,
        );
    }
  }
  const { cardWith } = await clusterOf(5);
  const [left, right] = titlesOf(pictureOf(await cardWith([range(2), [2, 3, 4]]), CARD));
  assert.ok(left.x < 1 && left.y < 1 && right.x + right.width > CARD.width - 1 && right.y < 1);
});

test('home’s partition moves no node, whichever leads and however many were added', async () => {
  for (const home of allHomes()) {
    const founders = home.script
      .find((line) => line.startsWith('nodes '))
      .split(' ')
      .slice(1);
    for (const added of range((home.newcomers?.length ?? 0) + 1)) {
      const names = [...founders, ...(home.newcomers ?? []).slice(0, added)];
      const { cardWith } = await clusterOf(founders.length, names.length);
      const { ring } = await cardWith();
      for (const leader of names) {
        const rows = names.map((name) => ({
          name,
          status: 'running',
          cells: name === leader ? [{ tone: 'leader' }] : [],
        }));
        const line = offersOf(home, { rows, cuts: [], ring: ring.seats.map(({ row }) => row) }, 1)
          .flatMap(({ lines }) => lines)
          .find((one) => one.startsWith('partition'));
        const sides = line
          .slice('partition '.length)
          .split(' | ')
          .map((side) => side.split(' ').map((name) => names.indexOf(name)));
        assert.deepEqual((await cardWith(sides)).ring, ring, line);
        const [few] = sides;
        assert.ok(few.includes(names.indexOf(leader)) && 2 * few.length < names.length, line);
        if (names.length < 6) assert.equal(few.at(-1) - few[0], few.length - 1, `${line}: neighbours in the rows`);
      }
    }
  }
});
