// Measures the home screen in Chromium. With CONSENSUS_LAB_BASELINE, the path of another built checkout, its loads
// alternate with those of that checkout's bare address.

import { setTimeout as sleep } from 'node:timers/promises';
import {
  TARGETS_MAX,
  chooseTab,
  clickTargets,
  offered,
  untilHealth,
  untilTable,
} from '../../tests/support/browser/home.mjs';
import { allHomes } from '../build/homes.mjs';
import { serve } from '../serve.mjs';
import { launch } from '../test/browsers.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {import('../test/browsers.mjs').Browser} Browser */

const CLICKS_MAX = 2;
const FIRST_TABLE_RATIO_MAX = 1.1;
/** 0.3 times the 370 ms that a real-time run took at best in the workbench of db39946e. */
const TASK_MS_MAX = 111;
const IDLE_MS = 15_000;
const IDLE_RATIOS_MAX = { visible: 4, hidden: 1 };
const BETWEEN_ACTIONS_MS = 2000;

/** @param {boolean} isQuick @returns {Promise<Row[]>} */
export async function homeRows(isQuick) {
  const root = process.env['CONSENSUS_LAB_BASELINE'];
  const servers = [await serve(), ...(root ? [await serve({ root })] : [])];
  const browser = await launch('chromium', { defaultViewport: { width: 1366, height: 768 }, networkEnabled: false });
  try {
    const urls = servers.map(({ url }) => `${url}/pkg/page/`);
    const rows = await firstTableRows(browser, urls, isQuick ? 3 : 41);
    rows.push(...(await idleRows(browser, urls)));
    const page = await browser.newPage();
    for (const home of allHomes()) {
      await page.goto(urls[0] ?? '');
      rows.push(...(await tabRows(page, home)));
    }
    return rows;
  } finally {
    await browser.close();
    for (const server of servers) await server.close();
  }
}

/** Runs in the page: when the prerendered table is painted, and when the element's first one is. */
function timeTables() {
  /** @param {() => Element | null | undefined} find */
  const painted = async (find) => {
    do await new Promise(requestAnimationFrame);
    while (!find()?.checkVisibility());
    await new Promise((done) => setTimeout(done));
    return performance.now();
  };
  const live = painted(() => document.querySelector('#lab')?.shadowRoot?.querySelector('.lab tbody td'));
  const first = Promise.race([painted(() => document.querySelector('.prerendered td')), live]);
  Object.assign(window, { tablesMs: Promise.all([first, live]) });
}

/** @param {Browser} browser @param {string[]} urls - ours, and the baseline's @param {number} count @returns {Promise<Row[]>} */
async function firstTableRows(browser, urls, count) {
  /** @type {number[][][]} */
  const loads = urls.map(() => []);
  for (let round = 0; round < count; round += 1) {
    for (const [index, url] of urls.entries()) {
      const context = await browser.createBrowserContext();
      const page = await context.newPage();
      await page.evaluateOnNewDocument(timeTables);
      await page.goto(url);
      loads[index]?.push(await page.evaluate(() => /** @type {any} */ (window).tablesMs));
      await context.close();
    }
  }
  return ['time to the first table, which is prerendered', 'time to the first live table'].map((what, at) => {
    const [ours = 0, theirs] = loads.map((all) => all.map((one) => one[at] ?? 0).sort((a, b) => a - b)[count >> 1]);
    if (!theirs) return { what, measured: `${ours.toFixed(0)} ms` };
    const measured = `${(ours / theirs).toFixed(2)} × (${ours.toFixed(0)} and ${theirs.toFixed(0)} ms)`;
    return { what, measured, budget: `${FIRST_TABLE_RATIO_MAX} ×`, holds: ours / theirs <= FIRST_TABLE_RATIO_MAX };
  });
}

