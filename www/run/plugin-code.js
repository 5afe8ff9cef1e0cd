/**
 * A plug-in's code on its way in and out: from a file, and in a link or a saved run. JavaScript travels as its source.
 * A wasm module is too large for that, so only its checksum does.
 */

import { readText } from '../engine/text-file.js';
import { crc32 } from '../engine/crc32.js';

/** @typedef {import('../engine/plugins.js').Plugin} Plugin */
/** @typedef {{name: string, js?: string, crc32?: number, from?: Plugin['from']}} StoredPlugin */

/** @param {Blob} file @param {string} name @returns {Promise<Plugin>} */
export async function readPlugin(file, name) {
  const isWasm = (await file.slice(0, 4).text()) === '\0asm';
  return isWasm ? { wasm: new Uint8Array(await file.arrayBuffer()) } : { js: await readText(file, name) };
}

/** The plug-in of a run, unless it is a shipped one. @param {{core?: string | Plugin} | undefined} setup */
export function ownPlugin(setup) {
  return typeof setup?.core === 'object' && !setup.core.shipped ? setup.core : undefined;
}

/** @param {Plugin & {crc32?: number}} plugin */
const sumOf = (plugin) => plugin.wasm && (plugin.crc32 ??= crc32(plugin.wasm));

/**
 * The field `plugin` of a link or a saved run, if the run needs it.
 * @param {import('../engine/messages.js').Setup} setup
 * @returns {{plugin?: StoredPlugin}}
 */
export function storedPlugin(setup) {
  const own = ownPlugin(setup);
  return own ? { plugin: { name: setup.protocol.key, js: own.js, crc32: sumOf(own), from: own.from } } : {};
}

/**
 * The plug-in that a link or a saved run is played with.
 * @param {StoredPlugin | undefined} stored
 * @param {Plugin | undefined} own - the element's
 * @returns {Plugin | undefined}
 */
export function restorePlugin(stored, own) {
  if (!stored) return own;
  const { name, js, from } = stored;
  if (own && (js === undefined ? sumOf(own) === stored.crc32 : js === own.js)) return own;
  if (js !== undefined) return { js, from };
  throw new Error(`It needs the wasm plug-in “${name}” that it was made with: open that file first.`);
}
