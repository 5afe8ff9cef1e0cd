// The build's entry point: compiles the wasm modules and bundles www/ into pkg/, skipping whatever is up to date.
// `npm start` and `npm test` share all of it but the package's slow links: the module `lab` with LTO, and the command line.

import path from 'node:path';
import { buildHandbook } from '../docs/handbook.mjs';
import { WASI_TARGET, ensureRust, ensureTarget } from '../setup.mjs';
import { say } from '../shell.mjs';
import { buildElement } from './element.mjs';
import { writeAdapters } from './extras.mjs';
import { PKG, writeIfChanged } from './files.mjs';
import { buildWasm } from './modules.mjs';
import { thirdPartyNotices } from './notices.mjs';
import { buildPage } from './page.mjs';
import { LAUNCHER, buildProgram } from './program.mjs';
import { buildSingleFile } from './single.mjs';

export { commandLine, targetFolder, toolProgram } from './cargo.mjs';
export { filesUnder, sizeOf } from './files.mjs';
export { buildWasm, moduleOf } from './modules.mjs';
export { buildProgram };

/** Bundles www/ into the element, the runtime and the page. It needs the modules. */
export async function buildBundles() {
  await buildElement();
  await buildSingleFile();
  await buildPage();
  writeAdapters(path.join(PKG, 'adapters'));
}

/** Builds everything that is packed. */
export async function buildPackage() {
  await ensureRust();
  // Before anything is compiled, so that a missing target fails early.
  await ensureTarget(WASI_TARGET);
  await buildWasm({ isForPackage: true });
  await Promise.all([buildProgram(), buildBundles()]);
  await buildHandbook(LAUNCHER);
  writeIfChanged(path.join(PKG, 'THIRD-PARTY-NOTICES.txt'), await thirdPartyNotices());
}

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values }) {
  if (values['page']) return buildWasm().then(buildBundles);
  await buildPackage();
  say('The package is in pkg/.');
}
