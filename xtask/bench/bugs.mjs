// How soon `find` ends with a counterexample for the bugs in tests/data/planted, on one thread, against a plain random
// scheduler; and `swarm` natively against the npm package.
//
// Each search has a limit of 30 s. docs/performance.md has the main figures.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { targetFolder } from '../build/cargo.mjs';
import { buildProgram } from '../build/index.mjs';
import { buildWasm } from '../build/modules.mjs';
import { WASI_TARGET, ensureTarget } from '../setup.mjs';
import { ROOT, Stop, must, run, say } from '../shell.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {{plugin: string, protocol: string, rule: string}} Bug */

const PLANTED = path.join(ROOT, 'tests', 'data', 'planted');
const LIMIT_S = 30;

/** @param {number[]} all */
const median = (all) => [...all].sort((one, other) => one - other)[all.length >> 1] ?? Number.NaN;
/** @param {number} s */
const written = (s) => (Number.isFinite(s) ? `${s.toFixed(2)} s` : 'not found');
/** @param {...string} parts */
const read = (...parts) => readFileSync(path.join(...parts), 'utf8');

/** @param {string} source @param {RegExp} pattern @param {string} replacement */
function edited(source, pattern, replacement) {
  const result = source.replace(pattern, replacement);
  if (result === source) throw new Stop(`The benchmark's edit ${pattern} no longer applies.`);
  return result;
}

/** The seconds of a whole process; infinite if it exits with 1. @param {string} program @param {string[]} args */
async function secondsOf(program, args) {
  const began = performance.now();
  const { status, output } = await run(program, args, { mode: 'capture' });
  if (status !== 0 && status !== 1) throw new Stop(output);
  return status === 0 ? (performance.now() - began) / 1000 : Number.POSITIVE_INFINITY;
}

/**
 * As `secondsOf`, with the least time limit that gives a counterexample. That leaves out the search for a shorter one.
 * @type {typeof secondsOf}
 */
async function secondsToFirst(program, args) {
  for (let ms = 50; ms < LIMIT_S * 1000; ms = Math.ceil(1.3 * ms)) {
    const seconds = await secondsOf(program, args.with(args.indexOf('--time-limit') + 1, `${ms}ms`));
    if (Number.isFinite(seconds)) return seconds;
  }
  return Number.POSITIVE_INFINITY;
}

/** @param {Bug} bug */
const baseline = ({ plugin, rule }) => [
  path.join(PLANTED, 'baseline.mjs'),
  path.join(PLANTED, plugin),
  rule,
  `${LIMIT_S}`,
];

