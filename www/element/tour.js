/**
 * A tour in an element: its name comes in, the run of the chapter that is due goes out, and a card to stand beside it.
 */

import { createTourCard } from './tour-card.js';
import { nearest } from '../run/nearest.js';
import { CATALOGUE_SEED, loadEngine, wantedScript } from '../run/open.js';
import { scriptOf } from '../run/tour.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../engine/messages.js').Tour} Tour */

const STYLE = `
.guide {
  display: grid; gap: .4em; margin: .5em 0; padding: .5em .8em .6em; background: var(--changed-bg);
  border-radius: var(--radius);
}
.guide-head { color: var(--muted); font-size: .87em; }
.guide-text { font: 1.1em/1.3 var(--text-face); text-wrap: pretty; min-height: 2.6em; }
.guide-buttons, .guide-hops { display: flex; gap: .4em; align-items: center; }
.guide-hops { margin-left: auto; }
.guide button { border-color: var(--line-strong); min-width: 2em; }
.guide .guide-go[aria-disabled="false"] { background: var(--accent); border-color: var(--accent); color: var(--bg); }
.guide-go { font-weight: 600; padding: .3em .9em; }
.guide [aria-disabled="true"] { color: var(--muted); border-color: var(--line); cursor: default; }
/* In a small element the card alone tells what happens, and stays where it is from chapter to chapter. */
.lab:not([data-controls="full"]) .guide-room { display: block; order: 1; margin-top: auto; }
.lab:not([data-controls="full"]) :is(.story, .more-columns) { display: none; }
.lab:not([data-controls="full"]) .bar { margin-top: 0; }
@container lab (width < 480px) {
  .guide-text { font-size: 1em; }
  .guide button { min-height: 44px; min-width: 44px; }
}
@media print { .guide-buttons { display: none; } }
`;

/** Where each element is in its tour. @type {WeakMap<HTMLElement, {id: string} & import('./tour-card.js').Bookmark>} */
const places = new WeakMap();

/** The tours, once they have come. @type {Tour[] | undefined} */
let listed;

/**
 * @param {Tour[]} tours
 * @param {string} name - an id, with its protocol or without
 */
export function tourNamed(tours, name) {
  const names = tours.map(({ id }) => (name.includes('/') ? id : id.replace(/^.*\//, '')));
  const tour = tours[names.indexOf(name)];
  if (tour) return tour;
  const near = nearest(name, names);
  throw new Error(`There is no tour “${name}”.${near === null ? '' : ` Did you mean “${near}”?`}`);
}

/**
 * @param {HTMLElement} host
 * @param {import('./stage.js').StageOptions} options
 * @param {AbortSignal} signal
 */
export async function openChapter(host, options, signal) {
  const element = /** @type {ConsensusLab} */ (host);
  const engine = await loadEngine();
  listed ??= (await engine.listTours?.()) ?? [];
  signal.throwIfAborted();
  const tours = listed;
  const tour = tourNamed(tours, options.tour);
  const known = places.get(host);
  const place = known?.id === tour.id ? known : { id: tour.id, at: 0, focus: null };
  places.set(host, { ...place, focus: null });
  const chapter = /** @type {Tour['chapters'][number]} */ (tour.chapters[place.at]);
  // What a chapter says is true of its own run only.
  const own = { text: null, src: null, transport: null, rules: '', frame: null, fragment: '', seed: CATALOGUE_SEED };
  const wanted = { ...options.wanted, ...own, scenario: chapter.scenario, startAt: chapter.at };
  const text = scriptOf(await wantedScript(engine, wanted, signal), chapter);
  /** @type {import('./tour-card.js').Owner['turn']} */
  const turn = (id, to) => {
    places.set(host, { id, ...to });
    if (id === tour.id) options.renew();
    else element.tour = id;
  };
  return {
    options: { ...options, frames: '', wanted: { ...wanted, text } },
    /** @param {Pick<import('./parts.js').Parts, 'root' | 'layout'>} parts */
    showCard({ root, layout }) {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(STYLE);
      root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
      layout.guide.append(createTourCard(element, tour, place, { tours, turn }));
    },
  };
}
