// Compiles the wasm modules of src/modules, and writes them into pkg/ with their JavaScript glue.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { WASM_TARGET, ensureNodeModules, ensureRust, ensureWasmTarget } from '../setup.mjs';
import { Stop, announced, must } from '../shell.mjs';
import { PROFILE, WASM_ENV, targetFolder, toolProgram } from './cargo.mjs';
import { writeCopies } from './copies.mjs';
import { LIST, MODULES, PKG, isUpToDate, writeIfChanged } from './files.mjs';
import { factoryOf, plainTypes } from './glue.mjs';
import { listHomes } from './homes.mjs';
import { writeManifest } from './manifest.mjs';
import { FILES, writeModuleList } from './module-list.mjs';
import { copyQuickJs } from './plugins.mjs';
import { listRuleResults } from './rule-results.mjs';
import { listScenarios } from './scenarios.mjs';

/** @typedef {keyof typeof FILES} Name */

const NAMES = /** @type {Name[]} */ (Object.keys(FILES));

/** @param {Name} name */
export const moduleOf = (name) => path.join(PKG, FILES[name].module);

/**
 * Brings the modules and the lists of protocols and scenarios up to date.
 * @param {{isForPackage?: boolean}} [options] - the package's module `lab` has link-time optimisation
 */
export async function buildWasm({ isForPackage = false } = {}) {
  writeManifest();
  writeCopies();
  listScenarios();
  listHomes();
  listRuleResults();
  await ensureRust();
  await ensureWasmTarget();
  const what = 'Compiling to WebAssembly';
  const shared = ['--quiet', '--package', 'consensus-lab-modules', '--profile', PROFILE, '--target', WASM_TARGET];
  const cargo = (/** @type {string} */ command, /** @type {string[]} */ args) =>
    must(what, 'cargo', [command, ...shared, ...args], { env: WASM_ENV });
  const compile = async () => {
    await cargo(
      'build',
      NAMES.flatMap((name) => ['--example', name]),
    );
    if (isForPackage) await cargo('rustc', ['--example', 'lab_lto', '--', '-Clto=fat']);
  };
  // The glue writer is in another profile's directory, so it compiles at the same time.
  const [tool] = await Promise.all([toolProgram('xtask'), announced(what, compile), ensureNodeModules()]);

  const examples = path.join(await targetFolder(), WASM_TARGET, PROFILE, 'examples');
  const compiled = (/** @type {string} */ name) => path.join(examples, `${name}.wasm`);
  // So that `npm test` leaves a finished package as it is.
  const lab = isForPackage || isUpToDate([compiled('lab_lto')], [compiled('lab')]) ? 'lab_lto' : 'lab';
  /** The content of each file, by its name in the package. @type {Map<string, string | Buffer>} */
  const files = new Map();
  for (const name of NAMES) {
    const folder = await bind(tool, compiled(name === 'lab' ? lab : name));
    const read = (/** @type {string} */ file) => readFileSync(path.join(folder, file));
    const glue = factoryOf(String(read('core.js')));
    if ((files.get(FILES[name].glue) ?? glue) !== glue) throw new Stop(`The module ${name} cannot share its glue.`);
    files.set(FILES[name].glue, glue).set(FILES[name].module, read('core_bg.wasm'));
    if (name === 'lab') files.set('wasm/core.d.ts', plainTypes(String(read('core.d.ts'))));
  }
  for (const [name, content] of files) writeIfChanged(path.join(PKG, name), content);
  for (const name of NAMES) writeGlueTypes(path.join(PKG, FILES[name].glue));
  copyQuickJs();
  // All that is built from the modules is stale once the list is written again.
  if (!isUpToDate([LIST], [...NAMES.map(moduleOf), path.join(import.meta.dirname, 'module-list.mjs')]))
    await writeModuleList();
}

/**
 * Runs wasm-bindgen on a compiled module, unless that has been done.
 * @param {string} tool
 * @param {string} module
 * @returns {Promise<string>} the folder of its output
 */
async function bind(tool, module) {
  const folder = `${module}.bound`;
  const outputs = ['core_bg.wasm', 'core.js', 'core.d.ts'].map((name) => path.join(folder, name));
  if (!isUpToDate(outputs, [module, tool]))
    await must('Writing the JavaScript glue', tool, ['bindgen', module, folder]);
  return folder;
}

/** Every glue has the types of the module `lab`. @param {string} glue */
function writeGlueTypes(glue) {
  const types = path.relative(path.dirname(glue), path.join(MODULES, 'core.js')).replaceAll(path.sep, '/');
  writeIfChanged(glue.replace(/js$/, 'd.ts'), `export function createGlue(): typeof import('./${types}');\n`);
}
