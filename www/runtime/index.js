/** The entry point `consensus-lab/runtime`. `types/runtime.d.ts` documents it. */

import { checkObject, checkTexts, invalid } from './checks.js';
import { openCluster } from './cluster.js';
import { openNode } from './node.js';
import { loadProtocol } from './step.js';

export { broadcastTransport } from './broadcast.js';
export { createBus } from './bus.js';
export { joinGroup } from './group/join.js';
export { indexedDbStore, memoryStore } from './stores.js';
export { loadProtocol };

/** @import { RunOptions } from './types/runtime.js' */

const RUN_OPTIONS = ['protocol', 'members', 'rules', 'params', 'onStep', 'onProblem'];

/** @param {RunOptions} options */
async function protocolOf({ protocol }) {
  if (typeof protocol !== 'object' || !protocol || !('start' in protocol)) return loadProtocol(protocol);
  return /** @type {import('./protocol.js').LoadedProtocol} */ (protocol);
}

/** @param {readonly string[]} left @param {string[]} names */
function checkLeft(left, names) {
  for (const name of checkTexts('left', left))
    if (!names.includes(name)) throw invalid('name in “left”', `one of ${names.join(', ')}`, name);
  if (names.every((name) => left.includes(name))) throw new Error('All nodes have left, so none can start.');
}

/** @param {import('./types/runtime.js').NodeOptions} options @returns {Promise<import('./types/runtime.js').RunningNode>} */
export async function runNode(options) {
  checkObject('options', options, [...RUN_OPTIONS, 'name', 'transport', 'store', 'joinMs', 'contact']);
  return openNode(await protocolOf(options), options);
}

/** @param {import('./types/runtime.js').ClusterOptions} options @returns {Promise<import('./types/runtime.js').Cluster>} */
export async function startCluster(options) {
  checkObject('options', options, [...RUN_OPTIONS, 'added', 'left', 'bus', 'store', 'record']);
  const { program, version, start } = await protocolOf(options);
  const { members, rules, params, added = [], left = [] } = options;
  // This reports an invalid setting before any worker starts.
  const first = { name: members?.[0] ?? '', members, rules, params };
  if (checkTexts('added', added).length > 0 && options.record)
    throw new Error('A recording must begin before any node is added.');
  const { node } = start(first, { added });
  const script = [
    'title A real-time cluster',
    `protocol ${program.name}`,
    ...(program.sockets ? ['transport sockets'] : []),
    `nodes ${members.join(' ')}`,
    node.settings(),
    'seed 1',
  ];
  node.free();
  checkLeft(left, [...members, ...added]);
  if (left.length > 0 && options.record) throw new Error('A recording must begin before any node has left.');
  const validate = (/** @type {object} */ changes) => start({ ...first, ...changes }).node.free();
  return openCluster(
    program,
    { ...options, validate },
    { script: script.join('\n'), version: version.replace(/\+.*/, '') },
  );
}
