// A cluster whose states stay in place while time stands still. It does what the simulator does for the same steps, and
// refuses those outside the protocol's fault model.
//
// The simulator turns a state into JSON after each step. This world does so only after `init`, unless `isCopying`. The
// two differ if a step leaves one object in two places, and a later one changes it.
//
// Loops use indices, because in QuickJS an iterator costs as much as a short loop.

import { Clients } from './clients.js';
import { WalkContext } from './context.js';

/** @typedef {import('./clients.js').Request} Request */

/**
 * @typedef {object} Cluster  see `cluster_json` in mod.rs
 * @property {{nodes: string[], parts?: Record<string, string[]>, rules: object, params: object}} ctx
 * @property {{faults: string[], requests: number[]}[]} nodes
 * @property {Request[]} requests  with `freshValue` in them
 * @property {string} freshValue  stands for a number that no other request of a walk has
 * @property {string[]} invariants
 * @property {import('./clients.js').Model | null} model
 * @property {boolean} isOrdered
 * @property {number} lostDisksMax
 * @property {number} nowMs
 * @property {boolean} hasClock
 * @property {string} seed
 * @property {import('./progress.js').Progress | null} progress
 */

/**
 * @typedef {object} Node
 * @property {string} name
 * @property {number} index
 * @property {number} bit  for sets of nodes
 * @property {any} ctx
 * @property {any} state  undefined while it is down
 * @property {number} version  identifies its state among those of all walks
 * @property {import('./snapshot.js').SavedNode | undefined} saved  as its last snapshot has it
 * @property {unknown} watched  undefined until it is needed
 * @property {string} observed  the JSON that `observe` has last seen of it
 * @property {Record<string, unknown>} disk  an object is kept as an array with its JSON
 * @property {string[]} timers  those that may fire now
 * @property {number[][]} requests  the indices of those that it takes, by their forms
 * @property {number[][]} workload  the same for only the workload's requests
 * @property {number} owed  the requests that it has not answered
 * @property {string[]} faults  the words of those that can happen to it
 * @property {boolean} mayForce
 */

/**
 * @typedef {object} Message
 * @property {number} index  in `messages` and `fates`
 * @property {Node} from
 * @property {Node} to
 * @property {string} kind
 * @property {string} json
 * @property {number} origin  the serial number of the step that has sent it
 * @property {number} hops  the length of the chain of messages that leads to it, with itself
 */

/**
 * @typedef {object} Step  its serial number is its index plus the number of nodes
 * @property {'deliver' | 'fire' | 'request' | 'crash' | 'wipe' | 'restart'} kind
 * @property {Node} node
 * @property {any} what  the message, the timer's word, or the request's index and value
 */

export const IN_FLIGHT = 0;
const DELIVERED = 1;
const LOST = 2;
/** With more, the protocol's messages multiply. */
const MESSAGES_MAX = 1000;
/** An observer may try every order of the requests whose outcome is open. */
const UNDECIDED_MAX = 5;

/** Is thrown to end a walk. */
export class WalkEnd {
  /** @param {string} [property] - the one that is violated */
  constructor(property) {
    this.property = property;
  }
}

export class World {
  /** All that were sent, oldest first. @type {Message[]} */
  messages = [];
  /** @type {number[]} */
  fates = [];
  /** @type {Step[]} */
  steps = [];
  /** @type {any} */
  history;
  /** @type {Clients | undefined} */
  clients;
  freshValues = 0;
  /** The requests whose outcome is not known. */
  undecided = 0;
  lostDisks = 0;
  /** The set of the nodes that do not restart in this walk. */
  keptDown = 0;
  /** @type {import('./schedule.js').Schedule | undefined} */
  schedule;
  /** Whether time passes, for a progress check. Those steps are neither recorded nor checked. */
  isPastWalk = false;

