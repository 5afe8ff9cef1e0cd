/** The URLs of the step modules and of the nodes' worker. Each is a literal, because bundlers follow no others. */

/** @type {Record<string, () => URL>} */
const FILES = {
  raft: () => new URL('../../pkg/runtime/raft/core_bg.wasm', import.meta.url),
  watercraft: () => new URL('../../pkg/runtime/watercraft/core_bg.wasm', import.meta.url),
  itchain: () => new URL('../../pkg/runtime/itchain/core_bg.wasm', import.meta.url),
  pocket: () => new URL('../../pkg/runtime/pocket/core_bg.wasm', import.meta.url),
  'raft-sockets': () => new URL('../../pkg/runtime/raft-sockets/core_bg.wasm', import.meta.url),
  'watercraft-sockets': () => new URL('../../pkg/runtime/watercraft-sockets/core_bg.wasm', import.meta.url),
  'itchain-sockets': () => new URL('../../pkg/runtime/itchain-sockets/core_bg.wasm', import.meta.url),
  plugin: () => new URL('../../pkg/runtime/plugin/core_bg.wasm', import.meta.url),
  worker: () => new URL('../../pkg/runtime/node-worker.js', import.meta.url),
};

/** @param {string} key - a module's, or `worker` */
export const stepFile = (key) => /** @type {() => URL} */ (FILES[key])();
