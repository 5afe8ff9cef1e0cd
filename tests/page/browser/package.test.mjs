// The npm package embedded in a host page: only pkg/ is loaded.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { drawn, untilInShadow } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** Waits until the page's observers have run, and the server has answered a request that is later than theirs. */
async function untilRequestsArrived(page) {
  await drawn(page);
  await page.evaluate(() => fetch('/tests/data/pages/blank.html', { cache: 'no-store' }).then(({ ok }) => ok));
}

eachBrowser.main(
  'the packaged element runs, and one out of sight loads nothing but its shell',
  async ({ open, asked }) => {
    const page = await open('/tests/data/pages/package.html');
    await page.waitForFunction(() => document.querySelector('#seen')?.hasAttribute('ready'));
    const rows = await page.evaluate(async () => {
      const element = /** @type {any} */ (document.querySelector('#seen'));
      await element.step(1, { key: false });
      return element.shadowRoot.querySelectorAll('tbody tr').length;
    });
    assert.ok(rows > 0, 'there is a table with rows');
    await untilRequestsArrived(page);
    const isUnseenReady = await page.evaluate(() => document.querySelector('#unseen')?.hasAttribute('ready'));
    assert.equal(isUnseenReady, false);
    assert.deepEqual(
      asked.filter((path) => path.startsWith('/www/')),
      [],
      'no file of the package is missing',
    );
    assert.equal(asked.filter((path) => path.endsWith('.wasm')).length, 1, 'the module is fetched once');

    await page.evaluate(() => document.querySelector('#unseen')?.scrollIntoView());
    await page.waitForFunction(() => document.querySelector('#unseen')?.hasAttribute('ready'));
    assert.equal(asked.filter((path) => path.endsWith('.wasm')).length, 1, 'the second element shares the module');
  },
);

eachBrowser('a page with only out-of-sight elements loads the shell alone', async ({ open, asked }) => {
  const page = await open('/tests/data/pages/blank.html');
  await page.evaluate(async () => {
    const far = document.createElement('div');
    far.style.height = '5000px';
    document.body.append(far, document.createElement('consensus-lab'));
    const at = '/pkg/element.js';
    await import(at);
  });
  await untilRequestsArrived(page);
  // Only the shared chunks are imported eagerly; everything else is deferred.
  const shell = readFileSync(new URL('../../../pkg/element.js', import.meta.url), 'utf8');
  const shared = [...shell.matchAll(/(?:from|import)\s*"\.\/([^"]+)"/g)].map(([, name]) => `/pkg/${name}`);
  const sharedBytes = shared.map((file) => readFileSync(new URL(`../../..${file}`, import.meta.url)).length);
  assert.ok(
    shared.length <= 2 && sharedBytes.reduce((sum, bytes) => sum + bytes, 0) < 1300,
    `${shared}: ${sharedBytes}`,
  );
  assert.deepEqual(asked.filter((path) => path.startsWith('/pkg/')).sort(), ['/pkg/element.js', ...shared].sort());
});

eachBrowser('the bundled page shows a live cluster in workers, and needs few files for it', async ({ open }) => {
  const page = await open('/tests/data/pages/package.html');
  // The page counts for itself, because it goes on to load more while this process gets to ask.
  await page.evaluateOnNewDocument(() => {
    const timer = setInterval(() => {
      const element = document.querySelector('consensus-lab');
      if (element?.shadowRoot?.querySelectorAll('.live-card .state tbody tr').length !== 5 || !element.lab) return;
      clearInterval(timer);
      const paths = performance.getEntriesByType('resource').map(({ name }) => new URL(name).pathname);
      window.found = { engine: element.lab.engine, asked: paths.filter((path) => !path.startsWith('/favicon')) };
    });
  });
  await page.goto(new URL('/pkg/page/#live', page.url()).href);
  const found = await poll(() => page.evaluate(() => window.found)).ok();
  assert.equal(found.engine, 'workers');
  assert.deepEqual(
    found.asked.filter((path) => !path.startsWith('/pkg/')),
    [],
    'no file of the page is missing',
  );
  assert.equal(found.asked.filter((path) => path.endsWith('.wasm')).length, 1);
  assert.ok(new Set(found.asked).size < 20, found.asked.join(' '));
});

eachBrowser('an embed downloads the other views only when one is shown', async ({ open, asked }) => {
  const page = await open('/tests/data/pages/package.html');
  const paneText = (name) =>
    page.$eval('consensus-lab', ({ shadowRoot }, name) => shadowRoot.querySelector(`.pane-${name}`).textContent, name);
  const askedForViews = () => asked.some((path) => path.startsWith('/pkg/panes-'));
  await page.waitForSelector('consensus-lab[ready]');
  await poll(() => paneText('state')).notEqual('');
  await untilRequestsArrived(page);
  assert.equal(askedForViews(), false);

  await page.$eval('consensus-lab', (element) => element.setAttribute('view', 'over-time'));
  await poll(() => page.$eval('#seen >>> .moment', (table) => getComputedStyle(table).display)).equal('grid');
  assert.equal(askedForViews(), true);

  const askedForDetails = () => asked.some((path) => path.startsWith('/pkg/details-'));
  await untilRequestsArrived(page);
  assert.equal(askedForDetails(), false);
  await page.$eval('consensus-lab', (element) => element.setAttribute('view', 'space-time'));
  await untilInShadow(page, '#seen >>> .lane-heads');
  assert.equal(askedForDetails(), true);
});
