/**
 * The small files of a scenario that comes with the lab: its id comes in, a text goes out. Each is fetched once a page.
 */

import { FOLDERS } from './bundled.js';
import { SCENARIOS } from './files.js';
import { PATIENCE_MS } from './engine-error.js';

/** A bundler gives the list another name, and takes nothing along that just lies beside it. */
const IS_BUNDLED = !SCENARIOS.pathname.endsWith('/scenarios.json');
const ID = /^([\w-]+)\/([\w-]+)$/;

/** @type {Map<string, Promise<string | null>>} */
const asked = new Map();

/**
 * @param {string} id
 * @returns {Promise<string | null>} its script; null: there is no such file, and the list has to say
 */
export async function loadScenario(id) {
  if (IS_BUNDLED) return (await loadWritten(id))?.script ?? null;
  return ID.test(id) ? textAt(new URL(`scenarios/${id}.txt`, SCENARIOS)) : null;
}

/**
 * What the build has written down of a scenario.
 * @param {string} id
 * @returns {Promise<{script: string, tables: Record<string, unknown>} | null>} `tables`: by the values of `start-at`
 */
export async function loadWritten(id) {
  const [, folder, name] = ID.exec(id) ?? [];
  if (!folder || !name) return null;
  try {
    const url = IS_BUNDLED ? (await FOLDERS[folder]?.())?.default[name] : new URL(`previews/${id}.json`, SCENARIOS);
    return JSON.parse((url && (await textAt(url))) ?? 'null');
  } catch {
    // The list is asked next, and tells what is wrong.
    return null;
  }
}

/** @param {URL} url */
function textAt({ href }) {
  const text =
    asked.get(href) ??
    fetch(href, { signal: AbortSignal.timeout(PATIENCE_MS) })
      .then((response) => (response.ok ? response.text() : ''))
      .catch(() => {
        asked.delete(href);
        return '';
      })
      // Where a file is missing some servers answer with a page.
      .then((found) => (/^\s*(<|$)/.test(found) ? null : found));
  asked.set(href, text);
  return text;
}
