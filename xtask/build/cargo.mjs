// Reads cargo's workspace metadata, and builds the native programs that the build and the tests run.

import path from 'node:path';
import { announced, must } from '../shell.mjs';

/**
 * @typedef {object} Workspace
 * @property {string} version
 * @property {string} target  cargo's target directory
 * @property {{name: string, manifest_path: string, targets: {name: string, kind: string[]}[]}[]} packages
 */

/** @type {Promise<Workspace> | undefined} */
let asked;

/** @returns {Promise<Workspace>} */
export function workspace() {
  const args = ['metadata', '--no-deps', '--format-version', '1', '--offline'];
  return (asked ??= must('Reading the workspace', 'cargo', args, { mode: 'quiet' }).then(({ output }) => {
    const { target_directory: target, packages } = JSON.parse(output);
    const { version } = packages.find((/** @type {{name: string}} */ one) => one.name === 'consensus-lab');
    return { version, target, packages };
  }));
}

export async function targetFolder() {
  return (await workspace()).target;
}

/** @param {string} name */
const executable = (name) => (process.platform === 'win32' ? `${name}.exe` : name);

/** Without this, cargo selects every crate of the product. */
export const ROOT_PACKAGE = ['--package', 'consensus-lab'];

/** The Cargo profile of all WebAssembly. */
export const PROFILE = 'dist';

/** Cargo's environment for these flags. They replace the user's, which are meant for native code. @param {string[]} flags */
export const rustflags = (flags) => ({ CARGO_ENCODED_RUSTFLAGS: flags.join('\x1f') });

/** With bitcode beside the machine code, one build of the libraries serves the modules with LTO and those without. */
export const WASM_ENV = rustflags(['-Cembed-bitcode=yes']);

/** Names the native command line once the test runner has built it. */
export const PROGRAM_VARIABLE = 'CONSENSUS_LAB_TESTED_PROGRAM';

/** Builds the native command line if it is stale, and returns its path. */
export async function commandLine() {
  const built = process.env[PROGRAM_VARIABLE];
  if (built) return built;
  // Building an example gives dependencies the same features as in tests, so the library is compiled only once.
  const build = ['build', '--quiet', '--bin', 'consensus-lab', '--example', 'raft_step'];
  await must('Compiling the command line', 'cargo', build, { mode: 'quiet' });
  return path.join(await targetFolder(), 'debug', executable('consensus-lab'));
}

/** @typedef {'xtask' | 'test-runner'} Tool  wasm-bindgen's glue writer, and its test runner */

/** The tools that this process has built. @type {Map<Tool, Promise<unknown>>} */
const builtTools = new Map();

/** The Cargo profile of each. @type {Record<Tool, string>} */
const TOOL_PROFILES = { xtask: 'tool', 'test-runner': 'runner' };

/** @param {Tool} tool */
function buildTool(tool) {
  const what = `Building ${tool}`;
  const args = ['build', '--quiet', '--profile', TOOL_PROFILES[tool], '--package', tool];
  // At a low priority, it compiles while the engine does, which keeps only one processor busy.
  return announced(what, () => must(what, 'cargo', args, { isBackground: true }));
}

/**
 * Builds one of the project's tools and returns its path. Running it directly avoids cargo's startup time and lets it
 * be stopped cleanly.
 * @param {Tool} tool
 * @returns {Promise<string>}
 */
export async function toolProgram(tool) {
  if (!builtTools.has(tool)) builtTools.set(tool, buildTool(tool));
  await builtTools.get(tool);
  return path.join(await targetFolder(), TOOL_PROFILES[tool], executable(tool));
}
