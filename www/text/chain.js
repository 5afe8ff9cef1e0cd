/**
 * Words for the chain of events that explains a failure.
 */

import { clock } from './format.js';

/** @typedef {import('../engine/shapes.js').Explanation} Explanation */

/**
 * When an event happens: its time, or its step in a run where time stands still.
 * @param {Explanation} explanation
 * @param {Explanation['chain'][number]} event
 * @param {number} [start] - the last frame of a counterexample's start state, after which steps are counted
 */
export function placeOf({ chain }, { frame, timeMs }, start = 0) {
  if (start === 0 && chain.some((event) => event.timeMs > 0)) return clock(timeMs);
  return frame <= start ? 'before' : `step ${frame - start}`;
}
