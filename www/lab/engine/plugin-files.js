/** The URLs of the files that a plug-in needs. Each is a literal, because bundlers follow no others. */

export const pluginFiles = () => ({
  host: new URL('./plugin-host.js', import.meta.url).href,
  glue: new URL('../../../pkg/wasm/lab/glue.js', import.meta.url).href,
  module: new URL('../../../pkg/wasm/lab/core_bg.wasm', import.meta.url).href,
  engine: new URL('../../../pkg/plugin/quickjs.wasm', import.meta.url).href,
});
