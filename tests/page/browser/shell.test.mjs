// What all screens of the page share: the header, the addresses, and the visitor's run behind them.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { chooseTab, clickTargets, offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import { ask, early, openTools, reload, until, untilHead } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const STORY = '#raft/story-failover';
const untilStory = (page) => page.waitForSelector('#lab[data-story][ready]');
const goBack = (page) => page.evaluate(() => history.back());

eachBrowser.both('a changed cluster survives a story, a tab, the tools and a reload', async ({ open }) => {
  const page = await open(`${PAGE}#home/watercraft`);
  await untilHealth(page, 'working');
  await page.click(await offered(page, 0));
  await untilTable(page, 'Fault: crash');
  await ask(page, ({ lab }) => void (window.mine = lab));
  const untilBack = async () => {
    await until(page, ({ lab, paused, dataset }) => lab === window.mine && 'home' in dataset && !paused);
    const isRunning = await ask(page, ({ lab }) => lab.realTime.isRunning);
    assert.ok(isRunning);
  };
  await page.locator('#home-stories a').click();
  await untilStory(page);
  await page.locator('#logo').click();
  await untilBack();
  await openTools(page);
  await untilBack();
  await chooseTab(page, 'raft');
  await goBack(page);
  await untilBack();

  await chooseTab(page, 'raft');
  await reload(page);
  await untilHead(page);
  await chooseTab(page, 'watercraft');
  await until(page, ({ lab }) => lab?.frame().rows[0].status === 'crashed');
  await page.waitForSelector('#home-lead::-p-text(continues in the simulator)');
  await untilHealth(page, 'working');
  await page.click(await offered(page, 1));
  await until(page, ({ lab }) => lab.frame().rows[0].status === 'running');
  await reload(page);
  await poll(() => ask(page, ({ script }) => script)).match(/restart A/);
  await page.locator('#home-again').click();
  await until(page, ({ lab }) => lab?.realTime);
  await reload(page);
  await poll(() => ask(page, ({ lab }) => lab.realTime.isRunning)).ok('the kept cluster is forgotten');
});

eachBrowser('a damaged kept cluster is reported, and a new one starts', async ({ open }) => {
  const page = await open(PAGE, { before: early(() => sessionStorage.setItem('consensus-lab.home.raft', 'x')) });
  await page.waitForSelector('#warning-words::-p-text(cannot be continued)');
  await poll(() => ask(page, ({ lab }) => lab.realTime.isRunning)).ok();
});

eachBrowser('a story opens the same from a click and from outside, and takes home’s actions', async ({ open }) => {
  const look = async (page) => {
    await untilStory(page);
    await page.waitForSelector('#story-next', { visible: true });
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment[aria-current] table'));
    return ask(page, ({ frame, paused, shownView, lab }) => [frame, paused, shownView, lab.setup.seed, location.hash]);
  };
  const page = await open(PAGE);
  await untilHead(page);
  await page.locator(`[href="${STORY}"]`).click();
  const first = await look(page);
  const fromOutside = await look(await open(PAGE + STORY));
  assert.deepEqual(fromOutside, first);
  assert.equal(first.at(-1), STORY);
  await page.bringToFront();
  await page.click(await offered(page, 2));
  await untilTable(page, 'Fault: partition');
  await reload(page);
  await untilStory(page);
  await poll(() => ask(page, ({ script }) => script)).match(/partition/);
  await page.locator('#story-other::-p-text(Start again)').click();
  await until(page, ({ lab, hasActions }) => lab && !hasActions);
  const again = await look(page);
  assert.deepEqual(again, first);
  const broken = await open(`${PAGE}${STORY}/broken`);
  await poll(() => ask(broken, ({ outcome }) => outcome.status)).equal('broken');
});

eachBrowser('a story whose last step is at the very end of its run shows its failure', async ({ open }) => {
  const page = await open(`${PAGE}#watercraft/story-member-leaves/broken`, { width: 1920 });
  await untilTable(page, 'Goes wrong');
});

eachBrowser('every screen has the same header, and one control that goes back', async ({ open }) => {
  const page = await open(PAGE);
  for (const address of [
    '#home',
    STORY,
    '#raft/1-first-steps/2',
    '#raft/1-two-leaders',
    '#raft/10-the-talk/2',
    '#live',
  ]) {
    await untilHead(page);
    await page.evaluate((hash) => {
      window.before = hash !== '#home' && document.querySelector('#lab');
      location.assign(hash);
    }, address);
    await until(page, (element) => element !== window.before && element.lab && !document.querySelector('[inert]'));
    if (address === '#live') {
      await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment'));
    }
    const header = ['Consensus Lab', 'Raft', 'WaterCraft', 'it-chain', 'Sockets', ''];
    await poll(() => clickTargets(page)).satisfies((names) => {
      assert.deepEqual(names.slice(0, header.length), header, address);
      for (const name of ['Handbook', 'Share', 'Tools']) assert.ok(names.includes(name), `${address}: ${name}`);
      assert.equal(names.filter((name) => name === 'Back').length, 1, address);
    });
  }
});
