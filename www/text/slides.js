/**
 * Exports key moments as a self-contained HTML slide deck. Arrow keys and presentation remotes change slides, `n` shows
 * the notes, and printing gives one slide per page.
 */

import { placeOf, shortChainOf } from './chain.js';
import { escaped } from './tables.js';

/** @typedef {import('../engine/messages.js').Mark} Mark */
/**
 * @typedef {object} Slide
 * @property {string} time
 * @property {string} sentence
 * @property {string} table - as HTML
 * @property {number} columns - the table's column count
 * @property {string} picture - as SVG
 * @property {string[]} notes - why it happened
 * @property {import('../engine/shapes.js').Explanation | null} [explanation] - of a failure; it gets the next slide
 */

/** The priority of each kind of mark; lower is more important. @type {Record<Mark['kind'], number>} */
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
 * The most important marks, in frame order.
 * @param {Mark[]} marks
 * @param {number} max
 * @param {Set<Mark>} [lesser] - marks that get the lowest priority, regardless of kind
 */
export function mostImportant(marks, max, lesser = new Set()) {
  const weightOf = (/** @type {Mark} */ mark) => WEIGHTS[lesser.has(mark) ? 'news' : mark.kind];
  const ranked = marks.toSorted((one, other) => weightOf(one) - weightOf(other) || one.frame - other.frame);
  return ranked.slice(0, max).toSorted((one, other) => one.frame - other.frame);
}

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
 * @param {string} run.link - a URL that opens the run in the lab
 * @param {Slide[]} run.slides
 * @param {string} css - inlined as it is
 */
export function toSlides({ title, link, slides }, css) {
  const bodies = slides.flatMap(({ time, sentence, table, columns, picture, notes, explanation }) => {
    const moment = [
      `<h1>${escaped(explanation ? `${explanation.headline}.` : sentence)}</h1>`,
      `<div class="moment" style="--columns: ${columns}">`,
      table,
      picture,
      '</div>',
      `<aside>${notes.map((note) => `<p>${escaped(note)}</p>`).join('')}</aside>`,
    ];
    return [moment, ...(explanation ? [chainSlide(explanation)] : [])].map((lines) => ({ time, lines }));
  });
  const pages = bodies.map(({ time, lines }, place) => {
    const head = `<p>${escaped(title)} · ${escaped(time)} · ${place + 1} of ${bodies.length + 1}</p>`;
    return ['<section>', head, ...lines, '</section>'].join('\n');
  });
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(title)}</title>
<style>${css}</style>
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

/** @param {import('../engine/shapes.js').Explanation} explanation */
function chainSlide(explanation) {
  const lines = shortChainOf(explanation).map((event) => {
    const instead = event.instead === '' ? '' : ` <em>${escaped(event.instead)}</em>`;
    return `<li><time>${placeOf(explanation, event)}</time> <span>${escaped(event.text)}${instead}</span></li>`;
  });
  return ['<h1>How it happened</h1>', '<ol class="chain">', ...lines, '</ol>'];
}
