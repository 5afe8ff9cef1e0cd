/**
 * The module that the page's address names with `?core=URL`. Anyone can write such an address and loading a module
 * runs its code, so only the page's own origin is accepted.
 */

/**
 * @param {string} address - of the page
 * @returns {{core: string, refusal: string}} at most one of them is not empty
 */
export function readCoreQuery(address) {
  const page = new URL(address);
  const given = page.searchParams.get('core');
  if (!given) return { core: '', refusal: '' };
  const url = URL.canParse(given, page) ? new URL(given, page) : null;
  // A blob: URL has the origin of whoever made it, and all file: URLs have the same opaque one.
  if (url && /^https?:$/.test(url.protocol) && url.origin === page.origin) return { core: url.href, refusal: '' };
  const rule = `?core= runs code, so it accepts only URLs on ${page.origin}`;
  return { core: '', refusal: `The module ${given} was not loaded: ${rule}.` };
}

/** The `core` of every run in this page; empty for none. */
export const pageCore = () => readCoreQuery(location.href).core;
