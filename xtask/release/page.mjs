// Uses the built page in Chromium, for the fixtures that only a browser writes.

import { serve } from '../serve.mjs';
import { launch } from '../test/browsers.mjs';

/** @import { Page } from 'puppeteer-core' */

/** Opens a path of the repository in a new tab. @typedef {(path: string) => Promise<Page>} Open */

export const PAGE = '/pkg/page/';
/** A page of the same origin that runs none of the lab's code. */
export const BLANK = '/tests/data/pages/blank.html';

/**
 * Runs a browser with an empty profile, which all its tabs share.
 * @template T
 * @param {(open: Open) => Promise<T>} use
 */
export async function inChromium(use) {
  const site = await serve();
  const browser = await launch('chromium');
  try {
    return await use(async (path) => {
      const page = await browser.newPage();
      await page.setViewport({ width: 1280, height: 900 });
      await page.goto(site.url + path);
      return page;
    });
  } finally {
    await browser.close();
    await site.close();
  }
}

/** Runs in the page: both storages, without the code that the page reads them with. */
async function dumpStorage() {
  /** @type {(request: IDBRequest) => Promise<any>} */
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const database = await done(indexedDB.open('consensus-lab'));
  const store = database.transaction('runs').objectStore('runs');
  const [keys, values] = await Promise.all([done(store.getAllKeys()), done(store.getAll())]);
  database.close();
  const runs = Object.fromEntries(keys.map((/** @type {string} */ key, /** @type {number} */ at) => [key, values[at]]));
  return { localStorage: { ...localStorage }, runs };
}

/** What the lab page has left in the profile. It must have stored a run. @param {Open} open */
export async function storageOf(open) {
  return (await open(BLANK)).evaluate(dumpStorage);
}
