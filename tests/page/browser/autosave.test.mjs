// The runs that the lab page saves in the browser: a reload restores them in every tab, bad stored data is handled, and
// embeds save nothing.

import assert from 'node:assert/strict';
import { sampled } from '../../../xtask/test/tier.mjs';
import { LIVE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  continueStored,
  drop,
  early,
  openExports,
  reload,
  startCourse,
  storedRuns,
  textOf,
  until,
  untilHead,
  untilStoredRun,
  untilToast,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** The state of the shown run that must survive a reload. @param {Page} page */
function placeOf(page) {
  return ask(page, (element) => {
    const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
    const { branch, frame, branches } = lab.status();
    return {
      protocol: lab.setup.protocol.key,
      seed: lab.setup.seed,
      branch,
      frame,
      fingerprint: lab.frame().fingerprint,
      script: lab.script(),
      isFree: element.isFree,
      view: element.shownView,
      branches: branches.map(({ name, parent, fork, frames }) => ({ name, parent, fork, frames })),
    };
  });
}

/**
 * Sets up a live cluster with one manually crashed node, and another crashed earlier in its history.
 * @param {Page} page
 */
async function actByHand(page) {
  await ask(page, async (element) => {
    await element.pause();
    const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
    await lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: 20 });
    await element.seek(Number.MAX_SAFE_INTEGER);
    const [one, other] = lab.frame().rows.map((row) => row.name);
    await element.act(`crash ${one}`);
    await lab.advance({ untilMs: lab.status().endMs + 3000, eventsMax: 10_000 });
    await element.seek(15);
    await element.act(`crash ${other}`);
    await lab.advance({ untilMs: lab.status().endMs + 2000, eventsMax: 10_000 });
    await element.act(`restart ${other}`);
    const { frame } = lab.status();
    await element.strike(frame);
    await element.show(1, 16);
    element.view = 'messages';
  });
  await until(page, (element) => element.shownView?.tab === 'messages');
}

/** Replaces the text of the only stored run. @param {Page} page @param {string} text */
async function spoil(page, text) {
  await page.evaluate(async (garbage) => {
    const { keys, values, put } = await import('/tests/support/browser/run-database.js');
    const [[key], [entry]] = [await keys(), await values()];
    await put({ [key]: { ...entry, text: garbage, savedAt: Date.now() } });
  }, text);
}

/** Waits until the store holds the shown moment. @param {Page} page */
async function untilStored(page) {
  const { frame, branch } = await placeOf(page);
  const address = new URL(await ask(page, (element) => element.toURL())).hash;
  return untilStoredRun(page, (text) => {
    const record = JSON.parse(text.slice(text.indexOf('\n')));
    return record.frame === frame && record.branch === branch && record.address === address;
  });
}

/** Opens the list of the other runs. @param {Page} page */
async function openList(page) {
  await untilHead(page);
  await page.locator('#scenario').click();
  await page.locator('[data-section="runs"]').click();
  await page.waitForSelector('#scenarios:not([aria-busy]) [data-section="runs"][aria-selected="true"]');
}

/** @param {Page} page */
const listedLabels = (page) => page.$$eval('#scenarios :has(> .discard)', (all) => all.map((one) => one.dataset.words));

/** Opens that list, and returns its labels once it has `count`. @param {Page} page @param {number} count */
async function listed(page, count) {
  await openList(page);
  return poll(() => listedLabels(page)).satisfies((labels) => assert.equal(labels.length, count));
}

/** Waits until the page has read the store, after which it hides a button of the notice. @param {Page} page */
const untilStoreRead = (page) => page.waitForSelector('#kept-go-on[hidden]');

/** Call it after a page load. @param {Page} page */
async function assertNoneListed(page) {
  await untilStoreRead(page);
  await openList(page);
  const labels = await listedLabels(page);
  assert.deepEqual(labels, []);
}

