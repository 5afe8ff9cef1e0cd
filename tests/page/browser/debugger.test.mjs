// Debugging one's own protocol in the page: find a failure, read its steps and lines, fix it, and search again.

import assert from 'node:assert/strict';
import { GENEROUS, LOCK, TWO_HOLDERS } from '../../support/lock.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  openChecker,
  reload,
  textOf,
  tool,
  until,
  untilInShadow,
  untilStoredRun,
  view,
} from '../../support/browser/lab.mjs';
import { edit, untilText } from '../../support/browser/plugin-editor.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** @param {Page} page @param {RegExp} pattern */
const untilVerdict = (page, pattern) => untilText(page, '#plugin-verdict', pattern);

/** @param {Page} page */
const codeOf = (page) => page.$eval('#plugin-source', (field) => field.value);

/** @param {Page} page */
const untilSteps = (page) =>
  until(
    page,
    ({ lab, frame, paused, shadowRoot }) =>
      paused && frame === lab?.mainFailure() && shadowRoot.querySelector('[data-steps]'),
  );

/** Waits until a highlighted line with this text is in view. @param {Page} page @param {string} text */
function untilLine(page, text) {
  const isShown = (wanted) => {
    const host = document.getElementById('plugin-code');
    const line = [...(host.shadowRoot?.querySelectorAll('.step-line') ?? [])].find((one) =>
      one.textContent.includes(wanted),
    );
    const [inner, outer] = [line?.getBoundingClientRect(), host.getBoundingClientRect()];
    return inner?.top >= outer.top && inner.bottom <= outer.bottom;
  };
  return page.waitForFunction(isShown, { polling: 50 }, text);
}

eachBrowser('a bug is found, shown at its lines, fixed, saved as a test, and searched for again', async ({ open }) => {
  const page = await open(undefined, { width: 1366 });
  await page.evaluate(() => Object.defineProperty(navigator, 'hardwareConcurrency', { value: 1 }));
  await choose(page, 'New protocol');
  await untilVerdict(page, /No failure so far/);
  await edit(page, '\n'.repeat(100) + GENEROUS);
  await until(page, ({ lab }) => lab?.setup.protocol.key === 'lock');
  await page.locator('#plugin-search').click();
  await untilSteps(page);
  await untilVerdict(page, /This run fails/);
  await untilLine(page, "s.mode = 'holding'");
  await untilInShadow(page, '#plugin-code >>> .step-values ::-p-text(holding)');
  await untilInShadow(page, '#plugin-code >>> .step-line span[class]');
  await ask(page, (element) => element.seek(element.lab.startFrame() + 1));
  await untilLine(page, 'lock(ctx');
  await assertAccessible(page, '#plugin-editor');

  await edit(page, LOCK);
  await untilVerdict(page, /This run now holds/);
  await untilText(page, '#plugin-difference', /differs at step \d/);
  await page.waitForFunction(() => document.title.startsWith('Replay'));
  await poll(() => textOf(page, '.steps-head')).match(/with your edit/);
  const about = await textOf(page, '.about');
  assert.doesNotMatch(about, /violated|promised/);
  const failures = await ask(page, ({ shadowRoot }) => shadowRoot.querySelectorAll('.step.is-failure').length);
  assert.equal(failures, 0);
  await untilLine(page, 'if (s.given)');
  const failed = await page.$('#lab[failed]');
  assert.equal(failed, null);
  const saved = await page.evaluate(async () => {
    let url;
    HTMLAnchorElement.prototype.click = function () {
      url = this.href;
    };
    document.getElementById('plugin-save').click();
    return (await fetch(url)).text();
  });
  assert.match(saved, /# origin: search property=one_holder.*expect +property one_holder\nverdict +holds\n$/s);
  await untilText(page, '#plugin-status', /one_holder-\w+\.txt.* lock\.failures/);

  await page.locator('#plugin-search').click();
  await untilText(page, '#plugin-result', /of 60 s.* [1-9][\d,]{2,} timed runs|No failure found/);
  // Skips the rest of the search's time. A worker may have ended meanwhile.
  for (const worker of page.workers().filter((one) => one.url().includes('checker-worker'))) {
    const skip = () => {
      for (const clock of [Date, performance]) {
        const now = clock.now.bind(clock);
        clock.now = () => now() + 60_000;
      }
    };
    worker.evaluate(skip).catch(() => {});
  }
  await untilText(page, '#plugin-result', /^✓ No failure found.*not a proof/);
  await edit(page, GENEROUS);
  await untilVerdict(page, /This run still fails/);
  await untilText(page, '#plugin-result', /^For older code/);
  await untilSteps(page);
});

eachBrowser(
  'a served failure opens beside its code, and edits outlast a search, Back and a reload',
  async ({ open, intercept }) => {
    const files = { '/own/plugin': GENEROUS.replaceAll('\n', '\r\n'), '/own/script': TWO_HOLDERS };
    intercept((file) => files[file] && { status: 200, contentType: 'text/plain', body: files[file] });
    const page = await open(`${PAGE}?plugin=/own/plugin&src=/own/script`, { width: 1366 });
    await untilSteps(page);
    await untilLine(page, 'Grant(ctx');
    await untilVerdict(page, /This run fails$/);

    await page.locator('#plugin-close').click();
    await view(page, 'state');
    await openChecker(page);
    await page.locator('#find').click();
    await page.waitForSelector('.checker-buttons');
    await page.waitForSelector('.checker-form .main-button:not([disabled])');
    await page.locator('.checker-buttons .main-button').click();
    await untilSteps(page);
    await page.waitForSelector('#plugin-editor:not([hidden])');
    await edit(page, LOCK);
    await untilVerdict(page, /now holds/);
    await tool(page, 'rules');
    await page.waitForSelector('.checker-older:not([hidden])');
    await page.locator('#edit-plugin').click();
    await page.waitForSelector('#plugin-editor:not([hidden])');

    await page.evaluate(() => history.back());
    await untilVerdict(page, /Run of older code/);
    const code = await codeOf(page);
    assert.equal(code, LOCK);
    await page.locator('#plugin-replay').click();
    await untilVerdict(page, /now holds/);

    await page.locator('#plugin-search').click();
    await edit(page, `${LOCK}}`);
    await untilVerdict(page, /Cannot replay/);
    await untilText(page, '#plugin-result', /^For older code/);
    await untilText(page, '#plugin-search', /Search again/);
    await untilStoredRun(page, (text) => text.includes('if (s.given)'));
    await reload(page);
    await untilVerdict(page, /Run of older code/);
    await poll(() => codeOf(page)).equal(`${LOCK}}`);
    await edit(page, GENEROUS);
    await untilVerdict(page, /This run fails/);
  },
  { allowed: [/404: \/own\//] },
);
