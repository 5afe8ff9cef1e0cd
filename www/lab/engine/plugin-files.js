/** The URLs of the files that only a plug-in needs. Each is a literal, because bundlers follow no others. */

export const pluginFiles = () => ({
  host: new URL('./plugin-host.js', import.meta.url).href,
  glue: new URL('../../../pkg/plugin/glue.js', import.meta.url).href,
  module: new URL('../../../pkg/plugin/core_bg.wasm', import.meta.url).href,
  engine: new URL('../../../pkg/plugin/quickjs.wasm', import.meta.url).href,
  toolsGlue: new URL('../../../pkg/plugin-tools/glue.js', import.meta.url).href,
  toolsModule: new URL('../../../pkg/plugin-tools/core_bg.wasm', import.meta.url).href,
});
