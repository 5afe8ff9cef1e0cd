// `npm run bench`: measures sizes and speeds and prints them as one table, with their budgets. A missed budget is
// marked in the table but does not fail the command. `--help` lists the groups of rows.
//
// docs/performance.md has the figures that users need. In the group `page`, a seek in 10,000 frames of five nodes takes
// 12.5 ms without paint (95th percentile).
//
// The group `commit` compares Raft's step function with the crate `raft` 0.7, on one thread with instant delivery and
// no simulator. These are medians of three rounds, which differ by up to 13 %.
//
//   nodes, commands in flight               3, 1   3, 64   5, 1   5, 64
//   commit rate against `raft`              2.95   4.5     3.0    5.2
//   µs per commit in Chromium (`core`)      1.9    1.2     3.0    2.1
//
// Part of the lead is a difference in design: `raft` announces each commit in a second round of messages, while
// followers here learn of it with the next append. Without that round (`skip_bcast_commit`), `raft` needs 70 % of its
// time. A commit costs the same with 1,000,000 log entries as with 10,000.
//
// The sockets, from `cargo bench -p benches --bench over_sockets` and `--bench socket_pair`:
//
//   commands a second on three Raft nodes, 1 in flight    61,000 over sockets, 218,000 without
//   the same, 64 in flight                                142,000 over sockets, 633,000 without
//   a broadcast to 27, 243 and 2,187 nodes                0.17 ms, 2.6 ms, 72 ms
//   one pair, payloads of 64 B, 4 KiB and 1 MiB           127 MiB/s, 3.1 GiB/s, 0.6 GiB/s

import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { Stop, heading, must, say, seconds } from '../shell.mjs';
import { ensureNodeModules } from '../setup.mjs';
import { buildPackage, filesUnder, targetFolder } from '../build/index.mjs';
import { ensureBrowsers, machine } from '../test/browsers.mjs';
import { LIVE_MAX_MS, STORY_MAX_MS, onSlowLine } from './slow-line.mjs';
import { commandLine } from '../build/cargo.mjs';
import { LAUNCHER } from '../build/program.mjs';
import { bugRows } from './bugs.mjs';
import { detectionRows } from './detection.mjs';
import { figureRows } from './figures.mjs';
import { frameRows } from './frames.mjs';
import { stallRows } from './stalls.mjs';
import { mutantRows } from './mutants.mjs';
import { homeRows } from './home.mjs';
import { groupCostRows } from './group-costs.mjs';
import { groupDeviceRows } from './group-devices.mjs';
import { groupPairRows } from './group-pairs.mjs';
import { groupRows } from './group.mjs';
import { runtimeRows, soakRows } from './runtime.mjs';
import { searchRows } from './proof.mjs';
import { siteRows } from './site.mjs';
import { sizeRows } from './sizes.mjs';
import { firstTable, inWasm, memoryOf, scrubbing } from './page.mjs';
import { pluginRows } from './plugins.mjs';
import { tablesRows } from './tables.mjs';
import { inPageRows, memoryRows, withPages, workerRows } from './speed.mjs';

/**
 * One line of the table.
 * @typedef {object} Row
 * @property {string} what
 * @property {string} measured
 * @property {string} [budget]
 * @property {boolean} [holds]
 * @property {number} [ns_each]  time per element or byte, for throughput benchmarks
 */

/** Raft’s commit rate, as a multiple of that of the crate `raft`. */
const COMMIT_MIN = 3;
const FIRST_TABLE_MAX_MS = 500;
const SCRUB_FRAMES = 10_000;
const SCRUB_MAX_MS = 16;
const MEMORY_FRAMES = 100_000;
const MEMORY_MAX_BYTES = 64_000_000;
/** The number of page loads from which the median is taken. */
const LOADS = 7;
/** Enough work to be measurable with the browser's clock, whose resolution is 0.1 ms. */
const COMMANDS = 8_192;
const PAYLOAD_BYTES = 1 << 25;

/**
 * The native benchmarks that also run in WebAssembly. `benchmark` is the prefix of the native results' names, `called`
 * is the module's exported function, and `written` formats a result.
 * @type {{benchmark: string, called: string, written: (ns_each: number) => string, works:
 *   import('./page.mjs').Work[]}[]}
 */
