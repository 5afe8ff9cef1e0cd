/** `consensus-lab/group`: the part of `consensus-lab/runtime` that a group needs, without the protocols' files. */

export type { Endpoint, Group, GroupError, GroupOptions, Json, Problem, Store, Transport } from './runtime.js';
export { indexedDbStore, joinGroup, memoryStore } from './runtime.js';
