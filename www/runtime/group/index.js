/** The entry point `consensus-lab/group`. It needs no wasm module, so a bundler copies none. */

export { indexedDbStore, memoryStore } from '../stores.js';
export { joinGroup } from './join.js';
