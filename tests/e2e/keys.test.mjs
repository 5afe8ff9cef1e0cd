// Keys in somebody else's page, which turns its leaves with the same ones: mdBook with arrows, Material for MkDocs with
// `.` and `,`, slides with the space bar.

import assert from 'node:assert/strict';
import { eachBrowser } from './harness.mjs';
import { ask, focused } from './lab.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/**
 * The host hears keys where hosts listen: at the document and at the window, when a key goes down, is typed and goes
 * up.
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

/** What the host hears of these keys. @param {Page} page @param {string[]} keys */
async function heardOf(page, keys) {
  await page.evaluate(() => /** @type {any} */ (window).heard.clear());
  for (const key of keys) await page.keyboard.press(/** @type {import('puppeteer-core').KeyInput} */ (key));
  return page.evaluate(() => [.../** @type {any} */ (window).heard]);
}

eachBrowser('keys that the lab uses never reach the page around it, and the others do', async ({ open }) => {
  const page = await open('/tests/fixture/embed.html', { height: 700 });
  await ask(page, () => undefined);
  await listen(page);

  await page.focus('#outside');
  const all = ['ArrowRight', '.', 'x'];
  assert.deepEqual(await heardOf(page, all), all, 'outside the element all keys are the page’s');

  await page.focus('consensus-lab >>> .lab');
  const used = ['ArrowRight', 'ArrowLeft', 'Home', 'End', ...',.[]5<>xvkns  '];
  assert.deepEqual(await heardOf(page, used), []);
  // Not `/`: Firefox itself opens its search with it, and that takes the focus.
  const unused = ['a', 'd', 'p', 'Enter', 'Escape', 'PageDown'];
  assert.deepEqual(await heardOf(page, unused), unused);

  await page.focus('consensus-lab >>> .play');
  assert.deepEqual(await heardOf(page, [' ', ' ', 'Enter', 'Enter']), [], 'what presses a button is the button’s');

  assert.deepEqual(await heardOf(page, ['?']), []);
  assert.notEqual(await focused(page), '', 'the list of keys is open');
  assert.deepEqual(await heardOf(page, ['Escape']), [], 'Escape closes the list, and not what the host has open');
  assert.deepEqual(await heardOf(page, ['Escape']), ['Escape']);
});

eachBrowser('with nohotkeys the page keeps its keys while the element has the focus', async ({ open }) => {
  const page = await open('/tests/fixture/embed.html', { height: 700 });
  await ask(page, (element) => {
    element.toggleAttribute('nohotkeys', true);
  });
  await listen(page);
  await page.focus('consensus-lab >>> .lab');
  const keys = ['ArrowRight', '.', 'x'];
  assert.deepEqual(await heardOf(page, keys), keys);
  await page.focus('consensus-lab >>> .play');
  assert.deepEqual(await heardOf(page, [' ', ' ']), []);
});
