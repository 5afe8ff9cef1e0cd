/**
 * The URLs of the lab's runtime files, and fetching with prefetch support. The single-file build replaces this module.
 */

import { download } from './engine-error.js';

/** The node worker's script. */
export const WORKER = new URL('./worker.js', import.meta.url);

/** The worker's script type. @type {WorkerType} */
export const WORKER_TYPE = 'module';

/** The list of built-in scenarios. */
export const SCENARIOS = new URL('../../../pkg/scenarios.json', import.meta.url);

/** The list of lessons. */
export const LESSONS = new URL('../../../pkg/lessons.json', import.meta.url);

/** The counterexample for each rule. */
export const RULE_RESULTS = new URL('../../../pkg/rule-results.json', import.meta.url);

/**
 * Prefetched responses by URL; null once consumed.
 * @type {Map<string, Promise<Response> | null>}
 */
const prefetched = new Map();

/**
 * Prefetches a file, unless it was already requested. `fetchFile` consumes the response.
 * @param {URL | string} url
 * @returns {Promise<Response | undefined>} a clone of the response
 */
export async function prefetch(url) {
  const href = new Request(url).url;
  if (!prefetched.has(href)) prefetched.set(href, download(url));
  return (await prefetched.get(href))?.clone();
}

/**
 * @param {URL | string} url
 * @param {AbortSignal} [signal]
 * @returns {Promise<Response>}
 */
export function fetchFile(url, signal) {
  const href = new Request(url).url;
  const answer = prefetched.get(href);
  prefetched.set(href, null);
  // Retry a failed prefetch: the network or the server may have recovered.
  const refetch = () => download(url, signal);
  return answer?.then((early) => (early.status < 500 ? early : refetch()), refetch) ?? refetch();
}
