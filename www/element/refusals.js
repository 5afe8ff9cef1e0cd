/**
 * What the policy of a page forbids the lab: an error comes in, and goes out with what the policy must allow.
 */

import { EngineError } from '../engine/engine-error.js';

/**
 * What a page's Content-Security-Policy refuses while a lab opens: a failure is explained by it.
 * @param {AbortSignal} signal
 */
export function listenForRefusals(signal) {
  /** @type {Set<string>} */
  const wanted = new Set();
  /** @param {SecurityPolicyViolationEvent} event */
  const onRefusal = ({ effectiveDirective, blockedURI }) => {
    const directive = effectiveDirective.replace(/-(elem|attr)$/, '');
    const isUrl = URL.canParse(blockedURI);
    const source = blockedURI === 'wasm-eval' ? "'wasm-unsafe-eval'" : isUrl ? new URL(blockedURI).origin : blockedURI;
    wanted.add(`${source === 'null' ? 'blob:' : source} in ${directive}`);
  };
  document.addEventListener('securitypolicyviolation', onRefusal, { signal });
  return {
    /** @param {unknown} error */
    async explain(error) {
      // The browser tells of it in a task of its own.
      await new Promise((told) => setTimeout(told));
      if (wanted.size === 0 || !(error instanceof EngineError)) return error;
      const words = `The page’s Content-Security-Policy must allow ${[...wanted].join(' and ')}.`;
      return new EngineError(`${error.message} ${words}`, error.details);
    },
  };
}
