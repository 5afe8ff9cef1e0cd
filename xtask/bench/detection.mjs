// Whether `find` finds each bug of tests/data/planted within limits on work, and nothing in the correct versions. The results
// depend on the seed, and not on the machine. The release job `runs` calls this with a fresh one.
//
// The npm program searches with `--trust`. A protocol that declares `timing` needs the simulator's timed runs, so the
// native program searches that. The counterexamples are left in target/tmp/witnesses; the tests replay those of
// tests/data/planted/witnesses. stalls.mjs has the bugs that only stop progress.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { commandLine, targetFolder } from '../build/cargo.mjs';
import { LAUNCHER, buildProgram } from '../build/program.mjs';
import { ROOT, Stop, inParallel, printFailure, run, say, seconds } from '../shell.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {{protocol: string, code: string, rule?: string}} Subject  without a rule, the correct version */

const PLANTED = path.join(ROOT, 'tests', 'data', 'planted');
const LISTS = ['bugs.json', 'deep.json', ...['deep', 'published', 'stale', 'declared'].map((it) => `${it}/bugs.json`)];
/** The limits are many times what a bug usually takes. */
const LIMITS = {
  untimed: {
    bug: '--trust --moves 20000000 --events 0',
    correct: '--trust --moves 1000000 --events 2000 --states 1000',
  },
  timed: { bug: '--moves 400000 --events 1000000', correct: '--moves 50000 --events 40000 --states 1000' },
};

/** Each bug, and then the correct version of each protocol. @returns {Subject[]} */
function subjects() {
  const bugs = LISTS.flatMap((list) => {
    /** @type {{plugin: string, protocol: string, rule: string}[]} */
    const listed = JSON.parse(readFileSync(path.join(PLANTED, list), 'utf8'));
    const read = (/** @type {string} */ file) => readFileSync(path.join(PLANTED, path.dirname(list), file), 'utf8');
    return listed.map(({ plugin, protocol, rule }) => ({ protocol, rule, code: read(plugin) }));
  });
  return [...bugs, ...new Map(bugs.map(({ protocol, code }) => [protocol, { protocol, code }])).values()];
}

/** Rewrites a counterexample for the unedited plug-in, where the bug is a rule. @param {string} script @param {string} rule */
function witnessOf(script, rule) {
  return script
    .replace(/^#.*\n/gm, '')
    .replace(/^title .*/m, `title      Without ${rule}`)
    .replace(/^seed /m, `rules      -${rule}\nseed `)
    .replace(/^(expect +)broken /m, '$1')
    .replace(/^verdict .*/m, `$&, fixed by ${rule}`);
}

/** @param {Subject} subject @param {string} seed @param {string} folder @returns {Promise<Row>} */
async function search({ protocol, code, rule }, seed, folder) {
  const name = path.join(folder, `${protocol}-${rule ?? 'correct'}`);
  writeFileSync(`${name}.js`, rule ? code.replaceAll(`ctx.rules.${rule}`, 'false') : code);
  const isTimed = /^ {2}timing:/m.test(code);
  const limits = LIMITS[isTimed ? 'timed' : 'untimed'][rule ? 'bug' : 'correct'].split(' ');
  const args = ['find', `--plugin=${name}.js`, `--protocol=${protocol}`, `--seed=${seed}`, ...limits];
  args.push('--threads=1', '--json');
  const began = Date.now();
  const { status, output } = await (isTimed
    ? run(await commandLine(), args, { mode: 'quiet' })
    : run(process.execPath, [LAUNCHER, ...args], { mode: 'quiet' }));
  // Anything else is an error, or a warning that the walks differ from the simulator.
  if (status > 1 || !/^\{.*\}\s*$/.test(output)) throw new Stop(`The search of ${name}.js failed:\n${output}`);
  const { script, moves } = JSON.parse(output);
  if (script && rule) writeFileSync(`${name}.txt`, witnessOf(script, rule));
  const what = rule ? `${protocol} without ${rule}` : `the correct ${protocol}`;
  const measured = `${script ? 'found' : 'nothing'} after ${moves} moves`;
  say(`${what}: ${measured} (${seconds(began)})`);
  return { what, measured, budget: rule ? 'found' : 'nothing', holds: Boolean(script) === Boolean(rule) };
}

/** It needs the wasm modules. @param {string} seed @returns {Promise<Row[]>} */
export async function detectionRows(seed) {
  await buildProgram();
  const folder = path.join(await targetFolder(), 'tmp', 'witnesses');
  mkdirSync(folder, { recursive: true });
  /** @type {Row[]} */
  const rows = [];
  await inParallel([...subjects().entries()], availableParallelism(), async ([index, subject]) => {
    const row = await search(subject, seed, folder);
    if (!row.holds) printFailure(`${row.what}: ${row.measured}`);
    rows[index] = row;
  });
  return rows;
}

/** The same as a part of a release job. @returns {Promise<import('../test/results.mjs').Count>} */
export async function detectionTests() {
  const rows = await detectionRows(process.env['CONSENSUS_LAB_SEED'] ?? '1');
  const reports = rows.filter((row) => !row.holds).map((row) => `${row.what}: ${row.measured}`);
  return { passed: rows.length - reports.length, failed: reports.length, reports };
}
