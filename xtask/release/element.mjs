// A release's element.json: the names of the element, the package and the cores, from the tables that the package's
// documentation and types are written from, and from the built package.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { EVENTS, METHODS, PARTS, PROPERTIES, STYLES } from '../docs/element-api.mjs';
import { rows } from '../docs/element-docs.mjs';
import { ROOT } from '../shell.mjs';
import { coreNames, loadCore, scriptWords } from './cores.mjs';

/** A file of the repository that exists, or can be imported, only after a build. @param {string} file */
const built = (file) => import(pathToFileURL(path.join(ROOT, file)).href);

/** @param {string} file */
const packageJson = (file) => JSON.parse(readFileSync(path.join(ROOT, 'pkg', file), 'utf8'));

/** @param {string} file @returns {string[]} */
const idsIn = (file) => packageJson(file).map((/** @type {{id: string}} */ { id }) => id);

/** The names in the package that can be read without a browser. */
export async function packageNames() {
  const list = await built('pkg/wasm/protocols.js');
  /** @type {{key: string, transport: string}[]} */
  const modules = list.protocols;
  /** @type {Record<string, ReturnType<typeof scriptWords>>} */
  const words = {};
  for (const { key, transport } of modules) {
    if (transport === 'direct') words[key] = scriptWords(await loadCore(key), key);
  }
  return {
    packageExports: Object.keys(packageJson('package.json').exports),
    protocolsExports: Object.keys(list),
    coreKeys: modules.map(({ key }) => key),
    scriptWords: words,
    tours: packageJson('tours.json').flatMap((/** @type {{id: string, formerly?: string}} */ { id, formerly }) =>
      formerly ? [id, formerly] : [id],
    ),
    missions: idsIn('missions.json'),
    scenarios: idsIn('scenarios.json'),
  };
}

/** The members of `element.lab`. */
async function labKeys() {
  const { openLab } = await built('www/engine/lab.js');
  // The engine fetches its core, and Node's fetch does not read files.
  const { fetch } = globalThis;
  const headers = { 'content-type': 'application/wasm' };
  Object.assign(globalThis, { fetch: async (/** @type {URL} */ url) => new Response(readFileSync(url), { headers }) });
  try {
    const lab = await openLab('protocol raft\nnodes a', { engine: 'in-page', seed: '1' });
    lab.dispose();
    return Object.keys(lab).sort();
  } finally {
    globalThis.fetch = fetch;
  }
}

/** The whole of element.json. */
export async function elementNames() {
  const fields = (/** @type {string} */ type) => [...type.matchAll(/[{;] (\w+):/g)].map(([, name]) => name);
  return {
    version: packageJson('package.json').version,
    tag: 'consensus-lab',
    attributes: Object.fromEntries(rows.map(({ attribute, values }) => [attribute, values])),
    reflected: ['ready', 'paused', 'failed'],
    properties: Object.fromEntries([
      ...rows.map(({ property, values }) => [property, values]),
      ...PROPERTIES.map(({ name, type }) => [name, type]),
    ]),
    methods: METHODS.map(({ name }) => name),
    events: Object.fromEntries(EVENTS.map(({ name, detail }) => [name, fields(detail)])),
    slots: ['', 'guide'],
    cssProperties: STYLES.map(({ name }) => name),
    parts: PARTS,
    lab: await labKeys(),
    core: coreNames(await loadCore('raft')),
    ...(await packageNames()),
  };
}
