/** `consensus-lab/group`: the part of `consensus-lab/runtime` that a group needs, without the other protocols' files. */

export type { Endpoint, Group, GroupError, GroupOptions, Json, Problem, Store, Transport } from './runtime.js';
export { indexedDbStore, joinGroup } from './runtime.js';
