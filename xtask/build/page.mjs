// Bundles the lab page into pkg/page. It needs the modules.

import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ensureNodeModules } from '../setup.mjs';
import { ROOT, announced } from '../shell.mjs';
import {
  TO_PKG,
  bundle,
  bundleInputs,
  bundlePluginHost,
  bundleWorker,
  moduleBesideIt,
  viewerBesideIt,
} from './bundler.mjs';
import { courseHtml } from './course.mjs';
import { PKG, WWW, isUpToDate, readText } from './files.mjs';
import { buildFonts } from './fonts.mjs';
import { gathered } from './gathered.mjs';
import { HOMES } from './homes.mjs';
import { moduleOf } from './modules.mjs';
import { withPrerenderedHome } from './prerender.mjs';
import { LIST as SCENARIOS } from './scenarios.mjs';

const PAGE = path.join(PKG, 'page');
const CONTENTS_INPUTS = ['pkg/lessons.json', 'docs/SUMMARY.md'].map((name) => path.join(ROOT, name));
const PAGE_ENTRIES = ['page/lab-page.js', 'early.js'];

/**
 * The bare specifiers that the unbundled page imports, each with the npm packages that it re-exports. The import map in
 * www/index.html resolves them.
 * @type {Record<string, string[]>}
 */
const LIBRARIES = {
  codemirror: [
    ...['autocomplete', 'commands', 'language', 'state', 'view'].map((name) => `@codemirror/${name}`),
    '@lezer/highlight',
    '@lezer/javascript',
  ],
};
const LIB = path.join(PKG, 'lib');

/**
 * The page's chunks: `run` is needed by every run, and the others are loaded on demand. The last five of `run` are
 * there only so that every group imports them, which puts them into a chunk that exists anyway.
 * @type {Record<string, string[]>}
 */
const CHUNKS = {
  run: [
    'lab/engine/lab.js',
    'lab/element/shell/open-run.js',
    'lab/element/stage.js',
    'lab/element/panes.js',
    'lab/element/views/detail-panes.js',
    'lab/element/tools/tools.js',
    'lab/run/saved/link.js',
    'lab/run/reopen.js',
    'lab/run/saved/capture-link.js',
    'lab/run/saved/capture.js',
    'lab/run/saved/record.js',
    'lab/view/send-command.js',
    'lab/text/goals.js',
    'page/runs/core-query.js',
    'page/storage/drafts.js',
    'runtime/indexed-db.js',
  ],
  extras: [
    'lab/element/extras.js',
    'page/checker/checker.js',
    'page/checker/checker-form.js',
    'page/checker/knowledge.js',
    'page/plugin/search.js',
    'page/lessons/present.js',
    'page/editor/progress.js',
    'page/share/share.js',
  ],
  diagrams: ['lab/element/table/diagrams.js'],
  'rule-set': ['lab/run/rule-set.js'],
  editor: ['lab/engine/editor.js'],
  'plugin-editor': ['page/plugin/plugin-editor.js'],
  source: ['lab/element/failure/source.js'],
  steps: ['lab/element/failure/failure-steps.js'],
  'real-time': ['lab/element/playback/real-time.js', 'lab/run/play/real-time.js'],
};
const BASES = {
  extras: 'run',
  diagrams: 'run',
  'rule-set': 'run',
  editor: 'run',
  'plugin-editor': 'run',
  source: 'run',
  steps: 'run',
  'real-time': 'run',
};

export async function buildPage() {
  const libraries = Object.keys(LIBRARIES).map((name) => path.join(LIB, `${name}.js`));
  const inputs = [...bundleInputs(), SCENARIOS, HOMES, ...CONTENTS_INPUTS, moduleOf('raft')];
  if (isUpToDate([path.join(PAGE, 'index.html'), ...libraries], inputs)) return;
  await ensureNodeModules();
  await buildFonts();
  await announced('Bundling the page', async () => {
    for (const [name, packages] of Object.entries(LIBRARIES)) {
      const contents = packages.map((one) => `export * from '${one}';`).join('\n');
      await bundle({ stdin: { contents, resolveDir: ROOT }, outfile: path.join(LIB, `${name}.js`) });
    }
    await bundlePage();
  });
}

