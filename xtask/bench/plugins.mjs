// The plug-ins' part of `npm run bench`: Paxos in the page, its search, and an edit in the editor. Each figure is the
// CPU time of the page's thread, so the nodes and the search run there and not in workers.
//
// As medians of three runs, Paxos takes 3,700 new steps a second on a 2.6 GHz Xeon, and 1,000 frames are replayed and
// drawn 0.7 s after an edit. Before that, the editor waits 0.3 s for more typing.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { serve } from '../serve.mjs';
import { ROOT } from '../shell.mjs';
import { launch } from '../test/browsers.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {import('puppeteer-core').Page} Page */

const STEPS_A_SECOND_MIN = 5_000;
const FIND_MAX_MS = 10_000;
const EDIT_MAX_MS = 1_000;
const STEPS = 10_000;
const EDITED_FRAMES = 1_000;
const SEARCH_MAX_MS = 30_000;

/**
 * Each round times out before it ends, so the ballots rise for ever, and no step's answer is remembered from before.
 * The edited frames end before the deadline of liveness: an edit of a failing run also replays the old code.
 */
const DUEL = `nodes a b c\nseed 1\nrules -grow_waits\nparams retry=12ms\nnetwork latency=15ms\nat 1s propose x at a\nat 1s propose y at c\n`;

/** @param {string} what @param {number} ms @param {number} [maxMs] @returns {Row} */
function timed(what, ms, maxMs) {
  const budget = maxMs && { budget: `${maxMs / 1000} s`, holds: ms <= maxMs };
  return { what: `plug-in: ${what}`, measured: `${(ms / 1000).toFixed(2)} s`, ...budget };
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
export async function pluginRows(quick) {
  const [server, browser] = [await serve(), await launch('chromium')];
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(0);
    await page.goto(`${server.url}/tests/data/pages/blank.html`);
    const rows = [...(await stepRows(page, quick)), ...(await searchRows(page))];
    await page.goto(`${server.url}/pkg/page/#live`);
    return [...rows, await editRow(page, quick)];
  } finally {
    await browser.close();
    await server.close();
  }
}

/** @param {boolean} quick @param {(round: number) => Promise<number>} measure */
async function medianOf(quick, measure) {
  const all = [];
  for (let round = 0; round < (quick ? 1 : 3); round += 1) all.push(await measure(round));
  return all.sort((one, other) => one - other)[all.length >> 1] ?? Number.NaN;
}

/** In the page: loads Paxos into a new instance, which has remembered nothing. */
async function loadPaxos() {
  const [{ openPlugin }, { pluginFiles }] = await Promise.all(
    ['plugin-host', 'plugin-files'].map((name) => import(`/www/lab/engine/${name}.js`)),
  );
  Object.assign(globalThis, { paxos: (await openPlugin(pluginFiles(), { shipped: 'paxos' })).glue });
}

/** @param {Page} page @param {boolean} quick @returns {Promise<Row[]>} */
async function stepRows(page, quick) {
  const time = await stopwatch(page);
  const run = (/** @type {string} */ script, /** @type {number} */ steps) => {
    const core = new /** @type {any} */ (globalThis).paxos.Core(script, '1', false);
    core.run(1e12, steps);
    if (core.status().frames < steps) throw new Error('The proposers have stopped duelling.');
  };
  const ms = await medianOf(quick, async () => {
    await page.evaluate(loadPaxos);
    return time(() => page.evaluate(run, `protocol paxos\n${DUEL}`, STEPS));
  });
  const rate = (1000 * STEPS) / ms;
  const [measured = '', budget] = [rate, STEPS_A_SECOND_MIN].map((one) => Math.round(one).toLocaleString('en'));
  return [{ what: 'plug-in: Paxos steps a second in the page', measured, budget, holds: rate >= STEPS_A_SECOND_MIN }];
}

/** @param {Page} page @returns {Promise<Row[]>} */
async function searchRows(page) {
  const time = await stopwatch(page);
  await page.evaluate(loadPaxos);
  /** Continues the search for a second at most. */
  const search = (/** @type {boolean} */ untilShortest) => {
    const scope = /** @type {any} */ (globalThis);
    scope.search ??= new scope.paxos.Checker('search', { protocol: 'paxos', off: ['adopt_highest'] });
    for (const began = performance.now(); performance.now() - began < 1000;) {
      const isOver = scope.search.advance();
      const { found, ending } = scope.search.known();
      if (untilShortest ? ending === 'shortest' : found) return 'met';
      if (isOver) return 'missed';
    }
    return '';
  };
  const rows = [];
  let ms = 0;
  for (const [what, untilShortest] of Object.entries({ 'a counterexample': false, 'proved shortest': true })) {
    let outcome = '';
    while (outcome === '' && ms < SEARCH_MAX_MS) {
      ms += await time(async () => (outcome = await page.evaluate(search, untilShortest)));
    }
    const row = timed(`Paxos without adopt_highest, ${what}`, ms, FIND_MAX_MS);
    rows.push(outcome === 'met' ? row : { ...row, measured: `not after ${row.measured}`, holds: false });
  }
  return rows;
}

/** From an edit until the replayed run is drawn, without the editor's pause. @param {Page} page @param {boolean} quick */
async function editRow(page, quick) {
  const paxos = readFileSync(path.join(ROOT, 'src', 'plugin', 'protocols', 'paxos.js'), 'utf8');
  const source = paxos.replace("name: 'paxos'", "name: 'edited'");
  await page.waitForSelector('#scenario:not([disabled])');
  const prepare = async (/** @type {string} */ js, /** @type {string} */ script, /** @type {number} */ frame) => {
    const element = /** @type {any} */ (document.getElementById('lab'));
    await Object.assign(element, { engine: 'in-page', autoplay: false, pluginCode: { js }, script, frame }).ready;
    element.removeAttribute('frame');
  };
  await page.evaluate(prepare, source, `protocol edited\n${DUEL}`, EDITED_FRAMES);
  await page.waitForSelector('#plugin-code:not([hidden])');
  const edit = async (/** @type {string} */ js, /** @type {number} */ frame) => {
    const field = /** @type {HTMLTextAreaElement} */ (document.getElementById('plugin-source'));
    field.value = js;
    field.dispatchEvent(new Event('input'));
    const { target } = await new Promise((done) => document.addEventListener('lab-ready', done, { once: true }));
    if (target.frame !== frame) throw new Error(`The replay ends at frame ${target.frame}.`);
  };
  const time = await stopwatch(page);
  const ms = await medianOf(quick, (round) => time(() => page.evaluate(edit, `${source}// ${round}`, EDITED_FRAMES)));
  return timed(`an edit, until ${EDITED_FRAMES.toLocaleString('en')} frames are replayed`, ms, EDIT_MAX_MS);
}

/** @param {Page} page @returns {Promise<(task: () => Promise<unknown>) => Promise<number>>} ms of CPU for a task */
async function stopwatch(page) {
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
