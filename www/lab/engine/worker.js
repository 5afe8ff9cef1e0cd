/**
 * The worker that hosts one node. The first message carries the compiled module, its key and, for a custom core, the
 * glue's URL. All later messages are batches of calls for `NodeHost` (`src/wasm/node.rs`).
 */

import { createGlue } from '../../../pkg/wasm/glue.js';
import { createGlue as createLabGlue } from '../../../pkg/wasm/lab/glue.js';

/** The module `lab` has a glue of its own, and the smaller cores share one. @param {WebAssembly.Module} module */
function glueOf(module) {
  return WebAssembly.Module.exports(module).some(({ name }) => name === 'loadPlugin') ? createLabGlue() : createGlue();
}

/** @param {ReturnType<typeof createGlue>} glue @param {{module: WebAssembly.Module, key: string}} first */
function host({ NodeHost, initSync }, { module, key }) {
  initSync({ module });
  const node = new NodeHost(key);
  return (/** @type {MessageEvent} */ event) => node.hear(event);
}

/** @param {{module: WebAssembly.Module, key: string, core: string, plugin?: object}} first */
async function hostCustom(first) {
  /** @type {MessageEvent[]} */
  const early = [];
  self.onmessage = (event) => early.push(event);
  const hear = await import(first.core)
    .then((loaded) => (first.plugin ? loaded.startProgram(first.plugin) : loaded))
    .then((glue) => host(glue, first))
    // The page only listens after sending a batch, so report the error in response to one.
    .catch((error) => () => self.postMessage({ type: 'failed', message: `${first.core} did not load: ${error}` }));
  self.onmessage = hear;
  for (const event of early) hear(event);
}

self.onmessage = ({ data }) => {
  // A rejection would not reach the page's `onerror`.
  if (data.core) hostCustom(data).catch(reportError);
  else self.onmessage = host(glueOf(data.module), data);
};

// A message posted to the worker before this line would be lost, so the page waits for `hello`.
self.postMessage({ type: 'hello' });
