/**
 * Implements the `tour` attribute: opens the current chapter's run and shows its card.
 */

import { STAGING } from './question.js';
import { createTourCard } from './tour-card.js';
import { withTimeout } from '../../engine/engine-error.js';
import { loadEngine, notFound, wantedScript } from '../../run/open.js';
import { chapterIndex, findTour, guideAddress, splitAddress } from '../../run/address.js';
import { scriptOf } from '../../run/guides/chapter.js';
import { fetchCss, lazySheet } from '../../../viewer/css.js';
import { setAttribute } from '../../../viewer/dom.js';

/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../engine/messages.js').Tour} Tour */

const loadStyle = lazySheet(() => fetchCss(import.meta.url, '../style/guide.css', '../style/tour.css'));

/**
 * Where each element is in its tour, for as long as its attribute has the value `named`.
 * @type {WeakMap<HTMLElement, {named: string} & import('./tour-card.js').Bookmark>}
 */
const places = new WeakMap();

/** The cached list of tours. @type {Tour[] | undefined} */
let listed;

/**
 * @param {Tour[]} tours
 * @param {string} name - a tour id, with or without its protocol prefix
 */
export async function tourNamed(tours, name) {
  const tour = findTour(tours, name);
  if (tour) return tour;
  const names = tours.map(({ id }) => (name.includes('/') ? id : id.replace(/^.*\//, '')));
  throw await notFound('tour', name, names);
}

/**
 * @param {HTMLElement} host
 * @param {import('../stage.js').StageOptions} options
 * @param {AbortSignal} signal
 */
export async function openChapter(host, options, signal) {
  const element = /** @type {ConsensusLab} */ (host);
  const engine = await loadEngine();
  const sheet = await withTimeout(loadStyle(), 'The tour could not be loaded.');
  listed ??= (await engine.listTours?.()) ?? [];
  const tours = listed;
  const address = splitAddress(options.tour);
  const tour = await tourNamed(tours, address.id);
  signal.throwIfAborted();
  const known = places.get(host);
  const place =
    known?.named === options.tour
      ? known
      : { named: options.tour, at: chapterIndex(tour, address.chapter), focus: null };
  places.set(host, { ...place, focus: null });
  const chapter = /** @type {Tour['chapters'][number]} */ (tour.chapters[place.at]);
  // A chapter's text only matches its own run, so ignore the attributes that would change it.
  const own = { text: null, src: null, transport: null, rules: '', frame: null, fragment: '', seed: null };
  const wanted = { ...options.wanted, ...own, scenario: chapter.scenario, startAt: chapter.at };
  const scenario = await wantedScript(engine, wanted, signal);
  const text = await scriptOf(scenario, chapter, tour.title);
  /** @type {import('./tour-card.js').Owner['turn']} */
  const turn = (id, to) => {
    places.set(host, { named: id === tour.id ? options.tour : id, ...to });
    if (id === tour.id) options.reopen();
    else element.tour = id;
  };
  return {
    options: { ...options, frames: '', wanted: { ...wanted, text } },
    /** @param {import('../needs.js').Needs<'root' | 'layout'>} needs */
    showCard({ root, layout }) {
      root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
      // “Open in the lab” leads to this chapter.
      const onProgress = (/** @type {import('./tour-card.js').Progress} */ { at, isChanged }) =>
        setAttribute(host, 'data-address', isChanged ? null : guideAddress(tour.id, at));
      signal.addEventListener('abort', () => {
        for (const name of ['data-address', ...STAGING]) host.removeAttribute(name);
      });
      layout.guide.append(createTourCard(element, tour, place, { tours, turn, onProgress }));
    },
  };
}
