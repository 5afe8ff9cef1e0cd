/** Loads what the protocols declare for the page, and draws the links to stories below a run. */

import { byId } from '../by-id.js';
import { h, once, setAttribute } from '../../viewer/dom.js';

/** @typedef {import('../../lab/element/actions/declared-offers.js').Home} Home */

const PACKAGE = new URL('../../../pkg/', import.meta.url);

/** A hidden tab paints nothing, and a slow connection must not keep the library waiting. */
const FIRST_TABLE_MS_MAX = 3000;

/** @param {string} name */
export const homePart = (name) => byId(`home-${name}`);

/** Resolves once the first live table has been painted, or the visitor or an error has made that irrelevant. */
export function untilFirstTable() {
  return new Promise((resolve) => {
    document.addEventListener('lab-ready', () => requestAnimationFrame(() => setTimeout(resolve)), { once: true });
    for (const type of ['lab-error', 'hashchange', 'pointerdown', 'keydown'])
      window.addEventListener(type, resolve, { once: true });
    setTimeout(resolve, FIRST_TABLE_MS_MAX);
  });
}

/** @type {Promise<Home[]> | undefined} */
let loading;

/** @returns {Promise<Home[]>} none if they could not be loaded */
export function loadHomes() {
  // The built page contains them, so that it waits for no request.
  const inPage = homePart('data').textContent;
  const load = async () => (inPage ? JSON.parse(inPage) : (await fetch(new URL('home.json', PACKAGE))).json());
  loading ??= load().catch(() => []);
  return loading;
}

/** @param {Home['stories']} stories @param {string} current - the `href` of the shown story */
export function drawStoryLinks(stories, current) {
  const links = homePart('stories');
  // A link that has been followed keeps the focus.
  once(links, JSON.stringify(stories), () => links.replaceChildren(...stories.map(linkTo)));
  for (const link of links.children)
    setAttribute(link, 'aria-current', link.getAttribute('href') === current && 'page');
}

/** @param {Home['stories'][number]} story */
function linkTo({ title, about, href }) {
  const address = href.startsWith('#') ? href : new URL(href, PACKAGE).href;
  return h('a', { href: address, title: about, text: title });
}
