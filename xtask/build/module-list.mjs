// Writes pkg/wasm/protocols.js, which tells the page what protocols exist, and which module runs each.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { LIST, PKG, withLf } from './files.mjs';
import { openShipped } from './plugins.mjs';

/** Each module's files in the package, by the name of its target in src/modules. */
export const FILES = {
  lab: { module: 'wasm/lab/core_bg.wasm', glue: 'wasm/lab/glue.js' },
  raft: { module: 'wasm/raft/core_bg.wasm', glue: 'wasm/glue.js' },
  trace: { module: 'wasm/trace/core_bg.wasm', glue: 'wasm/trace/glue.js' },
  step: { module: 'runtime/raft/core_bg.wasm', glue: 'runtime/glue.js' },
  // The nodes' worker has only the glue of `lab` and of `raft`.
  single: { module: 'single/core_bg.wasm', glue: 'wasm/glue.js' },
};

/** Initial requests for live clusters that would otherwise stay idle. @type {Record<string, string>} */
const FIRST_REQUESTS = { pocket: 'spacing 0ms\nat 500ms broadcast hello at {node}\n' };

/** A new instance of a built module. @param {keyof typeof FILES} name */
export async function openModule(name) {
  const { createGlue } = await import(pathToFileURL(path.join(PKG, FILES[name].glue)).href);
  /** @type {typeof import('../../pkg/wasm/core.js')} */
  const glue = createGlue();
  glue.initSync({ module: readFileSync(path.join(PKG, FILES[name].module)) });
  return glue;
}

/** @typedef {typeof import('../../pkg/wasm/protocols.js')} List */

/** @returns {Promise<List>} */
export const listedModules = () => import(pathToFileURL(LIST).href);

/** The fields that load a module. Bundlers only follow literal URLs. @param {string} name */
const loading = (name) => `glue: ${name}, module: new URL('./${name}/core_bg.wasm', import.meta.url)`;

export async function writeModuleList() {
  const lab = await openModule('lab');
  const entries = lab.protocols().map(({ module, transport, key, title, summary, script }) => {
    const settings = withLf(script).match(/^(?:network|params) .*\n/gm) ?? [];
    const live = settings.join('').replace(/ +/g, ' ') + (FIRST_REQUESTS[key] ?? '');
    const fields = JSON.stringify({ key: module, transport, card: { key, title, summary, live } }).slice(1, -1);
    return `  { ${fields}, ${loading(module === 'raft' ? 'raft' : 'lab')} },`;
  });
  const plugins = [];
  for (const name of lab.shippedNames()) plugins.push((await openShipped(name)).card);
  writeFileSync(LIST.replace(/js$/, 'd.ts'), TYPES);
  writeFileSync(
    LIST,
    `// Written by the build: the protocols, and the module of each.
const lab = () => import('./lab/glue.js').then(({ createGlue }) => createGlue());
const raft = () => import('./glue.js').then(({ createGlue }) => createGlue());
const trace = () => import('./trace/glue.js').then(({ createGlue }) => createGlue());
export const version = ${JSON.stringify(lab.version())};
export const protocols = [
${entries.join('\n')}
];
export const plugins = ${JSON.stringify(plugins)};
export const traces = { key: 'trace', ${loading('trace')} };
export const tools = { key: 'lab', ${loading('lab')} };
`,
  );
}

/** The type declarations of the list. */
const TYPES = `type Module = { key: string; glue: () => Promise<typeof import('./core.js')>; module: URL };
export const version: string;
/** Each protocol over each of its transports. The first is the default. Its key is passed to its NodeHost. */
export const protocols: (Module & {
  transport: string;
  card: { key: string; title: string; summary: string; live: string };
})[];
/** The protocols that are shipped as plug-ins. */
export const plugins: { key: string; title: string; summary: string; live: string; transports: string[] }[];
/** The module that reads traces recorded by other tools. */
export const traces: Module;
/** The module with the checker and the editor. */
export const tools: Module;
`;
