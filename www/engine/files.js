/**
 * Where the files lie that the lab fetches beside its code, and how it gets them. The build that has all in one file
 * puts another module in the place of this one.
 */

/** The script of a worker. */
export const WORKER = new URL('./worker.js', import.meta.url);

/** How it is read. @type {WorkerType} */
export const WORKER_TYPE = 'module';

/** The list of the scenarios that come with the lab. */
export const SCENARIOS = new URL('../../pkg/scenarios.json', import.meta.url);

/** The tours through them. */
export const TOURS = new URL('../../pkg/tours.json', import.meta.url);

/** What breaks without each rule. */
export const HARMS = new URL('../../pkg/harms.json', import.meta.url);

/**
 * What has been asked for, with the answer while nobody has taken it.
 * @type {Map<string, Promise<Response> | null>}
 */
const asked = new Map();

/**
 * Asks for a file that will be wanted, unless that has been done. The answer waits for `fetchFile`.
 * @param {URL | string} url
 * @returns {Promise<Response | undefined>} a copy of it
 */
export async function fetchAhead(url) {
  const href = new Request(url).url;
  if (!asked.has(href)) asked.set(href, fetch(url));
  return (await asked.get(href))?.clone();
}

/**
 * @param {URL | string} url
 * @param {RequestInit} [options]
 * @returns {Promise<Response>}
 */
export function fetchFile(url, options) {
  const href = new Request(url).url;
  const answer = asked.get(href);
  asked.set(href, null);
  // The line or the server may be back since then.
  const anew = () => fetch(url, options);
  return answer?.then((early) => (early.status < 500 ? early : anew()), anew) ?? anew();
}
