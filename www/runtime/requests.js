/**
 * Pairs a node's answers with its clients' promises, each of which settles by its timeout.
 *
 * A client that got the answer to an earlier, equal request could see a stale read. So an answer goes to the request
 * with its id.
 *
 * The fallback for a plug-in that loses the ids is to pass equal requests in rounds. Those that were all made before the
 * first reached the node can take each other's answers, and a round has one request if the node cannot keep several
 * apart. Any other answers count only once all have come and agree. That includes the requests that an earlier start has
 * left unanswered.
 */

import { DELAY_MS_MAX } from './checks.js';

/** @import { Answer } from './types/step.js' */
/** @import { Output } from './step-output.js' */

/**
 * @typedef {object} Call
 * @property {string} text
 * @property {number} id - a later call has a greater one
 * @property {boolean} hasKeptId - the node has got it, and can tell it from equal ones
 * @property {(call: Call) => void} submit
 * @property {(answer: Answer | Promise<never>) => void} resolve
 * @property {import('./retries.js').Ticket} [ticket] - while its client waits and may repeat it
 * @property {boolean} isOverdue - its client has timed out, but the node may still answer
 * @property {number} dueMs - when it times out, or is forgotten after that
 */

/**
 * The requests with one text.
 * @typedef {object} Line
 * @property {Call[]} open - those that the node has got and not answered, oldest first
 * @property {number} roundEnd - the latest id at the time when the node got the first
 * @property {Call[]} held - those that wait for their turn or the next round
 * @property {Answer[]} unpaired
 */

/** The most requests that a node has without an answer. */
export const REQUESTS_MAX = 4096;
/** A protocol that has not answered this long after the timeout is taken never to answer. */
const FORGET_MS = 60_000;

export const TOO_MANY = `the node already has ${REQUESTS_MAX} unanswered requests`;

/**
 * Fails a request in a later turn of the event loop, so that a loop which repeats it cannot block its thread.
 * @param {string} text
 * @returns {Promise<Answer>}
 */
export function refuse(text) {
  return new Promise((resolve) => setTimeout(() => resolve({ status: 'failed', text })));
}

/** @type {Answer} */
const AMBIGUOUS = { status: 'unknown', text: 'its answer cannot be told from that of an equal request' };

/** @param {Call} call */
const isAwaited = (call) => !call.isOverdue;
/** @param {string} text */
const verbOf = (text) => text.split(' ', 1)[0];

