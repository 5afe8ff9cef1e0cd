// The end-to-end test harness: a server, both browsers, and pages that fail the test on any unexpected error. It
// registers one test per browser:
//
//   eachBrowser('the host is marked', async ({ open }) => {
//     const page = await open();
//     await page.waitForSelector('consensus-lab');
//   });

import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isFull, runsLong, runsShort } from '../../../xtask/test/tier.mjs';
import { BROWSER_NAMES, FRAME_RATE, UNWATCHED, findHeadlessShell, launch } from '../../../xtask/test/browsers.mjs';
import { resolve, serve } from '../../../xtask/serve.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { HANG_MS, testSignal } from '../poll.mjs';
import { limitFrameRate } from './frame-rate.mjs';

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {import('../../../xtask/test/browsers.mjs').BrowserName} BrowserName */
/** @typedef {import('../../../xtask/test/browsers.mjs').Browser} Browser */
/** @typedef {BrowserName | 'shell'} Program */

/**
 * @typedef {object} Scene
 * @property {BrowserName} browserName
 * @property {Browser} browser
 * @property {string} url  the server's base URL, without a trailing slash
 * @property {string[]} asked  the paths that pages and workers have requested
 * @property {(interceptor: import('../../../xtask/serve.mjs').Interceptor) => void} intercept
 * @property {(path?: string, options?: {width?: number, height?: number, before?: (page: Page) => Promise<void>}) =>
 *   Promise<Page>} open
 *   opens a new page (by default the lab's, with a live cluster) and watches it; `before` runs ahead of the navigation
 */

/**
 * @typedef {object} Options
 * @property {RegExp[]} [allowed]  errors that this test provokes on purpose
 * @property {BrowserName[]} [browsers]  restricts the test to these browsers; give the reason in a comment
 * @property {boolean} [needsFullBrowser]  runs it in the full Chromium, and not in the headless shell
 * @property {number} [takesMs]  how long it runs on purpose
 */

/** The lab page as `npm start` serves it, bundled. It opens on the home screen. */
export const PAGE = '/pkg/page/';
/** The lab page at the start of the Raft course. */
export const LESSON_ONE = `${PAGE}#raft/1-first-steps`;
/** A scripted run of five Raft nodes. */
export const RAFT_RUN = `${PAGE}#raft/story-first-minute`;
/** The lab page with a simulated cluster. */
export const LIVE = `${PAGE}#live`;

const WIDTH = 1280;
const HEIGHT = 900;

export { HANG_MS };

/** Timeout of one test in one browser. */
const TEST_HANG_MS = 2 * HANG_MS;

/** Browsers request a favicon even if the page has none. */
const FAVICON = /favicon\.ico/;

/**
 * A test's page lives for seconds, so most of what V8 would optimise hardly runs again. With these thresholds, eight to
 * ten times the defaults, only hot code such as a search is optimised.
 */
const LATE_TIERING = [
  '--wasm-tiering-budget=100000000',
  '--invocation-count-for-maglev=4000',
  '--invocation-count-for-maglev-osr=1000',
  '--invocation-count-for-turbofan=30000',
];

const FULL_FLAGS = [...UNWATCHED.chromium.args, `--js-flags=${LATE_TIERING.join(' ')}`];

/** Without memory for tiles, a page is laid out and painted, but not rasterised. No test reads its pixels. */
const SHELL_FLAGS = [...FULL_FLAGS, '--force-gpu-mem-available-mb=0'];

/** Delays every script and style, to expose a test that does not wait for code that is loaded on first use. */
const LATENCY_MS = Number(process.env['CONSENSUS_LAB_LATENCY_MS'] ?? 0);

/** Slows Chromium's pages by this factor, to expose a test that reads a page before it has reacted. */
const THROTTLE = Number(process.env['CONSENSUS_LAB_THROTTLE'] ?? 1);

/** All launched browsers, closed at the end. @type {Browser[]} */
const browsers = [];

/**
 * Idle browsers. Tests never share one, because Firefox would hide one test's page behind the other's.
 * @type {Record<Program, Browser[]>}
 */
