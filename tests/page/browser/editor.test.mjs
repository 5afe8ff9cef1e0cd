// The script editor: diagnostics, completions, and the fallback to a plain text field.

import assert from 'node:assert/strict';
import { LIVE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  choose,
  early,
  openEditor,
  pauseLed,
  reload,
  until,
  untilHead,
  untilInShadow,
  write,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** The modifier of the editor's standard keys. */
const MOD = process.platform === 'darwin' ? 'Meta' : 'Control';

/** @typedef {import('puppeteer-core').Page} Page */

const FIVE = `title Five mistakes
protocol raft
noeds Jean Michel Zoé
params hartbeat=1s
at 4 s crash Jean
at 5s crahs Jean
run 9s
expect role some is leader
expect rol some is leader
`;

/** Opens the editor and waits for CodeMirror. @param {Page} page */
async function openCodeMirror(page) {
  await pauseLed(page);
  await openEditor(page);
  await untilInShadow(page, '#code >>> .cm-content');
}

/** The listed diagnostics. @param {Page} page */
function problems(page) {
  return page.$$eval('#problems li', (all) => all.map((one) => one.textContent?.replace(/: expected.*?\./, '') ?? ''));
}

/** @param {Page} page @param {number} count */
const untilProblems = (page, count) => poll(() => problems(page)).satisfies((all) => assert.equal(all.length, count));

const scriptOf = (/** @type {Page} */ page) =>
  page.$eval('#script', (field) => /** @type {HTMLTextAreaElement} */ (field).value);

/** Presses keys together. @param {Page} page @param {...import('puppeteer-core').KeyInput} keys */
async function chord(page, ...keys) {
  for (const key of keys) await page.keyboard.down(key);
  for (const key of keys.toReversed()) await page.keyboard.up(key);
}

eachBrowser.short('five errors are shown at once, and each has a one-click fix', async ({ open }) => {
  const page = await open();
  await openCodeMirror(page);
  await write(page, FIVE);
  await poll(() => problems(page)).deepEqual([
    'Line 3: No line starts with “noeds” → nodes',
    'Line 4: There is no parameter “hartbeat” → heartbeat',
    'Line 5: Write the time without a space before its unit. → 4s',
    'Line 6: There is no action “crahs”. → crash',
    'Line 9: There is no column “rol” → role',
  ]);
  await poll(() => page.$eval('#problems [role="status"]', (element) => element.textContent)).equal('5 problems');
  await poll(() => page.$$eval('#code >>> .cm-line .error', (all) => all.map((one) => one.textContent))).deepEqual([
    'noeds',
    'hartbeat',
    '4 s',
    'crahs',
    'rol',
  ]);
  await poll(async () => (await page.$$('#code >>> .signs .error')).length).equal(5);
  await assertAccessible(page);
  for (let left = 5; left > 0; left -= 1) {
    await untilProblems(page, left);
    const fix = '#problems li button:nth-of-type(2)';
    // Firefox's driver does not scroll to a button that its panel hides, as long as that lies within the window.
    await page.$eval(fix, (button) => button.scrollIntoView({ block: 'center' }));
    await page.locator(fix).click();
  }
  await untilProblems(page, 0);
  await chord(page, 'Control', 'Enter');
  await until(page, (element) => element.lab?.setup.title === 'Five mistakes');
});

eachBrowser('F8 goes from problem to problem, and Tab leaves the field', async ({ open }) => {
  const page = await open();
  await openCodeMirror(page);
  await write(page, FIVE);
  await untilProblems(page, 5);
  const selected = () => page.evaluate(() => String(document.getSelection()));
  await page.locator('#problems li button').click();
  await poll(selected).equal('noeds');
  await page.keyboard.press('F8');
  await poll(selected).equal('hartbeat');
  await page.keyboard.press('Tab');
  await poll(() => page.evaluate(() => document.activeElement?.id)).equal('run');
});

eachBrowser('completions are offered while typing, and every edit can be undone', async ({ open }) => {
  const page = await open();
  await openCodeMirror(page);
  await write(page, 'protocol raft\nnodes Jean Michel\n');
  await page.locator('#code >>> .cm-content').click();
  await chord(page, MOD, 'End');
  await page.keyboard.type('at 4s cras');
  // The list for an earlier letter stays open, and ignores keys, until the next one is ready.
  const offer = '#code >>> .cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled) li';
  await poll(() => page.$eval(offer, (first) => first.checkVisibility() && first.textContent)).match(/^crash/);
  await page.keyboard.press('ArrowDown');
  await page.waitForSelector('#code >>> .cm-tooltip-autocomplete li[aria-selected]', { visible: true });
  await page.keyboard.press('Enter');
  await poll(() => scriptOf(page)).equal('protocol raft\nnodes Jean Michel\nat 4s crash');
  await page.locator('#recorded').click();
  await poll(() => scriptOf(page)).doesNotMatch(/crash$/);
  await page.locator('#code >>> .cm-content').click();
  await chord(page, MOD, 'z');
  await poll(() => scriptOf(page)).equal('protocol raft\nnodes Jean Michel\nat 4s crash');
});

eachBrowser('touch devices get a plain field, which also shows diagnostics', async ({ open }) => {
  const page = await open(LIVE, {
    before: early(() => {
      const ask = window.matchMedia.bind(window);
      window.matchMedia = (query) => ask(query === '(pointer: coarse)' ? 'all' : query);
    }),
  });
  await pauseLed(page);
  await openEditor(page);
  await write(page, FIVE);
  await untilProblems(page, 5);
  await page.locator('#problems li button:nth-of-type(2)').click();
  await untilProblems(page, 4);
  await poll(() => scriptOf(page)).match(/^nodes Jean/m);
  await page.locator('#put-back').click();
  await untilProblems(page, 5);
  const isPlain = await page.$eval('#script', (field) => field.checkVisibility());
  assert.equal(isPlain, true);
});

eachBrowser('the editor works under a policy that forbids inline styles', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  await page.evaluate(() => {
    const policy = document.createElement('meta');
    policy.httpEquiv = 'Content-Security-Policy';
    policy.content = "style-src 'self'; img-src 'self'";
    document.head.append(policy);
  });
  await openEditor(page);
  await untilInShadow(page, '#code >>> .cm-content');
  await write(page, FIVE);
  await untilProblems(page, 5);
  await poll(() => page.$eval('#code >>> .cm-line .error', (word) => getComputedStyle(word).textDecorationStyle)).equal(
    'wavy',
  );
});