/** @param {boolean} quick @returns {Promise<Row[]>} */
export async function bugRows(quick) {
  await must('Compiling the command line', 'cargo', ['build', '--quiet', '--release', '--bin', 'consensus-lab']);
  const target = await targetFolder();
  const [program, file] = [path.join(target, 'release', 'consensus-lab'), path.join(target, 'tmp', 'planted.js')];
  mkdirSync(path.dirname(file), { recursive: true });
  /** @param {string} command @param {string[]} args - a seed follows them */
  const overSeeds = async (command, args, count = quick ? 1 : 5, time = secondsOf) => {
    const all = [];
    // Once most seeds have found nothing, the median is known.
    for (let seed = 1; seed <= count && all.filter((s) => !Number.isFinite(s)).length <= count / 2; seed++) {
      all.push(await time(command, [...args, String(seed)]));
    }
    return median(all);
  };
  /** @param {string} source @param {string} protocol @param {string[]} [more] @param {number} [seeds] */
  const find = (source, protocol, more = [], seeds = undefined, time = secondsOf) => {
    writeFileSync(file, source);
    const limits = ['--threads', '1', '--time-limit', `${LIMIT_S}s`];
    return overSeeds(
      program,
      ['find', '--plugin', file, '--protocol', protocol, ...limits, ...more, '--seed'],
      seeds,
      time,
    );
  };
  /** @param {Bug} bug */
  const planted = ({ plugin, rule }) => edited(read(PLANTED, plugin), RegExp(`ctx\\.rules\\.${rule}\\b`, 'g'), 'false');
  /** @param {string} source */
  const bare = (source) => edited(source, /\n {2}(starts|workload): \{(.*|[\s\S]*?\n {2})\},(?=\n)/g, '');
  /** @type {Record<string, (bug: Bug) => Promise<number>>} */
  const ways = {
    'in the code': (bug) => find(planted(bug), bug.protocol),
    'with the rule named': (bug) => find(read(PLANTED, bug.plugin), bug.protocol, ['--off', bug.rule]),
    'without starts and workload': (bug) => find(bare(planted(bug)), bug.protocol),
    'until the first counterexample': (bug) => find(planted(bug), bug.protocol, [], undefined, secondsToFirst),
    'by the plain scheduler': (bug) => overSeeds(process.execPath, ['--single-threaded', ...baseline(bug)]),
    'by the same with background threads': (bug) => overSeeds(process.execPath, baseline(bug)),
  };
  /** @type {Bug[]} */
  const bugs = JSON.parse(read(PLANTED, 'bugs.json'));
  /** @type {number[][]} */
  const times = [];
  for (const bug of bugs) {
    const row = [];
    for (const way of Object.values(ways)) row.push(await way(bug));
    say(`${bug.rule}: ${row.map(written).join(', ')}`);
    times.push(row);
  }
  const rows = Object.keys(ways).map((way, index) => {
    const all = times.map((row) => row[index] ?? Number.NaN);
    const measured = `${all.filter(Number.isFinite).length} of ${all.length}, median ${written(median(all))}`;
    return { what: `planted bugs found in ${LIMIT_S} s, ${way}`, measured };
  });
  const further = ['published', 'stale'].flatMap((folder) => {
    /** @type {Bug[]} */
    const listed = JSON.parse(read(PLANTED, folder, 'bugs.json'));
    return listed.map((bug) => ({ ...bug, plugin: path.join(folder, bug.plugin) }));
  });
  for (const bug of further) {
    rows.push({ what: `${bug.plugin} without ${bug.rule}`, measured: written(await find(planted(bug), bug.protocol)) });
  }
  for (const [plugin, protocol] of new Map([...bugs, ...further].map((bug) => [bug.plugin, bug.protocol]))) {
    const measured = written(await find(read(PLANTED, plugin), protocol, [], 1));
    rows.push({ what: `a false alarm on the correct ${plugin}`, measured });
  }
  /** @type {[string, string, RegExp, string][]} */
  const edits = [
    ['paxos', 'adopts the first value', /accepted\?\.ballot > round\.highest/, 'accepted && !round.highest'],
    ['paxos', 'counts a duplicated reply twice', /round\.votes\.includes\(from\)/, 'false'],
    ['vr', 'does not save its view', /ctx\.rules\.durable_view/, 'false'],
  ];
  for (const [name, what, pattern, replacement] of edits) {
    const source = edited(read(ROOT, 'src', 'plugin', 'protocols', `${name}.js`), pattern, replacement);
    const both = [await find(source, name), await find(bare(source), name)];
    rows.push({ what: `${name} that ${what}; without starts and workload`, measured: both.map(written).join('; ') });
  }
  return [...rows, await swarmRow(program)];
}

/** @param {string} program @returns {Promise<Row>} */
async function swarmRow(program) {
  await ensureTarget(WASI_TARGET);
  if (!existsSync(path.join(ROOT, 'pkg', 'plugin', 'quickjs.wasm'))) await buildWasm();
  await buildProgram();
  const args = ['swarm', '--plugin', path.join(PLANTED, 'raft.js'), '--protocol=myraft', '--threads=1', '--seeds=20'];
  const native = await secondsOf(program, args);
  const hosted = await secondsOf(process.execPath, [path.join(ROOT, 'pkg', 'bin', 'consensus-lab.js'), ...args]);
  return { what: 'swarm on raft.js, natively; under npx', measured: `${written(native)}; ${written(hosted)}` };
}
