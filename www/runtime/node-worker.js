/** The script of all workers of a cluster. Its first message says whether it is the hub or a node. */

import { hostNode } from './hosted-node.js';
import { Hub } from './hub.js';
import { importBuiltIn } from './platform.js';

async function listen() {
  /** @type {MessagePort} */
  const parent = 'postMessage' in globalThis ? globalThis : (await importBuiltIn('node:worker_threads')).parentPort;
  parent.onmessage = (/** @type {{data: import('./start-worker.js').Role}} */ { data: role }) => {
    if (role === 'hub') new Hub(parent);
    else hostNode(role.program, role.port ?? parent);
  };
  // A message that is posted before this line can be lost.
  parent.postMessage('listening');
}

void listen();
