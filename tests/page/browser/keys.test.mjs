// Keyboard handling in host pages that navigate with the same keys: mdBook with arrows, Material for MkDocs with `.`
// and `,`, slides with the space bar.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, until } from '../../support/browser/lab.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/**
 * Listens as host pages do: for keydown, keypress and keyup, on the document and the window.
 * @param {Page} page
 */
async function listen(page) {
  await page.evaluate(() => {
    /** @type {Set<string>} */
    const heard = new Set();
    Object.assign(window, { heard });
    for (const place of [document, window])
      for (const type of ['keydown', 'keypress', 'keyup'])
        place.addEventListener(type, (event) => heard.add(/** @type {KeyboardEvent} */ (event).key));
  });
}

/** Presses the keys and returns the events that reach the host. @param {Page} page @param {string[]} keys */
async function heardOf(page, keys) {
  await page.evaluate(() => /** @type {any} */ (window).heard.clear());
  for (const key of keys) await page.keyboard.press(/** @type {import('puppeteer-core').KeyInput} */ (key));
  return page.evaluate(() => [.../** @type {any} */ (window).heard]);
}

eachBrowser.short('keys that the lab handles do not reach the host page, and others do', async ({ open }) => {
  const page = await open('/tests/data/pages/embed.html', { height: 700 });
  await ask(page, () => undefined);
  await listen(page);

  await page.focus('#outside');
  const all = ['ArrowRight', '.', 'x'];
  const outside = await heardOf(page, all);
  assert.deepEqual(outside, all, 'outside the element all keys reach the page');

  await page.focus('consensus-lab >>> .lab');
  const used = ['ArrowRight', 'ArrowLeft', 'Home', 'End', ...',.[]5<>xvkns  '];
  const ofUsed = await heardOf(page, used);
  assert.deepEqual(ofUsed, []);
  // Not `/`: it opens Firefox's quick find, which takes the focus.
  const unused = ['a', 'd', 'p', 'Enter', 'Escape', 'PageDown'];
  const ofUnused = await heardOf(page, unused);
  assert.deepEqual(ofUnused, unused);

  await page.focus('consensus-lab >>> .play');
  const onButton = await heardOf(page, [' ', ' ', 'Enter', 'Enter']);
  assert.deepEqual(onButton, [], 'keys that activate a button do not reach the page');

  const onOpening = await heardOf(page, ['?']);
  assert.deepEqual(onOpening, []);
  await until(page, (element) => element.shadowRoot.querySelector('.help-panel:popover-open'));
  const onClosing = await heardOf(page, ['Escape']);
  assert.deepEqual(onClosing, [], 'Escape closes the list, and not what the host has open');
  await until(page, (element) => !element.shadowRoot.querySelector('.help-panel:popover-open'));
  const afterClosing = await heardOf(page, ['Escape']);
  assert.deepEqual(afterClosing, ['Escape']);
});

eachBrowser('with nohotkeys the page keeps its keys while the element has the focus', async ({ open }) => {
  const page = await open('/tests/data/pages/embed.html', { height: 700 });
  await ask(page, (element) => {
    element.toggleAttribute('nohotkeys', true);
  });
  await listen(page);
  await page.focus('consensus-lab >>> .lab');
  const keys = ['ArrowRight', '.', 'x'];
  const onLab = await heardOf(page, keys);
  assert.deepEqual(onLab, keys);
  await page.focus('consensus-lab >>> .play');
  const onButton = await heardOf(page, [' ', ' ']);
  assert.deepEqual(onButton, []);
});
