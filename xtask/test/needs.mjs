// Installs and builds what the tests need, and nothing else. Everything starts at once, and each thing is built once.

import { copyFileSync, existsSync, mkdirSync, renameSync } from 'node:fs';
import path from 'node:path';
import { PROGRAM_VARIABLE, commandLine, targetFolder, toolProgram, workspace } from '../build/cargo.mjs';
import { writeCopies } from '../build/copies.mjs';
import { buildElement } from '../build/element.mjs';
import { buildExample } from '../build/example.mjs';
import { buildBundles, buildWasm } from '../build/index.mjs';
import { writeManifest } from '../build/manifest.mjs';
import { TRACE } from '../build/module-list.mjs';
import { ALL, FIRST_MODULE, STEP, buildOrder, folderOf } from '../build/modules.mjs';
import { buildPage } from '../build/page.mjs';
import { PLUGIN } from '../build/plugins.mjs';
import { buildProgram } from '../build/program.mjs';
import { buildRuntime } from '../build/runtime.mjs';
import { buildSingleFile } from '../build/single.mjs';
import { chapters } from '../docs/chapters.mjs';
import { buildHandbook } from '../docs/handbook.mjs';
import { ensureNodeModules, ensureWasmTarget } from '../setup.mjs';
import { ROOT, Stop, announced, must, printFailure, say } from '../shell.mjs';
import { BROWSER_NAMES, ensureBrowsers, tryInstallingHeadlessShell } from './browsers.mjs';
import { ensureGo } from './go.mjs';
import { AUDIT_VARIABLE, auditProgram, writeNativeFrames } from './native.mjs';
import { TARBALL_VARIABLE, checkPackedFrom, pack } from './tarball.mjs';
import { isFull, runsLong } from './tier.mjs';

/**
 * Each need, with those that it builds on. The key of a wasm module, such as `raft` or `step-raft`, is a need too.
 * @type {Record<string, string[]>}
 */
const NEEDS = {
  // Rust's target for browsers.
  target: [],
  packages: [],
  browsers: [],
  go: [],
  // The packages of tests/package/hosts.
  frameworks: [],
  // wasm-bindgen and its test runner, for wasm-pack.
  runner: [],
  // The native command line.
  program: [],
  // The native frames, for the browsers to compare theirs with.
  frames: ['program'],
  // The test program that checks the explanations of Go failures.
  auditor: ['program'],
  handbook: ['program', 'packages'],
  // The lists of scenarios and lessons, and the modules that are needed.
  lists: ['target'],
  // The bundles of `consensus-lab/step`, `/runtime` and `/group`. A step module implies them.
  runtime: ['lists', 'packages'],
  page: ['lists', 'packages', FIRST_MODULE],
  element: ['runtime', FIRST_MODULE],
  // The package as one file.
  single: ['element', ALL],
  // The module of examples/own-protocol.
  example: ['lists'],
  // The command line for WASI.
  launcher: ['lists'],
  // Every module, as users get it.
  modules: ['lists'],
  // Those, and every bundle.
  bundle: ['modules', 'single', 'page'],
  tarball: ['bundle'],
};

/** The needs that a given tarball satisfies. */
const PACKED = ['lists', 'runtime', 'page', 'element', 'single', 'launcher', 'modules', 'bundle'];

/** Modules whose glue a bundle contains. That rarely changes, so a module is built for it only once. */
const GLUES = { runtime: [STEP + FIRST_MODULE, STEP + PLUGIN], element: [TRACE] };

/** @param {string} need @param {string[]} modules - the keys of all */
function basesOf(need, modules) {
  if (modules.includes(need)) return need.startsWith(STEP) ? ['runtime'] : ['lists'];
  if (Object.hasOwn(NEEDS, need)) return NEEDS[need] ?? [];
  throw new Stop(`Unknown need "${need}": expected one of ${[...Object.keys(NEEDS), ...modules].join(', ')}.`);
}

/**
 * These needs and all that they build on.
 * @param {Iterable<string>} needs
 * @param {string[]} modules - the keys of all
 */
export function withBases(needs, modules) {
  const all = new Set(needs);
  // The loop also visits what it adds.
  for (const need of all) for (const base of basesOf(need, modules)) all.add(base);
  return all;
}

/** @type {Promise<number> | undefined} */
let chapterCount;

