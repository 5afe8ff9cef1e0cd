// What the protocols declare for the home screen, played in the simulator.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { offersOf } from '../../www/page/home/actions.js';
import { allHomes } from '../../xtask/build/homes.mjs';
import { allScenarios } from '../../xtask/build/scenarios.mjs';
import { allTours } from '../../xtask/build/tours.mjs';
import { openLab } from '../fixture/core.mjs';

const addresses = [...allScenarios(), ...allTours()].map(({ id }) => `#${id}`);
const PAUSES_MS = [200, 1000, 5000];

for (const home of allHomes()) {
  test(`${home.tab} has at most five actions, and four stories that exist`, () => {
    assert.ok(home.actions.length <= 5);
    assert.equal(home.stories.length, 4);
    for (const { href } of home.stories) {
      const isAddress = href.startsWith('#');
      assert.ok(isAddress ? addresses.includes(href) : existsSync(new URL(`../../${href}`, import.meta.url)), href);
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
        const violated = frame.properties.filter(({ standing }) => standing === 'broken').map(({ words }) => words);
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
}

test('a leader cannot be crashed before the others have joined it', async () => {
  const home = allHomes().find(({ key }) => key === 'itchain');
  const lab = await openLab(home.script.join('\n'), { seed: '1' });
  const crashAt = async (untilMs) => {
    await lab.advance({ untilMs, eventsMax: 1000 });
    return offersOf(home, lab.frame(), 1)[0].lines;
  };
  assert.deepEqual(await crashAt(0), []);
  assert.deepEqual(await crashAt(1000), ['crash a']);
  lab.dispose();
});
