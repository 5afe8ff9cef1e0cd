/**
 * Decides which plug-in runs a script, and keeps the loaded ones. The work is in plugin-host.js, which a page without
 * a plug-in never loads.
 */

import { plugins } from '../../../pkg/wasm/protocols.js';
import { cards } from './cores.js';
import { EngineError, withTimeout } from './engine-error.js';
import { LabError } from './error.js';
import { pluginFiles } from './plugin-files.js';
import { isScript, whatRuns } from './script-text.js';

/** @typedef {import('./messages.js').Plugin} Plugin */
/**
 * @typedef {import('./plugin-host.js').PluginCore & {url: string, source: Plugin, forget: () => void,
 *   tools: () => Promise<import('./plugin-host.js').Glue>}} LoadedPlugin
 */

/** @type {WeakMap<Plugin, Promise<LoadedPlugin>>} */
const loaded = new WeakMap();
/** @type {Plugin[]} */
const SHIPPED = plugins.map(({ key }) => ({ shipped: key }));

/** @returns {Promise<typeof import('./plugin-host.js')>} */
const loadHost = (url = pluginFiles().host) => withTimeout(import(url), 'The lab could not be loaded.');

/**
 * Loads the plug-in that runs a script: a shipped one, or else the given one unless the protocol is built in.
 * @param {string} script
 * @param {string | Plugin} [given] - the URL of a custom core, which is no plug-in, or a plug-in
 * @returns {Promise<LoadedPlugin | null>}
 */
export async function pluginFor(script, given) {
  const { protocol } = whatRuns(script);
  const isGiven = typeof given === 'object' && cards.every(({ key }) => key !== protocol);
  const source = isGiven ? given : SHIPPED.find(({ shipped }) => shipped === protocol);
  if (!source || !isScript(script)) return null;
  // A failure belongs to the runs that have met it, and may have stopped their instance for good.
  const earlier = await loaded.get(source)?.catch(() => null);
  if (earlier && !earlier.glue.pluginFailure()) return earlier;
  const page = { cards, EngineError, LabError, forget: () => loaded.delete(source) };
  const loading = loadHost().then((host) => host.openForPage(pluginFiles(), source, page));
  loaded.set(source, loading);
  return loading;
}

/** The source of a shipped plug-in, or without a name that of the template. @param {string} [name] */
export async function pluginSource(name) {
  return (await loadHost()).sourceOf(pluginFiles(), name);
}
