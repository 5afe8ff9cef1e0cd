// Browsers keep a large IndexedDB value in a file, and may deliver it after its transaction has completed.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';

const SIZES = [10, 100_000, 3_000_000, 10];

/** Evaluates `check` in an empty page with `texts`, which compress badly. */
async function withTexts({ browser, url }, check) {
  // The harness's own pages are private, and keep their databases in memory.
  const page = await browser.newPage();
  await page.goto(`${url}/tests/data/pages/blank.html`);
  await page.evaluate((sizes) => {
    const word = () => Math.random().toString(36).slice(2);
    window.texts = sizes.map((size) => Array.from({ length: size / 10 }, word).join(''));
  }, SIZES);
  return page.evaluate(check).finally(() => page.close());
}

eachBrowser.both('the page reads long runs from its store', async (scene) => {
  const areWhole = await withTexts(scene, async () => {
    const { load, put } = await import('/www/page/storage/store.js');
    for (const [key, text] of window.texts.entries()) await put({ [key]: { format: 1, text, savedAt: 1 } });
    const entries = await load();
    return window.texts.map((text, key) => entries.get(String(key)).text === text);
  });
  assert.deepEqual(areWhole, [true, true, true, true]);
});

eachBrowser.both('a node reads large entries from its store', async (scene) => {
  const areWhole = await withTexts(scene, async () => {
    const { indexedDbStore } = await import('/www/runtime/stores.js');
    const store = indexedDbStore('large');
    for (const text of window.texts) await store.append(text);
    const thrown = new Promise((_, reject) => addEventListener('error', ({ error }) => reject(error)));
    const entries = await Promise.race([store.read(), thrown]);
    return window.texts.map((text, index) => entries[index] === text);
  });
  assert.deepEqual(areWhole, [true, true, true, true]);
});