/** Opens a run from that list. @param {Page} page @param {string} words - a part of its label */
async function openListed(page, words) {
  await page.evaluate(() => void (window.before = document.querySelector('#lab')));
  await page.locator(`#scenarios :has(> .discard)[data-words*="${words}"]`).click();
  await until(page, (element) => element !== window.before);
}

/** Another tab of the same browser. @param {Page} first @param {string} url */
async function newTab(first, url) {
  const page = await first.browserContext().newPage();
  page.setDefaultTimeout(first.getDefaultTimeout());
  await page.goto(url);
  return page;
}

/** Reloads the page as on a later visit, without the write on unload. @param {Page} page @param {string} url */
async function comeBack(page, url) {
  await page.goto('about:blank');
  await page.goto(url, { waitUntil: 'load' });
}

/** The notice about the saved run, once the lab is open. @param {Page} page */
const noticeText = (page) =>
  ask(page, () => {
    const words = document.querySelector('#kept');
    return words?.checkVisibility() ? (words.textContent ?? '') : '';
  });

/** @param {Page} page */
async function assertNoNotice(page) {
  await untilStoreRead(page);
  const notice = await noticeText(page);
  assert.equal(notice, '');
}

for (const protocol of sampled(['watercraft', 'itchain', 'raft'], (one) => one === 'raft')) {
  eachBrowser(`a run of ${protocol} survives a reload, with its branches and actions`, async ({ open, url }) => {
    const page = await open();
    await ask(page, () => undefined);
    if (protocol !== 'watercraft') {
      await page.waitForSelector('#scenario:not([disabled])');
      await page.select('#protocol', protocol);
      await poll(() => ask(page, ({ lab }) => lab?.setup.protocol.key)).equal(protocol);
    }
    await actByHand(page);
    const before = await placeOf(page);
    assert.equal(before.protocol, protocol);
    assert.equal(before.branches.length, 3);
    await untilStored(page);
    await reload(page);
    await poll(() => placeOf(page)).deepEqual(before);
    await assertNoNotice(page);
    // Open without the fragment, as from a bookmark.
    await comeBack(page, `${url}${PAGE}`);
    await continueStored(page);
    await poll(() => placeOf(page)).deepEqual(before);
  });
}

eachBrowser('the page as it stands in www/, not bundled, is live and goes on with its run too', async ({ open }) => {
  const page = await open('/www/#live');
  await actByHand(page);
  const before = await placeOf(page);
  await untilStored(page);
  await reload(page);
  await poll(() => placeOf(page)).deepEqual(before);
});

eachBrowser('a corrupt saved run is rejected with an error, and can be downloaded', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  const run = await untilStored(page);
  // Write as another tab would; this page has no pending writes.
  await page.goto(`${url}/tests/data/pages/blank.html`);
  await spoil(page, run.replace('crash', 'smash'));
  await page.goto(`${url}${PAGE}`, { waitUntil: 'load' });
  await until(page, (element) => element.status?.branches.length === 1);
  await poll(() => noticeText(page)).match(
    /^The stored run cannot be continued: it is damaged: its checksum does not match\. It can be downloaded\./,
  );
  await assertAccessible(page, '#kept');
  await page.evaluate(() => {
    URL.createObjectURL = (blob) => {
      void (/** @type {Blob} */ (blob).text().then((text) => Object.assign(window, { downloaded: text })));
      return 'data:text/plain,';
    };
    HTMLAnchorElement.prototype.click = () => undefined;
  });
  await page.locator('#kept-download').click();
  await poll(() => page.evaluate(() => /** @type {any} */ (window).downloaded)).equal(run.replace('crash', 'smash'));
  await reload(page);
  // It stays until it is discarded.
  await poll(() => noticeText(page)).match(/cannot be continued/);
  await page.locator('#kept-forget').click();
  await page.waitForFunction(() => document.querySelector('#kept')?.checkVisibility() === false);
  // The notice goes before the entry does, and a reload would cut the deletion off.
  await poll(() => storedRuns(page)).satisfies((runs) => assert.ok(!runs.includes(run.replace('crash', 'smash'))));
  await reload(page);
  await untilHead(page);
  await assertNoNotice(page);
});

