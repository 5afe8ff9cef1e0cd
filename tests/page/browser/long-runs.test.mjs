// A run that is longer than what the page plays at once.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, press, textOf, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const LATE_FAULT = 'protocol raft\nnodes A B C D E\nseed 3\nat 5h crash leader\nrun 18060s';

eachBrowser('an embed says that its run goes on, and Forward reaches the next table', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  await page.evaluate(async (script) => {
    await import('/pkg/element.js');
    document.body.innerHTML = '<consensus-lab id="lab" view="over-time" engine="in-page"></consensus-lab>';
    document.querySelector('consensus-lab').script = script;
  }, LATE_FAULT);
  await poll(() => textOf(page, '.notices')).match(/This run goes on until 5 h 1 min/);
  let presses = 0;
  await poll(async () => {
    presses += 1;
    await ask(page, (element) => element.step(1, 'key'));
    return ask(page, ({ status }) => status.timeMs);
  }).equal(5 * 3_600_000);
  assert.ok(presses <= 5, `${presses} presses`);
  await press(page, '.forward');
  await poll(() => textsOf(page, '.moment-head > b')).satisfies((times) => {
    assert.ok(times.includes('5 h 00 min 00.0 s'), `${times}`);
    assert.equal(new Set(times).size, times.length, `${times}`);
  });
});

eachBrowser('Embed names the limit that keeps a late fault out of the story', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await until(page, ({ lab }) => lab);
  await ask(page, (element, script) => Object.assign(element, { script }).ready.then(() => {}), LATE_FAULT);
  await until(page, ({ status }) => status.frames >= 50_000);
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await poll(() => page.$eval('.embed-story [role="status"]', (part) => part.textContent)).match(
    /only the first 50,000 steps, which end at 4 h/,
  );
  await poll(() => page.$eval('.embed-hosting', (part) => part.textContent)).match(/goes live only in pages of http/);
});
