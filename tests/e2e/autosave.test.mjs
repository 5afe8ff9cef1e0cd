// The run that the lab page saves in the browser: a reload restores it, bad stored data is handled, and embeds save
// nothing.

import assert from 'node:assert/strict';
import { sampled } from '../../xtask/test/tier.mjs';
import { LIVE, PAGE, assertAccessible, eachBrowser } from './harness.mjs';
import { ask, drop, textOf, until } from './lab.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** The state of the shown run that must survive a reload. @param {Page} page */
function standing(page) {
  return ask(page, (element) => {
    const lab = /** @type {import('../../www/engine/messages.js').Lab} */ (element.lab);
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
    const lab = /** @type {import('../../www/engine/messages.js').Lab} */ (element.lab);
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
    /** @type {HTMLElement | null | undefined} */ (element.shadowRoot?.querySelector('[data-tab="messages"]'))?.click();
  });
}

/** The contents of the page's storage. @param {Page} page @returns {Promise<Record<string, unknown>>} */
function stored(page) {
  return page.evaluate(async () => {
    if (!(await indexedDB.databases()).some(({ name }) => name === 'consensus-lab')) return {};
    const request = (/** @type {IDBRequest<any>} */ one) =>
      new Promise((done, fail) =>
        Object.assign(one, { onsuccess: () => done(one.result), onerror: () => fail(one.error) }),
      );
    const base = await request(indexedDB.open('consensus-lab'));
    const runsStore = base.transaction('runs').objectStore('runs');
    const [keys, values] = await Promise.all([request(runsStore.getAllKeys()), request(runsStore.getAll())]);
    base.close();
    return Object.fromEntries(
      keys
        .map((/** @type {string} */ key, /** @type {number} */ index) => [key, values[index]])
        .filter((/** @type {unknown[]} */ [, value]) => value !== null),
    );
  });
}

/** Writes foreign data to the page's storage. @param {Page} page @param {string} text */
async function spoil(page, text) {
  await page.evaluate(async (garbage) => {
    const request = (/** @type {IDBRequest<any>} */ one) =>
      new Promise((done, fail) =>
        Object.assign(one, { onsuccess: () => done(one.result), onerror: () => fail(one.error) }),
      );
    const base = await request(indexedDB.open('consensus-lab'));
    await request(base.transaction('runs', 'readwrite').objectStore('runs').put(garbage, 'run'));
    base.close();
  }, text);
}

/** Waits until the store holds the shown moment. @param {Page} page */
async function untilStored(page) {
  const { frame, branch } = await standing(page);
  for (;;) {
    const { run } = await stored(page);
    if (typeof run === 'string') {
      const record = JSON.parse(run.slice(run.indexOf('\n')));
      const address = await page.evaluate(() => location.hash);
      if (record.frame === frame && record.branch === branch && record.address === address && address !== '')
        return run;
    }
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(done)));
  }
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

/**
 * Waits for the notice to match, since the page may still be loading the run.
 * @param {Page} page
 * @param {RegExp} words
 */
async function untilNotice(page, words) {
  const isSaid = (/** @type {string} */ source) =>
    new RegExp(source).test(document.querySelector('#kept')?.textContent ?? '');
  // On a timeout, the assertion reports the actual text.
  await page.waitForFunction(isSaid, {}, words.source).catch(() => undefined);
  assert.match(await noticeText(page), words);
}

for (const protocol of sampled(['watercraft', 'itchain', 'raft'], (one) => one === 'raft')) {
  eachBrowser(`a run of ${protocol} survives a reload, with its branches and actions`, async ({ open, url }) => {
    const page = await open();
    await ask(page, () => undefined);
    if (protocol !== 'watercraft') {
      await page.waitForSelector('#scenario:not([disabled])');
      await page.select('#protocol', protocol);
      await page.waitForFunction(
        (key) => /** @type {any} */ (document.querySelector('#lab')).lab?.setup.protocol.key === key,
        {},
        protocol,
      );
    }
    await actByHand(page);
    const before = await standing(page);
    assert.equal(before.protocol, protocol);
    assert.equal(before.branches.length, 3);
    await untilStored(page);
    await page.reload();
    assert.deepEqual(await standing(page), before);
    assert.equal(await noticeText(page), '');
    // Open without the fragment, as from a bookmark.
    await comeBack(page, `${url}${PAGE}`);
    assert.deepEqual(await standing(page), before);
  });
}

eachBrowser('the page as it stands in www/, not bundled, is live and goes on with its run too', async ({ open }) => {
  const page = await open('/www/#live');
  await actByHand(page);
  const before = await standing(page);
  await untilStored(page);
  await page.reload();
  assert.deepEqual(await standing(page), before);
});

eachBrowser('a corrupt saved run is rejected with an error, and can be downloaded', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  const run = await untilStored(page);
  // Write as another tab would; this page has no pending writes.
  await page.goto(`${url}/tests/fixture/blank.html`);
  await spoil(page, run.replace('crash', 'smash'));
  await page.goto(`${url}${PAGE}`, { waitUntil: 'load' });
  await until(page, (element) => element.status?.branches.length === 1);
  await untilNotice(
    page,
    /^The stored run cannot be continued: it is damaged: its checksum does not match\. A new run has started; the stored one can be downloaded\./,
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
  await page.waitForFunction(() => 'downloaded' in window);
  assert.equal(await page.evaluate(() => /** @type {any} */ (window).downloaded), run.replace('crash', 'smash'));
  await page.reload();
  // It stays until it is discarded.
  await untilNotice(page, /cannot be continued/);
  await page.locator('#kept-forget').click();
  await page.waitForFunction(() => document.querySelector('#kept')?.checkVisibility() === false);
  assert.equal('refused' in (await stored(page)), false);
});

