// `npm run test:public -- FOLDER`: checks the lab against histories and traces that other projects have published.
// The data is not in the repository; CONTRIBUTING.md says where it comes from and how to lay out the folder.

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine, moduleOf } from '../build/index.mjs';
import { openModule } from '../build/module-list.mjs';
import { inspect } from './public-data/folder.mjs';
import { historyChecks } from './public-data/histories.mjs';
import { itfChecks } from './public-data/itf.mjs';
import { raftLogChecks } from './public-data/raft-log.mjs';
import { Stop, heading, say, seconds } from '../shell.mjs';

/**
 * @typedef {object} Check
 * @property {string} name
 * @property {() => void} run  throws if the check fails
 *
 * @typedef {object} Context
 * @property {(file: string) => string} read  reads a file of the data folder
 * @property {(subcommand: string, input: string) => {status: number | null, output: string}} cli
 * @property {(trace: string, use: (core: any) => void) => void} withCore  opens a trace in the wasm module
 */

const USAGE = 'Usage: npm run test:public -- FOLDER [--cli PROGRAM], where FOLDER contains histories/ and traces/.';
const TIMEOUT_MS = 60_000;
const OUTPUT_BYTES_MAX = 64 << 20;

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { cli: program }, positionals: [given, ...rest] }) {
  const began = Date.now();
  if (!given || rest.length > 0) throw new Stop(USAGE);
  // npm runs scripts in the package's folder, but paths are relative to where it was called.
  const base = (process.env['npm_lifecycle_event'] === 'test:public' && process.env['INIT_CWD']) || '.';
  const folder = path.resolve(base, given);
  const { histories, unknown } = inspect(folder);

  heading('Public histories and traces');
  /** @type {Context} */
  const context = {
    read: (file) => readFileSync(path.join(folder, file), 'utf8'),
    withCore: await loadCore(),
    cli: cliOf(program ? path.resolve(base, program) : await commandLine()),
  };
  const { passed, failed } = runAll([
    ...historyChecks(context, histories),
    ...itfChecks(context),
    ...raftLogChecks(context),
  ]);
  for (const file of unknown) say(`NOT CHECKED (not in the catalog): ${file}`);
  const files = `files not in the catalog: ${unknown.length}`;
  say(`Public data (${seconds(began)}): checks passed: ${passed}, failed: ${failed}; ${files}`);
  return failed > 0 ? 1 : 0;
}

/** Runs the checks, and prints each one that does not pass. @param {Check[]} checks */
function runAll(checks) {
  const count = { passed: 0, failed: 0 };
  for (const { name, run } of checks) {
    try {
      run();
      count.passed += 1;
    } catch (error) {
      if (error instanceof Stop) throw error;
      count.failed += 1;
      // The wasm module throws plain objects.
      say(`FAILED: ${name}: ${/** @type {{message?: string}} */ (error).message ?? error}`);
    }
  }
  return count;
}

/** @param {string} program @returns {Context['cli']} */
function cliOf(program) {
  if (!existsSync(program)) throw new Stop(`There is no program ${program}.`);
  return (subcommand, input) => {
    const options = { input, timeout: TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
    const { status, stdout, stderr, error } = spawnSync(program, [subcommand, '-'], options);
    if (error) throw error;
    return { status, output: `${stdout}${stderr}` };
  };
}

/** @returns {Promise<Context['withCore']>} */
async function loadCore() {
  if (!existsSync(moduleOf('trace')))
    throw new Stop('The wasm module for traces is not built. Run `npm run build` first.');
  const { Core } = await openModule('trace');
  return (trace, use) => {
    const core = new Core(trace, undefined, false);
    try {
      use(core);
    } finally {
      core.free();
    }
  };
}
