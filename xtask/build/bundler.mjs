// The esbuild settings and plugins that the package's bundle and the page's bundle share.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, Stop } from '../shell.mjs';
import { GLUE, PKG, WWW, filesUnder } from './files.mjs';
import { inlineCss } from './inline-css.mjs';

/** Matches the relative paths to pkg/ in the files of www/. */
export const TO_PKG = /(?:\.\.\/)+pkg\//g;

const CORE_CLASS = /^class Core \{$[\s\S]*?^\}$/m;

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
    plugins: [moduleBesideIt({ glue: 'node-only', pkg: './' })],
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
 * @param {{glue: 'outside' | 'inside' | 'node-only', pkg: './' | '../'}} how  `glue`: whether the glue stays a shared
 *   external file, is inlined, or is inlined without the class `Core`, which is half of it; `pkg`: the path from the output to pkg/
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
      plugin.onResolve({ filter: /^\.\.?\/(?:wasm\/\w+|(?:checker|editor)\/core)\.js$/ }, ({ path: specifier }) =>
        glue === 'outside' ? { path: specifier, external: true } : { path: path.join(PKG, specifier) },
      );
      // In inlined glue the default URL of the module is wrong, and bundlers would try to follow it. It is not needed:
      // the page sends the module to the worker.
      plugin.onLoad({ filter: /[\\/]wasm[\\/](?:trace[\\/])?glue\.js$/ }, ({ path: file }) => {
        const code = readFileSync(file, 'utf8').replace(/new URL\('core_bg\.wasm', import\.meta\.url\)/, 'undefined');
        return { contents: glue === 'node-only' ? code.replace(CORE_CLASS, 'class Core {}') : code, loader: 'js' };
      });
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
