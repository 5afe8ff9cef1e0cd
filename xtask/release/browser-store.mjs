// Records what the lab page leaves in a browser's storage, by using the built page in Chromium.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { PAGE, inChromium, storageOf } from './page.mjs';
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

/** @param {string} folder - of the release; gets `store.json` */
export function writeBrowserStore(folder) {
  return inChromium(async (open) => {
    const shows = [];
    for (const { address, crashes } of TABS) {
      const page = await open(PAGE + address);
      await page.waitForSelector('#lab[ready]');
      await page.evaluate(crashAt, crashes);
      shows.push(await page.evaluate(`(${shownBy})(document.querySelector('#lab').lab)`));
      // The page saves a second after the last change.
      await new Promise((resolve) => setTimeout(resolve, 5000));
      await page.close();
    }
    writeFileSync(path.join(folder, 'store.json'), `${JSON.stringify({ ...(await storageOf(open)), shows })}\n`);
  });
}
