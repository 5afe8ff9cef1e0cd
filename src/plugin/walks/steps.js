// The steps of a walk as the host knows them: `WalkStep` in walker.rs of the API.

/** @typedef {import('./world.js').World} World */
/**
 * @typedef {object} PortableStep
 * @property {number} serial
 * @property {number} node
 * @property {any} event  a word, or an object with one of the keys `deliver`, `fire` and `request`
 */

/** @param {Pick<World, 'nodes' | 'steps' | 'messages'>} walk @returns {PortableStep[]} */
export function portableSteps({ nodes, steps, messages }) {
  /** @param {import('./world.js').Message} message */
  const describe = ({ index, origin, to }) => {
    let nth = 0;
    for (let at = index - 1; messages[at]?.origin === origin; at--) if (messages[at].to === to) nth++;
    return { origin, nth };
  };
  return steps.map(({ kind, node, what }, index) => ({
    serial: nodes.length + index,
    node: node.index,
    event: what === undefined ? kind : { [kind]: kind === 'deliver' ? describe(what) : what },
  }));
}

/**
 * Starts the cluster, and takes those of the steps that are possible.
 * @param {World} world
 * @param {PortableStep[]} steps
 * @param {(sent: number) => void} [after] - is called after each step, with the number of messages that it has sent
 */
export function replaySteps(world, steps, after) {
  world.start();
  /** The messages of each step, by the serial number that it had. */
  const sent = new Map(world.nodes.map(({ index }) => [index, world.messages.filter((it) => it.origin === index)]));
  for (const { serial, node, event } of steps) {
    const before = world.messages.length;
    if (takeStep(world, world.nodes[node], event, sent)) {
      // On an ordered link, older messages may have had to arrive first.
      const own = world.messages.slice(before).filter((message) => message.origin === world.serial);
      sent.set(serial, own);
    }
    after?.(world.messages.length - before);
  }
}

/**
 * @param {World} world
 * @param {import('./world.js').Node} node
 * @param {PortableStep['event']} event
 * @param {Map<number, import('./world.js').Message[]>} sent
 */
function takeStep(world, node, event, sent) {
  if (event === 'crash') return world.crash(node);
  if (event === 'wipe') return world.wipe(node);
  if (event === 'restart') return world.restart(node);
  if (event.fire !== undefined) return world.fire(node, event.fire);
  if (event.request) return world.request(node, event.request.index, event.request.value);
  const message = sent.get(event.deliver.origin)?.filter(({ to }) => to === node)[event.deliver.nth];
  return message !== undefined && world.deliver(message, true);
}
