// A round is an event at one node, and the messages that it causes among some of the nodes, in the order in which they
// are sent. The other messages stay in flight. Uniformly random moves would hardly ever finish an election.
//
// Any message that was ever sent can arrive in a later round, because the step that copies it is inserted afterwards.

import { IN_FLIGHT } from '../world.js';

/** @typedef {import('../world.js').Node} Node */
/** @typedef {import('../world.js').Message} Message */

/** The hops after which a round may be interrupted. A request and its response take two. */
const HOPS = [0, 0, 1, 2, 2, 2, 3, 4];
const ALL_HOPS = 1000;
/** Some protocols never stop sending. */
const DELIVERIES_PER_NODE_MAX = 12;
/** The draws for something that begins a round. */
const TRIES = 5;

/**
 * What a walk is like. Each draws its own, because a step that is rare among many kinds is common among a few (swarm
 * testing, Groce et al. 2012).
 * @param {import('../rng.js').Rng} rng
 */
function drawStyle(rng) {
  return {
    // The weights of what begins a round.
    timer: rng.pick([1, 2, 4, 8]),
    request: rng.pick([2, 4, 8]),
    reboot: rng.pick([0, 0, 1, 3]),
    staleMessage: rng.pick([0, 1, 3]),
    resumption: rng.pick([0, 2, 4]),
    // The rest is in percent. That a round begins at the node of the last one, or else cuts that node off.
    stays: rng.pick([0, 30, 60]),
    deposes: rng.pick([0, 50, 90]),
    // That it reaches all nodes, keeps the last partition, or reaches no majority.
    isConnected: rng.pick([0, 20, 60]),
    keepsPartition: rng.pick([0, 35]),
    isMinority: rng.pick([0, 15, 35]),
    isInterrupted: rng.pick([0, 25, 50, 75]),
    // That a message is left out, or arrives twice in a row.
    loses: rng.pick([0, 0, 0, 10]),
    repeats: rng.pick([0, 0, 0, 0, 50]),
    // That a node which has just sent something reboots.
    forgets: rng.pick([0, 0, 0, 0, 20]),
    // That the round's node gets stale messages when it has just sent something, and at the end.
    isConfused: rng.pick([0, 0, 50]),
    endsWithStale: rng.pick([0, 30, 80]),
    // That a round ends with a request to any node, such as a local read.
    probes: rng.pick([0, 50]),
    /** Whether messages that have arrived can be stale ones too. */
    hasCopies: rng.chance(50),
    /** Whether a node gets no request while it owes an answer. Queues hide what the answers would show. */
    isPatient: rng.chance(50),
  };
}

class Rounds {
  /** The messages with which the present round goes on, if it resumes an earlier one. @type {Message[]} */
  resumed = [];

  /** @param {import('../walker.js').Walk} walk */
  constructor(walk) {
    this.walk = walk;
    this.world = walk.world;
    this.rng = walk.rng;
    this.style = drawStyle(walk.rng);
    /** The node of the last round, and the nodes that it has reached. */
    this.last = walk.node;
    this.side = walk.world.all;
  }

  /** @param {number} first - the index of its first message */
  play(first) {
    const { walk, world, rng, style } = this;
    let node;
    this.resumed = [];
    for (let tries = 0; tries < TRIES && !node; tries++) node = this.open();
    if (!node) return;
    const side = this.drawSide(node);
    for (const message of this.resumed) if (message.to.bit & side) world.deliver(message, true, 1);
    if (rng.chance(style.isInterrupted)) {
      const hops = rng.pick(HOPS);
      this.spread(first, side, hops, node);
      // The next messages may still reach one node.
      if (rng.chance(40)) this.spread(first, node.bit | rng.pick(world.nodes).bit, hops + 1 + rng.below(2), node);
    } else {
      this.spread(first, side, ALL_HOPS, node);
    }
    if (rng.chance(style.endsWithStale)) {
      const caused = world.messages.length;
      this.deliverStale(node, first);
      this.spread(caused, rng.chance(30) ? world.all : side, ALL_HOPS, undefined);
    }
    if (rng.chance(style.probes)) {
      const probed = rng.pick(world.nodes);
      if (probed.owed <= 0) walk.request(probed);
    }
    this.last = node;
    this.side = side;
    walk.milestone(node);
  }

  /** Takes the first step of a round, and returns the round's node unless nothing has happened. */
  open() {
    const { walk, world, rng, style } = this;
    const node = rng.chance(style.stays) ? this.last : rng.pick(world.nodes);
    if (node.state === undefined) return world.restart(node) ? node : undefined;
    let drawn = rng.below(style.timer + style.request + style.reboot + style.staleMessage + style.resumption);
    if (drawn < style.timer) return this.openWithTimer(node);
    drawn -= style.timer;
    if (drawn < style.request) return this.openWithRequest(node);
    drawn -= style.request;
    if (drawn < style.reboot) return walk.reboot(node) ? node : undefined;
    if (world.messages.length === 0) return undefined;
    return drawn - style.reboot < style.staleMessage ? this.openWithStale() : this.openWithResumption();
  }

