/**
 * Words for the chain of events that explains a failure.
 */

import { clock } from './format.js';

/** @typedef {import('../engine/shapes.js').Explanation} Explanation */

/**
 * When an event happens: its time, or its step in a run where time stands still.
 * @param {Explanation} explanation
 * @param {Explanation['chain'][number]} event
 */
export function placeOf({ chain }, { frame, timeMs }) {
  return chain.every((event) => event.timeMs === 0) ? `step ${frame}` : clock(timeMs);
}
