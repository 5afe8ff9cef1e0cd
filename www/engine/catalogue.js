/**
 * The small files of a scenario that comes with the lab: its id comes in, a text goes out. The element's shell asks for
 * them while the rest of the lab is on its way.
 */

import { SCENARIOS } from './files.js';
import { PATIENCE_MS } from './trouble.js';

/** @type {Map<string, Promise<string | null>>} */
const asked = new Map();

/**
 * Fetches a file once a page.
 * @param {string} id
 * @param {string} [file] - beside the list; without it, that of the script
 * @returns {Promise<string | null>} null: there is no such file, and the list has to say
 */
export async function loadScenario(id, file = `scenarios/${id}.txt`) {
  // A bundler gives the list another name, and takes nothing along that lies beside it.
  if (!SCENARIOS.pathname.endsWith('/scenarios.json') || !/^[\w-]+\/[\w-]+$/.test(id)) return null;
  const text =
    asked.get(file) ??
    fetch(new URL(file, SCENARIOS), { signal: AbortSignal.timeout(PATIENCE_MS) })
      .then((response) => (response.ok ? response.text() : ''))
      .catch(() => {
        asked.delete(file);
        return '';
      })
      // Where a file is missing some servers answer with a page.
      .then((found) => (/^\s*(<|$)/.test(found) ? null : found));
  asked.set(file, text);
  return text;
}
