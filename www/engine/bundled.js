/**
 * Where somebody's bundler has put the file of each scenario. Here there are none; in the package xtask/build/addresses.mjs
 * fills the table.
 */

/** By protocol, then by name. @type {Record<string, () => Promise<{default: Record<string, URL>}>>} */
export const FOLDERS = {};
