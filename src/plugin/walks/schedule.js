// What a walk has to remember so that time can pass at its end: the running timers, and the requests without an answer.
// Only a walk that checks progress has a schedule.

/** @typedef {import('./world.js').World} World */
/** @typedef {import('./world.js').Node} Node */
/** @typedef {{node: Node, id: string, dueMs: number}} Timer */
/** @typedef {{node: Node, words: string, form: number, status: string | undefined}} OpenCall  `status` is its answer's */

export class Schedule {
  /** @type {Timer[]} */
  timers = [];
  /** @type {OpenCall[]} */
  open = [];
  /** @type {OpenCall | undefined} */
  lastCall;
  /** The `done` answers so far, by the form of their request. @type {number[]} */
  successes = [];
  /** The time since the walk's end. */
  nowMs = 0;
  /** The index of the first message that has not had its turn since then. */
  next = 0;

  /** @param {World} world @param {import('./rng.js').Rng} rng - draws the times of timers */
  constructor(world, rng) {
    this.world = world;
    this.rng = rng;
  }

  // ---- what the world reports ----

  /** @param {Node} node @param {string} id @param {number} minMs @param {number} maxMs */
  setTimer(node, id, minMs, maxMs) {
    const spreadMs = Math.ceil(maxMs - minMs);
    this.cancelTimer(node, id);
    this.timers.push({
      node,
      id,
      dueMs: this.nowMs + (minMs || 1) + (spreadMs > 0 ? this.rng.below(spreadMs + 1) : 0),
    });
  }

  /** @param {Node} node @param {string} id */
  cancelTimer(node, id) {
    const index = this.timers.findIndex((timer) => timer.node === node && timer.id === id);
    if (index >= 0) this.timers.splice(index, 1);
  }

  /** @param {Node} node */
  stop(node) {
    this.timers = this.timers.filter((timer) => timer.node !== node);
    this.open = this.open.filter((call) => call.node !== node);
  }

  /** @param {Node} node @param {string} words @param {number} form */
  invoke(node, words, form) {
    /** @type {OpenCall} */
    const call = { node, words, form, status: undefined };
    this.open.push(call);
    this.lastCall = call;
  }

  /** A node cannot tell equal requests apart, so an answer is for all of them. @param {Node} node @param {string} words @param {string} status */
  answer(node, words, status) {
    for (const call of this.open) {
      if (call.node !== node || call.words !== words) continue;
      call.status = status;
      if (status === 'done') this.successes[call.form] = (this.successes[call.form] ?? 0) + 1;
    }
    this.open = this.open.filter((call) => call.status === undefined);
  }

  // ---- letting time pass ----

  /** The time at which the last of the running timers is due. */
  lastDueMs() {
    return this.timers.reduce((latest, timer) => Math.max(latest, timer.dueMs), this.nowMs);
  }

  /**
   * Delivers all messages in flight, or else waits for the next timer, and fires those that are due.
   * @param {number} untilMs - no timer is waited for beyond this time
   * @param {number} latencyMs
   */
  advance(untilMs, latencyMs) {
    const { world } = this;
    const { messages } = world;
    if (this.next < messages.length) {
      this.nowMs += latencyMs;
      world.setClocks(this.nowMs);
      for (const end = messages.length; this.next < end; this.next++) world.deliverOnce(messages[this.next]);
    } else {
      this.nowMs = Math.max(this.nowMs, Math.min(untilMs, this.earliest()?.dueMs ?? untilMs));
      world.setClocks(this.nowMs);
    }
    for (let timer = this.earliest(); timer && timer.dueMs <= this.nowMs; timer = this.earliest()) {
      world.expire(timer.node, timer.id);
    }
  }

  earliest() {
    const { timers } = this;
    /** @type {Timer | undefined} */
    let first = timers[0];
    for (let index = 1; first && index < timers.length; index++) {
      if (timers[index].dueMs < first.dueMs) first = timers[index];
    }
    return first;
  }
}
