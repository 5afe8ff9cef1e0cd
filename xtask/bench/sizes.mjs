// The sizes of the package as last built, against their budgets. A budget is at most 5 % above a measured size, so that
// growth is noticed. docs/performance.md has the current sizes.
//
// Every module contains the engine, and npm's gzip shares nothing between files. The modules under `wasm/`, the single
// file and the command line are each at a path that programs rely on.
//
// No single part accounts for much of a module. These are the largest in Raft's, in kB, with functions grouped by name
// and each group compressed alone. The build's last step, xtask/build/shrink.mjs, then takes 8 % off the whole.
//
//   63  the lab: frames, captions, history, search    34  generic iterators, collections and sorts
//   53  the scenario language                         30  derived `Clone`, `Hash` and `Eq`, and destructors
//   42  Raft: protocol, table, narration, properties  25  the JavaScript bindings
//   37  the simulator                                 18  the encoding for workers
//   35  all text and other static data

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { PKG, sizeOf } from '../build/files.mjs';
import { moduleOf } from '../build/modules.mjs';
import { must } from '../shell.mjs';

/** With gzip. */
const MODULE_MAX_KB = {
  watercraft: 397,
  raft: 432,
  itchain: 445,
  pocket: 466,
  'watercraft-sockets': 530,
  'raft-sockets': 568,
  'itchain-sockets': 579,
  trace: 254,
  editor: 246,
  checker: 1033,
  plugin: 733,
  'plugin-tools': 1125,
};
const SHELL_MAX_KB = 5.85;
const TARBALL_MAX_KB = 14_480;
/** tests/hosts/bundlers.test.mjs holds a real build with Vite to this budget too. */
export const ONLY_RAFT_MAX_KB = 10_050;
const COPIED = [
  { name: 'consensus-lab/only/raft', entry: 'only-raft.js', max_kB: ONLY_RAFT_MAX_KB },
  { name: 'consensus-lab', entry: 'element.js', max_kB: 29_500 },
];

const STATIC_IMPORT = /(?<=(?:from|import)")\.\/[^"]+/g;
const ANY_REFERENCE = /(?<=(?:from|import\(?|new URL\()")\.\/[^"]+/g;

/** @returns {Promise<import('./index.mjs').Row[]>} */
export async function sizeRows() {
  const modules = Object.entries(MODULE_MAX_KB).map(([key, max_kB]) =>
    row(`the module ${key}, gzip`, sizeOf(moduleOf(key)).gzip, max_kB),
  );
  const shell = totalOf(reachedFrom('element.js', STATIC_IMPORT), 'gzip');
  const copied = COPIED.map(({ name, entry, max_kB }) => {
    const files = reachedFrom(entry, ANY_REFERENCE);
    return row(`what a bundler such as Vite copies for ${name}`, totalOf(files, 'raw'), max_kB, files.length);
  });
  const { size, entryCount } = await tarball();
  return [
    ...modules,
    row('an element out of sight, gzip', shell, SHELL_MAX_KB),
    row('the npm tarball', size, TARBALL_MAX_KB, entryCount),
    ...copied,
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

/** @returns {Promise<{size: number, entryCount: number}>} */
async function tarball() {
  const args = ['pack', '--dry-run', '--json', '--silent', '--ignore-scripts', './pkg'];
  const { output } = await must('npm pack', 'npm', args, { mode: 'quiet' });
  return JSON.parse(output)[0];
}

/** @param {string} what @param {number} bytes @param {number} max_kB @param {number} [files] */
function row(what, bytes, max_kB, files) {
  const measured = `${(bytes / 1000).toFixed(1)} kB${files ? ` in ${files} files` : ''}`;
  return { what, measured, budget: `${max_kB.toFixed(1)} kB`, holds: bytes <= max_kB * 1000 };
}
