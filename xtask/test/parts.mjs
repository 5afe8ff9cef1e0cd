// The parts of the tests: what each runs, what has to be built for it, and the tiers in which it runs.

import path from 'node:path';
import { detectionTests } from '../bench/detection.mjs';
import { ROOT, must, run } from '../shell.mjs';
import { apiGrowth } from './api-growth.mjs';
import { audit } from './audit.mjs';
import { fuzz } from './fuzz.mjs';
import { goTests } from './go.mjs';
import { clippy, lint, modules, rustdoc, types } from './lint.mjs';
import { crateTests, nativeTests, scenarioTests } from './native.mjs';
import { handbook } from './needs.mjs';
import { nodeTests } from './node-tests.mjs';
import { countExit, sum } from './results.mjs';
import { swarmTests } from './swarm.mjs';
import { wasmPackTests } from './wasm-pack.mjs';
import { wasmTests } from './wasm-tests.mjs';
import { wasmtimeTests } from './wasmtime.mjs';
import { webkitTests } from './webkit.mjs';
import { lintWorkflows } from './workflows.mjs';

/** @typedef {import('./results.mjs').Count} Count */
/** @typedef {'short' | 'long'} Tier */

/**
 * @typedef {object} Part
 * @property {string} title
 * @property {Tier[]} tiers  a part in both has other tests in each; a part in neither runs only in a release job
 * @property {import('./needs.mjs').Need[]} needs
 * @property {'cargo' | 'processors'} [lock]  `cargo`: it compiles in target/debug, where cargo keeps only one build of
 *   the root crate. `processors`: it keeps them all busy, and its live clusters do more work the longer it takes
 * @property {() => Promise<Count>} run
 */

/**
 * In the queue's order: quick checks that often fail, then the longest parts, so that short ones fill the end.
 * @type {Record<string, Part>}
 */
