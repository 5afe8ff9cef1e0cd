// Links that cannot be opened, that differ, or that arrive while the page shows something else.

import assert from 'node:assert/strict';
import { readLink, writeLink } from '../../../www/lab/run/saved/link.js';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, choose, early, refuseWorkers, textOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

async function linkOfFigure8(page) {
  const url = await ask(page, async (element) => {
    await element.pause();
    await element.seek(60);
    return element.toURL();
  });
  return new URL(url).hash;
}

async function changed(fragment, lines) {
  const { kept } = await readLink(fragment);
  return writeLink({ ...kept, script: kept.script + lines });
}

const paste = (page, fragment) => page.evaluate((address) => void location.assign(address), fragment);

eachBrowser.short('an invalid link shows an error instead of a run, and keeps the URL', async ({ open }) => {
  const link = await linkOfFigure8(await open(`${PAGE}#raft/fig-8`));
  const cases = [
    [link.slice(0, 300), /incomplete/],
    [`${link.slice(0, 30)}AAAA${link.slice(34)}`, /damaged/],
    ['#v1.%%%', /damaged/],
    ['#v9.abc', /needs a newer version/],
    [await changed(link, 'at 1s dance s1\n'), /cannot be played here\. .*dance/],
  ];
  const page = await open(PAGE + cases[0][0]);
  for (const [fragment, words] of cases) {
    await page.evaluate(() => {
      window.before = document.querySelector('#lab');
    });
    if (fragment !== cases[0][0]) {
      await paste(page, fragment);
      await until(page, (element) => element !== window.before);
    }
    await poll(() => page.$eval('#lab >>> .trouble', (panel) => panel.textContent)).match(words);
    const state = await page.evaluate(() => ({
      address: location.hash,
      lab: document.querySelector('#lab').lab,
      standIn: document.querySelector('#lab').textContent.trim(),
    }));
    assert.deepEqual(state, { address: fragment, lab: null, standIn: '' });
  }
  await assertAccessible(page);
  await page.locator('#scenario').fill('fig-8');
  await page.locator('#scenarios [data-id="raft/fig-8"]').click();
  await until(page, (element) => element.lab?.setup.title.includes('Figure 8'));
});

eachBrowser('a link whose run differs opens, and says from which frame on', async ({ open }) => {
  const link = await linkOfFigure8(await open(`${PAGE}#raft/fig-8`));
  const page = await open(PAGE + (await changed(link, 'at frame 12 pause s4\n')));
  await poll(() => textOf(page, '.notice span')).match(
    /^This run differs from the linked one from step 12 on\. The script’s own tables are left out/,
  );
  await poll(() => ask(page, (element) => element.frame)).equal(60);
});

eachBrowser('a notice about workers does not hide that a linked run differs', async ({ open }) => {
  const link = await linkOfFigure8(await open(`${PAGE}#raft/fig-8`));
  const page = await open(PAGE + (await changed(link, 'at frame 12 pause s4\n')), { before: early(refuseWorkers) });
  await poll(() => textOf(page, '.notice span')).match(/^This run differs .* 12 on\. .* The nodes run in the page/);
});

eachBrowser('theme and size can be set after the first run has failed to open', async ({ open }) => {
  const page = await open(`${PAGE}#v9.abc`);
  await page.waitForSelector('#set-up:not([disabled])');
  await page.click('#set-up');
  await poll(() => page.$eval('#theme', (menu) => menu.checkVisibility())).ok('the Setup sheet is open');
  await page.select('#theme', 'dark');
  await page.select('#size', 'large');
  await poll(() => page.$('#lab[theme="dark"][large]')).ok();
});

eachBrowser('a link pasted into an open page opens, and Back returns to the run before', async ({ open }) => {
  const page = await open(`${PAGE}#raft/fig-8`);
  const link = await linkOfFigure8(page);
  await choose(page, 'watercraft/w-08-take-over');
  await until(page, (element) => element.lab?.setup.protocol.key === 'watercraft');
  await ask(page, async (element) => {
    await element.pause();
    window.before = element.lab;
  });
  await page.evaluate((address) => {
    const shown = location.href;
    location.assign(address);
    // Simulates the shown run updating the URL before the page handles the navigation.
    history.replaceState(history.state, '', shown);
  }, link);
  await until(page, (element) => element.lab?.setup.protocol.key === 'raft' && element.frame === 60);
  await page.evaluate(() => history.back());
  await until(page, (element) => element.lab === window.before);
  await paste(page, link.slice(0, 300));
  await until(page, (element) => element.shadowRoot.querySelector('.trouble'));
  await page.evaluate(() => history.back());
  await until(page, (element) => element.lab === window.before);
  await page.evaluate(() => history.forward());
  await until(page, (element) => element.shadowRoot.querySelector('.trouble') && !element.lab);
  await paste(page, '#itchain/story-first-block');
  await until(page, (element) => element.lab?.setup.protocol.key === 'itchain');
});
