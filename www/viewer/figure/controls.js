/**
 * Adds Back, Forward, a time line and Try it to a figure whose cards were painted as HTML at build time.
 *
 * It paints no card and moves nothing: embed.css has made the cards a row that scrolls, and has reserved this bar's room.
 * The bar is in a shadow root, where neither a theme's styles nor a framework's hydration reaches it.
 */

import { fetchCss } from '../css.js';
import { tryItButton } from './try-it.js';

/**
 * @typedef {object} Options
 * @property {import('./try-it.js').TryIt | null} tryIt
 * @property {boolean} hasKeys
 * @property {boolean} isSlides - the keys of a presentation remote move too
 * @property {AbortSignal} signal - removes the controls
 */
/**
 * `first` is the index of the first card in view, or, while `isGliding`, of the one that a control is scrolling to.
 * @typedef {ReturnType<typeof build> & {first: number, selected: number, isGliding?: boolean}} State
 */

/** Widths are rounded to whole pixels. */
const SLACK_PX = 2;

/** @type {Record<string, number>} */
const ARROW_KEYS = { ArrowLeft: -1, ArrowRight: 1 };
/** @type {Record<string, number>} */
const REMOTE_KEYS = { PageUp: -1, PageDown: 1 };

/** @param {number} value @param {number} least @param {number} most */
const clamp = (value, least, most) => Math.max(least, Math.min(most, value));

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag @param {Partial<HTMLElementTagNameMap[T]>} properties @param {...Node} children
 */
function make(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** @param {HTMLElement} place - the empty element after the cards @param {Options} options */
export async function addFigureControls(place, options) {
  const { tryIt, signal } = options;
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(await fetchCss(import.meta.url, '../style/figure-controls.css'));
  if (signal.aborted) return;
  const state = { ...build(/** @type {HTMLElement} */ (place.previousElementSibling)), first: 0, selected: 0 };
  const frames = place.dataset['frames']?.split(',').map(Number) ?? [];
  const bar = make('div', { className: 'bar' }, state.player, state.spoken);
  if (tryIt) bar.append(tryItButton(tryIt, () => frames[state.selected] ?? 0));
  const root = place.shadowRoot ?? place.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [sheet];
  root.replaceChildren(bar);
  signal.addEventListener('abort', () => bar.remove());
  listen(state, options);
  follow(state);
}

/** @param {HTMLElement} strip */
function build(strip) {
  const cards = /** @type {HTMLElement[]} */ ([...strip.children]);
  const pins = cards.map((card, index) =>
    make('button', {
      className: card.matches('.failed') ? 'pin failed' : 'pin',
      textContent: String(index + 1),
      title: card.querySelector('.lab-headline')?.textContent ?? '',
      // Back and Forward reach every card, with two tab stops in place of up to a hundred.
      tabIndex: -1,
    }),
  );
  const walk = (/** @type {string} */ className, /** @type {string} */ word) =>
    make('button', { className, ariaLabel: word }, make('span', { textContent: word }));
  const [back, forward] = [walk('back', 'Back'), walk('forward', 'Forward')];
  const timeline = make('div', { className: 'timeline' });
  for (const pin of pins) timeline.append(...(pin === pins[0] ? [] : [make('span', { className: 'rail' })]), pin);
  const player = make('div', { className: 'player' }, back, timeline, forward);
  const spoken = make('span', { className: 'spoken', role: 'status' });
  return { strip, cards, pins, back, forward, timeline, player, spoken };
}

/** @param {State} state @param {Options} options */
function listen(state, { hasKeys, isSlides, signal }) {
  const { strip, pins, back, forward, player } = state;
  back.addEventListener('click', () => scrollBy(state, -1));
  forward.addEventListener('click', () => scrollBy(state, 1));
  for (const [index, pin] of pins.entries()) pin.addEventListener('click', () => select(state, index));
  /** @param {KeyboardEvent} event */
  const onKey = (event) => {
    const by = ARROW_KEYS[event.key] ?? (isSlides ? REMOTE_KEYS[event.key] : 0);
    if (!by || player.hidden || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    // A book or a slide show would turn its page.
    event.stopPropagation();
    select(state, state.selected + by);
  };
  if (hasKeys) strip.parentElement?.addEventListener('keydown', onKey, { signal });
  const takeOver = () => {
    state.isGliding = false;
  };
  for (const type of ['wheel', 'pointerdown']) strip.addEventListener(type, takeOver, { signal, passive: true });
  strip.addEventListener('scroll', () => follow(state), { signal });
  const sizes = new ResizeObserver(() => follow(state));
  sizes.observe(strip);
  signal.addEventListener('abort', () => sizes.disconnect());
}

/**
 * In layout pixels, which a scaled slide does not change. `count` cards are whole in view.
 * @param {State} state
 */
function measure({ strip, cards: [one, two], cards }) {
  const width = one?.offsetWidth ?? 0;
  const pitch = Math.max(1, (two?.offsetLeft ?? 0) - (one?.offsetLeft ?? 0));
  const count = clamp(1 + Math.floor((strip.clientWidth + SLACK_PX - width) / pitch), 1, cards.length);
  return { pitch, count, firstMax: cards.length - count };
}

/** The index of the first card in view at this instant. @param {State} state */
function firstInView(state) {
  const { scrollLeft, scrollWidth, clientWidth } = state.strip;
  const { pitch, firstMax } = measure(state);
  const isAtEnd = scrollLeft > 0 && scrollLeft + clientWidth + SLACK_PX >= scrollWidth;
  return isAtEnd ? firstMax : Math.min(Math.round(scrollLeft / pitch), firstMax);
}

/** Takes over the position to which the reader has scrolled. The cards that a control glides past are not selected. @param {State} state */
function follow(state) {
  const { count, firstMax } = measure(state);
  const first = firstInView(state);
  state.isGliding &&= first !== Math.min(state.first, firstMax);
  if (!state.isGliding) {
    state.first = first;
    state.selected = clamp(state.selected, first, first + count - 1);
  }
  draw(state);
}

/** Scrolls by one card. The selection stays at its place on the screen. @param {State} state @param {-1 | 1} by */
function scrollBy(state, by) {
  const first = clamp(state.first + by, 0, measure(state).firstMax);
  if (first === state.first) return;
  state.first = first;
  select(state, state.selected + by);
}

/** @param {State} state @param {number} index */
function select(state, index) {
  const { strip, cards, pins, spoken } = state;
  const { count } = measure(state);
  state.selected = clamp(index, 0, cards.length - 1);
  state.first = clamp(state.first, state.selected - count + 1, state.selected);
  strip.scrollLeft = (cards[state.first]?.offsetLeft ?? 0) - (cards[0]?.offsetLeft ?? 0);
  state.isGliding = firstInView(state) !== state.first;
  spoken.textContent = `Table ${state.selected + 1} of ${cards.length}: ${pins[state.selected]?.title}`;
  draw(state);
}

/** @param {State} state */
function draw(state) {
  const { strip, pins, back, forward, timeline, player, first, selected } = state;
  const { count, firstMax } = measure(state);
  player.hidden = firstMax === 0;
  if (firstMax > 0) Object.assign(strip, { tabIndex: 0, role: 'group', ariaLabel: 'Tables over time' });
  back.ariaDisabled = String(first === 0);
  forward.ariaDisabled = String(first === firstMax);
  for (const [index, pin] of pins.entries()) {
    pin.classList.toggle('in-view', index >= first && index < first + count);
    pin.ariaCurrent = index === selected ? 'step' : null;
  }
  timeline.scrollLeft = (pins[selected]?.offsetLeft ?? 0) - timeline.clientWidth / 2;
}
