// Builds the lab as a single file with the element, the workers, a core for all protocols and traces, and all scenarios. That file works from
// file: URLs, from any origin, and with bundlers that do not copy assets.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { announced } from '../shell.mjs';
import { TO_PKG, bundle, moduleBesideIt } from './bundler.mjs';
import { PKG, WWW, isUpToDate } from './files.mjs';
import { moduleOf } from './modules.mjs';

const SINGLE = path.join(PKG, 'consensus-lab.js');

/** It needs the element's bundle, whose inputs it shares, and the core for all protocols. */
export async function buildSingleFile() {
  if (isUpToDate([SINGLE], [path.join(PKG, 'element.js'), moduleOf('single')])) return;
  await announced('Bundling the single file', () =>
    bundle({
      format: 'iife',
      entryPoints: [path.join(WWW, 'lab', 'element.js')],
      outfile: SINGLE,
      plugins: [filesInside(), moduleBesideIt({ glue: 'inside', pkg: './' })],
    }),
  );
  // A local page may declare no encoding, and esbuild does not escape non-ASCII characters in regular expressions.
  const escaped = (/** @type {string} */ sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const ascii = readFileSync(SINGLE, 'utf8').replace(/[\x80-\uffff]/g, escaped);
  // This is how esbuild writes an inlined `import()`. Parcel would replace it with the preceding `import(variable)`.
  writeFileSync(SINGLE, ascii.replaceAll('Promise.resolve().then(', 'Promise.resolve(0).then('));
}

/** A file with gzip, in Base64. @param {string} file */
const packed = (file) => gzipSync(readFileSync(file), { level: 9 }).toString('base64');

/**
 * Replaces the modules that hold the URLs of the lab's assets with versions that embed the assets.
 * @returns {import('esbuild').Plugin}
 */
function filesInside() {
  const read = (/** @type {string[]} */ ...name) => readFileSync(path.join(PKG, ...name));
  return {
    name: 'files-inside',
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]engine[\\/]files\.js$/ }, () => {
        /** @type {[name: string, file: string][]} */
        const sources = [
          ['core.wasm', moduleOf('single')],
          ['list.json', path.join(PKG, 'scenarios.json')],
          ['rule-results.json', path.join(PKG, 'rule-results.json')],
          ['lessons.json', path.join(PKG, 'lessons.json')],
        ];
        const files = sources.map(([name, file]) => [name, packed(file)]);
        const given = `const FILES = ${JSON.stringify(Object.fromEntries(files))};\n`;
        const worker = `const WORKER_CODE = ${JSON.stringify(read('worker.js').toString())};\n`;
        return { contents: given + worker + FETCHING, loader: 'js' };
      });
      // The files for plug-ins, real time and the checker would more than double its size, so it looks for them next to itself.
      const besideIt = (/** @type {string} */ code) => {
        const files = JSON.stringify(path.join(WWW, 'lab', 'engine', 'files.js'));
        const moved = code.replace(TO_PKG, './').replaceAll('import.meta.url', 'SCRIPT');
        return { contents: `import { SCRIPT } from ${files};\n${moved}` };
      };
      plugin.onLoad({ filter: /[\\/](?:engine|runtime)[\\/](?:plugin|step)-files\.js$/ }, ({ path: file }) =>
        besideIt(readFileSync(file, 'utf8')),
      );
      plugin.onLoad({ filter: /[\\/]wasm[\\/]protocols\.js$/ }, ({ path: file }) =>
        besideIt(
          readFileSync(file, 'utf8')
            .replace(/(?<=tools = .*)module: new URL\('\.(.*?\))/, "get module() { return new URL('./wasm$1; }")
            .replace(/glue: \w+, module: new URL\(.*?\)/g, "glue: raft, module: new URL('inside:core.wasm')"),
        ),
      );
    },
  };
}

/**
 * The replacement for www/lab/engine/files.js, which follows the embedded assets. The worker is a classic script, because
 * Chromium does not start module workers in pages loaded from file: URLs.
 */
const FETCHING = `
export const WORKER = URL.createObjectURL(new Blob([WORKER_CODE], { type: 'text/javascript' }));
export const SCRIPT = globalThis.document?.currentScript?.src || globalThis.location?.href;
export const WORKER_TYPE = 'classic';
export const SCENARIOS = new URL('inside:list.json');
export const LESSONS = new URL('inside:lessons.json');
export const RULE_RESULTS = new URL('inside:rule-results.json');
export async function prefetch() {}
export async function fetchFile(url, signal) {
  const [, name, type] = /^inside:(.+\\.(\\w+))$/.exec(String(url)) ?? [];
  if (name === undefined) return fetch(url, { signal });
  const bytes = Uint8Array.from(atob(FILES[name]), (sign) => sign.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream, { headers: { 'content-type': 'application/' + type } });
}
`;
