/**
 * Wraps a core in a proxy that detects crashes.
 */

import { isPanic } from './script-text.js';
import { BrokenCoreError } from './engine-error.js';

/**
 * After a panic or trap, that call and all later ones throw a `BrokenCoreError`. Diagnostics for invalid input and
 * `TypeError`s for invalid arguments are not crashes, and leave the core usable.
 * @template {object} C
 * @param {() => C} make
 * @param {() => void} onBreak
 * @returns {C}
 */
export function withCrashGuard(make, onBreak) {
  /** @type {BrokenCoreError | null} */
  let broken = null;
  let isFreed = false;
  /** @template T @param {() => T} call @returns {T} */
  const ask = (call) => {
    if (broken) throw broken;
    // Calling a freed core must not count as a crash: other runs share its memory.
    if (isFreed) throw new DOMException('This run has ended.', 'AbortError');
    try {
      return call();
    } catch (thrown) {
      if (!(thrown instanceof Error) || thrown instanceof TypeError) throw thrown;
      broken = brokenBy(thrown);
      onBreak();
      throw broken;
    }
  };
  return new Proxy(ask(make), {
    get(core, name) {
      const member = Reflect.get(core, name);
      if (typeof member !== 'function') return member;
      return (/** @type {unknown[]} */ ...args) =>
        ask(() => {
          isFreed = name === 'free';
          return member.apply(core, args);
        });
    },
  });
}

/** @param {Error} error */
function brokenBy(error) {
  const what = isPanic(error) ? 'The lab hit an internal error' : 'The lab has run out of memory';
  return new BrokenCoreError(`${what} and cannot continue. The run so far is not lost.`, error);
}
