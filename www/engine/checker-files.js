/** The URLs of the modules that search and explain runs. Each is a literal, because bundlers follow no others. */

/** The protocols that the checker's second module has instead of the first. */
export const IN_SECOND = ['itchain', 'pocket'];

/** @param {string} key - of a protocol's module. Runs over sockets are explained, but not searched. */
export function checkerFiles(key) {
  if (key.endsWith('-sockets'))
    return {
      glue: new URL('../../pkg/explainer/core.js', import.meta.url).href,
      module: new URL('../../pkg/explainer/core_bg.wasm', import.meta.url).href,
    };
  if (IN_SECOND.includes(key))
    return {
      glue: new URL('../../pkg/checker-2/core.js', import.meta.url).href,
      module: new URL('../../pkg/checker-2/core_bg.wasm', import.meta.url).href,
    };
  return {
    glue: new URL('../../pkg/checker/core.js', import.meta.url).href,
    module: new URL('../../pkg/checker/core_bg.wasm', import.meta.url).href,
  };
}
