/**
 * One node, in a worker of its own. The first message has the compiled module and its key, and for a custom core the
 * URL of its glue. All others are batches of calls, which the core answers itself (`NodeHost` in `src/wasm/node.rs`).
 */

// The glue is the same for the cores of all built-in protocols.
import { createGlue } from '../../pkg/wasm/glue.js';

/** @param {ReturnType<typeof createGlue>} glue @param {{module: WebAssembly.Module, key: string}} first */
function host({ NodeHost, initSync }, { module, key }) {
  initSync({ module });
  const node = new NodeHost(key);
  return (/** @type {MessageEvent} */ event) => node.hear(event);
}

/** @param {{module: WebAssembly.Module, key: string, core: string}} first */
async function hostCustom(first) {
  /** @type {MessageEvent[]} */
  const early = [];
  self.onmessage = (event) => early.push(event);
  const hear = await import(first.core)
    .then((glue) => host(glue, first))
    // The page listens only once it has sent a batch, so that is when it is told.
    .catch((error) => () => self.postMessage({ type: 'failed', message: `${first.core} did not load: ${error}` }));
  self.onmessage = hear;
  for (const event of early) hear(event);
}

self.onmessage = ({ data }) => {
  // A rejection would not reach the page's `onerror`.
  if (data.core) hostCustom(data).catch(reportError);
  else self.onmessage = host(createGlue(), data);
};

// A message that is posted before this line would be lost, so the page waits for it.
self.postMessage({ type: 'hello' });
