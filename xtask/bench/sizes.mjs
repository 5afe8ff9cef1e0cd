// The sizes of the package as last built, against their ceilings.

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { PKG, sizeOf } from '../build/files.mjs';
import { moduleOf } from '../build/modules.mjs';
import { must } from '../shell.mjs';

/** A size may exceed the one recorded here and in docs/performance.md by this factor. */
const CEILING = 1.05;
/** With gzip. */
const MODULE_KB = {
  watercraft: 327,
  raft: 376,
  itchain: 391,
  pocket: 410,
  'watercraft-sockets': 446,
  'raft-sockets': 497,
  'itchain-sockets': 507,
  trace: 210,
  editor: 227,
  checker: 551,
  'checker-2': 625,
  explainer: 620,
  plugin: 632,
  'plugin-tools': 818,
  'plugin-wasi': 836,
};
const SHELL_KB = 5.4;
const TARBALL_KB = 11_760;
const COPIED = [
  { name: 'consensus-lab/only/raft', entry: 'only-raft.js', kB: 7590 },
  { name: 'consensus-lab', entry: 'element.js', kB: 20_250 },
];

const STATIC_IMPORT = /(?<=(?:from|import)")\.\/[^"]+/g;
const ANY_REFERENCE = /(?<=(?:from|import\(?|new URL\()")\.\/[^"]+/g;

/** @returns {Promise<import('./index.mjs').Row[]>} */
export async function sizeRows() {
  const modules = Object.entries(MODULE_KB).map(([key, kB]) =>
    row(`the module ${key}, gzip`, sizeOf(moduleOf(key)).gzip, kB),
  );
  const shell = totalOf(reachedFrom('element.js', STATIC_IMPORT), 'gzip');
  const copied = COPIED.map(({ name, entry, kB }) => {
    const files = reachedFrom(entry, ANY_REFERENCE);
    return row(`what a bundler such as Vite copies for ${name}`, totalOf(files, 'raw'), kB, files.length);
  });
  const { size, entryCount } = await tarball();
  return [
    ...modules,
    row('an element out of sight, gzip', shell, SHELL_KB),
    row('the npm tarball', size, TARBALL_KB, entryCount),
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
  const args = ['pack', '--dry-run', '--json', '--silent', '--ignore-scripts', PKG];
  const [program, ...before] = process.platform === 'win32' ? ['cmd', '/c', 'npm'] : ['npm'];
  const { output } = await must('npm pack', program, [...before, ...args], { mode: 'quiet' });
  return JSON.parse(output)[0];
}

/** @param {string} what @param {number} bytes @param {number} recorded_kB @param {number} [files] */
function row(what, bytes, recorded_kB, files) {
  const max_kB = recorded_kB * CEILING;
  const measured = `${(bytes / 1000).toFixed(1)} kB${files ? ` in ${files} files` : ''}`;
  return { what, measured, budget: `${max_kB.toFixed(1)} kB`, holds: bytes <= max_kB * 1000 };
}
