// The build's entry point: compiles the wasm modules and bundles www/ into pkg/, skipping whatever is up to date.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildHandbook } from '../docs/handbook.mjs';
import { WASI_TARGET, ensureRust, ensureTarget } from '../setup.mjs';
import { ROOT, Stop, announced, heading, must, say } from '../shell.mjs';
import { ROOT_PACKAGE, targetFolder } from './cargo.mjs';
import { SINGLE, buildElement } from './element.mjs';
import { compress, writeAdapters } from './extras.mjs';
import { PKG, filesUnder, sizeOf } from './files.mjs';
import { ALL, buildWasm, folderOf } from './modules.mjs';
import { thirdPartyNotices } from './notices.mjs';
import { buildPage } from './page.mjs';
import { PREVIEWS } from './previews.mjs';
import { rearrange } from './wasm-layout.mjs';

export { commandLine, moduleKeys, targetFolder, toolProgram } from './cargo.mjs';
export { filesUnder, sizeOf } from './files.mjs';
export { buildWasm, moduleOf } from './modules.mjs';

/** The command line of the npm package. Its scripts are source files; the build adds the program. */
const BIN = path.join(PKG, 'bin');
const PROGRAM = path.join(BIN, 'consensus-lab.wasm');
const LAUNCHER = path.join(BIN, 'consensus-lab.js');
/** No module shares code with the program, and the tests of a quick build run it for less time than optimising takes. */
const UNOPTIMISED = ['--config', 'profile.page.opt-level=0'];
/** The same as a native main thread has. The linker's default is 1 MiB. */
const PROGRAM_STACK_BYTES = 8 << 20;
const ADAPTERS = path.join(PKG, 'adapters');
const NOTICES = path.join(PKG, 'THIRD-PARTY-NOTICES.txt');

/**
 * Bundles www/ into the npm package, and into a page.
 * @param {{isQuick?: boolean}} [how] - compress faster but less; for builds that are neither published nor measured
 */
export async function buildPackage({ isQuick = false } = {}) {
  await buildElement();
  await buildPage();
  writeAdapters(ADAPTERS);
  // The single-file bundle's payload is already compressed, and a preview is only a packet or two.
  const skipped = [SINGLE, folderOf(ALL), PREVIEWS, BIN, ADAPTERS];
  const served = filesUnder(PKG).filter((file) => !skipped.some((start) => file.startsWith(start)));
  await announced('Compressing what is served', () => compress(served, { isQuick, marker: path.join(PKG, '.quick') }));
}

/**
 * Builds everything that is packed.
 * @param {{profile?: import('./modules.mjs').Profile}} [options]
 */
export async function buildRelease({ profile = 'dist' } = {}) {
  await ensureRust();
  // Before anything is compiled, so that a missing target fails early.
  await ensureTarget(WASI_TARGET);
  await buildWasm({ profile });
  // The program is one long link step, which leaves a processor free for the bundling.
  await Promise.all([buildProgram(profile), buildPackage({ isQuick: profile === 'page' })]);
  // The published program is there anyway, and the quick one would be too slow.
  await buildHandbook(profile === 'dist' ? LAUNCHER : undefined);
  await writeNotices();
}

export async function writeNotices() {
  writeFileSync(NOTICES, await thirdPartyNotices());
}

/**
 * Compiles the command-line program for WASI. Cargo decides whether it is up to date.
 * @param {import('./modules.mjs').Profile} [profile]
 */
export async function buildProgram(profile = 'dist') {
  const flags = ['-C', `link-arg=-zstack-size=${PROGRAM_STACK_BYTES}`, '-C', 'strip=symbols'];
  const target = [...ROOT_PACKAGE, '--profile', profile, '--target', WASI_TARGET, '--bin', 'consensus-lab'];
  const args = ['rustc', '--quiet', ...target, ...(profile === 'page' ? UNOPTIMISED : []), '--', ...flags];
  const what = 'Compiling the command line to WebAssembly';
  await announced(what, () => must(what, 'cargo', args));
  const compiled = readFileSync(path.join(await targetFolder(), WASI_TARGET, profile, 'consensus-lab.wasm'));
  writeFileSync(PROGRAM, profile === 'dist' ? rearrange(compiled) : compiled);
}

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { profile = 'dist' } }) {
  if (profile === 'page') return buildWasm({ profile }).then(() => buildPackage({ isQuick: true }));
  if (profile !== 'dist') throw new Stop(`Unknown profile "${profile}": expected page or dist.`);
  await buildRelease();
  heading('The package');
  const kilobytes = (/** @type {number} */ bytes) => `${(bytes / 1000).toFixed(1)} kB`.padStart(9);
  const files = filesUnder(PKG).filter((name) => /\.(js|wasm|css)$/.test(name));
  for (const file of files.sort()) {
    const { raw, gzip } = sizeOf(file);
    say(`${path.relative(ROOT, file).padEnd(36)} ${kilobytes(raw)} raw ${kilobytes(gzip)} gzip`);
  }
}
