/** A cluster's bus as the page sees it. An idle bus here checks each change at once, and the hub's then makes it. */

import { LocalBus } from './bus.js';

/** @import { Bus, BusConditions, Cluster, Problem } from './types/runtime.js' */
/** @import { Links } from './bus.js' */

/** A program's arrays may be proxies, which cannot be posted. @param {readonly (readonly string[])[]} lists */
const copyOf = (lists) => Array.from(lists, (list) => [...list]);

/** @implements {Bus} */
export class ClusterBus {
  /** @type {Map<string, (packet: string) => void>} */
  #receivers = new Map();
  #idle;
  #hub;
  #cluster;
  #onProblem;

  /**
   * @param {BusConditions} conditions
   * @param {import('./remote.js').Remote<import('./hub.js').Hub>} hub
   * @param {Pick<Cluster, 'members' | 'isUp'>} cluster
   * @param {(problem: Problem) => void} onProblem
   */
  constructor(conditions, hub, cluster, onProblem) {
    this.#idle = new LocalBus(conditions);
    this.#idle.watcher = {
      get members() {
        return cluster.members;
      },
      onChange() {},
      onLoss() {},
    };
    this.#hub = hub;
    this.#cluster = cluster;
    this.#onProblem = onProblem;
  }

  get conditions() {
    return this.#idle.conditions;
  }

  networkLine() {
    return this.#idle.networkLine();
  }

  /** @param {BusConditions} changes */
  configure(changes) {
    this.#idle.configure(changes);
    this.#hub.notify('changeBus', 'configure', this.conditions);
  }

  /** @param {readonly (readonly string[])[]} groups */
  partition(groups) {
    this.#idle.partition(groups);
    this.#hub.notify('changeBus', 'partition', copyOf(groups));
  }

  /** @param {Links} links */
  cut(links) {
    this.#idle.cut(links);
    this.#hub.notify('changeBus', 'cut', copyOf(links));
  }

  /** @param {Links} [links] */
  heal(links) {
    this.#idle.heal(links);
    this.#hub.notify('changeBus', 'heal', links && copyOf(links));
  }

  /** @param {string} name @param {(packet: string) => void} receive */
  open(name, receive) {
    const isNodeUp = this.#cluster.members.includes(name) && this.#cluster.isUp(name);
    if (isNodeUp || this.#receivers.has(name)) throw new Error(`The name ${name} is in use.`);
    this.#receivers.set(name, receive);
    this.#hub.call('openEndpoint', name).catch(({ message }) => this.#onProblem({ name, kind: 'transport', message }));
    let isOpen = true;
    return {
      send: (/** @type {string} */ to, /** @type {string} */ packet) => {
        if (isOpen) this.#hub.notify('send', name, to, packet);
      },
      close: () => {
        if (!isOpen) return;
        isOpen = false;
        this.#receivers.delete(name);
        this.#hub.notify('closeEndpoint', name);
      },
    };
  }

  /** Passes on a packet from the hub. @param {string} name @param {string} packet */
  deliver(name, packet) {
    this.#receivers.get(name)?.(packet);
  }
}