  /** What the present step has told its own node, and has answered. @type {{kind: string, json: string}[]} */
  told = [];
  /** @type {{request: string, status: string, text: string}[]} */
  replies = [];
  /** Of the present step, for the messages that it sends. */
  serial = 0;
  hops = 0;
  /** A message to a node that has not started yet is lost. */
  started = 0;
  versions = 0;
  isChecked = true;
  isCopying = false;
  checksEachStep = false;

  /** Of all walks: the steps, the calls of `ctx.save`, the answers other than `failed`, and the faults by their words. */
  moves = 0;
  writes = 0;
  answers = 0;
  /** @type {Record<string, boolean>} */
  tried = {};
  /** @type {Map<string, {run: Function, key: string | undefined, mayBeEarly: boolean}>} */
  knownTimers = new Map();
  /** By index and value. @type {Request[][]} */
  knownRequests = [];

  /** @param {any} plugin @param {import('./walker.js').Prelude} prelude @param {Cluster} cluster */
  constructor(plugin, prelude, cluster) {
    const { handlerOf, properties } = prelude;
    this.plugin = plugin;
    this.prelude = prelude;
    this.stringify = prelude.stringify;
    this.cluster = cluster;
    /** @type {Map<string, Function>} */
    this.handlers = new Map(Object.keys(plugin.on ?? {}).map((kind) => [kind, handlerOf(plugin.on[kind])]));
    this.forms = Object.values(plugin.requests ?? {}).map(handlerOf);
    this.invariants = cluster.invariants.map((id) => ({ id, check: properties().get(id).check }));
    const { initial, apply } = plugin.linearizable ?? {};
    this.model = cluster.model && { ...cluster.model, initial, apply: apply?.bind(plugin.linearizable) };
    const byForm = (/** @type {number[]} */ requests) =>
      this.forms.map((_, form) => requests.filter((it) => cluster.requests[it].event?.form === form));
    /** @type {Node[]} */
    this.nodes = cluster.nodes.map(({ faults, requests }, index) => ({
      name: cluster.ctx.nodes[index],
      index,
      bit: 1 << index,
      ctx: undefined,
      state: undefined,
      version: 0,
      saved: undefined,
      watched: undefined,
      observed: '',
      disk: {},
      timers: [],
      requests: byForm(requests),
      workload: byForm(requests.filter((request) => cluster.progress?.requests.includes(request))),
      owed: 0,
      faults,
      mayForce: faults.includes('force'),
    }));
    /** The set of all nodes. */
    this.all = (1 << this.nodes.length) - 1;
    this.mayDrop = this.nodes[0].faults.includes('drop');
    this.mayDuplicate = this.nodes[0].faults.includes('duplicate');
    this.byName = new Map(this.nodes.map((node) => [node.name, node]));
    for (const node of this.nodes) node.ctx = new WalkContext(this, node);
  }

  // ---- what a strategy may do; each step returns whether it was possible ----

  /** A number that grows when a step does something that others can notice. */
  activity() {
    return this.messages.length + this.writes + this.answers;
  }

  /** Whether a message is in flight, or could have been duplicated. @param {Message} message */
  canArrive(message) {
    const fate = this.fates[message.index];
    return (fate === IN_FLIGHT || (fate === DELIVERED && this.mayDuplicate)) && message.to.state !== undefined;
  }

  /**
   * Delivers a message, or a copy if it has arrived before. Those before it on an ordered link arrive first, unless
   * `losesEarlier` and they can be lost.
   * @param {Message} message
   * @param {boolean} losesEarlier
   * @param {number} hops - by default, the message's own
   */
  deliver(message, losesEarlier, hops = message.hops) {
    if (!this.canArrive(message)) return false;
    if (this.cluster.isOrdered) this.clearLink(message, losesEarlier && this.mayDrop);
    const { to } = message;
    this.begin('deliver', to, message);
    if (this.fates[message.index] === DELIVERED) this.tried['duplicate'] = true;
    this.fates[message.index] = DELIVERED;
    this.hops = hops + 1;
    this.handlers
      .get(message.kind)
      ?.call(this.plugin.on, to.ctx, to.state, JSON.parse(message.json), message.from.name);
    this.finish(to, this.isCopying);
    return true;
  }