  /** @param {Node} preferred */
  openWithTimer(preferred) {
    const { nodes } = this.world;
    let node = preferred;
    for (let tries = 0; tries < nodes.length && node.timers.length === 0; tries++) node = this.rng.pick(nodes);
    return this.walk.fire(node) ? node : undefined;
  }

  /** Asks one node after the other until one does something, as a client that looks for the leader. @param {Node} first */
  openWithRequest(first) {
    const { world } = this;
    for (let offset = 0; offset < world.nodes.length; offset++) {
      const node = world.nodes[(first.index + offset) % world.nodes.length];
      const before = world.activity();
      if (!(this.style.isPatient && node.owed > 0)) this.walk.request(node);
      if (world.activity() > before) return node;
    }
    return undefined;
  }

  openWithStale() {
    const { world } = this;
    for (let tries = 0; tries < TRIES; tries++) {
      const message = this.rng.pick(world.messages);
      const before = world.activity();
      if (this.mayBeStale(message)) world.deliver(message, true, 1);
      if (world.activity() > before) return message.to;
    }
    return undefined;
  }

  /** Chooses the messages of one earlier step that are still in flight, mostly of a recent one. */
  openWithResumption() {
    const { messages, fates } = this.world;
    for (let tries = 0; tries < TRIES; tries++) {
      let index = messages.length - 1 - this.rng.below(Math.min(messages.length, this.rng.pick([8, 24, 1000])));
      if (fates[index] !== IN_FLIGHT) continue;
      const { origin, from, to } = messages[index];
      while (index > 0 && messages[index - 1].origin === origin) index--;
      const first = index;
      for (; messages[index]?.origin === origin; index++)
        if (fates[index] === IN_FLIGHT) this.resumed.push(messages[index]);
      // A response goes on at its receiver.
      return index - first > 1 ? from : to;
    }
    return undefined;
  }

  /** The set of nodes that a round reaches, with its own. @param {Node} node */
  drawSide(node) {
    const { world, rng, style, last } = this;
    if (rng.chance(style.isConnected)) return world.all;
    if (this.side !== world.all && rng.chance(style.keepsPartition)) {
      return this.side & node.bit ? this.side : world.all & ~this.side;
    }
    let count = world.nodes.length;
    // A quorum may be larger than a majority.
    const quorum = rng.chance(75) ? (count >> 1) + 1 : Math.max(count - 1, 1);
    const size = rng.chance(style.isMinority) ? 1 + rng.below(Math.max(count >> 1, 1)) : quorum;
    let side = world.all;
    let other = rng.chance(style.deposes) ? last : node;
    while (count > size) {
      if (other !== node && side & other.bit) {
        side &= ~other.bit;
        count--;
      }
      other = rng.pick(world.nodes);
    }
    return side;
  }

  /**
   * Delivers the messages from an index on that go to one side, and those that they cause.
   * @param {number} first @param {number} side @param {number} hopsMax @param {Node | undefined} node - the round's
   */
  spread(first, side, hopsMax, node) {
    const { world, rng, style } = this;
    const { messages, fates } = world;
    const losesEarlier = rng.chance(50);
    let left = DELIVERIES_PER_NODE_MAX * world.nodes.length;
    for (let index = first; index < messages.length && left > 0; index++) {
      const message = messages[index];
      if (fates[index] !== IN_FLIGHT || !(message.to.bit & side) || message.hops > hopsMax) continue;
      if (style.loses && rng.chance(style.loses)) continue;
      left--;
      const before = messages.length;
      world.deliver(message, losesEarlier);
      if (style.repeats && rng.chance(style.repeats)) world.deliver(message, false);
      if (messages.length === before) continue;
      if (message.to === node && rng.chance(style.isConfused)) this.deliverStale(node, first);
      else if (style.forgets && rng.chance(style.forgets)) this.walk.reboot(message.to);
    }
  }

  /** @param {Message} message */
  mayBeStale(message) {
    return this.style.hasCopies ? this.world.canArrive(message) : this.world.fates[message.index] === IN_FLIGHT;
  }

  /** Delivers some of the messages before an index to a node. A correct one ignores most. @param {Node} node @param {number} end */
  deliverStale(node, end) {
    const { world, rng } = this;
    const { messages } = world;
    const stale = [];
    for (let index = 0; index < end; index++) {
      if (messages[index].to === node && this.mayBeStale(messages[index])) stale.push(messages[index]);
    }
    for (let count = rng.pick([1, 2, 4, 8]); count > 0 && stale.length > 0; count--) {
      world.deliver(stale.splice(rng.below(stale.length), 1)[0], true, 1);
    }
  }
}

/** @param {import('../walker.js').Walk} walk */
export function walkInRounds(walk) {
  const rounds = new Rounds(walk);
  const count = walk.rng.pick(walk.isShort ? [3, 6, 12] : [8, 16, 32]);
  for (let round = 0; round < count; round++) rounds.play(walk.isFresh && round === 0 ? 0 : walk.world.messages.length);
}
