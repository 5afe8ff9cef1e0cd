// The Inside view: a protocol's sheets, here the blocks of it-chain.

import assert from 'node:assert/strict';
import { LIVE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, press, settle, textOf, textsOf, until, view } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

const SCRIPT = `title     Two blocks
protocol  itchain
nodes     A B C D E
seed      42
at 2s     tx mint alice 100 to A
at 4s     tx transfer alice bob 30 to C
at 7s     tamper 1 transaction at B
at 8s     leave E
run       9s
`;

/** Plays the script to its end and opens the view. @param {Page} page */
async function setStage(page) {
  await ask(page, () => undefined);
  await page.evaluate((script) => {
    /** @type {any} */ (document.querySelector('consensus-lab')).script = script;
  }, SCRIPT);
  await until(page, (element) => element.lab?.setup.title === 'Two blocks' && element.hasAttribute('ready'));
  await ask(page, async (element) => {
    await element.pause();
    await element.lab?.finish();
  });
  await view(page, 'inside');
  await ask(page, (element) => element.pause());
}

/**
 * Seeks to the frame whose story line contains `words`.
 * @param {Page} page
 * @param {string} words
 * @param {number} [by]
 */
async function goTo(page, words, by = 0) {
  await ask(
    page,
    async (element, wanted, away) => {
      const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
      const storyLine = lab
        .story(1, 1000)
        .find(({ sentence, reasons }) =>
          [sentence, ...reasons.map(({ text }) => text)].some((text) => text.startsWith(wanted)),
        );
      if (!storyLine) throw new Error(`No story line contains “${wanted}”.`);
      await element.seek(storyLine.frame + away);
    },
    words,
    by,
  );
}

/** The text of each table row. @param {Page} page */
const rows = (page) => textsOf(page, '.sheet tbody tr');

eachBrowser.short('a stored block is marked as a new row of its node for one step', async ({ open }) => {
  const page = await open();
  await setStage(page);
  await goTo(page, 'B stores block 2', -1);
  await poll(() => rows(page)).satisfies((all) =>
    assert.equal(all.filter((row) => row.includes('mint alice 100')).length, 5),
  );
  await ask(page, (element) => element.step(1, { key: false }));
  await poll(() => textsOf(page, '.sheet tr.is-new')).satisfies((fresh) =>
    assert.equal(fresh.filter((row) => row.startsWith('B2 new')).length, 1),
  );
  await poll(() => textOf(page, '.sheet caption')).match(/^Blocks · step \d+ of \d+.* row/);
  await goTo(page, 'E stores block 2', 40);
  await poll(() => rows(page)).satisfies((all) =>
    assert.ok(all.some((row) => row.startsWith('B2') && !row.includes('new'))),
  );
});

eachBrowser('a changed cell shows its old value, and a node that leaves loses its rows', async ({ open }) => {
  const page = await open();
  await setStage(page);
  await goTo(page, 'Block 1 is tampered with at B');
  await poll(() => textsOf(page, '.sheet td.changed')).satisfies((changed) => {
    assert.ok(changed.some((cell) => cell.startsWith('✓ → ')));
    assert.ok(changed.some((cell) => cell.includes('mallory')));
  });
  await goTo(page, 'E leaves');
  await poll(() => textsOf(page, '.sheet tr.is-gone')).satisfies((gone) => assert.equal(gone.length, 3));
  await ask(page, (element) => element.step(1, { key: false }));
  await poll(async () => (await rows(page)).at(-1) ?? '').match(/^E *left *no blocks$/);
});

eachBrowser('the node filter persists across frames', async ({ open }) => {
  const page = await open();
  await setStage(page);
  const select = await page.waitForSelector('consensus-lab >>> .sheet-bar select', { visible: true });
  await select?.select('2');
  await until(page, (element) => element.shadowRoot?.querySelectorAll('.sheet tbody').length === 1);
  await ask(page, (element) => element.step(-1));
  const shown = await rows(page);
  assert.ok(shown.length > 0 && shown[0]?.startsWith('C'), shown.join('\n'));
  // Before the block exists, none of it is shown.
  await ask(page, (element) => element.seek(0));
  await until(page, (element) => element.shadowRoot?.querySelectorAll('.sheet tbody').length === 0);
});

eachBrowser.slow('the table is accessible, also on a phone', async ({ open }) => {
  for (const size of [
    { width: 1280, height: 900 },
    { width: 360, height: 740 },
  ]) {
    const page = await open(LIVE, size);
    await setStage(page);
    await goTo(page, 'E leaves');
    await press(page, '.sheet-legend summary');
    await assertAccessible(page, 'consensus-lab');
    const found = await ask(page, (element) => {
      const table = element.shadowRoot?.querySelector('.sheet');
      const heads = [...(table?.querySelectorAll('tbody th.sheet-node') ?? [])];
      return {
        over: document.documentElement.scrollWidth - document.documentElement.clientWidth,
        bare: [...(table?.querySelectorAll('th') ?? [])].filter((head) => !head.hasAttribute('scope')).length,
        nodes: heads.map((head) => head.querySelector('b')?.textContent),
        scope: heads[0]?.getAttribute('scope'),
        headings: table?.querySelectorAll('tbody th[scope="row"]').length,
        spans: heads.map((head) => (head.getAttribute('colspan') ? 'above' : head.getAttribute('rowspan'))),
      };
    });
    const spans = size.width > 480 ? ['3', '3', '3', '3', '3'] : Array.from({ length: 5 }, () => 'above');
    assert.deepEqual(found, {
      over: 0,
      bare: 0,
      nodes: ['A', 'B', 'C', 'D', 'E'],
      scope: 'rowgroup',
      headings: 15,
      spans,
    });
  }
});

eachBrowser('a protocol without sheets has no Inside view, even if it is requested', async ({ open }) => {
  const page = await open();
  await ask(page, (element) => element.setAttribute('view', 'inside'));
  await settle(page);
  await press(page, '.view-button');
  await poll(() => textsOf(page, '.view-menu [data-view][aria-pressed="true"]')).deepEqual(['One table']);
  const entries = await textsOf(page, '.view-menu [data-view="inside"]');
  assert.deepEqual(entries, []);
});
