// Runs the native Rust tests: all of them, or only the quick ones of some crates.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { TEST_FEATURES, commandLine, workspace } from '../build/cargo.mjs';
import { ROOT, Stop, must, run } from '../shell.mjs';
import { countExit, countLibtest, sum } from './results.mjs';

/** @typedef {import('./results.mjs').Count} Count */

const PREFIX = 'consensus-lab-';
/** The JavaScript bindings have no native tests. Theirs are tests/web*.rs. */
const BINDINGS = 'consensus-lab-wasm';
/** The scenario folders whose name differs from their protocol's crate. @type {Record<string, string>} */
const SCENARIO_FOLDERS = { sockets: 'pocket' };

/** Each crate is recompiled for its unit tests, which take less time to run than to optimise. */
const UNOPTIMISED = ['--config', 'profile.dev.opt-level=0', '--config', 'profile.dev.debug-assertions=true'];

let hasRun = false;

/** @param {string[]} args @returns {Promise<Count>} */
async function cargoTest(args) {
  const { status, output } = await run('cargo', ['test', '--no-fail-fast', ...args], { mode: 'tee' });
  return countLibtest(output, status);
}

/** @returns {Promise<Count>} */
export async function nativeTests() {
  hasRun = true;
  const packages = ['consensus-lab', ...(await packagesOf([]))].filter((name) => name !== BINDINGS);
  const all = [...TEST_FEATURES, ...packages.flatMap((name) => ['--package', name])];
  return sum([
    await cargoTest([...all, '--lib', ...UNOPTIMISED]),
    await cargoTest([...all, '--doc', ...UNOPTIMISED]),
    // Last, because cargo keeps only one build of a cdylib, and later parts use this one.
    await cargoTest([
      ...TEST_FEATURES,
      '--package',
      'consensus-lab',
      '--package',
      'own-protocol',
      '--examples',
      '--test',
      '*',
    ]),
  ]);
}

/** Runs the native test that writes the reference frames for the browser tests. */
export async function writeNativeFrames() {
  const args = ['test', '--quiet', ...TEST_FEATURES, '--test', 'native', 'same_everywhere::'];
  if (!hasRun) await must('The native run', 'cargo', args, { mode: 'quiet' });
}

/**
 * Expands short names like `raft` to package names. Without names, returns all of the lab's packages.
 * @param {string[]} names
 */
async function packagesOf(names) {
  const all = (await workspace()).packages.map(({ name }) => name).filter((name) => name.startsWith(PREFIX));
  const known = all.map((name) => name.slice(PREFIX.length));
  const unknown = names.find((name) => !known.includes(name));
  if (unknown) throw new Stop(`Unknown crate "${unknown}": expected one of ${known.join(', ')}.`);
  return names.length > 0 ? names.map((name) => PREFIX + name) : all;
}

/** @param {string[]} names @returns {Promise<Count>} */
export async function crateTests(names) {
  const packages = (await packagesOf(names)).flatMap((name) => ['--package', name]);
  return cargoTest(['--quiet', '--lib', ...UNOPTIMISED, ...packages]);
}

/**
 * Plays the scenarios of the named protocols. Any other crate can affect all of them.
 * @param {string[]} names
 * @returns {Promise<Count>}
 */
export async function scenarioTests(names) {
  await packagesOf(names);
  const all = path.join('tests', 'scenarios');
  const folders = names.map((name) => path.join(all, SCENARIO_FOLDERS[name] ?? name));
  const areProtocols = folders.length > 0 && folders.every((folder) => existsSync(path.join(ROOT, folder)));
  const outcome = await run(await commandLine(), ['run', ...(areProtocols ? folders : [all])], { mode: 'quiet' });
  process.stdout.write(outcome.output.replace(/^passed .*\n/gm, ''));
  const [, passed = 0, failed = 0] = /^(\d+) passed, (\d+) failed/m.exec(outcome.output) ?? [];
  return { passed: Number(passed), failed: Number(failed) || countExit(outcome).failed };
}
