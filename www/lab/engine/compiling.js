/** What the page knows of `npm start`, which serves it while most modules are still being compiled. */

import { protocols } from '../../../pkg/wasm/protocols.js';

/**
 * Asks for a protocol's real-time module to be compiled next.
 * @param {string} key - of the protocol
 * @returns {Promise<unknown> | undefined} resolves when it is; undefined if there is nothing to wait for
 */
export function untilStepBuilt(key) {
  const core = /** @type {{stepBuilt?: () => Promise<unknown>} | undefined} */ (
    protocols.find((one) => one.key === key)
  );
  return core?.stepBuilt?.();
}
