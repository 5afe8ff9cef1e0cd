// The package's file server, set up for the checkout: it serves www/, pkg/ and tests/.

import { resolveRequest, serveFiles } from '../src/npm/file-server.js';
import { ROOT } from './shell.mjs';

/** @typedef {import('../src/npm/file-server.js').Interceptor} Interceptor */
/** @typedef {import('../src/npm/file-server.js').Reply} Reply */

const CHECKOUT = { home: '/www/', folders: ['www', 'pkg', 'tests'] };

/**
 * @param {string} root
 * @param {string} url  the request's path and query
 */
export function resolve(root, url) {
  return resolveRequest({ root, ...CHECKOUT }, url);
}

/** @param {{root?: string} & import('../src/npm/file-server.js').ServerOptions} [options] */
export function serve({ root = ROOT, ...options } = {}) {
  return serveFiles({ root, ...CHECKOUT }, options);
}
