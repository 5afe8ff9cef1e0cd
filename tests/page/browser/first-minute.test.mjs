// A newcomer's first minute: a table before any script runs, a story driven by one button, and no layout shifts.

import assert from 'node:assert/strict';
import { LESSON_ONE, RAFT_RUN, LIVE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, untilHead, press, runOn, textOf, textsOf, until, view } from '../../support/browser/lab.mjs';
import { slidesOf, untilCards } from '../../support/browser/slides.mjs';
import { cardsOf } from '../../../www/lab/run/lessons/address.js';
import { allLessons } from '../../../xtask/build/lessons.mjs';
import { poll } from '../../support/poll.mjs';

eachBrowser(
  'without scripts the first screen shows a sentence, a table and the stories',
  async ({ open }) => {
    const page = await open('/tests/data/pages/blank.html');
    const found = await page.evaluate(async (address) => {
      // A sandbox disables scripts; not every browser can disable them for a whole page.
      const frame = document.createElement('iframe');
      frame.setAttribute('sandbox', 'allow-same-origin');
      Object.assign(frame, { src: address, width: 1280, height: 900 });
      const loaded = new Promise((done) => frame.addEventListener('load', done));
      document.body.append(frame);
      await loaded;
      const inside = /** @type {Document} */ (frame.contentDocument);
      const seen = (/** @type {string} */ selector) =>
        [...inside.querySelectorAll(selector)]
          .filter((one) => one.checkVisibility())
          .map((one) => one.textContent ?? '');
      return {
        title: seen('h2')[0],
        stories: seen('#home-stories a').length,
        heads: seen('thead th'),
        nodes: seen('tbody th'),
        buttons: seen('main button, .waiting').length,
      };
    }, PAGE);
    assert.equal(found.title, 'Five nodes keep one log');
    assert.equal(found.stories, 4);
    assert.deepEqual(found.heads.slice(0, 2), ['Node', 'Role']);
    assert.deepEqual(found.nodes, ['A', 'B', 'C', 'D', 'E']);
    assert.equal(found.buttons, 0, 'a button without an effect is hidden');
  },
  { allowed: [/Blocked script execution/] },
);

eachBrowser.short(
  'one button drives the first lesson to its end, and Tools continues a card as free play',
  async ({ open }) => {
    const page = await open(LESSON_ONE);
    await untilCards(page, 1);
    await assertAccessible(page);
    const [{ cards }] = allLessons();
    for (const card of cardsOf({ cards }).slice(1)) {
      await press(page, '.slides .forward');
      await untilCards(page, Number(card.split('.')[1]), `/${card}`);
    }
    await poll(async () => (await slidesOf(page)).prompt.at(-1)).equal('Next lesson');
    await page.evaluate(() => location.assign('#raft/1-first-steps'));
    await untilCards(page, 1);
    await page.locator('#tools').click();
    // The cluster has no leader yet, so it plays on, and one can be crashed once it has been elected.
    await until(page, (element) => element.isFree && !element.paused);
    await runOn(page, 8000);
    await poll(() => textsOf(page, '.head-offers > [aria-disabled="false"]')).deepEqual([
      'Crash the leader',
      'Partition the network',
      'Write a value',
    ]);
  },
);

eachBrowser(
  'with reduced motion a card moves only when the reader asks',
  async ({ open }) => {
    const page = await open(`${LESSON_ONE}/2`, {
      before: (one) => one.emulateMediaFeatures([{ name: 'prefers-reduced-motion', value: 'reduce' }]),
    });
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment:not([data-cover]) .play-motion'));
    await poll(() => textsOf(page, '.motion')).deepEqual([]);
    await press(page, '.moment:not([data-cover]) .play-motion');
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.motion .cluster-node'));
  },
  { browsers: ['chromium'] },
); // only Chromium can emulate this

eachBrowser(
  'with reduced motion a live cluster starts with an elected leader',
  async ({ open }) => {
    const page = await open(LIVE, {
      before: (one) => one.emulateMediaFeatures([{ name: 'prefers-reduced-motion', value: 'reduce' }]),
    });
    await poll(() => textsOf(page, '.live-card .role')).satisfies((roles) => assert.ok(roles.includes('host')));
    const found = await ask(page, (element) => [element.lab?.frame().rows.length, element.paused]);
    assert.deepEqual(found, [5, true]);
    const text = await textOf(page, '.lab');
    assert.doesNotMatch(text, /step 0 of/);
  },
  { browsers: ['chromium'] },
); // only Chromium can emulate this

