// The native checker's part of `npm run bench`: its longest proof, and the comparisons in benches/checker.
// `node xtask/main.mjs bench proof` runs only this part. The ratios between thread counts need an idle machine.
//
// `bench proof PROGRAM BASELINE` compares two builds of the command line. Times are medians of three rounds. A second
// thread gains little, because the protocol's steps, its observer, its invariants, the walks and the timed runs stay on
// the calling thread, and the proof has to wait for the walks' counterexample.
//
// Both sides of a comparison visit the same states, without reductions, and run the same steps and invariants. With
// `--quick`, the search is 60 times as fast as the reference search, which clones whole worlds (125,911 states). The
// model for Stateright is then MC-RAFT 3 2 0 3; the full benchmark uses one of 8,905,222 states. The search counts 62
// bytes per state for Raft, and 43 for MC-RAFT. On the smaller model it is 13 times as fast as Stateright 0.31 with one
// thread each, and 9.9 times with two (a 2.6 GHz Xeon, with LTO).

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { targetFolder } from '../build/index.mjs';
import { Stop, must, say } from '../shell.mjs';

/** @typedef {{what: string, measured: string, budget: string, holds: boolean}} Row */
/** @typedef {{seconds: number, mib: number, output: string}} Run - `mib` is the peak resident memory; NaN if unknown */

const PROOF = ['find', '--protocol', 'raft', '--off', 'log_term_vote'];
const REPEATS = 3;
/** The budgets: on one thread, and against a baseline that has neither threads nor reductions. */
const [SECONDS_MAX, MIB_MAX] = [3.5, 240];
const [SPEEDUP_MIN, MEMORY_SHARE_MAX] = [4, 0.5];
const TWO_THREADS_SPEEDUP_MIN = 1.5;
const POLL_MS = 10;

/** @param {boolean} quick @returns {Promise<Row[]>} */
export async function searchRows(quick) {
  return [...(await proofRows({ quick })), ...(await comparisonRows(quick))];
}

/**
 * Times the proof that Raft without `log_term_vote` has no shorter counterexample than the one found.
 * @param {{quick?: boolean, program?: string, baseline?: string}} options  `program` is built if it is not given;
 *   `baseline` is the command line of an earlier release
 * @returns {Promise<Row[]>}
 */
async function proofRows({ quick = false, program, baseline }) {
  const current = program ?? (await buildProgram());
  const variants = [[], ['--no-reduction']].flatMap((flags) => ['1', '2'].map((n) => [...flags, '--threads', n]));
  /** @type {Run[][]} */
  const rounds = [];
  while (rounds.length < (quick ? 1 : REPEATS)) {
    const round = [];
    for (const flags of variants) round.push(await measure(current, [...PROOF, ...flags]));
    if (baseline) round.push(await measure(baseline, PROOF));
    rounds.push(round);
  }
  const median = (/** @type {(at: (variant: number) => Run) => number} */ value) => {
    const values = rounds.map((round) => value((variant) => /** @type {Run} */ (round[variant])));
    return values.sort((one, other) => one - other)[values.length >> 1] ?? Number.NaN;
  };
  const seconds = (/** @type {number} */ variant) => median((at) => at(variant).seconds);
  const mib = (/** @type {number} */ variant) => median((at) => at(variant).mib);
  const speedup = (/** @type {string} */ what, /** @type {[number, number]} */ [fast, slow], min = SPEEDUP_MIN) => {
    const ratio = median((at) => at(slow).seconds / at(fast).seconds);
    const times = `${seconds(fast).toFixed(2)} s and ${seconds(slow).toFixed(2)} s`;
    return row(what, `${ratio.toFixed(2)} × as fast (${times})`, `${min} ×`, ratio >= min);
  };
  if (rounds.some((round) => round[0]?.output !== round[1]?.output || round[2]?.output !== round[3]?.output)) {
    throw new Stop('The result of the search depends on the number of threads.');
  }
  const rows = [
    row('one thread', `${seconds(0).toFixed(2)} s`, `${SECONDS_MAX} s`, seconds(0) <= SECONDS_MAX),
    row('peak memory with two threads', `${mib(1).toFixed(0)} MiB`, `${MIB_MAX} MiB`, mib(1) <= MIB_MAX),
    speedup('two threads against one', [1, 0], TWO_THREADS_SPEEDUP_MIN),
    speedup('two threads against one, without reductions', [3, 2], TWO_THREADS_SPEEDUP_MIN),
  ];
  if (!baseline) return rows;
  const share = mib(1) / mib(4);
  const memory = `${share.toFixed(2)} (${mib(1).toFixed(0)} MiB and ${mib(4).toFixed(0)} MiB)`;
  return [
    ...rows,
    speedup('one thread against the baseline', [0, 4]),
    row('memory against the baseline', memory, `${MEMORY_SHARE_MAX}`, share <= MEMORY_SHARE_MAX),
  ];
}

/**
 * Compares the checker with the reference search and with Stateright.
 * @param {boolean} quick
 * @returns {Promise<Row[]>}
 */
async function comparisonRows(quick) {
  const where = ['--manifest-path', 'benches/checker/Cargo.toml', '--target-dir', 'target/checker-bench'];
  const args = ['run', '--quiet', '--release', ...where, '--', ...(quick ? ['--quick'] : [])];
  const { output } = await must('Measuring the checker', 'cargo', args, { mode: 'capture' });
  return output
    .split('\n')
    .filter((line) => line.startsWith('checker:'))
    .map((line) => line.split('\t'))
    .map(([what = '', measured = '', budget = '', holds]) => ({ what, measured, budget, holds: holds === 'true' }));
}

/** @param {string} what @param {string} measured @param {string} budget @param {boolean} holds @returns {Row} */
function row(what, measured, budget, holds) {
  return { what: `checker: proof without log_term_vote, ${what}`, measured, budget, holds };
}

async function buildProgram() {
  await must('Building the command line', 'cargo', ['build', '--release', '--bin', 'consensus-lab']);
  return path.join(await targetFolder(), 'release', 'consensus-lab');
}

/**
 * Runs a program, and samples its peak memory where Linux reports it.
 * @param {string} program
 * @param {string[]} args
 * @returns {Promise<Run>}
 */
function measure(program, args) {
  return new Promise((resolve, reject) => {
    const began = performance.now();
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    let [output, mib] = ['', Number.NaN];
    const poll = setInterval(() => {
      try {
        const kib = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1];
        if (kib) mib = Number(kib) / 1024;
      } catch {
        // The process has just exited, or the system has no /proc.
      }
    }, POLL_MS);
    child.stdout.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
    child.on('error', (error) => reject(new Stop(`${program} cannot be run: ${error.message}`)));
    child.on('close', (status) => {
      clearInterval(poll);
      if (status === 0) resolve({ seconds: (performance.now() - began) / 1000, mib, output });
      else reject(new Stop(`${[program, ...args].join(' ')} failed.`));
    });
  });
}

/** @param {{values: Record<string, unknown>, positionals: string[]}} parsed */
export async function main({ values, positionals: [program, baseline] }) {
  const quick = Boolean(values['quick']);
  const print = (/** @type {Row[]} */ rows) => {
    for (const { what, measured, budget, holds } of rows) {
      say(`${what}: ${measured}; budget ${budget}${holds ? '' : ' MISSED'}`);
    }
  };
  print(await proofRows({ quick, program, baseline }));
  if (!values['no-stateright']) print(await comparisonRows(quick));
}
