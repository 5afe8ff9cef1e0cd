// The sizes of the package as last built. tests/package/tarball/sizes.test.mjs has the budgets of figures and the viewer.

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { PKG, sizeOf } from '../build/files.mjs';
import { moduleOf } from '../build/modules.mjs';
import { must } from '../shell.mjs';

const STATIC_IMPORT = /(?<=(?:from|import)")\.\/[^"]+/g;
const ANY_REFERENCE = /(?<=(?:from|import\(?|new URL\()")\.\/[^"]+/g;

/** What a page downloads for an element that is out of sight, with gzip. */
export const shellBytes = () => totalOf(reachedFrom('element.js', STATIC_IMPORT), 'gzip');

/** What a bundler such as Vite copies. @param {string} entry */
export const copiedBytes = (entry) => totalOf(reachedFrom(entry, ANY_REFERENCE), 'raw');

/** @returns {Promise<import('./index.mjs').Row[]>} */
export async function sizeRows() {
  const keys = /** @type {const} */ (['raft', 'step', 'trace', 'lab']);
  return [
    ...keys.map((key) => row(`the module ${key}, gzip`, sizeOf(moduleOf(key)).gzip)),
    row('an element out of sight, gzip', shellBytes()),
    row('the npm tarball', (await tarball()).size),
    row('what a bundler copies for consensus-lab/only/raft', copiedBytes('only-raft.js')),
    row('what a bundler copies for consensus-lab', copiedBytes('element.js')),
  ];
}

/** An entry point and the files that it refers to, recursively. @param {string} entry @param {RegExp} reference */
function reachedFrom(entry, reference) {
  const files = new Set([path.join(PKG, entry)]);
  for (const file of files) {
    const names = file.endsWith('.js') ? (readFileSync(file, 'utf8').match(reference) ?? []) : [];
    for (const other of names.map((name) => path.join(path.dirname(file), name))) {
      if (existsSync(other)) files.add(other);
    }
  }
  return [...files];
}

/** @param {string[]} files @param {'raw' | 'gzip'} kind */
function totalOf(files, kind) {
  return files.reduce((sum, file) => sum + sizeOf(file)[kind], 0);
}

/** @returns {Promise<{size: number}>} */
async function tarball() {
  const args = ['pack', '--dry-run', '--json', '--silent', '--ignore-scripts', './pkg'];
  const { output } = await must('npm pack', 'npm', args, { mode: 'quiet' });
  // npm 11 prints a list, and npm 12 an object by name.
  return Object.values(JSON.parse(output))[0];
}

/** @param {string} what @param {number} bytes */
function row(what, bytes) {
  return { what, measured: `${(bytes / 1000).toFixed(1)} kB` };
}
