// The element in a host page: it reserves its space, loads lazily, suspends when out of view, works under a strict
// Content Security Policy, and runs from a file URL.

import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { temporaryFolderFor } from '../../../xtask/test/browsers.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, early, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const MANY = '/tests/data/pages/many.html';

/** The embeds that have an open lab, with the worker count of each. @param {import('puppeteer-core').Page} page */
const opened = (page) =>
  page.$$eval('consensus-lab[ready]', (all) =>
    all.map((/** @type {any} */ element) => [Number(element.id), element.lab.alive()]),
  );

/** The error that the first embed shows in place of its lab. @param {import('puppeteer-core').Page} page */
const alertOf = (page) =>
  page.$eval(
    'consensus-lab',
    ({ shadowRoot }) => shadowRoot?.querySelector('.trouble [role="alert"]')?.textContent ?? '',
  );

eachBrowser('only embeds near the viewport start, and one that stays out of view is suspended', async ({ open }) => {
  const page = await open(MANY, {
    // The suspend timeout is the only timer of this length.
    before: early(() => {
      const real = window.setTimeout;
      const sooner = (/** @type {TimerHandler} */ task, /** @type {number} */ ms, /** @type {any[]} */ ...rest) =>
        real(task, ms === 20_000 ? 50 : ms, ...rest);
      Object.assign(window, { setTimeout: sooner });
    }),
  });
  await page.waitForSelector('[id="1"][ready]');
  const openingInView = () =>
    page.$$eval('consensus-lab:not([ready])', (all) =>
      all.filter((one) => one.getBoundingClientRect().top < innerHeight).map(({ id }) => id),
    );
  await poll(openingInView).deepEqual([]);
  const first = await opened(page);
  assert.ok(first.length <= 3 && first.every(([id = 0]) => id <= 3), JSON.stringify(first));

  const before = await ask(page, async (element) => {
    await element.step(1, { key: false });
    return { frame: element.frame, alive: /** @type {any} */ (element.lab).alive() };
  });
  assert.equal(before.alive, 5);
  await page.$eval('[id="10"]', (element) => element.scrollIntoView());
  await poll(() => ask(page, ({ lab }) => lab.alive())).equal(0);
  const after = await ask(page, async (element) => {
    element.scrollIntoView();
    const shown = element.frame;
    await element.seek(element.status?.frames ?? 0);
    await element.lab?.advance({ untilMs: 1e9, eventsMax: 20 });
    return { frame: shown, alive: /** @type {any} */ (element.lab).alive() };
  });
  assert.deepEqual(after, before);
});

eachBrowser(
  'opening labs causes no layout shift',
  async ({ open }) => {
    const page = await open(MANY, {
      before: early(() => {
        const page = /** @type {any} */ (window);
        page.shifted = 0;
        const add = (/** @type {any} */ entry) => {
          page.shifted += entry.value;
        };
        const seen = new PerformanceObserver((list) => list.getEntries().forEach(add));
        seen.observe({ type: 'layout-shift', buffered: true });
        page.addPendingShifts = () => seen.takeRecords().forEach(add);
      }),
    });
    await page.waitForSelector('[id="1"][ready]');
    await ask(page, async (element) => {
      for (let step = 0; step < 5; step += 1) await element.step(1);
    });
    await drawn(page);
    const shifted = await page.evaluate(() => {
      window.addPendingShifts();
      return window.shifted;
    });
    assert.ok(shifted <= 0.05, `${shifted}`);
  },
  // Firefox does not report layout shifts.
  { browsers: ['chromium'] },
);

/** Runs in the page: delays all core downloads until `letCoresIn` is called. */
function holdCores() {
  const real = WebAssembly.compileStreaming;
  const allowed = new Promise((letCoresIn) => Object.assign(window, { letCoresIn }));
  WebAssembly.compileStreaming = (source) => allowed.then(() => real(source));
}

eachBrowser('a slow lab says that it is loading, beside its fallback text', async ({ open }) => {
  const page = await open('/tests/data/pages/strict.html', { before: early(holdCores) });
  const notice = () =>
    page.$eval('consensus-lab', ({ shadowRoot }) => shadowRoot.querySelector('p + slot')?.previousSibling.textContent);
  await poll(notice).equal('Loading the lab …');
  await page.evaluate(() => /** @type {any} */ (window).letCoresIn());
  await poll(() => ask(page, ({ shadowRoot }) => shadowRoot.textContent)).satisfies((text) =>
    assert.doesNotMatch(text, /Loading/),
  );
});

