/**
 * Prefetches the core, the largest download, before the code that runs it has loaded. The core is guessed from the
 * element's attributes; a wrong guess only wastes bandwidth, because cores.js makes the real choice.
 */

import { CORES, OVER_SOCKETS } from './addresses.js';
import { prefetch } from './files.js';

/**
 * @param {string | null} text - the script
 * @param {{src: string, scenario: string, transport: string}} element
 * @returns {Promise<unknown>} resolves when the download has finished
 */
export async function prefetchCore(text, { src, scenario, transport }) {
  const script = text ?? (src ? ((await (await prefetch(src))?.text()) ?? '?') : null);
  const word = (/** @type {string} */ head) => script?.match(new RegExp(`^[ \\t]*${head}[ \\t]+(\\w+)`, 'm'))?.[1];
  const protocol = script === null ? scenario.split('/')[0] || Object.keys(CORES)[0] : word('protocol');
  const over = transport || (script === null ? OVER_SOCKETS.includes(scenario) && 'sockets' : word('transport'));
  const url = CORES[`${protocol}-${over}`] ?? CORES[`${protocol}`];
  return url && (await prefetch(url))?.body?.pipeTo(new WritableStream());
}
