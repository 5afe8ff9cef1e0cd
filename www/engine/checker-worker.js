/**
 * The model checker's worker. It receives one search config, and posts progress several times a second and once more at
 * the end. The page cancels a search by terminating the worker; reported results remain valid. The worker also exports
 * runs as ITF.
 *
 * @typedef {import('./messages.js').HuntAsked} HuntAsked
 * @typedef {{type: 'hello'} | {type: 'known', known: {isOver: boolean}} | {type: 'itf', text: string}
 *   | {type: 'failed', message: string}} FromChecker
 */

import * as builtIn from '../../pkg/checker/core.js';
import { wasmBeside } from './custom-core.js';

/** The interval between progress reports. */
const REPORT_EVERY_MS = 150;

/** @param {FromChecker} message */
function post(message) {
  self.postMessage(message);
}

/** @typedef {{module: string, core?: string}} Source - the URLs of the first checker, and of another module's glue */

/**
 * @param {{plugin: import('./plugins.js').Plugin, files: ReturnType<typeof import('./plugin-files.js').pluginFiles>}} source
 * @returns {Promise<typeof builtIn>}
 */
async function loadPlugin({ plugin, files }) {
  const { openTools } = await import(files.host);
  return openTools(files, plugin);
}

/** @param {Source} source @returns {Promise<typeof builtIn>} */
async function load({ module, core, ...others }) {
  if ('plugin' in others) return loadPlugin(/** @type {any} */ (others));
  const glue = core ? await import(core) : builtIn;
  await glue.default({ module_or_path: core ? wasmBeside(core) : module });
  return glue;
}

/** @param {Source & {kind: string, asked: HuntAsked}} question */
async function search({ kind, asked, ...source }) {
  const { Checker } = await load(source);
  const checker = new Checker(kind, asked);
  let reportedAt = -Infinity;
  while (!checker.advance()) {
    if (performance.now() - reportedAt < REPORT_EVERY_MS) continue;
    post({ type: 'known', known: checker.known() });
    reportedAt = performance.now();
  }
  post({ type: 'known', known: checker.known() });
}

/** @param {Source & {script: string, frames: number}} run */
async function write({ script, frames, ...source }) {
  const { toItf } = await load(source);
  post({ type: 'itf', text: toItf(script, frames) });
}

self.onmessage = ({ data }) => {
  ('script' in data ? write(data) : search(data)).catch((error) => {
    // Running out of memory causes a trap. Earlier reports remain valid.
    const isTrap = error instanceof WebAssembly.RuntimeError;
    const message = typeof error?.message === 'string' ? error.message : String(error);
    post({ type: 'failed', message: isTrap ? 'The search ran out of memory.' : message });
  });
};

// A message posted to the worker before this line would be lost, so the page waits for `hello`.
post({ type: 'hello' });
