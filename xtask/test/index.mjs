// The three tiers of tests. Installs and builds what the chosen parts need, runs them one after another, and sums up.

import path from 'node:path';
import { buildTools } from '../build/cargo.mjs';
import { buildExample } from '../build/example.mjs';
import { buildPackage, buildRelease, buildWasm } from '../build/index.mjs';
import { buildHandbook } from '../docs/handbook.mjs';
import { ensureNodeModules, ensureRust, ensureWasmTarget } from '../setup.mjs';
import { ROOT, Stop, heading, must, run, say, seconds } from '../shell.mjs';
import { apiGrowth } from './api-growth.mjs';
import { audit } from './audit.mjs';
import { ensureBrowsers } from './browsers.mjs';
import { fuzz } from './fuzz.mjs';
import { goTests } from './go.mjs';
import { lint, modules, slowLint, types } from './lint.mjs';
import { crateTests, nativeTests, scenarioTests, writeNativeFrames } from './native.mjs';
import { nodeTests } from './node-tests.mjs';
import { countExit, summary } from './results.mjs';
import { swarmTests } from './swarm.mjs';
import { wasmTests } from './wasm-tests.mjs';

/** @typedef {import('./results.mjs').Count} Count */
/** @typedef {'rust' | 'target' | 'packages' | 'browsers' | 'modules' | 'bundle' | 'example' | 'release'} Need */
/** @typedef {{title: string, needs: Need[], run: () => Promise<Count>}} Part */

/** @type {Promise<number> | undefined} */
let chapterCount;
/** Builds the handbook once, for its own part and for its browser tests. */
const handbook = () => (chapterCount ??= buildHandbook());

/** The parts of `npm test`. @type {Record<string, Part>} */
const USUAL = {
  lint: { title: 'Biome, rustfmt and Clippy', needs: ['target', 'packages'], run: lint },
  rust: { title: 'The native tests', needs: ['rust', 'packages'], run: nativeTests },
  swarm: { title: 'Random runs from this commit’s seeds', needs: ['rust'], run: swarmTests },
  wasm: { title: 'The wasm tests in Chromium and Firefox', needs: ['target', 'packages', 'browsers'], run: wasmTests },
  handbook: {
    title: 'The handbook and its figures',
    // Compressing the bundle reads all of pkg/, where the handbook is written.
    needs: ['bundle'],
    run: async () => ({ passed: await handbook(), failed: 0 }),
  },
  modules: { title: 'The wasm modules compile without warnings', needs: ['modules'], run: modules },
  types: { title: 'The types of the JavaScript', needs: ['modules', 'packages'], run: types },
  unit: { title: 'The page’s unit tests', needs: ['modules', 'packages'], run: () => nodeTests('tests/unit') },
  compat: { title: 'Compatibility with earlier releases', needs: ['bundle'], run: () => nodeTests('tests/compat') },
  go: { title: 'WASI programs and the command go', needs: ['bundle', 'browsers'], run: goTests },
  e2e: {
    title: 'The page in Chromium and Firefox',
    needs: ['bundle', 'example', 'browsers'],
    async run() {
      await writeNativeFrames();
      // An invalid chapter is reported by the part `handbook`, and must not keep the other pages' tests from running.
      await handbook().catch(() => {});
      return nodeTests('tests/e2e', { entry: 'all.mjs' });
    },
  },
};

/** What `npm run test:all` adds. @type {Record<string, Part>} */
const SLOW = {
  'slow-lint': { title: 'rustdoc, and Clippy with Wasmtime', needs: ['rust'], run: slowLint },
  access: {
    title: 'axe in every view and size',
    needs: ['bundle', 'browsers'],
    run: () => nodeTests('tests/access', { isFull: true }),
  },
  hosts: { title: 'The element in frameworks, bundlers and sites', needs: ['release', 'browsers'], run: hosts },
  install: {
    title: 'Installing with npm and cargo',
    needs: ['release', 'browsers'],
    run: () => nodeTests('tests/install', { entry: 'all.mjs', isFull: true }),
  },
  sweep: {
    title: 'The job files for GNU parallel, Slurm and Kubernetes',
    needs: ['rust'],
    run: () => run(process.execPath, [path.join(ROOT, 'xtask', 'test', 'sweep-jobs.mjs')]).then(countExit),
  },
  libraries: {
    title: 'The plug-ins that wrap real libraries, and the Rust starter',
    needs: ['target'],
    run: () => nodeTests('tests/libraries'),
  },
  api: { title: 'The Rust API has grown only on purpose', needs: ['rust'], run: apiGrowth },
  audit: { title: 'Licences and known vulnerabilities', needs: ['rust'], run: audit },
  fuzz: { title: 'A minute of fuzzing', needs: ['rust'], run: () => fuzz() },
};

const PARTS = { ...USUAL, ...SLOW };

