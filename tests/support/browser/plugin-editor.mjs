// Helpers that drive the editor of plug-ins.

import assert from 'node:assert/strict';

/** @typedef {import('puppeteer-core').Page} Page */

/** @param {Page} page @param {string} selector @param {RegExp} pattern */
export async function untilText(page, selector, pattern) {
  const found = await page
    .waitForFunction(
      (part, source) => {
        const text = document.querySelector(part)?.textContent ?? '';
        return new RegExp(source).test(text) && text;
      },
      { polling: 50 },
      selector,
      pattern.source,
    )
    .catch(async (error) =>
      assert.fail(`${selector} reads “${await page.$eval(selector, (part) => part.textContent)}”: ${error}`),
    );
  return found.jsonValue();
}

/** @param {Page} page @param {string} text */
export function edit(page, text) {
  return page.$eval(
    '#plugin-source',
    (field, source) => {
      field.value = source;
      field.dispatchEvent(new Event('input', { bubbles: true }));
    },
    text,
  );
}
