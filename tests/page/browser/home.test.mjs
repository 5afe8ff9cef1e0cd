// The home screen: real workers, the declared actions, and the ways to the rest of the page.

import assert from 'node:assert/strict';
import { allHomes } from '../../../xtask/build/homes.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  TARGETS_MAX,
  action,
  chooseTab,
  clickTargets,
  offered,
  untilHealth,
  untilTable,
} from '../../support/browser/home.mjs';
import {
  ask,
  drawn,
  early,
  openTools,
  pageOverflow,
  press,
  refuseWorkers,
  resize,
  startCourse,
  textOf,
  textsOf,
  until,
  untilHead,
  untilInShadow,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const LAPTOP = { width: 1366, height: 768 };

const textInPage = (page, selector) => page.$eval(selector, (part) => part.textContent);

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
  poll(() => textsOf(page, '.live-card tr.crashed')).satisfies((rows) => assert.equal(rows.length, count));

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
  const restart = await offered(page, 1);
  await poll(() => textInPage(page, restart)).match(/^Restart [A-E]$/);
  const targets = await clickTargets(page);
  assert.ok(targets.length <= TARGETS_MAX, targets.join(' | '));

  await assertAccessible(page);
  await page.click(await offered(page, 1));
  await untilInShadow(page, `${action(1)}[aria-disabled="true"]`);
  const branches = await ask(page, ({ status }) => status.branches.length);
  assert.equal(branches, 1, 'an action goes to the present');
  assert.equal(page.url(), url + PAGE);
  const stored = await page.evaluate(() => localStorage.getItem('consensus-lab.stored'));
  assert.equal(stored, null);
});

eachBrowser.both('every node can be crashed, the page says why, and its main button leads out', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await clickAtOnce(page, 0, 3);
  await untilCrashed(page, 3);
  await poll(() => textOf(page, '.live-card[data-health="unavailable"]')).match(/Unavailable for .*majority is 3/);
  await clickAtOnce(page, 0, 2);
  await untilCrashed(page, 5);
  for (const crashed of [4, 3, 2]) {
    await press(page, '.head-offers > :nth-child(2).primary');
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
  const heads = () => textsOf(page, '.live-card thead th > :first-child');
  await poll(heads).deepEqual(['Node', 'Role', 'Term', 'Voted for', 'Log']);
  await poll(() => boxOf(page, '.live-card')).satisfies(({ right }) =>
    assert.ok(right > LAPTOP.width - 50, 'it fills the free width'),
  );
  await clickAtOnce(page, 0, 5);
  await untilCrashed(page, 5);
  await drawn(page);
  const place = await boxOf(page, '.live-card');
  const firstInView = () =>
    ask(page, ({ shadowRoot }) => Number(shadowRoot.querySelector('.timeline-pin.in-view')?.dataset.number));
  // The strip follows new tables until the press, so its place is read at that moment.
  await ask(page, ({ shadowRoot }) => {
    const { scrollLeft } = shadowRoot.querySelector('.strip-view');
    window.first = Math.round(scrollLeft / shadowRoot.querySelector('.strip-ruler').offsetWidth) + 1;
    shadowRoot.querySelector('.back').click();
  });
  const first = await page.evaluate(() => window.first);
  await poll(firstInView).equal(first - 1);
  await drawn(page);
  const { left } = await boxOf(page, '.live-card');
  assert.ok(Math.abs(left - place.left) < 2, `the live card has moved from ${place.left} to ${left} px`);

  await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.live-card .cluster-node').focus());
  await page.keyboard.press('Enter');
  await until(page, ({ shadowRoot }) => shadowRoot.activeElement?.matches('.offer'));
  await poll(() => textsOf(page, '.offers > .offer > :first-child')).deepEqual(['Restart']);
  await page.keyboard.press('Enter');
  await untilCrashed(page, 4);
  await poll(firstInView).satisfies((now) => assert.ok(now > first));
  // Without a step, the timer of the only node drains.
  const readings = new Map();
  await poll(async () => {
    const [frame, timeLeft] = await ask(page, ({ frame, shadowRoot }) => [
      frame,
      [...shadowRoot.querySelectorAll('.live-card .node-ring')].map(({ outerHTML }) => outerHTML).join(),
    ]);
    readings.set(frame, (readings.get(frame) ?? new Set()).add(timeLeft));
    return readings.get(frame);
  }).satisfies((ofFrame) => assert.ok(ofFrame.size > 2));
});

eachBrowser('the live card says what has become of a write, in a line that does not move', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  const line = '.live-card .request-line';
  await poll(() => textOf(page, `${line} .request-list`)).equal('no request yet');
  const { height } = await boxOf(page, line);
  await page.click(await offered(page, 3));
  await poll(() => textOf(page, `${line} .request-list`)).equal('x=1 ✓ stored');
  await poll(() => textOf(page, `${line} .visually-hidden`)).match(/^“write x=1” at \w: stored\.$/);
  await poll(() => textsOf(page, '.strip-track .request-item.is-changed')).satisfies((texts) =>
    assert.equal(texts.at(-1), 'x=1 ✓ stored'),
  );
  const after = await boxOf(page, line);
  assert.equal(after.height, height);
});

