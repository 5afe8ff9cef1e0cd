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
 * @param {URL | string} url
 * @param {RequestInit} [options]
 * @returns {Promise<Response>}
 */
export function fetchFile(url, options) {
  return fetch(url, options);
}
