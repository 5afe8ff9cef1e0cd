// Helpers that drive the editor of plug-ins.

import { ask, untilHead } from './lab.mjs';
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

/** @param {Page} page @param {string} name @param {string | number[]} content */
export async function dropFile(page, name, content) {
  await untilHead(page);
  await page.evaluate(
    (file, data) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([typeof data === 'string' ? data : new Uint8Array(data)], file));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    },
    name,
    content,
  );
}

/** Waits for a run of this protocol. @param {Page} page @param {string} key */
export const untilProtocol = (page, key) => poll(() => ask(page, ({ lab }) => lab.setup.protocol.key)).equal(key);
