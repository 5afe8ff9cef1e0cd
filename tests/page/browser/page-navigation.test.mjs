// Moving between the runs of the lab page: by address, from the list, through a lesson and out of it.

import assert from 'node:assert/strict';
import { LESSON_ONE, PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, choose, reload, until, untilHead } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const diagnostic = (page) => page.$eval('#diagnostic:not([hidden])', (line) => line.textContent);

eachBrowser.short('an address opens a scenario of any protocol, and an unknown name is reported', async ({ open }) => {
  const page = await open(`${PAGE}#2pc/r-never-alone`);
  await poll(() => ask(page, ({ lab }) => lab.setup.protocol.key)).equal('2pc');
  await untilHead(page);
  await page.evaluate(() => location.assign('#r-vote-once'));
  await poll(() => diagnostic(page)).equal('There is no scenario “r-vote-once”. Did you mean “raft/r-vote-once”?');
  const protocol = await ask(page, ({ lab }) => lab.setup.protocol.key);
  assert.equal(protocol, '2pc');
  const fresh = await open(`${PAGE}#r-vote-once`);
  await poll(() => diagnostic(fresh)).match(/^There is no scenario “r-vote-once”/);
});

eachBrowser(
  'exploring drops the lesson’s script, survives a reload, and Back returns to the lesson',
  async ({ open }) => {
    const page = await open(LESSON_ONE);
    await untilHead(page);
    const moment = (element) => [element.frame, element.lab.frame().fingerprint];
    await ask(page, (element) => element.step(4));
    await until(page, ({ lab, frame }) => frame === lab.writtenTables()[4].frame);
    const before = await ask(page, moment);
    const assertFree = async () => {
      await until(page, (element) => element.isFree && !element.hasAttribute('data-lesson'));
      const now = await ask(page, moment);
      assert.deepEqual(now, before);
      const script = await ask(page, (element) => element.script);
      assert.doesNotMatch(script, /crash|expect/);
    };
    await page.click('#tools');
    await assertFree();
    await page.evaluate(() => history.back());
    await page.waitForSelector('#lab[data-lesson]');
    await page.evaluate(() => history.forward());
    await assertFree();
    await reload(page);
    await untilHead(page);
    await assertFree();
  },
);

eachBrowser('keys reach a run that was just picked, and Home leads to the first slide', async ({ open }) => {
  const page = await open();
  await choose(page, 'raft/r-no-op');
  await until(page, (element) => element.lab?.setup.endMs && element.shadowRoot.querySelector('.moment[aria-current]'));
  await page.keyboard.press(' ');
  await until(page, (element) => !element.paused);
  await page.keyboard.press(' ');
  await until(page, (element) => element.paused);
  await ask(page, (element) => element.seek('90%'));
  await page.keyboard.press('p');
  await page.waitForSelector('#lab[data-present][data-card]:not([data-card="1"])');
  await page.keyboard.press('Home');
  await page.waitForSelector('#lab[data-card="1"]');
});

eachBrowser('a click in the library counts, although the lessons arrive while it is held', async (scene) => {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  scene.intercept((file) => (file === '/pkg/lessons.json' ? released : undefined));
  const page = await scene.open();
  await untilHead(page);
  await page.locator('#scenario').click();
  const option = '#scenarios[aria-busy] [data-id="raft/story-failover"]';
  await page.locator(option).hover();
  await page.mouse.down();
  release();
  await page.waitForSelector('#scenarios:not([aria-busy])');
  await page.mouse.up();
  await poll(() => page.evaluate(() => location.hash)).equal('#raft/story-failover');
});