export class Requests {
  /** With their timeouts. @type {Map<Call, number>} */
  #calls = new Map();
  /** @type {Map<string, Line>} */
  #lines = new Map();
  /** The verbs that have had an answer without an id. @type {Set<string | undefined>} */
  #verbsInRounds = new Set();
  /** An id may come back in a message from before a restart, so each start counts from a random number. */
  #lastId = Math.floor(Math.random() * 2 ** 52);
  /** One timer serves all calls, because most end long before it. @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #wakeMs = Infinity;

  /**
   * @param {string} text - as the answer will name it
   * @param {number} timeoutMs
   * @param {Call['submit']} submit - queues it at the node
   * @param {Call['ticket']} [ticket]
   * @returns {Promise<Answer>}
   */
  add(text, timeoutMs, submit, ticket) {
    if (this.#calls.size >= REQUESTS_MAX) return refuse(TOO_MANY);
    this.#lastId += 1;
    return new Promise((resolve) => {
      const dueMs = performance.now() + timeoutMs;
      const call = { text, id: this.#lastId, hasKeptId: false, submit, resolve, ticket, isOverdue: false, dueMs };
      this.#calls.set(call, timeoutMs);
      this.#wakeBy(dueMs);
      Object(this.#timer).ref?.();
      submit(call);
    });
  }

  /** The texts of the requests that the node has got and may still answer. */
  unanswered() {
    return [...this.#lines.values()].flatMap(({ open }) => open.map(({ text }) => text));
  }

  /** Takes over the unanswered requests of an earlier start, as if they had just timed out. @param {string[]} texts */
  restore(texts) {
    const dueMs = performance.now() + FORGET_MS;
    for (const text of texts) {
      const call = { text, id: 0, hasKeptId: false, submit() {}, resolve() {}, isOverdue: true, dueMs };
      this.#calls.set(call, 0);
      this.#open(call, false);
      this.#wakeBy(dueMs);
    }
    Object(this.#timer).unref?.();
  }

  /**
   * Whether the node may take a request now. If it has to wait, it is submitted again.
   * @param {Call} call
   * @param {boolean} [lacksId] - although the open ones may have one
   */
  admits(call, lacksId = false) {
    if (!this.#calls.has(call)) return false;
    const line = this.#lines.get(call.text);
    const awaited = line?.open.find(isAwaited);
    if (!line || !awaited) return true;
    const missesRound = call.id > line.roundEnd && this.#verbsInRounds.has(verbOf(call.text));
    if (awaited.hasKeptId && !lacksId && !missesRound && line.held.length === 0) return true;
    line.held.push(call);
    return false;
  }

  /**
   * Pairs the replies of a step. The caller settles them once the step is durable.
   * @param {Output} output
   * @param {Call} [own] - the request that the step has handled
   * @returns {[Call, Answer][]}
   */
  pair({ effects, requestId, replyIds }, own) {
    if (own) this.#open(own, requestId !== 0);
    const replies = effects.filter((effect) => effect.type === 'reply');
    if (replies.length === 0) return [];
    /** @type {[Call, Answer][]} */
    const pairs = [];
    for (const [index, reply] of replies.entries()) {
      const { request, status, text } = reply;
      const line = this.#lines.get(request);
      if (!line) continue;
      const id = replyIds[index];
      if (id) {
        const call = line.open.find((other) => other.id === id);
        if (call && remove(line.open, call)) pairs.push([call, { status, text }]);
      } else {
        this.#verbsInRounds.add(verbOf(request));
        pairs.push(...pairInRound(line, { status, text }));
      }
      this.#review(request, line);
    }
    return pairs;
  }

  /** @param {Call} call @param {Answer | Error} result */
  settle(call, result) {
    if (this.#calls.delete(call) && isAwaited(call))
      call.resolve(result instanceof Error ? Promise.reject(result) : result);
    // An idle timer must not keep a Node.js process alive.
    if (this.#calls.size === 0) Object(this.#timer).unref?.();
  }

  /** Settles all promises. @param {string} text - the reason */
  abandon(text) {
    clearTimeout(this.#timer);
    for (const { held } of this.#lines.values()) for (const call of held) this.settle(call, { status: 'failed', text });
    for (const call of this.#calls.keys()) this.settle(call, { status: 'unknown', text });
    this.#lines.clear();
  }

  /** @param {Call} call @param {boolean} hasKeptId */
  #open(call, hasKeptId) {
    call.hasKeptId = hasKeptId;
    const line = this.#lines.get(call.text) ?? { open: [], roundEnd: this.#lastId, held: [], unpaired: [] };
    this.#lines.set(call.text, line);
    line.open.push(call);
  }

  /** Starts the next round if no client waits for this one. @param {string} text @param {Line} line */
  #review(text, line) {
    if (line.open.some(isAwaited)) return;
    // The oldest stay, so that one request without an answer does not leave all later ones in doubt.
    const unanswered = Math.max(0, line.open.length - line.unpaired.length);
    for (const call of line.open.splice(unanswered)) this.#calls.delete(call);
    line.unpaired = [];
    if (line.open.length === 0) this.#lines.delete(text);
    for (const call of line.held.splice(0)) call.submit(call);
  }

  /** @param {number} atMs */
  #wakeBy(atMs) {
    if (atMs >= this.#wakeMs) return;
    clearTimeout(this.#timer);
    this.#wakeMs = atMs;
    const leftMs = Math.max(0, Math.ceil(atMs - performance.now()));
    this.#timer = setTimeout(() => this.#expire(), Math.min(leftMs, DELAY_MS_MAX));
  }

  #expire() {
    this.#wakeMs = Infinity;
    const nowMs = performance.now();
    for (const [call, timeoutMs] of this.#calls) {
      if (call.dueMs > nowMs) continue;
      const line = this.#lines.get(call.text);
      if (line && remove(line.held, call)) {
        this.settle(call, { status: 'failed', text: `it waited for an equal request for ${timeoutMs} ms` });
      } else if (call.isOverdue) {
        this.#calls.delete(call);
        if (line) remove(line.open, call);
      } else {
        call.resolve({ status: 'unknown', text: `no answer within ${timeoutMs} ms` });
        call.isOverdue = true;
        call.ticket = undefined;
        call.dueMs = nowMs + FORGET_MS;
      }
      if (line) this.#review(call.text, line);
    }
    for (const { dueMs } of this.#calls.keys()) this.#wakeBy(dueMs);
  }
}

/** @param {Call[]} calls @param {Call} call @returns {boolean} whether it was there */
function remove(calls, call) {
  const index = calls.indexOf(call);
  if (index >= 0) calls.splice(index, 1);
  return index >= 0;
}

/** Takes the calls that an answer without an id settles. @param {Line} line @param {Answer} answer @returns {[Call, Answer][]} */
function pairInRound({ open, roundEnd, unpaired }, answer) {
  if (unpaired.length === 0 && open.every(({ id }) => id <= roundEnd))
    return open.splice(open.findIndex(isAwaited), 1).map((call) => [call, answer]);
  unpaired.push(answer);
  if (unpaired.length < open.length) return [];
  const agree = unpaired.splice(0).every(({ status, text }) => status === answer.status && text === answer.text);
  return open.splice(0).map((call) => [call, agree ? answer : AMBIGUOUS]);
}
