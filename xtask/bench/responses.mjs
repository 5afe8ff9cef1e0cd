// Response times: of the page while it plays at top speed, and of the command line on a history.

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { ROOT, Stop, run } from '../shell.mjs';
import { withPages } from './speed.mjs';

/** @typedef {import('./index.mjs').Row} Row */

/** The event loop's median and 90th percentile delay, as multiples of the time of a fixed workload. */
const DELAYS_MAX = [
  { view: 'state', usual: 10, seldom: 40 },
  { view: 'logs', usual: 20, seldom: 60 },
];
const HISTORY_MAX_MS = 1000;

/** Runs in the page. @param {string} view */
async function delaysAtTop(view) {
  const element = /** @type {any} */ (document.querySelector('consensus-lab'));
  element.setAttribute('view', view);
  element.setAttribute('speed', 'top');
  await element.ready;
  await element.play();
  const delays_ms = [];
  const works_ms = [];
  let sum = 0;
  for (let turn = 0; turn < 101; turn += 1) {
    const before = performance.now();
    await new Promise((done) => setTimeout(done, 0));
    const between = performance.now();
    for (let step = 0; step < 5e6; step += 1) sum = (sum * 31 + step) | 0;
    delays_ms.push(between - before);
    works_ms.push(performance.now() - between);
  }
  await element.pause();
  for (const all of [delays_ms, works_ms]) all.sort((one, other) => one - other);
  const unit_ms = Number(works_ms[50]);
  // Returning `sum` keeps the compiler from dropping the workload.
  return { usual: Number(delays_ms[50]) / unit_ms, seldom: Number(delays_ms[90]) / unit_ms, unit_ms, sum };
}

/** @returns {Promise<Row[]>} */
export function responseRows() {
  return withPages(async (onPage) => {
    const rows = [];
    for (const most of DELAYS_MAX) {
      const { usual, seldom, unit_ms } = await onPage(delaysAtTop, most.view);
      rows.push({
        what: `event loop delay at top speed in the view ${most.view}, median and 90th percentile`,
        measured: `${usual.toFixed(1)} × and ${seldom.toFixed(1)} × a workload of ${unit_ms.toFixed(0)} ms`,
        budget: `${most.usual} × and ${most.seldom} ×`,
        holds: usual < most.usual && seldom < most.seldom,
      });
    }
    return rows;
  }, '/pkg/page/#live');
}

/** The tests' histories, or those below the folder that CONSENSUS_LAB_HISTORY_FOLDER names. @returns {Promise<Row[]>} */
export async function historyRows() {
  const program = await commandLine();
  const folder = path.resolve(process.env['CONSENSUS_LAB_HISTORY_FOLDER'] ?? path.join(ROOT, 'tests', 'histories'));
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(txt|log|edn)$/.test(name),
  );
  if (files.length === 0) throw new Stop(`${folder} holds no history.`);
  let longest_ms = 0;
  for (const file of files) {
    const began = performance.now();
    const { status, output } = await run(program, ['linearizability', path.join(folder, file)], { mode: 'capture' });
    if (status > 1) throw new Stop(output);
    longest_ms = Math.max(longest_ms, performance.now() - began);
  }
  const what = `the slowest of ${files.length} histories, in a debug build`;
  return [
    {
      what,
      measured: `${longest_ms.toFixed(0)} ms`,
      budget: `${HISTORY_MAX_MS} ms`,
      holds: longest_ms < HISTORY_MAX_MS,
    },
  ];
}
