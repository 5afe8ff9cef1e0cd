// A moment of a walk, from which later walks can go on.

import { portableSteps, replaySteps } from './steps.js';

/** @typedef {import('./world.js').World} World */

/** About what a step or a message takes in a snapshot. */
const ITEM_BYTES = 48;

/**
 * @typedef {Pick<import('./world.js').Node, 'version' | 'disk' | 'timers' | 'owed' | 'observed'> &
 *   {state: string, diskGeneration: number}} SavedNode
 */

/**
 * Snapshots share a node that has taken no step between them.
 * @param {World} world @param {import('./world.js').Node} node @param {boolean} isCopied @returns {SavedNode}
 */
function saveNode(world, node, isCopied) {
  const { version, state, owed, observed } = node;
  if (node.saved?.version !== version) {
    node.saved = {
      version,
      state: isCopied && state !== undefined ? world.stringify(state) : '',
      disk: { ...node.disk },
      timers: node.timers.slice(),
      owed,
      observed,
      diskGeneration: node.ctx.diskGeneration,
    };
  }
  return node.saved;
}

export class Snapshot {
  /** @param {World} world */
  constructor(world) {
    const { stringify } = world;
    // An object graph cannot be copied, so its steps are taken again.
    const isCopied = world.plugin.state !== 'memory';
    this.steps = world.steps.slice();
    this.messages = world.messages.slice();
    this.fates = world.fates.slice();
    this.history = isCopied ? stringify(world.history) : '';
    this.clients = world.clients?.copy();
    this.freshValues = world.freshValues;
    this.undecided = world.undecided;
    this.lostDisks = world.lostDisks;
    this.nodes = world.nodes.map((node) => saveNode(world, node, isCopied));
    /** An estimate, with the disks and the bodies of the messages that only it keeps alive. */
    this.bytes = this.history.length + ITEM_BYTES * (this.steps.length + this.messages.length);
    for (const { state } of this.nodes) this.bytes += 4 * state.length + 8 * ITEM_BYTES;
  }

  /** @param {World} world */
  restore(world) {
    if (world.plugin.state === 'memory') {
      replaySteps(world, portableSteps({ nodes: world.nodes, steps: this.steps, messages: this.messages }));
      return;
    }
    world.steps = this.steps.slice();
    world.messages = this.messages.slice();
    world.fates = this.fates.slice();
    world.history = JSON.parse(this.history);
    world.clients = this.clients?.copy();
    world.freshValues = this.freshValues;
    world.undecided = this.undecided;
    world.lostDisks = this.lostDisks;
    world.told = [];
    world.replies = [];
    for (const node of world.nodes) {
      node.saved = this.nodes[node.index];
      const { version, state, disk, timers, owed, observed, diskGeneration } = node.saved;
      node.state = state ? JSON.parse(state) : undefined;
      node.version = version;
      node.watched = undefined;
      node.disk = { ...disk };
      node.timers = timers.slice();
      node.owed = owed;
      node.observed = observed;
      node.ctx.diskGeneration = diskGeneration;
    }
  }
}
