/** Reports a store that hangs. The call is still awaited, because a late write could overwrite those of a successor. */

import { watchdog } from './clock.js';

/** @import { Problem, Store } from './types/runtime.js' */

const CALL_MS_MAX = 30_000;

/** @param {Store} store @param {string} name - its node's @param {(problem: Problem) => void} onProblem @returns {Store} */
export function watchedStore(store, name, onProblem) {
  /** @template T @param {string} method @param {T | Promise<T>} result */
  function watch(method, result) {
    if (!(result instanceof Promise)) return result;
    const message = `${name} has waited ${CALL_MS_MAX / 1000} s for its store to finish ${method}().`;
    return result.finally(watchdog(CALL_MS_MAX, () => onProblem({ name, kind: 'store', message })));
  }
  return {
    read: () => watch('read', store.read()),
    append: (entry) => watch('append', store.append(entry)),
    replace: (entry) => watch('replace', store.replace(entry)),
    close: () => watch('close', store.close?.()),
  };
}
