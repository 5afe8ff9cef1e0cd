// Writes the npm package's manifest and README. `wasm-pack build` writes those of its own package to the same folder,
// so `npm pack ./pkg` packs whichever was built last.

import path from 'node:path';
import { ROOT } from '../shell.mjs';
import { PKG, readText, writeIfChanged } from './files.mjs';

/** Starts the names of the files that `wasm-pack build` writes. The build leaves them alone, and does not pack them. */
export const WASM_PACK_NAME = 'consensus_lab';

/** The fields of the root's manifest that are published as they are. */
const COPIED = ['name', 'version', 'description', 'license', 'type', 'keywords', 'repository', 'homepage', 'bugs'];
/** Those whose values are paths. */
const WITH_PATHS = ['bin', 'main', 'types', 'unpkg', 'jsdelivr', 'customElements', 'exports'];

/** A field with its paths relative to pkg/. @param {string | object} value @returns {string | object} */
function withinPkg(value) {
  if (typeof value === 'string') return value.replace(/^(\.\/)?pkg\//, '$1');
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withinPkg(inner)]));
}

/** The text of pkg/package.json. @param {Record<string, any>} root - the root's manifest */
export function manifestOf(root) {
  /** @type {string[]} */
  const patterns = root['files'];
  const manifest = {
    ...Object.fromEntries(COPIED.map((field) => [field, root[field]])),
    ...Object.fromEntries(WITH_PATHS.map((field) => [field, withinPkg(root[field])])),
    engines: root['engines'],
    sideEffects: root['sideEffects'],
    // Without a leading slash, `*.js` would match in every folder.
    files: patterns.filter((one) => /^!?pkg\//.test(one)).map((one) => one.replace('pkg/*', '/*').replace('pkg/', '')),
    // A test or an edit may have left pkg/ incomplete or stale.
    scripts: { prepack: 'node ../xtask/main.mjs prepack' },
  };
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

/** @param {string} [folder] */
export function writeManifest(folder = PKG) {
  const root = JSON.parse(readText(path.join(ROOT, 'package.json')));
  writeIfChanged(path.join(folder, 'package.json'), manifestOf(root));
  writeIfChanged(path.join(folder, 'README.md'), readText(path.join(ROOT, 'xtask', 'build', 'package-readme.md')));
  // pkg/.gitignore ignores everything. When npm packs in the root, it obeys that file unless this one exists.
  writeIfChanged(path.join(folder, '.npmignore'), '');
}