/** Builds the handbook once, for its own part and for its browser tests. A run with a tarball keeps the packed one. */
export async function handbook() {
  if (process.env[TARBALL_VARIABLE]) return chapters().length;
  return (chapterCount ??= buildHandbook());
}

/**
 * Starts to build. It needs cargo.
 * @param {string[]} needs
 * @param {object} options
 * @param {import('../build/modules.mjs').Mode} options.mode - of the modules, unless all are needed
 * @param {string} [options.givenTarball] - if there is one, nothing that it contains is built
 * @returns {Promise<(need: string) => Promise<unknown>>} waits for a need
 */
export async function prepare(needs, { mode, givenTarball }) {
  // Tests read these too, also those that need no build.
  writeManifest();
  writeCopies();
  const modules = buildOrder(await workspace());
  const wanted = withBases(needs, modules);
  const forGlue = Object.entries(GLUES).flatMap(([need, keys]) => (wanted.has(need) ? keys : []));
  const keys = [...modules.filter((key) => wanted.has(key)), ...forGlue.filter((key) => !existsSync(folderOf(key)))];

  /** What to do for a need once its bases are ready. @type {Record<string, () => Promise<unknown>>} */
  const steps = {
    target: ensureWasmTarget,
    packages: ensureNodeModules,
    browsers: installBrowsers,
    // Two parts use Go, and must not both install it. Each reports it if Go is still missing.
    go: ensureGo,
    frameworks: installFrameworks,
    runner: () => toolProgram('test-runner'),
    program: setProgramAside,
    frames: writeNativeFrames,
    auditor: async () => (process.env[AUDIT_VARIABLE] = await auditProgram()),
    async handbook() {
      // Packing builds it too, and the modules' glue is among its inputs.
      if (wanted.has('tarball') || givenTarball) await ready('tarball').catch(() => {});
      else if (wanted.has('lists')) await ready('lists');
      // An invalid chapter is reported by the part `handbook`, and must not keep other tests from running.
      await handbook().catch(() => {});
    },
    lists: () => buildWasm(wanted.has('modules') ? {} : { keys, mode }),
    runtime: buildRuntime,
    page: buildPage,
    element: buildElement,
    single: buildSingleFile,
    example: buildExample,
    // Packing builds it too.
    launcher: () => (wanted.has('tarball') ? ready('tarball') : buildProgram()),
    bundle: buildBundles,
    async tarball() {
      const tarball = givenTarball ?? (await pack());
      await checkPackedFrom(tarball);
      process.env[TARBALL_VARIABLE] = tarball;
    },
  };
  /** @param {string} need */
  async function build(need) {
    const isPacked = PACKED.includes(need) || modules.includes(need);
    if (givenTarball && isPacked) return Promise.all([ready('tarball'), ready('packages')]);
    const bases = givenTarball && need === 'tarball' ? [] : basesOf(need, modules);
    await Promise.all(bases.map(ready));
    return steps[need]?.().catch((error) => {
      if (error instanceof Stop) printFailure(error.message);
      throw error;
    });
  }
  /** @type {Record<string, Promise<unknown>>} */
  const started = {};
  /** @type {(need: string) => Promise<unknown>} */
  const ready = (need) => (started[need] ??= build(need));
  // A failure is counted by the part that waits for it.
  for (const need of needs) ready(need).catch(() => {});
  return ready;
}

async function installBrowsers() {
  const found = await ensureBrowsers(runsLong() ? BROWSER_NAMES : ['chromium']);
  say(`Browsers: ${Object.values(found).join(', ')}`);
  if (!isFull()) await tryInstallingHeadlessShell();
}

function installFrameworks() {
  const cwd = path.join(ROOT, 'tests', 'package', 'hosts');
  return must('Fetching the frameworks', 'npm', ['ci', '--no-audit', '--no-fund'], { mode: 'quiet', cwd });
}

/** Gives the tests a copy of the program, so that they neither wait for cargo's lock nor see a later build replace it. */
async function setProgramAside() {
  const built = await announced('Compiling the command line', commandLine);
  const copy = path.join(await targetFolder(), 'tested', path.basename(built));
  mkdirSync(path.dirname(copy), { recursive: true });
  // A program that is still running cannot be written to, but it can be replaced.
  copyFileSync(built, `${copy}.new`);
  renameSync(`${copy}.new`, copy);
  process.env[PROGRAM_VARIABLE] = copy;
}
