// Extends the prelude to take random walks with the states in place. See mod.rs.
//
//   begin {clusters, isCopying}                 comes first
//   walk {cluster, seed, moves, wantsSteps}     takes walks for about that many moves, or up to a violation
//   replay {cluster, steps}                     takes those steps
//   compare {cluster, steps, frames}            the same, and counts as moves the steps that are as in the simulator
//   rescue                                      after a call has been stopped: the steps up to there
//
// Each answers with `Walked` of walker.rs in the API.
//
// A strategy is a function that plays one `Walk`. To add one, put its file in strategies/, and list it in `STRATEGIES`
// here and in `MODULES` of mod.rs. Those files become one script, so their top-level names must differ.

import { WalkContext } from './context.js';
import { Corpus } from './corpus.js';
import { Rng } from './rng.js';
import { portableSteps, replaySteps } from './steps.js';
import { walkInMajorities } from './strategies/majority.js';
import { walkInRounds } from './strategies/rounds.js';
import { WalkEnd, World } from './world.js';

/**
 * @typedef {object} Prelude  what prelude.js shares
 * @property {(text: string, module: unknown) => string} respond
 * @property {(value: unknown) => string} stringify
 * @property {(state: any) => any} view
 * @property {(entry: any) => Function} handlerOf
 * @property {() => Map<string, any>} properties
 * @property {(value: unknown) => void} deepFreeze
 * @property {Function} Context
 */
/** @typedef {import('./world.js').Node} Node */
/** @typedef {import('./steps.js').PortableStep} PortableStep */

/** Each is repeated by its weight. @type {((walk: Walk) => void)[]} */
const STRATEGIES = [walkInRounds, walkInRounds, walkInRounds, walkInMajorities];

/** The shares of the walks that use the fine corpus, that continue an earlier one, and that are checked after each step. */
const FINE_PERCENT = 35;
const CONTINUED_PERCENT = 85;
const CLOSELY_CHECKED_PERCENT = 15;
/** Beyond this, the largest corpus starts again. A guest has 64 MiB. */
const CORPORA_BYTES_MAX = 24 << 20;
/** Is kept free for the answer after the plug-in has used up the memory. */
const RESERVE_BYTES = 1 << 20;
const PLUGIN_RUNS = 'plugin_runs';

/** One walk, as its strategy sees it. The world has been started, or put back to where an earlier walk was. */
export class Walk {
  /** @param {Corpus} corpus @param {Rng} rng */
  constructor(corpus, rng) {
    const { world } = corpus;
    const earlier = rng.chance(CONTINUED_PERCENT) ? corpus.draw(rng) : undefined;
    world.checksEachStep = false;
    if (earlier) earlier.snapshot.restore(world);
    else world.start();
    world.checksEachStep = rng.chance(CLOSELY_CHECKED_PERCENT);
    this.corpus = corpus;
    this.world = world;
    this.rng = rng;
    this.isFresh = !earlier;
    /** The node of the last milestone. */
    this.node = earlier?.node ?? rng.pick(world.nodes);
    /** One form of request may undo what the others have built up, so some walks leave one out. */
    this.omittedForm = world.forms.length > 2 ? rng.below(2 * world.forms.length) : -1;
  }

  /** Sends a node any request. @param {Node} node */
  request(node) {
    const { requests } = node;
    const first = requests.length > 0 ? this.rng.below(requests.length) : 0;
    for (let offset = 0; offset < requests.length; offset++) {
      const form = (first + offset) % requests.length;
      if (form !== this.omittedForm && requests[form].length > 0) {
        return this.world.request(node, this.rng.pick(requests[form]));
      }
    }
    return false;
  }

  /** Fires any timer of a node. @param {Node} node */
  fire(node) {
    return node.timers.length > 0 && this.world.fire(node, this.rng.pick(node.timers));
  }

  /** Crashes a node, sometimes with the loss of its disk, and restarts it. @param {Node} node */
  reboot(node) {
    const { world } = this;
    const hasStopped = (this.rng.chance(50) && world.wipe(node)) || world.crash(node);
    return world.restart(node) || hasStopped;
  }

  /** Checks the invariants, and lets later walks go on from here. @param {Node} node - where most has happened */
  milestone(node) {
    this.world.check();
    this.corpus.offer(node);
  }
}

/** Whether two values are the same JSON, in any order of their keys. @param {any} one @param {any} other @returns {boolean} */
function isSameJson(one, other) {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return one === other;
  const keys = Object.keys(one);
  return keys.length === Object.keys(other).length && keys.every((key) => isSameJson(one[key], other[key]));
}

class Walker {
  /** The two of each cluster. @type {Corpus[][]} */
  corpora = [];
  /** That of the present call. @type {World | undefined} */
  world;
  /** @type {ArrayBuffer | undefined} */
  reserve = new ArrayBuffer(RESERVE_BYTES);

