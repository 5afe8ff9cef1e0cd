/**
 * Words for the chain of events that explains a failure.
 */

import { clock } from './format.js';

/** @typedef {import('../engine/shapes.js').Explanation} Explanation */
/** @typedef {Explanation['chain'][number]} ChainEvent */

/**
 * Whether steps take the place of the chain, as they do unless a rule prevents the failure.
 * @param {Explanation | null | undefined} explanation
 */
export const hasSteps = (explanation) => Boolean(explanation?.steps.length) && !explanation?.rules.length;

/**
 * When a line happens: its time or span of time, or its steps in a run where time stands still.
 * @param {Explanation} explanation
 * @param {ChainEvent} event
 * @param {number} [start] - the last frame of a counterexample's start state, after which steps are counted
 */
export function placeOf({ chain }, event, start = 0) {
  if (start === 0 && chain.some((one) => one.lastTimeMs > 0)) return spanOf(event.timeMs, event.lastTimeMs);
  const [first, last] = [event.frame - start, event.lastFrame - start];
  if (last <= 0) return 'before';
  if (first <= 0) return `up to step ${last}`;
  return first === last ? `step ${first}` : `steps ${first}–${last}`;
}

/** From here on, a time has more than one unit. */
const MINUTE_MS = 60_000;

/** @param {number} fromMs @param {number} toMs */
function spanOf(fromMs, toMs) {
  const [from, to] = [clock(fromMs), clock(toMs)];
  if (from === to) return from;
  return toMs < MINUTE_MS ? `${(fromMs / 1000).toFixed(2)}–${to}` : `${from} – ${to}`;
}
