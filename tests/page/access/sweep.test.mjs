// Runs axe on every view at every size, in both themes, with every panel and menu open. It takes minutes, so it is not
// part of `npm test`:
//
//   npm run test:access

import assert from 'node:assert/strict';
import { VIEWS } from '../../../www/lab/element/layout.js';
import { BUDGETS, SMALL } from '../../support/browser/budgets.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drawn,
  openChecker,
  openEditor,
  playbackOption,
  press,
  textsOf,
  tool,
  until,
  untilHead,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {(what: string, part?: Parameters<typeof assertAccessible>[1]) => Promise<void>} Look */

/** Raft over sockets has content for every view. */
const SCRIPT = `title     All views
protocol  raft
transport sockets
nodes     Aïcha Jean Michel
seed      1
at 1s     force no_leader at Aïcha
at 3s     write x=1 to Aïcha
at 4s     cut Aïcha -> Jean
run       5s
`;

/** Popovers above the element: the button and the popover that it opens. */
const MENUS = {
  '.pane-state .node-name': '.menu:popover-open',
  '.more-columns button': '.column-menu:popover-open',
  '.view-button': '.view-menu:popover-open',
};

/** The panels make up most of the page and are the same for every view. */
const WITHOUT_PANELS = { exclude: { fromShadowDom: ['consensus-lab', '.panels'] } };

/** Sets up a run with a cut link, a crashed node and a branch. @param {Page} page */
async function setStage(page) {
  await ask(
    page,
    async (element, script) => {
      element.removeAttribute('autoplay');
      element.script = script;
      await (await element.ready).finish();
      await element.seek('90%');
      await element.act('crash Michel');
    },
    SCRIPT,
  );
}

/** @param {Page} page @param {Look} look */
async function sweepElement(page, look) {
  for (const { id } of VIEWS.toReversed()) {
    await view(page, id);
    if (id === 'over-time') {
      await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.moment'));
      await poll(() => textsOf(page, '.strip-track > [aria-busy]')).deepEqual([]);
    }
    await drawn(page);
    await look(id, id === 'state' ? 'html' : WITHOUT_PANELS);
  }
  await view(page, 'notable');
  await look('the notable steps', WITHOUT_PANELS);
  await view(page, 'state');
  for (const [opener, menu] of Object.entries(MENUS)) {
    const isThere = await ask(
      page,
      ({ shadowRoot }, part) =>
        shadowRoot?.querySelector(part)?.matches('button') && shadowRoot.querySelector(part)?.checkVisibility(),
      opener,
    );
    if (!isThere) continue;
    await press(page, opener);
    await page.waitForSelector(`consensus-lab >>> ${menu}`, { visible: true });
    await look(menu, { include: { fromShadowDom: ['consensus-lab', menu] } });
    await page.keyboard.press('Escape');
  }
  await playbackOption(page, '.find-button');
  await page.waitForSelector('consensus-lab >>> .find', { visible: true });
  await look('the search', { include: { fromShadowDom: ['consensus-lab', '.find'] } });
  await page.keyboard.press('Escape');
  await page.focus('consensus-lab >>> .play');
  await page.keyboard.press('?');
  await page.waitForSelector('consensus-lab >>> .help-panel', { visible: true });
  await look('the help', { include: { fromShadowDom: ['consensus-lab', '.help-panel'] } });
  await page.keyboard.press('Escape');
}

/** Checks the parts of the lab page around the element. @param {Page} page @param {Look} look */
async function sweepPage(page, look) {
  // In a narrow window most buttons are in the sheet.
  const click = (/** @type {string} */ part) =>
    page.$eval(part, (button) => /** @type {HTMLElement} */ (button).click());
  await click('#scenario');
  await page.waitForSelector('#scenarios:not([aria-busy])');
  for (const section of ['stories', 'lessons', 'protocols', 'runs']) {
    await click(`[data-section="${section}"]`);
    await look(`the library’s ${section}`, '.picker');
  }
  await page.keyboard.press('Escape');
  await click('#set-up');
  await look('the setup', '#more-tools');
  await page.keyboard.press('Escape');
  await click('#share-more');
  await page.waitForSelector('#share-menu button', { visible: true });
  await look('the share menu', '#share-menu');
  await click('#share-menu button:nth-of-type(2)');
  await page.waitForSelector('.embed[open] consensus-lab');
  await page.$eval('.embed consensus-lab', (preview) => /** @type {any} */ (preview).pause());
  await look('the embed dialog', '.embed');
  await page.keyboard.press('Escape');
  await openEditor(page);
  await page.waitForSelector('#code >>> .cm-content', { visible: true });
  await look('the editor', '#editor');
  await openChecker(page);
  await look('the checker', '#checker');
}

/**
 * Checks both themes and reports all violations at the end.
 * @param {Page} page
 * @param {(look: Look) => Promise<void>} walk
 */
async function sweep(page, walk) {
  /** @type {string[]} */
  const findings = [];
  await walk(async (what, part) => {
    for (const theme of ['light', 'dark']) {
      await page.evaluate((word) => {
        document.documentElement.style.colorScheme = word;
      }, theme);
      await assertAccessible(page, part).catch((error) =>
        findings.push(`${what}, ${theme}: ${error.actual?.join('\n') ?? error}`),
      );
    }
  });
  assert.ok(findings.length === 0, findings.join('\n'));
}

for (const { name, width, height, isLarge } of BUDGETS) {
  eachBrowser(`axe finds no violations: ${name}`, async ({ open }) => {
    const page = await open(`${PAGE}#raft/r-vote-once`, { width, height });
    await untilHead(page);
    if (isLarge) await page.select('#size', 'large');
    await setStage(page);
    await tool(page, 'faults');
    await ask(page, ({ shadowRoot }) => {
      for (const panel of shadowRoot?.querySelectorAll('details') ?? []) panel.open = true;
    });
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.panel-random-faults form'));
    await sweep(page, async (look) => {
      for (const name of /** @type {const} */ (['clients', 'rules', 'faults'])) {
        await tool(page, name);
        if (name === 'rules') await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.taught button'));
        await look(name, { include: { fromShadowDom: ['consensus-lab', '.panels'] } });
      }
      await press(page, '.close-tools');
      await sweepElement(page, look);
      await sweepPage(page, look);
    });
  });
}

eachBrowser('axe finds no violations: a small element', async ({ open }) => {
  const page = await open('/tests/data/pages/embed.html', SMALL);
  // In Firefox, axe treats a page without a background as white, even in dark mode.
  await page.addStyleTag({ content: 'html { background: Canvas; }' });
  await ask(page, (element, address) => element.setAttribute('lab-page', address), PAGE);
  await setStage(page);
  await sweep(page, (look) => sweepElement(page, look));
});
