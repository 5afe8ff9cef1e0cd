/** The callbacks of a node or a cluster. One that throws must not interrupt a step, so its error is only logged. */

import { invalid } from './checks.js';

/** @import { Problem, RunOptions } from './types/runtime.js' */

/** @param {Pick<RunOptions, 'onStep' | 'onProblem'>} options */
export function listenersOf({ onStep, onProblem = warn }) {
  return { onStep: onStep && shielded('onStep', onStep), onProblem: shielded('onProblem', onProblem) };
}

/** @param {Problem} problem */
function warn({ message }) {
  console.warn(`consensus-lab: ${message}`);
}

/** @template T @param {string} what @param {(value: T) => void} listener @returns {(value: T) => void} */
export function shielded(what, listener) {
  if (typeof listener !== 'function') throw invalid(what, 'a function', listener);
  return (value) => {
    try {
      listener(value);
    } catch (error) {
      console.error(error);
    }
  };
}
