// The build: Rust's core comes in, the page's module and the npm package under pkg/ go out. What is fresh is left
// alone.
//
//   node xtask/build/index.mjs     builds everything (npm run build)

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { importAtOnce, withAddresses } from './addresses.mjs';
import { compress, writeCores, writeTypes } from './extras.mjs';
import { buildFonts } from './fonts.mjs';
import { factoryOf, plainTypes, stubOf } from './glue.mjs';
import { listHarms } from './harms.mjs';
import { thirdPartyNotices } from './notices.mjs';
import { openingHtml } from './opening.mjs';
import { PREVIEWS, previewsOf, writePreviews } from './previews.mjs';
import { ROOT, Stop, announced, command, heading, inParallel, isMain, must, say } from '../shell.mjs';
import { LIST as SCENARIOS, listScenarios } from './scenarios.mjs';
import { WASI_TARGET, WASM_TARGET, ensureNodeModules, ensureRust, ensureTarget, ensureWasmTarget } from '../setup.mjs';
import { filesInside } from './single.mjs';

const PKG = path.join(ROOT, 'pkg');
const WWW = path.join(ROOT, 'www');
/**
 * What the build writes for the page to import: a folder a protocol, the list of them, and the glue that all of them
 * have.
 */
const MODULES = path.join(PKG, 'wasm');
const LIST = path.join(MODULES, 'protocols.js');
const GLUE = path.join(MODULES, 'glue.js');
/** What TypeScript may know of a core. */
const CORE_TYPES = path.join(MODULES, 'core.d.ts');
/** The checker of all protocols, a module of its own: a page loads it when somebody searches. */
const CHECKER = path.join(PKG, 'checker');
const CHECKER_FEATURE = 'check';
/** What helps while a script is typed, with the words of all protocols: a page loads it with its editor. */
const EDITOR = path.join(PKG, 'editor');
const EDITOR_FEATURE = 'editor';
/** The core that reads runs which others have recorded: a page loads it when somebody opens one. */
const TRACE_FEATURE = 'trace';
const WRITTEN = [...[LIST, GLUE].flatMap((file) => [file, file.replace(/js$/, 'd.ts')]), CORE_TYPES];

/** The page itself, bundled: what `npm start` serves. With the rest of pkg/ it can be put on any server. */
const PAGE = path.join(PKG, 'page');

/** The command line of the npm package. Its scripts are source files; the build adds the program. */
const BIN = path.join(PKG, 'bin');
const PROGRAM = path.join(BIN, 'consensus-lab.wasm');
/** The same as a native main thread has. The linker's default is 1 MiB. */
const PROGRAM_STACK_BYTES = 8 << 20;
const NOTICES = path.join(PKG, 'THIRD-PARTY-NOTICES.txt');

/** What a live cluster is asked at its start, where it would send nothing by itself. @type {Record<string, string>} */
const FIRST_REQUESTS = { pocket: 'spacing 0ms\nat 500ms broadcast hello at {node}\n' };

/** The core that plays what newcomers see. */
const OPENING_CORE = 'raft';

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

/** So many modules are compiled at once at most: each wants a gigabyte. */
const LANES_MAX = 4;

/** The modules of www/ that become files of the package of their own; everything else is bundled into them. */
const ELEMENT = 'element.js';
const WORKER = 'engine/worker.js';
/** All of the package in one file. */
const SINGLE = path.join(PKG, 'consensus-lab.js');
const CHECKER_WORKER = 'engine/checker-worker.js';
/** Those that become files of the bundled page. */
const PAGE_ENTRIES = ['page/lab-page.js', 'early.js'];

/**
 * What the page's modules import on the way, and what becomes one file of it. Otherwise each would be a file of its
 * own, and what any two of them share another.
 * esbuild makes a file of what is wanted by the same others. The last of each list is there for that alone: so it is
 * wanted by all, and stands in a file that is there anyway.
 * @type {Record<string, string[]>}  `run`: wanted by every run; `extras`: when somebody asks for one of them
 */
