/** The URLs of the checker's two modules. Each is a literal, because bundlers follow no others. */

/** The protocols that the second module has instead of the first. */
export const IN_SECOND = ['itchain', 'pocket'];

/** @param {string} protocol */
export const checkerFiles = (protocol) =>
  IN_SECOND.includes(protocol)
    ? {
        glue: new URL('../../pkg/checker-2/core.js', import.meta.url).href,
        module: new URL('../../pkg/checker-2/core_bg.wasm', import.meta.url).href,
      }
    : {
        glue: new URL('../../pkg/checker/core.js', import.meta.url).href,
        module: new URL('../../pkg/checker/core_bg.wasm', import.meta.url).href,
      };
