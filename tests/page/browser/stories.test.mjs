// The library's stories, and adding a node.

import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, openTools, press, until, untilHead } from '../../support/browser/lab.mjs';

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
