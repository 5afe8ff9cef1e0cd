// Installs and builds what the tests need, and nothing else. Everything starts at once, and each thing is built once.

import { copyFileSync, mkdirSync, renameSync } from 'node:fs';
import path from 'node:path';
import { PROGRAM_VARIABLE, commandLine, targetFolder, toolProgram } from '../build/cargo.mjs';
import { buildExample } from '../build/example.mjs';
import { buildBundles, buildWasm } from '../build/index.mjs';
import { ensureNodeModules, ensureWasmTarget } from '../setup.mjs';
import { ROOT, Stop, announced, must, printFailure, say } from '../shell.mjs';
import { BROWSER_NAMES, ensureBrowsers, tryInstallingHeadlessShell } from './browsers.mjs';
import { ensureGo } from './go.mjs';
import { AUDIT_VARIABLE, auditProgram, writeNativeFrames } from './native.mjs';
import { TARBALL_VARIABLE, checkPackedFrom, pack } from './tarball.mjs';
import { isFull, runsLong } from './tier.mjs';
import { measured } from './times.mjs';

/** Each need, with those that it builds on. @type {Record<string, string[]>} */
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
  // The modules, the page, the element and the libraries. If the run has the package, they are the packed ones.
  build: ['target', 'packages'],
  // Those, the command line for WASI and the handbook, and their tarball.
  package: ['build'],
  // The module of examples/own-protocol.
  example: ['build'],
};

/** These needs and all that they build on. @param {Iterable<string>} needs */
export function withBases(needs) {
  const all = new Set(needs);
  // The loop also visits what it adds.
  for (const need of all) {
    if (!Object.hasOwn(NEEDS, need))
      throw new Stop(`Unknown need "${need}": expected one of ${Object.keys(NEEDS).join(', ')}.`);
    for (const base of NEEDS[need] ?? []) all.add(base);
  }
  return all;
}

/**
 * Starts to build. It needs cargo.
 * @param {string[]} needs
 * @param {string} [givenTarball] - if there is one, nothing that it contains is built
 * @returns {(need: string) => Promise<unknown>} waits for a need
 */
export function prepare(needs, givenTarball) {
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
    async build() {
      if (!givenTarball) await buildWasm({ isForPackage: withBases(needs).has('package') }).then(buildBundles);
    },
    async package() {
      const tarball = givenTarball ?? (await pack());
      await checkPackedFrom(tarball);
      process.env[TARBALL_VARIABLE] = tarball;
    },
    example: buildExample,
  };
  /** @param {string} need */
  async function build(need) {
    await Promise.all((NEEDS[need] ?? []).map(ready));
    return measured(`need ${need}`, async () => steps[need]?.()).catch((error) => {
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