for (const size of [
  { width: 1440, height: 900 },
  { width: 1024, height: 768 },
  { width: 360, height: 740 },
]) {
  eachBrowser(
    `at ${size.width} px loading the script causes no layout shift`,
    async ({ open }) => {
      const page = await open(PAGE, {
        ...size,
        before: async (one) => {
          await one.evaluateOnNewDocument(() => {
            /** @type {number[]} */
            const shifts = [];
            Object.assign(window, { shifts });
            new PerformanceObserver((list) => {
              shifts.push(...list.getEntries().map((entry) => /** @type {any} */ (entry).value));
            }).observe({ type: 'layout-shift', buffered: true });
          });
        },
      });
      await until(page, (element) => element.shadowRoot?.querySelector('.moment table'));
      await page.waitForSelector('#share-more:not([disabled])');
      await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
      const moved = await page.evaluate(() =>
        /** @type {number[]} */ (/** @type {any} */ (window).shifts).reduce((sum, one) => sum + one, 0),
      );
      assert.ok(moved <= 0.05, `a layout shift of ${moved}`);
    },
    { browsers: ['chromium'] },
  ); // only Chromium measures it
}

eachBrowser(
  'nothing that is visible moves while the markup arrives in pieces',
  async ({ open }) => {
    const page = await open('/tests/data/pages/blank.html');
    const found = await page.evaluate(async (address) => {
      const [head, body] = (await (await fetch(address)).text()).split('<body>');
      const results = [];
      for (const width of [360, 1024, 1440]) {
        const frame = Object.assign(document.createElement('iframe'), { width, height: 740 });
        frame.setAttribute('sandbox', 'allow-same-origin');
        document.body.append(frame);
        const inside = frame.contentDocument;
        inside.write(`${head.replace('<head>', `<head><base href="${address}">`)}<body>`);
        while (!inside.querySelector('link[rel="stylesheet"]').sheet) await new Promise((done) => setTimeout(done, 10));
        const places = new Map();
        const moved = new Set();
        for (const piece of body.split(/(?=<)/)) {
          inside.write(piece);
          for (const one of inside.querySelectorAll('body *')) {
            if (!one.checkVisibility({ visibilityProperty: true })) continue;
            const { y } = one.getBoundingClientRect();
            if (Math.abs(y - (places.get(one) ?? y)) > 3) moved.add(one.classList[0] ?? one.localName);
            places.set(one, y);
          }
        }
        inside.close();
        results.push({ width, moved: [...moved], hasTable: places.has(inside.querySelector('.prerendered')) });
      }
      return results;
    }, PAGE);
    assert.deepEqual(
      found,
      [360, 1024, 1440].map((width) => ({ width, moved: [], hasTable: true })),
    );
  },
  { allowed: [/Blocked script execution/] },
);

eachBrowser('a slow core shows a notice, and on a phone the first card does not move', async ({ open, intercept }) => {
  let letCoreIn = () => {};
  const allowed = new Promise((resolve) => {
    letCoreIn = () => resolve(undefined);
  });
  intercept((pathname) => (pathname.endsWith('.wasm') ? allowed : undefined));
  const page = await open(PAGE, { width: 360, height: 740 });
  const topOf = (/** @type {string} */ part) => page.$eval(part, (card) => card.getBoundingClientRect().top);
  const before = await topOf('.prerendered-card');
  // Set the animation's clock manually: the loading message is driven by CSS alone.
  const said = await page.$eval('p.waiting', (line) =>
    [500, 1500, 8500].map((timeMs) => {
      for (const isHidden of [true, false]) {
        line.hidden = isHidden;
        line.getAnimations();
      }
      for (const animation of line.getAnimations({ subtree: true })) animation.currentTime = timeMs;
      const seen = [...line.children].filter((part) => part.checkVisibility({ visibilityProperty: true }));
      return seen.map((part) => part.textContent).join(' ');
    }),
  );
  assert.deepEqual(said, ['', 'Loading Raft …', 'Loading Raft … Still loading.']);
  letCoreIn();
  await page.waitForSelector('#lab[ready]');
  await drawn(page);
  const after = await topOf('#lab >>> .live-card');
  assert.ok(Math.abs(after - before) < 16, `from ${before} to ${after} px`);
});

eachBrowser('a notable step seeks to its frame, and a menu opens at its node', async ({ open }) => {
  const page = await open(RAFT_RUN, { width: 1440, height: 900 });
  await untilHead(page);
  await view(page, 'state');
  await ask(page, (element) => element.seek(20));
  await view(page, 'notable');
  await press(page, '.logs .go');
  await until(page, (element) => element.frame < 20);
  await view(page, 'state');
  await press(page, '.cluster-node:not(.moment *)');
  await until(page, ({ shadowRoot }) => {
    const [menu, table] = ['.menu:popover-open', '.state:not(.moment *)'].map((part) =>
      shadowRoot?.querySelector(part),
    );
    return menu && table && menu.getBoundingClientRect().left > table.getBoundingClientRect().right;
  });
});
