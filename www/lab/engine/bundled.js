/**
 * The URLs that a third-party bundler gave the stories and the cores. The tables are empty in the source tree; in the
 * package, the entry point fills them (xtask/build/addresses.mjs).
 */

/** The stories by protocol, then by name. @type {Record<string, () => Promise<{default: Record<string, URL>}>>} */
export const FOLDERS = {};

/** The cores and the files for plug-ins. @type {Record<string, URL>} */
export const MODULES = {};