/**
 * The chunks that the bundled page always needs, including their shared dependencies.
 * @param {import('esbuild').Metafile} metafile
 */
function wantedAtOnce({ outputs }) {
  const first = PAGE_ENTRIES.map((name) => path.basename(name));
  const isFirst = (/** @type {string} */ file) => first.includes(file) || file.startsWith('run-');
  const wanted = new Set(Object.keys(outputs).filter((file) => isFirst(path.basename(file))));
  // The loop also visits files that it adds, so this computes the transitive closure.
  for (const file of wanted) {
    for (const { path: other, kind, external } of outputs[file]?.imports ?? [])
      if (kind === 'import-statement' && !external) wanted.add(other);
  }
  return [...wanted].map((file) => path.basename(file));
}

/**
 * The page's sixty modules take twice as long to load unbundled.
 */
async function bundlePage() {
  rmSync(PAGE, { recursive: true, force: true });
  const metafile = await bundle({
    entryPoints: PAGE_ENTRIES.map((name) => path.join(WWW, name)),
    outdir: PAGE,
    entryNames: '[name]',
    splitting: true,
    chunkNames: '[name]-[hash]',
    plugins: [viewerBesideIt('../'), gathered(CHUNKS, BASES), moduleBesideIt({ glue: 'outside', pkg: '../' })],
  });
  // Preload everything that startup needs, but nothing that is loaded on demand.
  const preloads = ['../wasm/protocols.js', ...wantedAtOnce(metafile).sort()];
  await bundle({
    entryPoints: [path.join(WWW, 'lab', 'engine', 'checker-worker.js')],
    outfile: path.join(PAGE, 'checker-worker.js'),
    plugins: [moduleBesideIt({ glue: 'outside', pkg: '../' })],
  });
  const html = readText(path.join(WWW, 'index.html'));
  const links = preloads.map((file) => `  <link rel="modulepreload" href="${file}">\n`).join('');
  for (const name of ['page.css', 'course.css'])
    writeFileSync(
      path.join(PAGE, name),
      readText(path.join(WWW, 'page', name))
        .replace(/@import url\("(.+)"\);/g, (_, file) => readText(path.join(WWW, 'page', file)))
        .replace(TO_PKG, '../'),
    );
  await bundle({ entryPoints: [path.join(WWW, 'page', 'course.js')], outdir: PAGE });
  await bundle({
    format: 'iife',
    entryPoints: [path.join(WWW, 'viewer', 'slides', 'exported.js')],
    outfile: path.join(PAGE, 'slides.js'),
    plugins: [moduleBesideIt({ glue: 'inside', pkg: '../' })],
  });
  writeFileSync(path.join(PAGE, 'course.html'), courseHtml());
  // The licences must be distributed with the code.
  copyFileSync(
    path.join(ROOT, 'node_modules', '@codemirror', 'view', 'LICENSE'),
    path.join(PAGE, 'LICENCE-codemirror'),
  );
  copyFileSync(path.join(ROOT, 'node_modules', '@lezer', 'javascript', 'LICENSE'), path.join(PAGE, 'LICENCE-lezer'));
  await bundleWorker(PAGE);
  await bundlePluginHost(PAGE);
  // Written last, because its timestamp marks the page as up to date.
  const flat = html
    .replace(/ *<script type="importmap">.*\n/, '')
    .replace(TO_PKG, '../')
    .replace(/(href|src)="page\//g, '$1="');
  const linked = flat.replace(/( *<link rel="modulepreload".*\n)+/, () => links);
  writeFileSync(path.join(PAGE, 'index.html'), await withPrerenderedHome(linked));
}
