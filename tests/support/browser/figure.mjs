// Helpers that read and drive the first built figure of a page, without asking for its lab.

import assert from 'node:assert/strict';
import { poll } from '../poll.mjs';
import { ask, drawn, until, untilInShadow } from './lab.mjs';

/** Presses one of its controls, such as `.forward`. */
export async function pressInFigure(page, selector) {
  const button = await untilInShadow(page, `.lab-controls >>> ${selector}`);
  await button.evaluate((one) => one.scrollIntoView({ block: 'center', behavior: 'instant' }));
  await drawn(page);
  await button.click();
}

/** The headlines of its cards that are whole in view. */
export function headlinesInView(page) {
  return page.$eval('.lab-cards', (strip) => {
    const room = strip.getBoundingClientRect();
    const isWhole = ({ left, right }) => left >= room.left - 2 && right <= room.right + 2;
    const cards = [...strip.children].filter((card) => isWhole(card.getBoundingClientRect()));
    return cards.map((card) => card.querySelector('.lab-headline').textContent);
  });
}

/** Checks that the page has loaded no engine and started no worker. */
export async function assertLight(page) {
  const files = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
  const heavy = files.filter((name) => /\.wasm$|\/(open|stage)-[A-Z\d]{8}\b/.test(name));
  // MkDocs has a worker of its own.
  const workers = page.workers().flatMap((worker) => (worker.url().includes('/search/') ? [] : worker.url()));
  assert.deepEqual({ heavy, workers }, { heavy: [], workers: [] });
}

/** Checks that the figure is light until Try it, and that it then has the lab with its actions. */
export async function assertTryIt(page) {
  await page.$eval('consensus-lab', (element) => element.scrollIntoView());
  await untilInShadow(page, '.lab-controls >>> .try-it');
  await assertLight(page);
  await pressInFigure(page, '.try-it');
  await until(page, (element) => element.hasAttribute('ready'));
  await poll(() => ask(page, ({ shadowRoot }) => shadowRoot.querySelectorAll('.head-offers button').length)).ok();
}
