/** The URLs of the module that searches and explains runs. Each is a literal, because bundlers follow no others. */

export const checkerFiles = () => ({
  glue: new URL('../../../pkg/checker/core.js', import.meta.url).href,
  module: new URL('../../../pkg/checker/core_bg.wasm', import.meta.url).href,
});
