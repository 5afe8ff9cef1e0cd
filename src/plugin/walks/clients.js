// The requests and answers of one walk, and a quick check of their linearizability. It only filters: the simulator's own
// checker judges every proposal. Where this one is unsure, it sees no violation.

/**
 * @typedef {object} Model  what `linearizable` declares
 * @property {string} id
 * @property {string[]} unwritten  what a read may answer before the first write
 * @property {object} [initial]  of a custom model, as is `apply`
 * @property {(object: object, verb: string, blanks: Record<string, string>) => unknown} [apply]
 */

/**
 * @typedef {object} Request
 * @property {{request: string, form: number, args: Record<string, string>}} event
 * @property {{verb: string, key: string | null, values: string[]}} operation  the model does not know the verb `other`
 */

/**
 * @typedef {object} Call  never changes, so that snapshots can share it
 * @property {Request} request
 * @property {number} node  the one that can still answer it; -1 for none
 * @property {number} began
 * @property {number} ended  `NEVER` unless it is done
 * @property {string | undefined} answer
 */

const NEVER = 1e9;
/** A set of calls is a bit mask. */
const CALLS_MAX = 30;
/** The search for an order gives up after this many states. */
const ORDER_STATES_MAX = 2000;
/** What an append replaces, as `UNWRITTEN` in linearizability.rs. */
const NO_VALUE = ['', 'null', 'undefined', 'nil', 'none', 'nothing'];
const MISFIT = Symbol('misfit');

export class Clients {
  /** Those that may have an effect or have an answer, oldest first. @type {Call[]} */
  calls = [];
  time = 0;
  /** Whether something has happened since the last check that could violate linearizability. */
  hasNews = false;

  /** @param {Model} model */
  constructor(model) {
    this.model = model;
  }

  copy() {
    const copy = new Clients(this.model);
    copy.calls = this.calls.slice();
    copy.time = this.time;
    copy.hasNews = this.hasNews;
    return copy;
  }

  isFull() {
    return this.calls.length >= CALLS_MAX;
  }

  /** @param {number} node @param {Request} request */
  invoke(node, request) {
    this.calls.push({ request, node, began: this.time++, ended: NEVER, answer: undefined });
  }

  /** @param {number} node @param {string} words @param {string} status @param {string} answer */
  end(node, words, status, answer) {
    const { calls } = this;
    const isOpen = (/** @type {Call} */ call) => call.node === node && call.request.event.request === words;
    const index = calls.findLastIndex(isOpen);
    const call = calls[index];
    if (!call) return;
    const isRead = call.request.operation.verb === 'read';
    if (status === 'done') {
      // The answer may be that to an older request with the same words.
      const began = (calls.find(isOpen) ?? call).began;
      calls[index] = { request: call.request, node: -1, began, ended: this.time++, answer };
      // A write that is done comes after all that has ended, and can be last.
      this.hasNews ||= call.request.operation.verb !== 'write';
    } else if (status === 'failed' || isRead) {
      calls.splice(index, 1);
      this.hasNews ||= !isRead && call.began < this.time - 1;
    } else {
      calls[index] = { ...call, node: -1 };
    }
  }

  /** The node has stopped, so its requests may take effect at any later time, or never. @param {number} node */
  stop(node) {
    this.calls = this.calls.map((call) => (call.node === node ? { ...call, node: -1 } : call));
  }

  isLinearizable() {
    if (!this.hasNews) return true;
    this.hasNews = false;
    const known = this.calls.filter(({ request: { operation }, ended }) => {
      return operation.verb !== 'other' && (operation.verb !== 'read' || ended !== NEVER);
    });
    const keys = new Set(known.map((call) => call.request.operation.key));
    // A request that the model does not know has probably changed the key that it names.
    for (const { request } of this.calls) if (request.operation.verb === 'other') keys.delete(request.operation.key);
    return [...keys].every((key) => this.hasOrder(known.filter((call) => call.request.operation.key === key)));
  }

  /** The search of Wing and Gong, which remembers the states that it has tried. @param {Call[]} all */
  hasOrder(all) {
    const seen = all.map(({ request: { operation }, answer }) =>
      operation.verb === 'cas' ? operation.values[0] : answer,
    );
    // A write that may have been lost, and that nothing has seen, explains nothing.
    const hasAppends = all.some((call) => call.request.operation.verb === 'append');
    const calls = all.filter(({ request: { operation }, ended }) => {
      return ended !== NEVER || hasAppends || operation.verb !== 'write' || seen.includes(operation.values[0]);
    });
    const tried = new Set();
    /** @param {number} placed @param {string | undefined} state @returns {boolean} */
    const extend = (placed, state) => {
      let deadline = NEVER;
      for (let index = 0; index < calls.length; index++) {
        if (!((placed >> index) & 1) && calls[index].ended < deadline) deadline = calls[index].ended;
      }
      if (deadline === NEVER || tried.size > ORDER_STATES_MAX) return true;
      const key = `${placed} ${state}`;
      if (tried.has(key)) return false;
      for (let index = 0; index < calls.length; index++) {
        if ((placed >> index) & 1 || calls[index].began > deadline) continue;
        const after = this.apply(calls[index], state);
        if (after !== MISFIT && extend(placed | (1 << index), after)) return true;
      }
      tried.add(key);
      return false;
    };
    return extend(0, undefined);
  }

  /**
   * @param {Call} call
   * @param {string | undefined} state - a value, or a custom model's JSON; undefined at first
   * @returns {string | undefined | typeof MISFIT}
   */
  apply({ request: { operation, event }, answer }, state) {
    const { model } = this;
    if (model.apply) {
      const object = JSON.parse(state ?? JSON.stringify(model.initial));
      const expected = model.apply(object, event.request.split(' ')[0], { ...event.args });
      if (answer !== undefined && expected !== undefined && String(expected) !== answer) return MISFIT;
      return operation.verb === 'read' ? state : JSON.stringify(object);
    }
    if (operation.verb === 'write') return operation.values[0];
    if (operation.verb === 'delete') return undefined;
    if (operation.verb === 'append') {
      const old = state ?? model.unwritten[0];
      return (NO_VALUE.includes(old) ? '' : old) + operation.values[0];
    }
    const wanted = operation.verb === 'read' ? answer : operation.values[0];
    if (state === undefined ? !model.unwritten.includes(wanted ?? '') : state !== wanted) return MISFIT;
    return operation.verb === 'read' ? state : operation.values[1];
  }
}
