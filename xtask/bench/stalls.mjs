// Whether `test` shows each mutant of tests/data/planted/stalls, all of which only stop progress, as a run with lines of
// code, and whether it blames any of the correct protocols there. `test` has only a time limit, so use an idle machine.
// CONSENSUS_LAB_SEED=N gives other runs.

import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ROOT, Stop, run, say } from '../shell.mjs';

/** @typedef {{name: string, bug: string, needs: string, edit: [string, string]}} Mutant */
/** @typedef {string[]} Command  up to `test` and its own flags */
/** @typedef {{explanation: {steps: {lines: number[]}[]} | null} | null} Finding */

const STALLS = path.join(ROOT, 'tests', 'data', 'planted', 'stalls');
const LIMIT = '15s';
const CORRECT_LIMIT = '20s';
const SHOWN_SHARE_MIN = 0.85;
const SECONDS_MAX = 5;

const read = (/** @type {string} */ file) => readFileSync(path.join(STALLS, file), 'utf8');
const hasLines = (/** @type {Finding} */ it) => it?.explanation?.steps.some(({ lines }) => lines.length > 0);

/**
 * @param {Command} program
 * @param {string} code
 * @param {string} limit
 * @returns {Promise<{outcome: string, failure: Finding, seconds: number}>}
 */
async function tested(program, code, limit) {
  const folder = mkdtempSync(path.join(tmpdir(), 'stalls-'));
  const file = path.join(folder, 'mine.js');
  writeFileSync(file, code);
  const command = [...program, file, '--threads=1', '--json', `--time-limit=${limit}`];
  command.push(`--seed=${process.env['CONSENSUS_LAB_SEED'] ?? 1}`);
  // By the clock: the CPU time of a child leaves out its engine for `--trust`, which is a process of its own.
  const began = performance.now();
  const { output } = await run('sh', ['-c', '"$@" 2>/dev/null', 'sh', ...command], { mode: 'quiet' });
  const seconds = (performance.now() - began) / 1000;
  rmSync(folder, { recursive: true });
  const report = JSON.parse(output);
  if (report.error) throw new Stop(`The plug-in does more than stall: ${report.error.message}`);
  return { ...report, seconds };
}

/** The time of the search that shows a mutant, or Infinity. @param {Command} program @param {Mutant} mutant */
async function secondsToShow(program, { name, edit: [old, edited] }) {
  const code = read(`${name}.js`);
  if (!code.includes(old)) throw new Stop(`${name}.js no longer has “${old}”.`);
  const { failure, seconds } = await tested(program, code.replace(old, edited), LIMIT);
  return hasLines(failure) ? seconds : Infinity;
}

/** @param {Command} program @returns {Promise<import('./index.mjs').Row[]>} */
export async function stallRows(program) {
  /** @type {Mutant[]} */
  const mutants = JSON.parse(read('mutants.json'));
  let shown = 0;
  let slowest = 0;
  for (const mutant of mutants) {
    const seconds = await secondsToShow(program, mutant);
    say(
      `${mutant.name}, ${mutant.bug} (${mutant.needs}): ${seconds < Infinity ? `${seconds.toFixed(2)} s` : 'missed'}`,
    );
    if (seconds < Infinity) shown += 1;
    if (mutant.needs === 'no fault') slowest = Math.max(slowest, seconds);
  }
  const correct = [];
  for (const file of readdirSync(STALLS).filter((name) => name.endsWith('.js'))) {
    const report = await tested(program, read(file), CORRECT_LIMIT);
    say(`${file}: ${report.outcome} (${report.seconds.toFixed(1)} s)`);
    correct.push(report);
  }
  const blamed = correct.filter(({ outcome }) => outcome !== 'held').length;
  return [
    {
      what: 'stalls shown as a run with lines',
      measured: `${shown} of ${mutants.length}`,
      budget: `${100 * SHOWN_SHARE_MIN} %`,
      holds: shown >= SHOWN_SHARE_MIN * mutants.length,
    },
    {
      what: 'time to show a stall without faults, at most',
      measured: `${slowest.toFixed(2)} s`,
      budget: `${SECONDS_MAX} s`,
      holds: slowest <= SECONDS_MAX,
    },
    {
      what: 'correct protocols that do not pass',
      measured: `${blamed} of ${correct.length}`,
      budget: '0',
      holds: blamed === 0,
    },
  ];
}
