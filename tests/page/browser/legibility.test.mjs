// No text is clipped or overlapping, at the failure of any broken scenario or shipped counterexample.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { sampled } from '../../../xtask/test/tier.mjs';
import { LESSON_ONE, PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, openTools, resize, untilHead } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const LAPTOP = { width: 1366, height: 700 };
const PHONE = { width: 390, height: 800 };
/** So many runs share a page and a test's timeout. */
const RUNS_PER_TEST = 25;
const SAMPLE = [
  'raft/fig-8',
  'itchain/i-39c-promises',
  'pocket/p-07c-at-the-writer',
  'pocket/p-31a-eight-all',
  'counterexamples/vr/keep_log.txt',
];

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const FAILURES = [
  ...JSON.parse(read('pkg/scenarios.json')).filter(({ verdict }) => verdict.startsWith('broken')),
  ...readdirSync(new URL('../../../docs/counterexamples', import.meta.url), { recursive: true })
    .filter((file) => file.endsWith('.txt'))
    .map((file) => `counterexamples/${file.replaceAll('\\', '/')}`)
    .map((id) => ({ id, text: read(`docs/${id}`) })),
];

const illegibleTexts = (page) =>
  page.evaluate(async () => (await import('/tests/support/browser/illegible.js')).illegibleTexts());

/** Opens a script in the page's element, at its first failure. */
function showFailure(page, script) {
  return ask(
    page,
    async (element, text) => {
      element.script = text;
      const lab = await element.ready;
      await element.pause();
      await lab.finish();
      await element.seek(lab.mainFailure());
    },
    script,
  );
}

/** Shows a view, and waits until it has stopped adapting to its size. */
async function showView(page, view) {
  await ask(
    page,
    async (element, name) => {
      element.view = name;
      await element.pause();
      await document.fonts.ready;
      const pane = `.pane-${name === 'table' ? 'state' : name}:not([hidden]) table`;
      let isChanging = true;
      const changes = new MutationObserver(() => {
        isChanging = true;
      });
      changes.observe(element.shadowRoot, { subtree: true, childList: true, attributes: true });
      while (
        isChanging ||
        !element.shadowRoot.querySelector(pane) ||
        // The cards of a long run are built one by one, which pauses while their view is hidden.
        element.shadowRoot.querySelector('[aria-busy="true"]:not(.pane[hidden] *)')
      ) {
        isChanging = false;
        for (let turn = 0; turn < 2; turn += 1) await new Promise(requestAnimationFrame);
      }
      changes.disconnect();
    },
    view,
  );
}

const runs = sampled(FAILURES, ({ id }) => SAMPLE.includes(id));
for (let first = 0; first < runs.length; first += RUNS_PER_TEST) {
  const some = runs.slice(first, first + RUNS_PER_TEST);
  eachBrowser(`every text is legible at the failures from ${some[0].id} to ${some.at(-1).id}`, async ({ open }) => {
    const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
    await untilHead(page);
    const [sizes, views] = [
      [LAPTOP, PHONE],
      ['table', 'over-time'],
    ];
    const findings = [];
    for (const { id, text } of some) {
      await showFailure(page, text);
      for (const size of sizes) {
        if (page.viewport().width !== size.width) await resize(page, size);
        for (const view of views) {
          await showView(page, view);
          findings.push(...(await illegibleTexts(page)).map((one) => `${id}, ${view}, ${size.width} px: ${one}`));
        }
        // Going back and forth halves the number of switches.
        views.reverse();
      }
      sizes.reverse();
    }
    assert.deepEqual(findings, []);
  });
}

eachBrowser(
  'Over time comes to rest where a tall card at its edge brings a scrollbar',
  async ({ open }) => {
    const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
    await untilHead(page);
    await showFailure(page, read('docs/counterexamples/itchain/durable_pool.txt'));
    for (const view of ['table', 'over-time']) await showView(page, view);
    const findings = await illegibleTexts(page);
    assert.deepEqual(findings, []);
  },
  // Only Firefox's scrollbars take room in a headless window.
  { browsers: ['firefox'] },
);

eachBrowser('the search for illegible text finds each kind, and accepts a cue', async ({ open }) => {
  assert.equal(FAILURES.filter(({ id }) => SAMPLE.includes(id)).length, SAMPLE.length, 'the sample exists');
  const page = await open('/tests/data/pages/blank.html');
  await page.evaluate(() => {
    document.body.innerHTML = `<style>p, div { width: 60px; font: 16px/20px sans-serif }
        .cue::after { content: "more"; display: block; position: sticky; bottom: 0 }</style>
      <p style="overflow: hidden; white-space: nowrap">cut at its end</p>
      <p style="overflow: hidden; white-space: nowrap; text-overflow: ellipsis">with an ellipsis</p>
      <p style="overflow: auto; height: 30px">scrolls without a cue</p>
      <p style="overflow: auto; height: 30px" class="cue">scrolls with a cue</p>
      <p style="background: red; white-space: nowrap">wider than its ground</p>
      <div>under<p style="margin-top: -18px">over</p></div>`;
  });
  await drawn(page);
  const findings = await illegibleTexts(page);
  assert.deepEqual(findings, [
    '“cut at its end” in p is clipped at the right of p',
    '“scrolls without a cue” in p is clipped at the bottom of p',
    '“wider than its ground” in p spills over the right of p',
    '“under” in div overlaps “over” in p',
  ]);
});

eachBrowser.short('the first lesson is legible at each of its cards', async ({ open }) => {
  const page = await open(LESSON_ONE, LAPTOP);
  await untilHead(page);
  const tables = await ask(page, ({ lab }) => lab.writtenTables().length);
  assert.ok(tables > 5);
  for (const [size, by] of [
    [LAPTOP, 1],
    [PHONE, -1],
  ]) {
    await resize(page, size);
    for (let card = 1; card < tables; card += 1) {
      await ask(page, (element, steps) => element.step(steps), by);
      await page.$$eval('#lab >>> .motion', (all) => all.map((one) => one.remove()));
      await drawn(page);
      await poll(() => illegibleTexts(page)).deepEqual([], `card ${card}, ${size.width} px`);
    }
  }
});

eachBrowser('a long title leaves room for the header’s controls, and the settings fit their menu', async ({ open }) => {
  const page = await open(`${PAGE}#vr/r-keep-log`, { width: 1440, height: 900 });
  await page.waitForSelector('#lab[ready]');
  await openTools(page);
  await showView(page, 'table');
  const findings = await illegibleTexts(page);
  assert.deepEqual(findings, []);
  const overflow = await page.$eval('.sheet', (sheet) => {
    sheet.showPopover();
    return sheet.scrollWidth - sheet.clientWidth;
  });
  assert.equal(overflow, 0);
});
