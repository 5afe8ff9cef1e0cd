// The home screen: real workers, the declared actions, and the ways to the rest of the page.

import assert from 'node:assert/strict';
import { allHomes } from '../../xtask/build/homes.mjs';
import { PAGE, assertAccessible, eachBrowser } from './harness.mjs';
import { TARGETS_MAX, chooseTab, clickTargets, offered, untilTable } from './home.mjs';
import { ask, early, pageOverflow, refuseWorkers, reload, startCourse, until, untilHead } from './lab.mjs';

const LAPTOP = { width: 1366, height: 768 };

const textOf = (page, selector) => page.$eval(selector, (part) => part.textContent);

/** Presses the first action by keyboard. On a busy machine the leader may be deposed just then, which refuses it. */
async function crash(page) {
  do {
    await page.evaluate(() => void window.toasts.splice(0));
    await page.focus(await offered(page, 0));
    await page.keyboard.press('Enter');
    await until(page, ({ lab }) => lab.realTime.hasActed || window.toasts.some(Boolean));
  } while (!(await ask(page, ({ lab }) => lab.realTime.hasActed)));
}

function setHidden(page, isHidden) {
  return page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, isHidden);
}

eachBrowser.main('the bare address runs Raft on workers, and one key crashes its leader', async ({ open, url }) => {
  const page = await open(PAGE, LAPTOP);
  assert.deepEqual(await ask(page, ({ lab }) => [lab.setup.protocol.key, lab.realTime.isRunning]), ['raft', true]);
  await crash(page);
  await untilTable(page, 'Recovered in');
  assert.match(await textOf(page, await offered(page, 1)), /^Restart [a-e]$/);
  const targets = await clickTargets(page);
  assert.ok(targets.length <= TARGETS_MAX, targets.join(' | '));

  await page.keyboard.press('ArrowLeft');
  await until(page, ({ paused, status }) => paused && status.frame < status.frames);
  await assertAccessible(page);
  await page.click(await offered(page, 1));
  await page.waitForSelector('#home-actions > :nth-child(2)[aria-disabled="true"]');
  assert.equal(await ask(page, ({ status }) => status.branches.length), 1, 'an action goes to the present');
  assert.equal(page.url(), url + PAGE);
  assert.equal(await page.evaluate(() => localStorage.getItem('consensus-lab.stored')), null);
});

eachBrowser('a tab and one action show each other system fail and recover', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHead(page);
  for (const { key } of allHomes().slice(1)) {
    await chooseTab(page, key);
    await crash(page);
    await untilTable(page, 'Recovered in');
  }
  assert.equal((await page.$$('consensus-lab')).length, 1, 'the earlier clusters are closed');
});

eachBrowser('the course, a story and the workbench are one click away, and Back returns', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  const goBack = async () => {
    await page.evaluate(() => history.back());
    await page.waitForSelector(':root[data-home] #lab[data-home][ready]');
  };
  await startCourse(page);
  assert.equal(await ask(page, ({ shownView }) => shownView.tab), 'state');
  await goBack();
  await page.click('#home-stories a');
  await page.waitForSelector(':root:not([data-home]) #lab[scenario][ready]');
  assert.equal(await ask(page, ({ shownView }) => shownView.tab), 'over-time');
  await goBack();
  await page.click('#home-tools');
  await until(page, ({ lab, shadowRoot }) => lab.realTime && shadowRoot.querySelector('.tool-tabs').checkVisibility());
  await reload(page);
  await page.waitForSelector(':root:not([data-home]) #lab[ready]');
  assert.equal(await ask(page, ({ lab }) => lab.setup.title), 'A Raft cluster');
});

eachBrowser('without workers the home screen is simulated, says so, and fits a phone', async ({ open }) => {
  const page = await open(`${PAGE}#home/watercraft`, { width: 360, height: 740, before: early(refuseWorkers) });
  await page.click(await offered(page, 0));
  await untilTable(page, 'Fault: crash');
  assert.match(await textOf(page, '#home-lead'), /simulated/);
  assert.match(await textOf(page, '#home-clock'), /^Simulated/);
  assert.ok(await page.$('#diagnostic[hidden]'));
  assert.equal(await pageOverflow(page), 0);
});

eachBrowser(
  'a cluster outlasts a hidden tab, and once stopped starts again unless it was changed',
  async ({ open }) => {
    const page = await open(`${PAGE}#home/watercraft`, LAPTOP);
    const stop = () => ask(page, ({ lab }) => (window.stopped = lab).realTime.stop());
    const untilReplaced = () => until(page, ({ lab }) => lab !== window.stopped && lab?.realTime.isRunning);
    await stop();
    await untilReplaced();
    await page.click(await offered(page, 0));
    await until(page, ({ lab }) => lab.frame().rows[1].cells[0].tone === 'leader');
    await setHidden(page, true);
    await until(page, ({ status }) => status.frame < status.frames);
    await setHidden(page, false);
    await until(page, ({ paused, status }) => !paused && status.frame === status.frames);
    await stop();
    await page.locator('#home-again').click();
    await untilReplaced();
  },
);
