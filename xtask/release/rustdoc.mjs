// rustdoc's JSON of the library. Making a release's fixtures needs it, and so does the test part `api`.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { TEST_FEATURES } from '../build/cargo.mjs';
import { must } from '../shell.mjs';

/** @typedef {import('./rustdoc-types.mjs').Json} Json */

/** One call for all crates, so that their dependencies are checked once. */
export const DOC_ARGUMENTS = ['doc', '--no-deps', ...TEST_FEATURES, '--lib', '--package', 'consensus-lab*'];

/**
 * @returns {Promise<{library: Json, members: Json[]}>} `members`: the crates of the workspace that the library
 *   depends on, and so may re-export
 */
export async function rustdocJson() {
  const ask = ['metadata', '--no-deps', '--format-version=1'];
  const metadata = JSON.parse((await must('Reading the workspace', 'cargo', ask, { mode: 'quiet' })).output);
  /** @type {Map<string, Json>} */
  const packages = new Map(metadata.packages.map((/** @type {Json} */ one) => [one.name, one]));
  const names = new Set(['consensus-lab']);
  for (const name of names) {
    for (const dependency of packages.get(name).dependencies)
      if (dependency.kind === null && packages.has(dependency.name)) names.add(dependency.name);
  }
  const crates = [...names].map((name) => name.replaceAll('-', '_'));
  // The JSON output is unstable. Naming the crates unlocks it for them alone.
  const documented = [...packages.keys()].filter((name) => name.startsWith('consensus-lab'));
  const unlocked = documented.map((name) => name.replaceAll('-', '_'));
  const env = { RUSTC_BOOTSTRAP: unlocked.join(','), RUSTDOCFLAGS: '-Zunstable-options --output-format=json' };
  // In target/debug, this environment would make cargo rebuild the procedural macros and all that uses them.
  const target = path.join(metadata.target_directory, 'api');
  await must('rustdoc', 'cargo', [...DOC_ARGUMENTS, '--quiet', '--target-dir', target], { env });
  const documents = crates.map((name) => JSON.parse(readFileSync(path.join(target, 'doc', `${name}.json`), 'utf8')));
  return { library: documents[0], members: documents.slice(1) };
}