eachBrowser(
  'a line links to the frame that it caused, and the script can be run up to the current line',
  async ({ open }) => {
    const page = await open();
    await openCodeMirror(page);
    await write(page, 'protocol raft\nnodes Jean Michel Zoé\nat 2s crash Jean\nat 4s restart Jean\nrun 6s\n');
    await untilInShadow(page, '#code >>> .cm-line:nth-of-type(3)');
    await page.locator('#code >>> .cm-line:nth-of-type(3)').click();
    await chord(page, 'Control', 'Shift', 'Enter');
    await until(page, (element) => element.lab?.setup.endMs === 6000 && element.frame > 0);
    const where = () =>
      page.$eval('#lab', (element) => {
        const { sentence, timeMs } = /** @type {any} */ (element).lab.frame();
        return [timeMs, sentence];
      });
    await poll(where).deepEqual([2000, 'Jean crashes. Whatever it has not written to disk is lost.']);
    const shownLine = () => page.$eval('#code >>> .cm-line.shown', (line) => line.textContent);
    await poll(shownLine).equal('at 2s crash Jean');
    // A node's start is also caused by a line, and nothing runs beyond that line.
    const frames = () => page.$$eval('#code >>> .frames .cm-gutterElement span', (all) => all.length - 1);
    await poll(frames).equal(2);
    await untilInShadow(page, '#code >>> .frames .cm-gutterElement:nth-of-type(2)');
    await page.locator('#code >>> .frames .cm-gutterElement:nth-of-type(2)').click();
    await until(page, (element) => element.frame === 1);
    await poll(shownLine).equal('nodes Jean Michel Zoé');
    // Edited text has not been run yet.
    await page.locator('#code >>> .cm-line:nth-of-type(3)').click();
    await page.keyboard.type(' ');
    await poll(frames).equal(0);
  },
);

eachBrowser.slow(
  'a script that is being edited survives a reload, whether or not it has run',
  async ({ open, url }) => {
    const page = await open();
    const assertReloadKeeps = async (/** @type {string} */ script) => {
      await reload(page);
      await untilInShadow(page, '#editor:not([hidden]) #code >>> .cm-content');
      const kept = await scriptOf(page);
      assert.equal(kept, script);
    };
    await openCodeMirror(page);
    await write(page, FIVE);
    await assertReloadKeeps(FIVE);
    await page.keyboard.type('# ');
    const typed = await poll(() => scriptOf(page)).match(/# /);
    await assertReloadKeeps(typed);

    // With saving turned off, only the URL describes the run, and it contains no comments.
    page.once('dialog', (dialog) => dialog.accept());
    await page.$eval('#keep', (box) => box.click());
    const valid = 'title Mine\nprotocol raft\nnodes a b # two are enough\n';
    await write(page, valid);
    await page.locator('#run').click();
    await until(page, (element) => element.lab?.setup.title === 'Mine');
    await assertReloadKeeps(valid);
    await assertReloadKeeps(valid);

    await choose(page, 'raft/fig-8');
    await until(page, () => document.querySelector('#script').value.includes('Figure 8'));
    await page.goto('about:blank');
    await page.goto(url + LIVE);
    await untilHead(page);
    const isClosed = await page.$eval('#editor', (editor) => editor.hidden);
    assert.equal(isClosed, true, 'an unmodified scenario is not a draft');
    await openEditor(page);
    await page.locator('#restore-draft').click();
    await poll(() => scriptOf(page)).equal(valid, 'the last script is still offered');

    await page.goto('about:blank');
    await page.goto(`${url}${PAGE}#raft/fig-8`);
    await untilHead(page);
    const script = await scriptOf(page);
    assert.match(script, /Figure 8/, 'a draft does not attach itself to another address');
  },
);
