// Bundles `consensus-lab/step`, `/runtime`, `/group` and their workers into pkg/runtime, beside Raft's step module,
// and copies the examples that use them.

import { appendFileSync, copyFileSync, cpSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { ensureNodeModules } from '../setup.mjs';
import { ROOT } from '../shell.mjs';
import { bundle, bundleInputs } from './bundler.mjs';
import { PKG, RUNTIME, WWW, filesUnder, isUpToDate } from './files.mjs';

/** Each bundle's name and source. */
const ENTRIES = Object.entries({
  step: 'step.js',
  index: 'index.js',
  group: 'group/index.js',
  'node-worker': 'node-worker.js',
  'pulse-worker': 'group/pulse-worker.js',
});
const EXAMPLES = ['tabs', 'tcp'];
/**
 * Vite turns a smaller file into a data URL, which a content security policy may forbid for a worker. Its own remedy,
 * `?no-inline` in the URL, fails in Rollup.
 */
const WORKER_BYTES_MIN = 4096;

/** It needs the modules. */
export async function buildRuntime() {
  const examples = EXAMPLES.map((name) => path.join(ROOT, 'examples', name));
  const outputs = ENTRIES.map(([name]) => path.join(RUNTIME, `${name}.js`));
  if (isUpToDate(outputs, [...bundleInputs(), ...examples.flatMap(filesUnder)])) return;
  await ensureNodeModules();
  rmSync(path.join(PKG, 'examples'), { recursive: true, force: true });
  for (const folder of examples) cpSync(folder, path.join(PKG, 'examples', path.basename(folder)), { recursive: true });
  const entryPoints = ENTRIES.map(([out, source]) => ({ out, in: path.join(WWW, 'runtime', source) }));
  // publint overlooks a minified `}export{`, and would take the modules for CommonJS.
  const footer = { js: 'export {};' };
  const { version } = JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8'));
  const define = { 'globalThis.CONSENSUS_LAB_VERSION': JSON.stringify(version) };
  await bundle({ entryPoints, outdir: RUNTIME, footer, define, plugins: [urlsInPackage()] });
  // The licence must be distributed with the code.
  copyFileSync(
    path.join(ROOT, 'node_modules', '@noble', 'hashes', 'LICENSE'),
    path.join(RUNTIME, 'LICENCE-noble-hashes'),
  );
  appendFileSync(
    path.join(RUNTIME, 'pulse-worker.js'),
    '// Padded, so that no bundler inlines it.'.padEnd(WORKER_BYTES_MIN),
  );
}

/** Rewrites the URLs of the package's files for a bundle in pkg/runtime. @returns {import('esbuild').Plugin} */
function urlsInPackage() {
  return {
    name: 'urls-in-package',
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]www[\\/]runtime[\\/]/ }, ({ path: file }) => ({
        contents: readFileSync(file, 'utf8')
          .replaceAll(/new URL\('(?:\.\.\/)+pkg\/runtime\//g, "new URL('./")
          .replaceAll("new URL('../../pkg/", "new URL('../"),
      }));
    },
  };
}
