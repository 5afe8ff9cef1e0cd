// Bundles the lab page into pkg/page. It needs only the opening module, so `npm start` can serve it early.

import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ensureNodeModules } from '../setup.mjs';
import { ROOT, Stop, announced } from '../shell.mjs';
import { TO_PKG, bundle, bundleInputs, bundleWorker, moduleBesideIt } from './bundler.mjs';
import { PKG, WWW, isUpToDate } from './files.mjs';
import { buildFonts } from './fonts.mjs';
import { OPENING, folderOf, moduleOf } from './modules.mjs';
import { openingHtml } from './opening.mjs';
import { LIST as SCENARIOS } from './scenarios.mjs';

const PAGE = path.join(PKG, 'page');
const PAGE_ENTRIES = ['page/lab-page.js', 'early.js'];

/**
 * What the page asks for by name where it is not bundled, and the packages in it: the import map of www/index.html
 * leads there.
 * @type {Record<string, string[]>}
 */
const LIBRARIES = {
  'idb-keyval': ['idb-keyval'],
  codemirror: ['autocomplete', 'commands', 'state', 'view'].map((name) => `@codemirror/${name}`),
};
const LIB = path.join(PKG, 'lib');

/**
 * What the page's modules import on the way, and what becomes one file of it. Otherwise each would be a file of its
 * own, and what any two of them share another.
 * esbuild makes a file of what is wanted by the same others. The last entries of each list are there only so that
 * every group imports them, which puts them into a chunk that exists anyway.
 * @type {Record<string, string[]>}  `run`: wanted by every run; `extras`: when somebody asks for one of them
 */
const GATHERED = {
  run: [
    'engine/lab.js',
    'element/open-run.js',
    'element/stage.js',
    'element/workbench.js',
    'view/guide.js',
    'text/missions.js',
    'page/core-query.js',
  ],
  extras: [
    'element/extras.js',
    'element/tour-card.js',
    'page/checker.js',
    'page/knowledge.js',
    'page/missions.js',
    'page/present.js',
    'page/progress.js',
    'page/share.js',
    'run/tour.js',
    'engine/script-head.js',
  ],
};

/** What a module gives away, by name. */
const EXPORT = /(?<=^export (?:async )?(?:function|const|class) )\w+/gm;

export async function buildPage() {
  const libraries = Object.keys(LIBRARIES).map((name) => path.join(LIB, `${name}.js`));
  const inputs = [...bundleInputs(), SCENARIOS, moduleOf(OPENING)];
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
 * The files of the bundled page that are wanted in any case: what they have in common with others is a file, too.
 * @param {import('esbuild').Metafile} metafile
 */
function wantedAtOnce({ outputs }) {
  const first = PAGE_ENTRIES.map((name) => path.basename(name));
  const isFirst = (/** @type {string} */ file) => first.includes(file) || file.startsWith('run-');
  const wanted = new Set(Object.keys(outputs).filter((file) => isFirst(path.basename(file))));
  // What is added on the way is looked at, too.
  for (const file of wanted) {
    for (const { path: other, kind, external } of outputs[file]?.imports ?? [])
      if (kind === 'import-statement' && !external) wanted.add(other);
  }
  return [...wanted].map((file) => path.basename(file));
}

/**
 * A browser takes twice as long for the page's sixty modules as for the few files that they are bundled into.
 */
async function bundlePage() {
  rmSync(PAGE, { recursive: true, force: true });
  const metafile = await bundle({
    entryPoints: PAGE_ENTRIES.map((name) => path.join(WWW, name)),
    outdir: PAGE,
    entryNames: '[name]',
    splitting: true,
    chunkNames: '[name]-[hash]',
    plugins: [gathered(), moduleBesideIt({ glue: 'outside', pkg: '../' })],
  });
  // The page asks at once for what its modules ask for in the end, but not for what somebody has to want first.
  const preloads = ['../wasm/protocols.js', '../wasm/glue.js', ...wantedAtOnce(metafile).sort()];
  await bundle({
    entryPoints: [path.join(WWW, 'engine', 'checker-worker.js')],
    outfile: path.join(PAGE, 'checker-worker.js'),
    plugins: [moduleBesideIt({ glue: 'outside', pkg: '../' })],
  });
  const html = readFileSync(path.join(WWW, 'index.html'), 'utf8');
  const links = preloads.map((file) => `  <link rel="modulepreload" href="${file}">\n`).join('');
  writeFileSync(
    path.join(PAGE, 'page.css'),
    readFileSync(path.join(WWW, 'page', 'page.css'), 'utf8')
      .replace(/@import url\("(.+)"\);/g, (_, file) => readFileSync(path.join(WWW, 'page', file), 'utf8'))
      .replace(TO_PKG, '../'),
  );
  // Their licences want to be where they are.
  copyFileSync(path.join(ROOT, 'node_modules', 'idb-keyval', 'LICENCE'), path.join(PAGE, 'LICENCE-idb-keyval'));
  copyFileSync(
    path.join(ROOT, 'node_modules', '@codemirror', 'view', 'LICENSE'),
    path.join(PAGE, 'LICENCE-codemirror'),
  );
  await bundleWorker(PAGE);
  // Last, because it tells that the page is fresh.
  const flat = html
    .replace(/ *<script type="importmap">.*\n/, '')
    .replace(TO_PKG, '../')
    .replace(/(href|src)="page\//g, '$1="');
  const opening = await openingHtml(folderOf(OPENING));
  writeFileSync(
    path.join(PAGE, 'index.html'),
    flat
      .replace(/( *<link rel="modulepreload".*\n)+/, () => links)
      .replace(/<!-- opening -->[\s\S]*<!-- \/opening -->/, () => opening),
  );
}

/**
 * Makes one file of the modules that are imported on the way and belong together.
 * @returns {import('esbuild').Plugin}
 */
function gathered() {
  const membersOf = (/** @type {string} */ group) => (GATHERED[group] ?? []).map((name) => path.join(WWW, name));
  return {
    name: 'gathered',
    setup(plugin) {
      plugin.onResolve({ filter: /^\./ }, ({ kind, path: specifier, resolveDir }) => {
        if (kind !== 'dynamic-import') return undefined;
        const file = path.join(resolveDir, specifier);
        const group = Object.keys(GATHERED).find((one) => membersOf(one).includes(file));
        return group ? { path: group, namespace: 'gathered' } : undefined;
      });
      plugin.onLoad({ filter: /./, namespace: 'gathered' }, ({ path: group }) => {
        const members = membersOf(group);
        const exported = members.flatMap((file) => readFileSync(file, 'utf8').match(EXPORT) ?? []);
        // Of two exports with one name, neither would be there.
        const twice = exported.find((name, at) => exported.indexOf(name) !== at);
        if (twice) throw new Stop(`Two modules that become ${group}.js have the same name in them: ${twice}`);
        const contents = members.map((file) => `export * from ${JSON.stringify(file)};`).join('\n');
        return { contents, resolveDir: WWW };
      });
    },
  };
}
