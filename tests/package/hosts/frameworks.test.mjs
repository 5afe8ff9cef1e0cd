// The element in React 19, Vue 3 and Svelte 5, which set its properties before it is connected and on every change. It
// must behave the same in all three and never crash the page.

import { before } from 'node:test';
import { readFileSync } from 'node:fs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { PACKAGE, buildApps } from './build.mjs';
import { assertCost, kilobytes } from './costs.mjs';
import { fetched } from './projects.mjs';
import { poll } from '../../support/poll.mjs';

before(buildApps);

const FIRST = { shown: true, scenario: 'raft/a-s12-late-node-wins', rules: 'vote_once:off', seed: 7, frame: 7 };

const FIG_8 = 'An old entry that a majority has is overwritten (Figure 8)';

/** The element's state, and whether the surrounding app is still mounted. */
function look() {
  const element = /** @type {any} */ (document.querySelector('consensus-lab'));
  const { setup } = element.lab;
  const rule = setup.rules.findIndex((/** @type {{id: string}} */ one) => one.id === 'vote_once');
  return {
    heading: document.querySelector('h1')?.textContent?.replace(/ in .*/, ''),
    title: setup.title,
    seed: setup.seed,
    frame: element.frame,
    votesOnce: element.lab.frame().rules[rule],
    controls: element.controls,
  };
}

for (const name of ['react', 'vue', 'svelte']) {
  for (const order of ['before', 'after']) {
    eachBrowser(`${name}, with the element defined ${order} the page is drawn`, async ({ open }) => {
      const page = await open(
        `/tests/package/hosts/built/${name}.html?${new URLSearchParams({ order, first: JSON.stringify(FIRST) })}`,
      );
      /** @param {Record<string, unknown>} changed */
      const change = async (changed) => {
        await page.evaluate(async (state) => {
          // It resolves when the framework has rendered.
          await window.change(state);
          await document.querySelector('consensus-lab')?.ready;
        }, changed);
      };
      await page.waitForSelector('consensus-lab[ready]');
      const first = {
        heading: 'A chapter',
        title: 'A node with an outdated log wins the election',
        seed: '7',
        frame: 7,
        votesOnce: false,
        controls: '',
      };
      await poll(() => page.evaluate(look)).deepEqual(first);

      await change({ frame: 9 });
      await poll(() => page.evaluate(look)).deepEqual({ ...first, frame: 9 });
      await change({ rules: 'vote_once:on' });
      await poll(() => page.evaluate(look)).deepEqual({ ...first, frame: 9, votesOnce: true });
      await change({ seed: 8, controls: 'none', frame: 3 });
      const again = { ...first, seed: '8', frame: 3, votesOnce: true, controls: 'none' };
      await poll(() => page.evaluate(look)).deepEqual(again);
      // Its script sets its own seed.
      await change({ scenario: 'raft/fig-8' });
      await poll(() => page.evaluate(look)).deepEqual({ ...again, title: FIG_8, seed: '1' });

      await change({ shown: false });
      await poll(() => page.$('consensus-lab')).equal(null);
      await change({ shown: true });
      await page.waitForSelector('consensus-lab[ready]');
      await poll(async () => (await page.evaluate(look)).title).equal(FIG_8);
    });
  }
}

eachBrowser('a page downloads little until the lab is in view', async ({ open }) => {
  const hidden = { ...FIRST, shown: false };
  const page = await open(
    `/tests/package/hosts/built/react.html?${new URLSearchParams({ order: 'before', first: JSON.stringify(hidden) })}`,
  );
  await page.waitForFunction(() => customElements.get('consensus-lab') && window.change !== undefined);
  assertCost('the loader, `element.js`', await fetched(page, PACKAGE));
  assertCost('everything', kilobytes(readFileSync(new URL(`../../..${PACKAGE}consensus-lab.js`, import.meta.url))));
  await page.evaluate(() => /** @type {any} */ (window).change({ shown: true }));
  await page.waitForSelector('consensus-lab[ready]');
  assertCost('the loader, the lab', await fetched(page, PACKAGE));
});
