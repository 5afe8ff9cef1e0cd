/** The compiled step modules of a page, which it can ask for before it starts a cluster. */

import { readWasm } from './platform.js';
import { stepFile } from './step-files.js';

/** By URL. @type {Map<string, Promise<WebAssembly.Module>>} */
const modules = new Map();

/**
 * Compiles a file once. After a failure, the next call tries again.
 * @param {URL} url
 * @param {(bytes: Uint8Array) => Uint8Array} [prepare]
 */
export function compiled(url, prepare = (bytes) => bytes) {
  const compile = async () => WebAssembly.compile(/** @type {BufferSource} */ (prepare(await readWasm(url))));
  const module = modules.get(url.href) ?? compile();
  modules.set(url.href, module);
  module.catch(() => modules.delete(url.href));
  return module;
}

/** @param {string} key - a protocol's, or `plugin` */
export const stepModule = (key) => compiled(stepFile(key));
