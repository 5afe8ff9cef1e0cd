/**
 * Reads the custom core from the page's `?core=URL` parameter. Anyone can craft such a link, and loading a module runs
 * its code, so only same-origin URLs are accepted.
 */

/**
 * @param {string} address - the page's URL
 * @param {'core' | 'plugin' | 'src' | 'sources'} [name] - of the parameter
 * @returns {{core: string, refusal: string}} at most one of the two is non-empty
 */
export function readCoreQuery(address, name = 'core') {
  const page = new URL(address);
  const given = page.searchParams.get(name);
  if (!given) return { core: '', refusal: '' };
  const url = URL.canParse(given, page) ? new URL(given, page) : null;
  // A blob: URL has its creator's origin, and all file: URLs share an opaque one.
  if (url && /^https?:$/.test(url.protocol) && url.origin === page.origin) return { core: url.href, refusal: '' };
  if (name === 'src' || name === 'sources')
    return { core: '', refusal: `${given} was not opened: ?${name}= accepts only URLs on ${page.origin}.` };
  const rule = `?${name}= runs code, so it accepts only URLs on ${page.origin}`;
  return { core: '', refusal: `The module ${given} was not loaded: ${rule}.` };
}

/** The address of the file that `consensus-lab serve` follows; empty if there is none. */
export function followedFile() {
  const { core: src } = readCoreQuery(location.href, 'src');
  return src && new URL(src).pathname.startsWith('/own/') && !readCoreQuery(location.href, 'plugin').core ? src : '';
}

/** @type {import('../../lab/engine/plugins.js').Plugin | undefined} */
let plugin;

/** @param {typeof plugin} shown - the shown run's @param {typeof plugin} own - the user's, which yields to `?core=` */
export function setPagePlugin(shown, own) {
  plugin = shown ?? (readCoreQuery(location.href).core ? undefined : own);
}

/** The plug-in that a script in this page may name. */
export const pagePlugin = () => plugin;

/** What runs a protocol that does not come with the lab; empty for nothing. */
export const pageCore = () => plugin ?? readCoreQuery(location.href).core;
