/**
 * A run as slides: key moments come in, one page that needs no network goes out. Arrow keys and clickers walk through
 * it, `n` shows why each thing happened, and paper gets a slide a sheet.
 */

import { escaped, toHtml } from './tables.js';

/** @typedef {import('../engine/messages.js').Mark} Mark */
/**
 * @typedef {object} Slide
 * @property {string} time
 * @property {string} sentence
 * @property {import('./tables.js').Cells} cells
 * @property {string} picture - as SVG
 * @property {string[]} notes - why it happened
 */

/** What a talk needs first. @type {Record<Mark['kind'], number>} */
const WEIGHTS = {
  failure: 0,
  leader: 1,
  fault: 2,
  repair: 2,
  recovered: 2,
  commit: 3,
  membership: 3,
  action: 4,
  news: 5,
};

/**
 * The marks that are worth the most, in their order.
 * @param {Mark[]} marks
 * @param {number} max
 * @param {Set<Mark>} [lesser] - these are worth what news is, whatever their kind
 */
export function worthMost(marks, max, lesser = new Set()) {
  const weightOf = (/** @type {Mark} */ mark) => WEIGHTS[lesser.has(mark) ? 'news' : mark.kind];
  const ranked = marks.toSorted((one, other) => weightOf(one) - weightOf(other) || one.frame - other.frame);
  return ranked.slice(0, max).toSorted((one, other) => one.frame - other.frame);
}

const STYLE = `
:root { font-family: system-ui, sans-serif; color: #000; background: #fff; }
body { margin: 0; }
section {
  box-sizing: border-box; min-height: 100vh; padding: 3vh 4vw;
  display: grid; grid-template-rows: auto auto 1fr auto; gap: 2vh;
}
.walks section:not(.shown) { display: none; }
h1 { margin: 0; font-size: max(30px, 3vw); line-height: 1.25; }
p { margin: 0; color: #444; font-size: max(16px, 1.4vw); }
.moment { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); gap: 3vw; align-items: center; }
svg { width: 100%; max-height: 60vh; }
table { border-collapse: collapse; width: 100%; font-size: clamp(11px, calc(52vw / var(--columns) / 6), 24px); }
th, td { text-align: left; padding: .35em .6em; border-bottom: 1px solid #bbb; overflow-wrap: anywhere; }
aside { font-size: max(16px, 1.3vw); border-top: 1px solid #bbb; padding-top: 1vh; }
:root:not(.notes) aside { display: none; }
.end { align-content: center; grid-template-rows: none; overflow-wrap: anywhere; }
@page { size: 13.333in 7.5in; margin: .4in; }
@media print {
  .walks section, .walks section:not(.shown) {
    display: grid; min-height: 0; height: 6.6in; padding: 0; break-after: page;
  }
  section:last-child { break-after: auto; }
}
`;

const SCRIPT = `
const slides = [...document.querySelectorAll('section')];
const root = document.documentElement;
const number = () => Math.min(Math.max(Number(location.hash.slice(1)) || 1, 1), slides.length);
const show = () => slides.forEach((slide, place) => slide.classList.toggle('shown', place + 1 === number()));
const go = (to) => { location.replace('#' + Math.min(Math.max(to, 1), slides.length)); show(); };
const steps = { ArrowRight: 1, PageDown: 1, ' ': 1, Enter: 1, ArrowLeft: -1, PageUp: -1, Backspace: -1 };
root.classList.add('walks');
addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.altKey || event.metaKey || event.target.closest?.('a')) return;
  if (event.key in steps) go(number() + steps[event.key]);
  else if (event.key === 'Home') go(1);
  else if (event.key === 'End') go(slides.length);
  else if (event.key === 'n') root.classList.toggle('notes');
  else return;
  event.preventDefault();
});
addEventListener('click', (event) => { if (!event.target.closest('a')) go(number() + 1); });
addEventListener('hashchange', show);
show();
`;

/**
 * @param {object} run
 * @param {string} run.title
 * @param {string} run.link - that opens it in the lab
 * @param {Slide[]} run.slides
 */
export function toSlides({ title, link, slides }) {
  const total = slides.length + 1;
  const pages = slides.map(({ time, sentence, cells, picture, notes }, place) =>
    [
      '<section>',
      `<p>${escaped(title)} · ${escaped(time)} · ${place + 1} of ${total}</p>`,
      `<h1>${escaped(sentence)}</h1>`,
      `<div class="moment" style="--columns: ${cells.heads.length}">`,
      toHtml(cells),
      picture,
      '</div>',
      `<aside>${notes.map((note) => `<p>${escaped(note)}</p>`).join('')}</aside>`,
      '</section>',
    ].join('\n'),
  );
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(title)}</title>
<style>${STYLE}</style>
<main>
${pages.join('\n')}
<section class="end">
<h1>${escaped(title)}</h1>
<p>Play it yourself: <a href="${escaped(link)}">${escaped(link)}</a></p>
</section>
</main>
<script>${SCRIPT}</script>
</html>
`;
}
