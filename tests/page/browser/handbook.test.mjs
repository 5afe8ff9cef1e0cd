// The built handbook: search, navigation without JavaScript, the phone layout, and its links.
// To run this file alone, first run `npm run handbook`.
//
// Needs: package

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { addressOf, chapters } from '../../../xtask/docs/chapters.mjs';
import { assertLight, headlinesInView, pressInFigure } from '../../support/browser/figure.mjs';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, pageOverflow, untilInShadow } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const HANDBOOK = '/pkg/handbook/';
const PHONE = { width: 390, height: 800 };
/** Puppeteer can turn JavaScript off only in Chromium. */
const WITHOUT_SCRIPTS = { browsers: ['chromium'] };
const before = (page) => page.setJavaScriptEnabled(false);

const follow = (page, selector) => Promise.all([page.waitForNavigation(), page.click(selector)]);
const heading = (page) => page.$eval('h1', (h1) => h1.textContent);

eachBrowser('the handbook’s search is loaded on demand, and finds a section', async ({ open, asked }) => {
  const page = await open(`${HANDBOOK}handbook/troubleshooting.html`);
  await page.waitForSelector('#open-search', { visible: true });
  await assertAccessible(page);
  assert.deepEqual(
    asked.filter((path) => path.includes('search')),
    [],
  );
  await page.click('#open-search');
  await page.keyboard.type('<b>xyzzy');
  await poll(() => page.$eval('#search p', (status) => status.textContent)).equal('Nothing found for “<b>xyzzy”.');
  await page.$eval('#search input', (input) => input.select());
  await page.keyboard.type('joint consen');
  await Promise.all([page.waitForNavigation(), page.keyboard.press('Enter')]);
  await poll(() => page.url()).match(/\/pkg\/handbook\/handbook\/raft-membership\.html#joint-consensus$/);
});

eachBrowser(
  'without JavaScript, a phone can navigate the handbook and read figures and answers',
  async ({ open }) => {
    const page = await open(`${HANDBOOK}handbook/first-minute.html`, { ...PHONE, before });
    const isVisible = (selector) => page.$eval(selector, (element) => element.checkVisibility());
    const areShown = [await isVisible('#open-search'), await isVisible('#contents')];
    assert.deepEqual(areShown, [false, false]);
    await page.click('#open-contents');
    await follow(page, '#contents a[href="raft-commit.html"]');
    await poll(() => heading(page)).equal('Commit');
    await follow(page, 'a[rel=next]');
    await poll(() => heading(page)).equal('Figures 7 and 8');
    const hidden = await page.$$eval('consensus-lab', (all) => all.map((lab) => lab.scrollHeight - lab.clientHeight));
    assert.deepEqual(new Set(hidden), new Set([0]), 'each static figure is shown at its full height');
    const isAnswerShown = await isVisible('main > details p');
    assert.equal(isAnswerShown, false);
    await page.click('main > details summary');
    await poll(() => isVisible('main > details p')).equal(true);
    await follow(page, 'a[rel=prev]');
    await poll(() => heading(page)).equal('Commit');
  },
  WITHOUT_SCRIPTS,
);

eachBrowser.slow(
  'every page of the handbook fits a phone, and its links lead to existing pages and anchors',
  async ({ open, url }) => {
    const page = await open(`${HANDBOOK}glossary.html`, { ...PHONE, before });
    const runs = ['scenarios', 'lessons'].flatMap((list) =>
      JSON.parse(readFileSync(new URL(`../../../pkg/${list}.json`, import.meta.url), 'utf8')),
    );
    const places = ['', 'course.html', ...runs.map(({ id }) => `#${id}`)];
    const targets = new Set(places.map((place) => `${url}/pkg/page/${place}`));
    const links = new Set();
    for (const { file } of chapters()) {
      const address = url + HANDBOOK + addressOf(file);
      await page.goto(address);
      const overflow = await pageOverflow(page);
      assert.equal(overflow, 0, file);
      targets.add(address);
      for (const id of await page.$$eval('[id]', (all) => all.map(({ id }) => id))) targets.add(`${address}#${id}`);
      for (const href of await page.$$eval('a', (all) => all.map(({ href }) => href))) links.add(decodeURI(href));
    }
    // The links that carry a script for the handbook's plug-in have a test of their own.
    const internal = [...links].filter((href) => href.startsWith(url) && !href.includes('?plugin='));
    assert.ok(internal.length > chapters().length);
    for (const href of internal.filter((one) => one.startsWith(`${url}/pkg/examples/`))) {
      if ((await fetch(href, { method: 'HEAD' })).ok) targets.add(href);
    }
    assert.deepEqual(
      internal.filter((href) => !targets.has(href)),
      [],
    );
  },
  WITHOUT_SCRIPTS,
);

eachBrowser('a figure of the handbook steps through its tables on a phone, without the engine', async ({ open }) => {
  const page = await open(`${HANDBOOK}handbook/first-minute.html`, PHONE);
  const lab = await page.$('consensus-lab');
  await lab.scrollIntoView();
  await poll(() => headlinesInView(page)).deepEqual(['Michel is elected']);
  await pressInFigure(page, '.forward');
  await poll(() => headlinesInView(page)).deepEqual(['A write reaches every node']);
  await page.keyboard.press('ArrowRight');
  await poll(() => headlinesInView(page)).deepEqual(['Michel crashes']);
  await drawn(page);
  const overflow = await pageOverflow(page);
  assert.equal(overflow, 0);
  await assertLight(page);
});

eachBrowser('a library scenario is told in the chapter’s own tables, and shows its failure', async ({ open }) => {
  const page = await open(`${HANDBOOK}handbook/raft-commit.html`, PHONE);
  const lab = await page.$('consensus-lab');
  await lab.scrollIntoView();
  await poll(() => headlinesInView(page)).satisfies(([first]) => assert.equal(first, 'Michel answers too early'));
  await untilInShadow(page, '.lab-controls >>> .pin.failed');
  await assertAccessible(page, '.lab-embed');
  await pressInFigure(page, '.pin.failed');
  await pressInFigure(page, '.try-it');
  await untilInShadow(page, 'consensus-lab >>> .moment[aria-current] [part~=cell-failed]');
});

eachBrowser('a line of the algorithm opens the run that fails without it', async ({ open }) => {
  const page = await open(`${HANDBOOK}handbook/raft-algorithm.html`);
  const links = new Map(await page.$$eval('main a', (all) => all.map(({ textContent, href }) => [textContent, href])));
  for (const [words, protocol, violated] of [
    ['A long but stale log wins', 'raft', 'leader_completeness'],
    ['Two candidates vote for each other', 'figure_2', 'election_safety'],
  ]) {
    await page.goto(links.get(words));
    await poll(() => ask(page, ({ lab }) => [lab.setup.protocol.key, lab.frame().rows.length])).deepEqual([
      protocol,
      3,
    ]);
    await page.keyboard.press('x');
    await untilInShadow(page, 'consensus-lab >>> [part~=cell-failed]');
    const broken = ({ lab }) => lab.frame().properties.find(({ status }) => status === 'broken')?.id;
    await poll(() => ask(page, broken)).equal(violated);
  }
});

eachBrowser('the handbook’s folder leads to its first chapter', async ({ open }) => {
  const page = await open(HANDBOOK);
  await page.waitForSelector('h1');
  // In Firefox, `page.url()` can still be the address before the redirect.
  await poll(() => page.evaluate(() => location.pathname)).equal(HANDBOOK + addressOf(chapters()[0].file));
});
