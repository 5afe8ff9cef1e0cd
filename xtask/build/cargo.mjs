// What cargo knows about the workspace, and the native programs that the build and the tests run.

import path from 'node:path';
import { announced, must } from '../shell.mjs';

/**
 * @typedef {object} Workspace
 * @property {string} version
 * @property {string} target  cargo's target directory
 * @property {string[]} modules  one feature per protocol and transport, like `raft` and `raft-sockets`, in list order
 * @property {{name: string, manifest_path: string}[]} packages
 */

/** @type {Promise<Workspace> | undefined} */
let asked;

/** @returns {Promise<Workspace>} */
export function workspace() {
  const args = ['metadata', '--no-deps', '--format-version', '1', '--offline'];
  return (asked ??= must('Reading the workspace', 'cargo', args, { mode: 'quiet' }).then(({ output }) => {
    const { target_directory: target, packages } = JSON.parse(output);
    const { version, features } = packages.find((/** @type {{name: string}} */ one) => one.name === 'consensus-lab');
    return { version, target, modules: features.protocols, packages };
  }));
}

export async function targetFolder() {
  return (await workspace()).target;
}

/** The keys of the protocols' modules. The first is the default. */
export async function moduleKeys() {
  return (await workspace()).modules;
}

/** The native command line, compiled if it is not there as it should be. */
export async function commandLine() {
  // With an example cargo gives dependencies the features that they have in tests: so the core is compiled once.
  const build = ['build', '--quiet', '--features', 'cli', '--bin', 'consensus-lab', '--example', 'raft_step'];
  await must('Compiling the command line', 'cargo', build, { mode: 'quiet' });
  return path.join(await targetFolder(), 'debug', 'consensus-lab');
}

/** @typedef {'xtask' | 'test-runner'} Tool  wasm-bindgen's glue writer, and its test runner */

/** Those that this process has built. @type {Map<Tool, Promise<unknown>>} */
const builtTools = new Map();

/** Built together they share their dependencies, which differ in features otherwise. @param {Tool[]} tools */
export function buildTools(tools) {
  const what = `Building ${tools.join(' and ')}`;
  const args = ['build', '--quiet', ...tools.flatMap((tool) => ['--package', tool])];
  const built = announced(what, () => must(what, 'cargo', args));
  for (const tool of tools) builtTools.set(tool, built);
  return built;
}

/**
 * Builds one of our own tools and says where it is: calling it directly spares cargo's start and lets it be stopped
 * cleanly.
 * @param {Tool} tool
 * @returns {Promise<string>}
 */
export async function toolProgram(tool) {
  await (builtTools.get(tool) ?? buildTools([tool]));
  return path.join(await targetFolder(), 'debug', process.platform === 'win32' ? `${tool}.exe` : tool);
}
