// The `ctx` that handlers get in a walk. Its methods act on the world at once, and check only what is cheap to check:
// the simulator's runs report the other mistakes.

/** @typedef {import('./world.js').World} World */
/** @typedef {import('./world.js').Node} Node */

export class WalkContext {
  /** @param {World} world @param {Node} node */
  constructor(world, node) {
    const { nodes, parts, rules, params } = world.cluster.ctx;
    const others = world.nodes.filter((other) => other !== node);
    const peers = others.map((other) => other.name);
    /** @param {string} name */
    const named = (name) => {
      const found = world.byName.get(name);
      if (!found) throw new Error(`there is no node ${name}`);
      return found;
    };
    // The prelude's class has accessors with some of these names, so they have to be defined and not assigned.
    const fields = {
      me: node.name,
      nodes,
      rules,
      params,
      parts,
      part: parts && Object.keys(parts).find((part) => parts[part]?.includes(node.name)),
      majority: (nodes.length >> 1) + 1,
      diskGeneration: 0,
      now: undefined,
      get peers() {
        return peers.slice();
      },
      /** @param {string} to @param {string} kind @param {unknown} body */
      send(to, kind, body = {}) {
        world.post(node, named(to), kind, world.pack(kind, body));
      },
      /** @param {string} kind @param {unknown} body */
      broadcast(kind, body = {}) {
        const json = world.pack(kind, body);
        for (let index = 0; index < others.length; index++) world.post(node, others[index], kind, json);
      },
      /** @param {string} to @param {string} kind @param {unknown} body */
      tell(to, kind, body = {}) {
        const json = world.pack(kind, body);
        if (to === node.name) world.told.push({ kind, json });
        else world.post(node, named(to), kind, json);
      },
      /** @param {string} kind @param {unknown} body */
      tellAll(kind, body = {}) {
        const json = world.pack(kind, body);
        world.told.push({ kind, json });
        for (let index = 0; index < others.length; index++) world.post(node, others[index], kind, json);
      },
      /** @param {string} id @param {number} minMs */
      setTimer(id, minMs, maxMs = minMs) {
        world.schedule?.setTimer(node, id, minMs, maxMs);
        if (!node.timers.includes(id) && world.timerOf(id).mayBeEarly && node.mayForce) node.timers.push(id);
      },
      /** @param {string} id */
      cancelTimer(id) {
        world.schedule?.cancelTimer(node, id);
        const index = node.timers.indexOf(id);
        if (index >= 0) node.timers.splice(index, 1);
      },
      /** @param {Record<string, unknown>} values */
      save(values) {
        world.writes++;
        for (const key in values) {
          const value = values[key];
          node.disk[key] = typeof value === 'object' && value !== null ? [world.stringify(value)] : value;
        }
      },
      /** @param {string} request @param {unknown} text */
      reply(request, text = 'ok', status = 'done') {
        if (typeof request !== 'string') throw new TypeError('cannot reply');
        world.replies.push({ request, status, text: String(text) });
      },
      note() {},
    };
    Object.defineProperties(this, Object.getOwnPropertyDescriptors(fields));
  }
}