export const PARTS = {
  lint: { title: 'Biome and rustfmt', tiers: ['short'], needs: ['rust', 'packages'], run: lint },
  modules: { title: 'The wasm modules compile without warnings', tiers: ['short'], needs: ['modules'], run: modules },
  types: { title: 'The types of the JavaScript', tiers: ['short'], needs: ['modules', 'packages'], run: types },
  handbook: {
    title: 'The handbook and its figures',
    tiers: ['short'],
    needs: ['handbook'],
    run: async () => ({ passed: await handbook(), failed: 0 }),
  },
  rust: {
    title: 'The native tests',
    tiers: ['short', 'long'],
    needs: ['program', 'packages'],
    lock: 'cargo',
    run: nativeTests,
  },
  e2e: {
    title: 'The page in a browser',
    tiers: ['short', 'long'],
    needs: ['bundle', 'handbook', 'example', 'frames', 'browsers'],
    lock: 'processors',
    run: () => nodeTests('tests/page/browser', { entry: '../../support/browser/all.mjs' }),
  },
  // Its tests run one at a time, so a processor would be idle if it were the last to end.
  package: {
    title: 'The tarball, installed and run with npx',
    tiers: ['long'],
    needs: ['tarball', 'packages', 'program', 'browsers', 'go'],
    run: () => nodeTests('tests/package/tarball', { entry: 'all.mjs' }),
  },
  unit: {
    title: 'The page’s unit tests',
    tiers: ['short'],
    needs: ['bundle', 'handbook', 'program', 'target'],
    lock: 'processors',
    run: async () => {
      const counts = [];
      for (const folder of ['page/node', 'runtime/node', 'plugins', 'docs', 'tooling'])
        counts.push(await nodeTests(`tests/${folder}`));
      return sum(counts);
    },
  },
  go: {
    title: 'WASI programs and the command go',
    tiers: ['short', 'long'],
    needs: ['bundle', 'program', 'auditor', 'browsers', 'go', 'target'],
    lock: 'processors',
    run: goTests,
  },
  'wasm-pack': {
    title: 'The README’s command of wasm-pack',
    tiers: [],
    needs: ['target', 'runner', 'browsers'],
    lock: 'cargo',
    run: wasmPackTests,
  },
  checkout: {
    title: 'The README’s commands in the checkout',
    tiers: ['long'],
    needs: ['tarball', 'browsers'],
    run: () => nodeTests('tests/package/checkout'),
  },
  wasmtime: {
    title: 'The program with Wasmtime, against the interpreter',
    tiers: ['long'],
    needs: ['program', 'target'],
    lock: 'cargo',
    run: wasmtimeTests,
  },
  clippy: { title: 'Clippy', tiers: ['long'], needs: ['target'], lock: 'cargo', run: clippy },
  wasm: {
    title: 'The wasm tests in Chromium and Firefox',
    tiers: ['long'],
    // It compiles where the modules do, and must not replace their build of the root crate meanwhile.
    needs: ['runner', 'modules', 'packages', 'browsers'],
    run: wasmTests,
  },
  compat: {
    title: 'Compatibility with earlier releases',
    tiers: ['long'],
    needs: ['program', 'bundle'],
    lock: 'cargo',
    run: () => nodeTests('tests/compat'),
  },
  rustdoc: { title: 'rustdoc', tiers: ['long'], needs: ['rust'], lock: 'cargo', run: rustdoc },
  webkit: { title: 'A journey in WebKit', tiers: ['long'], needs: ['bundle'], run: webkitTests },
  swarm: { title: 'Random runs of every protocol', tiers: ['long'], needs: ['program'], run: swarmTests },
  detection: {
    title: 'The planted bugs are found',
    tiers: [],
    needs: ['program', 'modules'],
    lock: 'processors',
    run: detectionTests,
  },
  workflows: { title: 'actionlint', tiers: ['long'], needs: ['rust'], run: lintWorkflows },
  sweep: {
    title: 'The job files for GNU parallel, Slurm and Kubernetes',
    tiers: [],
    needs: ['program'],
    run: () => run(process.execPath, [path.join(ROOT, 'xtask', 'test', 'sweep-jobs.mjs')]).then(countExit),
  },
  api: { title: 'The Rust API has grown only on purpose', tiers: [], needs: ['rust'], run: apiGrowth },
  install: {
    title: 'Installing from git, with npm and with cargo',
    tiers: [],
    needs: ['target', 'packages', 'browsers'],
    run: () => nodeTests('tests/package/install', { entry: 'all.mjs', isFull: true }),
  },
  audit: { title: 'Licences and known vulnerabilities', tiers: [], needs: ['rust'], run: audit },
  fuzz: { title: 'A minute of fuzzing', tiers: [], needs: ['rust'], run: () => fuzz() },
  access: {
    title: 'axe in every view and size',
    tiers: [],
    needs: ['bundle', 'browsers'],
    run: () => nodeTests('tests/page/access', { isFull: true }),
  },
  libraries: {
    title: 'The plug-ins that wrap real libraries, and the Rust starter',
    tiers: [],
    needs: ['program', 'target'],
    run: () => nodeTests('tests/plugins/libraries'),
  },
  hosts: {
    title: 'The element in frameworks, bundlers and sites',
    tiers: [],
    needs: ['tarball', 'packages', 'browsers'],
    run: hosts,
  },
};

/** The parts of the edit loop. @param {string[]} crates @returns {Record<string, Part>} */
export function quickParts(crates) {
  return {
    crates: { title: 'The crates’ own tests', tiers: [], needs: ['rust'], run: () => crateTests(crates) },
    scenarios: { title: 'The scenarios', tiers: [], needs: ['rust', 'packages'], run: () => scenarioTests(crates) },
  };
}

/** In a process of its own, because its checks are synchronous. @param {string} folder @returns {Part} */
export function publicDataPart(folder) {
  const args = [path.join(ROOT, 'xtask', 'main.mjs'), 'public-data', folder];
  return {
    title: 'Public data',
    tiers: [],
    needs: ['program', 'modules'],
    run: () => run(process.execPath, args).then(countExit),
  };
}

/** @returns {Promise<Count>} */
async function hosts() {
  const folder = path.join(ROOT, 'tests', 'package', 'hosts');
  await must('Fetching the frameworks', 'npm', ['ci', '--no-audit', '--no-fund'], { mode: 'quiet', cwd: folder });
  return nodeTests('tests/package/hosts', { isFull: true });
}
