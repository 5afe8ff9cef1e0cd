// The frame around the views: the screen of a run, the drawer, the time line, phone and embed.

import assert from 'node:assert/strict';
import { LESSON_ONE, RAFT_RUN, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drawn,
  oneTable,
  openTools,
  press,
  resize,
  settle,
  textOf,
  textsOf,
  tool,
  unfold,
  until,
  untilHead,
  untilInShadow,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

const PARTITION = `title Partition 2 | 3
protocol raft
nodes Aïcha Jean Michel Noé Zoé
seed 42
spacing 0ms
network latency=500ms
params heartbeat=2s no_leader=5s election=3s spread=4s
rules ladder paper
at 1s force no_leader at Aïcha
at 5s write x=1 to Aïcha
at 9.2s partition Aïcha Jean | Michel Noé Zoé
at 11s write x=2 to Aïcha
at 18s write x=3 to Noé
at 24s merge
run 30s
`;

/** Records a script to its end and seeks to a fraction of its length. @param {Page} page */
function show(page, script = PARTITION, share = '65%') {
  return ask(
    page,
    async (element, text, at) => {
      element.removeAttribute('autoplay');
      element.script = text;
      await (await element.ready).finish();
      await element.seek(at);
    },
    script,
    share,
  );
}

/** Returns the parts that are clipped, covered or outside the window. @param {Page} page @param {string[]} parts */
async function outOfSight(page, parts) {
  await drawn(page);
  return ask(
    page,
    ({ shadowRoot }, selectors) =>
      selectors.filter((selector) => {
        const part = shadowRoot?.querySelector(selector);
        const { left, width, top, bottom } = part?.getBoundingClientRect() ?? new DOMRect();
        return ![top + 3, bottom - 3].every((y) =>
          part?.contains(shadowRoot?.elementFromPoint(left + width / 2, y) ?? null),
        );
      }),
    parts,
  );
}

/** Call it once the layout is complete. @param {Page} page @param {string} [message] */
async function assertNoScrolling(page, message) {
  const scrolls = await page.evaluate(() => document.documentElement.scrollHeight > innerHeight);
  assert.equal(scrolls, false, message);
}

const ROWS = ['.pane-state tbody tr:has(.node-name)', '.pane-state tbody tr:last-child'];
const CARD = ['.moment-picture', 'tbody tr:last-child', '.caption p'].map((part) => `.moment[aria-current] ${part}`);

eachBrowser.main('a run fills the window, and the list of events keeps its current row in view', async ({ open }) => {
  const page = await open();
  await show(page);
  await openTools(page);
  const frame = ['.title', '.head-offers > button', '.properties > summary', '.rail input', '.play'];
  const views = {
    'over-time': ['.moment[aria-current] .moment-head', ...CARD],
    state: [...ROWS, '.story', '.pane-picture'],
    notable: ['.logs [aria-current]', '.story'],
  };
  for (const [name, parts] of Object.entries(views)) {
    await view(page, name);
    for (const size of [
      { width: 1440, height: 900 },
      { width: 1366, height: 700 },
    ]) {
      await resize(page, size);
      for (const share of [1, 0.1, 0.65]) {
        await ask(
          page,
          (element, at) => element.seek(element.lab.tables().at(at * (element.lab.tables().length - 1))),
          share,
        );
        await poll(() => outOfSight(page, [...parts, ...frame])).deepEqual([], `${name}, ${size.width} px at ${share}`);
      }
      // The cards are as high as their captions, and may push the page's links to the stories out of the window.
      if (name !== 'over-time') await assertNoScrolling(page, `${name}, ${size.width} px`);
      const bottom = await ask(page, (element) => element.getBoundingClientRect().bottom);
      assert.ok(bottom <= size.height, `${name} ends at ${bottom} of ${size.height} px`);
    }
  }
  await view(page, 'state');
  await ask(page, (element) => element.seek('65%'));
  await poll(async () => (await textsOf(page, '.pane-state .tone-leader')).length).equal(2, 'each side has a leader');
  await view(page, 'over-time');
  const hiddenBadge = await page.$('#lab >>> .rules-off[hidden]');
  assert.ok(hiddenBadge, 'a named rule set does not count as a change');
  await assertAccessible(page);
});

eachBrowser(
  'the Faults tab partitions, heals, crashes and restarts; a badge shows disabled rules',
  async ({ open }) => {
    const page = await open();
    await show(page);
    await tool(page, 'faults');
    await poll(() => textsOf(page, '.panel .side')).deepEqual(['AJ', 'MNZ']);
    await press(page, '.heal');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.heal[hidden]'));
    await press(page, '.choose-sides');
    await press(page, '[aria-label="Move Jean to the other side"]');
    await press(page, '.split');
    await until(page, (element) => element.script.includes('partition Aïcha | Jean Michel Noé Zoé'));
    const nodes = await untilInShadow(page, '#lab >>> .panel-node select');
    await nodes.select('Zoé');
    await press(page, '[aria-label="Crash Zoé"]');
    await press(page, '[aria-label="Restart Zoé"]');
    await until(page, (element) => /crash Zoé\n.*restart Zoé/s.test(element.script));
    await ask(page, (element) => element.act('rule vote_once off'));
    await poll(() => textOf(page, '.rules-off b')).equal('1 rule off');
    await press(page, '.rules-off');
    await press(page, '.common-rule input:not(:checked)');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.rules-off[hidden]'));
    for (const name of /** @type {const} */ (['faults', 'clients', 'rules'])) {
      await tool(page, name);
      await assertAccessible(page, { include: { fromShadowDom: ['consensus-lab', '.panels'] } });
    }
  },
);

eachBrowser('a lesson has the page’s usual header, and fits the window until it is left', async ({ open }) => {
  const page = await open(`${LESSON_ONE}/1.3`, { width: 1366, height: 700 });
  await untilHead(page);
  await poll(() => outOfSight(page, [...CARD, '.slides .forward', '.tool-tabs'])).deepEqual(['.tool-tabs']);
  await assertNoScrolling(page);
  await page.locator('#tools').click();
  await poll(() => outOfSight(page, ['.tool-tabs', '.view-button', '.live-card .moment-head'])).deepEqual([]);
});

eachBrowser('the time line shows the fault, has non-overlapping labels, and seeks to its pins', async ({ open }) => {
  const page = await open();
  await show(page);
  await oneTable(page);
  await drawn(page);
  await poll(() => page.$('#lab >>> .marks .mark-fault')).ok();
  await poll(() => page.$('#lab >>> .outage-span')).ok();
  const ticks = () =>
    page.$$eval('#lab >>> .marks .tick', (all) =>
      all.map((one) => {
        const { left, right, top } = one.getBoundingClientRect();
        return { left, right, top, frame: Number(one.getAttribute('data-frame')) };
      }),
    );
  const labels = await poll(ticks).satisfies((all) => assert.ok(all.length >= 4, `${all.length} labels`));
  labels.sort((a, b) => a.left - b.left);
  assert.ok(labels.every(({ left }, index) => left >= (labels[index - 1]?.right ?? 0)));
  const { left = 0, right = 0, top = 0, frame } = labels[1] ?? {};
  await page.mouse.click((left + right) / 2 - 3, top - 15);
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.tick.now'));
  await settle(page);
  await poll(() => ask(page, (element) => element.frame)).equal(frame);
});

eachBrowser('in an untimed run the slider and the clock count steps', async ({ open }) => {
  const page = await oneTable(await open());
  const steps = ['force no_leader at a', 'deliver RequestVote a -> b', 'deliver RequestVoteResponse b -> a'];
  const lines = steps.map((step) => `at 0s ${step}\n`).join('');
  await show(page, `protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper\n${lines}run 0s\n`, '100%');
  await poll(() => textsOf(page, '.place > *')).deepEqual(['Step 6', 'of 6']);
  await drawn(page);
  const rail = await poll(async () => (await page.$('#lab >>> .rail'))?.boundingBox()).ok();
  await page.mouse.click(rail.x + (rail.width * 4) / 6, rail.y + 16);
  await until(page, (element) => element.frame === 4);
});

eachBrowser('the embed dialog leaves the run as it is, and says what to host', async ({ open }) => {
  const page = await open(RAFT_RUN);
  await untilHead(page);
  await oneTable(page);
  await ask(page, (element) => element.seek('30%'));
  const state = () => ask(page, (element) => [element.frame, element.status?.frames]);
  const [before, caption] = [await state(), await textOf(page, '.story .sentence')];
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  const preview = await page.waitForSelector('.embed consensus-lab[ready]');
  await poll(() => preview?.$eval('>>> .story .sentence', (text) => text.textContent?.replace(/\s+/g, ' '))).equal(
    caption,
  );
  await poll(() => page.$eval('.embed-hosting', (note) => note.textContent ?? '')).match(
    /\/pkg\/.*no cross-origin.*copy that/,
  );
  await page.locator('.embed ::-p-text(Use the main tables)').click();
  await page.waitForSelector('.embed consensus-lab[frames]');
  const after = await state();
  assert.deepEqual(after, before);
});

eachBrowser('an embed follows a dark background, and loads the tool panel only if it shows it', async (scene) => {
  const page = await scene.open('/tests/data/pages/blank.html', { width: 800 });
  await page.evaluate(
    async (file, script) => {
      await import(file);
      document.body.style.background = 'oklch(20% 0.02 260)';
      document.body.append(Object.assign(document.createElement('consensus-lab'), { script, startAt: '25s' }));
    },
    '/www/lab/element.js',
    PARTITION,
  );
  const scheme = () => ask(page, ({ shadowRoot }) => getComputedStyle(shadowRoot.querySelector('.lab')).colorScheme);
  await poll(scheme).equal('dark');
  await poll(() => outOfSight(page, [...ROWS, '.story', '.pane-picture', '.play'])).deepEqual([]);
  await page.evaluate(() => document.body.removeAttribute('style'));
  await poll(scheme).equal('normal');
  const hasTools = () => scene.asked.some((path) => /panels/.test(path));
  assert.equal(hasTools(), false);
  await ask(page, (element) => element.setAttribute('controls', 'full'));
  await openTools(page);
  await unfold(page, '.properties');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.properties li'));
  assert.equal(hasTools(), true);
});
