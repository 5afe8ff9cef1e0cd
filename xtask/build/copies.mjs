// Copies the handwritten files that the package ships as they are: the npm program's scripts, type declarations and
// embed.css. Each has its source beside its subject.

import { chmodSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';
import { PKG, filesUnder, readText, writeIfChanged } from './files.mjs';

/** The source of each file, by its name in the package. @type {Record<string, string>} */
const SOURCES = {
  'embed.css': 'www/embed.css',
  'group.d.ts': 'www/runtime/types/group.d.ts',
  'protocols.d.ts': 'www/runtime/types/protocols.d.ts',
  'runtime.d.ts': 'www/runtime/types/runtime.d.ts',
  'step.d.ts': 'www/runtime/types/step.d.ts',
  'plugin.d.ts': 'src/plugin/plugin.d.ts',
  'markdown.d.ts': 'examples/documents/markdown.d.ts',
};
const PROGRAM_SOURCES = path.join(ROOT, 'src', 'npm');
const BIN = path.join(PKG, 'bin');

/** The text of a copied file, read from its source. @param {string} name - in the package */
export function sourceOf(name) {
  const source = SOURCES[name];
  if (!source) throw new Error(`${name} is not among the copied files.`);
  return readText(path.join(ROOT, source));
}

export function writeCopies() {
  for (const name of Object.keys(SOURCES)) writeIfChanged(path.join(PKG, name), sourceOf(name));
  const scripts = readdirSync(PROGRAM_SOURCES);
  for (const name of scripts) writeIfChanged(path.join(BIN, name), readText(path.join(PROGRAM_SOURCES, name)));
  chmodSync(path.join(BIN, 'consensus-lab.js'), 0o755);
  // The whole folder is packed, so a file that the build no longer writes must go.
  for (const file of filesUnder(BIN)) {
    if (!file.endsWith('.brotli') && !scripts.includes(path.basename(file))) rmSync(file);
  }
}
