/**
 * Reveals cards one at a time, beside the earlier ones. This is the one player of lessons, of *Present*, of the attribute
 * `frames` and of exported slides, which differ only in their cards and in their size.
 *
 * All cards of a part are painted at once and hidden until their turn, so nothing moves when one appears. A question or
 * a button lies over the card that it will reveal.
 */

import { followBackdrop } from '../backdrop.js';
import { renderTimeline } from '../bar/timeline.js';
import { renderPrintout } from '../cards/printout.js';
import { closeOverTime, renderOverTime } from '../cards/strip.js';
import { h, icon, setAttribute, setText } from '../dom.js';
import { addMotion } from './motion.js';
import { drawCover, drawEnd, drawWords, isPrompted } from './prompt.js';
import { cardsAcross, sizeToFit } from './size.js';

/** @import { Part, Slide } from './model.js' */
/** Both count from 0. @typedef {{part: number, card: number}} Place */
/**
 * @typedef {object} Options
 * @property {string} title
 * @property {string} [note] - follows the title
 * @property {number} count - of the parts
 * @property {(index: number) => Part | Promise<Part>} partAt
 * @property {Part[]} [printed] - by default the shown part
 * @property {{summary: string, next?: {label: string, go: () => void}}} [end] - follows the last card, except on a slide
 * @property {Record<string, string>} [answers] - the label that the reader has picked, by the `keyOf` its card. It is updated.
 * @property {(place: Place, part: Part) => unknown} [onMove] - the next move waits for a promise that it returns
 * @property {(error: unknown) => void} [onError] - a part could not be made
 */
/**
 * `fitting`: how many cards are in view. `isAtNext`: only one card fits, and the reader has gone on to the question after the revealed one.
 * @typedef {ReturnType<typeof build> & {options: Options, place: Place, part: Part | null, isLarge: boolean,
 *   isAtNext: boolean, fitting: number, answers: Record<string, string>, turn: Promise<unknown>, edition: number}} State
 */

/** Presentation remotes send the page keys. Elsewhere those and the others of `SLIDE_KEYS` scroll. @type {Record<string, 1 | -1>} */
const ARROW_KEYS = { ArrowRight: 1, ArrowLeft: -1 };
/** @type {Record<string, 1 | -1>} */
const SLIDE_KEYS = { PageDown: 1, ArrowDown: 1, ' ': 1, PageUp: -1, ArrowUp: -1, Backspace: -1 };
/** After a longer table a lesson's text would be below the fold, so it comes first. */
const ROWS_ABOVE_TEXT_MAX = 6;
const PIN_LOOKS = /** @type {import('../bar/timeline.js').TimelineData['looks']} */ ({
  news: { word: 'Table', weight: 1 },
  fault: { word: 'Fault', weight: 2 },
  failure: { word: 'Violation', weight: 3 },
});

/** A card's address within its lesson, such as `2.3`. @param {Place} place */
export const keyOf = ({ part, card }) => `${part + 1}.${card + 1}`;

/** The inverse of `keyOf`; null for any other text. @param {string} key @returns {Place | null} */
export function placeOf(key) {
  const [, part, card] = /^([1-9]\d*)\.([1-9]\d*)$/.exec(key) ?? [];
  return part ? { part: Number(part) - 1, card: Number(card) - 1 } : null;
}

/** It shows nothing before the first `go`. @param {Options} options */
export function createSlides(options) {
  /** @type {State} */
  const state = {
    ...build(options.title),
    options,
    place: { part: -1, card: 0 },
    part: null,
    isLarge: false,
    isAtNext: false,
    // Until the cards are measured, a press must not be spent on scrolling.
    fitting: Infinity,
    answers: options.answers ?? {},
    turn: Promise.resolve(),
    edition: 0,
  };
  state.back.addEventListener('click', () => move(state, -1));
  state.forward.addEventListener('click', () => move(state, 1));
  // The strip paints its cards again whenever its width changes.
  new MutationObserver(() => decorate(state)).observe(state.pane, { childList: true, subtree: true });
  return {
    container: state.container,
    /** The room for the owner's links and buttons. */
    actions: state.actions,
    place: () => state.place,
    /** Goes to a card, or to the nearest one that exists. @param {Place} place */
    go: (place) => inTurn(state, () => show(state, place)),
    /** @param {number} by */
    move: (by) => move(state, by),
    /** @param {boolean} isLarge */
    setLarge(isLarge) {
      state.isLarge = isLarge;
      state.body.classList.toggle('is-large', isLarge);
      resize(state);
    },
    /**
     * Call it once the container is in a shadow root.
     * @param {{keys: EventTarget | null, signal: AbortSignal}} setting - `keys` is where key presses count
     */
    connect: (setting) => connect(state, setting),
  };
}