  /** @param {any} plugin @param {Prelude} prelude @param {{clusters: import('./world.js').Cluster[], isCopying: boolean}} options */
  constructor(plugin, prelude, { clusters, isCopying }) {
    for (const cluster of clusters) {
      prelude.deepFreeze(cluster.ctx);
      const world = new World(plugin, prelude, cluster);
      world.isCopying = isCopying;
      this.corpora.push([new Corpus(world, false), new Corpus(world, true)]);
    }
  }

  /** @param {{cluster: number, seed: number[], moves: number, wantsSteps: boolean}} request */
  walk({ cluster, seed, moves, wantsSteps }) {
    const [coarse, fine] = this.corpora[cluster];
    const { world } = coarse;
    const rng = new Rng(...seed);
    const before = world.moves;
    let outcome = {};
    this.makeRoom();
    while (world.moves < before + moves && !('property' in outcome)) {
      // Starting is work too, and a call has to end even if no step is possible.
      world.moves++;
      outcome = this.attempt(world, () => {
        rng.pick(STRATEGIES)(new Walk(rng.chance(FINE_PERCENT) ? fine : coarse, rng));
      });
    }
    const lost = world.cluster.isOrdered && !world.mayDrop ? [] : ['drop', 'cut', 'partition'];
    return {
      moves: world.moves - before,
      kinds: coarse.kinds + fine.kinds,
      faults: [...Object.keys(world.tried), ...(world.messages.length > 0 ? ['delay', 'pause', ...lost] : [])],
      steps: wantsSteps ? portableSteps(world) : [],
      ...outcome,
    };
  }

  /** @param {{cluster: number, steps: PortableStep[]}} request */
  replay({ cluster, steps }) {
    const { world } = this.corpora[cluster][0];
    world.checksEachStep = true;
    return this.attempt(world, () => replaySteps(world, steps));
  }

  /** @param {{cluster: number, steps: PortableStep[], frames: {state: unknown, history: unknown, sent: number}[]}} request */
  compare({ cluster, steps, frames }) {
    const { world } = this.corpora[cluster][0];
    const asJson = (/** @type {unknown} */ value) => JSON.parse(world.stringify(value));
    let moves = 0;
    const compareStep = (/** @type {number} */ sent) => {
      const frame = frames[moves];
      const { state } = world.nodes[steps[moves].node];
      const isSame =
        sent === frame.sent &&
        isSameJson(state === undefined ? null : asJson(world.prelude.view(state)), frame.state) &&
        (frame.history === null || isSameJson(asJson(world.history), frame.history));
      if (!isSame) throw new WalkEnd();
      moves++;
    };
    world.checksEachStep = false;
    this.attempt(world, () => replaySteps(world, steps, compareStep));
    return { moves };
  }

  rescue() {
    const { world } = this;
    this.reserve = undefined;
    this.corpora = [];
    for (const node of world?.nodes ?? []) node.state = undefined;
    return { property: PLUGIN_RUNS, isExhausted: true, steps: world ? portableSteps(world) : [] };
  }

  /** Takes some steps, and returns them if they violate a property. @param {World} world @param {() => void} play */
  attempt(world, play) {
    this.world = world;
    try {
      play();
      world.checkAtEnd();
      return {};
    } catch (error) {
      // QuickJS throws null if it has no memory for an error, and V8 has a RangeError for what has grown too large.
      const isOutOfMemory = error === null || (error instanceof Error && error.message === 'out of memory');
      if (isOutOfMemory || error instanceof RangeError) return this.rescue();
      const property = error instanceof WalkEnd ? error.property : PLUGIN_RUNS;
      return property ? { property, steps: portableSteps(world) } : {};
    }
  }

  makeRoom() {
    const all = this.corpora.flat();
    if (all.reduce((bytes, corpus) => bytes + corpus.bytes, 0) < CORPORA_BYTES_MAX) return;
    all.reduce((largest, corpus) => (corpus.bytes > largest.bytes ? corpus : largest)).clear();
  }
}

/** @param {Prelude} prelude */
function extendPrelude(prelude) {
  // `view` leaves out a context that a node has kept.
  Object.setPrototypeOf(WalkContext.prototype, prelude.Context.prototype);
  for (const name of Object.keys(console)) Reflect.set(console, name, () => {});
  /** @type {unknown} */
  let plugin;
  /** @type {any} */
  let walker;
  return (/** @type {string} */ text, /** @type {any} */ module) => {
    if (text.startsWith('{')) {
      plugin = module?.default;
      return prelude.respond(text, module);
    }
    const [verb] = text.split(' ', 1);
    const request = JSON.parse(text.slice(verb.length) || 'null');
    if (verb !== 'begin') return prelude.stringify(walker[verb](request));
    walker = new Walker(plugin, prelude, request);
    return '{}';
  };
}

Object.assign(globalThis, { extendPrelude });
