// Extends the prelude to take random walks with the states in place. See mod.rs.
//
//   begin {clusters, isCopying, checkMovesMax}  comes first
//   walk {cluster, seed, moves, wantsSteps,     takes walks for about that many moves, or up to a violation. Some are
//         lacks}                                checked for those lacks of progress, and a suspect ends the call too
//   replay {cluster, steps, check}              takes those steps, and then makes the progress check, if there is one
//   compare {cluster, steps, frames}            the same, and counts as moves the steps that are as in the simulator
//   rescue                                      after a call has been stopped: the steps up to there
//
// Each answers with `Walked` of walker.rs in the API.
//
// A strategy is a function that plays one `Walk`. To add one, put its file in strategies/, and list it in `STRATEGIES`
// here and in `MODULES` of mod.rs. Those files become one script, so their top-level names must differ. The one in
// final-reads.js only ends the walk of another.

import { WalkContext } from './context.js';
import { Corpus } from './corpus.js';
import { ProgressChecks } from './progress.js';
import { Rng } from './rng.js';
import { portableSteps, replaySteps } from './steps.js';
import { readWithOldResponses } from './strategies/final-reads.js';
import { walkInMajorities } from './strategies/majority.js';
import { walkInRounds } from './strategies/rounds.js';
import { WalkEnd, World } from './world.js';

/**
 * @typedef {object} Prelude  what prelude.js shares
 * @property {(text: string, module: unknown) => string} respond
 * @property {(value: unknown) => string} stringify
 * @property {(state: any) => any} view
 * @property {(entry: any) => Function} handlerOf
 * @property {() => any} plugin
 * @property {() => Map<string, any>} properties
 * @property {() => [string, any][]} columns
 * @property {(id: string, column: any, state: any, disk: object, ctx: any) => import('./effects.js').Cell} cell
 * @property {(value: unknown) => void} deepFreeze
 * @property {(fields: object) => void} seal
 * @property {Function} Context
 */
/** @typedef {import('./world.js').Node} Node */
/** @typedef {import('./steps.js').PortableStep} PortableStep */
/** @typedef {import('./progress.js').Check} Check */

/** Each is repeated by its weight. @type {((walk: Walk) => void)[]} */
const STRATEGIES = [walkInRounds, walkInRounds, walkInRounds, walkInMajorities];

/** The shares of the walks that use the fine corpus, that continue an earlier one, and that are checked after each step. */
const FINE_PERCENT = 35;
const CONTINUED_PERCENT = 85;
const CLOSELY_CHECKED_PERCENT = 15;
/** The share of the walks that end with reads, if the protocol is linearizable. */
const FINAL_READS_PERCENT = 35;
/** The share of a cluster's moves that goes to walks with a progress check. Most stalls are shallow, so it falls. */
const EARLY_PROGRESS_PERCENT = 40;
const EARLY_PROGRESS_MOVES = 200_000;
const LATE_PROGRESS_PERCENT = 15;
/** The shares of those checks that are about the first kind of request, and that lose the messages in flight. */
const FIRST_ASK_PERCENT = 50;
const LOST_REST_PERCENT = 75;
/** The shares of them in which nodes stay down, if any may, and of those in which the walk goes on without the nodes. */
const DOWN_PERCENT = 35;
const GOES_ON_PERCENT = 40;
/** A cluster with more requests than this takes long to serve them all. */
const CHECKED_REQUESTS_MAX = 10;
const SEEDS = 1000;
/** Beyond this, the largest corpus starts again. A guest has 64 MiB. */
const CORPORA_BYTES_MAX = 24 << 20;
/** Is kept free for the answer after the plug-in has used up the memory. */
const RESERVE_BYTES = 1 << 20;
const PLUGIN_RUNS = 'plugin_runs';

/**
 * One walk, as its strategy sees it. The world has been started, or put back to where an earlier walk was. A walk with
 * a progress check has no corpus, because it may only have the workload's requests, and needs the times of its timers.
 */
export class Walk {
  /** @param {World} world @param {Corpus | undefined} corpus @param {Rng} rng */
  constructor(world, corpus, rng) {
    const earlier = corpus && rng.chance(CONTINUED_PERCENT) ? corpus.draw(rng) : undefined;
    world.checksEachStep = false;
    if (earlier) earlier.snapshot.restore(world);
    else world.start();
    world.checksEachStep = rng.chance(CLOSELY_CHECKED_PERCENT);
    this.corpus = corpus;
    this.world = world;
    this.rng = rng;
    this.isFresh = !earlier;
    /** Later steps repair most of what would stop a cluster, so most walks with a progress check are short. */
    this.isShort = corpus ? !this.isFresh : rng.chance(75);
    /** The node of the last milestone. */
    this.node = earlier?.node ?? rng.pick(world.nodes);
    /** One form of request may undo what the others have built up, so some walks leave one out. */
    this.omittedForm = world.forms.length > 2 ? rng.below(2 * world.forms.length) : -1;
  }

  /** Sends a node any request. @param {Node} node */
  request(node) {
    const requests = this.corpus ? node.requests : node.workload;
    if (!this.corpus && this.world.freshValues >= CHECKED_REQUESTS_MAX) return false;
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
    this.corpus?.offer(node);
  }
}

/** Whether two values are the same JSON, in any order of their keys. @param {any} one @param {any} other @returns {boolean} */
function isSameJson(one, other) {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return one === other;
  const keys = Object.keys(one);
  return keys.length === Object.keys(other).length && keys.every((key) => isSameJson(one[key], other[key]));
}

/** QuickJS throws null if it has no memory for an error, and V8 has a RangeError for what has grown too large. @param {unknown} error */
function isExhaustion(error) {
  return error === null || error instanceof RangeError || (error instanceof Error && error.message === 'out of memory');
}

