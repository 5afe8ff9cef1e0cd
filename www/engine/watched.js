/**
 * A core comes in, and goes out as one whose breaking is noticed.
 */

import { BrokenCoreError } from './engine-error.js';

/**
 * A core that says so in a sentence when it breaks, then and whenever it is asked again. A diagnostic about bad input
 * is no error, and what is wrong with the arguments of a call leaves a core as it was.
 * @template {object} C
 * @param {() => C} make
 * @param {() => void} onBreak
 * @returns {C}
 */
export function watched(make, onBreak) {
  /** @type {BrokenCoreError | null} */
  let broken = null;
  let isFreed = false;
  /** @template T @param {() => T} call @returns {T} */
  const ask = (call) => {
    if (broken) throw broken;
    // To ask a run that has ended breaks nothing: the others in the same memory go on.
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
  // A panic says where and why; memory that has run out says nothing.
  const isPanic = /panicked at/.test(error.message);
  const what = isPanic ? 'The lab has met a mistake of its own' : 'The lab has run out of memory';
  return new BrokenCoreError(`${what} and cannot go on. What was done until now is not lost.`, error);
}