eachBrowser('a saved run that diverges opens, reports where, and keeps the original', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  const run = await untilStored(page);
  await page.goto(`${url}/tests/fixture/blank.html`);
  const forged = await page.evaluate(async (text) => {
    const { readRecord, writeRecord } = /** @type {typeof import('../../www/run/record.js')} */ (
      await import(/** @type {any} */ ('/www/run/record.js'))
    );
    const reading = readRecord(text);
    const written = 'record' in reading ? writeRecord({ ...reading.record, fingerprint: '00000000' }) : reading;
    return 'text' in written ? written.text : '';
  }, run);
  await spoil(page, forged);
  await page.goto(`${url}${PAGE}`, { waitUntil: 'load' });
  await until(page, (element) => element.status?.branches.length === 3);
  assert.match(await textOf(page, '.notice'), /differs from the saved one from frame 16 on/);
  await untilNotice(page, /The original can be downloaded/);
  await untilStored(page);
  assert.equal((await stored(page)).refused.thing, forged);
});

eachBrowser.main(
  'a downloaded run opens again with all its branches, and a damaged one is refused',
  async ({ open }) => {
    const page = await open();
    await actByHand(page);
    const before = await standing(page);
    await page.evaluate(() => {
      URL.createObjectURL = (blob) => {
        window.downloaded = blob.text();
        return 'data:text/plain,';
      };
      HTMLAnchorElement.prototype.click = () => undefined;
    });
    await page.locator('#share-more').click();
    await page.locator('::-p-text(Run with all branches)').click();
    const text = await (await page.waitForFunction(() => window.downloaded)).jsonValue();

    const other = await open(PAGE);
    await drop(other, text.slice(0, -20));
    await other.waitForSelector('#diagnostic:not([hidden])');
    const refusal = await other.$eval('#diagnostic', (line) => line.textContent);
    assert.match(refusal, /^This saved run cannot be opened: it is incomplete/);
    await drop(other, `\ufeff${text.replace('\n', '\r\n')}\r\n`);
    await until(other, (element) => element.status?.branches.length === 3);
    assert.deepEqual(await standing(other), before);
  },
);

eachBrowser('a link takes precedence over the saved run, which can still be restored', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  const before = await standing(page);
  const link = await ask(page, async (element) => {
    await element.show(0, 5);
    return element.toURL();
  });
  await ask(page, (element) => element.show(1, 16));
  await untilStored(page);
  await comeBack(page, link);
  assert.equal((await standing(page)).frame, 5);
  await untilNotice(page, /^“[^”]+” is saved in this browser as you left it\. The link was opened instead\./);
  await page.locator('#kept-go-on').click();
  await until(page, (element) => element.status?.branches.length === 3);
  assert.deepEqual(await standing(page), before);
  assert.equal(await noticeText(page), '');
  assert.match(link, new RegExp(`^${url}`));
});

eachBrowser(
  'a second tab reports that the first owns the saved run, and does not overwrite it',
  async ({ open, url }) => {
    const first = await open();
    await actByHand(first);
    await untilStored(first);
    const before = await stored(first);
    const showsNotSaved = () =>
      document.querySelector('#keep[disabled]')?.getAttribute('title')?.includes('are not saved');
    const second = await first.browserContext().newPage();
    second.setDefaultTimeout(first.getDefaultTimeout());
    await second.goto(url + PAGE);
    await second.waitForFunction(showsNotSaved);
    await ask(second, (element) => element.act('merge'));
    await second.reload();
    await second.waitForFunction(showsNotSaved);
    assert.deepEqual(await stored(second), before);
    await second.close();
    await first.reload();
    await until(first, (element) => (element.status?.branches.length ?? 0) > 1);
  },
);

eachBrowser('turning saving off deletes the saved run and saves nothing more', async ({ open, url }) => {
  const page = await open();
  await actByHand(page);
  await untilStored(page);
  await page.locator('#set-up').click();
  await page.locator('#keep').click();
  await page.waitForFunction(
    () => document.querySelector('#said')?.textContent === 'Saving is off; the saved run was deleted.',
  );
  assert.deepEqual(await stored(page), {});
  await comeBack(page, `${url}${LIVE}`);
  assert.equal(await page.$eval('#keep', (box) => /** @type {HTMLInputElement} */ (box).checked), false);
  await actByHand(page);
  await comeBack(page, `${url}/tests/fixture/blank.html`);
  assert.deepEqual(await stored(page), {});
});

eachBrowser('an embedded element saves nothing', async ({ open, url }) => {
  const page = await open('/tests/fixture/embed.html', { height: 400 });
  await ask(page, async (element) => {
    await element.seek(30);
    await element.act(`crash ${element.lab?.frame().rows[0]?.name}`);
  });
  await comeBack(page, `${url}/tests/fixture/blank.html`);
  assert.deepEqual(
    await page.evaluate(async () => ({ bases: await indexedDB.databases(), settings: Object.keys(localStorage) })),
    { bases: [], settings: [] },
  );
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
  await page.waitForFunction(
    () =>
      document.querySelector('#said')?.textContent ===
      'Runs cannot be saved here: the browser does not allow it (SecurityError: not here).',
  );
  const box = await page.$eval('#keep', (element) => ({
    checked: /** @type {HTMLInputElement} */ (element).checked,
    disabled: /** @type {HTMLInputElement} */ (element).disabled,
  }));
  assert.deepEqual(box, { checked: false, disabled: true });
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
  await page.reload();
  assert.equal((await standing(page)).script, script);
});
