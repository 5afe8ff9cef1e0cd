/**
 * The script of a file of exported slides. The build bundles it with its styles, and the export puts it into that file
 * beside the cards. Each card's address is the file's fragment.
 */

import { fetchCss } from '../css.js';
import { h } from '../dom.js';
import { loadStyle } from '../style.js';
import { createSlides, keyOf, placeOf } from './slides.js';

/** @typedef {{title: string, link: string, parts: import('./model.js').Part[]}} ExportedSlides */

async function start() {
  const { title, link, parts } = /** @type {ExportedSlides} */ (
    JSON.parse(document.getElementById('cards')?.textContent ?? '')
  );
  const slides = createSlides({
    title,
    count: parts.length,
    partAt: (index) => /** @type {import('./model.js').Part} */ (parts[index]),
    printed: parts,
    onMove: (place) => history.replaceState(null, '', `#${keyOf(place)}`),
  });
  const own = new CSSStyleSheet();
  own.replaceSync(await fetchCss(import.meta.url, '../style/slides.css'));
  const root = /** @type {HTMLElement} */ (document.querySelector('main')).attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [await loadStyle(), own];
  root.append(slides.container);
  if (link) slides.actions.append(h('a', { href: link, text: 'Open in the lab' }));
  slides.connect({ keys: document, signal: new AbortController().signal });
  slides.setLarge(true);
  const follow = () => slides.go(placeOf(location.hash.slice(1)) ?? { part: 0, card: 0 });
  window.addEventListener('hashchange', follow);
  await follow();
}

void start();
