/**
 * Adds to a load error the sources that the page's Content Security Policy must allow.
 */

import { EngineError } from '../../engine/engine-error.js';

/**
 * Collects Content Security Policy violations while a lab opens.
 * @param {AbortSignal} signal
 */
export function watchCspViolations(signal) {
  /** @type {Set<string>} */
  const blocked = new Set();
  /** @param {SecurityPolicyViolationEvent} event */
  const onViolation = ({ effectiveDirective, blockedURI }) => {
    const directive = effectiveDirective.replace(/-(elem|attr)$/, '');
    const isUrl = URL.canParse(blockedURI);
    const source = blockedURI === 'wasm-eval' ? "'wasm-unsafe-eval'" : isUrl ? new URL(blockedURI).origin : blockedURI;
    blocked.add(`${source === 'null' ? 'blob:' : source} in ${directive}`);
  };
  document.addEventListener('securitypolicyviolation', onViolation, { signal });
  return {
    /** @param {unknown} error */
    async explain(error) {
      // The browser reports violations in a separate task.
      await new Promise((resolve) => setTimeout(resolve));
      if (blocked.size === 0 || !(error instanceof EngineError)) return error;
      const words = `The page’s Content-Security-Policy must allow ${[...blocked].join(' and ')}.`;
      return new EngineError(`${error.message} ${words}`, error.details);
    },
  };
}
