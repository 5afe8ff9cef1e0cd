// Checks progress at the end of a walk: restarts the nodes, unless they are to stay down, lets time pass, and looks at
// the open requests, at the liveness properties, and at a new request with its effect. It only names suspects. The
// simulator's progress test judges them, and its client is the model for this one.

import { Effects } from './effects.js';
import { Rng } from './rng.js';
import { Schedule } from './schedule.js';
import { WalkEnd } from './world.js';

/** @typedef {import('./world.js').World} World */
/** @typedef {import('./world.js').Node} Node */
/** @typedef {import('./schedule.js').OpenCall} OpenCall */
/** @typedef {{request: number, nodes: number[]}} Ask  `WalkAsk` in walker.rs of the API */
/** @typedef {'liveness' | 'service' | 'answer'} Lack  `Lack` in walker.rs of the API */

/**
 * @typedef {object} Progress  `WalkProgress` in walker.rs of the API
 * @property {(Ask | null)[]} asks
 * @property {Ask[]} unblocks
 * @property {number[]} requests
 * @property {string[]} liveness
 * @property {boolean} hasProof
 * @property {import('./effects.js').Effect[]} effects
 * @property {number[]} crashable
 * @property {number} downMax
 * @property {number} convergenceMs
 * @property {number} latencyMs
 */

/**
 * @typedef {object} Check  `ProgressCheck` in walker.rs of the API
 * @property {Lack[]} lacks
 * @property {number} ask
 * @property {boolean} losesRest
 * @property {boolean} keepsDown
 * @property {number} seed
 */

/**
 * @typedef {object} Habit  how a cluster without faults treats a kind of request
 * @property {boolean} isServed
 * @property {boolean} isServedAlone  without any other request
 * @property {boolean} isServedEverywhere
 * @property {boolean} isShown  whether the cells then show what the proof expects
 */

const FORMING_MS = 3000;
const ANSWER_MS_MAX = 1000;
/** The waits between the client's rounds, as long as nothing of the kind succeeds. */
const IDLE_WAITS_MS = [250, 1000, 4000, Number.POSITIVE_INFINITY];
const CLIENT_ROUNDS_MAX = 20;
/** A cluster that uses up the moves is a suspect only if it has been waited for this long. */
const SUSPICIOUS_MS = 3000;
/** The share of the walks with nodes that stay down in which those are as many as may. */
const ALL_DOWN_PERCENT = 75;
/** Such a node has taken one of this many last steps. */
const RECENT_STEPS = 4;

class FairRun {
  /** @param {World} world @param {number} movesMax */
  constructor(world, movesMax) {
    this.world = world;
    this.schedule = /** @type {Schedule} */ (world.schedule);
    this.progress = /** @type {Progress} */ (world.cluster.progress);
    this.lastMove = world.moves + movesMax;
    /** When the client has last got anywhere. */
    this.idleSinceMs = 0;
    this.effects = new Effects(world, this.progress.effects);
  }

  /** @param {number[]} indices */
  running(indices) {
    return indices.map((index) => this.world.nodes[index]).filter((node) => node.state !== undefined);
  }

  isOutOfMoves() {
    return this.world.moves > this.lastMove;
  }

  /**
   * Waits this long, unless `isEnough` says so earlier, and returns whether it does. An infinite time stands for the
   * convergence timeout after the last of the running timers, which may have backed off.
   * @param {number} ms
   * @param {() => boolean} isEnough
   */
  wait(ms, isEnough) {
    const { schedule, progress } = this;
    const untilMs = Number.isFinite(ms) ? schedule.nowMs + ms : schedule.lastDueMs() + progress.convergenceMs;
    while (!isEnough()) {
      if (this.isOutOfMoves() && schedule.nowMs - this.idleSinceMs < SUSPICIOUS_MS) throw new WalkEnd();
      if (schedule.nowMs >= untilMs || this.isOutOfMoves()) return false;
      schedule.advance(untilMs, progress.latencyMs);
    }
    return true;
  }

  /** A property may hold only because of a stale state, so it also has to hold once all running timers have fired. */
  isLive() {
    const { world, schedule } = this;
    const holds = () => world.areTrue(this.progress.liveness);
    if (!this.wait(Number.POSITIVE_INFINITY, holds)) return false;
    this.wait(Math.min(schedule.lastDueMs() - schedule.nowMs, FORMING_MS), () => false);
    this.idleSinceMs = schedule.nowMs;
    return this.wait(Number.POSITIVE_INFINITY, holds);
  }

