// A served plug-in in the page: its source beside the tables, and the conflict in its client history.

import assert from 'node:assert/strict';
import { inflateRawSync } from 'node:zlib';
import { withServed } from '../../support/served.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drawn,
  drop,
  focused,
  oneTable,
  openExports,
  pageOverflow,
  press,
  settle,
  textOf,
  textsOf,
  tool,
  until,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** Every line of the sources has this word. */
const SECRET = 'Unpublished';
const fileOf = (/** @type {string} */ name) =>
  Array.from({ length: 120 }, (_, index) => `\t<b>${SECRET}</b> ${name} ${index + 1}\n`).join('');
const files = Object.fromEntries(['client.go', 'server.go', 'kv/store.go'].map((name) => [name, fileOf(name)]));
const SOURCES = JSON.stringify({ version: 1, files });

/**
 * Opens the failure of the fixture in the view One table, and waits for its chain.
 * @param {import('../../support/browser/harness.mjs').Scene['open']} open
 * @param {string} url
 * @param {Parameters<typeof open>[1]} [options]
 */
async function openFailure(open, url, options = { width: 1440 }) {
  const page = await open(`${PAGE}course.html`, options);
  await page.goto(url);
  await oneTable(page);
  // On a phone the drawer does not open by itself.
  if (options.width < 1100) await tool(page, 'why');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.causes'));
  return page;
}

/** Waits until a line is the current one, and in view. @param {Page} page @param {string} place */
function untilLine(page, place) {
  const isShown = (/** @type {string} */ ending) => {
    const root = document.querySelector('#lab')?.shadowRoot;
    const line = root?.querySelector('.source [aria-current] code');
    const { x = 0, y = 0 } = line?.getBoundingClientRect() ?? {};
    return line?.textContent?.endsWith(ending) && root?.elementFromPoint(x + 5, y + 5) === line;
  };
  return page.waitForFunction(isShown, { polling: 50 }, place.replace(':', ' '));
}

const placeIn = (/** @type {string} */ part, /** @type {number} */ line) =>
  `${part} .source-place[data-line="${line}"]`;

eachBrowser.short('a place opens the source beside the table, with the lines of the step marked', async ({ open }) => {
  await withServed('clerks', SOURCES, async (url) => {
    const page = await openFailure(open, url);
    await untilLine(page, 'client.go:7');
    await poll(() => textOf(page, '.source [aria-current] code')).equal(`<b>${SECRET}</b> client.go 7`);
    await poll(() =>
      ask(page, ({ shadowRoot }) =>
        ['table.state', '.source'].map((part) => shadowRoot?.querySelector(part)?.getBoundingClientRect().toJSON()),
      ),
    ).satisfies(([table, source]) => {
      assert.ok(table.width > 400 && table.right <= source.left && source.top < table.bottom);
    });

    await press(page, placeIn('.causes', 40));
    await untilLine(page, 'server.go:40');
    await until(page, ({ shadowRoot }) => shadowRoot?.activeElement?.matches('.source-code'));
    await poll(() => ask(page, ({ lab }) => lab?.frame().sentence)).match(/s0 writes/);
    await poll(() => textsOf(page, '.is-caller .source-note')).deepEqual(['The caller of kv/store.go:90']);
    await ask(page, ({ shadowRoot }) => shadowRoot?.querySelector('.is-caller button')?.focus());
    await page.keyboard.press('Enter');
    await untilLine(page, 'kv/store.go:90');
    await poll(() => textsOf(page, '.is-named .source-number')).deepEqual(['90', '93']);
    await assertAccessible(page, '#lab');

    await page.keyboard.press('x');
    await untilLine(page, 'client.go:7');
    await press(page, '.source-head button');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.pane-picture')?.checkVisibility());
    await press(page, placeIn('.story .caption', 7));
    await untilLine(page, 'client.go:7');
    await press(page, '.source-head button');
    await poll(() => focused(page)).equal('button: client.go:7');

    await view(page, 'over-time');
    await press(page, placeIn('.moment', 90));
    await untilLine(page, 'kv/store.go:90');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.moment[aria-current] [data-line="90"]'));
  });
});

eachBrowser('the source does not take the focus from a user who has moved on', async ({ open }) => {
  await withServed('clerks', SOURCES, async (url) => {
    const page = await openFailure(open, url);
    await untilLine(page, 'client.go:7');
    await ask(page, async ({ shadowRoot }) => {
      const lines = shadowRoot.querySelector('.source-code');
      const redrawn = new Promise((done) =>
        new MutationObserver(done).observe(lines, { subtree: true, attributes: true }),
      );
      shadowRoot.querySelector('.story .caption .source-place').click();
      await redrawn;
      shadowRoot.querySelector('.source-head button').focus();
    });
    await drawn(page);
    const focus = await focused(page);
    assert.equal(focus, 'button: Close the source');
  });
});

