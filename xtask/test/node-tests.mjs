// Runs JavaScript test files with Node's test runner, and counts their results. It is stricter than `node --test`: a
// skipped test fails, and so does a process that runs no test or exits before its last one.

import { availableParallelism } from 'node:os';
import path from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { inspect } from 'node:util';
import { ROOT, print, printFailure } from '../shell.mjs';

/** @typedef {import('./results.mjs').Count} Count */
/**
 * @typedef {Omit<import('node:test').EventData.TestComplete, 'details'> &
 *   {details: {duration_ms: number, type?: string, error?: Error & {failureType?: string}}}} Ended  a test or a suite
 */

/**
 * @typedef {object} Options
 * @property {number} [together]  runs the files in one process, this many tests at a time, so that they share what is
 *   costly, such as browsers
 * @property {boolean} [isFull]  every case in both browsers, whatever the tier
 * @property {Record<string, string>} [env]
 */

/** Each test file has a short-lived process, in which V8 would optimise much wasm code that hardly runs again. */
const LATE_TIERING = '--wasm-tiering-budget=50000000';

const TOGETHER = 'tests/support/together.mjs';

/**
 * @param {string[]} files - within the repository
 * @param {Options} [options]
 * @returns {Promise<Count>}
 */
export async function nodeTests(files, { together, isFull = false, env = {} } = {}) {
  const programs = (together ? [TOGETHER] : files).map((file) => path.resolve(ROOT, file));
  const events = run({
    files: programs,
    argv: together ? [String(together), ...files] : [],
    execArgv: [LATE_TIERING],
    env: { ...process.env, ...env, ...(isFull && { CONSENSUS_LAB_TESTS: 'all' }) },
    cwd: ROOT,
    concurrency: availableParallelism(),
  });
  const count = counted(events, programs);
  for await (const text of events.compose(new spec())) print(String(text));
  return count;
}

/**
 * Prints each failure at once, and returns a count that is complete when the events have ended.
 * @param {import('node:test').TestsStream} events
 * @param {string[]} programs - the absolute path of each process's main file
 * @returns {Count}
 */
function counted(events, programs) {
  /** @type {Required<Omit<Count, 'notRun'>>} */
  const count = { passed: 0, failed: 0, timings: [], reports: [] };
  /** The names of tests and suites, by their process and id. @type {Map<string, string>} */
  const names = new Map();
  /** What each process has written to stderr, or reported outside a test. @type {Map<unknown, string>} */
  const logs = new Map();
  /** The processes that have run to their end, with at least one test. @type {Set<unknown>} */
  const finished = new Set();
  const printed = new Set();

  /** @param {string} report */
  function printOnce(report) {
    if (!printed.has(report)) printFailure(report);
    printed.add(report);
  }
  /** @param {string} report */
  function fail(report) {
    printOnce(report);
    count.failed++;
    count.reports.push(report);
  }
  /** @param {Ended} test */
  function titleOf({ name, entryFile, parentId }) {
    const suite = names.get(`${entryFile} ${parentId}`);
    return suite ? `${suite}: ${name}` : name;
  }
  /** @param {Ended} test @returns {string | undefined} */
  function reportOf(test) {
    const { error } = test.details;
    const heading = `${titleOf(test)} (${path.relative(ROOT, test.file ?? '')}:${test.line})`;
    if (test.skip !== undefined || test.todo !== undefined) return `${heading} was skipped.`;
    if (!error || error.failureType === 'subtestsFailed') return undefined;
    return `${heading}\n${inspect(error.cause ?? error)}`;
  }
  /** @param {Ended} test */
  function add(test) {
    // Node reports a whole process as a test if it has failed outside its tests, or has none.
    if (!test.entryFile) {
      finished.delete(test.file);
      return;
    }
    const report = reportOf(test);
    if (report) fail(report);
    if (test.details.type === 'suite') return;
    if (!report && !test.details.error) count.passed++;
    count.timings.push({ name: titleOf(test), ms: test.details.duration_ms });
  }
  /** @param {unknown} program @param {string} text */
  const log = (program, text) => logs.set(program, (logs.get(program) ?? '') + text);

  events.on('test:enqueue', ({ entryFile, testId, name }) => names.set(`${entryFile} ${testId}`, name));
  // `test:pass` and `test:fail` wait for all earlier tests and files. This event does not, but it can come twice.
  events.on('test:complete', (test) => {
    const report = reportOf(test);
    if (report) printOnce(report);
  });
  events.on('test:pass', add).on('test:fail', add);
  events.on('test:stderr', ({ file, message }) => log(file, message));
  events.on('test:diagnostic', ({ entryFile, message }) => log(entryFile, `${message}\n`));
  events.on('test:summary', ({ file, counts, success }) => {
    if (file && counts.tests > 0) finished.add(file);
    // The last summary is that of the whole run.
    if (file) return;
    for (const program of programs.filter((one) => !finished.has(one)))
      fail(`${path.relative(ROOT, program)} crashed, ended early or ran no test.\n${logs.get(program) ?? ''}`);
    if (!success && count.failed === 0) fail(`Node's test runner has failed.\n${logs.get(undefined)}`);
  });
  return count;
}
