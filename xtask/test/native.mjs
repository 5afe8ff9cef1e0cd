// Runs the native Rust tests: all of them, or only the quick ones of some crates.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { TEST_FEATURES, commandLine, workspace } from '../build/cargo.mjs';
import { ROOT, Stop, must, run } from '../shell.mjs';
import { countExit, countLibtest, sum } from './results.mjs';
import { runsLong, runsShort } from './tier.mjs';

/** @typedef {import('./results.mjs').Count} Count */

const PREFIX = 'consensus-lab-';
/** The JavaScript bindings have no native tests. Theirs are tests/web*.rs. */
const BINDINGS = 'consensus-lab-wasm';
/** The scenario folders whose name differs from their protocol's crate. @type {Record<string, string>} */
const SCENARIO_FOLDERS = { sockets: 'pocket' };

/** The module of tests/cli that searches for the planted bugs, which takes minutes. */
const PLANTED = 'planted::';
/** The module of tests/native that the browser tests depend on. */
const FRAMES = 'same_everywhere::';

/** Most test programs take less time to run than to optimise. Windows cannot run the wrapper, and a user's own stays. */
const UNOPTIMISED =
  process.platform === 'win32' || process.env['RUSTC_WRAPPER']
    ? { RUSTC_WRAPPER: process.env['RUSTC_WRAPPER'] ?? '' }
    : { RUSTC_WRAPPER: path.join(ROOT, 'xtask', 'test', 'quick-rustc.sh') };

/** @param {string[]} args @param {Record<string, string>} [env] @returns {Promise<Count>} */
async function cargoTest(args, env = UNOPTIMISED) {
  const { status, output } = await run('cargo', ['test', '--no-fail-fast', ...args], { mode: 'tee', env });
  return countLibtest(output, status);
}

/** @param {string} option @param {string[]} values */
const each = (option, values) => values.flatMap((value) => [option, value]);

/** @returns {Promise<Count>} */
export async function nativeTests() {
  const members = (await packagesOf([])).filter((name) => name !== BINDINGS);
  const crates = [...TEST_FEATURES, ...each('--package', ['consensus-lab', ...members])];
  const roots = ['consensus-lab', 'own-protocol'];
  // Listed from the workspace, so that a new test program runs without being named here.
  const programs = (await workspace()).packages
    .filter(({ name }) => roots.includes(name))
    .flatMap(({ targets }) => targets.filter(({ kind }) => kind.includes('test')).map(({ name }) => name));
  const quick = programs.filter((name) => name !== 'long');

  const counts = [];
  if (runsShort()) {
    const integration = [...TEST_FEATURES, ...each('--package', roots), '--examples', ...each('--test', quick)];
    counts.push(await cargoTest([...crates, '--lib']));
    counts.push(await cargoTest([...integration, '--', ...each('--skip', [PLANTED, FRAMES])]));
    counts.push(await writeNativeFrames());
  }
  if (runsLong()) {
    counts.push(await cargoTest([...TEST_FEATURES, '--test', 'long'], {}));
    counts.push(await cargoTest([...TEST_FEATURES, '--test', 'cli', PLANTED]));
    counts.push(await cargoTest([...crates, '--doc']));
  }
  return sum(counts);
}

/** Names the test program tests/audit once the test runner has built it. */
export const AUDIT_VARIABLE = 'CONSENSUS_LAB_AUDIT_PROGRAM';

/** Builds the test program tests/audit if it is stale, and returns its path. */
export async function auditProgram() {
  const built = process.env[AUDIT_VARIABLE];
  if (built) return built;
  const args = ['test', '--quiet', '--no-run', '--message-format', 'json', ...TEST_FEATURES, '--test', 'audit'];
  const { output } = await must('Compiling the audit', 'cargo', args, { mode: 'quiet', env: UNOPTIMISED });
  const messages = output.split('\n').filter((line) => line.startsWith('{'));
  const artifact = messages
    .map((line) => JSON.parse(line))
    .find((one) => one.executable && one.target.name === 'audit');
  return /** @type {string} */ (artifact.executable);
}

/** @type {Promise<Count> | undefined} */
let framesWritten;

/** Runs the native test that writes the reference frames for the browser tests, once. */
export function writeNativeFrames() {
  return (framesWritten ??= cargoTest([...TEST_FEATURES, '--test', 'native', FRAMES]));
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
  return cargoTest(['--quiet', '--lib', ...packages]);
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