/** @param {unknown} error */
function describeError(error) {
  return error instanceof Error ? String(error).slice(0, 1000).toWellFormed() : 'a value that is no Error';
}

class Walker {
  /** The two of each cluster. @type {Corpus[][]} */
  corpora = [];
  /** Those of each cluster that has to make progress. @type {(ProgressChecks | undefined)[]} */
  checks = [];
  /** That of the present call. @type {World | undefined} */
  world;
  /** @type {ArrayBuffer | undefined} */
  reserve = new ArrayBuffer(RESERVE_BYTES);

  /**
   * @param {any} plugin
   * @param {Prelude} prelude
   * @param {{clusters: import('./world.js').Cluster[], isCopying: boolean, checkMovesMax: number}} options
   */
  constructor(plugin, prelude, { clusters, isCopying, checkMovesMax }) {
    for (const cluster of clusters) {
      prelude.seal(cluster.ctx);
      const world = new World(plugin, prelude, cluster);
      world.isCopying = isCopying;
      this.corpora.push([new Corpus(world, false), new Corpus(world, true)]);
      this.checks.push(cluster.progress ? new ProgressChecks(world, cluster.progress, checkMovesMax) : undefined);
    }
  }

  /** @param {{cluster: number, seed: number[], moves: number, wantsSteps: boolean, lacks: Check['lacks']}} request */
  walk({ cluster, seed, moves, wantsSteps, lacks }) {
    const [coarse, fine] = this.corpora[cluster];
    const { world } = coarse;
    const checks = lacks.length > 0 ? this.checks[cluster] : undefined;
    const rng = new Rng(...seed);
    const before = world.moves;
    let outcome = {};
    this.makeRoom();
    while (world.moves < before + moves && !('steps' in outcome)) {
      const began = world.moves;
      // Starting is work too, and a call has to end even if no step is possible.
      world.moves++;
      const percent = checks && checks.moves < EARLY_PROGRESS_MOVES ? EARLY_PROGRESS_PERCENT : LATE_PROGRESS_PERCENT;
      if (checks && 100 * checks.moves < percent * world.moves) {
        const keepsDown = checks.progress.downMax > 0 && rng.chance(DOWN_PERCENT);
        const ask =
          keepsDown || rng.chance(FIRST_ASK_PERCENT) ? 0 : rng.below(Math.max(checks.progress.asks.length, 1));
        const check = {
          lacks,
          ask,
          losesRest: world.mayDrop && rng.chance(LOST_REST_PERCENT),
          keepsDown,
          seed: 1 + rng.below(SEEDS),
        };
        const play = () => {
          const walk = new Walk(world, undefined, rng);
          rng.pick(STRATEGIES)(walk);
          if (!keepsDown) return;
          checks.leaveDown(rng);
          if (rng.chance(GOES_ON_PERCENT)) rng.pick(STRATEGIES)(walk);
        };
        outcome = this.attemptWith(checks, check, play);
        checks.moves += world.moves - began;
      } else {
        const corpus = rng.chance(FINE_PERCENT) ? fine : coarse;
        outcome = this.attempt(world, () => {
          const play = rng.pick(STRATEGIES);
          const walk = new Walk(world, corpus, rng);
          play(walk);
          if (world.model && rng.chance(FINAL_READS_PERCENT)) readWithOldResponses(walk);
        });
      }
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

  /** @param {{cluster: number, steps: PortableStep[], check: Check | null}} request */
  replay({ cluster, steps, check }) {
    const { world } = this.corpora[cluster][0];
    const checks = this.checks[cluster];
    const play = () => {
      world.checksEachStep = !check;
      replaySteps(world, steps);
    };
    return checks && check ? this.attemptWith(checks, check, play) : this.attempt(world, play);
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
    if (world?.isPastWalk) return { isExhausted: true, isPastWalk: true, steps: [] };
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
      if (isExhaustion(error)) return this.rescue();
      if (error instanceof WalkEnd)
        return error.property ? { property: error.property, steps: portableSteps(world) } : {};
      return { property: PLUGIN_RUNS, exception: describeError(error), steps: portableSteps(world) };
    }
  }

  /**
   * The same with a progress check at the end. It also returns the steps of a suspect.
   * @param {ProgressChecks} checks @param {Check} check @param {() => void} play
   */
  attemptWith(checks, check, play) {
    const { world } = checks;
    const suspect = (/** @type {Check['lacks'][number] | undefined} */ lack) =>
      lack ? { suspect: { ...check, lacks: [lack] }, steps: portableSteps(world) } : {};
    this.world = world;
    try {
      checks.prepare(check);
      const outcome = this.attempt(world, play);
      return 'steps' in outcome ? outcome : suspect(checks.lack(check));
    } catch (error) {
      // Only a timed run can show an exception that needs time to pass.
      return isExhaustion(error) ? this.rescue() : suspect(check.lacks.at(-1));
    } finally {
      world.schedule = undefined;
      world.isPastWalk = false;
      world.keptDown = 0;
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
  for (const name of Object.keys(console)) if (name !== 'assert') Reflect.set(console, name, () => {});
  /** @type {any} */
  let walker;
  return (/** @type {string} */ text, /** @type {any} */ module) => {
    if (text.startsWith('{')) return prelude.respond(text, module);
    const [verb] = text.split(' ', 1);
    const request = JSON.parse(text.slice(verb.length) || 'null');
    if (verb !== 'begin') return prelude.stringify(walker[verb](request));
    walker = new Walker(prelude.plugin(), prelude, request);
    return '{}';
  };
}

Object.assign(globalThis, { extendPrelude });
