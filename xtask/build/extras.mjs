// Writes the package's auxiliary files: type declarations, the custom elements manifest for editors, and the adapters
// for documentation tools.

import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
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

/** Copies the adapters for documentation tools. @param {string} folder - their place in the package */
export function writeAdapters(folder) {
  mkdirSync(folder, { recursive: true });
  for (const file of ['markdown.mjs', 'lab_program.py', 'mkdocs_hook.py', 'sphinx_lab.py', 'rustdoc/build.rs']) {
    writeIfChanged(path.join(folder, path.basename(file)), readText(path.join(ROOT, 'examples', 'documents', file)));
  }
}