/** @param {string} label */
function build(label) {
  const pane = h('div', { class: 'pane pane-over-time', role: 'group', 'aria-label': 'Tables', tabindex: 0 });
  const cards = h('div', { class: 'card table-card' }, h('div', { class: 'pane-frame' }, pane));
  const walk = (/** @type {string} */ name) => ({ type: 'button', class: `button walk ${name}`, part: 'button' });
  const parts = {
    title: h('h2', { class: 'title', part: 'title' }),
    note: h('p', { class: 'slides-note' }),
    actions: h('div', { class: 'slides-actions' }),
    back: h('button', walk('back'), icon('arrow'), 'Back'),
    forward: h('button', walk('forward'), 'Forward', icon('arrow')),
    timeline: h('div', { class: 'timeline' }),
    spoken: h('p', { class: 'visually-hidden', 'aria-live': 'polite' }),
  };
  const { title, note, actions, back, timeline, forward, spoken } = parts;
  const body = h(
    'section',
    { class: 'lab slides', 'data-view': 'over-time', 'data-controls': 'mini', 'aria-label': label, tabindex: -1 },
    h('header', { class: 'head' }, title, note, actions),
    h('div', { class: 'main' }, h('div', { class: 'stack main-column' }, cards)),
    h('footer', { class: 'bar' }, h('div', { class: 'player' }, back, timeline, forward)),
    spoken,
  );
  return { ...parts, pane, cards, body, container: h('div', { class: 'lab-container slides-container' }, body) };
}

/** @param {State} state @param {{keys: EventTarget | null, signal: AbortSignal}} setting */
function connect(state, { keys, signal }) {
  const { container, body, pane } = state;
  keys?.addEventListener('keydown', (event) => onKey(state, /** @type {KeyboardEvent} */ (event)), { signal });
  window.addEventListener('beforeprint', () => print(state), { signal });
  window.addEventListener('afterprint', () => body.querySelector('.slides-printout')?.remove(), { signal });
  followBackdrop(/** @type {HTMLElement} */ (/** @type {ShadowRoot} */ (container.getRootNode()).host), body, signal);
  let measured = '';
  const sizes = new ResizeObserver(() => {
    // A lesson is as high as its cards, so its height says nothing new.
    const size = `${body.clientWidth} ${state.isLarge && body.clientHeight}`;
    if (size !== measured) requestAnimationFrame(() => resize(state));
    measured = size;
  });
  sizes.observe(body);
  signal.addEventListener('abort', () => {
    sizes.disconnect();
    closeOverTime(pane);
    container.remove();
  });
}

/** Presses that come while a part is being made wait for it. @param {State} state @param {() => Promise<void>} task */
function inTurn(state, task) {
  const done = state.turn.then(task);
  state.turn = done.catch((error) => state.options.onError?.(error));
  return done;
}

/** @param {State} state @param {number} by */
function move(state, by) {
  for (let left = Math.abs(by); left > 0; left -= 1) inTurn(state, () => (by > 0 ? goOn(state) : goBack(state)));
  return state.turn;
}

/** @param {State} state */
async function goOn(state) {
  const { part, card } = state.place;
  if (hasNext(state) && !isNextInView(state)) draw(Object.assign(state, { isAtNext: true }));
  else if (state.part?.cards[card + 1]) await show(state, { part, card: card + 1 });
  else if (part + 1 < state.options.count) await show(state, { part: part + 1, card: 0 });
}

/** @param {State} state */
async function goBack(state) {
  const { part, card } = state.place;
  if (state.isAtNext) draw(Object.assign(state, { isAtNext: false }));
  else if (card > 0) {
    await show(state, { part, card: card - 1 });
    if (hasNext(state) && !isNextInView(state)) draw(Object.assign(state, { isAtNext: true }));
  } else if (part > 0) await show(state, { part: part - 1, card: Infinity });
}

/** Whether something stands after the last revealed card: a question, a button, or the lesson's end. @param {State} state */
function hasNext(state) {
  const next = state.part?.cards[state.place.card + 1];
  return next ? isPrompted(next) : hasEnd(state);
}

/** @param {State} state */
const isNextInView = ({ fitting, isAtNext }) => fitting > 1 || isAtNext;

/** @param {State} state */
const hasEnd = ({ options, place, isLarge }) => Boolean(options.end) && !isLarge && place.part === options.count - 1;