const IN_WASM = [
  {
    benchmark: 'raft_commit',
    called: 'commit',
    written: (ns_each) => `${duration(ns_each)} each, ${count(Math.round(1e9 / ns_each))} per second`,
    works: [3, 5].flatMap((nodes) =>
      [1, 64].map((inFlight) => ({
        name: `${nodes} nodes/${inFlight} in flight`,
        args: [nodes, inFlight, COMMANDS],
        units: COMMANDS,
      })),
    ),
  },
  {
    benchmark: 'socket_pair',
    called: 'carry',
    written: megabytes,
    // Each new pair starts with a handshake, which `before` subtracts.
    works: /** @type {const} */ ([
      ['64 B', 64],
      ['4 KiB', 1 << 12],
      ['1 MiB', 1 << 20],
    ]).map(([name, size]) => ({
      name,
      args: [size, PAYLOAD_BYTES / size],
      units: PAYLOAD_BYTES,
      before: [size, 0],
    })),
  },
];

/**
 * The groups of rows, in the table's order. `isExtra`: measured only on request. `isNative`: needs no wasm module.
 * @type {Record<string, {about: string, rows: (quick: boolean) => Promise<Row[]>, isExtra?: true, isNative?: true}>}
 */
const GROUPS = {
  'in-page': { about: 'the element without workers, against the native command line', rows: inPageRows },
  workers: { about: 'the element with workers, against bare echo messages', rows: workerRows },
  runtime: { about: 'a real-time cluster, against a bare relay', rows: runtimeRows },
  group: { about: 'peers that share values with joinGroup', rows: groupRows },
  'group-costs': { about: 'a group on a slow link, against Yjs, and in a Vite build', rows: groupCostRows },
  'group-devices': { about: 'a group over WebRTC: idle traffic, and a new host', rows: () => groupDeviceRows() },
  'group-pairs': { about: 'a group against another build, and Raft with many keys', rows: groupPairRows },
  search: { about: 'the checker natively', rows: searchRows, isNative: true },
  plugins: { about: 'a plug-in’s steps, search and edits in the page', rows: pluginRows },
  commit: { about: 'Raft’s commits, against the crate raft', rows: commitRows, isNative: true },
  embed: { about: 'an embed on a slow connection', rows: embedRows },
  site: { about: 'figures in VitePress, beside Mermaid and asciinema-player', rows: siteRows, isExtra: true },
  home: { about: 'the home screen: first table, clicks, controls, longest task', rows: homeRows },
  sizes: { about: 'download sizes', rows: sizeRows },
  figures: { about: 'the size of a story as SVG', rows: figureRows, isNative: true },
  frames: { about: 'a program’s own frames: ten times as many, and adding one', rows: frameRows },
  memory: { about: 'the memory of 1,000 nodes', rows: memoryRows },
  tables: { about: 'the memory of `run --tables` for 50 nodes', rows: tablesRows },
  soak: { about: 'the memory of a real-time cluster over ten minutes', rows: soakRows, isExtra: true },
  detection: {
    about: 'which planted bugs are found, with controls',
    rows: () => detectionRows('1'),
    isExtra: true,
  },
  stalls: {
    about: 'which mutants that only stop progress are shown',
    rows: async () => stallRows([await commandLine(), 'test']),
    isNative: true,
    isExtra: true,
  },
  'trusted-stalls': {
    about: 'the same in the npm program, with --trust',
    rows: () => stallRows([process.execPath, LAUNCHER, 'test', '--trust']),
    isExtra: true,
  },
  mutants: {
    about: 'which mutants of the shipped plug-ins survive',
    rows: () => mutantRows(),
    isNative: true,
    isExtra: true,
  },
  bugs: { about: 'how soon planted bugs are found', rows: bugRows, isNative: true, isExtra: true },
  page: { about: 'first table, scrubbing, the memory of a long history', rows: pageRows, isExtra: true },
  core: { about: 'all criterion benchmarks, and two of them in WebAssembly', rows: coreRows, isExtra: true },
};

export const help = `\nGroups (* only with --all or --only):\n${Object.entries(GROUPS)
  .map(([name, { about, isExtra }]) => `  ${`${name}${isExtra ? '*' : ''}`.padEnd(16)}${about}\n`)
  .join('')}`;

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values }) {
  const began = Date.now();
  const groups = groupsOf(values);
  if (groups.some(({ isNative }) => !isNative)) {
    await ensureNodeModules();
    await ensureBrowsers();
    if (!values['built']) {
      heading('Building');
      await buildPackage();
    }
  }
  /** @type {Row[]} */
  const table = [];
  try {
    for (const { about, rows } of groups) {
      heading(`Measuring ${about}`);
      table.push(...(await rows(Boolean(values['quick']))));
    }
  } finally {
    // If a group fails, the earlier ones are still worth their time.
    heading(`Measured in ${seconds(began)}`);
    const { output } = await must('Asking rustc for its version', 'rustc', ['--version'], { mode: 'capture' });
    say(`${machine()}; ${output.trim()}; Node.js ${process.version}`);
    print(table);
  }
}

