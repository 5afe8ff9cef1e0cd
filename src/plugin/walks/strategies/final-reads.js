// Ends a walk with a read at each node, which hears only the responses to its earlier messages of the same kind. A
// node that takes one for the new response answers from an old state. Other walks rarely get there: fresh responses
// mostly come first, and a state does not show which old ones there are.

/** @typedef {import('../world.js').World} World */
/** @typedef {import('../world.js').Message} Message */

/** The most that one read hears. A long walk has many alike, such as the responses to heartbeats. */
const OLD_RESPONSES_MAX = 16;

/** @param {import('../walker.js').Walk} walk */
export function readWithOldResponses({ world, rng }) {
  const { messages, cluster } = world;
  for (const node of world.nodes) {
    const reads = node.requests.flat().filter((index) => cluster.requests[index].operation.verb === 'read');
    if (reads.length === 0 || node.owed > 0) continue;
    const first = messages.length;
    world.request(node, rng.pick(reads));
    const asked = messages.slice(first);
    if (asked.length === 0) continue;
    let left = OLD_RESPONSES_MAX;
    for (let index = first - 1; index >= 0 && left > 0 && node.owed > 0; index--) {
      const message = messages[index];
      const cause = message.to === node ? causeOf(world, message) : undefined;
      const isResponse = cause?.from === node && asked.some(({ kind }) => kind === cause.kind);
      if (isResponse && world.deliver(message, true, 1)) left--;
    }
  }
}

/** The message whose delivery has sent this one, if any. @param {World} world @param {Message} message @returns {Message | undefined} */
function causeOf({ steps, nodes }, { origin }) {
  const step = steps[origin - nodes.length];
  return step?.kind === 'deliver' ? step.what : undefined;
}
