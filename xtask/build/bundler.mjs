// What the bundles of the package and of the page have in common.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, Stop } from '../shell.mjs';
import { GLUE, PKG, WWW, filesUnder } from './files.mjs';
import { inlineCss } from './inline-css.mjs';

/** Where pkg/ is, as the modules of www/ and its files for browsers say it. */
export const TO_PKG = /(?:\.\.\/)+pkg\//g;

/** The files whose change makes either bundle stale. */
export function bundleInputs() {
  const scripts = ['build', 'docs'].flatMap((folder) => filesUnder(path.join(ROOT, 'xtask', folder)));
  return [...filesUnder(WWW), ...scripts, GLUE, path.join(ROOT, 'package-lock.json')];
}

/**
 * Runs esbuild with the project's settings.
 * @param {import('esbuild').BuildOptions} options
 * @returns {Promise<import('esbuild').Metafile>}
 */
export async function bundle(options) {
  const { build } = await import('esbuild');
  try {
    const { metafile } = await build({
      absWorkingDir: ROOT,
      bundle: true,
      format: 'esm',
      target: 'es2022',
      minify: true,
      legalComments: 'none',
      logLevel: 'warning',
      ...options,
      metafile: true,
    });
    for (const file of Object.keys(metafile.outputs)) markRuntimeImports(path.join(ROOT, file));
    return metafile;
  } catch (error) {
    // esbuild has printed the places already.
    throw new Stop(`Bundling www/ failed: ${error instanceof Error ? error.message : error}`);
  }
}

/**
 * Tells the bundlers of other projects to leave `import(variable)`, which loads a custom core, to the browser. esbuild
 * removes such comments when it minifies.
 * @param {string} file
 */
function markRuntimeImports(file) {
  const code = readFileSync(file, 'utf8');
  const marked = code.replace(/(?<![\w$.@])import\((?=[\w$])/g, 'import(/* webpackIgnore: true */ /* @vite-ignore */');
  if (marked !== code) writeFileSync(file, marked);
}

/**
 * A node's worker has no static imports: only then does every bundler carry it along (see pkg/README.md).
 * @param {string} folder
 */
export function bundleWorker(folder) {
  return bundle({
    entryPoints: [path.join(WWW, 'engine', 'worker.js')],
    outfile: path.join(folder, 'worker.js'),
    plugins: [moduleBesideIt({ glue: 'inside', pkg: './' })],
  });
}

/**
 * In the repository the page finds the module in pkg/wasm/, in the package at ./wasm/, in the bundled page at ../wasm/.
 * @param {{glue: 'outside' | 'inside', pkg: './' | '../'}} how  whether the glue stays a file of its own, shared by
 *   all, or becomes part; and where what comes out finds pkg/
 * @returns {import('esbuild').Plugin}
 */
export function moduleBesideIt({ glue, pkg }) {
  return {
    name: 'module-beside-it',
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]www[\\/].*\.js$/ }, ({ path: file }) => ({
        contents: inlineCss(readFileSync(file, 'utf8'), file).replace(TO_PKG, pkg),
        loader: 'js',
      }));
      plugin.onResolve({ filter: /^\.\.?\/(?:wasm|checker|editor)\/\w+\.js$/ }, ({ path: specifier }) =>
        glue === 'outside' ? { path: specifier, external: true } : { path: path.join(PKG, specifier) },
      );
      // Inside, the glue's own guess of where the module lies is wrong, and bundlers would follow it. The page sends
      // the worker its module.
      plugin.onLoad({ filter: /[\\/]wasm[\\/](?:trace[\\/])?glue\.js$/ }, ({ path: file }) => ({
        contents: readFileSync(file, 'utf8').replace(/new URL\('core_bg\.wasm', import\.meta\.url\)/, 'undefined'),
        loader: 'js',
      }));
    },
  };
}
