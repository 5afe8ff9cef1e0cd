/**
 * Loads a plug-in into its own instance of the module `lab`, which is then its core. A second instance searches and
 * edits, so that a failure of the plug-in there leaves the open run alone.
 *
 * The page, the nodes' workers and the checker's worker each import this file by its URL, and only for a plug-in. So it
 * is bundled by itself, and is told where the other files are.
 */

import { download } from './engine-error.js';
import { importAgain } from './import-again.js';
import { runtime, withRuntime } from '../../runtime/plugin-runtime.js';

/** @typedef {import('./plugins.js').Plugin} Plugin */
/** @typedef {typeof import('../../../pkg/wasm/core.js')} Glue */
/** @typedef {ReturnType<typeof import('./plugin-files.js').pluginFiles>} Files */
/** @typedef {(url: string) => Promise<Uint8Array<ArrayBuffer>>} Read */
/**
 * All that a worker needs to start the same plug-in.
 * @typedef {{glue: string, module: WebAssembly.Module, engine: WebAssembly.Module | null, code: Uint8Array}} Program
 */

/**
 * @typedef {object} PluginCore
 * @property {Glue} glue
 * @property {WebAssembly.Module} module
 * @property {Program} program
 * @property {import('./messages.js').ProtocolEntry} card
 */

/** @type {Read} */
async function readUrl(url) {
  const response = await download(url);
  if (!response.ok) throw new Error(`${url} answered ${response.status}.`);
  return new Uint8Array(await response.arrayBuffer());
}

/** By URL. @type {Map<string, Promise<WebAssembly.Module>>} */
const modules = new Map();

/** @param {string} url @param {() => Promise<Uint8Array>} bytes */
function compiled(url, bytes) {
  const found = modules.get(url) ?? bytes().then((all) => WebAssembly.compile(/** @type {BufferSource} */ (all)));
  modules.set(url, found);
  found.catch(() => modules.delete(url));
  return found;
}

/** @param {string} url - of the glue @param {WebAssembly.Module} module @returns {Promise<Glue>} */
async function instantiate(url, module) {
  const glue = (await importAgain(url)).createGlue();
  await glue.default({ module_or_path: module });
  return glue;
}

/**
 * An instance without a plug-in. It has the sources of the shipped ones and of the template.
 * @param {Files} files
 * @param {Read} [read]
 */
export async function openEmpty(files, read = readUrl) {
  const module = await compiled(files.module, () => read(files.module));
  return { module, glue: await instantiate(files.glue, module) };
}

/**
 * Rejects with an `Error` if the lab's files cannot be loaded, and with `{message, line}` if the plug-in is at fault.
 * @param {Files} files
 * @param {Plugin} plugin
 * @param {Read} [read]
 * @returns {Promise<PluginCore>}
 */
export async function openPlugin(files, { js, wasm, shipped }, read = readUrl) {
  const { module, glue } = await openEmpty(files, read);
  const code = wasm ?? new TextEncoder().encode(shipped ? glue.shippedSource(shipped) : js);
  const engine = wasm ? null : await compiled(files.engine, async () => glue.meterEngine(await read(files.engine)));
  await withRuntime((given) => glue.loadPlugin(given, engine, code));
  return { glue, module, program: { glue: files.glue, module, engine, code }, card: cardOf(glue) };
}

/** Opens the tools on first use, and again after a failure. @param {Files} files @param {Plugin} plugin */
function toolsOnDemand(files, plugin) {
  /** @type {Promise<Glue> | undefined} */
  let latest;
  const open = async () => (await openPlugin(files, plugin)).glue;
  return () => {
    latest = latest?.then((tools) => (tools.pluginFailure() ? open() : tools), open) ?? open();
    return latest;
  };
}

/**
 * As `openPlugin`, with the page's error classes, and a title that tells a user's plug-in from a shipped protocol.
 * @param {Files} files
 * @param {Plugin} source
 * @param {{cards: {key: string}[], EngineError: typeof import('./engine-error.js').EngineError,
 *   LabError: typeof import('./error.js').LabError, forget: () => void}} page
 * @returns {Promise<import('./plugins.js').LoadedPlugin>}
 */
export async function openForPage(files, source, { cards, EngineError, LabError, forget }) {
  try {
    const core = await openPlugin(files, source);
    const { key, title } = core.card;
    if (!source.shipped) {
      if (cards.some((card) => card.key === key.toLowerCase().replace(/-sockets$/, '')))
        throw { message: `there is already a protocol “${key}”: choose another name`, line: null };
      core.card.title = source.from ? `${key} (code from this ${source.from})` : `${title} (plug-in)`;
    }
    return { ...core, url: files.host, source, forget, tools: toolsOnDemand(files, source) };
  } catch (thrown) {
    if (thrown instanceof Error) throw new EngineError('The engine for plug-ins could not be loaded.', thrown);
    // The line is the plug-in's, so it must not pass for the script's.
    const { message, line } = /** @type {{message: string, line: number | null}} */ (thrown);
    const place = { line: null, column: null, to: null, nearest: null, isWarning: false };
    throw Object.assign(new LabError({ message: `The plug-in cannot be loaded: ${message}`, ...place }), { line });
  }
}

/** The source of a shipped plug-in, or else that of the template. @param {Files} files @param {string} [name] */
export async function sourceOf(files, name) {
  const { glue } = await openEmpty(files);
  return (name && glue.shippedSource(name)) || glue.starterSource();
}

/** Starts a plug-in in a node's worker. @param {Program} program */
export async function startProgram({ glue: url, module, engine, code }) {
  const glue = await instantiate(url, module);
  // The page takes the same step, and its stack may be larger. It would only see that the results differ.
  const message = 'stack overflow: calls are nested too deeply for this browser';
  const onOverflow = () => self.postMessage({ type: 'failed', message });
  const start = (/** @type {WebAssembly.Module} */ guest) => runtime.instantiate(guest, onOverflow);
  glue.loadPlugin({ ...runtime, instantiate: start }, engine, code);
  return glue;
}

/** @param {Glue} glue @returns {PluginCore['card']} */
function cardOf(glue) {
  const all = glue.protocols();
  const { key, title, summary } = all[0];
  return { key, title, summary, live: liveOf(glue), transports: all.map(({ transport }) => transport) };
}

/** A live cluster gets the network of the default script, and one request so that it is not idle. @param {Glue} glue */
function liveOf(glue) {
  try {
    const core = new glue.Core('', '1', false);
    const { script, requests } = core.setup();
    core.free();
    /** @type {import('./shapes.js').ParsedScript} */
    const { lines } = glue.parseScript(script);
    const settings = lines
      .filter(({ keyword }) => keyword === 'network' || keyword === 'params')
      .map(({ keyword, args }) => `${keyword} ${args.join(' ')}\n`)
      .join('');
    const example = requests[0]?.example;
    return example ? `${settings}at 2s ${example} at {node}\n` : settings;
  } catch {
    // An invalid default script is reported to the caller that opens it.
    return '';
  }
}
