/**
 * Asks for a core before the code has come that runs it: it is most of what a lab weighs. What an element says comes
 * in, a request goes out. A wrong guess costs bytes and nothing else, for cores.js decides.
 */

import { CORES, TRANSPORTS } from './addresses.js';
import { fetchAhead } from './files.js';

/**
 * @param {string | null} text - of a script
 * @param {{src: string, scenario: string, transport: string}} element
 * @returns {Promise<unknown>} when the line is free again
 */
export async function askForCore(text, { src, scenario, transport }) {
  const script = text ?? (src ? ((await (await fetchAhead(src))?.text()) ?? '?') : null);
  const word = (/** @type {string} */ head) => script?.match(new RegExp(`^[ \\t]*${head}[ \\t]+(\\w+)`, 'm'))?.[1];
  const protocol = script === null ? scenario.split('/')[0] || Object.keys(CORES)[0] : word('protocol');
  const over = transport || (script === null ? TRANSPORTS[scenario] : word('transport'));
  const url = CORES[`${protocol}-${over}`] ?? CORES[`${protocol}`];
  return url && (await fetchAhead(url))?.body?.pipeTo(new WritableStream());
}
