/**
 * The model checker's worker. It receives one search config, and posts progress several times a second and once more at
 * the end. The page cancels a search by terminating the worker; reported results remain valid. The worker also exports
 * runs as ITF.
 *
 * A search that can use more cores asks for lanes: further workers with the same config, whose reports the page passes
 * on to it.
 *
 * @typedef {import('./messages.js').SearchQuery} SearchQuery
 * @typedef {{type: 'hello'} | {type: 'known', known: {isOver: boolean}} | {type: 'itf', text: string}
 *   | {type: 'failed', message: string} | {type: 'wants-lanes'} | {type: 'lane', report: unknown}} FromChecker
 */

import { createGlue } from '../../../pkg/wasm/lab/glue.js';
import { wasmBeside } from './custom-core.js';

/** The interval between progress reports. */
const REPORT_EVERY_MS = 150;

/** @param {FromChecker} message */
function post(message) {
  self.postMessage(message);
}

/** @typedef {{module: string, core?: string}} Source - the URLs of the checker, and of a custom core's glue */

/**
 * @param {{plugin: import('./plugins.js').Plugin, files: ReturnType<typeof import('./plugin-files.js').pluginFiles>}} source
 * @returns {Promise<ReturnType<typeof createGlue>>}
 */
async function loadPlugin({ plugin, files }) {
  const { openPlugin } = await import(files.host);
  return (await openPlugin(files, plugin)).glue;
}

/** @param {Source} source @returns {Promise<ReturnType<typeof createGlue>>} */
async function load({ module, core, ...others }) {
  if ('plugin' in others) return loadPlugin(/** @type {any} */ (others));
  const glue = core ? await import(core) : createGlue();
  await glue.default({ module_or_path: core ? wasmBeside(core) : module });
  return glue;
}

/** The latest report of each lane, until it is merged. @type {Map<number, unknown>} */
const laneReports = new Map();

/** @param {Source & {kind: string, asked: SearchQuery & {limitMs?: number}, lane?: number}} question */
async function search({ kind, asked: { limitMs, ...asked }, lane, ...source }) {
  const glue = await load(source);
  // The lanes of a test are ordinary searches.
  const helper = lane ? new glue.Checker('search', asked) : null;
  if (lane) helper?.setLane(lane);
  const checker = helper ?? (kind === 'test' ? new glue.TestSession(asked, limitMs) : new glue.Checker(kind, asked));
  const hasLanes = !lane && checker.hasLanes();
  if (hasLanes) post({ type: 'wants-lanes' });
  const report = () =>
    post(helper ? { type: 'lane', report: helper.laneReport() } : { type: 'known', known: checker.known() });
  let reportedAt = -Infinity;
  while (!checker.advance()) {
    if (performance.now() - reportedAt < REPORT_EVERY_MS) continue;
    report();
    reportedAt = performance.now();
    // Messages arrive only between tasks.
    if (hasLanes) await new Promise((resolve) => setTimeout(resolve));
    for (const [number, latest] of laneReports) checker.mergeLane(number, latest);
    laneReports.clear();
  }
  report();
}

/** @param {Source & {script: string, frames: number}} run */
async function write({ script, frames, ...source }) {
  const { toItf } = await load(source);
  post({ type: 'itf', text: toItf(script, frames) });
}

self.onmessage = ({ data }) => {
  if ('report' in data) return void laneReports.set(data.lane, data.report);
  ('script' in data ? write(data) : search(data)).catch((error) => {
    // Running out of memory causes a trap. Earlier reports remain valid.
    const isTrap = error instanceof WebAssembly.RuntimeError;
    const message = typeof error?.message === 'string' ? error.message : String(error);
    post({ type: 'failed', message: isTrap ? 'The search ran out of memory.' : message });
  });
};

// A message posted to the worker before this line would be lost, so the page waits for `hello`.
post({ type: 'hello' });
