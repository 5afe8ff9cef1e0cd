/**
 * One node, in a worker of its own. What comes in: the compiled module and its key, then batches of calls, which the
 * core hears and answers itself (`NodeHost` in `src/wasm/node.rs`).
 */

// The glue is the same for the cores of all protocols.
import { createGlue } from '../../pkg/wasm/glue.js';

const { NodeHost, initSync } = createGlue();

/** @type {InstanceType<typeof NodeHost> | null} */
let node = null;

self.onmessage = (event) => {
  if (node) {
    node.hear(event);
    return;
  }
  initSync({ module: event.data.module });
  node = new NodeHost(event.data.key);
};

// A message that is posted before this line would be lost, so the page waits for it.
self.postMessage({ type: 'hello' });
