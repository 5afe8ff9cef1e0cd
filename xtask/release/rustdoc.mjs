// rustdoc's JSON of the library. Making a release's fixtures needs it, and so does the test part `api`.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../shell.mjs';

/** @typedef {import('./rustdoc-types.mjs').Json} Json */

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
  // The JSON output is unstable. Naming the crates unlocks it for them alone, so no dependency is compiled again.
  const env = { RUSTC_BOOTSTRAP: crates.join(',') };
  const documents = [];
  for (const [at, name] of [...names].entries()) {
    const doc = ['rustdoc', '--quiet', '--package', name, '--lib', '--all-features'];
    await must('rustdoc', 'cargo', [...doc, '--', '-Zunstable-options', '--output-format=json'], { env });
    documents.push(JSON.parse(readFileSync(path.join(metadata.target_directory, 'doc', `${crates[at]}.json`), 'utf8')));
  }
  return { library: documents[0], members: documents.slice(1) };
}