  /** @param {Node} node @param {string} id */
  fire(node, id) {
    if (!node.timers.includes(id)) return false;
    this.begin('fire', node, id);
    this.tried['force'] = true;
    this.runTimer(node, id);
    return true;
  }

  /** @param {Node} node @param {number} index - one of `node.requests` @param {number} value - only for a replay */
  request(node, index, value = this.freshValues + 1) {
    const { plugin } = this;
    const isFull = this.clients?.isFull() || (plugin.observe && this.undecided >= UNDECIDED_MAX);
    if (node.state === undefined || (isFull && !this.isPastWalk)) return false;
    const request = this.requestWith(index, value);
    const { event } = request;
    this.begin('request', node, { index, value });
    this.freshValues = value;
    this.undecided++;
    node.owed++;
    node.observed = '';
    this.clients?.invoke(node.index, request);
    this.schedule?.invoke(node, event.request, event.form);
    plugin.observe?.(this.history, { type: 'request', node: node.name, request: event.request });
    this.forms[event.form].call(plugin.requests, node.ctx, node.state, { ...event.args }, event.request);
    this.finish(node, this.isCopying);
    return true;
  }

  /** @param {Node} node */
  crash(node) {
    if (node.state === undefined || !node.faults.includes('crash')) return false;
    this.begin('crash', node, undefined);
    this.tried['crash'] = true;
    this.stop(node);
    return true;
  }

  /** Crashes a node, and empties its disk. @param {Node} node */
  wipe(node) {
    const isAllowed = this.lostDisks < this.cluster.lostDisksMax && node.faults.includes('wipe');
    if (node.state === undefined || !isAllowed) return false;
    this.begin('wipe', node, undefined);
    this.tried['wipe'] = true;
    this.lostDisks++;
    node.disk = {};
    node.ctx.diskGeneration++;
    this.stop(node);
    return true;
  }

  /** @param {Node} node */
  restart(node) {
    if (node.state !== undefined || node.bit & this.keptDown || !node.faults.includes('restart')) return false;
    this.begin('restart', node, undefined);
    this.tried['restart'] = true;
    this.boot(node);
    return true;
  }

  // ---- for the walker ----

  /** Starts a fresh cluster. */
  start() {
    const { checksEachStep } = this;
    const { hasClock } = this.cluster;
    this.checksEachStep = false;
    this.isPastWalk = false;
    this.messages = [];
    this.fates = [];
    this.steps = [];
    this.told = [];
    this.replies = [];
    this.history = JSON.parse(this.stringify(this.plugin.history ?? {}));
    this.clients = this.model ? new Clients(this.model) : undefined;
    this.freshValues = 0;
    this.undecided = 0;
    this.lostDisks = 0;
    for (const node of this.nodes) {
      this.serial = node.index;
      this.hops = 1;
      this.started = node.index + 1;
      node.disk = {};
      node.ctx.diskGeneration = 0;
      if (hasClock) node.ctx.now = 0;
      this.boot(node);
      if (hasClock) node.ctx.now = this.cluster.nowMs;
    }
    this.checksEachStep = checksEachStep;
  }

  /** Ends the walk if an invariant is violated. */
  check() {
    if (this.isChecked || this.invariants.length === 0) return;
    this.isChecked = true;
    const { states, cluster } = this.propertyArguments();
    for (let index = 0; index < this.invariants.length; index++) {
      const { id, check } = this.invariants[index];
      if (check(states.slice(), cluster) !== true) throw new WalkEnd(id);
    }
  }

