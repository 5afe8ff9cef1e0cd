/**
 * Where the cores lie, as far as the element's shell knows. Here it knows of none; in the package xtask/build/addresses.mjs
 * fills both tables.
 */

/** The address of each core, by its key. @type {Record<string, URL>} */
export const CORES = {};

/** The transport of each scenario that names one, by its id. @type {Record<string, string>} */
export const TRANSPORTS = {};