/** @param {Record<string, any>} options */
function groupsOf(options) {
  /** @type {string[]} */
  const names = options['only']?.split(',') ?? [];
  if (names.length === 0) return Object.values(GROUPS).filter(({ isExtra }) => options['all'] || !isExtra);
  return names.map((name) => {
    const group = Object.hasOwn(GROUPS, name) && GROUPS[name];
    if (!group) throw new Stop(`Unknown group “${name}”: expected one of ${Object.keys(GROUPS).join(', ')}.`);
    return group;
  });
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
async function commitRows(quick) {
  const brief = quick ? ['--quick'] : ['--warm-up-time', '0.5', '--measurement-time', '2'];
  const results = await native(['--bench', 'raft_commit', '--', '--noplot', ...brief, 'in flight']);
  return (IN_WASM[0]?.works ?? []).map(({ name }) => {
    const [own = Number.NaN, other = Number.NaN] = ['consensus-lab', 'raft-rs'].map(
      (crate) => results.find(({ what }) => what === `raft_commit/${crate}/${name}`)?.ns_each,
    );
    const measured = `${(other / own).toFixed(1)} × (${duration(own)} and ${duration(other)})`;
    return row(`Raft commits against raft 0.7, ${name}`, measured, `${COMMIT_MIN} ×`, other / own >= COMMIT_MIN);
  });
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
async function coreRows(quick) {
  const rows = await native(['--', '--noplot', ...(quick ? ['--quick'] : [])]);
  for (const { benchmark, written, called, works } of IN_WASM) {
    const base64 = await inWebAssembly(benchmark);
    say(`${benchmark} in WebAssembly …`);
    for (const { name, ns_each } of await inChromium((onPage) => onPage(inWasm, { base64, called, works }))) {
      const native_ns = rows.find((one) => one.what === `${benchmark}/consensus-lab/${name}`)?.ns_each;
      const ratio = native_ns ? `, ${(ns_each / native_ns).toFixed(1)} × native` : '';
      rows.push(row(`${benchmark}/WebAssembly/${name}`, written(ns_each) + ratio));
    }
  }
  return rows;
}

/** @returns {Promise<Row[]>} */
async function embedRows() {
  say('an embed on a slow connection …');
  const { live_ms: story_ms } = await onSlowLine('story');
  const { live_ms } = await onSlowLine();
  return [
    row(
      'a story on a slow connection, to its cards',
      `${story_ms.toFixed(0)} ms`,
      `${STORY_MAX_MS} ms`,
      story_ms <= STORY_MAX_MS,
    ),
    row('a scenario, to the live lab', `${live_ms.toFixed(0)} ms`, `${LIVE_MAX_MS} ms`, live_ms <= LIVE_MAX_MS),
  ];
}

/**
 * Runs criterion and reads the medians from its output folder.
 * @param {string[]} args - for `cargo bench`
 * @returns {Promise<Row[]>}
 */
async function native(args) {
  const began = Date.now();
  await must('cargo bench', 'cargo', ['bench', '--package', 'benches', '--features', 'raft-rs', ...args]);
  const folder = path.join(await targetFolder(), 'criterion');
  return (
    filesUnder(folder)
      .filter((file) => file.endsWith(path.join('new', 'benchmark.json')))
      .map((file) => ({ file, estimates: path.join(path.dirname(file), 'estimates.json') }))
      // Skip results left over from earlier runs.
      .filter(({ estimates }) => existsSync(estimates) && statSync(estimates).mtimeMs >= began)
      .map(({ file, estimates }) => {
        const { full_id: what, throughput } = JSON.parse(readFileSync(file, 'utf8'));
        const median_ns = JSON.parse(readFileSync(estimates, 'utf8')).median.point_estimate;
        const bytes = throughput?.Bytes;
        if (bytes) return { what, measured: megabytes(median_ns / bytes), ns_each: median_ns / bytes };
        const elements = throughput?.Elements;
        if (!elements) return { what, measured: duration(median_ns) };
        const rate = `${Math.round((elements / median_ns) * 1e9).toLocaleString('en')} per second`;
        const ns_each = median_ns / elements;
        return { what, measured: `${duration(ns_each)} each, ${rate}`, ns_each };
      })
      .sort((one, other) => one.what.localeCompare(other.what, 'en', { numeric: true }))
  );
}

/**
 * @param {string} example  the benchmark's name
 * @returns {Promise<string>} the benchmark as a WebAssembly module, in base64
 */
async function inWebAssembly(example) {
  const target = 'wasm32-unknown-unknown';
  await must('cargo build', 'cargo', [
    'build',
    '--package',
    'benches',
    '--example',
    example,
    '--profile',
    'bench',
    '--target',
    target,
  ]);
  return readFileSync(path.join(await targetFolder(), target, 'release', 'examples', `${example}.wasm`)).toString(
    'base64',
  );
}

/**
 * Lends a function that runs a measurement in a new lab page, so that earlier ones cannot affect it.
 * @template T
 * @param {(onPage: import('./speed.mjs').OnPage) => Promise<T>} work
 */
function inChromium(work) {
  return withPages(work, '/pkg/page/#live');
}

/** @returns {Promise<Row[]>} */
function pageRows() {
  return inChromium(async (onPage) => {
    say('time to the first table …');
    const loads_ms = [];
    for (let load = 0; load < LOADS; load += 1) loads_ms.push(await onPage(firstTable, undefined));
    const first_ms = loads_ms.sort((one, other) => one - other)[Math.floor(LOADS / 2)] ?? 0;
    say('scrubbing …');
    const scrub = await onPage(scrubbing, SCRUB_FRAMES);
    say('memory of a long history …');
    const memory = await onPage(memoryOf, MEMORY_FRAMES);
    return [
      row(
        'page to first table, median of loads',
        `${first_ms.toFixed(0)} ms`,
        `${FIRST_TABLE_MAX_MS} ms`,
        first_ms < FIRST_TABLE_MAX_MS,
      ),
      row(
        `scrubbing ${count(scrub.frames)} frames, 95th percentile`,
        `${scrub.p95_ms.toFixed(1)} ms (median ${scrub.median_ms.toFixed(1)} ms)`,
        `${SCRUB_MAX_MS} ms`,
        scrub.p95_ms < SCRUB_MAX_MS && scrub.frames >= SCRUB_FRAMES,
      ),
      row(
        `memory of ${count(memory.frames)} frames, 5 nodes`,
        `${(memory.bytes / 1e6).toFixed(1)} MB`,
        `${MEMORY_MAX_BYTES / 1e6} MB`,
        memory.bytes < MEMORY_MAX_BYTES && memory.frames >= MEMORY_FRAMES,
      ),
    ];
  });
}

/**
 * @param {string} what
 * @param {string} measured
 * @param {string} [budget]
 * @param {boolean} [holds]
 * @returns {Row}
 */
function row(what, measured, budget, holds) {
  return { what, measured, budget, holds };
}

/** @param {number} number */
function count(number) {
  return number.toLocaleString('en');
}

/** @param {Row[]} rows */
function print(rows) {
  const table = [
    ['what', 'measured', 'budget', ''],
    ...rows.map(({ what, measured, budget = '', holds }) => [what, measured, budget, mark(holds)]),
  ];
  const widths = [0, 1, 2, 3].map((column) => Math.max(...table.map((line) => line[column]?.length ?? 0)));
  for (const [index, line] of table.entries()) {
    process.stdout.write(`| ${line.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |\n`);
    if (index === 0) process.stdout.write(`|${widths.map((width) => '-'.repeat(width + 2)).join('|')}|\n`);
  }
}

/** @param {boolean | undefined} holds */
function mark(holds) {
  return holds === undefined ? '' : holds ? 'holds' : 'MISSED';
}

/** @param {number} ns_each  per byte */
function megabytes(ns_each) {
  return `${(1e3 / ns_each).toFixed(1)} MB per second`;
}

/** @param {number} ns */
function duration(ns) {
  if (ns < 1e3) return `${ns.toFixed(0)} ns`;
  if (ns < 1e6) return `${(ns / 1e3).toFixed(2)} µs`;
  return `${(ns / 1e6).toFixed(2)} ms`;
}
