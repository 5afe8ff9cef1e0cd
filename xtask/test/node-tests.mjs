// Runs the JavaScript tests with Node's own test runner.

import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { ROOT, Stop, run } from '../shell.mjs';
import { countTap } from './results.mjs';

/** @typedef {import('./results.mjs').Count} Count */

/** Each test file has a short-lived process, in which V8 would optimise much wasm code that hardly runs again. */
const LATE_TIERING = '--wasm-tiering-budget=50000000';

/**
 * Runs the `*.test.mjs` of a folder with Node's own test runner.
 * @param {string} folder
 * @param {object} [options]
 * @param {string} [options.entry]  one module that imports them all, if they share something costly
 * @param {(name: string) => boolean} [options.isChosen]  which files to run
 * @param {boolean} [options.isFull]  every case in both browsers, whatever the tier
 * @param {Record<string, string>} [options.env]
 * @returns {Promise<Count>}
 */
export async function nodeTests(folder, { entry, isChosen = () => true, isFull = false, env = {} } = {}) {
  const absolute = path.join(ROOT, folder);
  const files = existsSync(absolute) ? readdirSync(absolute).filter((name) => name.endsWith('.test.mjs')) : [];
  if (files.length === 0) throw new Stop(`${folder} holds no *.test.mjs.`);
  const scratch = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-'));
  try {
    const report = path.join(scratch, 'report.tap');
    const reporters = [
      '--test-reporter=spec',
      '--test-reporter-destination=stdout',
      '--test-reporter=tap',
      `--test-reporter-destination=${report}`,
    ];
    // Node's default leaves one processor idle, even on a machine with two.
    const atOnce = `--test-concurrency=${os.availableParallelism()}`;
    const started = (entry ? [entry] : files.filter(isChosen)).map((name) => path.join(absolute, name));
    const options = { env: isFull ? { ...env, CONSENSUS_LAB_TESTS: 'all' } : env };
    const { status } = await run(process.execPath, [LATE_TIERING, '--test', atOnce, ...reporters, ...started], options);
    return countTap(existsSync(report) ? readFileSync(report, 'utf8') : '', status);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
