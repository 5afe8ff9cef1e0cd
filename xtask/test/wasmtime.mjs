// Builds the program with Wasmtime, as `cargo install` does but without optimising it, lints it and tests it.

import path from 'node:path';
import { jsonLines } from '../release/rustc.mjs';
import { inScratch } from '../release/scratch.mjs';
import { ensureComponent } from '../setup.mjs';
import { must, run } from '../shell.mjs';
import { missing } from './lint.mjs';
import { nodeTests } from './node-tests.mjs';
import { countExit, sum } from './results.mjs';

/** @typedef {import('./results.mjs').Count} Count */
/** @typedef {{target: {name: string}, filenames: string[], executable: string | null}} Artifact */

/** @returns {Promise<Count>} */
export async function wasmtimeTests() {
  // With an example, dependencies get the features that they have in tests, so the engine is not compiled again.
  const targets = ['--features', 'cli', '--bin', 'consensus-lab', '--example', 'raft_step'];
  const build = ['build', '--quiet', ...targets, '--message-format=json-render-diagnostics'];
  const { output } = await must('Compiling the program with Wasmtime', 'cargo', build, { mode: 'quiet' });
  /** @type {Artifact[]} */
  const artifacts = jsonLines(output).filter(({ reason }) => reason === 'compiler-artifact');
  const program = artifacts.find(({ target }) => target.name === 'consensus-lab')?.executable ?? '';
  return sum([
    await lintProgram(artifacts),
    await nodeTests('tests/wasmtime', { env: { CONSENSUS_LAB_WITH_WASMTIME: program } }),
  ]);
}

/**
 * Runs Clippy on the program against the libraries just built. `cargo clippy` would check all of Wasmtime once more.
 * @param {Artifact[]} artifacts
 * @returns {Promise<Count>}
 */
async function lintProgram(artifacts) {
  if (!(await ensureComponent('clippy', 'clippy'))) return missing('clippy');
  const rlib = (/** @type {string} */ name) =>
    artifacts
      .filter(({ target }) => target.name === name)
      .flatMap(({ filenames }) => filenames)
      .find((file) => file.endsWith('.rlib')) ?? '';
  const libraries = [
    ...['consensus_lab', 'mimalloc', 'wasmtime'].map((name) => `--extern=${name}=${rlib(name)}`),
    `-Ldependency=${path.dirname(rlib('wasmtime'))}`,
  ];
  const source = ['src/bin/consensus-lab/main.rs', '--edition=2024', '--cfg', 'feature="jit"', '-Dwarnings'];
  return inScratch((folder) =>
    run('clippy-driver', [...source, ...libraries, '--emit=metadata', `--out-dir=${folder}`]).then(countExit),
  );
}