eachBrowser('a lab is prefetched, and takes the values that are set while it loads', async (scene) => {
  let letStageIn = () => {};
  const allowed = new Promise((resolve) => {
    letStageIn = () => resolve(undefined);
  });
  const cores = () => scene.asked.filter((pathname) => pathname.endsWith('.wasm'));
  const page = await scene.open('/tests/data/pages/far.html');
  const fetched = new Promise((done) =>
    scene.intercept((pathname) => {
      if (!pathname.includes('/stage-')) return undefined;
      done(undefined);
      return allowed;
    }),
  );
  await page.$eval('consensus-lab', (element) => {
    Object.assign(element, { script: 'protocol raft\ntransport sockets\nnodes x y z', frame: 9, engine: 'in-page' });
    scrollBy(0, element.getBoundingClientRect().top - 2.5 * innerHeight);
  });
  await fetched;
  assert.deepEqual(cores(), ['/pkg/wasm/lab/core_bg.wasm']);

  await page.$eval('consensus-lab', (element) => element.scrollIntoView());
  await page.waitForSelector('consensus-lab >>> p', { visible: true });
  await page.$eval('consensus-lab', (element) => Object.assign(element, { frame: 12 }));
  letStageIn();
  await poll(() => ask(page, ({ frame }) => frame)).equal(12);
  assert.equal(cores().length, 1);
});

eachBrowser('the element works under a strict policy, and follows a dark page', async ({ open }) => {
  const page = await open('/tests/data/pages/strict.html', {
    before: early(() => {
      Object.assign(window, { refused: [] });
      document.addEventListener('securitypolicyviolation', ({ effectiveDirective, blockedURI }) =>
        /** @type {any} */ (window).refused.push(`${effectiveDirective} ${blockedURI}`),
      );
    }),
  });
  const engine = await ask(page, async (element) => {
    await element.step(1);
    return element.lab?.engine;
  });
  const found = await page.evaluate(() => {
    const body = document.querySelector('consensus-lab')?.shadowRoot?.querySelector('.lab');
    return { refused: /** @type {any} */ (window).refused, background: body && getComputedStyle(body).backgroundColor };
  });
  assert.deepEqual({ engine, ...found }, { engine: 'workers', refused: [], background: 'rgb(26, 29, 36)' });
});

eachBrowser(
  'a policy that forbids WebAssembly is reported with the directive to add',
  async ({ open }) => {
    const page = await open('/tests/data/pages/too-strict.html');
    await poll(() => alertOf(page)).match(/Content-Security-Policy must allow 'wasm-unsafe-eval' in script-src/);
  },
  { allowed: [/Content.Security.Policy|wasm|blocked/i] },
);

eachBrowser(
  'a wrong id, a wrong moment and a rejected line each get an actionable error',
  async ({ open }) => {
    const page = await open(MANY);
    const refused = await ask(page, (element) => element.act('crsh s1').then(String, (error) => error.message));
    assert.match(refused, /crash/);
    await page.$eval('[id="1"]', (element) => element.setAttribute('start-at', 'frist-failure'));
    await poll(() => alertOf(page)).match(/Invalid start-at “frist-failure”.*first-failure/);
    await page.$eval('[id="1"]', (element) => element.setAttribute('scenario', 'raft/fig8'));
    await poll(() => alertOf(page)).match(/no scenario “raft\/fig8”. Did you mean “raft\/fig-8”\?/);
  },
  { allowed: [/404/] },
);

eachBrowser('the single-file build runs from a file URL', async ({ open, browserName }) => {
  const folder = temporaryFolderFor(browserName);
  try {
    const html = path.join(folder, 'page.html');
    copyFileSync(
      fileURLToPath(new URL('../../../pkg/consensus-lab.js', import.meta.url)),
      path.join(folder, 'consensus-lab.js'),
    );
    writeFileSync(
      html,
      '<!doctype html><link rel="icon" href="data:,"><script src="consensus-lab.js"></script><consensus-lab scenario="raft/fig-8"></consensus-lab>',
    );
    const page = await open('/tests/data/pages/blank.html');
    await page.goto(pathToFileURL(html).href);
    const found = await ask(page, async (element) => {
      await element.step(1);
      return { engine: element.lab?.engine, title: element.lab?.setup.title };
    });
    assert.deepEqual(found, {
      engine: 'workers',
      title: 'An old entry that a majority has is overwritten (Figure 8)',
    });
    const chain = await ask(page, async ({ lab }) => {
      await lab.finish();
      return (await lab.explain(lab.mainFailure())).chain;
    });
    assert.ok(chain.length > 2);
    const trace = readFileSync(new URL('../../data/traces/token-lock.itf.json', import.meta.url), 'utf8');
    await ask(page, (element, script) => void Object.assign(element, { script }), trace);
    await until(page, ({ lab }) => lab?.setup.title === 'Trace of TokenLock.tla' && lab.frame().rows.length > 0);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
