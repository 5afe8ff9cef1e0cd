// Compiles the npm package's command line for WASI. The scripts that run it are in src/npm.

import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, constants } from 'node:zlib';
import { WASI_TARGET, ensureTarget } from '../setup.mjs';
import { announced, must } from '../shell.mjs';
import { PROFILE, ROOT_PACKAGE, rustflags, targetFolder } from './cargo.mjs';
import { PKG, isUpToDate, writeIfChanged } from './files.mjs';

export const LAUNCHER = path.join(PKG, 'bin', 'consensus-lab.js');
/** Only Node.js reads it, so it can be packed tighter than by the tarball's gzip, and takes less than a third of the disk. */
const PROGRAM = path.join(PKG, 'bin', 'consensus-lab.wasm.brotli');
/** The same as a native main thread has. The linker's default is 1 MiB. */
const STACK_BYTES = 8 << 20;
/**
 * LTO takes about a quarter off the time of a search, and needs only the libraries' bitcode. Cargo's own setting would
 * have their machine code generated too, because the root crate is also a cdylib.
 */
const ONLY_BITCODE = rustflags(['-Cembed-bitcode=yes', '-Clinker-plugin-lto']);
/** rustc optimises the whole program, so the linker only has to generate its code. */
const LTO = ['-Clto=fat', '-Clink-arg=--lto-O0', '-Clink-arg=--lto-CGO2'];

/** Brings the program up to date. */
export async function buildProgram() {
  await ensureTarget(WASI_TARGET);
  const target = [...ROOT_PACKAGE, '--profile', PROFILE, '--target', WASI_TARGET, '--bin', 'consensus-lab'];
  const flags = [...LTO, `-Clink-arg=-zstack-size=${STACK_BYTES}`, '-Cstrip=symbols'];
  const args = ['rustc', '--quiet', ...target, '--', ...flags];
  const what = 'Compiling the command line to WebAssembly';
  await announced(what, () => must(what, 'cargo', args, { env: ONLY_BITCODE }));

  const compiled = path.join(await targetFolder(), WASI_TARGET, PROFILE, 'consensus-lab.wasm');
  const packed = `${compiled}.brotli`;
  if (!isUpToDate([packed], [compiled])) {
    const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
    writeFileSync(`${packed}.part`, await promisify(brotliCompress)(readFileSync(compiled), { params }));
    renameSync(`${packed}.part`, packed);
  }
  writeIfChanged(PROGRAM, readFileSync(packed));
}
