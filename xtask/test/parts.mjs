// The parts of the tests: what each runs, what has to be built for it, and the tiers in which it runs.

import { availableParallelism } from 'node:os';
import path from 'node:path';
import { detectionTests } from '../bench/detection.mjs';
import { ROOT, run } from '../shell.mjs';
import { audit } from './audit.mjs';
import { headerOf, testFilesAt, testFilesIn } from './files.mjs';
import { fuzz } from './fuzz.mjs';
import { goTests } from './go.mjs';
import { clippy, lint, rustdoc, types } from './lint.mjs';
import { crateTests, nativeTests, scenarioTests } from './native.mjs';
import { nodeTests } from './node-tests.mjs';
import { countExit } from './results.mjs';
import { swarmTests } from './swarm.mjs';
import { isFull, runsLong, runsShort } from './tier.mjs';
import { wasmPackTests } from './wasm-pack.mjs';
import { wasmtimeTests } from './wasmtime.mjs';
import { webkitTests } from './webkit.mjs';
import { lintWorkflows } from './workflows.mjs';

/** @typedef {import('./results.mjs').Count} Count */
/** @typedef {'short' | 'long'} Tier */

/**
 * @typedef {object} Part
 * @property {string} title
 * @property {Tier[]} tiers  a part in both has other tests in each; a part in neither runs only in a release job
 * @property {string[]} needs  needs.mjs lists them
 * @property {string[]} [shortNeeds]  what is enough for its short tier
 * @property {string[]} [folders]  those of its JavaScript test files
 * @property {boolean} [hasHeaders]  each of those files declares what it needs beyond `build`
 * @property {'cargo' | 'processors'} [lock]  `cargo`: it compiles in target/debug, where cargo keeps only one build of
 *   the root crate. `processors`: it keeps them all busy, and its live clusters do more work the longer it takes
 * @property {(files: string[]) => Promise<Count>} run  gets the files of its folders, or the chosen ones among them
 */

const NODE_FOLDERS = ['tests/page/node', 'tests/runtime/node', 'tests/plugins', 'tests/docs', 'tests/tooling'];

/** A page keeps playing while its test waits for a processor, so more tests than processors only add work. */
const PAGES_AT_ONCE = Math.min(4, availableParallelism());

/**
 * In the queue's order: quick checks that often fail, then the longest parts, so that short ones fill the end.
 * @type {Record<string, Part>}
 */