/** @param {State} state @param {Place} wanted */
async function show(state, wanted) {
  const index = Math.max(0, Math.min(state.options.count - 1, wanted.part));
  const isOtherPart = index !== state.place.part;
  const part = (!isOtherPart && state.part) || (await state.options.partAt(index));
  const place = { part: index, card: Math.max(0, Math.min(part.cards.length - 1, wanted.card)) };
  const hadFocus = state.pane.matches(':focus-within');
  Object.assign(state, { part, place, isAtNext: false });
  if (isOtherPart || state.fitting === Infinity) resize(state);
  else draw(state);
  const { headline = '', text = '' } = part.cards[place.card] ?? {};
  const verdict = state.pane.querySelector('[aria-current] .verdict')?.textContent ?? '';
  setText(state.spoken, `${verdict} ${headline}. ${text.replaceAll('**', '')}`.trim());
  // The button that had the focus is gone. Enter must not answer a question that the reader has not noticed.
  const next = /** @type {HTMLElement | null} */ (state.pane.querySelector('.prompt'));
  if (hadFocus) (next && isNextInView(state) ? next : state.forward).focus({ preventScroll: true });
  await state.options.onMove?.(place, part);
}

/** Paints the cards again, for another part or another room. @param {State} state */
function resize(state) {
  const { body, pane, part, isLarge } = state;
  if (!part || body.clientWidth === 0) return;
  const across = cardsAcross(body, part.cards.length, isLarge);
  body.style.setProperty('--across', String(across));
  body.classList.toggle('is-crowded', across > 3);
  body.classList.toggle('is-long', !isLarge && part.strip.nodes > ROWS_ABOVE_TEXT_MAX);
  const paint = () => draw(Object.assign(state, { edition: state.edition + 1 }));
  sizeToFit({ body, pane, across, isLarge }, paint);
}

/** @param {State} state */
function draw(state) {
  const { options, part, place, isLarge, isAtNext } = state;
  if (!part) return;
  const { title, note, count } = options;
  const isOnePart = count === 1;
  const number = `${place.part + 1} of ${count}`;
  const isHeadedByPart = isLarge && !isOnePart && part.title !== '';
  const notes = isLarge ? [title, number] : [note, `part ${number}${part.title && `: ${part.title}`}`];
  setText(state.title, isHeadedByPart ? part.title : title);
  setText(state.note, isOnePart ? (note ?? '') : notes.filter(Boolean).join(' · '));

  const last = place.card + Number(hasNext(state));
  const tables = Array.from({ length: part.cards.length + Number(hasEnd(state)) }, (_, at) => ({ frame: at, key: '' }));
  const still = { isWaiting: false, isGradual: false, isAtLiveCard: false, drawLiveCard: null, leastEm: null };
  const look = { ...part.strip, hasWhy: false, isInteractive: false, isSelected: true };
  renderOverTime(
    state.pane,
    {
      ...look,
      ...still,
      tables,
      // The strip keeps so many first cards in view.
      mainCount: last + 1,
      current: isAtNext ? last : place.card,
      edition: `${place.part}.${state.edition}`,
      cardAt: (index) => part.cards[index] ?? null,
      onView: () => {},
    },
    () => {},
  );
  scrollToLast(state, last);
  decorate(state);
  drawBar(state, part);
}

/** Puts the card with this index at the right, unless that would push the selected one out. @param {State} state @param {number} last */
function scrollToLast(state, last) {
  const [scroller, ruler] = state.pane.querySelectorAll('.strip-view, .strip-ruler');
  if (!(scroller && ruler instanceof HTMLElement) || ruler.offsetWidth === 0) return;
  const pitch = Number.parseFloat(getComputedStyle(ruler).width);
  const fitting = Math.max(1, Math.floor((scroller.clientWidth - ruler.offsetLeft) / pitch + 0.05));
  const first = Math.max(0, Math.min(state.isAtNext ? last : state.place.card, last + 1 - fitting));
  scroller.scrollLeft = first * pitch;
  state.fitting = fitting;
}

/** Hides the cards that are not revealed yet, and adds what the reader answers or has answered. @param {State} state */
function decorate(state) {
  const { part, place, options, isLarge } = state;
  if (!part) return;
  const first = part.cards[0]?.number ?? 1;
  for (const element of /** @type {Iterable<HTMLElement>} */ (state.pane.querySelectorAll('.strip-track > li'))) {
    const head = /** @type {HTMLElement | null} */ (element.querySelector(':scope > .moment-head'));
    const index = head ? Number(head.firstChild?.textContent) - first : part.cards.length;
    const card = part.cards[index];
    if (!card || !head) {
      if (options.end && hasEnd(state)) drawEnd(element, options.end, place.card === index - 1);
      continue;
    }
    const here = { part: place.part, card: index };
    const key = keyOf(here);
    const reveal = () => inTurn(state, () => show(state, here));
    const pick = (/** @type {string} */ label) => {
      state.answers[key] = label;
      // On a slide an answer is only marked, and the card waits for the presenter.
      if (isLarge) decorate(state);
      else reveal();
    };
    head.onclick = reveal;
    drawWords(element, card, index <= place.card ? state.answers[key] : undefined);
    drawCover(element, card, { ahead: index - place.card, picked: state.answers[key], pick, reveal });
    if (card.motion) addMotion(element, card.motion, index === place.card);
  }
}

