// The embed dialog writes a run as a story, whose words then appear in its SVG, in an embed and in its link.

import assert from 'node:assert/strict';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import { ask, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const LAPTOP = { width: 1366, height: 900 };
const SCRIPT = '.embed [name="script"]';
const SNIPPET = '.embed textarea[readonly]';

const textIn = (page, selector) => page.$eval(selector, ({ value }) => value);

/** @returns {Promise<string>} the script */
async function openDialog(page) {
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await poll(() => textIn(page, SNIPPET)).ok();
  return textIn(page, SCRIPT);
}

function write(page, script) {
  return page.$eval(
    SCRIPT,
    (field, value) => Object.assign(field, { value }).dispatchEvent(new Event('input')),
    script,
  );
}

/** The frames of the cards of a branch, once they are settled. */
function shownFrames(page, branch = 0) {
  const read = (element, wanted) => {
    const detail = {};
    element.dispatchEvent(new CustomEvent('lab-scene', { detail }));
    const series = detail.scene?.shown.series;
    return (
      series?.branch === wanted &&
      !series.isPending &&
      series.tables.length > 0 &&
      series.tables.map(({ frame }) => frame)
    );
  };
  return poll(() => ask(page, read, branch)).ok();
}

/** The frames of the script's tables. The snippet has them once the script is edited. */
async function storyFrames(page) {
  await write(page, `${await textIn(page, SCRIPT)}\n# Edited\n`);
  await poll(() => textIn(page, SNIPPET)).match(/# Edited/);
  return page.$eval('.embed consensus-lab', ({ lab }) => lab.writtenTables().map(({ frame }) => frame));
}

async function run(open, script) {
  const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
  await until(page, ({ lab }) => lab);
  await ask(page, (element, text) => Object.assign(element, { script: text }).ready.then(() => {}), script);
  await shownFrames(page);
  return page;
}

eachBrowser('clicks on home become a story in the author’s words', async ({ open, url }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await page.click(await offered(page, 0));
  await untilTable(page, 'Recovered in');
  const script = await openDialog(page);
  const [frames, shown] = [await storyFrames(page), await shownFrames(page)];
  assert.deepEqual(frames, shown.slice(0, frames.length));
  assert.ok(frames.length >= 3, script);
  const crash = /^table .*\n(when +crash [A-E])$/m;
  assert.match(script, crash);
  assert.match(script, /^columns +role term log$/m);
  assert.match(script, /^show +RequestVoteResponse [A-E] -> [A-E]$/m);
  await assertAccessible(page, '.embed');

  await write(page, script.replace(crash, 'table T\nwhen role A is leadr'));
  await poll(() => page.$eval('.embed > .embed-buttons', (part) => part.textContent)).match(
    /Line \d+: .*never shows “leadr”/,
  );
  await page.waitForSelector('.embed .main-button:disabled');

  const mine = 'Our <b>#1</b> is gone';
  await write(page, script.replace(crash, `table ${mine}\n$1`));
  const snippet = await poll(() => textIn(page, SNIPPET)).match(/Our &lt;b&gt;#1/);
  assert.doesNotMatch(snippet, / frames?=/);

  await page.evaluate(() => {
    URL.createObjectURL = (blob) => {
      window.saved = blob;
      return 'about:blank';
    };
    HTMLAnchorElement.prototype.click = () => {};
  });
  await page.locator('.embed ::-p-text(Save as SVG)').click();
  await poll(() => page.evaluate(() => window.saved?.text() ?? '')).match(/^<svg[\s\S]*Our &lt;b&gt;#1/);

  const host = await open('/tests/data/pages/blank.html', LAPTOP);
  const link = await host.evaluate(async (html) => {
    document.body.innerHTML = html;
    await import(document.querySelector('body > script').src);
    return document.querySelector('figcaption a').href;
  }, snippet);
  await poll(() => textsOf(host, '.moment h3')).satisfies((texts) => assert.ok(texts.includes(mine), `${texts}`));
  await untilTable(await open(link.slice(url.length), LAPTOP), mine);
});

eachBrowser('a failure keeps its tables and its verdict, and a branch loses its assertions', async ({ open }) => {
  const page = await open(`${PAGE}#raft/a-s20-same-length`, LAPTOP);
  await shownFrames(page);
  const script = await openDialog(page);
  const [frames, shown] = [await storyFrames(page), await shownFrames(page)];
  assert.ok(frames.length > 1 && frames.every((frame) => shown.includes(frame)), script);
  assert.match(script, /^verdict +broken/m);
  await page.keyboard.press('Escape');

  const node = await ask(page, async (element) => {
    await element.seek(20);
    const { name } = element.lab.frame().rows[1];
    await element.act(`crash ${name}`);
    return name;
  });
  await shownFrames(page, 1);
  const branch = await openDialog(page);
  assert.match(branch, new RegExp(`^when +crash ${node}$`, 'm'));
  assert.doesNotMatch(branch, /^(expect|verdict) /m);
});

eachBrowser('the dialog keeps more tables than a document usually has', async ({ open }) => {
  const writes = Array.from({ length: 12 }, (_, index) => `at ${index + 3}s write x=${index} to a\n`).join('');
  const page = await run(
    open,
    `protocol raft\nnodes a b c\nat 1s force no_leader at a\n${writes}at 16s crash a\nrun 40s`,
  );
  const script = await openDialog(page);
  const [frames, shown] = [await storyFrames(page), await shownFrames(page)];
  assert.ok(shown.length > 10);
  assert.deepEqual(frames, shown);
  assert.match(script, /^when +crash a$/m);
});

eachBrowser('of too many tables the dialog keeps the main ones, and says so', async ({ open }) => {
  const restarts = Array.from(
    { length: 60 },
    (_, index) => `at ${2 * index + 3}s crash b\nat ${2 * index + 4}s restart b\n`,
  );
  const page = await run(open, `protocol raft\nnodes a b c\nat 1s force no_leader at a\n${restarts.join('')}run 130s`);
  const script = await openDialog(page);
  assert.equal(script.match(/^table /gm).length, 10, script);
  assert.match(script, /^when +crash b$/m);
  await poll(() => page.$eval('.embed-story [role="status"]', (part) => part.textContent)).match(/has \d+ tables/);
});

eachBrowser(
  'the page warns of a doubtful table, heads one by its time, and embeds both as written once that is fixed',
  async ({ open }) => {
    const tables = 'table Mine\nwhen crashes c\n\ntable Later\nwhen at 4.321s\n';
    const page = await run(
      open,
      `protocol raft\nnodes a b c\nat 1s crash c\nat 2s force no_leader at a\nrun 5s\n${tables}`,
    );
    await poll(() => ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.notices').textContent)).match(
      /Line 7: “crashes c” is not a phrase/,
    );
    await untilTable(page, '4.32');
    await page.locator('#share-more').click();
    await page.locator('#share-menu ::-p-text(Embed)').click();
    await poll(() => page.$eval('.embed > .embed-buttons', (part) => part.textContent)).match(/is not a phrase/);
    const script = await textIn(page, SCRIPT);
    assert.ok(script.includes(tables), script);
    await write(page, script.replace('crashes c', 'crash c'));
    await poll(() => textIn(page, SNIPPET)).match(/when crash c/);
  },
);
