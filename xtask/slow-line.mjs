// How long a reader on a slow line waits for an embed: a page of tests/fixture is scrolled to a lab, in Chromium with
// nothing in its cache, and the times to the first table and to the live lab go out.
//
//   node xtask/slow-line.mjs [--files]     after a build; `--files` tells when each file came

import { launch } from './browsers.mjs';
import { serve } from './serve.mjs';
import { command, isMain, say } from './shell.mjs';

/** 1.6 Mbit/s, in bytes a second, and 150 ms for each request: what Lighthouse calls slow 4G. */
const LINE = { download: 200_000, upload: 93_750, latency: 150 };
const CPU_SLOWER = 4;
const LOADS = 5;
export const TABLE_MAX_MS = 2000;

/**
 * Within the page.
 * @returns {Promise<{table_ms: number, live_ms: number, files: string[]}>} each until it is painted
 */
async function scrollToLab() {
  await customElements.whenDefined('consensus-lab');
  const element = /** @type {HTMLElement} */ (document.querySelector('consensus-lab'));
  const root = /** @type {ShadowRoot} */ (element.shadowRoot);
  const began = performance.now();
  /** @param {string} selector @returns {Promise<number>} */
  const drawn = (selector) =>
    new Promise((done, fail) => {
      element.addEventListener('lab-error', () => fail(new Error(root.textContent ?? '')));
      const watch = new MutationObserver(() => {
        if (!root.querySelector(selector)) return;
        watch.disconnect();
        requestAnimationFrame(() => setTimeout(() => done(performance.now() - began)));
      });
      watch.observe(root, { childList: true, subtree: true });
    });
  element.scrollIntoView();
  const [table_ms, live_ms] = await Promise.all([drawn('tbody td'), drawn('.lab tbody td')]);
  const files = /** @type {PerformanceResourceTiming[]} */ (performance.getEntriesByType('resource'))
    .filter(({ startTime }) => startTime >= began)
    .map(({ name, startTime, responseEnd, encodedBodySize }) => {
      const [from, to] = [startTime, responseEnd].map((time) => (time - began).toFixed(0).padStart(5));
      return `${from} to ${to} ms ${String(encodedBodySize).padStart(7)} B ${new URL(name).pathname}`;
    });
  return { table_ms, live_ms, files };
}

/**
 * @param {import('./browsers.mjs').Browser} browser - Chromium
 * @param {string} url - where the repository is served
 * @returns {ReturnType<typeof scrollToLab>} medians, and the files of the last load
 */
async function measure(browser, url) {
  /** @type {Awaited<ReturnType<typeof scrollToLab>>[]} */
  const loads = [];
  while (loads.length < LOADS) {
    const context = await browser.createBrowserContext();
    const page = await context.newPage();
    await page.goto(`${url}/tests/fixture/far.html`, { waitUntil: 'networkidle0' });
    await page.emulateNetworkConditions(LINE);
    await page.emulateCPUThrottling(CPU_SLOWER);
    loads.push(await page.evaluate(scrollToLab));
    await context.close();
  }
  const median = (/** @type {'table_ms' | 'live_ms'} */ figure) =>
    loads.map((load) => load[figure]).sort((one, other) => one - other)[Math.floor(LOADS / 2)] ?? 0;
  return { table_ms: median('table_ms'), live_ms: median('live_ms'), files: loads.at(-1)?.files ?? [] };
}

/** Measures the package as it is built. */
export async function onSlowLine() {
  const browser = await launch('chromium');
  const server = await serve();
  try {
    return await measure(browser, server.url);
  } finally {
    await browser.close();
    await server.close();
  }
}

if (isMain(import.meta.url)) {
  await command(async () => {
    const { table_ms, live_ms, files } = await onSlowLine();
    if (process.argv.includes('--files')) for (const file of files) say(file);
    say(`The table stands after ${table_ms.toFixed(0)} ms; its budget is ${TABLE_MAX_MS} ms.`);
    say(`The lab is live after ${live_ms.toFixed(0)} ms.`);
  });
}