eachBrowser('a saved run that diverges opens, reports where, and keeps the original', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  const run = await untilStored(page);
  await page.goto(`${url}/tests/data/pages/blank.html`);
  const forged = await page.evaluate(async (text) => {
    const { readRecord, writeRecord } = /** @type {typeof import('../../../www/lab/run/saved/record.js')} */ (
      await import(/** @type {any} */ ('/www/lab/run/saved/record.js'))
    );
    const reading = readRecord(text);
    const written = 'record' in reading ? writeRecord({ ...reading.record, fingerprint: '00000000' }) : reading;
    return 'text' in written ? written.text : '';
  }, run);
  await spoil(page, forged);
  await page.goto(`${url}${PAGE}`, { waitUntil: 'load' });
  await continueStored(page);
  await until(page, (element) => element.status?.branches.length === 3);
  await poll(() => textOf(page, '.notice')).match(/differs from the saved one from step 16 on/);
  await poll(() => noticeText(page)).match(/The original can be downloaded/);
  await untilStored(page);
  // The original has the same moment, so it alone does not show that the run has been saved again.
  await untilStoredRun(page, (text) => text !== forged);
  const stored = await storedRuns(page);
  assert.ok(stored.includes(forged));
});

eachBrowser.main(
  'a downloaded run opens again with all its branches, and a damaged one is refused',
  async ({ open }) => {
    const page = await open();
    await actByHand(page);
    const before = await placeOf(page);
    await page.evaluate(() => {
      URL.createObjectURL = (blob) => {
        window.downloaded = blob.text();
        return 'data:text/plain,';
      };
      HTMLAnchorElement.prototype.click = () => undefined;
    });
    await openExports(page);
    await page.locator('::-p-text(Run with all branches)').click();
    const text = await poll(() => page.evaluate(() => window.downloaded)).ok();

    const other = await open(PAGE);
    await drop(other, text.slice(0, -20));
    await poll(() => other.$eval('#diagnostic:not([hidden])', (line) => line.textContent)).match(
      /^This saved run cannot be opened: it is incomplete/,
    );
    await drop(other, `\ufeff${text.replace('\n', '\r\n')}\r\n`);
    await until(other, (element) => element.status?.branches.length === 3);
    await poll(() => placeOf(other)).deepEqual(before);
  },
);

eachBrowser('a link takes precedence over the saved run, which can still be restored', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  const before = await placeOf(page);
  const link = await ask(page, async (element) => {
    await element.show(0, 5);
    return element.toURL();
  });
  await ask(page, (element) => element.show(1, 16));
  await untilStored(page);
  await comeBack(page, link);
  await poll(async () => (await placeOf(page)).frame).equal(5);
  await assertNoNotice(page);
  await listed(page, 1);
  await openListed(page, '3 branches');
  await until(page, (element) => element.status?.branches.length === 3);
  await poll(() => placeOf(page)).deepEqual(before);
  await assertNoNotice(page);
  assert.match(link, new RegExp(`^${url}`));
});

eachBrowser('an edited run behind the shown one survives a reload, until it is discarded', async ({ open }) => {
  const page = await open();
  await actByHand(page);
  const before = await placeOf(page);
  await choose(page, 'raft/fig-8');
  await until(page, (element) => element.lab?.setup.title.includes('Figure 8'));
  await reload(page);
  await poll(() => ask(page, ({ lab }) => lab.setup.title)).match(/Figure 8/);
  const [label] = await listed(page, 1);
  assert.match(label, /3 branches, 4 actions/);
  await openListed(page, '3 branches');
  await poll(() => placeOf(page)).deepEqual(before);
  await choose(page, 'raft/fig-8');
  await until(page, (element) => element.lab?.setup.title.includes('Figure 8'));
  await reload(page);
  await listed(page, 1);
  await page.locator('#scenarios .discard').click();
  await untilStoredRun(page, (text, _, all) => all.length === 1 && text.includes('Figure 8'));
  await reload(page);
  await assertNoneListed(page);
});

