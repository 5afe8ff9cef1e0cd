/** A bus within one thread: a transport with latency, loss and partitions. Each link delivers in order. */

import { checkNumber, checkObject, checkTexts, checkWhole, invalid } from './checks.js';

/** @import { Bus, BusConditions } from './types/runtime.js' */
/** @typedef {readonly (readonly [string, string])[]} Links */
/** @typedef {{packet: string, dueMs: number}} Flight */

/**
 * What a cluster learns of its bus.
 * @typedef {object} Watcher
 * @property {readonly string[]} members - the only names that a fault may have
 * @property {(line: string) => void} onChange - a fault or a repair, as the line of a script
 * @property {(packet: string, from: string, cause: import('./recorder.js').Cause) => void} onLoss
 */

/** Further packets on a link are lost. */
const FLIGHTS_MAX = 4096;
const LATENCY_MS_MAX = 60_000;

/** @param {BusConditions} [conditions] @returns {Bus} */
export function createBus(conditions = {}) {
  return new LocalBus(conditions);
}

/** @implements {Bus} */
export class LocalBus {
  conditions = { latencyMs: 0, jitterMs: 0, loss: 0 };
  /** @type {Watcher | null} */
  watcher = null;
  /** @type {Map<string, (packet: string) => void>} */
  #receivers = new Map();
  /** The links with packets in flight. @type {Map<string, {flights: Flight[], timer?: ReturnType<typeof setTimeout>}>} */
  #links = new Map();
  /** Each node's group, during a partition. @type {Map<string, number> | null} */
  #groups = null;
  /** Whether a link works, if it was cut or healed after that. @type {Map<string, boolean>} */
  #overrides = new Map();

  /** @param {BusConditions} conditions */
  constructor(conditions) {
    this.configure(conditions);
  }

  /** @param {string} name @param {(packet: string) => void} receive */
  open(name, receive) {
    if (this.#receivers.has(name)) throw new Error(`The name ${name} is in use.`);
    this.#receivers.set(name, receive);
    let isOpen = true;
    return {
      send: (/** @type {string} */ to, /** @type {string} */ packet) => {
        if (isOpen) this.#send(name, to, packet);
      },
      close: () => {
        if (isOpen) this.#leave(name);
        isOpen = false;
      },
    };
  }

  /** @param {BusConditions} changes */
  configure(changes) {
    checkObject('conditions', changes, Object.keys(this.conditions));
    this.conditions = {
      latencyMs: checkWhole('latencyMs', changes.latencyMs ?? this.conditions.latencyMs, LATENCY_MS_MAX),
      jitterMs: checkWhole('jitterMs', changes.jitterMs ?? this.conditions.jitterMs, LATENCY_MS_MAX),
      loss: checkNumber('loss', changes.loss ?? this.conditions.loss, 1),
    };
    this.watcher?.onChange(this.networkLine());
  }

  /** Its conditions, as the line of a script. */
  networkLine() {
    const { latencyMs, jitterMs, loss } = this.conditions;
    return `network latency=${latencyMs}ms jitter=${jitterMs}ms loss=${Number((loss * 100).toFixed(4))}%`;
  }

  /** @param {readonly (readonly string[])[]} groups */
  partition(groups) {
    const names = this.#namesIn('groups', groups);
    const twice = names.find((name, index) => names.indexOf(name) !== index);
    if (twice !== undefined) throw new Error(`${twice} is named twice in the partition.`);
    this.#groups = new Map(groups.flatMap((group, index) => group.map((name) => [name, index])));
    this.#overrides.clear();
    const alone = this.watcher?.members.filter((name) => !names.includes(name)) ?? [];
    const sides = [...groups.map((group) => group.join(' ')).filter(Boolean), ...alone];
    this.watcher?.onChange(sides.length > 1 ? `partition ${sides.join(' | ')}` : 'merge');
  }

  /** @param {Links} links */
  cut(links) {
    this.#override('cut', links);
  }

  /** @param {Links} [links] */
  heal(links) {
    if (links !== undefined) return this.#override('heal', links);
    this.#groups = null;
    this.#overrides.clear();
    this.watcher?.onChange('merge');
  }

  /** As in the simulator, a partition does not apply to a node that starts after it. @param {string} name @param {readonly string[]} peers */
  linkNewcomer(name, peers) {
    if (!this.#groups) return;
    for (const peer of peers) {
      this.#overrides.set(keyOf(name, peer), true);
      this.#overrides.set(keyOf(peer, name), true);
    }
  }

  /** @param {'cut' | 'heal'} verb @param {Links} links */
  #override(verb, links) {
    this.#namesIn('links', links);
    const wrong = links.find((link) => link.length !== 2 || link[0] === link[1]);
    if (wrong) throw invalid('link', 'two different names', wrong.join());
    const keys = [...new Set(links.map(([from, to]) => keyOf(from, to)))];
    for (const key of keys) this.#overrides.set(key, verb === 'heal');
    if (keys.length > 0) this.watcher?.onChange(`${verb} ${keys.join(' ')}`);
  }

  /** @param {string} what @param {unknown} lists */
  #namesIn(what, lists) {
    if (!Array.isArray(lists)) throw invalid(what, 'an array of arrays of names', lists);
    const names = lists.flatMap((list) => checkTexts(`item of ${what}`, list));
    const members = this.watcher?.members ?? names;
    const stranger = names.find((name) => !members.includes(name));
    if (stranger !== undefined) throw invalid('node', `one of ${members.join(', ')}`, stranger);
    return names;
  }