  propertyArguments() {
    const states = [];
    const running = [];
    for (let index = 0; index < this.nodes.length; index++) {
      const node = this.nodes[index];
      if (node.state === undefined) continue;
      states.push(this.watch(node));
      running.push(node.name);
    }
    const { nodes, parts, rules, params } = this.cluster.ctx;
    const majority = (nodes.length >> 1) + 1;
    const cluster = { parts, nodes, rules, params, majority, running, groups: [], reaches: {}, history: this.history };
    return { states, cluster };
  }

  /** Like `check`, with linearizability. That needs only one check, because no later answer can make up for a wrong one. */
  checkAtEnd() {
    this.check();
    if (this.clients && !this.clients.isLinearizable()) throw new WalkEnd(this.clients.model.id);
  }

  /** What the properties see of a running node. @param {Node} node */
  watch(node) {
    if (node.watched === undefined) {
      const { plugin } = this;
      const shown = this.prelude.view(node.state);
      const watched = plugin.watch ? (plugin.watch(shown) ?? null) : shown;
      node.watched = this.isCopying ? JSON.parse(this.stringify(watched)) : watched;
    }
    return node.watched;
  }

  // ---- for a progress check ----

  /** @param {boolean} losesRest - whether the messages in flight are lost */
  endWalk(losesRest) {
    this.isPastWalk = true;
    this.checksEachStep = false;
    this.clients = undefined;
    if (losesRest) this.fates = this.fates.map((fate) => (fate === IN_FLIGHT ? LOST : fate));
  }

  /** @param {Message} message */
  deliverOnce(message) {
    if (this.fates[message.index] === IN_FLIGHT) this.deliver(message, false);
  }

  /** Fires a timer that is due, even one that a walk must not fire early. @param {Node} node @param {string} id */
  expire(node, id) {
    this.begin('fire', node, id);
    this.runTimer(node, id);
  }

  /** @param {number} ms - since the walk's end */
  setClocks(ms) {
    if (this.cluster.hasClock) for (const node of this.nodes) node.ctx.now = this.cluster.nowMs + ms;
  }

  /** Whether these liveness properties hold, while all running nodes reach each other. @param {string[]} ids */
  areTrue(ids) {
    const { states, cluster } = this.propertyArguments();
    const { running } = cluster;
    const healed = { ...cluster, groups: [running], reaches: Object.fromEntries(running.map((it) => [it, running])) };
    return ids.every((id) => this.prelude.properties().get(id).check(states.slice(), healed) === true);
  }

  // ---- for the context ----

  /** @param {string} kind @param {unknown} body */
  pack(kind, body) {
    if (!this.handlers.has(kind)) throw new Error(`there is no handler on.${kind}`);
    return this.stringify(body);
  }

  /** @param {Node} from @param {Node} to @param {string} kind @param {string} json */
  post(from, to, kind, json) {
    if (to.index >= this.started) return;
    this.messages.push({ index: this.fates.length, from, to, kind, json, origin: this.serial, hops: this.hops });
    this.fates.push(IN_FLIGHT);
  }

  /** @param {string} id */
  timerOf(id) {
    let timer = this.knownTimers.get(id);
    if (!timer) {
      const [name, ...key] = id.split(':');
      const { timers, timing } = this.plugin;
      const isMeasured = timing !== undefined && (timing.timers?.includes(name) ?? true);
      const run = this.prelude.handlerOf(timers[name]);
      timer = { run, key: key.length > 0 ? key.join(':') : undefined, mayBeEarly: !isMeasured };
      if (this.knownTimers.size < MESSAGES_MAX) this.knownTimers.set(id, timer);
    }
    return timer;
  }

  // ---- the parts of a step ----

  /** @param {number} index @param {number} value @returns {Request} */
  requestWith(index, value) {
    const { requests, freshValue } = this.cluster;
    this.knownRequests[index] ??= [];
    const known = this.knownRequests[index];
    known[value] ??= JSON.parse(this.stringify(requests[index]).replaceAll(freshValue, String(value)));
    return known[value];
  }