  /** @param {Node} node @param {number} request @returns {OpenCall} */
  send(node, request) {
    this.world.request(node, request);
    return /** @type {OpenCall} */ (this.schedule.lastCall);
  }

  /** Sends the request that the check is about. @param {Node} node @param {number} request */
  ask(node, request) {
    const call = this.send(node, request);
    this.effects.expect(node, this.world.freshValues);
    this.wait(ANSWER_MS_MAX, () => call.status !== undefined);
    return call;
  }

  /** A request may wait for another kind, as `acquire` does for `release`. @param {number} ownForm */
  unblock(ownForm) {
    const { world, schedule } = this;
    for (const { request, nodes } of this.progress.unblocks) {
      const { form } = world.cluster.requests[request].event;
      for (const node of form === ownForm ? [] : this.running(nodes)) {
        if (!schedule.open.some((call) => call.node === node && call.form === form)) this.send(node, request);
      }
    }
  }

  /**
   * Repeats `round` with growing waits until `isEnough`, or until no request of this form succeeds any more.
   * @param {number} form
   * @param {() => void} round
   * @param {() => boolean} isEnough
   */
  insist(form, round, isEnough) {
    const { schedule } = this;
    let idleRounds = 0;
    this.idleSinceMs = schedule.nowMs;
    for (let count = 0; count < CLIENT_ROUNDS_MAX; count++) {
      const successes = schedule.successes[form];
      if (count > 0) this.unblock(form);
      round();
      if (this.wait(IDLE_WAITS_MS[idleRounds++], isEnough)) return true;
      if (schedule.successes[form] !== successes) {
        idleRounds = 0;
        this.idleSinceMs = schedule.nowMs;
      }
      if (idleRounds === IDLE_WAITS_MS.length || this.isOutOfMoves()) return false;
    }
    throw new WalkEnd();
  }

  /** Whether the requests of this kind that the walk has left open get their answers. @param {Ask} ask */
  isAnswered({ request, nodes }) {
    const { form } = this.world.cluster.requests[request].event;
    const calls = this.schedule.open.filter((call) => call.form === form && nodes.includes(call.node.index));
    const isEnough = () => calls.every((call) => call.status !== undefined);
    return this.insist(form, () => {}, isEnough);
  }

  /**
   * Asks each node until one has served the request and the others have refused, or until all have served it.
   * @param {Ask} ask
   * @param {boolean} needsAll
   */
  isServed({ request, nodes: indices }, needsAll) {
    const { world } = this;
    const nodes = this.running(indices);
    /** @type {OpenCall[][]} */
    const tries = nodes.map(() => []);
    const hasSuccess = (/** @type {OpenCall[]} */ calls) => calls.some((call) => call.status === 'done');
    const isAnyDown = world.nodes.some((node) => node.state === undefined);
    const isExcused = (/** @type {OpenCall[]} */ calls) =>
      isAnyDown || (!needsAll && calls.at(-1)?.status !== undefined);
    const round = () => {
      for (let index = 0; index < nodes.length; index++) {
        if (!hasSuccess(tries[index])) tries[index].push(this.ask(nodes[index], request));
      }
    };
    const isEnough = () => tries.some(hasSuccess) && tries.every((calls) => hasSuccess(calls) || isExcused(calls));
    return this.insist(world.cluster.requests[request].event.form, round, isEnough);
  }

  /** Whether the cells come to show one of the tries of the proof's request. @param {Ask | null} ask */
  isShown(ask) {
    const isEnough = () => this.effects.isShown();
    this.idleSinceMs = this.schedule.nowMs;
    // A proof without a request only expects something.
    if (!ask) this.effects.expect(this.world.nodes[0], this.world.freshValues + 1);
    for (const [round, ms] of IDLE_WAITS_MS.entries()) {
      for (const node of ask && round > 0 ? this.running(ask.nodes) : []) {
        if (!isEnough()) this.ask(node, /** @type {Ask} */ (ask).request);
      }
      if (this.wait(ms, isEnough)) return true;
    }
    return false;
  }
}

/** The progress checks of one cluster. */
export class ProgressChecks {
  /** By the index of the ask. @type {Habit[]} */
  habits = [];
  /** The moves of the walks that it has checked, with those of the checks. */
  moves = 0;

  /** @param {World} world @param {Progress} progress @param {number} movesMax - for one check */
  constructor(world, progress, movesMax) {
    this.world = world;
    this.progress = progress;
    this.movesMax = movesMax;
  }

