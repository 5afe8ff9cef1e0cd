// The esbuild settings and plugins that the package's bundle and the page's bundle share.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, Stop } from '../shell.mjs';
import { LIST, PKG, WWW, filesUnder } from './files.mjs';
import { inlineCss } from './inline-css.mjs';

/** Matches the relative paths to pkg/ in the files of www/. */
export const TO_PKG = /(?:\.\.\/)+pkg\//g;

/** The files whose change makes either bundle stale. */
export function bundleInputs() {
  const scripts = ['build', 'docs'].flatMap((folder) => filesUnder(path.join(ROOT, 'xtask', folder)));
  return [...filesUnder(WWW), ...scripts, LIST, path.join(ROOT, 'package-lock.json')];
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
    // esbuild has already printed the error locations.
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
 * Bundles a node's worker. It must have no static imports, or some bundlers would not copy it (see docs/element.md).
 * @param {string} folder
 */
export function bundleWorker(folder) {
  return bundle({
    entryPoints: [path.join(WWW, 'lab', 'engine', 'worker.js')],
    outfile: path.join(folder, 'worker.js'),
    plugins: [moduleBesideIt({ glue: 'inside', pkg: './' })],
  });
}

/**
 * Bundles what loads a plug-in. Pages and workers import it by its URL, so it too has no static imports.
 * @param {string} folder
 */
export function bundlePluginHost(folder) {
  return bundle({ entryPoints: [path.join(WWW, 'lab', 'engine', 'plugin-host.js')], outdir: folder });
}

/**
 * Rewrites the paths to the wasm modules: pkg/wasm/ in the source, ./wasm/ in the package, ../wasm/ in pkg/page.
 * @param {{glue: 'outside' | 'inside', pkg: './' | '../'}} how  `glue`: whether the glue stays a shared external file
 *   or is inlined; `pkg`: the path from the output to pkg/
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
      plugin.onResolve({ filter: /^\.\.?\/wasm\/[\w/]+\.js$/ }, ({ path: specifier }) =>
        glue === 'outside' ? { path: specifier, external: true } : { path: path.join(PKG, specifier) },
      );
    },
  };
}

/**
 * Imports the viewer from the package's viewer.js. Bundled again, it would split the lab's chunks.
 * @param {'./' | '../'} pkg  the path from the output to pkg/
 * @returns {import('esbuild').Plugin}
 */
export function viewerBesideIt(pkg) {
  return {
    name: 'viewer-beside-it',
    setup(plugin) {
      plugin.onResolve({ filter: /\/viewer\/index\.js$/ }, () => ({ path: `${pkg}viewer.js`, external: true }));
    },
  };
}
