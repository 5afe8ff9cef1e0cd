/** Imports that can be retried. A browser may remember that a URL has failed, so each retry gets a new fragment. */

/** @type {Map<string, number>} */
const failures = new Map();

/** @param {string} url */
export function importAgain(url) {
  const count = failures.get(url) ?? 0;
  const address = count === 0 ? url : `${url}#${count}`;
  return import(address).catch((error) => {
    failures.set(url, count + 1);
    throw error;
  });
}
