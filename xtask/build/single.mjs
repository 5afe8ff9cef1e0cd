// The lab in one file: element, workers, the cores of all protocols and all scenarios. It runs from a disk, from any
// address, and in bundlers that take no other files along.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

/**
 * The modules that say where the lab's files lie are replaced by such that have them inside.
 * @param {{pkg: string, modules: string[]}} from - the package's folder, and the keys of the cores
 * @returns {import('esbuild').Plugin}
 */
export function filesInside({ pkg, modules }) {
  const read = (/** @type {string[]} */ ...name) => readFileSync(path.join(pkg, ...name));
  return {
    name: 'files-inside',
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]engine[\\/]files\.js$/ }, () => {
        const cores = modules.map((key) => [`${key}.wasm`, read('wasm', key, 'core_bg.wasm')]);
        const files = [
          ...cores,
          ['list.json', read('scenarios.json')],
          ...['harms.json', 'tours.json'].map((name) => [name, read(name)]),
        ].map(([name, bytes]) => [name, gzipSync(/** @type {Buffer} */ (bytes), { level: 9 }).toString('base64')]);
        const given = `const FILES = ${JSON.stringify(Object.fromEntries(files))};\n`;
        const worker = `const WORKER_CODE = ${JSON.stringify(read('worker.js').toString())};\n`;
        return { contents: given + worker + FETCHING, loader: 'js' };
      });
      plugin.onLoad({ filter: /[\\/]wasm[\\/]protocols\.js$/ }, ({ path: file }) => ({
        contents: readFileSync(file, 'utf8').replace(
          /new URL\('\.\/([\w-]+)\/core_bg\.wasm', import\.meta\.url\)/g,
          "new URL('inside:$1.wasm')",
        ),
        loader: 'js',
      }));
    },
  };
}

/**
 * What takes the place of www/engine/files.js, behind the files themselves. Chromium starts no module as a worker in a
 * page from a disk.
 */
const FETCHING = `
export const WORKER = URL.createObjectURL(new Blob([WORKER_CODE], { type: 'text/javascript' }));
export const WORKER_TYPE = 'classic';
export const SCENARIOS = new URL('inside:list.json');
export const TOURS = new URL('inside:tours.json');
export const HARMS = new URL('inside:harms.json');
export async function fetchAhead() {}
export async function fetchFile(url, options) {
  const [, name, type] = /^inside:(.+\\.(\\w+))$/.exec(String(url)) ?? [];
  if (name === undefined) return fetch(url, options);
  const bytes = Uint8Array.from(atob(FILES[name]), (sign) => sign.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream, { headers: { 'content-type': 'application/' + type } });
}
`;
