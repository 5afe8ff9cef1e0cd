// One WaterCraft node. It posts the texts that its page shows, by the ids of their elements.

// With a bundler, import these from 'consensus-lab/runtime'.
import { broadcastTransport, memoryStore, runNode } from '../../runtime/index.js';

/** @param {{message: string}} error */
const showError = (error) => postMessage({ status: error.message });

/** @param {import('consensus-lab/runtime').Step} step */
function showCells({ cells: { host, knows, register } }) {
  postMessage({ host: host?.text, knows: knows?.text, register: register?.values.join(', ') });
}

async function start() {
  postMessage({ status: 'Joining …' });
  const node = await runNode({
    protocol: 'watercraft',
    name: self.name,
    members: ['a', 'b', 'c'],
    transport: broadcastTransport('watercraft-in-tabs'),
    store: memoryStore(),
    onStep: showCells,
    onProblem: showError,
  });
  self.onmessage = ({ data }) => {
    node
      .request(data, { waitForLeader: true })
      .then(({ status, text }) => postMessage({ status: `${status}: ${text}` }), showError);
  };
  postMessage({ name: node.name, status: '' });
}

start().catch(showError);