/** @param {State} state @param {Part} part */
function drawBar(state, { cards }) {
  const { place, options, timeline } = state;
  const isLast = place.part === options.count - 1 && place.card === cards.length - 1;
  setAttribute(state.back, 'aria-disabled', place.part === 0 && place.card === 0 && !state.isAtNext);
  setAttribute(state.forward, 'aria-disabled', isLast && (!hasEnd(state) || isNextInView(state)));
  const gaps = Math.max(1, cards.length - 1);
  /** A pin gives nothing away before its card is revealed. @param {Slide} card @param {number} frame */
  const pinOf = ({ number, headline, badge, prompt }, frame) => {
    const isRevealed = frame <= place.card;
    const kind =
      (isRevealed && { violation: 'failure', loss: 'failure', fault: 'fault' }[String(badge?.kind)]) || 'news';
    const sign = !isRevealed && prompt?.answers.length ? '?' : number;
    const pin = { frame, timeMs: 0, kind, words: isRevealed ? headline : 'not yet revealed', label: '', number: sign };
    return /** @type {import('../bar/timeline.js').Pin} */ (pin);
  };
  renderTimeline(
    timeline,
    {
      scale: keyOf(place),
      place: ({ frame }) => frame / gaps,
      momentAt: (at) => ({ frame: Math.round(at * gaps), timeMs: 0 }),
      now: { frame: place.card, timeMs: 0 },
      words: `table ${place.card + 1} of ${cards.length}: ${cards[place.card]?.headline}.`,
      marks: () => cards.map(pinOf),
      outages: () => [],
      inView: [0, place.card],
      hits: [],
      looks: PIN_LOOKS,
      width: Math.max(1, timeline.querySelector('.rail')?.clientWidth ?? timeline.clientWidth),
    },
    (command) => {
      if (command.do === 'seek-time') inTurn(state, () => show(state, { ...state.place, card: command.frame ?? 0 }));
    },
  );
}

/** @param {State} state @param {KeyboardEvent} event */
function onKey(state, event) {
  const { key, altKey, ctrlKey, metaKey, shiftKey, defaultPrevented } = event;
  const path = event.composedPath().filter((part) => part instanceof Element);
  const hasOwnKeys = path.some((part) =>
    part.matches('input:not([type=range]), textarea, select, [contenteditable], dialog, :popover-open'),
  );
  const isPress = key === ' ' && path[0]?.matches('button, a');
  if (altKey || ctrlKey || metaKey || shiftKey || defaultPrevented || hasOwnKeys || isPress) return;
  if (!state.container.checkVisibility()) return;
  const by = ARROW_KEYS[key] ?? (state.isLarge ? SLIDE_KEYS[key] : undefined);
  const answer = /^\d$/.test(key) && state.pane.querySelectorAll('.answer')[Number(key) - 1];
  if (by) move(state, by);
  else if (answer instanceof HTMLElement) answer.click();
  else if (state.isLarge && key === 'Home') inTurn(state, () => show(state, { part: 0, card: 0 }));
  else if (state.isLarge && key === 'End') inTurn(state, () => show(state, { part: Infinity, card: Infinity }));
  else return;
  event.preventDefault();
  // A book or another slide show would turn its page.
  event.stopPropagation();
}

/** On paper all cards are revealed, and each part has a page. @param {State} state */
function print({ options, part: shown, body }) {
  body.querySelector('.slides-printout')?.remove();
  const pages = body.appendChild(h('div', { class: 'slides-printout', 'aria-hidden': true, inert: true }));
  for (const { title, cards, strip } of options.printed ?? (shown ? [shown] : [])) {
    const list = h('ol', { class: 'printout' });
    pages.append(h('section', {}, h('h2', { class: 'title', text: title || options.title }), list));
    const look = { ...strip, hasWhy: false, isInteractive: false, tables: [] };
    renderPrintout(list, { ...look, cardAt: (index) => cards[index] ?? null, indices: [...cards.keys()] });
    for (const [index, card] of cards.entries()) drawWords(/** @type {HTMLElement} */ (list.children[index]), card);
  }
}
