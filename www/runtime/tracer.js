/**
 * Gives a plug-in's requests ids, without changing what the plug-in does.
 *
 * A plug-in answers a request by its text, which it keeps in its state and its messages. An id in that text would make
 * a real node differ from the simulated one. So a twin of the node takes each step too, with the ids, and its messages
 * travel beside the node's. While the two have the same effects but for the ids, the twin's replies show which requests
 * the node has answered. If they ever differ, as when the plug-in compares two requests, the twin is given up.
 *
 * Steps are memoised, so the twin costs little while its state has no id.
 */

/** @import { Effect } from '../../pkg/step.js' */
/** @import { WasmNode } from './protocol.js' */
/** @import { Output } from './step-output.js' */

/** The last word of a twin's request. No program's request has this character. */
const MARKED_ID = / \ufdd0[\w.]+\ufdd0/g;

/** @param {string} id */
export const markOf = (id) => `\ufdd0${id}\ufdd0`;

/** Notes are left out, because a long one is cut. @param {Effect[]} effects */
const behaviourOf = (effects) => JSON.stringify(effects.filter(({ type }) => type !== 'note'));

export class Tracer {
  /** @type {WasmNode | null} */
  #twin;

  /** @param {WasmNode} node */
  constructor(node) {
    this.#twin = node.copy();
  }

  /**
   * Adds the ids and the twin's messages to the output of the node's step.
   * @param {Output} output
   * @param {(twin: WasmNode) => Output} repeat - takes that step
   * @param {string} [mark] - of the step's request
   */
  trace(output, repeat, mark) {
    if (!this.#twin) return;
    let effects;
    try {
      ({ effects } = repeat(this.#twin));
    } catch {
      return this.close();
    }
    if (behaviourOf(effects).replace(MARKED_ID, '') !== behaviourOf(output.effects)) return this.close();
    output.requestId = mark ?? 0;
    output.replyIds = [];
    output.traced = new Map();
    const sends = output.effects.filter((effect) => effect.type === 'send');
    for (const effect of effects) {
      if (effect.type === 'reply') output.replyIds.push(effect.request.match(MARKED_ID)?.[0].trim() ?? 0);
      if (effect.type !== 'send') continue;
      const own = sends.shift();
      if (own && own.message !== effect.message) output.traced.set(own, effect.message);
    }
  }

  close() {
    this.#twin?.free();
    this.#twin = null;
  }
}
