// Benchmarks the page's responsiveness on a desktop screen, for the table of `npm run bench`. Work is measured as CPU
// time of the page's main thread, including layout and paint, because machine load affects that less. Waits are
// measured in wall-clock time.
//
// The window is 1440 × 900. These are medians of five runs, which differ by half; docs/performance.md has the others.
//
//   opening a view: 5 nodes; 50                                    13–79 ms; 9–139 ms
//   the longest event loop delay while 50 nodes play at top speed  47 ms
//   explaining a failure at frame 11,045                           0.46 s (median of three)
//   the largest paint at 1.6 Mbit/s, with a CPU four times slower  0.9 s
//   from the first press until the clock moves                     86 ms
//
// During playback the page draws new events at most thirty times a second, the clock alone ten times, and moving
// messages at every animation frame. A drag that passes more than 100 frames between two renders is drawn in outline:
// the cells, the step's sentence and the clock follow at once, while timers, change marks and the picture wait until
// the slider has rested for 200 ms. The drags here are of that kind. A cluster of more than 24 nodes is also drawn in
// outline at top speed, and a table of more than 24 rows that changes quickly draws only the rows in view.

import {
  dragTo,
  firstPress,
  largestPaint,
  openCluster,
  openView,
  record,
  setNodes,
  slowTimers,
  turnsAtTop,
} from './page.mjs';

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {{what: string, measured: string, budget: string, holds: boolean}} Row */

export const CLUSTERS = [
  { nodes: 5, dragMax_ms: 16, viewMax_ms: 100 },
  { nodes: 50, dragMax_ms: 50, viewMax_ms: 300 },
];
const SCREEN = { width: 1440, height: 900 };
const FRAMES = 100_000;
const DRAGS = 100;
const SETTLE_MS = 2000;
const VIEWS = ['over-time', 'relations', 'messages', 'picture', 'space-time', 'clients', 'logs', 'table'];
/** 1.6 Mbit/s, in bytes per second. */
const SLOW_NETWORK = { download: 200_000, upload: 94_000, latency: 150 };

/**
 * The benchmarks. Each gets a blank page and the lab's URL.
 * @type {((page: Page, url: string) => Promise<Row[]>)[]}
 */
export const RESPONSIVENESS = [
  ...CLUSTERS.map((size) => (/** @type {Page} */ page, /** @type {string} */ url) => handling(page, url, size)),
  playing,
  spawning,
  searching,
  explaining,
  arriving,
];

/** @param {string} what @param {number} ms @param {number} max_ms @param {string} [more] @returns {Row} */
function row(what, ms, max_ms, more = '') {
  return { what, measured: `${ms.toFixed(0)} ms${more && ` (${more})`}`, budget: `${max_ms} ms`, holds: ms <= max_ms };
}

/** @param {Page} page @param {string} url @param {Parameters<typeof openCluster>[0]} cluster */
async function visit(page, url, cluster) {
  await page.setViewport(SCREEN);
  await page.goto(`${url}#raft/r-vote-once`);
  await page.waitForSelector('#scenario:not([disabled])');
  await page.evaluate(openCluster, cluster);
}

/** @param {Page} page @returns {Promise<(task: () => Promise<unknown>) => Promise<number>>} ms of CPU for a task */
export async function stopwatch(page) {
  const session = await page.createCDPSession();
  await session.send('Performance.enable');
  const used_ms = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'ThreadTime')?.value ?? Number.NaN);
  };
  const gross_ms = async (/** @type {() => Promise<unknown>} */ task) => {
    const before = await used_ms();
    await task();
    return (await used_ms()) - before;
  };
  // Subtract the minimum overhead of a DevTools round trip.
  let asking_ms = Infinity;
  for (let turn = 0; turn < 10; turn += 1)
    asking_ms = Math.min(asking_ms, await gross_ms(() => page.evaluate(() => 0)));
  return async (task) => (await gross_ms(task)) - asking_ms;
}

