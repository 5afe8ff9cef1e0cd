// A newcomer's first minute: a table before any script runs, a story driven by one button, and no layout shifts.
//
// Needs: page, raft, watercraft, step-raft

import assert from 'node:assert/strict';
import { LESSON_ONE, LIVE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, explore, press, runOn, textOf, textsOf, until, view } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** The guide's text and buttons. @param {Page} page */
async function guide(page) {
  return page.$eval('[slot="guide"]', (slot) => ({
    text: slot.querySelector('.guide-text')?.textContent ?? '',
    buttons: [...slot.querySelectorAll('.guide-buttons button')]
      .filter((button) => button.checkVisibility())
      .map((button) => button.textContent ?? ''),
  }));
}

/**
 * Presses the guide's button, which must have this name, and waits until it has played.
 * @param {Page} page
 * @param {string} name
 */
async function follow(page, name) {
  await page.waitForFunction(
    (wanted) => {
      const button = document.querySelector('#lab > [slot="guide"] .guide-go');
      return button?.textContent === wanted && button.getAttribute('aria-disabled') === 'false';
    },
    {},
    name,
  );
  const { text } = await guide(page);
  await page.locator('#lab > [slot="guide"] .guide-go').click();
  await page.waitForFunction(
    (before) =>
      document.querySelector('[slot="guide"] .guide-text')?.textContent !== before &&
      !document.querySelector('[slot="guide"] [data-playing]'),
    {},
    text,
  );
}

/** The shown row of a node. @param {Page} page @param {string} name */
function row(page, name) {
  return ask(
    page,
    (element, wanted) =>
      element.lab
        ?.frame()
        .rows.find((one) => one.name === wanted)
        ?.cells.map((cell) => cell.text) ?? [],
    name,
  );
}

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

eachBrowser.short('one button drives the story: an election, a write, a crash and a branch', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await until(page, (element) => element.paused && element.lab);
  await poll(async () => (await guide(page)).buttons).deepEqual(['Watch an election']);
  await assertAccessible(page);
  await follow(page, 'Watch an election');
  await poll(async () => (await row(page, 'Michel')).join()).match(/candidate/);
  await poll(async () => (await textsOf(page, '.marks .tick')).includes('Michel crashes')).ok(
    'the timeline shows what is to come',
  );
  const marks = await textOf(page, '.marks');
  assert.doesNotMatch(marks, /Inès/, 'but not the answer to the question');
  await follow(page, 'Finish the election');
  await follow(page, 'Send a write');
  await poll(async () => (await row(page, 'Michel')).join()).match(/leader.*x=1/);
  await page.locator('#lab .guide-back').click();
  await follow(page, 'Send a write');
  await follow(page, 'Crash the leader');
  await follow(page, 'Just show me');
  await poll(async () => (await row(page, 'Inès')).join()).match(/leader.*x=1/);
  await follow(page, 'Restart Michel');
  await poll(async () => (await row(page, 'Michel')).join()).match(/follower.*x=2/);
  await follow(page, 'What if two crash?');
  await until(page, ({ shadowRoot }) => {
    const pane = shadowRoot?.querySelector('.pane-over-time');
    return pane?.checkVisibility() && pane.textContent.includes('Inès becomes leader');
  });
  await poll(() => ask(page, (element) => element.status?.branches.length)).equal(2);
  await poll(async () => (await guide(page)).buttons).deepEqual(['Back', 'Contents', 'Next lesson']);
  // Moving the slider shows the text for that moment.
  await ask(page, (element) => element.show(0, 5));
  await page.waitForFunction(() => document.querySelector('.guide-go')?.textContent === 'Watch an election');
  await page.locator('#tools').click();
  await poll(() => page.$('#lab > [slot="guide"]')).equal(null);
  // The cluster has no leader yet, so it plays on, and one can be crashed once it has been elected.
  await until(page, (element) => element.isFree && !element.paused);
  await runOn(page, 8000);
  await poll(() => textsOf(page, '.head-offers > [aria-disabled="false"]')).deepEqual([
    'Crash the leader',
    'Partition the network',
    'Write a value',
  ]);
});

for (const [width, height] of [
  [1280, 900],
  [360, 740],
]) {
  eachBrowser(
    `at ${width} px reduced motion shows a table, steps between events, and does not autoplay`,
    async ({ open }) => {
      const page = await open(LESSON_ONE, {
        ...(width && height ? { width, height } : {}),
        before: (one) => one.emulateMediaFeatures([{ name: 'prefers-reduced-motion', value: 'reduce' }]),
      });
      await until(page, (element) => element.shadowRoot?.querySelectorAll('.state .node-name').length === 5);
      await poll(() => textOf(page, '.play')).equal('Next event');
      const text = await textOf(page, '.lab');
      assert.doesNotMatch(text, /step 0 of 0/);
      await follow(page, 'Watch an election');
      await poll(async () => (await row(page, 'Michel')).join()).match(/candidate/);
      const isPaused = await ask(page, (element) => element.paused);
      assert.ok(isPaused);
      // Four requests leave at 5.93 s and take over 200 ms. They are drawn, and stay where they are.
      const [sent, later] = await ask(page, async (element) => {
        const darts = () => [...(element.shadowRoot?.querySelectorAll('.darts li') ?? [])];
        const places = () => darts().map((dart) => dart.getAttribute('style'));
        element.view = 'picture';
        await element.seek(6);
        // The picture adapts to its new box when that has been laid out.
        for (let picture = 0; picture < 3; picture += 1) await new Promise(requestAnimationFrame);
        const before = places();
        const detail = { command: { do: 'play-until', until: '6.1s' } };
        element.dispatchEvent(new CustomEvent('lab-command', { detail }));
        await new Promise((done) => element.addEventListener('lab-pause', done));
        await element.pause();
        return [before, places()];
      });
      assert.equal(sent?.length, 4);
      assert.deepEqual(later, sent);
    },
    { browsers: ['chromium'] },
  ); // only Chromium can emulate this
}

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

eachBrowser('the story stops once the user changes the run', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await ask(page, async (element) => {
    await element.act('partition Michel Jean-Pierre | Aïcha Inès Tom');
    await element.seek('100%');
  });
  await poll(async () => (await guide(page)).buttons).deepEqual(['Back to the lesson']);
  await poll(() => textOf(page, '.outcome-room .outcome')).match(/^nothing broken so far|: not yet$/);
  await page.locator('#lab > .guide .guide-go').click();
  await page.waitForSelector('#lab[ready] > .guide .guide-go::-p-text(Watch an election)');
});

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
  const page = await open(LESSON_ONE, { width: 1440, height: 900 });
  await explore(page);
  await ask(page, (element) => element.seek(20));
  await view(page, 'notable');
  await press(page, '.logs .go');
  await until(page, (element) => element.frame < 20);
  await view(page, 'state');
  await press(page, '.cluster-node');
  await until(page, ({ shadowRoot }) => {
    const [menu, table] = ['.menu:popover-open', '.state'].map((part) => shadowRoot?.querySelector(part));
    return menu && table && menu.getBoundingClientRect().left > table.getBoundingClientRect().right;
  });
});
