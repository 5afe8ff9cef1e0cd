// Bundles the element into the npm package, with its types and the stories' cards. It needs the modules.

import { copyFileSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ensureNodeModules } from '../setup.mjs';
import { ROOT, announced } from '../shell.mjs';
import { importAtOnce, withAddresses, writeSingleProtocolEntries } from './addresses.mjs';
import { bundle, bundleInputs, bundlePluginHost, bundleWorker, moduleBesideIt, viewerBesideIt } from './bundler.mjs';
import { writeTypes } from './extras.mjs';
import { LIST, MODULES, PKG, WWW, isUpToDate, readText } from './files.mjs';
import { gathered } from './gathered.mjs';
import { listedModules } from './module-list.mjs';
import { WASM_PACK_NAME } from './manifest.mjs';
import { buildRuntime } from './runtime.mjs';
import { LIST as SCENARIOS } from './scenarios.mjs';
import { STORIES, buildStoryFiles } from './story-files.mjs';

/** Written last. */
const CHANGELOG = path.join(PKG, 'CHANGELOG.md');

/** What the element loads on demand: `open` opens the run, and `stage` is the live lab. */
const CHUNKS = {
  open: ['lab/element/shell/open-run.js', 'lab/engine/lab.js'],
  stage: ['lab/element/stage.js'],
  links: ['lab/run/saved/link.js', 'lab/run/reopen.js', 'lab/run/saved/capture-link.js'],
  panes: ['lab/element/panes.js'],
  details: ['lab/element/views/detail-panes.js'],
  steps: ['lab/element/failure/failure-steps.js'],
  tools: ['lab/element/tools/tools.js'],
  diagrams: ['lab/element/table/diagrams.js'],
  extras: ['lab/element/extras.js', 'lab/run/saved/capture.js', 'lab/run/saved/record.js'],
  'real-time': ['lab/element/playback/real-time.js', 'lab/run/play/real-time.js'],
};
const BASES = {
  stage: 'open',
  links: 'stage',
  panes: 'stage',
  steps: 'panes',
  details: 'panes',
  tools: 'details',
  diagrams: 'stage',
  extras: 'stage',
  'real-time': 'stage',
};

export async function buildElement() {
  await buildRuntime();
  await buildStoryFiles();
  const others = ['CHANGELOG.md', 'pkg/rule-results.json', 'pkg/lessons.json'].map((name) => path.join(ROOT, name));
  const outputs = [path.join(PKG, 'element.js'), path.join(PKG, 'worker.js'), CHANGELOG];
  if (isUpToDate(outputs, [...bundleInputs(), STORIES, SCENARIOS, ...others])) return;
  await ensureNodeModules();
  await announced('Bundling the package', bundleElement);
}

async function bundleElement() {
  const listed = await listedModules();
  for (const file of readdirSync(PKG)) {
    if (file.endsWith('.js') && !file.startsWith(WASM_PACK_NAME)) rmSync(path.join(PKG, file));
  }
  // The element's shell stays small: what it imports lazily becomes separate files.
  const metafile = await bundle({
    entryPoints: [path.join(WWW, 'lab', 'element.js')],
    outdir: PKG,
    splitting: true,
    chunkNames: '[name]-[hash]',
    plugins: [
      viewerBesideIt('./'),
      gathered(CHUNKS, BASES),
      listInside(),
      withAddresses(listed),
      moduleBesideIt({ glue: 'inside', pkg: './' }),
    ],
  });
  importAtOnce(metafile, 'pkg/element.js');
  writeSingleProtocolEntries(listed.protocols.map(({ key }) => key));
  writeFigureScripts(metafile);
  await bundleViewer();
  await bundleWorker(PKG);
  await bundlePluginHost(PKG);
  await writeTypes(PKG);
  for (const name of ['LICENSE-MIT', 'LICENSE-APACHE']) {
    writeFileSync(path.join(PKG, name), readText(path.join(ROOT, name)));
  }
  writeFileSync(CHANGELOG, readText(path.join(ROOT, 'CHANGELOG.md')));
}

/**
 * Lists the scripts that give a built figure its controls, so that a site can copy and preload just those.
 * @param {import('esbuild').Metafile} metafile
 */
function writeFigureScripts({ outputs }) {
  const files = new Set(Object.keys(outputs).filter((file) => /\/(element|finished-cards-\w+)\.js$/.test(file)));
  // The loop also visits what it adds.
  for (const file of files) {
    for (const { path: other, kind } of outputs[file]?.imports ?? []) if (kind === 'import-statement') files.add(other);
  }
  const names = [...files].map((file) => path.posix.basename(file));
  writeFileSync(path.join(PKG, 'figure-scripts.json'), `${JSON.stringify(names)}\n`);
}

/** `consensus-lab/viewer` is one file with its styles, which shares no chunk with the element. */
async function bundleViewer() {
  const { version } = JSON.parse(readText(path.join(ROOT, 'package.json')));
  await bundle({
    entryPoints: [path.join(WWW, 'viewer', 'index.js')],
    outfile: path.join(PKG, 'viewer.js'),
    define: { 'globalThis.CONSENSUS_LAB_VERSION': JSON.stringify(version) },
    // publint overlooks a minified `}export{`, and would take the module for CommonJS.
    footer: { js: 'export {};' },
    plugins: [moduleBesideIt({ glue: 'inside', pkg: './' })],
  });
  copyFileSync(path.join(WWW, 'viewer', 'api.d.ts'), path.join(PKG, 'viewer.d.ts'));
}

/**
 * Inlines the list of protocols into the element. As a separate file it would delay each core by a round trip. The
 * cores' URLs come from the entry file.
 * @returns {import('esbuild').Plugin}
 */
function listInside() {
  return {
    name: 'list-inside',
    setup(plugin) {
      plugin.onResolve({ filter: /\/wasm\/protocols\.js$/ }, () => ({ path: 'protocols', namespace: 'list' }));
      plugin.onLoad({ filter: /./, namespace: 'list' }, () => {
        const tables = JSON.stringify(path.join(WWW, 'lab', 'engine', 'bundled-address.js'));
        const list = readFileSync(LIST, 'utf8').replace(
          /module: new URL\(.*?\)/g,
          'get module() { return addressOf(this.key); }',
        );
        return { contents: `import { addressOf } from ${tables};\n${list}`, resolveDir: MODULES };
      });
    },
  };
}
