// Builds examples/own-protocol as a wasm module, for the end-to-end tests. It is not published.

import path from 'node:path';
import { WASM_TARGET } from '../setup.mjs';
import { announced, must } from '../shell.mjs';
import { PROFILE, WASM_ENV, targetFolder, toolProgram } from './cargo.mjs';
import { PKG } from './files.mjs';

/** Writes pkg/own-protocol/core.js and its .wasm. It reuses the engine of the built-in modules. */
export async function buildExample() {
  const what = 'Compiling examples/own-protocol to WebAssembly';
  const args = [
    'rustc',
    '--quiet',
    '--package',
    'own-protocol',
    '--lib',
    '--profile',
    PROFILE,
    '--target',
    WASM_TARGET,
  ];
  args.push('--', '-Copt-level=0');
  await announced(what, () => must(what, 'cargo', args, { env: WASM_ENV }));
  const compiled = path.join(await targetFolder(), WASM_TARGET, PROFILE, 'own_protocol.wasm');
  const folder = path.join(PKG, 'own-protocol');
  await must('Writing the JavaScript glue', await toolProgram('xtask'), ['bindgen', compiled, folder]);
}
