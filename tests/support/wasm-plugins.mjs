// Compiles the wasm plug-ins that several tests use. Each function returns the module's path.

import path from 'node:path';
import { PROFILE, WASM_ENV, targetFolder } from '../../xtask/build/cargo.mjs';
import { WASM_TARGET } from '../../xtask/setup.mjs';
import { ROOT, must } from '../../xtask/shell.mjs';

/** The starter of the Rust SDK. */
export async function starter() {
  // Naming the root package gives serde the features that it has in the page's modules, so it is compiled once.
  const packages = ['--package', 'consensus-lab-sdk', '--package', 'consensus-lab', '--no-default-features'];
  const build = ['build', '--quiet', ...packages, '--example', 'starter', '--profile', PROFILE];
  await must('Compiling the starter', 'cargo', [...build, '--target', WASM_TARGET], { env: WASM_ENV });
  return path.join(await targetFolder(), WASM_TARGET, PROFILE, 'examples', 'starter.wasm');
}

/** A WASI program that polls a clock. */
export const poller = (folder) => wasiProgram('poller', folder);

/** A WASI program that can get stuck. */
export const waiter = (folder) => wasiProgram('waiter', folder);

async function wasiProgram(name, folder) {
  const module = path.join(folder, `${name}.wasm`);
  const flags = `--edition 2024 --crate-type cdylib --target ${WASM_TARGET} -O -C strip=symbols -D warnings`.split(' ');
  await must(`Compiling the ${name}`, 'rustc', [
    ...flags,
    '-o',
    module,
    path.join(ROOT, 'tests', 'data', 'wasi', `${name}.rs`),
  ]);
  return module;
}
