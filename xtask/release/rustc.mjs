// Compiles Rust against the built library, as a dependent crate would, without a Cargo project of its own.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { TEST_FEATURES } from '../build/cargo.mjs';
import { ROOT, Stop, must, run } from '../shell.mjs';
import { inScratch } from './scratch.mjs';

/** @typedef {import('./rust-api.mjs').Check} Check */

/**
 * Builds the library with every protocol and the features of the CLI.
 * @returns {Promise<string[]>} the arguments of rustc that link it
 */
export async function buildLibrary() {
  // With an example, dependencies get the features that they have in tests, so the build of the tests is reused.
  const targets = [...TEST_FEATURES, '--lib', '--example', 'raft_step'];
  const build = ['build', '--quiet', ...targets, '--message-format=json-render-diagnostics'];
  const { output } = await must('Compiling the library', 'cargo', build, { mode: 'quiet' });
  const artifacts = jsonLines(output).filter(({ reason }) => reason === 'compiler-artifact');
  /** @param {string} name @returns {string} */
  const rlib = (name) =>
    artifacts
      .filter(({ target }) => target.name === name)
      .flatMap(({ filenames }) => filenames)
      .find((file) => file.endsWith('.rlib'));
  const externs = ['consensus_lab', 'serde'].map((name) => `--extern=${name}=${rlib(name)}`);
  return ['--edition=2024', ...externs, `-Ldependency=${path.dirname(rlib('serde'))}`];
}

/**
 * The checks that do not compile.
 * @param {Check[]} checks
 * @param {string[]} library  from `buildLibrary`
 * @returns {Promise<(Check & {error: string})[]>}
 */
export async function failingChecks(checks, library) {
  const errors = await inScratch(async (folder) => {
    const file = path.join(folder, 'api.rs');
    const lines = checks.map(({ code }) => `const _: () = { ${code} };`);
    writeFileSync(file, ['#![allow(warnings)] use consensus_lab::*;', ...lines].join('\n'));
    const only = ['--crate-type=lib', '--emit=metadata', '--error-format=short', `--out-dir=${folder}`];
    const { status, output } = await run('rustc', [...library, ...only, file], { mode: 'capture' });
    const found = [...output.matchAll(/api\.rs:(\d+):\d+: (error.*)/g)];
    const byCheck = new Map(found.map(([, line, error]) => [checks[Number(line) - 2], `${error}`]));
    if (status !== 0 && (byCheck.size === 0 || byCheck.has(undefined))) throw new Stop(`rustc failed:\n${output}`);
    return byCheck;
  });
  if (errors.size === 0) return [];
  // rustc stops after the first phase that has errors, so the other checks have not passed yet.
  const rest = checks.filter((check) => !errors.has(check));
  const failing = checks.flatMap((check) => (errors.has(check) ? [{ ...check, error: `${errors.get(check)}` }] : []));
  return [...failing, ...(await failingChecks(rest, library))];
}

/** The lines that vocabulary.rs prints. @param {string[]} library  from `buildLibrary` */
export function vocabulary(library) {
  return inScratch(async (folder) => {
    const [source, program] = [path.join(ROOT, 'xtask', 'release', 'vocabulary.rs'), path.join(folder, 'vocabulary')];
    await must('Compiling vocabulary.rs', 'rustc', [...library, '-Dwarnings', source, '-o', program]);
    const { output } = await must('Listing the words of scripts', program, [], { mode: 'quiet' });
    return [...new Set(output.trimEnd().split('\n'))];
  });
}

/** @param {string} text @returns {any[]} */
export function jsonLines(text) {
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}
