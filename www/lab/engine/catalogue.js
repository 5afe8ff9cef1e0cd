/**
 * Fetches the scripts of built-in scenarios by id, and caches them for the page's lifetime.
 */

import { FOLDERS } from './bundled.js';
import { SCENARIOS } from './files.js';
import { download } from './engine-error.js';

/** A bundler renames the scenario list, and does not copy the files next to it. */
const IS_BUNDLED = !SCENARIOS.pathname.endsWith('/scenarios.json');
const ID = /^([\w-]+)\/([\w-]+)$/;

/** @type {Map<string, Promise<string | null>>} */
const cache = new Map();

/**
 * @param {string} id
 * @returns {Promise<string | null>} the script, or null if there is no such file and the list must be consulted
 */
export async function loadScenario(id) {
  const [, folder, name] = ID.exec(id) ?? [];
  if (!folder || !name) return null;
  if (!IS_BUNDLED) return textAt(new URL(`scenarios/${id}.txt`, SCENARIOS));
  try {
    // Only a story has a file there.
    const url = (await FOLDERS[folder]?.())?.default[name];
    return JSON.parse((url && (await textAt(url))) ?? 'null')?.script ?? null;
  } catch {
    // The caller falls back to the list, which reports any error.
    return null;
  }
}

/** @param {URL} url */
function textAt({ href }) {
  const text =
    cache.get(href) ??
    download(href)
      .then((response) => (response.ok ? response.text() : ''))
      .catch(() => {
        cache.delete(href);
        return '';
      })
      // Some servers return an HTML page for a missing file.
      .then((found) => (/^\s*(<|$)/.test(found) ? null : found));
  cache.set(href, text);
  return text;
}
