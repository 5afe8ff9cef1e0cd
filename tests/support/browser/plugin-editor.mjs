// Helpers that drive the editor of plug-ins.

import { poll } from '../poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/**
 * Waits until the text of a part of the page matches, and returns it.
 * @param {Page} page
 * @param {string} selector
 * @param {RegExp} pattern
 */
export function untilText(page, selector, pattern) {
  const text = () => page.evaluate((part) => document.querySelector(part)?.textContent ?? '', selector);
  return poll(text).match(pattern, `The text of ${selector} does not match ${pattern}.`);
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
