/**
 * `consensus-lab/viewer`: shows finished cards with their time line, Back and Forward. It needs no wasm and no worker.
 *
 * The lab draws with the same modules, and has its own state and commands in place of this file's.
 */

import { followBackdrop } from './backdrop.js';
import { renderTimeline } from './bar/timeline.js';
import { renderPrintout } from './cards/printout.js';
import { closeOverTime, renderOverTime, scrollTables } from './cards/strip.js';
import { h, icon, setAttribute } from './dom.js';
import { loadStyle } from './style.js';

/**
 * The cards of a run. `api.d.ts` describes the public fields.
 * @typedef {object} Deck
 * @property {string} version
 * @property {string} title
 * @property {number} total
 * @property {import('./cards/card.js').Card[]} cards
 * @property {Pick<import('./cards/strip.js').OverTimeData, 'parts' | 'hasPictures' | 'hasRequestLines' | 'hasOwnColumns' | 'isWritten' | 'mainCount' |
 *   'nodes' | 'named'>} strip
 * @property {Pick<import('./bar/timeline.js').TimelineData, 'looks'> & {pins: import('./bar/timeline.js').Pin[],
 *   outages: [from: number, to: number][]}} timeline
 */
/**
 * `current` is the index of the selected card.
 * @typedef {ReturnType<typeof build> & {deck: Deck, current: number, inView: import('./cards/strip.js').InView}} State
 */

/** The build sets it. */
const VERSION = /** @type {{CONSENSUS_LAB_VERSION?: string}} */ (globalThis).CONSENSUS_LAB_VERSION;

/** Ends the viewer of a host. @type {WeakMap<HTMLElement, AbortController>} */
const endings = new WeakMap();

/** @param {HTMLElement} host @param {Deck} deck @returns {Promise<import('./api.js').Viewer>} */
export async function showCards(host, deck) {
  if (!Array.isArray(deck?.cards) || deck.cards.length === 0 || !deck.strip)
    throw new Error('These are no tables. Pass what the element’s cards() has returned.');
  if (VERSION !== undefined && deck.version !== VERSION)
    throw new Error(`These tables are of version ${deck.version}, and the viewer is ${VERSION}. Make them again.`);
  const sheet = await loadStyle();
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });
  endings.get(host)?.abort();
  const ending = new AbortController();
  endings.set(host, ending);

  // A failure's cards open at the violation.
  const current = Math.max(0, deck.strip.mainCount > 0 && !deck.strip.isWritten ? deck.strip.mainCount - 1 : 0);
  const inView = { first: 0, last: -1, isAtStart: true, isAtEnd: true };
  const state = { ...build(host, deck.title), deck, current, inView };
  root.adoptedStyleSheets = [sheet];
  root.replaceChildren(state.container);
  listen(state, ending.signal);
  draw(state);
  return {
    get selected() {
      return numberOf(state);
    },
    select: (number) => select(state, number - (deck.cards[0]?.number ?? 1)),
    close: () => ending.abort(),
  };
}

/** @param {HTMLElement} host @param {string} title */
function build(host, title) {
  const pane = h('div', { class: 'pane pane-over-time', role: 'group', 'aria-label': 'Tables over time', tabindex: 0 });
  const cards = h('div', { class: 'card table-card' }, h('div', { class: 'pane-frame' }, pane));
  const walk = (/** @type {string} */ name) => ({ type: 'button', class: `button walk ${name}`, part: 'button' });
  const back = h('button', { ...walk('back'), title: 'Previous table' }, icon('arrow'), 'Back');
  const forward = h('button', { ...walk('forward'), title: 'Next table' }, 'Forward', icon('arrow'));
  const timeline = h('div', { class: 'timeline' });
  const look = { 'data-view': 'over-time', 'data-controls': 'mini', 'data-written': true };
  const body = h(
    'section',
    { ...look, class: 'lab', 'aria-label': title, tabindex: -1 },
    h('header', { class: 'head' }, h('h2', { class: 'title', part: 'title', text: title })),
    h('div', { class: 'main' }, h('div', { class: 'stack main-column' }, cards)),
    h('footer', { class: 'bar' }, h('div', { class: 'player' }, back, timeline, forward)),
  );
  const container = h('div', { class: 'lab-container' }, body);
  return { host, container, body, cards, pane, back, forward, timeline };
}

