// Runs JavaScript test files with Node's own test runner. It starts each process itself, because `node --test` holds a
// file's failures back until all earlier files have ended.

import { existsSync, readFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { inScratch } from '../scratch.mjs';
import { inParallel, print, run } from '../shell.mjs';
import { progressEnvOf, resumable } from './progress.mjs';
import { countTap, sum } from './results.mjs';

/** @typedef {import('./results.mjs').Count} Count */

/**
 * @typedef {object} Options
 * @property {number} [together]  runs the files in one process, this many tests at a time, so that they share what is
 *   costly, such as browsers
 * @property {boolean} [isFull]  every case in both browsers, whatever the tier
 * @property {Record<string, string>} [env]
 */

/** Each test file has a short-lived process, in which V8 would optimise much wasm code that hardly runs again. */
const LATE_TIERING = '--wasm-tiering-budget=50000000';

const FAILURE_REPORTER = new URL('failure-reporter.mjs', import.meta.url).href;
const TOGETHER = 'tests/support/together.mjs';

/** The totals that end each process's output. The run has its own. */
const TOTALS = /^.{0,5}ℹ (?:tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) .*\n/gm;

/**
 * @param {string[]} files - within the repository
 * @param {Options} [options]
 * @returns {Promise<Count>}
 */
export async function nodeTests(files, { together, isFull = false, env = {} } = {}) {
  const programs = together ? [[TOGETHER, String(together), ...files]] : files.map((file) => [file]);
  /** @type {Record<string, string>} */
  const tier = isFull ? { CONSENSUS_LAB_TESTS: 'all' } : {};
  /** @type {Count[]} */
  const counts = [];
  await inParallel(programs, os.availableParallelism(), async (program) => {
    const name = program.join(' ');
    const options = { env: { ...env, ...tier, ...progressEnvOf(name) }, isAlone: programs.length === 1 };
    counts.push(await resumable(name, () => runProgram(program, options)));
  });
  return sum(counts);
}

/**
 * @param {string[]} program - a module and its arguments
 * @param {{env: Record<string, string>, isAlone: boolean}} options - `isAlone`: no other output can mix with its own
 * @returns {Promise<Count>}
 */
function runProgram(program, { env, isAlone }) {
  return inScratch(async (scratch) => {
    const report = path.join(scratch, 'report.tap');
    const reporters = Object.entries({ spec: 'stdout', tap: report, [FAILURE_REPORTER]: 'stderr' }).flatMap(
      ([reporter, destination]) => [`--test-reporter=${reporter}`, `--test-reporter-destination=${destination}`],
    );
    const args = [LATE_TIERING, ...reporters, ...program];
    const mode = isAlone ? 'inherit' : 'quiet';
    const { status, output } = await run(process.execPath, args, { mode, env, isErrorLive: true });
    print(output.replace(TOTALS, ''));
    const count = countTap(existsSync(report) ? readFileSync(report, 'utf8') : '', status);
    if (count.failed > 0 && !count.reports?.length) count.reports = [`${program[0]} exited with status ${status}.`];
    return count;
  });
}
