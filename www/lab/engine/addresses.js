/**
 * Core URLs for the element's shell to prefetch. Both tables are empty in the source tree; xtask/build/addresses.mjs
 * fills them in the package.
 */

/** The URL of each core, by key. @type {Record<string, URL>} */
export const CORES = {};

/** The transport of each scenario that sets one, by id. @type {Record<string, string>} */
export const TRANSPORTS = {};