eachBrowser.slow('an edited run that makes room for newer ones stays in the list', async ({ open }) => {
  const page = await open();
  await actByHand(page);
  const before = await placeOf(page);
  for (let count = 0; count < 8; count += 1) {
    await choose(page, 'raft/fig-8');
    await ask(page, (element) => element.pause());
  }
  const elements = await page.$$eval('consensus-lab', (all) => all.length);
  assert.equal(elements, 8);
  await listed(page, 8);
  await openListed(page, '3 branches');
  await poll(() => placeOf(page)).deepEqual(before);
});

eachBrowser.slow(
  'each tab keeps its own run, and a later tab finds those of the closed ones',
  async ({ open, url }) => {
    const first = await open();
    await actByHand(first);
    const ofFirst = await placeOf(first);
    await untilStored(first);
    const second = await newTab(first, url + PAGE);
    await untilHead(second);
    await untilStoreRead(second);
    const hiddenOffer = await second.$('#home-continue[hidden]');
    assert.ok(hiddenOffer, 'the other tab’s run stays there');
    await startCourse(second);
    await ask(second, (element) => element.seek(30).then(() => element.act('crash Tom')));
    const ofSecond = await placeOf(second);
    await reload(second);
    await poll(() => placeOf(second)).deepEqual(ofSecond);
    await assertNoneListed(second);
    await first.bringToFront();
    await reload(first);
    await poll(() => placeOf(first)).deepEqual(ofFirst);

    await untilStored(first);
    for (const tab of [first, second]) await tab.goto(`${url}/tests/data/pages/blank.html`);
    // A run is listed once the browser has released the lock of its tab.
    await poll(() => second.evaluate(async () => (await navigator.locks.query()).held)).deepEqual([]);
    const third = await newTab(first, `${url}${PAGE}#raft/fig-8`);
    await listed(third, 2);
    await openListed(third, 'First steps');
    await poll(() => placeOf(third)).deepEqual(ofSecond);
    await listed(third, 2);
    await openListed(third, '3 branches');
    await poll(() => placeOf(third)).deepEqual(ofFirst);
  },
);

eachBrowser('an unedited run leaves no notice and no entry in the list', async ({ open, url }) => {
  const page = await open(`${PAGE}#raft/fig-8`);
  await ask(page, (element) => element.seek(40));
  await untilStored(page);
  await comeBack(page, `${url}${PAGE}#raft/r-no-op`);
  await assertNoneListed(page);
  await assertNoNotice(page);
});

eachBrowser('a slow lock or a failed write does not end the saving', async ({ open }) => {
  const before = early(() => {
    navigator.locks.request = (_, options) =>
      new Promise((__, refuse) => options.signal?.addEventListener('abort', refuse));
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = () => {
      throw new DOMException('full', 'QuotaExceededError');
    };
    window.freeStorage = () => Object.assign(IDBObjectStore.prototype, { put });
  });
  const page = await open(LIVE, { before });
  await until(page, () => document.querySelector('#keep').title.includes('storage is full'));
  // Not earlier, because the next write that succeeds takes the message back.
  await page.evaluate(() => void window.freeStorage());
  await actByHand(page);
  await untilStored(page);
  await until(page, () => document.querySelector('#keep').checked);
});

