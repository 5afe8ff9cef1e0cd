// Static checks: formatting, lints, documentation and types.

import { realpathSync } from 'node:fs';
import path from 'node:path';
import { filesUnder } from '../build/files.mjs';
import { WASM_TARGET, ensureComponent } from '../setup.mjs';
import { ROOT, print, run, say } from '../shell.mjs';
import { countExit, sum } from './results.mjs';

/** @typedef {import('./results.mjs').Count} Count */

/** @returns {Promise<Count>} */
export async function lint() {
  return sum([await biome(), await rustfmt()]);
}

/** @returns {Promise<Count>} */
export async function biome() {
  const program = path.join(ROOT, 'node_modules', '@biomejs', 'biome', 'bin', 'biome');
  const outcome = await run(process.execPath, [program, 'check', '--error-on-warnings']);
  if (outcome.status !== 0) say('`npm run format` fixes the formatting and some of the lints.');
  return countExit(outcome);
}

/** @param {string} component @returns {Count} */
function missing(component) {
  return { passed: 0, failed: 0, notRun: `${component} is missing (rustup component add ${component})` };
}

/** Generated or downloaded folders. Some npm packages of the host tests contain Rust files. */
const FOREIGN_FOLDERS = ['target', 'node_modules', 'built'];

/** Our own Rust files, relative to the root. */
function rustFiles() {
  return ['src', 'tests', 'benches', 'examples', 'xtask', 'fuzz']
    .flatMap((folder) => filesUnder(path.join(ROOT, folder)))
    .map((file) => path.relative(ROOT, file))
    .filter((file) => file.endsWith('.rs') && !file.split(path.sep).some((name) => FOREIGN_FOLDERS.includes(name)));
}

/** @returns {Promise<Count>} */
async function rustfmt() {
  if (!(await ensureComponent('rustfmt', 'fmt'))) return missing('rustfmt');
  const { status, output } = await run('cargo', ['fmt', '--check', '--', '--verbose'], { mode: 'capture' });
  print(output.replace(/^(Formatting|Spent|Using) .*\r?\n/gm, ''));
  const reached = [...output.matchAll(/^Formatting (.*?)\r?$/gm)].map(([, file = '']) => realpathSync.native(file));
  const missed = rustFiles().filter((file) => !reached.includes(realpathSync.native(path.join(ROOT, file))));
  for (const file of missed) say(`cargo fmt does not reach ${file}. List it in xtask/src/formatted.rs.`);
  return countExit({ status: status || missed.length });
}

/** @returns {Promise<Count>} */
export async function clippy() {
  if (!(await ensureComponent('clippy', 'clippy'))) return missing('clippy');
  // The test runner is only a few lines, but has more dependencies than everything else. The bindings are empty on
  // this target.
  const excluded = ['test-runner', 'consensus-lab-wasm'].flatMap((name) => ['--exclude', name]);
  const native = ['--workspace', ...excluded, '--all-targets', '--features', 'jit'];
  // This run covers the bindings and the modules.
  const packages = ['consensus-lab', 'consensus-lab-wasm', 'consensus-lab-modules'].flatMap((name) => ['-p', name]);
  const wasm = ['--target', WASM_TARGET, ...packages, '--lib', '--examples'];
  return sum([
    countExit(await run('cargo', ['clippy', ...native, '--', '-Dwarnings'])),
    countExit(await run('cargo', ['clippy', ...wasm, '--', '-Dwarnings'])),
  ]);
}

/** @returns {Promise<Count>} */
export async function rustdoc() {
  // One call for all crates, so that their dependencies are checked once.
  const args = ['doc', '--no-deps', '--lib', '--package', 'consensus-lab*'];
  return countExit(await run('cargo', args, { env: { RUSTDOCFLAGS: '-D warnings' } }));
}

/** @returns {Promise<Count>} */
export async function types() {
  const tsc = path.join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const check = (/** @type {string} */ project) => run(process.execPath, [tsc, '--project', project]).then(countExit);
  return sum(await Promise.all(['www', 'www/lab/run', 'xtask', 'src/plugin/walks'].map(check)));
}
