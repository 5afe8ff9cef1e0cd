/** The entry point `consensus-lab/group`. It names no other protocol's module, so a bundler copies none. */

export { indexedDbStore } from '../stores.js';
export { joinGroup } from './join.js';
