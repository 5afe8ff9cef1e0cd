/** Starts a Web Worker, also from another origin and under Trusted Types. */

/**
 * Returns a URL that a worker can be started from. Worker scripts must be same-origin, so a cross-origin script is
 * wrapped in a blob that imports it.
 * @param {URL | string} url
 * @returns {{href: string, release: () => void}} call `release` after the last worker has been started
 */
export function scriptOf(url) {
  const { href, origin, protocol } = new URL(url, location.href);
  // Blob URLs are always same-origin, although browsers report their origin inconsistently on file: pages.
  if (origin === location.origin || protocol === 'blob:') return { href, release: () => {} };
  const shim = URL.createObjectURL(new Blob([`import ${JSON.stringify(href)};`], { type: 'text/javascript' }));
  return { href: shim, release: () => URL.revokeObjectURL(shim) };
}

/** @type {{createScriptURL: (url: string) => string} | undefined} */
let policy;

/**
 * Starts a worker. Under Trusted Types, worker URLs must come from a named policy; a page allows this one with
 * `trusted-types consensus-lab`.
 * @param {string} href
 * @param {WorkerType} type
 */
export function openWorker(href, type) {
  const { trustedTypes } = /** @type {any} */ (globalThis);
  policy ??= trustedTypes?.createPolicy('consensus-lab', { createScriptURL: (/** @type {string} */ url) => url });
  return new Worker(policy?.createScriptURL(href) ?? href, { type });
}
