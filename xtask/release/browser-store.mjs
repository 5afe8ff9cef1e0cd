// Records what the lab page leaves in a browser's storage, by using the built page in Chromium.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { serve } from '../serve.mjs';
import { launch } from '../test/browsers.mjs';
import { shownBy } from './stored-runs.mjs';

/** The address of each tab, and what is done in it. The last is the one that a later visit continues. */
const TABS = [
  { address: '#watercraft/w-08-take-over', crashes: [20] },
  { address: '#raft/fig-8', crashes: [60, 30] },
];

/** Runs in the page: crashes a node at each frame, which makes a branch. @param {number[]} frames */
async function crashAt(frames) {
  const element = /** @type {any} */ (document.querySelector('#lab'));
  await element.pause();
  await element.lab.finish();
  for (const frame of frames) {
    await element.seek(frame);
    const { name } = element.lab.frame().rows.find((/** @type {any} */ row) => row.status === 'running');
    await element.act(`crash ${name}`);
    await element.pause();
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

/** @param {string} folder - of the release; gets `store.json` */
export async function writeBrowserStore(folder) {
  const site = await serve();
  const browser = await launch('chromium');
  try {
    const shows = [];
    for (const { address, crashes } of TABS) {
      const page = await browser.newPage();
      await page.goto(`${site.url}/pkg/page/${address}`);
      await page.waitForSelector('#lab[ready]');
      await page.evaluate(crashAt, crashes);
      shows.push(await page.evaluate(`(${shownBy})(document.querySelector('#lab').lab)`));
      // The page saves a second after the last change.
      await new Promise((resolve) => setTimeout(resolve, 5000));
      await page.close();
    }
    const page = await browser.newPage();
    await page.goto(`${site.url}/tests/data/pages/blank.html`);
    const stored = await page.evaluate(dumpStorage);
    writeFileSync(path.join(folder, 'store.json'), `${JSON.stringify({ ...stored, shows })}\n`);
  } finally {
    await browser.close();
    await site.close();
  }
}
