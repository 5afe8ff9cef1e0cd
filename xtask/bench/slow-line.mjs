// Measures how long an embedded lab takes to become interactive on a slow connection, for
// each kind of embed, in Chromium with an empty cache.
//
// By default the page jumps to the lab, so nothing is prefetched; `--scroll` scrolls there gradually. `--files` lists
// when each file arrived. `--page` selects another host page, such as a bundled one.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { compressFile, isCompressible } from '../../src/npm/compress.js';
import { MODULES, PKG, filesUnder, isUpToDate } from '../build/files.mjs';
import { STORIES } from '../build/story-files.mjs';
import { launch } from '../test/browsers.mjs';
import { serve } from '../serve.mjs';
import { Stop, say } from '../shell.mjs';

/** Lighthouse's "slow 4G": 1.6 Mbit/s, in bytes per second, and 150 ms of latency per request. */
const LINE = { download: 200_000, upload: 93_750, latency: 150 };
const CPU_SLOWER = 4;
const LOADS = 5;
const FAR = '/tests/data/pages/far.html';
/** For a story's finished cards. */
export const STORY_MAX_MS = 2000;
export const LIVE_MAX_MS = 3000;

/** In pixels per second: more than one screen, which is faster than reading speed. */
const SCROLL_SPEED = 1000;

const scenario = 'raft/fig-8';
const src = `/tests/scenarios/${scenario}.txt`;

/** The properties of each kind of embed. @type {Record<string, Record<string, string>>} */
const KINDS = {
  scenario: { scenario },
  story: { scenario, view: 'over-time' },
  script: { script: readFileSync(new URL(`../..${src}`, import.meta.url), 'utf8') },
  src: { src },
  rules: { scenario, rules: 'vote_once:off' },
  seed: { scenario, seed: '7' },
  frame: { scenario, frame: '40' },
  sockets: { scenario: 'raft/t-write-over-sockets', seed: '7' },
  tour: { tour: '1-first-steps' },
  hash: { scenario, hash: 'own' },
};

/** Writes compressed copies of the element and its cores, which the server then sends as a real host would. */
async function compressDownloads() {
  const files = filesUnder(PKG).filter(
    (file) => path.dirname(file) === PKG || file.startsWith(MODULES) || file.startsWith(STORIES),
  );
  const stale = files.filter((file) => isCompressible(file) && !isUpToDate([`${file}.br`], [file]));
  await Promise.all(stale.map(compressFile));
}

/** Runs in the page. Moves the lab far below the fold, wherever the host page placed it. */
function keepFar() {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync('consensus-lab { position: absolute; inset: 4000px 8px auto }');
  document.adoptedStyleSheets = [sheet];
}

/**
 * Runs in the page. Scrolls to the lab and times its loading.
 * @param {Record<string, string>} properties - of the element
 * @param {number} speed - in pixels per second; 0 to jump
 * @returns {Promise<{live_ms: number, files: string[]}>} the time from the element entering the viewport until its first
 *   table is painted
 */
async function scrollToLab(properties, speed) {
  await customElements.whenDefined('consensus-lab');
  const element = /** @type {HTMLElement} */ (document.querySelector('consensus-lab'));
  Object.assign(element, { scenario: null, ...properties });
  const root = /** @type {ShadowRoot} */ (element.shadowRoot);
  const way = element.getBoundingClientRect().top - innerHeight;
  const left = performance.now();
  const began = left + (speed && (1000 * way) / speed);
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
  const live = drawn('.lab tbody td');
  while (performance.now() < began) {
    scrollTo(0, ((performance.now() - left) * speed) / 1000);
    await new Promise(requestAnimationFrame);
  }
  element.scrollIntoView();
  const live_ms = await live;
  const files = /** @type {PerformanceResourceTiming[]} */ (performance.getEntriesByType('resource'))
    .filter(({ startTime }) => startTime >= left)
    .map(({ name, startTime, responseEnd, encodedBodySize }) => {
      const [from, to] = [startTime, responseEnd].map((time) => (time - began).toFixed(0).padStart(5));
      return `${from} to ${to} ms ${String(encodedBodySize).padStart(7)} B ${new URL(name).pathname}`;
    });
  return { live_ms, files };
}

/**
 * @param {import('../test/browsers.mjs').Browser} browser - Chromium
 * @param {string} url - of the page
 * @param {{properties: Record<string, string>, speed: number, count: number}} how
 * @returns {ReturnType<typeof scrollToLab>} the median, and the files of the last load
 */
async function measure(browser, url, { properties, speed, count }) {
  /** @type {Awaited<ReturnType<typeof scrollToLab>>[]} */
  const loads = [];
  while (loads.length < count) {
    const context = await browser.createBrowserContext();
    const page = await context.newPage();
    await page.evaluateOnNewDocument(keepFar);
    await page.goto(url, { waitUntil: 'networkidle0' });
    await page.emulateNetworkConditions(LINE);
    await page.emulateCPUThrottling(CPU_SLOWER);
    loads.push(await page.evaluate(scrollToLab, properties, speed));
    await context.close();
  }
  const times = loads.map((load) => load.live_ms).sort((one, other) => one - other);
  return { live_ms: times[Math.floor(count / 2)] ?? 0, files: loads.at(-1)?.files ?? [] };
}

/** Measures the package as last built. */
export async function onSlowLine(kind = 'scenario', { page = FAR, speed = 0, count = LOADS } = {}) {
  const properties = KINDS[kind];
  if (!properties) throw new Stop(`Unknown kind of embed “${kind}”: expected one of ${Object.keys(KINDS).join(', ')}.`);
  const browser = await launch('chromium');
  // Allow caching, as GitHub Pages does. Otherwise each worker would fetch its script again.
  await compressDownloads();
  const server = await serve({ cache: 'max-age=600' });
  try {
    return await measure(browser, server.url + page, { properties, speed, count });
  } finally {
    await browser.close();
    await server.close();
  }
}

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values, positionals }) {
  const how = {
    page: values['page'] ?? FAR,
    speed: values['scroll'] ? SCROLL_SPEED : 0,
    count: Number(values['loads'] ?? LOADS),
  };
  say(`The budget is ${LIVE_MAX_MS} ms.`);
  for (const kind of positionals.length > 0 ? positionals : Object.keys(KINDS)) {
    const { live_ms, files } = await onSlowLine(kind, how);
    if (values['files']) for (const file of files) say(file);
    say(`${kind}: the first table after ${live_ms.toFixed(0)} ms.`);
  }
}
