/**
 * Pairs a node's answers with its clients' promises, each of which settles by its timeout.
 *
 * An answer names its request only by its text. A client that got the answer to an earlier, equal request could see a
 * stale read. So equal requests take turns, and after a timeout, answers count only once all have come and agree.
 */

/**
 * `obstacle` is the state in which the node has refused the request.
 * @typedef {import('../../pkg/step.js').Answer & {obstacle?: import('./traits.js').Obstacle | null}} Answer
 */

/**
 * @typedef {object} Call
 * @property {() => void} submit
 * @property {(answer: Answer | Promise<never>) => void} settle
 * @property {ReturnType<typeof setTimeout>} timer
 */

/**
 * The requests with one text.
 * @typedef {object} Line
 * @property {Call[]} calls - the first has been submitted
 * @property {ReturnType<typeof setTimeout>[]} overdue - one expiry for each answer that is owed to a client who has timed out
 * @property {Answer[]} answers - those since the first call was submitted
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

export class Requests {
  /** @type {Map<string, Line>} */
  #lines = new Map();
  #count = 0;

  /**
   * @param {string} text - as the answer will name it
   * @param {number} timeoutMs
   * @param {(reject: (error: unknown) => void) => void} submit - passes it to the node, which may reject it
   * @returns {Promise<Answer>}
   */
  add(text, timeoutMs, submit) {
    if (this.#count >= REQUESTS_MAX) return refuse(TOO_MANY);
    const line = this.#lines.get(text) ?? { calls: [], overdue: [], answers: [] };
    this.#lines.set(text, line);
    this.#count += 1;
    return new Promise((settle) => {
      const reject = (/** @type {unknown} */ error) => {
        if (line.calls[0] === call) this.#finish(text, line, call, Promise.reject(error));
      };
      const timer = setTimeout(() => this.#timeOut(text, line, call, timeoutMs), timeoutMs);
      /** @type {Call} */
      const call = { submit: () => submit(reject), settle, timer };
      line.calls.push(call);
      if (line.calls.length === 1) call.submit();
    });
  }

  /** @param {string} text @param {Answer} answer */
  answer(text, answer) {
    const line = this.#lines.get(text);
    if (!line) return;
    const [call] = line.calls;
    if (!call) return this.#forget(text, line, -1);
    line.answers.push(answer);
    if (line.answers.length > line.overdue.length) {
      const agree = line.answers.every((other) => other.status === answer.status && other.text === answer.text);
      const unsure = 'its answer cannot be told from that of an equal request that timed out';
      this.#finish(text, line, call, agree ? answer : { status: 'unknown', text: unsure });
    }
  }

  /** Settles all promises. @param {string} text - the reason */
  abandon(text) {
    for (const { calls, overdue } of this.#lines.values()) {
      for (const timer of overdue) clearTimeout(timer);
      for (const [index, { settle, timer }] of calls.entries()) {
        clearTimeout(timer);
        settle({ status: index === 0 ? 'unknown' : 'failed', text });
      }
    }
    this.#lines.clear();
  }

  /** @param {string} text @param {Line} line @param {Call} call @param {number} timeoutMs */
  #timeOut(text, line, call, timeoutMs) {
    if (line.calls[0] !== call) {
      this.#finish(text, line, call, { status: 'failed', text: `it waited for an equal request for ${timeoutMs} ms` });
      return;
    }
    line.overdue.push(setTimeout(() => this.#forget(text, line, 0), FORGET_MS));
    this.#count += 1;
    const doubt = line.answers.length > 0 ? ', except one that may belong to an earlier, equal request' : '';
    this.#finish(text, line, call, { status: 'unknown', text: `no answer within ${timeoutMs} ms${doubt}` });
  }

  /** @param {string} text @param {Line} line @param {Call} call @param {Answer | Promise<never>} answer */
  #finish(text, line, call, answer) {
    const index = line.calls.indexOf(call);
    line.calls.splice(index, 1);
    clearTimeout(call.timer);
    call.settle(answer);
    this.#release(text, line);
    if (index > 0) return;
    // The oldest expiries stay, so that one request without an answer does not leave all later ones in doubt.
    while (line.answers.pop() && line.overdue.length > 0) this.#forget(text, line, -1);
    line.answers = [];
    line.calls[0]?.submit();
  }

  /** @param {string} text @param {Line} line @param {number} index - of an overdue answer; -1 for the newest */
  #forget(text, line, index) {
    clearTimeout(line.overdue.splice(index, 1)[0]);
    this.#release(text, line);
  }

  /** @param {string} text @param {Line} line */
  #release(text, line) {
    this.#count -= 1;
    if (line.calls.length + line.overdue.length === 0) this.#lines.delete(text);
  }
}