/** @param {Page} page @param {string} url @param {(typeof CLUSTERS)[number]} size @param {string[]} [views] */
export async function handling(page, url, { nodes, dragMax_ms, viewMax_ms }, views = VIEWS) {
  // The in-page engine records the same history as workers do, and is faster.
  await visit(page, url, { nodes, engine: 'in-page' });
  await page.evaluate(record, FRAMES);
  const cost = await stopwatch(page);
  const drags = [];
  await page.evaluate(slowTimers, 20);
  // Golden-ratio strides jump back and forth without repeating a position.
  for (let drag = 1; drag <= DRAGS; drag += 1) drags.push(await cost(() => page.evaluate(dragTo, (drag * 0.618) % 1)));
  await page.evaluate(slowTimers, 1);
  await page.$eval('consensus-lab', (one) =>
    one.shadowRoot?.querySelector('.rail input')?.dispatchEvent(new Event('change')),
  );
  drags.sort((one, other) => one - other);
  const [median = 0, p95 = 0] = [drags[DRAGS / 2], drags[DRAGS * 0.95 - 1]];
  const what = `${nodes} nodes, ${FRAMES.toLocaleString('en')} frames`;
  const rows = [row(`${what}: dragging, 95th percentile`, p95, dragMax_ms, `median ${median.toFixed(0)} ms`)];
  for (const view of views)
    rows.push(row(`${what}: opening ${view}`, await cost(() => page.evaluate(openView, view)), viewMax_ms));
  return rows;
}

/** @param {Page} page @param {string} url */
async function playing(page, url) {
  await visit(page, url, { nodes: 50, engine: 'workers' });
  const { median_ms, longest_ms } = await page.evaluate(turnsAtTop);
  return [row('50 nodes at top speed: longest event loop delay', longest_ms, 100, `median ${median_ms.toFixed(0)} ms`)];
}

/** @param {Page} page @param {string} url */
async function spawning(page, url) {
  await visit(page, url, { nodes: 5, engine: 'workers' });
  return [row('starting and drawing 300 Raft nodes', await page.evaluate(setNodes, 300), 3000)];
}

/** @param {Page} page @param {string} url */
async function searching(page, url) {
  await visit(page, url, { nodes: 5, engine: 'in-page' });
  await page.evaluate(record, 10_000);
  // Let the page finish drawing and saving the recording, which is not part of the search.
  await new Promise((settled) => setTimeout(settled, SETTLE_MS));
  const cost = await stopwatch(page);
  const rows = [];
  for (const words of ['role some is leader', 'votes for']) {
    const search = () => page.$eval('consensus-lab', (one, text) => /** @type {any} */ (one).lab.search(text), words);
    rows.push(row(`searching 10,000 frames for “${words}”`, await cost(search), 300));
  }
  return rows;
}

/** A write is lost to a minority after a long run with faults and a rule off. @param {Page} page @param {string} url */
async function explaining(page, url) {
  await visit(page, url, { nodes: 5, engine: 'in-page' });
  const faults = [5, 15, 25, 35].map((at) => `at ${at}s crash a\nat ${at + 2}s restart a\n`).join('');
  const script =
    'protocol raft\nnodes a b c d e\nseed 7\nrules -pre_vote\nparams heartbeat=50ms no_leader=150ms spread=150ms\n' +
    `${faults}at 60s crash a\nat 60s crash b\nat 60s crash c\n` +
    'at 61s write x=1 at d\nrun 62s\nexpect store d is x=1';
  const frames = await page.$eval(
    'consensus-lab',
    async (/** @type {any} */ one, text) => {
      one.script = text;
      const lab = await one.ready;
      await one.pause();
      await lab.finish();
      await one.seek(0);
      return lab.mainFailure();
    },
    script,
  );
  await new Promise((settled) => setTimeout(settled, SETTLE_MS));
  const cost = await stopwatch(page);
  const explain = () => page.$eval('consensus-lab', (/** @type {any} */ one, at) => one.lab.explain(at), frames);
  return [row(`explaining a failure at frame ${frames.toLocaleString('en')}`, await cost(explain), 1000)];
}

/** @param {Page} page @param {string} url */
async function arriving(page, url) {
  await page.setViewport(SCREEN);
  await page.emulateNetworkConditions(SLOW_NETWORK);
  await page.emulateCPUThrottling(4);
  await page.goto(url);
  await page.waitForSelector('#scenario:not([disabled])');
  const paint_ms = await page.evaluate(largestPaint);
  await page.emulateCPUThrottling(null);
  await page.click('#home-course');
  await page.waitForSelector('#lab[ready] > .guide');
  return [
    row('largest paint at 1.6 Mbit/s, CPU four times slower', paint_ms, 1500),
    row('from the first press until the clock moves', await page.evaluate(firstPress), 200),
  ];
}
