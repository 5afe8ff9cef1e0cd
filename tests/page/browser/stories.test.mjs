// The library's stories, the talk, and adding a node.
//
// Needs: page, raft, watercraft, checker

import assert from 'node:assert/strict';
import { allTours } from '../../../xtask/build/tours.mjs';
import { sampled } from '../../../xtask/test/tier.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, choose, openTools, press, textOf, until, untilHead } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const click = (page, text) => page.locator(`main a::-p-text(${text})`).click();

eachBrowser('a story from the library is broken, repaired, and followed by the next', async ({ open }) => {
  const page = await open();
  await untilHead(page);
  await page.locator('#scenario').click();
  await page.waitForSelector('#scenarios:not([aria-busy])');
  await page.locator('[data-shown="stories"] [data-id="raft/story-election"]').click();
  await click(page, 'Break it');
  await until(page, ({ frame, lab }) =>
    lab?.writtenTables().some((table) => table.frame === frame && table.headline.startsWith('The mistake')),
  );
  await assertAccessible(page);
  await click(page, 'Repair it');
  await until(page, ({ outcome }) => outcome?.status === 'holds');
  await click(page, 'Next story');
  await until(page, ({ lab }) => lab?.setup.title === 'A write reaches every log');
});

eachBrowser('one key leads through the talk, and no slide lists the rules', async ({ open }) => {
  const { id, chapters } = allTours().find(({ level }) => level === 'talk');
  const page = await open();
  await choose(page, `tour ${id}`);
  await page.locator('#lab[ready] > .guide ::-p-text(Present)').click();
  await page.waitForSelector('#lab[data-present]');
  for (const title of sampled(chapters, (_, at) => at < 3).flatMap(({ title, result }) => [title, result])) {
    await poll(() =>
      page.$eval('#lab > .guide:has(.guide-go[aria-disabled="false"]) .guide-title', (one) => one.textContent),
    ).equal(title);
    const rules = await textOf(page, '.rules-named');
    assert.doesNotMatch(rules, /·/);
    await page.keyboard.press('ArrowRight');
  }
  await page.waitForSelector('#lab[ready] .guide-back', { visible: true });
  await page.locator('#stop-presenting').click();
  await page.waitForSelector('#logo', { visible: true });
});

eachBrowser('the first tab of the tools adds a node', async ({ open }) => {
  const page = await open(`${PAGE}#watercraft/story-group`);
  await until(page, ({ lab }) => lab);
  await openTools(page);
  await ask(page, async (element) => {
    await element.pause();
    await element.seek((await element.lab.finish()).frames);
  });
  await press(page, '.panel-spawn summary');
  await press(page, '.panel-spawn button');
  await until(page, ({ script }) => script.includes('spawn Zoë through a'));
});