eachBrowser('all tables have the same columns and places, and the first marks nothing', async ({ open }) => {
  const page = await open(`${PAGE}#home/pocket`, LAPTOP);
  const seen = [];
  const look = async () => {
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.strip-track:not(:has([aria-busy])) td'));
    await drawn(page);
    const cards = await ask(page, ({ shadowRoot }) =>
      [...shadowRoot.querySelectorAll('.strip-track thead')].map((head) => {
        const nodes = [...head.closest('.moment').querySelectorAll('.cluster-nodes > li')];
        const lent = Number.parseFloat(getComputedStyle(head).getPropertyValue('--lent') || '0');
        const table = [head.textContent, head.getBoundingClientRect().top + lent].join();
        return { lent, table, ring: nodes.map(({ style }) => style.translate).join() };
      }),
    );
    seen.push(...cards);
  };
  await untilTable(page, 'hello');
  await look();
  for (const [index, heading] of [
    [3, 'Fault: corrupt chunk'],
    [2, 'Fault: partition'],
  ]) {
    await page.click(await offered(page, index));
    await untilTable(page, heading);
    await look();
  }
  assert.ok(seen.length > 0);
  // If a handshake is drawn, its row is taller, and all pictures lend it their room from then on.
  for (const { lent, table, ring } of seen) {
    assert.equal(table, seen[0].table);
    assert.equal(ring, seen.find((other) => other.lent === lent).ring);
  }
  await until(page, ({ shadowRoot }) => {
    shadowRoot.querySelector('.back').click();
    return shadowRoot.querySelector('[aria-label="Table 1"] td');
  });
  const marked = await textsOf(page, '[aria-label="Table 1"] .changed');
  assert.deepEqual(marked, []);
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
        const rings = element.shadowRoot.querySelectorAll('.live-card .node-ring');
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
  await drawn(page);
  const afterElection = await overflow();
  assert.equal(afterElection, 0, 'an election behind a partition');
  await page.click(await offered(page, 0));
  await untilTable(page, 'No write can commit');
  await drawn(page);
  const afterFault = await overflow();
  assert.equal(afterFault, 0, 'a fault, its reason and the advice');
});

// Only some runs have a split vote, whose heading and text each take one more line.
eachBrowser('a caption that is longer than usual takes its room from the pictures', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await drawn(page);
  const pictureHeight = () => ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment-picture').offsetHeight);
  const before = await pictureHeight();
  await ask(page, ({ shadowRoot }) => {
    const { style } = shadowRoot.querySelector('.strip-track .moment:not([aria-busy]) > .caption');
    style.minHeight = '10.5em';
    shadowRoot.querySelector('.strip-track .moment:not([aria-busy]) > .caption p').append(' …');
  });
  await poll(pictureHeight).satisfies((height) => assert.ok(height < before, `${height} px, as before`));
  await poll(() => page.evaluate(() => document.documentElement.scrollHeight - innerHeight)).equal(0);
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
    await drawn(page);
    const tall = await layout();
    assert.equal(tall.scrolls, false);
    await resize(page, { width: 1280, height: 500 });
    const short = await poll(layout).satisfies(({ scrolls }) => assert.ok(scrolls));
    assert.equal(short.right, tall.right);
  },
  // Only Firefox's scrollbars take room in a headless window.
  { browsers: ['firefox'] },
);

eachBrowser('the course and a story are one click away, and Back returns', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  const goBack = async () => {
    await page.evaluate(() => history.back());
    await page.waitForSelector(':root[data-home] #lab[data-home][ready]');
  };
  await startCourse(page);
  await poll(() => textOf(page, '.slides .title')).equal('First steps');
  await goBack();
  await page.locator('#home-stories a').click();
  await page.waitForSelector('#lab[data-story][ready]');
  await poll(() => ask(page, ({ shownView }) => shownView.tab)).equal('over-time');
  await goBack();
  await openTools(page);
  await poll(() => ask(page, ({ lab, shownView }) => [lab.realTime.isRunning, shownView.tab])).deepEqual([
    true,
    'over-time',
  ]);
});

eachBrowser('without workers the home screen is simulated, says so, and fits a phone', async ({ open }) => {
  const page = await open(`${PAGE}#home/watercraft`, { width: 360, height: 740, before: early(refuseWorkers) });
  await untilHealth(page, 'working');
  await page.click(await offered(page, 0));
  // A phone draws only the last table, so that of the crash may be gone before it is looked for.
  await untilTable(page, 'Recovered in');
  await poll(() => textInPage(page, '#home-lead')).match(/simulated/);
  await poll(() => boxOf(page, '.back')).satisfies(({ bottom }) =>
    assert.ok(bottom < 740, 'Back is on the first screen'),
  );
  await poll(() => boxOf(page, '.live-card')).satisfies(({ left, right }) =>
    assert.ok(left >= 0 && right <= 360, 'the live card is the one in view'),
  );
  const diagnostic = await page.$eval('#diagnostic', ({ hidden, textContent }) => (hidden ? null : textContent));
  assert.equal(diagnostic, null);
  const overflow = await pageOverflow(page);
  assert.equal(overflow, 0);
  // Back leads to the table of the crash.
  await until(page, ({ shadowRoot }) => {
    const track = shadowRoot.querySelector('.strip-track');
    if (track.textContent.includes('Fault: crash')) return true;
    if (!track.querySelector('[aria-busy="true"]')) shadowRoot.querySelector('.back').click();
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
