// Runs the native Rust tests: all of them, or only the quick ones of some crates.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { ROOT_PACKAGE, commandLine, workspace } from '../build/cargo.mjs';
import { ROOT, Stop, must, printFailure, run } from '../shell.mjs';
import { countExit, countLibtest, sum } from './results.mjs';
import { runsLong } from './tier.mjs';

/** @typedef {import('./results.mjs').Count} Count */

const PREFIX = 'consensus-lab-';
/** The scenario folders whose name differs from their protocol's crate. @type {Record<string, string>} */
const SCENARIO_FOLDERS = { sockets: 'pocket' };

/** The module of tests/engine that the browser tests depend on. */
const FRAMES = 'same_everywhere::';

/** `npm test` has the quick tests of these crates, which need no engine. */
const PROTOCOLS = ['raft', 'watercraft', 'itchain', 'sockets'];

/** Most test programs take less time to run than to optimise. Windows cannot run the wrapper, and a user's own stays. */
const UNOPTIMISED =
  process.platform === 'win32' || process.env['RUSTC_WRAPPER']
    ? { RUSTC_WRAPPER: process.env['RUSTC_WRAPPER'] ?? '' }
    : { RUSTC_WRAPPER: path.join(ROOT, 'xtask', 'test', 'quick-rustc.sh') };

/** In the profile of the command line, whose build of the root library the tests then share. */
const CARGO_TEST = ['test', '--profile', 'dev'];

/** libtest's option for times is unstable. The runner unlocks it for the test programs alone, not for the compiler. */
const TIMED =
  process.platform === 'win32'
    ? ['--']
    : [
        '--config',
        `target.'cfg(unix)'.runner=["env","RUSTC_BOOTSTRAP=1"]`,
        '--',
        '-Zunstable-options',
        '--report-time',
      ];

/** @param {string[]} args @returns {Promise<Count>} */
async function cargoTest(args) {
  const { status, output } = await run('cargo', [...CARGO_TEST, '--no-fail-fast', ...args], {
    mode: 'tee',
    env: UNOPTIMISED,
    onLine(line) {
      if (/^test \S+ \.\.\. FAILED/.test(line)) printFailure(line);
    },
  });
  const count = countLibtest(output, status, { mayIgnore: !runsLong() });
  // libtest prints why a test has failed only when its program ends.
  if (count.failed > 0) printFailure(count.reports?.join('') || `cargo test ${args.join(' ')}`);
  return count;
}

/** The long tier has every test of the workspace, also the ignored ones. @returns {Promise<Count>} */
export async function nativeTests() {
  if (!runsLong()) return cargoTest(['--lib', ...PROTOCOLS.flatMap((name) => ['--package', PREFIX + name]), ...TIMED]);
  return sum([
    await writeNativeFrames(),
    await cargoTest(['--tests', '--examples', ...TIMED, '--skip', FRAMES, '--include-ignored']),
    // Naming the root package gives it the features that it has above, so it is compiled once.
    await cargoTest([...ROOT_PACKAGE, '--package', 'own-protocol', '--test', 'commands']),
    await cargoTest(['--doc']),
  ]);
}

/** Names the test program tests/explanations once the test runner has built it. */
export const AUDIT_VARIABLE = 'CONSENSUS_LAB_AUDIT_PROGRAM';

/** Builds the test program tests/explanations if it is stale, and returns its path. */
export async function auditProgram() {
  const built = process.env[AUDIT_VARIABLE];
  if (built) return built;
  const args = [...CARGO_TEST, '--quiet', '--no-run', '--message-format', 'json', '--test', 'explanations'];
  const { output } = await must('Compiling the audit', 'cargo', args, { mode: 'quiet', env: UNOPTIMISED });
  const messages = output.split('\n').filter((line) => line.startsWith('{'));
  const artifact = messages
    .map((line) => JSON.parse(line))
    .find((one) => one.executable && one.target.name === 'explanations');
  return /** @type {string} */ (artifact.executable);
}

/** @type {Promise<Count> | undefined} */
let framesWritten;

/** Runs the native test that writes the reference frames for the browser tests, once. */
export function writeNativeFrames() {
  return (framesWritten ??= cargoTest(['--test', 'engine', FRAMES]));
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
  // With this package, dependencies get the features that they have in every other native command.
  return cargoTest(['--quiet', '--lib', ...packages, '--package', 'shared-build']);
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
