// The home screen: real workers, the declared actions, and the ways to the rest of the page.

import assert from 'node:assert/strict';
import { allHomes } from '../../../xtask/build/homes.mjs';
import { eventually } from '../../support/real-time.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { TARGETS_MAX, chooseTab, clickTargets, offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import {
  ask,
  drawn,
  early,
  pageOverflow,
  refuseWorkers,
  reload,
  resize,
  startCourse,
  textsOf,
  until,
  untilHead,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const LAPTOP = { width: 1366, height: 768 };

const textOf = (page, selector) => page.$eval(selector, (part) => part.textContent);

/** Presses the first action by keyboard, once the cluster works. */
async function crash(page) {
  await untilHealth(page, 'working');
  await page.focus(await offered(page, 0));
  await page.keyboard.press('Enter');
  await until(page, ({ lab }) => lab.realTime.hasActed);
}

/** Clicks an action several times within one task. */
async function clickAtOnce(page, index, times) {
  await page.$eval(
    await offered(page, index),
    (button, count) => {
      for (let click = 0; click < count; click += 1) button.click();
    },
    times,
  );
}

const untilCrashed = (page, count) =>
  eventually(async () => (await textsOf(page, '.live-card tr.crashed')).length === count);

const boxOf = (page, selector) =>
  ask(page, ({ shadowRoot }, part) => shadowRoot.querySelector(part).getBoundingClientRect().toJSON(), selector);

function setHidden(page, isHidden) {
  return page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, isHidden);
}

eachBrowser.main('the bare address runs Raft on workers, and one key crashes its leader', async ({ open, url }) => {
  const page = await open(PAGE, LAPTOP);
  await poll(() => ask(page, ({ lab }) => [lab.setup.protocol.key, lab.realTime.isRunning])).deepEqual(['raft', true]);
  await crash(page);
  await untilTable(page, 'Recovered in');
  await poll(async () => await textOf(page, await offered(page, 1))).match(/^Restart [a-e]$/);
  const targets = await clickTargets(page);
  assert.ok(targets.length <= TARGETS_MAX, targets.join(' | '));

  await assertAccessible(page);
  await page.click(await offered(page, 1));
  await page.waitForSelector('#home-actions > :nth-child(2)[aria-disabled="true"]');
  await poll(() => ask(page, ({ status }) => status.branches.length)).equal(1, 'an action goes to the present');
  assert.equal(page.url(), url + PAGE);
  await poll(() => page.evaluate(() => localStorage.getItem('consensus-lab.stored'))).equal(null);
});

eachBrowser.both('every node can be crashed, the page says why, and its main button leads out', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await clickAtOnce(page, 0, 3);
  await untilCrashed(page, 3);
  await poll(() => untilHealth(page, 'unavailable')).match(/Unavailable for .*majority is 3/);
  await clickAtOnce(page, 0, 2);
  await untilCrashed(page, 5);
  for (const crashed of [4, 3, 2]) {
    await page.locator('#home-actions > :nth-child(2).is-main').click();
    await untilCrashed(page, crashed);
  }
  await untilHealth(page, 'working');
  await untilTable(page, 'Recovered in');
  await page.click('#home-again');
  await until(page, ({ lab }) => lab?.realTime.hasActed === false);
});

