// Reads what the lab page keeps of the user's texts.

import { untilHead } from './lab.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** The drafts that outlast the tab, the latest first. @param {Page} page */
export function draftsIn(page) {
  return page.evaluate(() =>
    Object.entries(localStorage)
      .flatMap(([key, json]) => (key.startsWith('consensus-lab.drafts.') ? [JSON.parse(json)] : []))
      .sort((one, other) => other.savedAt - one.savedAt),
  );
}

/** @param {Page} page */
export const draftTexts = async (page) => (await draftsIn(page)).map(({ text }) => text);

/** Opens the library's list of runs and drafts. @param {Page} page */
export async function openRunList(page) {
  await untilHead(page);
  await page.locator('#scenario').click();
  await page.waitForSelector('#scenarios:not([aria-busy])');
  await page.locator('[data-section="runs"]').click();
}

/** Chooses an entry of that list. @param {Page} page @param {string} words - the start of its label */
export async function chooseListed(page, words) {
  await openRunList(page);
  await page.locator(`#scenarios [data-words^="${words}"]`).click();
}

/** Closes the tab, and opens an address in a new one of the same browser. @param {Page} page @param {string} url */
export async function laterVisit(page, url) {
  const next = await page.browserContext().newPage();
  next.setDefaultTimeout(page.getDefaultTimeout());
  await page.goto('about:blank');
  await page.close();
  await next.goto(url);
  return next;
}
