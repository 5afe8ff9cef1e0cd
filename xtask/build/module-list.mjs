// Writes pkg/wasm/protocols.js, which tells the page what modules exist, and the glue that the protocols' modules share.
//
// Each module describes itself. cards.json records the descriptions, so that `npm start` can open the page before all
// modules are built. Like a lock file, it is rewritten by the build and committed.

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT, Stop } from '../shell.mjs';
import { GLUE, LIST, MODULES, withLf, writeIfChanged } from './files.mjs';
import { factoryOf } from './glue.mjs';
import { PLUGIN, builtPluginCards } from './plugins.mjs';

/** The module that reads traces of other tools. */
export const TRACE = 'trace';
const CARDS = path.join(ROOT, 'xtask', 'build', 'cards.json');

/** Initial requests for live clusters that would otherwise stay idle. @type {Record<string, string>} */
const FIRST_REQUESTS = { pocket: 'spacing 0ms\nat 500ms broadcast hello at {node}\n' };

/** @returns {Record<string, Awaited<ReturnType<typeof cardOf>>>} */
export function recordedCards() {
  return existsSync(CARDS) ? JSON.parse(readFileSync(CARDS, 'utf8')) : {};
}

/**
 * @param {import('./cargo.mjs').Workspace} workspace
 * @param {Map<string, string>} built - wasm-bindgen's glue of each module that is up to date; the others need a
 *   recorded card
 */
export async function writeModuleList({ version, modules }, built) {
  const [[first, glue] = ['', '']] = built;
  if ([...built.values()].some((other) => other !== glue)) {
    throw new Stop('The protocols’ modules must share one glue, but differ: does one import what another does not?');
  }
  // Written first, because `cardOf` loads the modules through this file.
  writeIfChanged(GLUE, factoryOf(glue));
  writeIfChanged(GLUE.replace(/js$/, 'd.ts'), "export function createGlue(): typeof import('./core.js');\n");
  writeIfChanged(path.join(MODULES, 'core.d.ts'), readFileSync(path.join(MODULES, first, 'core.d.ts'), 'utf8'));
  const ofTraces = path.join(MODULES, TRACE, 'glue.js');
  if (existsSync(ofTraces) && readFileSync(ofTraces, 'utf8') === factoryOf(glue)) {
    writeIfChanged(ofTraces, "export * from '../glue.js';\n");
  }

  const recorded = recordedCards();
  const cards = [];
  for (const key of modules) cards.push({ key, about: built.has(key) ? await cardOf(key) : recorded[key] });
  const plugins = { key: PLUGIN, about: builtPluginCards() ?? recorded[PLUGIN] ?? [] };
  const lines = [...cards, plugins].map(({ key, about }) => `  "${key}": ${JSON.stringify(about)}`);
  writeIfChanged(CARDS, `{\n${lines.join(',\n')}\n}\n`);

  // Bundlers only follow literal URLs.
  const address = (/** @type {string} */ key) => `new URL('./${key}/core_bg.wasm', import.meta.url)`;
  const entries = cards.map(({ key, about }) => {
    return `  { ${JSON.stringify({ key, ...about }).slice(1, -1)}, glue, module: ${address(key)} },`;
  });
  writeIfChanged(
    LIST,
    `// Written by the build: the protocols, and the module of each.
const glue = () => import('./glue.js').then(({ createGlue }) => createGlue());
export const version = ${JSON.stringify(version)};
export const protocols = [
${entries.join('\n')}
];
export const plugins = ${JSON.stringify(plugins.about)};
export const traces = {
  key: '${TRACE}',
  glue: () => import('./${TRACE}/glue.js').then(({ createGlue }) => createGlue()),
  module: ${address(TRACE)},
};
`,
  );
  writeIfChanged(LIST.replace(/js$/, 'd.ts'), TYPES);
}

/** @param {string} module - its key */
async function cardOf(module) {
  const glue = await import(pathToFileURL(path.join(MODULES, module, 'core.js')).href);
  glue.initSync({ module: readFileSync(path.join(MODULES, module, 'core_bg.wasm')) });
  try {
    const core = new glue.Core('', '1', false);
    const { protocol, transport, script } = core.setup();
    const settings = withLf(script).match(/^(?:network|params) .*\n/gm) ?? [];
    const live = settings.join('').replace(/ +/g, ' ') + (FIRST_REQUESTS[protocol.key] ?? '');
    const card = { key: protocol.key, title: protocol.title, summary: protocol.summary, live };
    return { transport, card };
  } catch (thrown) {
    const { message, line } = /** @type {{message: string, line: number}} */ (thrown);
    throw new Stop(`The default script of ${module} has an error in line ${line}: ${message}`);
  }
}

/** The type declarations of the list. */
const TYPES = `export const version: string;
/** Each protocol over each of its transports. The first is the default. */
export const protocols: {
  /** The module's key, as passed to its NodeHost. */
  key: string;
  transport: string;
  card: { key: string; title: string; summary: string; live: string };
  glue: () => Promise<typeof import('./core.js')>;
  module: URL;
}[];
/** The protocols that are shipped as plug-ins. They have no module of their own. */
export const plugins: { key: string; title: string; summary: string; live: string; transports: string[] }[];
/** The module that reads traces recorded by other tools. */
export const traces: { key: string; glue: () => Promise<typeof import('./core.js')>; module: URL };
`;