/** @param {State} state @param {AbortSignal} signal */
function listen(state, signal) {
  const { host, container, body, pane, back, forward, timeline } = state;
  back.addEventListener('click', () => scroll(state, -1));
  forward.addEventListener('click', () => scroll(state, 1));
  body.addEventListener('keydown', (event) => {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!by || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    select(state, state.current + by);
  });
  window.addEventListener('beforeprint', () => print(state), { signal });
  window.addEventListener('afterprint', () => body.querySelector('.printout')?.remove(), { signal });
  followBackdrop(host, body, signal);
  const sizes = new ResizeObserver(() => drawBar(state));
  sizes.observe(timeline);
  signal.addEventListener('abort', () => {
    sizes.disconnect();
    closeOverTime(pane);
    container.remove();
    /** @type {ShadowRoot} */ (host.shadowRoot).adoptedStyleSheets = [];
  });
}

/** @param {State} state */
const numberOf = ({ deck, current }) => deck.cards[current]?.number ?? 0;

/** @param {State} state @param {number} index */
function select(state, index) {
  const current = Math.max(0, Math.min(state.deck.cards.length - 1, Math.round(index) || 0));
  if (current === state.current || !state.container.parentNode) return;
  state.current = current;
  draw(state);
  const detail = { number: numberOf(state) };
  state.host.dispatchEvent(new CustomEvent('lab-cardchange', { detail, bubbles: true, composed: true }));
}

/** Scrolls by one card. The selection stays at its place on the screen. @param {State} state @param {-1 | 1} by */
function scroll(state, by) {
  const inView = scrollTables(state.pane, by);
  if (inView) select(state, Math.max(inView.first, Math.min(inView.last, state.current + by)));
}

/** @param {State} state @returns {import('./dom.js').Send} */
function sendOf(state) {
  return (command) => {
    if (command.do !== 'seek' && command.do !== 'seek-time') return;
    select(
      state,
      state.deck.cards.findIndex(({ frame }) => frame === command.frame),
    );
  };
}

/** @param {Deck} deck @returns {import('./cards/strip.js').CardsData} */
function cardsData({ strip, cards }) {
  return {
    ...strip,
    hasWhy: false,
    isInteractive: false,
    tables: cards.map(({ frame, number }) => ({ frame, key: String(number) })),
    cardAt: (index) => cards[index] ?? null,
  };
}

/** @param {State} state */
function draw(state) {
  const { deck, current } = state;
  const finished = { isWaiting: false, isGradual: false, isAtLiveCard: false, drawLiveCard: null, leastEm: null };
  /** @param {State['inView']} inView */
  const onView = (inView) => drawBar(Object.assign(state, { inView }));
  const data = { ...deck.strip, ...cardsData(deck), ...finished, current, isSelected: true, edition: '', onView };
  renderOverTime(state.pane, data, sendOf(state));
  drawBar(state);
}

/** @param {State} state */
function drawBar(state) {
  const { deck, current, inView, back, forward, timeline } = state;
  setAttribute(back, 'aria-disabled', inView.isAtStart);
  setAttribute(forward, 'aria-disabled', inView.isAtEnd);
  const frames = deck.cards.map(({ frame }) => frame);
  const gaps = Math.max(1, frames.length - 1);
  const card = deck.cards[current];
  renderTimeline(
    timeline,
    {
      scale: '',
      place: ({ frame }) => frames.indexOf(frame) / gaps,
      momentAt: (at) => ({ frame: frames[Math.round(at * gaps)] ?? frames[0], timeMs: 0 }),
      now: { frame: frames[current] ?? 0, timeMs: 0 },
      words: `table ${card?.number} of ${deck.total}, ${card?.when}: ${card?.headline}.`,
      marks: () => deck.timeline.pins,
      outages: () => deck.timeline.outages,
      inView: [frames[inView.first] ?? 0, frames[inView.last] ?? -1],
      hits: [],
      looks: deck.timeline.looks,
      width: Math.max(1, timeline.querySelector('.rail')?.clientWidth ?? timeline.clientWidth),
    },
    sendOf(state),
  );
}

/** @param {State} state */
function print({ deck, cards, body }) {
  body.querySelector('.printout')?.remove();
  const list = h('ol', { class: 'printout', 'aria-hidden': true, inert: true });
  cards.after(list);
  renderPrintout(list, { ...cardsData(deck), indices: [...deck.cards.keys()] });
}
