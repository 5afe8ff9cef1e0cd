// The simulation's speed and memory, for `npm run bench`: the element at top speed against the native command line and
// against bare workers, and a large cluster's memory. Each ratio is the median of pairs that ran in turn.
//
// docs/performance.md has the rates, as medians of five pairs by the wall clock. Five bare workers echo 43,000 messages
// a second. Where the time and the memory go:
//
// - The core has no single large cost. The protocol's step is about a tenth of a frame; the rest is the network,
//   timers, hashing, allocation and checkpoints. The modules are optimised for size, and the native program for speed.
// - At top speed the element draws four times a second, without messages in the picture. It simulates in slices of 8
//   ms, whose number of events adapts to the cost of a step, and handles input between them.
// - With workers, the page posts one batch per node and slice. It waits only when 16,384 steps, or eight batches of one
//   node, are unconfirmed, and at the end of an operation. So the limit is not the round trip: each step is encoded,
//   and is run and hashed twice.
// - A frame stores only its action, so most of the memory is checkpoints. A branch keeps checkpoints with up to 12,000
//   copies of machines or 600,000 messages in flight. Beyond that it drops every other one, but keeps at least eight,
//   and a seek replays more frames.

import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { targetFolder } from '../build/index.mjs';
import { serve } from '../serve.mjs';
import { must, say } from '../shell.mjs';
import { launch } from '../test/browsers.mjs';
import { coreRun, echoRate, playAtTop } from './page.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {<T, A>(measure: (argument: A) => Promise<T>, argument: A) => Promise<T>} OnPage */

const TIMING = 'params heartbeat=50ms no_leader=150ms spread=150ms election=150ms\nnetwork latency=12ms\n';
/** About 370,000 frames. */
const RUN_MS = 2_000_000;
const FIVE = `protocol raft\nnodes a b c d e\nseed 7\n${TIMING}run ${RUN_MS}ms\n`;
const LARGE = Array.from({ length: 1_000 }, (_, index) => `n${index + 1}`).join(' ');

const IN_PAGE_MIN = 0.4;
const WORKERS_MIN = 1;
const LARGE_MAX_BYTES = 200e6;

/** The element with its nodes in the page, against the native command line. @param {boolean} quick */
export async function inPageRows(quick) {
  const build = ['build', '--quiet', '--release', '--bin', 'consensus-lab'];
  await must('Compiling the command line', 'cargo', build);
  const target = await targetFolder();
  const file = path.join(target, 'tmp', 'five-nodes.txt');
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, FIVE);
  const natively = async () => {
    const [program, began] = [path.join(target, 'release', 'consensus-lab'), performance.now()];
    const { output } = await must('Running a scenario', program, ['run', '--json', file], { mode: 'quiet' });
    return (1000 * JSON.parse(output.split('\n')[0] ?? '').frames) / (performance.now() - began);
  };
  return withPages(async (onPage) => {
    const [native, element, core] = await inTurns(quick, [
      natively,
      () => onPage(playAtTop, { script: FIVE, engine: 'in-page' }),
      async () => (await onPage(coreRun, { script: FIVE, untilMs: RUN_MS, warmMs: RUN_MS / 4 })).rate,
    ]);
    return [
      ratioRow('element in-page, against the native command line', element, native, IN_PAGE_MIN),
      ratioRow('Core.run, against the native command line', core, native),
    ];
  });
}

/** The element with its nodes in workers, against five workers that only echo. @param {boolean} quick */
export function workerRows(quick) {
  return withPages(async (onPage) => {
    const [echo, element] = await inTurns(quick, [
      () => onPage(echoRate, 5),
      () => onPage(playAtTop, { script: FIVE, engine: 'workers' }),
    ]);
    return [ratioRow('element with workers, frames against bare echo messages', element, echo, WORKERS_MIN)];
  });
}

/** The module's memory after a large cluster's first election. @returns {Promise<Row[]>} */
export function memoryRows() {
  return withPages(async (onPage) => {
    const script = `protocol raft\nnodes ${LARGE}\nspacing 0ms\nseed 7\n`;
    const { frames, bytes } = await onPage(coreRun, { script, untilMs: 10_000, warmMs: 0 });
    const measured = `${(bytes / 1e6).toFixed(0)} MB (${frames.toLocaleString('en')} frames)`;
    const budget = `${LARGE_MAX_BYTES / 1e6} MB`;
    return [{ what: 'memory for 1,000 Raft nodes, 10 s', measured, budget, holds: bytes <= LARGE_MAX_BYTES }];
  });
}

/**
 * Takes each measurement in turn, for several rounds.
 * @param {boolean} quick
 * @param {(() => Promise<number>)[]} measures
 * @returns {Promise<number[][]>} the results of each measurement
 */
async function inTurns(quick, measures) {
  /** @type {number[][]} */
  const results = measures.map(() => []);
  for (let round = 0; round < (quick ? 1 : 5); round += 1) {
    for (const [index, measure] of measures.entries()) results[index]?.push(await measure());
    say(`${results.map((rates) => thousands(rates.at(-1) ?? 0)).join(', ')} a second`);
  }
  return results;
}

/** @param {string} what @param {number[]} rates @param {number[]} baseline @param {number} [min] @returns {Row} */
function ratioRow(what, rates = [], baseline = [], min = 0) {
  const ratio = median(rates.map((rate, round) => rate / (baseline[round] ?? Number.NaN)));
  const measured = `${ratio.toFixed(2)} (${thousands(median(rates))} and ${thousands(median(baseline))} a second)`;
  return { what, measured, ...(min > 0 && { budget: String(min), holds: ratio >= min }) };
}

/** @param {number[]} values */
function median(values) {
  return [...values].sort((one, other) => one - other)[values.length >> 1] ?? Number.NaN;
}

/** @param {number} rate */
function thousands(rate) {
  return `${Math.round(rate / 1000)} k`;
}

/**
 * Lends a function that runs a measurement in a new page.
 * @template T
 * @param {(onPage: OnPage) => Promise<T>} work
 */
export async function withPages(work, address = '/tests/data/pages/blank.html') {
  const [server, browser] = [await serve(), await launch('chromium')];
  try {
    return await work(async (measure, argument) => {
      const page = await browser.newPage();
      await page.goto(server.url + address);
      const result = await page.evaluate(/** @type {any} */ (measure), argument);
      await page.close();
      return result;
    });
  } finally {
    await browser.close();
    await server.close();
  }
}
