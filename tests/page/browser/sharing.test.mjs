// Links that the page writes, opened by another user.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  early,
  pauseLed,
  press,
  runOn,
  textsOf,
  until,
  untilToast,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** Runs in the page: notes when the page has written its own address. */
function noteAddressWrites() {
  const { replaceState } = history;
  history.replaceState = (state, unused, address) => {
    replaceState.call(history, state, unused, address);
    if (address) window.hasWrittenAddress = true;
  };
}

eachBrowser.main('a link leads another reader to the same moment', async ({ open, url }) => {
  const page = await open();
  await pauseLed(page);
  await press(page, '.head-offers > [aria-disabled="false"]');
  await until(page, ({ hasActions }) => hasActions);
  await runOn(page, 2000);
  await ask(page, (element) => element.seek('70%'));
  const link = await ask(page, (element) => element.toURL());
  const moment = () => ({
    frame: /** @type {any} */ (document.querySelector('consensus-lab')).frame,
    fingerprint: /** @type {any} */ (document.querySelector('consensus-lab')).lab.frame().fingerprint,
  });
  const here = await page.evaluate(moment);
  const other = await open(link.slice(url.length), { before: early(noteAddressWrites) });
  await ask(other, () => undefined);
  const there = await other.evaluate(moment);
  assert.deepEqual(there, here);
  await until(other, () => window.hasWrittenAddress);
  const notices = await textsOf(other, '.notice');
  assert.deepEqual(notices, []);
  const hash = await other.evaluate(() => location.hash);
  assert.match(hash, /^#v5\./, 'the URL remains shareable');
});

eachBrowser('a link restores the verdict, branch, view and recorded length', async ({ open, url }) => {
  const page = await open();
  await choose(page, 'watercraft/w-03-crossed-dials');
  await until(page, (element) => element.lab?.setup.endMs);
  await ask(page, async (element) => {
    await element.pause();
    await element.lab?.finish();
    await element.seek({ marker: 'failure' });
    await element.act(`crash ${element.lab?.frame().rows[0]?.name}`);
    await element.lab?.finish();
    await element.seek('40%');
  });
  // A run opens on its cards anyway.
  await view(page, 'state');
  const picture = (of) =>
    ask(of, (element) => ({
      outcome: element.shadowRoot?.querySelector('.outcome')?.className,
      verdict: element.outcome?.words,
      expectations: element.outcome?.expectations.map((one) => one.status),
      frame: element.frame,
      frames: element.status?.frames,
      name: element.status?.branches.find((one) => one.id === element.branch)?.name,
      tab: element.shadowRoot?.querySelector('.lab')?.getAttribute('data-view'),
      place: element.shadowRoot?.querySelector('.place .where')?.textContent?.split(' · ')[0],
    }));
  const here = await picture(page);
  assert.match(here.verdict ?? '', /broken|holds/);
  await page.locator('#share-more').click();
  await page.locator('#share').click();
  await untilToast(page, /^(Copied|Not copied).* contains only the shown branch/);
  const link = await ask(page, (element) => element.toURL());
  // The sender's own browser would continue its stored run instead of reading the link.
  const reader = await open(link.slice(url.length));
  await poll(() => picture(reader)).deepEqual(here);
  // The header stays empty until it can show the right run.
  const head = await reader.waitForFunction(() => {
    const nodes = /** @type {HTMLInputElement} */ (document.querySelector('#nodes'));
    const title = document.querySelector('#lab')?.shadowRoot?.querySelector('.title');
    return nodes.value === '' ? null : [nodes.value, title?.textContent];
  });
  const firstHead = await head.jsonValue();
  const title = await ask(page, (element) => element.lab?.setup.title);
  assert.deepEqual(firstHead, ['3', title]);
});
