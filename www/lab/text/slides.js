/**
 * Exports key moments as a self-contained HTML slide deck. Arrow keys and presentation remotes change slides, `n` shows
 * the notes, and printing gives one slide per page.
 */

import { hasSteps, placeOf } from './chain.js';
import { stepRows, withFailure } from './step-text.js';
import { escaped } from './tables.js';

/** @typedef {import('../engine/messages.js').Mark} Mark */
/**
 * @typedef {object} Slide
 * @property {string} time
 * @property {string} headline
 * @property {string} text
 * @property {string} card - as HTML, without those words
 * @property {string[]} notes - why it happened
 * @property {import('../engine/shapes.js').Explanation | null} [explanation] - of a failure; it gets the next slides
 */

/** About so many lines of steps fit a slide, with so many characters in each of a row's cells. */
const SLIDE = { lines: 20, cellChars: 38 };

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
 * @param {number} [run.start] - the frame after which steps are counted
 * @param {string} css - inlined as it is
 */
export function toSlides({ title, link, slides, start = 0 }, css) {
  const bodies = slides.flatMap(({ time, headline, text, card, notes, explanation }) => {
    const moment = [
      '<div class="moment">',
      `<div><h1>${escaped(explanation?.headline ?? headline)}</h1><p>${escaped(text)}</p></div>`,
      card,
      '</div>',
      `<aside>${notes.map((note) => `<p>${escaped(note)}</p>`).join('')}</aside>`,
    ];
    if (!explanation) return [{ time, lines: moment }];
    const how = hasSteps(explanation) ? stepSlides(explanation, start) : [chainSlide(explanation, start)];
    return [moment, ...how].map((lines) => ({ time, lines }));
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

/** @param {import('../engine/shapes.js').Explanation} explanation @param {number} start */
function chainSlide(explanation, start) {
  const lines = explanation.shortChain.map((event) => {
    const instead = event.instead === '' ? '' : ` <em>${escaped(event.instead)}</em>`;
    return `<li><time>${placeOf(explanation, event, start)}</time> <span>${escaped(event.text)}${instead}</span></li>`;
  });
  return ['<h1>How it happened</h1>', '<ol class="chain">', ...lines, '</ol>'];
}

/** As many slides as the steps need. @param {import('../engine/shapes.js').Explanation} explanation @param {number} start */
function stepSlides(explanation, start) {
  /** @type {string[][]} */
  const pages = [];
  let free = 0;
  for (const { html, lines } of stepRows(withFailure(explanation), start).map(stepHtml)) {
    if (lines > free) {
      pages.push([]);
      free = SLIDE.lines;
    }
    pages.at(-1)?.push(html);
    free -= lines;
  }
  const heads = ['Step', 'Node', 'Handles', 'Changes', 'Sends'].map((title) => `<th scope="col">${title}</th>`);
  return pages.map((rows) => [
    '<h1>How it happened</h1>',
    `<table class="steps"><caption>${escaped(explanation.stepsSummary)}</caption><tr>${heads.join('')}</tr>`,
    ...rows,
    '</table>',
  ]);
}

/** A row, and an estimate of its height. @param {import('./step-text.js').StepRow} row */
function stepHtml({ step, number, time, fields, sent, repeats, changes, messages }) {
  const plain = (/** @type {string[]} */ ...texts) => texts.filter(Boolean).map((text) => ({ text, tag: 'div' }));
  const changed = [true, false].map((isRed) => {
    const some = changes.filter(({ isViolating }) => isViolating === isRed);
    const text = some.map(({ name, whole }) => `${name} ${whole.before} → ${whole.after}`).join(' · ');
    return { text, tag: isRed ? 'strong' : 'div' };
  });
  const cells = [
    plain(number, time),
    plain(step.node),
    plain(step.input.text, [fields, sent].filter(Boolean).join(' · '), repeats),
    [...changed, ...plain(...step.notes)],
    plain(...messages, ...step.replies),
  ];
  const heights = cells.map((all) => all.reduce((sum, { text }) => sum + Math.ceil(text.length / SLIDE.cellChars), 0));
  const html = cells.map(
    (all) => `<td>${all.map(({ text, tag }) => `<${tag}>${escaped(text)}</${tag}>`).join('')}</td>`,
  );
  // The padding takes half a line.
  return { html: `<tr>${html.join('')}</tr>`, lines: Math.max(...heights) + 0.5 };
}
