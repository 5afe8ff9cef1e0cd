/** The compiled step modules of a page, which it can ask for before it starts a cluster. */

import { readWasm } from './platform.js';
import { stepFile } from './step-files.js';

/** @type {Map<string, Promise<WebAssembly.Module>>} */
const compiled = new Map();

/** After a failure, the next call tries again. @param {string} key - the module's */
export function stepModule(key) {
  const module = compiled.get(key) ?? readWasm(stepFile(key)).then((bytes) => WebAssembly.compile(bytes));
  compiled.set(key, module);
  module.catch(() => compiled.delete(key));
  return module;
}