eachBrowser('the live card moves, stays in view while one goes back, and has the menus', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.live-card .dart'));
  const heads = await textsOf(page, '.live-card thead th > :first-child');
  assert.deepEqual(heads, ['Node', 'Role', 'Term', 'Voted for', 'Votes', 'Timeout', 'Log']);
  await poll(async () => (await boxOf(page, '.live-card')).right > LAPTOP.width - 50).ok('it fills the free width');
  await clickAtOnce(page, 0, 5);
  await untilCrashed(page, 5);
  const place = await boxOf(page, '.live-card');
  const firstInView = async () => Number(/\d+/.exec(await textsOf(page, '.table-range')));
  const first = await firstInView();
  await page.keyboard.press('ArrowLeft');
  await eventually(async () => (await firstInView()) === first - 1);
  await poll(async () => Math.abs((await boxOf(page, '.live-card')).left - place.left) < 2).ok();

  await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.live-card .cluster-node').focus());
  await page.keyboard.press('Enter');
  await until(page, ({ shadowRoot }) => shadowRoot.activeElement?.matches('.offer'));
  await poll(() => textsOf(page, '.offers > .offer > :first-child')).deepEqual(['Restart']);
  await page.keyboard.press('Enter');
  await untilCrashed(page, 4);
  await eventually(async () => (await firstInView()) > first);
  // Without a step, the timer of the only node drains.
  const readings = new Map();
  await eventually(async () => {
    const [frame, left] = await ask(page, ({ frame, shadowRoot }) => [
      frame,
      shadowRoot.querySelector('.live-card .timer-left').textContent,
    ]);
    readings.set(frame, (readings.get(frame) ?? new Set()).add(left));
    return readings.get(frame).size > 2;
  });
});

eachBrowser('all tables have the same columns and places, and the first marks nothing', async ({ open }) => {
  const page = await open(`${PAGE}#home/pocket`, LAPTOP);
  const looks = new Set();
  const look = async () => {
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.strip-track:not(:has([aria-busy])) td'));
    await drawn(page);
    const cards = await ask(page, ({ shadowRoot }) =>
      [...shadowRoot.querySelectorAll('.strip-track thead')].map((head) => {
        const nodes = [...head.closest('.moment').querySelectorAll('.cluster-nodes > li')];
        return [head.textContent, head.getBoundingClientRect().top, nodes.map(({ style }) => style.translate)].join();
      }),
    );
    for (const card of cards) looks.add(card);
  };
  await untilTable(page, 'a#1');
  await look();
  for (const [index, heading] of [
    [3, 'Fault: corrupt chunk'],
    [2, 'Fault: partition'],
  ]) {
    await page.click(await offered(page, index));
    await untilTable(page, heading);
    await look();
  }
  assert.equal(looks.size, 1, [...looks].join('\n'));
  await until(page, ({ shadowRoot }) => {
    shadowRoot.querySelector('.table-back').click();
    return shadowRoot.querySelector('[aria-label="Table 1"] td');
  });
  await poll(() => textsOf(page, '[aria-label="Table 1"] .changed')).deepEqual([]);
});

eachBrowser(
  'with reduced motion, the live card changes only at a step',
  async ({ open }) => {
    const before = (page) => page.emulateMediaFeatures([{ name: 'prefers-reduced-motion', value: 'reduce' }]);
    const page = await open(PAGE, { ...LAPTOP, before });
    await untilHealth(page, 'working');
    const [frames, looks] = await ask(page, async (element) => {
      const [frames, looks] = [new Set([element.frame]), new Set()];
      element.addEventListener('lab-framechange', ({ detail }) => frames.add(detail.frame));
      while (frames.size < 10) {
        await new Promise(requestAnimationFrame);
        const rings = element.shadowRoot.querySelectorAll('.live-card :is(.node-ring, .timeout)');
        looks.add([...rings].map(({ innerHTML }) => innerHTML).join());
      }
      return [frames.size, looks.size];
    });
    assert.ok(looks > 1 && looks <= frames + 1, `${looks} looks in ${frames} frames`);
  },
  // Puppeteer cannot set this preference in Firefox.
  { browsers: ['chromium'] },
);

eachBrowser('the longest captions fit on a laptop without scrolling', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  const overflow = () => page.evaluate(() => document.documentElement.scrollHeight - innerHeight);
  await untilHealth(page, 'working');
  await page.click(await offered(page, 2));
  await untilTable(page, 'Recovered in');
  await poll(() => overflow()).equal(0, 'an election behind a partition');
  await page.click(await offered(page, 0));
  await untilTable(page, 'No leader can be elected');
  await poll(() => overflow()).equal(0, 'a fault, its reason and the advice');
});

