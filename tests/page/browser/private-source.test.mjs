// A protocol's source leaves the page only when the user shares it, and stays in the browser only while saving is on.

import assert from 'node:assert/strict';
import { readLink } from '../../../www/lab/run/saved/link.js';
import { draftTexts, laterVisit, openRunList } from '../../support/browser/drafts.mjs';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  openExports,
  reload,
  storedRuns,
  until,
  untilStoredRun,
  untilToast,
} from '../../support/browser/lab.mjs';
import { dropFile, edit, untilProtocol, untilText } from '../../support/browser/plugin-editor.mjs';
import { toy } from '../../support/plugins.mjs';
import { poll } from '../../support/poll.mjs';

const CODE = toy('s.n += 1 /* homework */');
const MAP = { version: 3, sources: ['config.json'], mappings: 'AAAA', sourcesContent: ['a secret token'] };
const BUNDLE = `${CODE}\n//# sourceMappingURL=data:application/json;base64,${btoa(JSON.stringify(MAP))}\n`;

/** A text, with the contents of the links and source maps in it. */
async function unpacked(text) {
  const links = await Promise.all((text.match(/#v\d\.[\w-]+/g) ?? []).map(readLink));
  const all = text + JSON.stringify(links);
  return all + [...all.matchAll(/base64,([\w+/=]+)/g)].map(([, data]) => atob(data));
}

/** Pauses after some steps, and returns the address once it is a link to that run. */
async function pausedAddress(page) {
  const address = await ask(page, async (element) => {
    await element.pause();
    await element.lab.advance({ untilMs: 10_000, eventsMax: 100 });
    await element.seek(1);
    await element.seek('100%');
    return element.toAddress();
  });
  return poll(() => page.evaluate(() => location.hash)).equal(address);
}

async function withCode(open, code) {
  const page = await open();
  await dropFile(page, 'toy.js', code);
  await untilProtocol(page, 'toy');
  return page;
}

const codeOf = (page) => ask(page, ({ lab }) => lab.setup.core?.js);

eachBrowser.main('only a link, an embed and a saved run carry the source, and they say so', async ({ open }) => {
  const page = await withCode(open, BUNDLE);
  const address = await pausedAddress(page);
  await poll(() => unpacked(address)).doesNotMatch(/homework/);

  await page.evaluate(() => {
    window.exported = [];
    navigator.clipboard.writeText = async (text) => void window.exported.push(text);
    URL.createObjectURL = (blob) => {
      void blob.text().then((text) => window.exported.push(text));
      return 'about:blank';
    };
    HTMLAnchorElement.prototype.click = () => {};
  });
  const next = async () => unpacked(await poll(() => page.evaluate(() => window.exported.shift())).ok());
  await openExports(page);
  await untilText(page, '#share-source', /^The link and the embed contain the whole source of the protocol “toy”\.$/);
  const entries = await page.$$eval('#share-menu button', (all) => all.map((one) => one.textContent));
  const choice = (index) => page.$$eval('#share-menu button', (all, at) => all[at].click(), index);
  const carriers = [];
  for (const [index, entry] of entries.entries()) {
    // A PNG is made from the SVG.
    if (/^(PNG|Print|Present|Slides|Embed)/.test(entry)) continue;
    await choice(index);
    const text = await next();
    assert.doesNotMatch(text, /secret token/, entry);
    if (text.includes('homework')) carriers.push(entry);
  }
  assert.deepEqual(carriers, ['Copy link', 'Run with all branches and the source']);
  await untilToast(page, /^Copied the link.* contains the whole source of the protocol “toy”\.$/);

  await openExports(page);
  await choice(entries.indexOf('Slides (HTML)'));
  const slides = await next();
  assert.ok(slides.includes('#v5.') && !slides.includes('homework'));

  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed …)').click();
  await untilText(page, '.embed-source', /^The snippet contains the whole source/);
  await page.select('.embed [name="view"]', '');
  const snippet = await poll(() => page.$eval('.embed textarea[readonly]', ({ value }) => value)).match(/homework/);
  await poll(() => unpacked(snippet)).doesNotMatch(/secret token/);
});

eachBrowser('an address opens for its author, and keeps a linked source only until an edit', async ({ open, url }) => {
  const author = await withCode(open, CODE);
  const address = await pausedAddress(author);
  const link = await ask(author, (element) => element.toURL());
  await choose(author, 'watercraft/w-03-crossed-dials');
  await untilProtocol(author, 'watercraft');
  await openRunList(author);
  await author.locator('#scenarios [data-id^="run "]').click();
  await poll(() => author.evaluate(() => location.hash)).equal(address, 'the list of open runs adds no source');
  const later = await laterVisit(author, url + PAGE + address);
  await poll(() => codeOf(later)).equal(CODE);

  const stranger = await open(PAGE + address);
  await until(stranger, ({ shadowRoot }) => /not contain the source of “toy”/.test(shadowRoot.textContent));

  const reader = await open(link.slice(url.length));
  const linked = await pausedAddress(reader);
  await poll(() => unpacked(linked)).match(/homework/);
  await reader.waitForSelector('#plugin-editor:not([hidden])');
  await edit(reader, `${CODE}// my solution`);
  await poll(() => codeOf(reader)).match(/my solution/);
  const edited = await pausedAddress(reader);
  await poll(() => unpacked(edited)).doesNotMatch(/my solution/);
});

eachBrowser('turning saving off asks first, deletes the source, and stores no more of it', async ({ open, url }) => {
  const page = await withCode(open, CODE);
  await untilStoredRun(page, (text) => text.includes('homework'));
  const untick = async (answer) => {
    const asked = new Promise((resolve) => page.once('dialog', (dialog) => resolve(dialog[answer]())));
    await Promise.all([page.$eval('#keep', (box) => box.click()), asked]);
  };
  await untick('dismiss');
  const kept = [await page.$eval('#keep', ({ checked }) => checked), await draftTexts(page)];
  assert.deepEqual(kept, [true, [CODE]]);
  await untilStoredRun(page, (text) => text.includes('homework'));
  await untick('accept');
  await untilToast(page, /deleted/);

  const edited = `${CODE}// more homework`;
  await edit(page, edited);
  await poll(() => codeOf(page)).equal(edited);
  await pausedAddress(page);
  await edit(page, `${edited}\n}`);
  await reload(page);
  await poll(() => codeOf(page)).equal(edited, 'the tab itself keeps its code');
  await poll(() => page.$eval('#plugin-source', ({ value }) => value)).equal(`${edited}\n}`);
  const later = await laterVisit(page, `${url}/tests/data/pages/blank.html`);
  const left = [await later.evaluate(() => ({ ...localStorage, ...sessionStorage })), await storedRuns(later)];
  assert.deepEqual(left, [{ 'consensus-lab.keep': 'no' }, []]);
});
