// Builds the lab as a single file with the element, the workers, a core for all protocols and traces, and all scenarios. That file works from
// file: URLs, from any origin, and with bundlers that do not copy assets.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { PKG } from './files.mjs';
import { ALL, moduleOf } from './modules.mjs';

/**
 * Replaces the modules that hold the URLs of the lab's assets with versions that embed the assets.
 * @returns {import('esbuild').Plugin}
 */
export function filesInside() {
  const read = (/** @type {string[]} */ ...name) => readFileSync(path.join(PKG, ...name));
  return {
    name: 'files-inside',
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]engine[\\/]files\.js$/ }, () => {
        const files = [
          [`${ALL}.wasm`, readFileSync(moduleOf(ALL))],
          ['list.json', read('scenarios.json')],
          ...['harms.json', 'tours.json'].map((name) => [name, read(name)]),
        ].map(([name, bytes]) => [name, gzipSync(/** @type {Buffer} */ (bytes), { level: 9 }).toString('base64')]);
        const given = `const FILES = ${JSON.stringify(Object.fromEntries(files))};\n`;
        const worker = `const WORKER_CODE = ${JSON.stringify(read('worker.js').toString())};\n`;
        return { contents: given + worker + FETCHING, loader: 'js' };
      });
      // The files for plug-ins, real time and the checker would double its size, so it looks for them next to itself.
      plugin.onLoad({ filter: /[\\/](?:engine|runtime)[\\/](?:plugin|checker|step)-files\.js$/ }, ({ path: file }) => {
        const code = readFileSync(file, 'utf8').replaceAll('../../pkg/', './').replaceAll('import.meta.url', 'SCRIPT');
        return { contents: `import { SCRIPT } from '../engine/files.js';\n${code}`, loader: 'js' };
      });
      plugin.onLoad({ filter: /[\\/]wasm[\\/]protocols\.js$/ }, ({ path: file }) => ({
        contents: readFileSync(file, 'utf8')
          .replace(/new URL\('\.\/[\w-]+\/core_bg\.wasm', import\.meta\.url\)/g, `new URL('inside:${ALL}.wasm')`)
          .replace('./trace/glue.js', './glue.js'),
        loader: 'js',
      }));
    },
  };
}

/**
 * The replacement for www/engine/files.js, which follows the embedded assets. The worker is a classic script, because
 * Chromium does not start module workers in pages loaded from file: URLs.
 */
const FETCHING = `
export const WORKER = URL.createObjectURL(new Blob([WORKER_CODE], { type: 'text/javascript' }));
export const SCRIPT = globalThis.document?.currentScript?.src || globalThis.location?.href;
export const WORKER_TYPE = 'classic';
export const SCENARIOS = new URL('inside:list.json');
export const TOURS = new URL('inside:tours.json');
export const RULE_RESULTS = new URL('inside:harms.json');
export async function prefetch() {}
export async function fetchFile(url, options) {
  const [, name, type] = /^inside:(.+\\.(\\w+))$/.exec(String(url)) ?? [];
  if (name === undefined) return fetch(url, options);
  const bytes = Uint8Array.from(atob(FILES[name]), (sign) => sign.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream, { headers: { 'content-type': 'application/' + type } });
}
`;
