// What the protocols declare for the home screen, played in the simulator.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { offersOf } from '../../../www/lab/element/actions/declared-offers.js';
import { layOutRing } from '../../../www/viewer/picture/layout.js';
import { allHomes } from '../../../xtask/build/homes.mjs';
import { allScenarios } from '../../../xtask/build/scenarios.mjs';
import { allLessons } from '../../../xtask/build/lessons.mjs';
import { clusterOf } from '../../support/cards.mjs';
import { openLab } from '../../support/core.mjs';

const addresses = [...allScenarios(), ...allLessons()].map(({ id }) => `#${id}`);
const PAUSES_MS = [200, 1000, 5000];

for (const home of allHomes()) {
  test(`${home.tab} has at most five actions, and four stories that exist`, () => {
    assert.ok(home.actions.length <= 5);
    assert.equal(home.stories.length, 4);
    assert.ok(addresses.includes(home.lessons), home.lessons);
    for (const { href } of home.stories) {
      const isAddress = href.startsWith('#');
      assert.ok(isAddress ? addresses.includes(href) : existsSync(new URL(`../../../${href}`, import.meta.url)), href);
    }
  });

  test(`in any order, the actions of ${home.tab} are accepted and violate nothing`, async () => {
    const used = new Set();
    for (let seed = 1; seed <= 3; seed += 1) {
      const lab = await openLab(home.script.join('\n'), { seed: String(seed) });
      let state = seed;
      const pick = (list) => {
        state = (state * 48_271) % 2_147_483_647;
        return list[state % list.length];
      };
      const story = [];
      let timeMs = 0;
      for (let press = 1; press <= 30; press += 1) {
        timeMs += pick(PAUSES_MS);
        await lab.advance({ untilMs: timeMs, eventsMax: 100_000 });
        const frame = lab.frame();
        const violated = frame.properties.filter(({ status }) => status === 'broken').map(({ words }) => words);
        assert.deepEqual(violated, [], `seed ${seed}: ${story.join('; ')}: ${violated}`);
        const [index, { lines }] = pick([...offersOf(home, frame, press).entries()]);
        for (const line of lines) {
          await lab.act(line, { timeMs });
          story.push(`at ${timeMs}ms ${line}`);
          used.add(index);
        }
      }
      lab.dispose();
    }
    assert.equal(used.size, home.actions.length);
  });

  test(`${home.tab} has the columns that its cards name, and no warning`, async () => {
    const lab = await openLab(home.script.join('\n'), { seed: '1' });
    const ids = lab.setup.columns.map(({ id }) => id);
    for (const id of Object.keys({ ...home.cards.tables, ...home.cards.live })) assert.ok(ids.includes(id), id);
    await lab.advance({ untilMs: 20_000, eventsMax: 100_000 });
    assert.deepEqual(lab.status().notices, []);
    lab.dispose();
  });

  test(`after a partition and the crash of every node, the main button brings ${home.tab} back`, async () => {
    const lab = await openLab(home.script.join('\n'), { seed: '1' });
    const health = () => lab.health(lab.status().frames);
    const offers = () => offersOf(home, lab.frame(), 1, health().remedy);
    let timeMs = 0;
    const take = async ({ lines }) => {
      for (const line of lines) await lab.act(line, { timeMs });
      timeMs += 60_000;
      await lab.advance({ untilMs: timeMs, eventsMax: 100_000 });
    };
    await take({ lines: [] });
    await take(offers()[2]);
    for (const _ of lab.setup.cast) await take(offers()[0]);
    assert.ok(lab.frame().rows.every(({ status }) => status === 'crashed'));
    assert.equal(health().status, 'unavailable');
    for (let press = 0; press <= lab.setup.cast.length && health().remedy; press += 1)
      await take(offers().find(({ isMain }) => isMain));
    assert.equal(health().status, 'working');
    lab.dispose();
  });
}

test('a table is news if one of its own columns has changed, or if it has an answer', async () => {
  const script = 'protocol raft\nnodes a b c\nat 20s write x=1 to a\nat 30s read x at a\nrun 40s';
  const lab = await openLab(script, { seed: '1' });
  await lab.finish();
  const between = (fromMs, toMs, columns) => {
    const [last, end] = [fromMs, toMs].map((ms) => lab.frameAt(ms, 'all'));
    return lab.newTables({ last, columns }).frames.filter((frame) => frame <= end).length;
  };
  assert.equal(between(15_000, 19_000, ['log']), 0);
  assert.ok(between(19_000, 29_000, ['log']) > 0);
  assert.equal(between(19_000, 29_000, ['role']), 1, 'the write is answered');
  assert.ok(lab.tables().at(-1) > lab.frameAt(29_000, 'all'));
  assert.equal(between(29_000, 39_000, ['role']), 0, 'the read has only been asked');
  lab.dispose();
});

test('in the picture, a newcomer moves no node and covers none', async () => {
  const size = { width: 17, height: 9 };
  const layoutOf = async (count) => layOutRing((await (await clusterOf(4, count)).cardWith()).ring, size);
  const { places, radius } = await layoutOf(6);
  assert.deepEqual(places.slice(0, 4), (await layoutOf(4)).places);
  for (const [index, { x, y }] of places.entries()) {
    assert.ok(Math.min(x, y, size.width - x, size.height - y) >= radius);
    for (const other of places.slice(0, index)) assert.ok(Math.hypot(x - other.x, y - other.y) > 2 * radius);
  }
});

test('a peer that is added during a partition stays on the side of its contact', async () => {
  const home = allHomes().find(({ key }) => key === 'watercraft');
  const lab = await openLab([...home.script, 'at 9s partition A | B C | D', 'run 30s'].join('\n'), { seed: '1' });
  await lab.finish();
  const { lines } = offersOf(home, lab.frame(), 1).find(({ title }) => title === 'Add a peer');
  assert.deepEqual(lines, ['spawn E through B', 'partition A | B C E | D']);
  lab.dispose();
});