/** The CPU of all the browser's processes. @param {Browser} browser @param {string[]} urls @returns {Promise<Row[]>} */
async function idleRows(browser, urls) {
  const session = await browser.target().createCDPSession();
  const processes = async () => (await session.send('SystemInfo.getProcessInfo')).processInfo;
  const percentOfCore = async () => {
    await sleep(IDLE_MS);
    const before = new Map((await processes()).map(({ id, cpuTime }) => [id, cpuTime]));
    await sleep(IDLE_MS);
    const seconds = (await processes()).reduce((sum, { id, cpuTime }) => sum + cpuTime - (before.get(id) ?? 0), 0);
    return (100_000 * seconds) / IDLE_MS;
  };
  /** @type {Record<string, number>[]} */
  const uses = [];
  for (const url of urls) {
    const page = await browser.newPage();
    await page.goto(url);
    await page.waitForSelector('#lab[ready]');
    const visible = await percentOfCore();
    const cover = await browser.newPage();
    await page.waitForFunction(() => document.hidden, { polling: 100 });
    uses.push({ visible, hidden: await percentOfCore() });
    await page.close();
    await cover.close();
  }
  return Object.entries(IDLE_RATIOS_MAX).map(([state, max]) => {
    const what = `CPU of an idle home screen, ${state}`;
    const [ours = 0, theirs] = uses.map((use) => use[state]);
    if (!theirs) return { what, measured: `${ours.toFixed(1)} % of a core` };
    const measured = `${(ours / theirs).toFixed(2)} × (${ours.toFixed(1)} and ${theirs.toFixed(1)} % of a core)`;
    return { what, measured, budget: `${max} ×`, holds: ours / theirs <= max };
  });
}

/** @param {Page} page - at the bare address @param {ReturnType<typeof allHomes>[number]} home @returns {Promise<Row[]>} */
async function tabRows(page, { key, tab, actions }) {
  await page.waitForSelector('#lab[ready]');
  const clicks = await page.evaluateHandle(() => {
    const counter = { count: 0 };
    addEventListener('click', () => (counter.count += 1));
    return counter;
  });
  if (!(await page.$(`[href="#home/${key}"][aria-current]`))) await chooseTab(page, key);
  await page.waitForSelector('#lab[ready]');
  await untilHealth(page, 'working');
  await page.tracing.start({ categories: ['-*', 'disabled-by-default-devtools.timeline'] });
  await page.click(await offered(page, 0));
  await untilTable(page, 'Recovered in');
  const { count } = await clicks.jsonValue();
  // A partition's second press heals it.
  const presses = actions.flatMap(({ choices }, index) =>
    choices[0]?.lines.includes('{heal}') ? [index, index] : [index],
  );
  for (const index of presses.slice(1)) {
    await page.click(await offered(page, index));
    await sleep(BETWEEN_ACTIONS_MS);
  }
  const taskMs = longestTaskMs(JSON.parse(new TextDecoder().decode(await page.tracing.stop())).traceEvents);
  /** @param {string} what @param {number} value @param {number} max */
  const row = (what, value, max) => ({
    what: `${tab}: ${what}`,
    measured: value.toFixed(0),
    budget: String(max),
    holds: value <= max,
  });
  return [
    row('clicks to a fault and its recovery', count, CLICKS_MAX),
    row('click targets, apart from the cards', (await clickTargets(page)).length, TARGETS_MAX),
    row('longest task, in ms of CPU', taskMs, TASK_MS_MAX),
  ];
}

/** @param {{name: string, pid: number, tid: number, tdur?: number, args?: {name?: string}}[]} events - of a trace */
function longestTaskMs(events) {
  const threads = events.filter(({ args }) => args?.name === 'CrRendererMain').map(({ pid, tid }) => `${pid}.${tid}`);
  const tasks = events.filter(({ name, pid, tid }) => name === 'RunTask' && threads.includes(`${pid}.${tid}`));
  if (tasks.length === 0) throw new Error('The trace has no task of a page.');
  return tasks.reduce((longest, { tdur = 0 }) => Math.max(longest, tdur), 0) / 1000;
}
