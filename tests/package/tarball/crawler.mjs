// Follows every address of a served lab that stays on its origin: in pages, style sheets and scripts. Other origins are
// never requested. Pages are parsed by the browser but not opened, so a crawl runs no script and draws nothing.

import { isLink, readLink } from '../../../www/lab/run/saved/link.js';
import { allHomes } from '../../../xtask/build/homes.mjs';
import { publishedAddresses } from '../../support/addresses.mjs';

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {{address: string, from: string}} Link - an address as written, and the URL that it is relative to */

const IN_CSS = /url\(["']?([^"')]+)/g;
/** Imports, and the literal URLs of workers, modules and data. A URL with another base is found in the live page. */
const IN_SCRIPT = /(?:\bfrom|\bimport\(?|new URL\((?=[^,]+,\s*import\.meta\.url))\s*["'](\.\.?\/[^"']+\.\w+)["']/g;
/** The lab page loads the files that these parameters name. */
const PARAMETERS = ['plugin', 'core', 'src'];

/**
 * Runs in the browser: the addresses and ids of a document, with those in shadow roots and templates.
 * @param {string} [html] - by default, the live document
 */
function readDocument(html) {
  const roots = [html === undefined ? document : new DOMParser().parseFromString(html, 'text/html')];
  const addresses = [];
  const ids = [];
  for (const root of roots) {
    for (const element of root.querySelectorAll('*')) {
      if (element.shadowRoot) roots.push(element.shadowRoot);
      if (element.localName === 'template') roots.push(element.content);
      if (element.id) ids.push(element.id);
      // An SVG shape refers to an id in its own tree.
      if (element instanceof SVGElement && element.getAttribute('href')?.startsWith('#')) continue;
      for (const name of ['href', 'src', 'lab-page', 'plugin', 'core']) addresses.push(element.getAttribute(name));
      if (element.matches('meta[http-equiv=refresh]')) addresses.push(element.content.split('url=')[1]);
    }
  }
  return { addresses: addresses.filter(Boolean), ids };
}

/**
 * The links of the open page, or of some HTML as if it were there.
 * @param {Page} page
 * @param {string} [html]
 * @returns {Promise<Link[]>}
 */
export async function linksOf(page, html) {
  const { addresses } = await page.evaluate(readDocument, html);
  return addresses.map((address) => ({ address, from: page.url() }));
}

/**
 * Requests a file, and finds the addresses and ids in it.
 * @param {Page} parser
 * @param {string} url
 * @returns {Promise<{status: number, addresses: string[], ids: string[]}>}
 */
async function readFile(parser, url) {
  const kind = /\/$|\.html$/.test(url) ? 'html' : /\.(css|js)$/.exec(url)?.[1];
  const response = await fetch(url, { method: kind ? 'GET' : 'HEAD', redirect: 'manual' });
  const { status } = response;
  const text = await response.text();
  const target = response.headers.get('location');
  if (target) return { status: 200, addresses: [target], ids: [] };
  if (status !== 200 || !kind) return { status, addresses: [], ids: [] };
  if (kind === 'html') return { status, ...(await parser.evaluate(readDocument, text)) };
  const matches = [...text.matchAll(kind === 'css' ? IN_CSS : IN_SCRIPT)];
  return { status, addresses: matches.map(([, address]) => address), ids: [] };
}

/**
 * Whether the lab page can open a fragment, which names a scenario or a lesson, or holds a run.
 * @param {string} hash
 * @param {string[]} scenarios
 */
async function opensInLab(hash, scenarios) {
  if (isLink(hash)) return !('error' in (await readLink(hash)));
  // tests/page/browser/lessons.test.mjs opens each of these.
  if (publishedAddresses().some(({ address }) => address === hash)) return true;
  return ['live', 'home', ...allHomes().map(({ key }) => `home/${key}`), ...scenarios].includes(hash.slice(1));
}

/**
 * @param {Page} parser - any page
 * @param {string} base - the URL of the folder with page/ and handbook/
 * @param {Link[]} start
 * @returns {Promise<{broken: string[], reached: string[]}>} `reached`: the files found, relative to `base`
 */
export async function crawl(parser, base, start) {
  const scenarios = (await (await fetch(`${base}scenarios.json`)).json()).map(({ id }) => id);
  const files = new Map();
  const seen = new Set();
  const broken = [];
  const links = [...start];
  // The loop also visits the links that it adds.
  for (const { address, from } of links) {
    const url = new URL(address, from);
    if (url.protocol !== 'http:' || url.origin !== new URL(base).origin || seen.has(url.href)) continue;
    seen.add(url.href);
    const file = url.origin + url.pathname;
    if (!files.has(file)) {
      files.set(file, await readFile(parser, file));
      links.push(...files.get(file).addresses.map((address) => ({ address, from: file })));
    }
    const { status, ids } = files.get(file);
    const isLab = file === `${base}page/`;
    if (isLab) {
      const named = PARAMETERS.flatMap((name) => url.searchParams.getAll(name));
      links.push(...named.map((address) => ({ address, from: file })));
    }
    if (status !== 200) {
      broken.push(`${from}: ${address} answers ${status}`);
    } else if (url.hash !== '') {
      const exists = isLab
        ? await opensInLab(url.hash, scenarios)
        : ids.includes(decodeURIComponent(url.hash.slice(1)));
      if (!exists) broken.push(`${from}: ${address} has no such anchor`);
    }
  }
  return { broken, reached: [...files.keys()].map((file) => file.replace(base, '')) };
}