export const PARTS = {
  lint: { title: 'Biome and rustfmt', tiers: ['short'], needs: ['packages'], run: lint },
  types: { title: 'The types of the JavaScript', tiers: ['short'], needs: ['build'], run: types },
  rust: {
    title: 'The native tests',
    tiers: ['short', 'long'],
    needs: ['program', 'packages'],
    shortNeeds: [],
    lock: 'cargo',
    run: nativeTests,
  },
  e2e: {
    title: 'The page and the runtime in a browser',
    tiers: ['short', 'long'],
    needs: ['package', 'program', 'example', 'frames', 'browsers'],
    shortNeeds: ['build', 'browsers'],
    folders: ['tests/page/browser', 'tests/runtime/browser'],
    hasHeaders: true,
    lock: 'processors',
    run: (files) => nodeTests(files, { together: PAGES_AT_ONCE }),
  },
  // Its tests run one at a time, so a processor would be idle if it were the last to end.
  package: {
    title: 'The tarball, installed and run with npx',
    tiers: ['long'],
    needs: ['package', 'program', 'browsers', 'go'],
    folders: ['tests/package/tarball'],
    run: (files) => nodeTests(files, { together: 1 }),
  },
  node: {
    title: 'The JavaScript under Node.js',
    tiers: ['short', 'long'],
    needs: ['package', 'program'],
    shortNeeds: ['build'],
    folders: NODE_FOLDERS,
    hasHeaders: true,
    lock: 'processors',
    run: (files) => nodeTests(ofTier(files)),
  },
  go: {
    title: 'WASI programs and the command go',
    tiers: ['long'],
    needs: ['build', 'program', 'auditor', 'browsers', 'go'],
    folders: ['tests/go'],
    lock: 'processors',
    run: goTests,
  },
  // It mostly waits for timers, so it belongs beside a part that computes, and not at the end.
  upgrades: {
    title: 'What earlier releases have stored',
    tiers: ['long'],
    needs: ['program', 'build'],
    folders: ['tests/upgrades'],
    run: nodeTests,
  },
  wasm: {
    title: 'The bindings, with wasm-pack in Chromium and Firefox',
    tiers: ['long'],
    needs: ['target', 'runner', 'browsers'],
    lock: 'cargo',
    run: wasmPackTests,
  },
  checkout: {
    title: 'The README’s commands in the checkout',
    tiers: ['long'],
    needs: ['package', 'browsers'],
    folders: ['tests/package/checkout'],
    // It damages the npm program in pkg/ and builds it again, and the parts with this lock run that program.
    lock: 'processors',
    run: nodeTests,
  },
  wasmtime: {
    title: 'The program with Wasmtime, against the interpreter',
    tiers: ['long'],
    needs: ['program', 'target'],
    folders: ['tests/plugins/wasmtime'],
    lock: 'cargo',
    run: wasmtimeTests,
  },
  clippy: { title: 'Clippy', tiers: ['long'], needs: ['target'], lock: 'cargo', run: clippy },
  rustdoc: { title: 'rustdoc', tiers: ['long'], needs: [], lock: 'cargo', run: rustdoc },
  webkit: {
    title: 'A journey in WebKit',
    tiers: ['long'],
    needs: ['package'],
    folders: ['tests/page/webkit'],
    run: webkitTests,
  },
  swarm: { title: 'Random runs of every protocol', tiers: ['long'], needs: ['program'], run: swarmTests },
  detection: {
    title: 'The planted bugs are found',
    tiers: [],
    needs: ['program', 'package'],
    lock: 'processors',
    run: detectionTests,
  },
  workflows: { title: 'actionlint', tiers: ['long'], needs: [], run: lintWorkflows },
  jobs: {
    title: 'The job files for GNU parallel, Slurm and Kubernetes',
    tiers: [],
    needs: ['program'],
    run: () => run(process.execPath, [path.join(ROOT, 'xtask', 'test', 'swarm-jobs.mjs')]).then(countExit),
  },
  install: {
    title: 'Building from git, with npm, cargo and wasm-pack',
    tiers: [],
    needs: ['target', 'packages', 'browsers'],
    folders: ['tests/package/install'],
    run: (files) => nodeTests(files, { together: 1, isFull: true }),
  },
  audit: { title: 'Licences and known vulnerabilities', tiers: [], needs: [], run: audit },
  fuzz: { title: 'A minute of fuzzing', tiers: [], needs: [], run: () => fuzz() },
  access: {
    title: 'axe in every view and size',
    tiers: [],
    needs: ['package', 'browsers'],
    folders: ['tests/page/access'],
    lock: 'processors',
    run: (files) => nodeTests(files, { isFull: true }),
  },
  libraries: {
    title: 'The plug-ins that wrap real libraries, and the Rust starter',
    tiers: [],
    needs: ['program', 'target'],
    folders: ['tests/plugins/libraries'],
    run: nodeTests,
  },
  hosts: {
    title: 'The element in frameworks, bundlers and sites',
    tiers: [],
    needs: ['package', 'browsers', 'frameworks'],
    folders: ['tests/package/hosts'],
    run: (files) => nodeTests(files, { isFull: true }),
  },
};

/** The files whose header puts them in the running tier. @param {string[]} files */
function ofTier(files) {
  return files.filter((file) => (headerOf(file).isLong ? runsLong() : runsShort()));
}

/**
 * The parts that have the test files at these paths, narrowed to those files and to what they need.
 * @param {string[]} operands
 * @returns {Record<string, Part>}
 */
export function partsAt(operands) {
  const known = testFilesIn(Object.values(PARTS).flatMap(({ folders }) => folders ?? []));
  const chosen = operands.flatMap((operand) => testFilesAt(operand, known));
  /** @type {Record<string, Part>} */
  const parts = {};
  for (const [name, part] of Object.entries(PARTS)) {
    const files = testFilesIn(part.folders ?? []).filter((file) => chosen.includes(file));
    if (files.length === 0) continue;
    const tools = part.needs.includes('browsers') ? ['build', 'browsers'] : ['build'];
    // A header leaves out what only the tests of a release job load.
    const isDeclared = part.hasHeaders && !isFull();
    const needs = isDeclared ? [...tools, ...files.flatMap((file) => headerOf(file).needs)] : part.needs;
    parts[name] = { ...part, needs, shortNeeds: needs, run: () => part.run(files) };
  }
  return parts;
}

/** The parts of the edit loop. @param {string[]} crates @returns {Record<string, Part>} */
export function quickParts(crates) {
  return {
    crates: { title: 'The crates’ own tests', tiers: [], needs: [], run: () => crateTests(crates) },
    scenarios: { title: 'The scenarios', tiers: [], needs: ['packages'], run: () => scenarioTests(crates) },
  };
}

/** In a process of its own, because its checks are synchronous. @param {string} folder @returns {Part} */
export function publicDataPart(folder) {
  const args = [path.join(ROOT, 'xtask', 'main.mjs'), 'public-data', folder];
  return {
    title: 'Public data',
    tiers: [],
    needs: ['program', 'package'],
    run: () => run(process.execPath, args).then(countExit),
  };
}
