/**
 * Core URLs for the element's shell to prefetch. Both tables are empty in the source tree; xtask/build/addresses.mjs
 * fills them in the package.
 */

/** The URL of each core, by key. @type {Record<string, URL>} */
export const CORES = {};

/** The ids of the scenarios whose core is that over sockets. @type {string[]} */
export const OVER_SOCKETS = [];