eachBrowser.slow(
  'a lesson that is only read is not listed as work, and a reload keeps a presentation',
  async ({ open }) => {
    const page = await open(LIVE);
    await choose(page, 'lesson raft/4-one-vote-each');
    await page.waitForSelector('#lab[ready][data-card="1.1"]');
    await page.keyboard.press('ArrowRight');
    await page.waitForSelector('#lab[ready][data-card="1.2"]');
    await reload(page);
    await page.waitForSelector('#lab[ready][data-card="1.2"]');
    await assertNoneListed(page);

    await choose(page, 'raft/r-no-op');
    await until(page, (element) => element.lab && !element.hasAttribute('data-lesson'));
    await page.keyboard.press('p');
    await page.waitForSelector('#lab[data-present][data-card]');
    await reload(page);
    await page.waitForSelector(':root[data-present] #lab[data-present][data-card][ready]');
  },
);

eachBrowser.slow('turning saving off deletes the saved run and saves nothing more', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  await untilStored(page);
  await page.locator('#set-up').click();
  page.once('dialog', (dialog) => dialog.accept());
  await page.locator('#keep').click();
  await untilToast(page, /^Saving is off; the stored runs and drafts were deleted\.$/);
  const afterSwitch = await storedRuns(page);
  assert.deepEqual(afterSwitch, []);
  await comeBack(page, `${url}${LIVE}`);
  await untilHead(page);
  const isSaving = await page.$eval('#keep', (box) => /** @type {HTMLInputElement} */ (box).checked);
  assert.equal(isSaving, false);
  await actByHand(page);
  await comeBack(page, `${url}/tests/data/pages/blank.html`);
  const afterLeaving = await storedRuns(page);
  assert.deepEqual(afterLeaving, []);
});

eachBrowser('an embedded element saves nothing', async ({ open, url }) => {
  const page = await open('/tests/data/pages/embed.html', { height: 400 });
  await ask(page, async (element) => {
    await element.seek(30);
    await element.act(`crash ${element.lab?.frame().rows[0]?.name}`);
  });
  await comeBack(page, `${url}/tests/data/pages/blank.html`);
  const stored = await page.evaluate(async () => ({
    bases: await indexedDB.databases(),
    settings: Object.keys(localStorage),
  }));
  assert.deepEqual(stored, { bases: [], settings: [] });
});

eachBrowser('without browser storage the page shows a notice and keeps working', async ({ open }) => {
  const page = await open(LIVE, {
    before: async (one) => {
      await one.evaluateOnNewDocument(() => {
        IDBFactory.prototype.open = () => {
          throw new DOMException('not here', 'SecurityError');
        };
      });
    },
  });
  await actByHand(page);
  await page.waitForSelector('#warning:not([hidden])');
  // The first save fails whenever its timer fires, so the notice must outlast a toast.
  await page.locator('#share-more').click();
  await page.locator('#share').click();
  await untilToast(page, /^(Copied|Not copied)/);
  await page.waitForSelector('#said:empty');
  const warning = await page.$eval('#warning:not([hidden]) span', (words) => words.textContent);
  assert.equal(warning, 'Runs cannot be saved here: the browser does not allow it (SecurityError: not here).');
  await page.locator('#warning-dismiss').click();
  await page.waitForSelector('#warning[hidden]');
  const box = await page.$eval('#keep', (element) => ({
    checked: /** @type {HTMLInputElement} */ (element).checked,
    disabled: /** @type {HTMLInputElement} */ (element).disabled,
  }));
  assert.deepEqual(box, { checked: false, disabled: false });
  await ask(page, (element) => element.play());
  await until(page, (element) => !element.paused);
});

eachBrowser('a reload straight after an action keeps it', async ({ open }) => {
  const page = await open(LIVE);
  await until(page, () => document.querySelector('#scenario:not([disabled])'));
  await actByHand(page);
  const script = await ask(page, async (element) => {
    await element.act(`pause ${element.lab.frame().rows.at(-1).name}`);
    // A write that starts while the page closes may never finish.
    IDBObjectStore.prototype.put = () => {};
    return element.lab.script();
  });
  await reload(page);
  await poll(async () => (await placeOf(page)).script).equal(script);
});
