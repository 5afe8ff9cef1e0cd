/** The URLs of the step modules and of the nodes' worker. Each is a literal, because bundlers follow no others. */

/** Raft has a small module, and the module `lab` has the rest. @param {string} key - a protocol's, or `worker` */
export function stepFile(key) {
  if (key === 'worker') return new URL('../../pkg/runtime/node-worker.js', import.meta.url);
  if (key === 'raft') return new URL('../../pkg/runtime/raft/core_bg.wasm', import.meta.url);
  return new URL('../../pkg/wasm/lab/core_bg.wasm', import.meta.url);
}