const GATHERED = {
  run: ['engine/lab.js', 'element/open-run.js', 'element/stage.js', 'text/missions.js'],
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

/** Where pkg/ is, as the modules of www/ and its files for browsers say it. */
const TO_PKG = /(?:\.\.\/)+pkg\//g;

/**
 * What cargo knows of this package. `CARGO_TARGET_DIR` and cargo's own settings are heeded.
 * @returns {Promise<{version: string, target: string, modules: string[]}>} `target`: where it builds to; `modules`: the
 *   keys of all modules in their order, each of them a feature: a protocol's own, and with a dash its transport's
 *   behind it
 */
async function askCargo() {
  const args = ['metadata', '--no-deps', '--format-version', '1', '--offline'];
  const { output } = await must('Asking cargo for its folders', 'cargo', args, { mode: 'capture' });
  const { target_directory: target, packages } = JSON.parse(output.slice(output.indexOf('{')));
  const { version, features } = packages.find((/** @type {{name: string}} */ one) => one.name === 'consensus-lab');
  return { version, target, modules: features.protocols };
}

/** Where cargo builds to. */
export async function targetFolder() {
  return (await askCargo()).target;
}

/** The native command line, compiled if it is not there as it should be. */
export async function commandLine() {
  // With an example cargo gives dependencies the features that they have in tests: so the core is compiled once.
  const build = ['build', '--quiet', '--features', 'cli', '--bin', 'consensus-lab', '--example', 'raft_step'];
  await must('Compiling the command line', 'cargo', build, { mode: 'quiet' });
  return path.join(await targetFolder(), 'debug', 'consensus-lab');
}

/** The keys of all modules; the first is the one that a page opens with. */
export async function moduleKeys() {
  return (await askCargo()).modules;
}

/**
 * What rustc complained of when it last compiled the modules.
 * @returns {Promise<string[]>} for each module of which it did
 */
export async function moduleWarnings() {
  const { target, modules } = await askCargo();
  const keys = [CHECKER_FEATURE, EDITOR_FEATURE, TRACE_FEATURE, ...modules];
  return keys.map((key) => readFileSync(warningsOf(key, target), 'utf8')).filter((text) => text !== '');
}

/** @param {string} key @param {string} target - where cargo builds to */
function warningsOf(key, target) {
  return path.join(target, 'module-warnings', `${key}.txt`);
}

/**
 * The glue of a module as wasm-bindgen wrote it: that of all protocols is the same, and the package has it once.
 * @param {string} key
 * @param {string} target - where cargo builds to
 */
function glueOf(key, target) {
  return path.join(target, 'module-glue', `${key}.js`);
}

/** Where a module is written to. @param {string} key */
function folderOf(key) {
  return { [CHECKER_FEATURE]: CHECKER, [EDITOR_FEATURE]: EDITOR }[key] ?? path.join(MODULES, key);
}

/** @param {string} key */
export function moduleOf(key) {
  return path.join(MODULES, key, 'core_bg.wasm');
}

/** @typedef {'xtask' | 'test-runner'} Tool  wasm-bindgen's glue writer, and its test runner */

/** Those that this process has built. @type {Map<Tool, Promise<unknown>>} */
const builtTools = new Map();

/** Built together they share their dependencies, which differ in features otherwise. @param {Tool[]} tools */
export function buildTools(tools) {
  const what = `Building ${tools.join(' and ')}`;
  const args = ['build', '--quiet', ...tools.flatMap((tool) => ['--package', tool])];
  const built = announced(what, () => must(what, 'cargo', args));
  for (const tool of tools) builtTools.set(tool, built);
  return built;
}

/**
 * Builds one of our own tools and says where it is: calling it directly spares cargo's start and lets it be stopped
 * cleanly.
 * @param {Tool} tool
 * @returns {Promise<string>}
 */
export async function toolProgram(tool) {
  await (builtTools.get(tool) ?? buildTools([tool]));
  return path.join(await targetFolder(), 'debug', process.platform === 'win32' ? `${tool}.exe` : tool);
}

/**
 * Compiles the core once a protocol and transport, so that a page loads the one that it shows and no more, and writes
 * the modules and the list of them to pkg/wasm, and the list of scenarios beside it.
 * @param {{isBackground?: boolean}} [how] - other work runs beside it, and goes first
 */
export async function buildWasm({ isBackground = false } = {}) {
  listScenarios();
  listHarms();
  await ensureRust();
  await ensureWasmTarget();
  const { version, target, modules } = await askCargo();
  // What an earlier build or wasm-pack left there would be packed, too; or nothing would, if it is wasm-pack's
  // .gitignore.
  const own = [TRACE_FEATURE, ...modules, ...WRITTEN.map((file) => path.basename(file))];
  for (const name of existsSync(MODULES) ? readdirSync(MODULES) : []) {
    if (!own.includes(name.replace(/\.(br|gz)$/, ''))) rmSync(path.join(MODULES, name), { recursive: true });
  }
  // The checker first: it is the largest.
  const stale = [CHECKER_FEATURE, EDITOR_FEATURE, TRACE_FEATURE, ...modules].filter(
    (key) => !isFresh(key, modules, target),
  );
  if (stale.length > 0) {
    const xtask = await toolProgram('xtask');
    // Most of a module's time is one thread's: as many are made at once as there are processors, each in a folder of
    // its own.
    const count = Math.min(LANES_MAX, availableParallelism(), stale.length);
    await inParallel(stale, count, (key, number) => {
      const lane = number === 0 ? target : path.join(target, `lane-${number}`);
      return buildModule(key, { target, lane, modules, isBackground }, xtask);
    });
  }
  await listProtocols(version, modules, target);
}

/**
 * Cargo has one place for the module and would compile it again whenever the features are others, so what is fresh is
 * left alone here.
 * @param {string} key
 * @param {string[]} modules
 * @param {string} target - where cargo builds to
 */
function isFresh(key, modules, target) {
  const absent = ['bin', ...notIn(key, modules).map((one) => path.join('protocol', one))];
  const others = absent.map((folder) => path.join(ROOT, 'src', folder) + path.sep);
  const sources = filesUnder(path.join(ROOT, 'src')).filter((file) => !others.some((other) => file.startsWith(other)));
  // The lock file counts, because it fixes wasm-bindgen's version.
  const settings = [
    'Cargo.toml',
    'Cargo.lock',
    path.join('.cargo', 'config.toml'),
    path.join('xtask', 'src', 'main.rs'),
  ];
  const began = newest([...sources, ...settings.map((name) => path.join(ROOT, name))]);
  const folder = folderOf(key);
  return began < oldest([path.join(folder, 'core.js'), path.join(folder, 'core_bg.wasm'), warningsOf(key, target)]);
}

/**
 * @param {string} key
 * @param {{target: string, lane: string, modules: string[], isBackground: boolean}} how - `target`: where cargo builds
 *   to; `lane`: where it builds this module to
 * @param {string} xtask - the program
 */
async function buildModule(key, { target, lane, modules, isBackground }, xtask) {
  const chosen = [key, ...withWhich(key, modules)];
  const features = ['--no-default-features', '--features', chosen.join(), '--target-dir', lane];
  const args = [
    'rustc',
    '--release',
    '--target',
    WASM_TARGET,
    '--lib',
    '--crate-type',
    'cdylib',
    ...features,
    '--quiet',
  ];
  const what = `Compiling ${key} to WebAssembly`;
  const { output } = await announced(what, () =>
    must(what, 'cargo', args, { mode: 'capture', env: { CARGO_TERM_COLOR: 'never' }, isBackground }),
  );
  process.stdout.write(output);
  const folder = folderOf(key);
  rmSync(folder, { recursive: true, force: true });
  const compiled = path.join(lane, WASM_TARGET, 'release', 'consensus_lab.wasm');
  await must('Writing the JavaScript glue', xtask, ['bindgen', compiled, folder]);
  const types = path.join(folder, 'core.d.ts');
  writeFileSync(types, plainTypes(readFileSync(types, 'utf8')));
  if (key === TRACE_FEATURE) {
    // It draws no seed, so its glue need not be that of the others.
    const glue = readFileSync(path.join(folder, 'core.js'), 'utf8');
    writeFileSync(path.join(folder, 'glue.js'), factoryOf(glue));
    writeFileSync(path.join(folder, 'core.js'), stubOf(glue, './glue.js'));
  } else if (modules.includes(key)) {
    mkdirSync(path.dirname(glueOf(key, target)), { recursive: true });
    copyFileSync(path.join(folder, 'core.js'), glueOf(key, target));
    writeFileSync(path.join(folder, 'core.js'), stubOf(readFileSync(glueOf(key, target), 'utf8')));
  }
  mkdirSync(path.dirname(warningsOf(key, target)), { recursive: true });
  writeFileSync(warningsOf(key, target), /^warning/m.test(output) ? `${key}:\n${output}` : '');
}

/**
 * What else a module has: the checker all protocols, and the editor those over sockets, too.
 * @param {string} key
 * @param {string[]} modules
 */
function withWhich(key, modules) {
  if (key === EDITOR_FEATURE) return modules;
  return key === CHECKER_FEATURE ? modules.filter((one) => !one.includes('-')) : [];
}

/**
 * The protocols of which a module has nothing: those that could stand in its place. Under a transport lies what has no
 * module there.
 * @param {string} key
 * @param {string[]} modules
 */
function notIn(key, modules) {
  if (withWhich(key, modules).length > 0) return [];
  const [protocol = '', ...over] = key.split('-');
  return modules.filter((one) => one !== protocol && modules.includes([one, ...over].join('-')));
}

/**
 * Writes the list of protocols over their transports, told by the modules themselves, and the glue for workers, which
 * is the same for all of them.
 * @param {string} version
 * @param {string[]} modules
 * @param {string} target - where cargo builds to
 */
async function listProtocols(version, modules, target) {
  const glues = modules.map((key) => glueOf(key, target));
  const scripts = ['index.mjs', 'glue.mjs'].map((name) => path.join(ROOT, 'xtask', 'build', name));
  const isFresh = newest([...scripts, ...glues, path.join(ROOT, 'Cargo.toml')]) < oldest(WRITTEN);
  if (isFresh) return;
  const [glue = '', ...others] = glues.map((file) => readFileSync(file, 'utf8'));
  if (others.some((other) => other !== glue)) {
    throw new Stop(
      'The glue of the protocols’ modules differs, but a worker has one for all of them: does one import what another does not?',
    );
  }
  // First, because each module has what the cards are read with from here.
  writeFileSync(GLUE, factoryOf(glue));
  const ofTraces = path.join(MODULES, TRACE_FEATURE, 'glue.js');
  if (readFileSync(ofTraces, 'utf8') === factoryOf(glue)) writeFileSync(ofTraces, "export * from '../glue.js';\n");
  writeFileSync(GLUE.replace(/js$/, 'd.ts'), "export function createGlue(): typeof import('./core.js');\n");
  copyFileSync(path.join(MODULES, modules[0] ?? '', 'core.d.ts'), CORE_TYPES);
  const entries = await Promise.all(
    modules.map(async (key) => {
      const { transport, card, heads } = await cardOf(key);
      const words = `key: '${key}', transport: '${transport}', card: ${JSON.stringify(card)}`;
      // Bundlers follow addresses that stand there whole.
      const address = `new URL('./${key}/core_bg.wasm', import.meta.url)`;
      return `  { ${words}, heads: ${JSON.stringify(heads)}, glue, module: ${address} },\n`;
    }),
  );
  const head = '// Written by xtask/build/index.mjs: the protocols that there are, and where the core of each is.\n';
  const traces =
    `  key: '${TRACE_FEATURE}',\n` +
    `  glue: () => import('./${TRACE_FEATURE}/glue.js').then(({ createGlue }) => createGlue()),\n` +
    `  module: new URL('./${TRACE_FEATURE}/core_bg.wasm', import.meta.url),\n`;
  writeFileSync(
    LIST,
    `${head}const glue = () => import('./glue.js').then(({ createGlue }) => createGlue());\nexport const version = ${JSON.stringify(version)};\nexport const protocols = [\n${entries.join('')}];\nexport const traces = {\n${traces}};\n`,
  );
  writeFileSync(LIST.replace(/js$/, 'd.ts'), TYPES);
}

/** @param {string} module - its key */
async function cardOf(module) {
  const { initSync, Core } = await import(pathToFileURL(path.join(MODULES, module, 'core.js')).href);
  initSync({ module: readFileSync(moduleOf(module)) });
  try {
    const core = new Core('', '1', false);
    const { protocol, transport, script } = core.setup();
    const settings = script.match(/^(?:network|params) .*\n/gm) ?? [];
    const live = settings.join('').replace(/ +/g, ' ') + (FIRST_REQUESTS[protocol.key] ?? '');
    const card = { key: protocol.key, title: protocol.title, summary: protocol.summary, live };
    return { transport, card, heads: previewsOf(core)[''].heads };
  } catch (thrown) {
    const { message, line } = /** @type {{message: string, line: number}} */ (thrown);
    throw new Stop(`The script that ${module} opens with has a mistake in line ${line}: ${message}`);
  }
}

/** What TypeScript may know of the list. */
const TYPES = `export const version: string;
/** Each protocol over each of its transports; the first is the one that a page opens with. */
export const protocols: {
  /** Of the module; what its NodeHost is made with. */
  key: string;
  transport: string;
  card: { key: string; title: string; summary: string; live: string };
  /** Of the table that its live cluster opens with. */
  heads: string[];
  glue: () => Promise<typeof import('./core.js')>;
  module: URL;
}[];
/** What reads the runs that others have recorded. */
export const traces: { key: string; glue: () => Promise<typeof import('./core.js')>; module: URL };
`;

/**
 * Bundles www/ into the npm package, and into a page.
 * @param {{isQuick?: boolean}} [how] - it is neither published nor measured, and need not be as small as can be
 */
export async function buildPackage({ isQuick = false } = {}) {
  await bundleIfStale();
  // What stands in the one file is compressed already, and a preview is a packet or two.
  const served = filesUnder(PKG).filter((file) => ![SINGLE, PREVIEWS, BIN].some((start) => file.startsWith(start)));
  await announced('Compressing what is served', () => compress(served, { isQuick, marker: path.join(PKG, '.quick') }));
}

/** Builds everything that is packed. `npm start` and `npm test` need neither the program nor the notices. */
export async function buildRelease() {
  await ensureRust();
  // Before anything is compiled, so that a missing target fails early.
  await ensureTarget(WASI_TARGET);
  await buildWasm();
  // The program is one long link step, which leaves a processor free for the bundling.
  await Promise.all([buildProgram(), buildPackage()]);
  writeFileSync(NOTICES, await thirdPartyNotices());
}

/** Compiles the command-line program for WASI. Cargo decides whether it is up to date. */
async function buildProgram() {
  const flags = ['-C', `link-arg=-zstack-size=${PROGRAM_STACK_BYTES}`, '-C', 'strip=symbols'];
  const args = ['rustc', '--quiet', '--release', '--target', WASI_TARGET, '--bin', 'consensus-lab', '--', ...flags];
  const what = 'Compiling the command line to WebAssembly';
  await announced(what, () => must(what, 'cargo', args));
  copyFileSync(path.join(await targetFolder(), WASI_TARGET, 'release', 'consensus-lab.wasm'), PROGRAM);
}

async function bundleIfStale() {
  const tables = [
    'xtask/build/previews.mjs',
    'www/run/open.js',
    'www/run/verdict.js',
    'www/element/columns.js',
    'www/text/tables.js',
  ];
  if (newest([LIST, SCENARIOS, ...tables.map((name) => path.join(ROOT, name))]) >= oldest([PREVIEWS]))
    await announced('Writing the first table of each scenario', writePreviews);
  const sources = filesUnder(WWW).filter((file) => /\.(js|css|html)$/.test(file));
  if (!existsSync(path.join(WWW, ELEMENT))) throw new Stop('www/element.js is missing: there is nothing to bundle.');
  const outputs = [
    ...[ELEMENT, WORKER].map((name) => path.join(PKG, path.basename(name))),
    SINGLE,
    ...Object.keys(LIBRARIES).map((name) => path.join(LIB, `${name}.js`)),
    path.join(PAGE, 'index.html'),
  ];
  const scripts = [
    'build/addresses',
    'build/index',
    'docs/element-api',
    'docs/element-docs',
    'build/extras',
    'build/opening',
    'build/single',
  ].map((name) => path.join(ROOT, 'xtask', `${name}.mjs`));
  const others = ['package-lock.json', 'CHANGELOG.md', 'pkg/harms.json', 'pkg/tours.json', 'pkg/checker/core.js'].map(
    (name) => path.join(ROOT, name),
  );
  if (newest([...sources, ...scripts, LIST, GLUE, SCENARIOS, ...others]) < oldest(outputs)) return;
  await ensureNodeModules();
  await buildFonts();
  await announced('Bundling the package', async () => {
    try {
      await bundle();
    } catch (error) {
      // esbuild has printed the places already.
      throw new Stop(`Bundling www/ failed: ${error instanceof Error ? error.message : error}`);
    }
  });
}

async function bundle() {
  const { build } = await import('esbuild');
  for (const file of readdirSync(PKG)) {
    if (file.endsWith('.js')) rmSync(path.join(PKG, file));
  }
  /** @type {import('esbuild').BuildOptions} */
  const common = {
    absWorkingDir: ROOT,
    bundle: true,
    format: 'esm',
    target: 'es2022',
    minify: true,
    legalComments: 'none',
    loader: { '.css': 'text' },
    logLevel: 'warning',
  };
  // The element's shell stays small: what it imports lazily becomes files of its own, which share wasm's glue.
  const { metafile } = await build({
    ...common,
    metafile: true,
    entryPoints: [path.join(WWW, ELEMENT)],
    outdir: PKG,
    splitting: true,
    chunkNames: '[name]-[hash]',
    plugins: [listInside(), withAddresses(await moduleKeys()), moduleBesideIt({ glue: 'outside', pkg: './' })],
  });
  importAtOnce(metafile, `pkg/${ELEMENT}`);
  // The worker has no imports at all: only so do all bundlers carry it along (see pkg/README.md).
  await build({
    ...common,
    entryPoints: [path.join(WWW, WORKER)],
    outfile: path.join(PKG, 'worker.js'),
    plugins: [moduleBesideIt({ glue: 'inside', pkg: './' })],
  });
  await build({
    ...common,
    format: 'iife',
    entryPoints: [path.join(WWW, ELEMENT)],
    outfile: SINGLE,
    plugins: [
      filesInside({ pkg: PKG, modules: [...(await moduleKeys()), TRACE_FEATURE] }),
      moduleBesideIt({ glue: 'inside', pkg: './' }),
    ],
  });
  // A page on a disk may name no encoding, and esbuild leaves regular expressions as they are written.
  const escaped = (/** @type {string} */ sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeFileSync(SINGLE, readFileSync(SINGLE, 'utf8').replace(/[\x80-\uffff]/g, escaped));
  await writeTypes(PKG);
  writeCores(PKG, [...(await moduleKeys()), TRACE_FEATURE]);
  for (const paper of ['LICENSE-MIT', 'LICENSE-APACHE', 'CHANGELOG.md']) {
    copyFileSync(path.join(ROOT, paper), path.join(PKG, paper));
  }
  for (const [name, packages] of Object.entries(LIBRARIES)) {
    const contents = packages.map((one) => `export * from '${one}';`).join('\n');
    await build({ ...common, stdin: { contents, resolveDir: ROOT }, outfile: path.join(LIB, `${name}.js`) });
  }
  await bundlePage(common);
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
 * @param {import('esbuild').BuildOptions} common
 */
async function bundlePage(common) {
  const { build } = await import('esbuild');
  rmSync(PAGE, { recursive: true, force: true });
  const { metafile } = await build({
    ...common,
    metafile: true,
    entryPoints: PAGE_ENTRIES.map((name) => path.join(WWW, name)),
    outdir: PAGE,
    entryNames: '[name]',
    splitting: true,
    chunkNames: '[name]-[hash]',
    plugins: [gathered(), moduleBesideIt({ glue: 'outside', pkg: '../' })],
  });
  // The page asks at once for what its modules ask for in the end, but not for what somebody has to want first.
  const preloads = ['../wasm/protocols.js', '../wasm/glue.js', ...wantedAtOnce(metafile).sort()];
  await build({
    ...common,
    entryPoints: [path.join(WWW, CHECKER_WORKER)],
    outfile: path.join(PAGE, path.basename(CHECKER_WORKER)),
    plugins: [moduleBesideIt({ glue: 'inside', pkg: './' })],
  });
  const html = readFileSync(path.join(WWW, 'index.html'), 'utf8');
  const links = preloads.map((file) => `  <link rel="modulepreload" href="${file}">\n`).join('');
  writeFileSync(
    path.join(PAGE, 'page.css'),
    readFileSync(path.join(WWW, 'page', 'page.css'), 'utf8').replace(TO_PKG, '../'),
  );
  // Their licences want to be where they are.
  copyFileSync(path.join(ROOT, 'node_modules', 'idb-keyval', 'LICENCE'), path.join(PAGE, 'LICENCE-idb-keyval'));
  copyFileSync(
    path.join(ROOT, 'node_modules', '@codemirror', 'view', 'LICENSE'),
    path.join(PAGE, 'LICENCE-codemirror'),
  );
  copyFileSync(path.join(PKG, 'worker.js'), path.join(PAGE, 'worker.js'));
  // Last, because it tells that the page is fresh.
  const flat = html
    .replace(/ *<script type="importmap">.*\n/, '')
    .replace(TO_PKG, '../')
    .replace(/(href|src)="page\//g, '$1="');
  const opening = await openingHtml(path.join(MODULES, OPENING_CORE));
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

/**
 * The element has the list of protocols in its code: as a file, each core would wait a round trip for it.
 * @returns {import('esbuild').Plugin}
 */
function listInside() {
  return {
    name: 'list-inside',
    setup(plugin) {
      plugin.onResolve({ filter: /\/wasm\/protocols\.js$/ }, () => ({ path: 'protocols', namespace: 'list' }));
      plugin.onResolve({ filter: /./, namespace: 'list' }, ({ path: glue }) => ({ path: glue, external: true }));
      plugin.onLoad({ filter: /./, namespace: 'list' }, () => ({
        contents: readFileSync(LIST, 'utf8').replaceAll("('./", "('./wasm/"),
      }));
    },
  };
}

/**
 * In the repository the page finds the module in pkg/wasm/, in the package at ./wasm/, in the bundled page at ../wasm/.
 * @param {{glue: 'outside' | 'inside', pkg: './' | '../'}} how  whether the glue stays a file of its own, shared by
 *   all, or becomes part; and where what comes out finds pkg/
 * @returns {import('esbuild').Plugin}
 */
function moduleBesideIt({ glue, pkg }) {
  return {
    name: 'module-beside-it',
    setup(plugin) {
      plugin.onLoad({ filter: /[\\/]www[\\/].*\.js$/ }, ({ path: file }) => ({
        contents: readFileSync(file, 'utf8').replace(TO_PKG, pkg),
        loader: 'js',
      }));
      plugin.onResolve({ filter: /^\.\.?\/(?:wasm|checker|editor)\/\w+\.js$/ }, ({ path: specifier }) =>
        glue === 'outside' ? { path: specifier, external: true } : { path: path.join(PKG, specifier) },
      );
      // Inside, the glue's own guess of where the module lies is wrong, and bundlers would follow it. The page sends
      // the worker its module.
      plugin.onLoad({ filter: /[\\/](?:wasm[\\/](?:trace[\\/])?glue|checker[\\/]core)\.js$/ }, ({ path: file }) => ({
        contents: readFileSync(file, 'utf8').replace(/new URL\('core_bg\.wasm', import\.meta\.url\)/, 'undefined'),
        loader: 'js',
      }));
    },
  };
}

/**
 * @param {string} file
 * @returns {{raw: number, gzip: number}} its size in bytes
 */
export function sizeOf(file) {
  const bytes = readFileSync(file);
  return { raw: bytes.length, gzip: gzipSync(bytes, { level: 9 }).length };
}

/**
 * @param {string} folder
 * @returns {string[]} all files under it, at any depth; none where it does not exist
 */
export function filesUnder(folder) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.join(entry.parentPath ?? entry.path, entry.name));
}

/** @param {string[]} files */
function newest(files) {
  return Math.max(...files.map((file) => statSync(file).mtimeMs));
}

/** @param {string[]} files */
function oldest(files) {
  return Math.min(...files.map((file) => (existsSync(file) ? statSync(file).mtimeMs : 0)));
}

if (isMain(import.meta.url)) {
  await command(async () => {
    await buildRelease();
    heading('The package');
    for (const file of filesUnder(PKG)
      .filter((name) => /\.(js|wasm|css)$/.test(name))
      .sort()) {
      const { raw, gzip } = sizeOf(file);
      say(`${path.relative(ROOT, file).padEnd(36)} ${kilobytes(raw)} raw ${kilobytes(gzip)} gzip`);
    }
  });
}

/** @param {number} bytes */
export function kilobytes(bytes) {
  return `${(bytes / 1000).toFixed(1)} kB`.padStart(9);
}