  /** @param {Node} node @param {string} id */
  runTimer(node, id) {
    node.ctx.cancelTimer(id);
    const { run, key } = this.timerOf(id);
    run.call(this.plugin.timers, node.ctx, node.state, key);
    this.finish(node, this.isCopying);
  }

  /** @param {Message} message @param {boolean} isLost */
  clearLink(message, isLost) {
    for (let index = this.fates.indexOf(IN_FLIGHT); index < message.index; index++) {
      const earlier = this.messages[index];
      if (earlier.to !== message.to || earlier.from !== message.from || this.fates[index] !== IN_FLIGHT) continue;
      if (isLost) this.fates[index] = LOST;
      else this.deliver(earlier, false);
    }
  }

  /** @param {Step['kind']} kind @param {Node} node @param {unknown} what */
  begin(kind, node, what) {
    if (this.fates.length > MESSAGES_MAX && !this.isPastWalk) {
      this.checkAtEnd();
      throw new WalkEnd();
    }
    this.moves++;
    this.hops = 1;
    this.serial = this.nodes.length + this.steps.length;
    if (!this.isPastWalk) this.steps.push({ kind, node, what });
  }

  /** @param {Node} node */
  readDisk(node) {
    /** @type {Record<string, unknown>} */
    const disk = {};
    for (const key of Object.keys(node.disk).sort()) {
      const value = node.disk[key];
      if (value !== undefined) disk[key] = Array.isArray(value) ? JSON.parse(value[0]) : value;
    }
    return disk;
  }

  /** @param {Node} node */
  boot(node) {
    const disk = this.readDisk(node);
    node.timers = [];
    node.owed = 0;
    node.observed = '';
    node.state = this.plugin.init(node.ctx, disk, this.cluster.seed);
    this.finish(node, true);
  }

  /** @param {Node} node */
  stop(node) {
    node.state = undefined;
    node.version = ++this.versions;
    node.timers = [];
    this.clients?.stop(node.index);
    this.schedule?.stop(node);
    this.plugin.observe?.(this.history, { type: 'stop', node: node.name });
    this.isChecked = false;
    if (this.checksEachStep) this.check();
  }

  /** @param {Node} node @param {boolean} mustCopy */
  finish(node, mustCopy) {
    const { plugin, told } = this;
    if (told.length > 0) {
      for (let index = 0; index < told.length; index++) {
        const { kind, json } = told[index];
        this.handlers.get(kind)?.call(plugin.on, node.ctx, node.state, JSON.parse(json), node.name);
      }
      this.told = [];
    }
    if (mustCopy && plugin.state !== 'memory') node.state = JSON.parse(this.stringify(node.state));
    node.version = ++this.versions;
    node.watched = undefined;
    if (plugin.observe) this.observe(node);
    else this.isChecked = false;
    if (this.replies.length > 0) this.answer(node);
    if (this.checksEachStep) this.check();
  }

  /** Shows `observe` a copy of a node's state, because it may keep parts of it. @param {Node} node */
  observe(node) {
    const json = this.stringify(this.watch(node));
    if (json === node.observed && !this.isCopying) return;
    node.observed = json;
    this.isChecked = false;
    this.plugin.observe(this.history, { type: 'state', node: node.name, state: JSON.parse(json) });
  }

  /** @param {Node} node */
  answer(node) {
    const { replies } = this;
    this.replies = [];
    this.isChecked = false;
    for (let index = 0; index < replies.length; index++) {
      const { request, status, text } = replies[index];
      node.owed--;
      if (status !== 'unknown') this.undecided--;
      if (status !== 'failed') this.answers++;
      this.clients?.end(node.index, request, status, text);
      this.schedule?.answer(node, request, status);
      this.plugin.observe?.(this.history, { type: 'reply', node: node.name, request, status, text });
    }
  }
}
