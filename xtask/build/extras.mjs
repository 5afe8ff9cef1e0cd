// Writes the package's auxiliary files: type declarations, the custom elements manifest for editors, the cores' entry
// points, and the adapters for documentation tools.

import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FRAMEWORK_TYPES, elementTypes, manifest } from '../docs/element-docs.mjs';
import { ROOT, must } from '../shell.mjs';
import { readText, writeIfChanged } from './files.mjs';

/** The lab's data types. TypeScript generates declarations from this file's JSDoc; shapes.d.ts is copied as it is. */
const SHAPES = path.join('www', 'lab', 'engine', 'messages.js');

/** @param {string} folder - of the package */
export async function writeTypes(folder) {
  writeFileSync(path.join(folder, 'element.d.ts'), elementTypes());
  for (const [name, text] of Object.entries(FRAMEWORK_TYPES)) writeFileSync(path.join(folder, `${name}.d.ts`), text);
  writeFileSync(path.join(folder, 'custom-elements.json'), `${JSON.stringify(manifest(), null, 2)}\n`);
  const types = path.join(folder, 'types');
  mkdirSync(types, { recursive: true });
  const tsc = path.join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const what = ['--declaration', '--emitDeclarationOnly', '--allowJs', '--skipLibCheck', '--target', 'es2022'];
  const where = ['--module', 'esnext', '--moduleResolution', 'bundler', '--outDir', types, SHAPES];
  await must('Writing the types', process.execPath, [tsc, ...what, ...where], { mode: 'quiet' });
  copyFileSync(path.join(ROOT, 'www', 'lab', 'engine', 'shapes.d.ts'), path.join(types, 'shapes.d.ts'));
}

/**
 * Writes the entry points `consensus-lab/core/KEY`, each of which binds the shared glue to one core's URL.
 * @param {string} folder - of the package
 * @param {string[]} keys
 */
export function writeCores(folder, keys) {
  rmSync(path.join(folder, 'core'), { recursive: true, force: true });
  mkdirSync(path.join(folder, 'core'));
  for (const key of keys) {
    const beside = readFileSync(path.join(folder, 'wasm', key, 'core.js'), 'utf8');
    const moved = beside.replace(/(?<=')\.\.?\/[\w.]+/g, (file) => path.posix.join('../wasm', key, file));
    writeFileSync(path.join(folder, 'core', `${key}.js`), moved);
  }
}

/** Copies the adapters for documentation tools. @param {string} folder - their place in the package */
export function writeAdapters(folder) {
  mkdirSync(folder, { recursive: true });
  for (const file of ['markdown.mjs', 'lab_program.py', 'mkdocs_hook.py', 'sphinx_lab.py', 'rustdoc/build.rs']) {
    writeIfChanged(path.join(folder, path.basename(file)), readText(path.join(ROOT, 'examples', 'documents', file)));
  }
}
