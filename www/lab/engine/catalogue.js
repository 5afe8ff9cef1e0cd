/**
 * Fetches the files of built-in scenarios by id, and caches them for the page's lifetime.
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
  if (IS_BUNDLED) return (await loadPrerendered(id))?.script ?? null;
  return ID.test(id) ? textAt(new URL(`scenarios/${id}.txt`, SCENARIOS)) : null;
}

/**
 * Loads a scenario's script and prerendered tables.
 * @param {string} id
 * @returns {Promise<{script: string, tables: Record<string, unknown>} | null>} `tables` is keyed by `start-at`
 */
export async function loadPrerendered(id) {
  const [, folder, name] = ID.exec(id) ?? [];
  if (!folder || !name) return null;
  try {
    const url = IS_BUNDLED ? (await FOLDERS[folder]?.())?.default[name] : new URL(`previews/${id}.json`, SCENARIOS);
    return JSON.parse((url && (await textAt(url))) ?? 'null');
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
