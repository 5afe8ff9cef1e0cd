// Generates the element's tables of URLs for the package's cores and stories. Each URL is written out as a literal,
// because users' bundlers only follow literal URLs.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { PKG, WWW } from './files.mjs';
import { LIST } from './scenarios.mjs';
import { storyFileOf } from './story-files.mjs';
import { ROOT, Stop } from '../shell.mjs';
import { whatRuns } from '../../www/lab/engine/script-text.js';

const PLUGIN_FILES = path.join(WWW, 'lab', 'engine', 'plugin-files.js');
/** The entry point for every protocol that has no core of its own. */
const PLUGINS = 'plugins';
/** The keys of the files that every entry point has. */
const SHARED = ['lab', 'trace', 'worker-step'];

/** @param {string[][]} entries - pairs of a key and the source code of its value */
const objectOf = (entries) => `{${entries.map(([name, code]) => `${JSON.stringify(name)}: ${code}`).join(',\n')}}`;

/** @param {string} file - within the package */
const addressOf = (file) => `new URL('./${file}', import.meta.url)`;

/**
 * Fills the tables of www/lab/engine/addresses.js and www/lab/engine/bundled.js. Only the entry file then has the URLs.
 * @param {import('./module-list.mjs').List} list
 * @returns {import('esbuild').Plugin}
 */
export function withAddresses({ protocols, traces, tools }) {
  const modules = protocols.map(({ key }) => key);
  const inPackage = (/** @type {URL} */ url) => path.relative(PKG, fileURLToPath(url)).replaceAll(path.sep, '/');
  /** @type {{id: string, protocol: string, text: string}[]} */
  const all = JSON.parse(readFileSync(LIST, 'utf8'));
  const stories = all.filter(({ id }) => existsSync(storyFileOf(id)));
  const pluginFiles = [...readFileSync(PLUGIN_FILES, 'utf8').matchAll(/(\w+): new URL\('(?:\.\/|.*\/pkg\/)(.+?)'/g)];
  const cores = objectOf([
    ...[...protocols, traces, tools].map(({ key, module }) => [key, addressOf(inPackage(module))]),
    ['raft-step', addressOf('runtime/raft/core_bg.wasm')],
    ['worker-step', addressOf('runtime/node-worker.js')],
    ...pluginFiles.map(([, name, file = '']) => [`${PLUGINS}-${name}`, addressOf(file)]),
  ]);
  const overSockets = all.filter(({ protocol, text }) => modules.includes(`${protocol}-${whatRuns(text).transport}`));
  const folders = [...new Set(stories.map(({ protocol }) => protocol))];
  return {
    name: 'with-addresses',
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]engine[\\/]addresses\.js$/ }, () => ({
        contents: `import { FOLDERS, MODULES } from './bundled.js';
Object.assign(FOLDERS, ${objectOf(folders.map((name) => [name, `() => import('folder:${name}')`]))});
export const CORES = Object.assign(MODULES, ${cores});
export const OVER_SOCKETS = ${JSON.stringify(overSockets.map(({ id }) => id))};`,
      }));
      plugin.onLoad({ filter: /[\\/]engine[\\/]plugin-files\.js$/ }, () => ({
        contents: `import { addressOf } from './bundled-address.js';
export const pluginFiles = () => (${objectOf(pluginFiles.map(([, name = '']) => [name, `addressOf('${PLUGINS}-${name}').href`]))});`,
      }));
      plugin.onLoad({ filter: /[\\/]runtime[\\/]step-files\.js$/ }, () => ({
        contents: `import { addressOf } from '../lab/engine/bundled-address.js';
export const stepFile = (key) => addressOf(key === 'raft' || key === 'worker' ? key + '-step' : 'lab');`,
      }));
      plugin.onResolve({ filter: /^folder:/ }, ({ path: name }) => ({ path: name.split(':')[1], namespace: 'folder' }));
      plugin.onLoad({ filter: /./, namespace: 'folder' }, ({ path: folder }) => {
        const ids = stories.filter(({ protocol }) => protocol === folder).map(({ id }) => id);
        const entries = ids.map((id) => [path.posix.basename(id), addressOf(`stories/${id}.json`)]);
        return { contents: `export default ${objectOf(entries)};` };
      });
    },
  };
}

/**
 * Writes the entry points `consensus-lab/only/PROTOCOL`: the element without the URLs of the other protocols' cores and
 * stories, so that a bundler does not copy those.
 * @param {string[]} modules - the keys of the protocols' cores
 */
export function writeSingleProtocolEntries(modules) {
  const code = readFileSync(path.join(PKG, 'element.js'), 'utf8');
  const protocols = modules.filter((key) => !key.includes('-'));
  const entry = /(?<=[{,])"?([\w-]+)"?:(?:new URL\("[^"]+",import\.meta\.url\)|\(\)=>import\("\.\/\1-[^"]+"\)),?/g;
  for (const kept of [...protocols, PLUGINS]) {
    const only = code.replace(entry, (whole, key) => {
      const owner = protocols.find((one) => one === key.split('-')[0]) ?? PLUGINS;
      return owner === kept || SHARED.includes(key) ? whole : '';
    });
    if (protocols.some((other) => other !== kept && new RegExp(`"\\./(wasm/|runtime/)?${other}`).test(only))) {
      throw new Stop(`The entry point for ${kept} still refers to another protocol: see xtask/build/addresses.mjs.`);
    }
    writeFileSync(path.join(PKG, `only-${kept}.js`), only);
  }
}

/**
 * Rewrites each dynamic import in a bundled file to request its dependencies in parallel, which saves a round trip.
 * @param {import('esbuild').Metafile} metafile
 * @param {string} file - within the repository
 */
export function importAtOnce({ outputs }, file) {
  const importsOf = (/** @type {string} */ name, wanted = 'import-statement') =>
    (outputs[name]?.imports ?? []).filter(({ kind, external }) => kind === wanted && !external).map((one) => one.path);
  const callOf = (/** @type {string} */ name) => `import("./${path.posix.basename(name)}")`;
  let code = readFileSync(path.join(ROOT, file), 'utf8');
  for (const lazy of new Set(importsOf(file, 'dynamic-import'))) {
    const others = importsOf(lazy).filter((name) => !importsOf(file).includes(name));
    if (others.length === 0) continue;
    code = code.replaceAll(callOf(lazy), `Promise.all([${[lazy, ...others].map(callOf)}]).then(e=>e[0])`);
  }
  writeFileSync(path.join(ROOT, file), code);
}
