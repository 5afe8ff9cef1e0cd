// Writes the licence notices of the crates that are compiled into the package's WebAssembly modules, from cargo's
// dependency graph and the licence files that each crate ships.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { WASI_TARGET, WASM_TARGET } from '../setup.mjs';
import { ROOT, Stop, must } from '../shell.mjs';
import { ROOT_PACKAGE } from './cargo.mjs';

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
 */

const LICENCE_FILE = /^(licen[cs]e|copying|copyright|notice|unlicense)/i;
/** Crates that ship no licence file, and that the Apache licence covers. Its text needs no copyright line. */
const APACHE_WITHOUT_FILE = ['wasmparser'];
const RULE = '='.repeat(80);

const HEADER = `Third-party notices

The WebAssembly modules of this package, including those inside consensus-lab.js, contain code from the Rust crates
listed below. Each licence text follows the crates that ship it.

The modules also contain parts of the Rust standard library (MIT OR Apache-2.0, copyright The Rust Project
Contributors), and bin/consensus-lab.wasm.brotli contains parts of wasi-libc (Apache-2.0 WITH LLVM-exception OR Apache-2.0 OR
MIT). LICENSE-APACHE has the text of the Apache licence. The licences of the lab page's JavaScript libraries and fonts
are in page/ and fonts/, that of the handbook's search is in handbook/, and that of the JavaScript engine for plug-ins
is in plugin/.
`;

/** The notices for all modules: those for the browser and the command-line program. */
export async function thirdPartyNotices() {
  const targets = [WASM_TARGET, WASI_TARGET];
  const ask = async (/** @type {string[]} */ ...args) =>
    (await must('Asking cargo for the dependencies', 'cargo', [...args, '--quiet'], { mode: 'quiet' })).output;
  // Only `cargo tree` knows what is linked: the graph of `cargo metadata` has the features that tests enable too.
  const edges = ['--edges', 'normal,no-proc-macro', '--prefix', 'none'];
  const tree = await ask(
    'tree',
    ...ROOT_PACKAGE,
    '--all-features',
    ...edges,
    ...targets.map((one) => `--target=${one}`),
  );
  const linked = new Set(tree.match(/^\S+ v\S+/gm));
  const platforms = targets.map((one) => `--filter-platform=${one}`);
  /** @type {{packages: Crate[]}} */
  const { packages } = JSON.parse(await ask('metadata', '--format-version=1', '--all-features', ...platforms));
  return formatNotices(packages.filter(({ name, version, source }) => source && linked.has(`${name} v${version}`)));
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
  if (files.size === 0 && APACHE_WITHOUT_FILE.includes(name)) files.add(path.join(ROOT, 'LICENSE-APACHE'));
  if (files.size === 0) throw new Stop(`The crate ${name} ${version} has no licence file in ${folder}.`);
  return files;
}