eachBrowser('a tab and one action show each other system fail and recover', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHead(page);
  for (const { key } of allHomes().slice(1)) {
    await chooseTab(page, key);
    await crash(page);
    await untilTable(page, 'Recovered in');
  }
  await poll(async () => (await page.$$('consensus-lab')).length).equal(3, 'only the untouched cluster is closed');
});

eachBrowser(
  'the buttons stay in place when the home screen begins to scroll',
  async ({ open }) => {
    const page = await open(PAGE, { width: 1280, height: 1400 });
    await untilHealth(page, 'working');
    const layout = () =>
      page.$eval('#home-again', (button) => ({
        scrolls: document.documentElement.scrollHeight > innerHeight,
        right: button.getBoundingClientRect().right,
      }));
    const tall = await layout();
    assert.equal(tall.scrolls, false);
    await resize(page, { width: 1280, height: 500 });
    await poll(() => layout()).deepEqual({ scrolls: true, right: tall.right });
  },
  // Only Firefox's scrollbars take room in a headless window.
  { browsers: ['firefox'] },
);

eachBrowser('the course, a story and the workbench are one click away, and Back returns', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  const goBack = async () => {
    await page.evaluate(() => history.back());
    await page.waitForSelector(':root[data-home] #lab[data-home][ready]');
  };
  await startCourse(page);
  await poll(() => ask(page, ({ shownView }) => shownView.tab)).equal('state');
  await goBack();
  await page.click('#home-stories a');
  await page.waitForSelector('#lab[data-story][ready]');
  await poll(() => ask(page, ({ shownView }) => shownView.tab)).equal('over-time');
  await goBack();
  await page.click('#all-tools');
  await until(page, ({ lab, shadowRoot }) => lab.realTime && shadowRoot.querySelector('.tool-tabs').checkVisibility());
  await reload(page);
  await page.waitForSelector(':root:not([data-home]) #lab[ready]');
  await poll(() => ask(page, ({ lab }) => lab.setup.title)).equal('A Raft cluster');
});

eachBrowser('without workers the home screen is simulated, says so, and fits a phone', async ({ open }) => {
  const page = await open(`${PAGE}#home/watercraft`, { width: 360, height: 740, before: early(refuseWorkers) });
  await untilHealth(page, 'working');
  await page.click(await offered(page, 0));
  // A phone draws only the last table, so that of the crash may be gone before it is looked for.
  await untilTable(page, 'Recovered in');
  await poll(() => textOf(page, '#home-lead')).match(/simulated/);
  await poll(async () => (await boxOf(page, '.table-back')).bottom < 740).ok('Back is on the first screen');
  const { left, right } = await boxOf(page, '.live-card');
  assert.ok(left >= 0 && right <= 360, 'the live card is the one in view');
  await poll(() => page.$('#diagnostic[hidden]')).ok();
  await poll(() => pageOverflow(page)).equal(0);
  // Back leads to the table of the crash.
  await until(page, ({ shadowRoot }) => {
    const track = shadowRoot.querySelector('.strip-track');
    if (track.textContent.includes('Fault: crash')) return true;
    if (!track.querySelector('[aria-busy="true"]')) shadowRoot.querySelector('.table-back').click();
    return false;
  });
});

eachBrowser(
  'a cluster outlasts a hidden tab, and once stopped starts again unless it was changed',
  async ({ open }) => {
    const page = await open(`${PAGE}#home/watercraft`, LAPTOP);
    const stop = () => ask(page, ({ lab }) => (window.stopped = lab).realTime.stop());
    const untilReplaced = () => until(page, ({ lab }) => lab !== window.stopped && lab?.realTime.isRunning);
    await stop();
    await untilReplaced();
    await crash(page);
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