eachBrowser('on a phone, a place of the chain scrolls to its line', async ({ open }) => {
  await withServed('clerks', SOURCES, async (url) => {
    const page = await openFailure(open, url, { width: 360, height: 740 });
    await press(page, placeIn('.causes', 90));
    await untilLine(page, 'kv/store.go:90');
    const overflow = await pageOverflow(page);
    assert.equal(overflow, 0);
  });
});

/** Runs in the page: collects what is saved or copied. */
function keepExports() {
  const exported = /** @type {Promise<string>[]} */ ([]);
  Object.assign(window, { exported });
  HTMLAnchorElement.prototype.click = function () {
    exported.push(fetch(this.href).then((answer) => answer.text()));
  };
  navigator.clipboard.writeText = async (text) => void exported.push(Promise.resolve(text));
}

/** Runs in the page: all that the browser has stored. */
async function stored() {
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const request = indexedDB.open('consensus-lab');
  request.onupgradeneeded = () => request.result.createObjectStore('runs');
  const runs = await done((await done(request)).transaction('runs').objectStore('runs').getAll());
  return JSON.stringify([runs, { ...localStorage }, { ...sessionStorage }, history.state]);
}

eachBrowser('the source is in no link, store, export or print, and in no other run', async ({ open }) => {
  await withServed('clerks', SOURCES, async (url) => {
    const page = await openFailure(open, url, { width: 1440, before: (it) => it.evaluateOnNewDocument(keepExports) });
    await untilLine(page, 'client.go:7');
    await ask(page, (element) => element.act('crash s2'));
    const texts = [await poll(() => page.evaluate(stored)).match(/crash s2/)];
    const link = new URL(await ask(page, (element) => element.toURL()));
    texts.push(link.href, String(inflateRawSync(Buffer.from(link.hash.slice(4), 'base64url').subarray(8))));

    await openExports(page);
    const entries = await page.$$eval('#share-menu details button', (all) => all.map((one) => one.textContent));
    const exportCount = () => page.evaluate(() => window.exported.length);
    let count = 0;
    for (const [index, entry] of entries.entries()) {
      // A PNG is made from the SVG.
      if (/^(PNG|Print)/.test(entry)) continue;
      await page.$$eval('#share-menu details button', (all, at) => all[at].click(), index);
      count += 1;
      await poll(exportCount).equal(count);
    }
    texts.push(...(await page.evaluate(() => Promise.all(window.exported))));
    assert.ok(count >= 15 && texts.filter((text) => text.includes('client.go:7')).length > 3, entries.join());
    for (const text of texts) assert.ok(!text.includes(SECRET), text.slice(0, 200));

    const isVisible = () => ask(page, ({ shadowRoot }) => shadowRoot?.querySelector('.source')?.checkVisibility());
    if (!(await page.browser().version()).includes('irefox')) {
      await page.emulateMediaType('print');
      await poll(isVisible).equal(false);
      await page.emulateMediaType('screen');
    }

    await drop(page, 'protocol clerks\ntitle Same code\nnodes s0 s1 s2 c0\nat 1ms get x at c0\nrun 1s\n');
    await until(
      page,
      ({ lab, shadowRoot }) => lab?.setup.title === 'Same code' && shadowRoot?.querySelector('.source'),
    );
    await drop(page, 'protocol paxos\ntitle Other code\nnodes a b c\nrun 1s\n');
    await until(page, ({ lab }) => lab?.setup.title === 'Other code' && document.title.startsWith('Other code'));
    await settle(page);
    const inOtherRun = await isVisible();
    assert.equal(inOtherRun, undefined);
  });
});

eachBrowser('a failure without sources loads no code for them, and leads to its client history', async ({ open }) => {
  await withServed('clerks', undefined, async (url) => {
    const page = await open(`${PAGE}course.html`, { width: 1440 });
    await page.goto(url);
    // Without sources, the plug-in's own code opens in the place of the explanation.
    await page.locator('#edit-plugin[aria-expanded="true"]').click();
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.causes')?.checkVisibility());
    await settle(page);
    const sourceParts = await textsOf(page, '.source, .source-place, div.chain-go');
    assert.deepEqual(sourceParts, []);

    await press(page, '.explanation .to-clients');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.call.conflict'));
    await poll(() => textsOf(page, '.call.misfit')).deepEqual(['get x → a1, which no order explains']);
    await poll(() => textsOf(page, '.call.conflict .call-words')).deepEqual(['put x=a1 → OK', 'append x+=b2 → OK']);

    const loaded = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
    assert.doesNotMatch(loaded.join(' '), /\/source-/);
  });
});