/** @param {Record<string, Part>} parts */
const listed = (parts) => Object.entries(parts).map(([name, { title }]) => `  ${name.padEnd(16)}${title}\n`);
export const help = ['\nParts:\n', ...listed(USUAL), '\nWith --all, or when named:\n', ...listed(SLOW)].join('');

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { quick, all }, positionals }) {
  if (quick && all) throw new Stop('Choose either --quick or --all.');
  const began = Date.now();
  if (all) process.env['CONSENSUS_LAB_TESTS'] = 'all';
  const parts = quick ? quickParts(positionals) : chosenParts(positionals, all ? PARTS : USUAL);
  const ready = prepare(parts);
  const results = [];
  for (const [name, part] of Object.entries(parts)) {
    const partBegan = Date.now();
    heading(part.title);
    results.push({ name, count: await outcomeOf(part, ready), time: seconds(partBegan) });
  }
  heading(`Total (${seconds(began)})`);
  const { text, status } = summary(results, leftOut(parts));
  process.stdout.write(text);
  return status;
}

/** @param {string[]} crates @returns {Record<string, Part>} */
function quickParts(crates) {
  return {
    crates: { title: 'The crates’ own tests', needs: ['rust'], run: () => crateTests(crates) },
    scenarios: { title: 'The scenarios', needs: ['rust', 'packages'], run: () => scenarioTests(crates) },
  };
}

/** @param {string[]} names @param {Record<string, Part>} otherwise */
function chosenParts(names, otherwise) {
  const unknown = names.find((name) => !Object.hasOwn(PARTS, name));
  if (unknown) throw new Stop(`Unknown part "${unknown}": expected one of ${Object.keys(PARTS).join(', ')}.`);
  return names.length > 0
    ? Object.fromEntries(Object.entries(PARTS).filter(([name]) => names.includes(name)))
    : otherwise;
}

/** The tests that this run skips, each with the command that runs them. @param {Record<string, Part>} parts */
function leftOut(parts) {
  const absent = (/** @type {object} */ tier) => Object.keys(tier).filter((name) => !(name in parts));
  const isSampled =
    process.env['CONSENSUS_LAB_TESTS'] !== 'all' && ['rust', 'unit', 'e2e'].some((name) => name in parts);
  const slow = [
    ...absent(SLOW),
    ...(isSampled ? ['long browser tests, Firefox beyond the main paths, exhaustive cases'] : []),
  ];
  return [
    ...(absent(USUAL).length > 0 ? [`${absent(USUAL).join(', ')} (npm test)`] : []),
    ...(slow.length > 0 ? [`${slow.join(', ')} (npm run test:all)`] : []),
    'public data (npm run test:public -- FOLDER)',
  ];
}

/**
 * Starts everything that the parts need at once: downloads and the wasm builds overlap with the first parts.
 * @param {Record<string, Part>} parts
 * @returns {(need: Need) => Promise<unknown>}
 */
function prepare(parts) {
  const wanted = new Set(Object.values(parts).flatMap(({ needs }) => needs));
  const isRelease = wanted.has('release');
  /** @type {Record<Need, () => Promise<unknown>>} */
  const steps = {
    rust: ensureRust,
    target: () => ready('rust').then(ensureWasmTarget),
    packages: ensureNodeModules,
    async browsers() {
      const { chromium, firefox } = await ensureBrowsers();
      Object.assign(process.env, { CHROME_BIN: chromium, FIREFOX_BIN: firefox });
    },
    async modules() {
      await ready('target');
      if ('wasm' in parts) await buildTools(['xtask', 'test-runner']);
      await buildWasm({ profile: isRelease ? 'dist' : 'page', isBackground: true });
    },
    async bundle() {
      await Promise.all([ready('modules'), ready('packages')]);
      await (isRelease ? buildRelease() : buildPackage({ isQuick: true }));
    },
    example: () => ready('bundle').then(buildExample),
    release: () => ready('bundle'),
  };
  /** @type {Partial<Record<Need, Promise<unknown>>>} */
  const started = {};
  /** @type {(need: Need) => Promise<unknown>} */
  const ready = (need) => (started[need] ??= steps[need]());
  // A failure is reported by the part that waits for it.
  for (const need of wanted) ready(need).catch(() => {});
  return ready;
}

/**
 * Runs one part. A `Stop` counts as one failure, and the next part still runs.
 * @param {Part} part
 * @param {(need: Need) => Promise<unknown>} ready
 * @returns {Promise<Count>}
 */
async function outcomeOf(part, ready) {
  try {
    await Promise.all(part.needs.map(ready));
    if (part.needs.includes('browsers')) say(`Browsers: ${process.env['CHROME_BIN']}, ${process.env['FIREFOX_BIN']}`);
    return await part.run();
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    process.stdout.write(`\nThis part failed: ${error.message.trimEnd()}\n`);
    return { passed: 0, failed: 1 };
  }
}

/** @returns {Promise<Count>} */
async function hosts() {
  const folder = path.join(ROOT, 'tests', 'hosts');
  await must('Fetching the frameworks', 'npm', ['ci', '--prefix', folder, '--no-audit', '--no-fund'], {
    mode: 'quiet',
  });
  return nodeTests('tests/hosts', { isFull: true });
}
