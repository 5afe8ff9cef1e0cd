// Writes the licence notices of the crates that are compiled into the package's WebAssembly modules, from cargo's
// dependency graph and the licence files that each crate ships.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { WASI_TARGET, WASM_TARGET } from '../setup.mjs';
import { Stop, must } from '../shell.mjs';

/**
 * The fields of `cargo metadata` that are used here.
 * @typedef {object} Crate
 * @property {string} id
 * @property {string} name
 * @property {string} version
 * @property {string | null} license  an SPDX expression
 * @property {string | null} license_file
 * @property {string | null} repository
 * @property {string | null} source  null for a member of this workspace
 * @property {string} manifest_path
 * @property {{kind: string[]}[]} targets
 *
 * @typedef {{id: string, deps: {pkg: string, dep_kinds: {kind: string | null}[]}[]}} GraphNode
 * @typedef {{packages: Crate[], resolve: {root: string, nodes: GraphNode[]}}} Metadata
 */

const LICENCE_FILE = /^(licen[cs]e|copying|copyright|notice|unlicense)/i;
const RULE = '='.repeat(80);

const HEADER = `Third-party notices

The WebAssembly modules of this package, including those inside consensus-lab.js, contain code from the Rust crates
listed below. Each licence text follows the crates that ship it.

The modules also contain parts of the Rust standard library (MIT OR Apache-2.0, copyright The Rust Project
Contributors), and bin/consensus-lab.wasm contains parts of wasi-libc (Apache-2.0 WITH LLVM-exception OR Apache-2.0 OR
MIT). LICENSE-APACHE has the text of the Apache licence. The licences of the lab page's JavaScript libraries and fonts
are in page/ and fonts/.
`;

/** The notices for all modules: those for the browser and the command-line program. */
export async function thirdPartyNotices() {
  const crates = [];
  for (const target of [WASM_TARGET, WASI_TARGET]) {
    const args = ['metadata', '--quiet', '--format-version', '1', '--all-features', '--filter-platform', target];
    const { output } = await must('Asking cargo for the dependencies', 'cargo', args, { mode: 'quiet' });
    crates.push(...linkedCrates(JSON.parse(output)));
  }
  return formatNotices([...new Map(crates.map((crate) => [crate.id, crate])).values()]);
}

/**
 * The other projects' crates that the root links, directly or not. Development and build dependencies and
 * procedural macros run on the build machine only.
 * @param {Metadata} metadata
 * @returns {Crate[]}
 */
export function linkedCrates({ packages, resolve }) {
  const libraries = packages.filter(({ targets }) => !targets.some(({ kind }) => kind.includes('proc-macro')));
  const isLibrary = (/** @type {string} */ id) => libraries.some((crate) => crate.id === id);
  const linked = new Set([resolve.root]);
  // Iterating over a set also visits what is added meanwhile.
  for (const id of linked) {
    for (const { pkg, dep_kinds: kinds } of resolve.nodes.find((node) => node.id === id)?.deps ?? []) {
      if (isLibrary(pkg) && kinds.some(({ kind }) => kind === null)) linked.add(pkg);
    }
  }
  return libraries.filter(({ id, source }) => id !== resolve.root && source !== null && linked.has(id));
}

/**
 * An index of the crates, then each distinct licence text once.
 * @param {Crate[]} crates
 */
export function formatNotices(crates) {
  const titleOf = (/** @type {Crate} */ { name, version }) => `${name} ${version}`;
  const sorted = crates.toSorted((a, b) => (titleOf(a) < titleOf(b) ? -1 : 1));
  /** By licence text. @type {Map<string, string[]>} */
  const owners = new Map();
  for (const crate of sorted) {
    for (const file of licenceFiles(crate)) {
      const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n').trimEnd();
      owners.set(text, [...(owners.get(text) ?? []), `${titleOf(crate)}: ${path.basename(file)}`]);
    }
  }
  const index = sorted.map((crate) =>
    `${titleOf(crate)} (${crate.license ?? 'see its licence file'}) ${crate.repository ?? ''}`.trimEnd(),
  );
  const texts = [...owners].map(([text, names]) => `\n${RULE}\n${names.join('\n')}\n${RULE}\n\n${text}\n`);
  return `${HEADER}\n${index.join('\n')}\n${texts.join('')}`;
}

/** @param {Crate} crate */
function licenceFiles({ name, version, license_file: declared, manifest_path: manifest }) {
  const folder = path.dirname(manifest);
  const found = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && LICENCE_FILE.test(entry.name))
    .map((entry) => entry.name);
  const files = new Set([...found.sort(), ...(declared ? [declared] : [])].map((file) => path.resolve(folder, file)));
  if (files.size === 0) throw new Stop(`The crate ${name} ${version} has no licence file in ${folder}.`);
  return files;
}
