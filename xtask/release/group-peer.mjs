// Keeps a release's `consensus-lab/group`: a typed program that uses it, and the built peer itself. Later peers are
// tested in one group with that peer, so they may change their traffic in any way that it understands.

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { ROOT } from '../shell.mjs';

/** All that a peer loads in Node.js, within pkg/runtime. */
const FILES = ['group.js', 'watercraft/core_bg.wasm'];

/** @param {string} folder - a release's @param {string} file - one of `FILES` */
const packed = (folder, file) => path.join(folder, 'group', `${path.basename(file)}.br`);

/** The texts of panics name the files of dependencies. Their length has to stay. @param {Buffer} bytes */
function withoutCargoHome(bytes) {
  const home = Buffer.from(process.env['CARGO_HOME'] || path.join(os.homedir(), '.cargo'));
  for (let at = bytes.indexOf(home); at >= 0; at = bytes.indexOf(home, at + 1)) bytes.fill('_', at, at + home.length);
  return bytes;
}

/** @param {string} folder - of the release; gets `group/` */
export function writeGroupPeer(folder) {
  mkdirSync(path.join(folder, 'group'));
  copyFileSync(path.join(ROOT, 'tests', 'support', 'group-program.mjs'), path.join(folder, 'group', 'program.mjs'));
  for (const file of FILES) {
    const bytes = withoutCargoHome(readFileSync(path.join(ROOT, 'pkg', 'runtime', file)));
    writeFileSync(packed(folder, file), brotliCompressSync(bytes));
  }
}

/**
 * @param {import('./releases.mjs').Release} release
 * @param {string} scratch - has to exist until a peer has joined
 * @returns {Promise<typeof import('../../www/runtime/types/group.js')>}
 */
export function loadGroupPeer(release, scratch) {
  writeFileSync(path.join(scratch, 'package.json'), '{"type": "module"}\n');
  for (const file of FILES) {
    const target = path.join(scratch, file);
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, brotliDecompressSync(readFileSync(packed(release.folder, file))));
  }
  return import(pathToFileURL(path.join(scratch, 'group.js')).href);
}