  /** @param {string} from @param {string} to */
  #isUp(from, to) {
    const groups = this.#groups;
    const isTogether = !groups || from === to || (groups.has(from) && groups.get(from) === groups.get(to));
    if (this.#overrides.size === 0) return isTogether;
    return this.#overrides.get(keyOf(from, to)) ?? isTogether;
  }

  /** @param {string} from @param {string} to @param {string} packet */
  #send(from, to, packet) {
    const { latencyMs, jitterMs, loss } = this.conditions;
    if (!this.#isUp(from, to)) return this.watcher?.onLoss(packet, from, 'cut');
    if (Math.random() < loss) return this.watcher?.onLoss(packet, from, 'chance');
    if (latencyMs + jitterMs === 0 && this.#links.size === 0) return this.#deliver(from, to, packet);
    const flight = { packet, dueMs: performance.now() + latencyMs + Math.random() * jitterMs };
    const link = this.#links.get(keyOf(from, to));
    if (!link) {
      this.#links.set(keyOf(from, to), { flights: [flight] });
      this.#deliverDue(from, to);
    } else if (link.flights.length < FLIGHTS_MAX) link.flights.push(flight);
    else this.watcher?.onLoss(packet, from, 'full');
  }

  /** @param {string} from @param {string} to */
  #deliverDue(from, to) {
    const link = this.#links.get(keyOf(from, to));
    while (link?.flights[0]) {
      const { packet, dueMs } = link.flights[0];
      const waitMs = dueMs - performance.now();
      if (waitMs > 0) {
        link.timer = setTimeout(() => this.#deliverDue(from, to), Math.ceil(waitMs));
        return;
      }
      link.flights.shift();
      this.#deliver(from, to, packet);
    }
    this.#links.delete(keyOf(from, to));
  }

  /** @param {string} from @param {string} to @param {string} packet */
  #deliver(from, to, packet) {
    const receive = this.#receivers.get(to);
    if (receive && this.#isUp(from, to)) receive(packet);
    else this.watcher?.onLoss(packet, from, receive ? 'cut' : 'down');
  }

  /** A bus that nobody uses keeps no timer. @param {string} name */
  #leave(name) {
    this.#receivers.delete(name);
    if (this.#receivers.size > 0) return;
    for (const { flights, timer } of this.#links.values()) {
      clearTimeout(timer);
      for (const { packet } of flights.splice(0)) this.watcher?.onLoss(packet, name, 'down');
    }
    this.#links.clear();
  }
}

/** A link as a script names it. @param {string} from @param {string} to */
function keyOf(from, to) {
  return `${from} -> ${to}`;
}
