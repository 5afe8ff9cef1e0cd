// The parts of the tests: what each runs, what has to be built for it, and the tiers in which it runs.

import path from 'node:path';
import { buildRelease } from '../build/index.mjs';
import { ROOT, must, run } from '../shell.mjs';
import { apiGrowth } from './api-growth.mjs';
import { audit } from './audit.mjs';
import { fuzz } from './fuzz.mjs';
import { goTests } from './go.mjs';
import { clippy, lint, modules, rustdoc, types } from './lint.mjs';
import { crateTests, nativeTests, scenarioTests } from './native.mjs';
import { handbook } from './needs.mjs';
import { nodeTests } from './node-tests.mjs';
import { countExit } from './results.mjs';
import { swarmTests } from './swarm.mjs';
import { isFull } from './tier.mjs';
import { wasmTests } from './wasm-tests.mjs';
import { wasmtimeTests } from './wasmtime.mjs';
import { lintWorkflows } from './workflows.mjs';

/** @typedef {import('./results.mjs').Count} Count */
/** @typedef {'short' | 'long'} Tier */

/**
 * @typedef {object} Part
 * @property {string} title
 * @property {Tier[]} tiers  a part in both has other tests in each; a part in neither runs only with `--all`
 * @property {import('./needs.mjs').Need[]} needs
 * @property {() => Promise<Count>} run
 */

/**
 * The parts that compile in target/debug. They take turns, because cargo keeps only one build of the root crate there.
 * @type {Record<string, Part>}
 */
const NATIVE = {
  lint: { title: 'Biome and rustfmt', tiers: ['short'], needs: ['rust', 'packages'], run: lint },
  rust: { title: 'The native tests', tiers: ['short', 'long'], needs: ['program', 'packages'], run: nativeTests },
  swarm: { title: 'Random runs from this commit’s seeds', tiers: ['long'], needs: ['program'], run: swarmTests },
  compat: {
    title: 'Compatibility with earlier releases',
    tiers: ['short'],
    needs: ['program', 'bundle'],
    run: () => nodeTests('tests/compat'),
  },
  clippy: { title: 'Clippy', tiers: ['long'], needs: ['target'], run: clippy },
  rustdoc: { title: 'rustdoc', tiers: ['long'], needs: ['rust'], run: rustdoc },
  workflows: { title: 'actionlint', tiers: ['long'], needs: ['rust'], run: lintWorkflows },
  wasm: {
    title: 'The wasm tests in Chromium and Firefox',
    tiers: ['long'],
    needs: ['target', 'packages', 'browsers'],
    run: wasmTests,
  },
  sweep: {
    title: 'The job files for GNU parallel, Slurm and Kubernetes',
    tiers: [],
    needs: ['program'],
    run: () => run(process.execPath, [path.join(ROOT, 'xtask', 'test', 'sweep-jobs.mjs')]).then(countExit),
  },
  wasmtime: {
    title: 'The program with Wasmtime, against the interpreter',
    tiers: ['long'],
    needs: ['program', 'target'],
    run: wasmtimeTests,
  },
  api: { title: 'The Rust API has grown only on purpose', tiers: [], needs: ['rust'], run: apiGrowth },
  install: {
    title: 'Installing from git, with npm and with cargo',
    tiers: [],
    needs: ['target', 'packages', 'browsers'],
    run: () => nodeTests('tests/install', { entry: 'all.mjs', isFull: true }),
  },
  audit: { title: 'Licences and known vulnerabilities', tiers: [], needs: ['rust'], run: audit },
  fuzz: { title: 'A minute of fuzzing', tiers: [], needs: ['rust'], run: () => fuzz() },
};

/**
 * The parts that use pkg/. They take turns, because some write to it.
 * @type {Record<string, Part>}
 */
const PAGE = {
  modules: { title: 'The wasm modules compile without warnings', tiers: ['short'], needs: ['modules'], run: modules },
  types: { title: 'The types of the JavaScript', tiers: ['short'], needs: ['modules', 'packages'], run: types },
  unit: {
    title: 'The page’s unit tests',
    tiers: ['short'],
    needs: ['bundle', 'program'],
    run: () => nodeTests('tests/unit'),
  },
  handbook: {
    title: 'The handbook and its figures',
    tiers: ['short'],
    // Compressing the bundle reads all of pkg/, where the handbook is written.
    needs: ['bundle', 'program'],
    run: async () => ({ passed: await handbook(), failed: 0 }),
  },
  e2e: {
    title: 'The page in a browser',
    tiers: ['short', 'long'],
    needs: ['bundle', 'example', 'frames', 'browsers'],
    async run() {
      // An invalid chapter is reported by the part `handbook`, and must not keep the other pages' tests from running.
      await handbook().catch(() => {});
      return nodeTests('tests/e2e', { entry: 'all.mjs' });
    },
  },
  go: {
    title: 'WASI programs and the command go',
    tiers: ['short', 'long'],
    needs: ['bundle', 'program', 'auditor', 'browsers'],
    run: goTests,
  },
  package: {
    title: 'The tarball, installed and run with npx',
    tiers: ['long'],
    needs: ['bundle', 'program', 'wasi', 'browsers'],
    async run() {
      if (!isFull()) await buildRelease({ profile: 'page' });
      return nodeTests('tests/package', { entry: 'all.mjs' });
    },
  },
  access: {
    title: 'axe in every view and size',
    tiers: [],
    needs: ['bundle', 'browsers'],
    run: () => nodeTests('tests/access', { isFull: true }),
  },
  libraries: {
    title: 'The plug-ins that wrap real libraries, and the Rust starter',
    tiers: [],
    needs: ['program', 'target'],
    run: () => nodeTests('tests/libraries'),
  },
  hosts: {
    title: 'The element in frameworks, bundlers and sites',
    tiers: [],
    needs: ['release', 'browsers'],
    run: hosts,
  },
};

/** In a full run these use one processor at most times, so they run while the other lane is still busy. */
const MOSTLY_SERIAL = ['libraries', 'hosts', 'package'];

/** The parts of one lane run in order, and the lanes side by side. */
export function lanes() {
  const page = Object.keys(PAGE);
  if (!isFull()) return [Object.keys(NATIVE), page];
  const others = page.filter((name) => !MOSTLY_SERIAL.includes(name));
  return [Object.keys(NATIVE), others.toSpliced(others.indexOf('e2e'), 0, ...MOSTLY_SERIAL)];
}

export const PARTS = { ...NATIVE, ...PAGE };

/** The parts of the edit loop. @param {string[]} crates @returns {Record<string, Part>} */
export function quickParts(crates) {
  return {
    crates: { title: 'The crates’ own tests', tiers: [], needs: ['rust'], run: () => crateTests(crates) },
    scenarios: { title: 'The scenarios', tiers: [], needs: ['rust', 'packages'], run: () => scenarioTests(crates) },
  };
}

/** @returns {Promise<Count>} */
async function hosts() {
  const folder = path.join(ROOT, 'tests', 'hosts');
  await must('Fetching the frameworks', 'npm', ['ci', '--prefix', folder, '--no-audit', '--no-fund'], {
    mode: 'quiet',
  });
  return nodeTests('tests/hosts', { isFull: true });
}
