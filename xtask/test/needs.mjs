// Installs and builds what the parts of the tests need. Everything starts at once, and each thing is built once.

import { copyFileSync, mkdirSync, renameSync } from 'node:fs';
import path from 'node:path';
import { PROGRAM_VARIABLE, buildTools, commandLine, targetFolder } from '../build/cargo.mjs';
import { buildExample } from '../build/example.mjs';
import { buildBundles, buildWasm } from '../build/index.mjs';
import { chapters } from '../docs/chapters.mjs';
import { buildHandbook } from '../docs/handbook.mjs';
import { ensureNodeModules, ensureRust, ensureWasmTarget } from '../setup.mjs';
import { announced, say } from '../shell.mjs';
import { BROWSER_NAMES, ensureBrowsers, tryInstallingHeadlessShell } from './browsers.mjs';
import { ensureGo } from './go.mjs';
import { AUDIT_VARIABLE, auditProgram, writeNativeFrames } from './native.mjs';
import { TARBALL_VARIABLE, checkPackedFrom, pack } from './tarball.mjs';
import { isFull, runsLong } from './tier.mjs';

/**
 * `program` is the native command line, and `frames` are its frames for the browsers to compare theirs with. `bundle` is
 * the element and the page, and `tarball` the packed package. `auditor` is the test program that checks the
 * explanations of Go failures, and `runner` serves the wasm tests.
 * @typedef {'rust' | 'target' | 'packages' | 'browsers' | 'program' | 'frames' | 'modules' | 'bundle' | 'example'
 *   | 'go' | 'handbook' | 'auditor' | 'tarball' | 'runner'} Need
 */

/** @type {Promise<number> | undefined} */
let chapterCount;

/** Builds the handbook once, for its own part and for its browser tests. A run with a tarball keeps the packed one. */
export async function handbook() {
  if (process.env[TARBALL_VARIABLE]) return chapters().length;
  return (chapterCount ??= buildHandbook());
}

/**
 * @param {Set<Need>} wanted
 * @param {string} [givenTarball]  if there is one, nothing that it contains is built
 * @returns {(need: Need) => Promise<unknown>} waits for a need
 */
export function prepare(wanted, givenTarball) {
  /** @type {Record<Need, () => Promise<unknown>>} */
  const steps = {
    rust: ensureRust,
    target: () => ready('rust').then(ensureWasmTarget),
    packages: ensureNodeModules,
    async browsers() {
      const found = await ensureBrowsers(runsLong() ? BROWSER_NAMES : ['chromium']);
      say(`Browsers: ${Object.values(found).join(', ')}`);
      if (runsLong() && !isFull()) await tryInstallingHeadlessShell();
    },
    // Two parts use Go, and must not both install it. Each reports it if Go is still missing.
    go: () => ready('rust').then(ensureGo),
    program: () => ready('rust').then(setProgramAside),
    runner: () => ready('rust').then(() => buildTools(['xtask', 'test-runner'])),
    frames: () => ready('program').then(writeNativeFrames),
    auditor: () => ready('program').then(async () => (process.env[AUDIT_VARIABLE] = await auditProgram())),
    modules: () => (givenTarball ? ready('tarball') : ready('target').then(buildWasm)),
    async bundle() {
      await Promise.all([ready('modules'), ready('packages')]);
      if (!givenTarball) await buildBundles();
    },
    // Only tests of the long tier load it.
    example: async () => runsLong() && Promise.all([ready('target'), ready('bundle')]).then(buildExample),
    async handbook() {
      await Promise.all([ready('bundle'), ready('program')]);
      // An invalid chapter is reported by the part `handbook`, and must not keep other tests from running.
      if (wanted.has('tarball')) await ready('tarball').catch(() => {});
      await handbook().catch(() => {});
    },
    async tarball() {
      if (!givenTarball) await ready('bundle');
      const tarball = givenTarball ?? (await pack());
      await checkPackedFrom(tarball);
      process.env[TARBALL_VARIABLE] = tarball;
    },
  };
  /** @type {Partial<Record<Need, Promise<unknown>>>} */
  const started = {};
  /** @type {(need: Need) => Promise<unknown>} */
  const ready = (need) => (started[need] ??= steps[need]());
  // A failure is reported by the part that waits for it.
  for (const need of wanted) ready(need).catch(() => {});
  return ready;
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
