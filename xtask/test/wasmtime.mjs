// Builds the program with Wasmtime, as `cargo install --features jit` does but without optimising it, and tests it.

import { jsonLines } from '../cli.mjs';
import { must } from '../shell.mjs';
import { nodeTests } from './node-tests.mjs';

/** @typedef {import('./results.mjs').Count} Count */
/** @typedef {{target: {name: string}, executable: string | null}} Artifact */

/** @param {string[]} files @returns {Promise<Count>} */
export async function wasmtimeTests(files) {
  // With an example, dependencies get the features that they have in tests, so the engine is not compiled again.
  const targets = ['--features', 'jit', '--bin', 'consensus-lab', '--example', 'raft_step'];
  const build = ['build', '--quiet', ...targets, '--message-format=json-render-diagnostics'];
  const { output } = await must('Compiling the program with Wasmtime', 'cargo', build, { mode: 'quiet' });
  /** @type {Artifact[]} */
  const artifacts = jsonLines(output).filter(({ reason }) => reason === 'compiler-artifact');
  const program = artifacts.find(({ target }) => target.name === 'consensus-lab')?.executable ?? '';
  return nodeTests(files, { env: { CONSENSUS_LAB_WITH_WASMTIME: program } });
}