  /** Call it before the walk starts. @param {Check} check */
  prepare(check) {
    const ask = this.progress.asks[check.ask] ?? null;
    this.habits[check.ask] ??= this.habitOf(ask, check.ask === 0);
    this.world.schedule = new Schedule(this.world, new Rng(check.seed));
  }

  /** Crashes some nodes for good, most likely those that have just done something. @param {Rng} rng */
  leaveDown(rng) {
    const { world, progress } = this;
    const crashable = progress.crashable.map((index) => world.nodes[index]);
    for (let count = rng.chance(ALL_DOWN_PERCENT) ? progress.downMax : 1; count > 0; count--) {
      const running = crashable.filter((node) => node.state !== undefined);
      if (crashable.length - running.length >= progress.downMax) return;
      const recent = world.steps.at(-1 - rng.below(RECENT_STEPS))?.node;
      const node = recent && running.includes(recent) ? recent : rng.pick(running);
      if (world.crash(node)) world.keptDown |= node.bit;
    }
  }

  /** Whether the protocol has promised to work without the nodes that are down. A lost disk would be one more fault. */
  isTolerated() {
    const { world, progress } = this;
    const down = world.nodes.filter((node) => node.state === undefined);
    const mayBeDown = down.every((node) => progress.crashable.includes(node.index));
    return mayBeDown && down.length <= progress.downMax && world.lostDisks === 0;
  }

  /** What the cluster lacks after the walk, if anything. @param {Check} check @returns {Lack | undefined} */
  lack({ lacks, ask: index, losesRest, keepsDown }) {
    const { world, progress } = this;
    const ask = progress.asks[index] ?? null;
    const habit = this.habits[index];
    if (keepsDown && !this.isTolerated()) return undefined;
    const judge = (/** @type {FairRun} */ run) => {
      if (lacks.includes('liveness') && progress.liveness.length > 0 && !run.isLive()) return 'liveness';
      const mustAnswer = lacks.includes('answer') && habit.isServed && habit.isServedAlone && !keepsDown;
      const hangs = mustAnswer && ask && !run.isAnswered(ask);
      run.lastMove = world.moves + this.movesMax;
      if (lacks.includes('service') && (progress.hasProof || !keepsDown)) {
        if (ask && habit.isServed && !run.isServed(ask, habit.isServedEverywhere)) return 'service';
        if (habit.isShown && !run.isShown(ask)) return 'service';
      }
      return hangs ? 'answer' : undefined;
    };
    return this.inFairRun({ losesRest, keepsDown }, judge);
  }

  /** @param {Ask | null} ask @param {boolean} isFirst - the proof's, if there is one @returns {Habit} */
  habitOf(ask, isFirst) {
    const { world } = this;
    const holds = (/** @type {(run: FairRun) => boolean} */ test) => {
      world.schedule = new Schedule(world, new Rng(1));
      world.start();
      const afterForming = (/** @type {FairRun} */ run) => run.wait(FORMING_MS, () => false) || test(run);
      return this.inFairRun({ losesRest: false, keepsDown: false }, afterForming) ?? false;
    };
    const isShown = isFirst && this.progress.effects.length > 0 && holds((run) => run.isShown(ask));
    if (!ask) return { isServed: false, isServedAlone: false, isServedEverywhere: false, isShown };
    const isAnsweredAlone = (/** @type {number} */ node) =>
      holds((run) => {
        const call = run.send(world.nodes[node], ask.request);
        return run.wait(Number.POSITIVE_INFINITY, () => call.status !== undefined);
      });
    return {
      isServed: holds((run) => run.isServed(ask, false) && run.isServed(ask, false)),
      isServedAlone: ask.nodes.every(isAnsweredAlone),
      isServedEverywhere: holds((run) => run.isServed(ask, true)),
      isShown,
    };
  }

  /**
   * Heals the cluster, and returns what `judge` does, unless that cannot tell. The walk keeps only its own steps.
   * @template T
   * @param {Pick<Check, 'losesRest' | 'keepsDown'>} healing
   * @param {(run: FairRun) => T} judge
   * @returns {T | undefined}
   */
  inFairRun({ losesRest, keepsDown }, judge) {
    const { world } = this;
    const run = new FairRun(world, this.movesMax);
    world.endWalk(losesRest);
    try {
      if (keepsDown) return judge(run);
      for (const node of world.nodes) world.restart(node);
      return world.nodes.every((node) => node.state !== undefined) ? judge(run) : undefined;
    } catch (error) {
      if (error instanceof WalkEnd) return undefined;
      throw error;
    }
  }
}
