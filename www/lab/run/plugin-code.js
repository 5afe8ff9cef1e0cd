/**
 * A plug-in's code on its way in and out: from a file, and in a link or a saved run. JavaScript travels as its source
 * where the user shares or saves it. Anywhere else a checksum stands for it, as it always does for a wasm module.
 */

import { readText } from '../engine/text-file.js';
import { crc32 } from '../../runtime/crc32.js';
import { withoutMappedFiles } from './source-map.js';

/** @typedef {import('../engine/plugins.js').Plugin} Plugin */
/**
 * `isJs`: the checksum is that of a JavaScript source.
 * @typedef {{name: string, js?: string, crc32?: number, isJs?: boolean, from?: Plugin['from']}} StoredPlugin
 */

/** @param {Blob} file @param {string} name @returns {Promise<Plugin>} */
export async function readPlugin(file, name) {
  const isWasm = (await file.slice(0, 4).text()) === '\0asm';
  return isWasm ? { wasm: new Uint8Array(await file.arrayBuffer()) } : { js: await readText(file, name) };
}

/** The plug-in of a run, unless it is a shipped one. @param {{core?: string | Plugin} | undefined} setup */
export function ownPlugin(setup) {
  return typeof setup?.core === 'object' && !setup.core.shipped ? setup.core : undefined;
}

/** Each save of a run asks again. @type {WeakMap<Plugin, {js: string | undefined, sum: number}>} */
const sharedForms = new WeakMap();

/** @param {Plugin} plugin */
function sharedForm(plugin) {
  let form = sharedForms.get(plugin);
  if (!form) {
    const js = plugin.js && withoutMappedFiles(plugin.js);
    form = { js, sum: crc32(plugin.wasm ?? new TextEncoder().encode(js)) };
    sharedForms.set(plugin, form);
  }
  return form;
}

/** The source as it may leave the page; undefined for a wasm module. @param {Plugin | undefined} plugin */
export const sharedSource = (plugin) => plugin && sharedForm(plugin).js;

/**
 * Names the source that sharing a run gives away; empty if there is none.
 * @param {import('../engine/messages.js').Setup | undefined} setup
 */
export function sourceWords(setup) {
  return ownPlugin(setup)?.js === undefined ? '' : `the whole source of the protocol “${setup?.protocol.key}”`;
}

/**
 * The field `plugin` of a link or a saved run, if the run needs it.
 * @param {import('../engine/messages.js').Setup} setup
 * @param {{hasSource: boolean}} content
 * @returns {{plugin?: StoredPlugin}}
 */
export function storedPlugin(setup, { hasSource }) {
  const own = ownPlugin(setup);
  if (!own) return {};
  const { js, sum } = sharedForm(own);
  const code = js !== undefined && hasSource ? { js } : { crc32: sum, ...(js !== undefined && { isJs: true }) };
  return { plugin: { name: setup.protocol.key, ...code, from: own.from } };
}

/** A source in a page's HTML has other line endings, and blanks around it. @param {string} js */
const asInline = (js) => js.replace(/\r\n?/g, '\n').trim();

/** Whether a link or a saved run was made with this plug-in. @param {StoredPlugin} stored @param {Plugin} [plugin] */
export function isSameCode(stored, plugin) {
  if (!plugin) return false;
  const { js, sum } = sharedForm(plugin);
  if (stored.js !== undefined) return js !== undefined && asInline(withoutMappedFiles(stored.js)) === asInline(js);
  return stored.crc32 === sum && Boolean(stored.isJs) === (js !== undefined);
}

/**
 * The plug-in that a link or a saved run is played with.
 * @param {StoredPlugin | undefined} stored
 * @param {Plugin | undefined} own - the element's
 * @returns {Plugin | undefined}
 */
export function restorePlugin(stored, own) {
  if (!stored || isSameCode(stored, own)) return own;
  const { name, js, isJs, from } = stored;
  if (js !== undefined) return { js, from };
  if (!isJs) throw new Error(`It needs the wasm plug-in “${name}” that it was made with: open that file first.`);
  throw new Error(
    `It does not contain the source of “${name}”: open that file first, or ask for the link that “Copy link” gives.`,
  );
}