const idle = { chromium: [], shell: [], firefox: [] };

// Puppeteer would only close the browsers, and the remaining tests would run on and fail.
for (const signal of ['SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

after(async () => {
  for (const browser of browsers) await browser.close();
});

/**
 * A test that `npm run test:long` runs in Chromium's headless shell if that is installed, and otherwise in Chromium.
 * `npm run test:release` runs it in both full browsers at the same time.
 * @param {string} name  a statement
 * @param {(scene: Scene) => Promise<void>} body
 * @param {Options} [options]
 */
export function eachBrowser(name, body, options) {
  if (runsLong()) registerUsual(name, body, options);
}

/** The same, but `npm test` runs it. Most parts of the page have one. @type {typeof register} */
eachBrowser.short = (name, body, options) => {
  if (runsShort()) registerUsual(name, body, options);
};

/** A main path: `npm test` runs it in the full Chromium, and `test:long` in Firefox. @type {typeof register} */
eachBrowser.main = (name, body, { browsers: names = BROWSER_NAMES, ...options } = {}) => {
  const chosen = names.filter((one) => (one === 'chromium' ? runsShort() : runsLong()));
  if (chosen.length > 0) register(name, body, { ...options, browsers: chosen });
};

/** A main path that takes long: `npm run test:long` runs it in both browsers. @type {typeof register} */
eachBrowser.both = (name, body, options) => {
  if (runsLong()) register(name, body, options);
};

/** @type {typeof register} */
function registerUsual(name, body, { browsers: names = BROWSER_NAMES, ...options } = {}) {
  const chosen = isFull() || names.length === 1 ? names : names.filter((one) => one === 'chromium');
  register(name, body, { needsFullBrowser: isFull(), ...options, browsers: chosen });
}

/** A test that only `npm run test:release` runs. @type {typeof register} */
eachBrowser.slow = (name, body, options) => {
  if (isFull()) register(name, body, options);
};

/**
 * @param {string} name
 * @param {(scene: Scene) => Promise<void>} body
 * @param {Options} [options]
 */
function register(
  name,
  body,
  { allowed = [], browsers: names = BROWSER_NAMES, takesMs = 0, needsFullBrowser = true } = {},
) {
  describe(name, { concurrency: names.length }, () => {
    for (const browserName of names) {
      const program = browserName === 'chromium' && !needsFullBrowser && findHeadlessShell() ? 'shell' : browserName;
      it(program, { timeout: TEST_HANG_MS + takesMs }, ({ signal }) => play(program, body, allowed, signal));
    }
  });
}

/**
 * @param {Program} program
 * @param {(scene: Scene) => Promise<void>} body
 * @param {RegExp[]} allowed
 * @param {AbortSignal} signal  aborted when the test times out
 */
async function play(program, body, allowed, signal) {
  const browserName = program === 'shell' ? 'chromium' : program;
  const browser = idle[program].pop() ?? (await started(browserName, program === 'shell'));
  /** @type {import('puppeteer-core').BrowserContext[]} */
  const contexts = [];
  /** @type {string[]} */
  const errors = [];
  const { close, ...site } = await newSite(errors);
  const leave = () => Promise.allSettled(contexts.map((context) => context.close()));
  // Otherwise its pages would keep running during later tests.
  signal.addEventListener('abort', leave);

  /** @type {Scene['open']} */
  const open = async (path = LIVE, { width = WIDTH, height = HEIGHT, before } = {}) => {
    // Each page has its own profile, so that stored data does not leak to the next.
    const context = await browser.createBrowserContext();
    contexts.push(context);
    const page = await context.newPage();
    page.setDefaultTimeout(HANG_MS);
    watch(page, errors);
    await page.setViewport({ width, height });
    if (browserName === 'chromium') await page.evaluateOnNewDocument(limitFrameRate, FRAME_RATE);
    if (browserName === 'chromium' && THROTTLE > 1) await page.emulateCPUThrottling(THROTTLE);
    await page.evaluateOnNewDocument(recordToasts);
    await before?.(page);
    await page.goto(site.url + path, { waitUntil: 'load' });
    return page;
  };

  try {
    await testSignal.run(signal, () => body({ browserName, browser, open, ...site }));
  } catch (error) {
    // The page's errors usually explain the failed assertion.
    if (errors.length > 0 && error instanceof Error) Object.assign(error, { pageErrors: errors });
    throw error;
  } finally {
    signal.removeEventListener('abort', leave);
    await leave();
    await close();
    if (browser.connected) idle[program].push(browser);
  }
  const unexpected = errors.filter((error) => !allowed.some((pattern) => pattern.test(error)));
  assert.deepEqual(unexpected, [], `errors in the page (${browserName})`);
}

/**
 * Starts a server for one test, so that every request can be attributed to that test.
 * @param {string[]} errors  collects requests for missing files
 * @returns {Promise<Pick<Scene, 'url' | 'asked' | 'intercept'> & {close: () => Promise<void>}>}
 */
async function newSite(errors) {
  /** @type {string[]} */
  const asked = [];
  /** @type {Parameters<Scene['intercept']>[0] | undefined} */
  let interceptor;
  const { url, close } = await serve({
    async intercept(pathname) {
      asked.push(pathname);
      const answer = resolve(ROOT, pathname);
      if ('status' in answer && !FAVICON.test(pathname))
        errors.push(`${answer.status}: ${pathname}${hintFor(pathname)}`);
      if (LATENCY_MS > 0 && /\.(js|css)$/.test(pathname)) await sleep(LATENCY_MS);
      return interceptor?.(pathname);
    },
  });
  return {
    url,
    asked,
    close,
    intercept(given) {
      interceptor = given;
    },
  };
}

/** @param {string} pathname  of a missing file */
function hintFor(pathname) {
  return pathname.startsWith('/pkg/') ? ' (is it among the needs of this test? See tests/README.md)' : '';
}

/** Runs in the page: keeps the text of every toast, which a busy machine may not poll for before it goes. */
function recordToasts() {
  const toasts = [];
  Object.assign(window, { toasts });
  document.addEventListener('DOMContentLoaded', () => {
    const toast = document.querySelector('#said');
    if (toast) new MutationObserver(() => toasts.push(toast.textContent)).observe(toast, { childList: true });
  });
}

/** @param {BrowserName} name @param {boolean} isShell */
async function started(name, isShell) {
  const browser = await launch(name, {
    // The server sees every request anyway, and Firefox's network events add a fifth to a page's cost.
    networkEnabled: false,
    // No test listens to DevTools' audits.
    issuesEnabled: false,
    ...UNWATCHED[name],
    ...(name === 'chromium' && { args: FULL_FLAGS }),
    ...(isShell && { executablePath: findHeadlessShell(), headless: 'shell', args: SHELL_FLAGS }),
  });
  browsers.push(browser);
  return browser;
}

/**
 * @param {Page} page
 * @param {string[]} errors  collects the page's errors
 */
function watch(page, errors) {
  page.on('pageerror', (error) =>
    errors.push(`uncaught: ${error instanceof Error ? (error.stack ?? error.message) : error}`),
  );
  page.on('console', (message) => {
    const text = `console.${message.type()}: ${message.text()} (${message.location().url ?? ''})`;
    if (message.type() === 'error' && !FAVICON.test(text)) errors.push(text);
  });
}

/**
 * Runs axe and fails with the accessibility violations that it finds.
 * @param {Page} page
 * @param {string | Partial<Record<'include' | 'exclude', {fromShadowDom: string[]}>>} [selector]  what to check
 */
export async function assertAccessible(page, selector = 'html') {
  const { default: axe } = await import('axe-core');
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  const findings = await page.evaluate(async (part) => {
    // @ts-expect-error the previous line injects `axe`
    const { violations } = await window.axe.run(part, { resultTypes: ['violations'] });
    return violations.map((/** @type {import('axe-core').Result} */ { id, help, nodes }) => {
      const places = nodes.map((node) => `${node.target.join(' ')}: ${node.failureSummary}`);
      return `${id}: ${help}\n    ${places.join('\n    ')}`;
    });
  }, selector);
  assert.deepEqual(findings, []);
}
