/**
 * Looks up a file in the table of the package's entry point. Only the build imports this, into the code that loads it.
 */

import { MODULES } from './bundled.js';

/** Fails if the site's entry points leave this file out. @param {string} key */
export function addressOf(key) {
  const [url, [owner]] = [MODULES[key], key.split('-')];
  if (!url) throw new Error(`This site does not include ${owner}. It needs: import 'consensus-lab/only/${owner}'`);
  return url;
}
