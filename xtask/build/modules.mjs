// Compiles the wasm modules. Each is the root crate as a cdylib with its own features, so that a page downloads only
// what it uses. All share one target directory, in which the engine is compiled once.
//
// Cargo keeps a single cdylib per crate and relinks it whenever the features differ. So each module has a stamp with
// its command and the source files that cargo reported for it, and is left alone while those are unchanged.

import { copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { WASM_TARGET, ensureNodeModules, ensureRust, ensureWasmTarget } from '../setup.mjs';
import { ROOT, announced, must } from '../shell.mjs';
import { PROFILE, ROOT_PACKAGE, WASM_ENV, toolProgram, workspace } from './cargo.mjs';
import { MODULES, PKG, RUNTIME, modifiedMs, newest } from './files.mjs';
import { factoryOf, plainTypes, stubOf } from './glue.mjs';
import { listHomes } from './homes.mjs';
import { listRuleResults } from './rule-results.mjs';
import { writeCopies } from './copies.mjs';
import { writeManifest } from './manifest.mjs';
import { TRACE, writeModuleList } from './module-list.mjs';
import { PLUGIN, PLUGIN_TOOLS, completePluginModule } from './plugins.mjs';
import { workQueue } from './queue.mjs';
import { writeStepGlue } from './runtime.mjs';
import { listScenarios } from './scenarios.mjs';
import { SHRINK_SOURCES, shrink } from './shrink.mjs';

/** @typedef {import('./cargo.mjs').Workspace} Workspace */

/**
 * @typedef {object} Stamp
 * @property {string} command  cargo's arguments
 * @property {string[]} sources
 * @property {number} beganMs  when the compiler started
 * @property {number} [writtenMs]  modification time of the module in pkg/
 * @property {string} warnings
 */

/**
 * How far a module is optimised. `release` is what users get. `test` differs only for the modules with LTO, which it
 * links without. `edit` also compiles the engine incrementally, and rewrites no module.
 * @typedef {'release' | 'test' | 'edit'} Mode
 */

/** A module that was built in one of these modes serves the later ones too. @type {Mode[]} */
const MODES = ['release', 'test', 'edit'];
/** The engine and the crates above it. With many units, rustc generates code again only for those that have changed. */
const INCREMENTAL = ['consensus-lab-engine', 'consensus-lab-wasm', 'consensus-lab']
  .flatMap((name) =>
    ['incremental=true', 'codegen-units=256'].map((one) => `profile.${PROFILE}.package.${name}.${one}`),
  )
  .flatMap((setting) => ['--config', setting]);

/** The module of the home screen's first tab. It is built first. */
export const FIRST_MODULE = 'raft';
export const EDITOR = 'editor';
/** One core for all protocols and for traces. Without it, the single file would have the engine once for each. */
export const ALL = 'all-protocols';
/** Searches the runs of every built-in protocol, and computes the chain of a failure. */
export const CHECKER = 'checker';
/** The modules whose folders are directly in pkg/. */
const OTHERS = [PLUGIN, EDITOR, CHECKER, PLUGIN_TOOLS, ALL];
/** Starts the key of a module that has only a node's step function. The key of the protocol's own module follows. */
export const STEP = 'step-';
/**
 * LTO takes about a quarter off the time of the checker's searches, and less off a plug-in's. The others link
 * quickly, and get smaller and faster. The remaining modules gain less.
 */
const WITH_LTO = [
  CHECKER,
  PLUGIN_TOOLS,
  EDITOR,
  ...['raft', 'watercraft', 'itchain', 'pocket'].map((key) => STEP + key),
];
/** Inputs of every module, besides its sources and the manifests. */
const SETTINGS = ['Cargo.lock', '.cargo/config.toml', 'xtask/src/main.rs', 'xtask/build/glue.mjs'];

/** Every module, with the rarely used ones last. @param {Workspace} workspace */
export function buildOrder({ modules }) {
  // A real-time node's worker is bundled with the glue of both kinds of step module.
  const home = [FIRST_MODULE, STEP + FIRST_MODULE, STEP + PLUGIN];
  return [...new Set([...home, ...modules, TRACE, ...OTHERS, ...modules.map((key) => STEP + key)])];
}

/** @param {string} key @param {Workspace} workspace */
function featuresOf(key, { modules }) {
  if (key === STEP + PLUGIN) return ['plugin-step'];
  if (key.startsWith(STEP)) return ['step', key.slice(STEP.length)];
  if (key === PLUGIN) return ['plugin-core'];
  if (key === PLUGIN_TOOLS) return ['plugin-wasi'];
  if (key === CHECKER) return ['check', ...modules];
  if (key === EDITOR) return [key, ...modules];
  if (key === ALL) return ['protocols', TRACE];
  return ['lab', key];
}

/** @param {string} key @param {Workspace} workspace @param {Mode} mode */
function cargoArguments(key, workspace, mode) {
  const args = ['rustc', '--quiet', '--profile', PROFILE, '--target', WASM_TARGET, '--lib', '--crate-type', 'cdylib'];
  args.push(...ROOT_PACKAGE, '--no-default-features', '--features', featuresOf(key, workspace).join());
  if (mode === 'edit') args.push(...INCREMENTAL);
  if (mode === 'release' && WITH_LTO.includes(key)) args.push('--', '-Clto=fat');
  return args;
}

/** @param {Stamp} stamp @param {string} key @param {Workspace} workspace @param {Mode} mode */
function isBuiltIn(stamp, key, workspace, mode) {
  return stamp.command === cargoArguments(key, workspace, mode).join(' ');
}

/** @param {string} key */
export function folderOf(key) {
  if (key.startsWith(STEP)) return path.join(RUNTIME, key.slice(STEP.length));
  return path.join(OTHERS.includes(key) ? PKG : MODULES, key);
}

/** @param {string} key */
export function moduleOf(key) {
  return path.join(folderOf(key), 'core_bg.wasm');
}

/**
 * Where a module's intermediate files are kept: `.wasm` from rustc, `.js` from wasm-bindgen, and the stamp as `.json`.
 * @param {string} key
 * @param {Workspace} workspace
 */
function keptAt(key, { target }) {
  return path.join(target, 'modules', key);
}

/** @param {string} key @param {Workspace} workspace @returns {Stamp | undefined} */
function stampOf(key, workspace) {
  const file = `${keptAt(key, workspace)}.json`;
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

/** @param {string} key @param {Workspace} workspace @param {Mode} mode */
function isFresh(key, workspace, mode) {
  const stamp = stampOf(key, workspace);
  if (!stamp || stamp.writtenMs !== modifiedMs(moduleOf(key))) return false;
  const sufficient = MODES.slice(0, MODES.indexOf(mode) + 1);
  if (!sufficient.some((one) => isBuiltIn(stamp, key, workspace, one))) return false;
  const manifests = workspace.packages.map((one) => one.manifest_path);
  const settings = SETTINGS.map((name) => path.join(ROOT, name));
  return newest([...stamp.sources, ...manifests, ...settings, ...SHRINK_SOURCES]) < stamp.beganMs;
}

/** The warnings from the last compilation of each module. */
export async function moduleWarnings() {
  const all = await workspace();
  return buildOrder(all).flatMap((key) => {
    const warnings = stampOf(key, all)?.warnings;
    return warnings ? [`${key}:\n${warnings}`] : [];
  });
}

/**
 * @typedef {object} Choice
 * @property {string[]} [keys]  the modules to build; by default, all
 * @property {Mode} [mode]
 */

/** Brings modules, their list and the list of scenarios up to date. @param {Choice} [choice] */
export async function buildWasm(choice) {
  const { queue, writeList } = await startModules(choice);
  await queue.done;
  await writeList();
}

/** Starts to build the chosen modules that are stale. @param {Choice} [choice] */
export async function startModules({ keys, mode = 'release' } = {}) {
  writeManifest();
  writeCopies();
  listScenarios();
  listHomes();
  listRuleResults();
  await ensureRust();
  await ensureWasmTarget();
  const all = await workspace();
  removeStrays(all);
  const chosen = buildOrder(all).filter((key) => !keys || keys.includes(key));
  const stale = chosen.filter((key) => !isFresh(key, all, mode));
  const outdated = buildOrder(all).filter((key) => !chosen.includes(key) && !isFresh(key, all, 'edit'));
  // A test that loads one of these after all must fail, and not pass on old code. Their glue stays, for the bundles.
  for (const key of outdated) {
    rmSync(moduleOf(key), { force: true });
    rmSync(`${keptAt(key, all)}.json`, { force: true });
  }
  // The glue writer is in another profile's directory, so it compiles while the first module does.
  const tool = stale.length > 0 ? toolProgram('xtask') : Promise.resolve('');
  tool.catch(() => {});
  /** @type {import('./queue.mjs').Queue} */
  const queue = workQueue(
    stale,
    (key) => compile(key, all, { mode, isBackground: key !== FIRST_MODULE && queue.pending.has(FIRST_MODULE) }),
    async (key, stamp) => bind(key, all, stamp, await tool),
  );
  const writeList = async () => {
    const built = all.modules.filter((key) => !queue.pending.has(key) && !outdated.includes(key));
    if (built.length === 0) return;
    await writeModuleList(all, new Map(built.map((key) => [key, readFileSync(`${keptAt(key, all)}.js`, 'utf8')])));
  };
  return { queue, writeList };
}

/** Deletes what belongs to no module of this workspace, which would be packed too. @param {Workspace} workspace */
function removeStrays({ modules }) {
  const own = [TRACE, ...modules, 'protocols.js', 'protocols.d.ts', 'glue.js', 'glue.d.ts', 'core.d.ts'];
  for (const name of existsSync(MODULES) ? readdirSync(MODULES) : []) {
    if (!own.includes(name)) rmSync(path.join(MODULES, name), { recursive: true });
  }
}

/**
 * @param {string} key
 * @param {Workspace} workspace
 * @param {{mode: Mode, isBackground: boolean}} options  `isBackground`: at a low priority
 * @returns {Promise<Stamp>}
 */
async function compile(key, workspace, { mode, isBackground }) {
  const beganMs = Date.now();
  const args = cargoArguments(key, workspace, mode);
  const what = `Compiling ${key} to WebAssembly`;
  const { output } = await announced(what, () =>
    must(what, 'cargo', args, { mode: 'capture', env: { ...WASM_ENV, CARGO_TERM_COLOR: 'never' }, isBackground }),
  );
  process.stdout.write(output);
  const compiled = path.join(workspace.target, WASM_TARGET, PROFILE, 'consensus_lab');
  const kept = keptAt(key, workspace);
  mkdirSync(path.dirname(kept), { recursive: true });
  copyFileSync(`${compiled}.wasm`, `${kept}.wasm`);
  // A Makefile rule, `output: source source`, with spaces in paths escaped.
  const [rule = ''] = readFileSync(`${compiled}.d`, 'utf8').split('\n');
  const [, ...sources] = rule.trim().split(/(?<!\\) /);
  return {
    command: args.join(' '),
    sources: sources.map((file) => path.resolve(ROOT, file.replaceAll('\\ ', ' '))),
    beganMs,
    warnings: /^warning/m.test(output) ? output : '',
  };
}

/**
 * Runs wasm-bindgen on a compiled module and writes the result to pkg/.
 * @param {string} key
 * @param {Workspace} workspace
 * @param {Stamp} stamp
 * @param {string} tool
 */
async function bind(key, workspace, stamp, tool) {
  const [folder, kept] = [folderOf(key), keptAt(key, workspace)];
  rmSync(folder, { recursive: true, force: true });
  await must('Writing the JavaScript glue', tool, ['bindgen', `${kept}.wasm`, folder]);
  const [script, types] = [path.join(folder, 'core.js'), path.join(folder, 'core.d.ts')];
  writeFileSync(types, plainTypes(readFileSync(types, 'utf8')));
  const glue = readFileSync(script, 'utf8');
  // Plug-ins run in QuickJS, which is an npm package.
  if (key === PLUGIN) await ensureNodeModules();
  if (isBuiltIn(stamp, key, workspace, 'release')) {
    await shrink(moduleOf(key), moduleOf(key), [...workspace.modules, PLUGIN, ALL].includes(key) ? glue : undefined);
  }
  writeFileSync(`${kept}.js`, glue);
  if (key === TRACE) {
    // This module imports no source of randomness, so its glue may differ from the protocols'.
    writeFileSync(path.join(folder, 'glue.js'), factoryOf(glue));
    writeFileSync(script, stubOf(glue, './glue.js'));
  } else if ([PLUGIN, PLUGIN_TOOLS].includes(key)) {
    // Each plug-in gets its own instance.
    writeFileSync(path.join(folder, 'glue.js'), factoryOf(glue));
    rmSync(script);
    if (key === PLUGIN) await completePluginModule();
  } else if (key.startsWith(STEP)) {
    writeStepGlue(folder, key !== STEP + PLUGIN);
  } else if (workspace.modules.includes(key)) {
    writeFileSync(script, stubOf(glue));
  }
  writeFileSync(`${kept}.json`, JSON.stringify({ ...stamp, writtenMs: modifiedMs(moduleOf(key)) }));
}
