/**
 * The time line: a slider with pins for tables or key moments, and a band for each outage.
 * A fault or a violation that has no room for a pin gets a stroke, so none is ever left out.
 */

import { h, once, setAttribute } from '../dom.js';
import { placePins } from '../parts/pins.js';

/** @typedef {import('../shapes.js').Mark} Mark */
/** @typedef {import('../dom.js').Send} Send */
/** @typedef {{frame: number, timeMs: number}} Moment */
/** @typedef {Moment & Pick<Mark, 'kind' | 'words'> & {label?: string, number?: number}} Pin */

/**
 * @typedef {object} TimelineData
 * @property {string} scale - changes whenever `place` or the marks do
 * @property {(moment: Moment) => number} place - its position, from 0 to 1
 * @property {(at: number) => {timeMs: number, frame?: number}} momentAt - the inverse
 * @property {Moment | null} now - null at the live card
 * @property {string} words - for screen readers: "step 37 of 112, 4.12 s: n2 becomes leader"
 * @property {() => Pin[]} marks
 * @property {() => [from: number, to: number][]} outages - their positions
 * @property {[first: number, last: number] | null} inView - the frames of the cards that can be seen
 * @property {Moment[]} hits - search results or slides
 * @property {Record<Mark['kind'], {word: string, weight: number}>} looks
 * @property {number} width - the rail's width, in px
 */

/** A mark that a click can go to, at `x` px. @typedef {{x: number, mark: Pin}} Target */

/** The slider's number of positions. */
const POSITIONS = 10_000;
/** Releasing the slider within this many px of a pin goes to that pin. */
const SNAP_PX = 7;
/** With more marks, only every second, fourth, … one is considered, plus all faults and failures. */
const MARKS_MAX = 1000;

/** @type {WeakMap<HTMLElement, {data: TimelineData, pins: Target[]}>} */
const memories = new WeakMap();

const percent = (/** @type {number} */ share) => `${(share * 100).toFixed(2)}%`;

/**
 * @param {HTMLElement} host
 * @param {TimelineData} data
 * @param {Send} send
 */
export function renderTimeline(host, data, send) {
  if (!host.firstChild) build(host, send);
  const memory = Object.assign(memories.get(host) ?? { pins: [] }, { data });
  memories.set(host, memory);
  const rail = host.firstElementChild;
  const [, marks, slider] = /** @type {HTMLInputElement[]} */ ([...(rail?.children ?? [])]);
  if (!marks || !slider) return;
  const value = String(Math.round((data.now ? data.place(data.now) : 1) * POSITIONS));
  if (slider.value !== value) slider.value = value;
  setAttribute(slider, 'aria-valuetext', data.words);
  slider.classList.toggle('is-at-now', data.now === null);
  once(marks, `${data.scale}.${data.width}.${data.hits.length}.${data.hits[0]?.frame}`, () => {
    memory.pins = drawMarks(marks, data);
  });
  const [first, last] = data.inView ?? [0, -1];
  for (const part of /** @type {Iterable<HTMLElement>} */ (marks.querySelectorAll('[data-frame]'))) {
    const frame = Number(part.dataset['frame']);
    part.classList.toggle('now', frame === data.now?.frame);
    part.classList.toggle('in-view', frame >= first && frame <= last);
  }
}

/**
 * The mark that a click at `x` means: a violation before a fault, and that before any other. On a tie, the nearest.
 * @param {Target[]} targets
 * @param {number} x - in px
 */
export function markAt(targets, x) {
  const rank = (/** @type {Target} */ { mark }) => ['fault', 'failure'].indexOf(mark.kind);
  const distance = (/** @type {Target} */ target) => Math.abs(target.x - x);
  const near = targets.filter((target) => distance(target) < SNAP_PX);
  return near.sort((one, other) => rank(other) - rank(one) || distance(one) - distance(other))[0]?.mark;
}

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const slider = h('input', { type: 'range', max: POSITIONS, 'aria-label': 'Position in the run', part: 'timeline' });
  const seek = (/** @type {boolean} */ isFinal) => {
    const { data, pins = [] } = memories.get(host) ?? {};
    if (!data) return;
    // While it is dragged the slider is set to the shown frame, so `change` must use the last position asked for.
    if (!isFinal) slider.dataset['wanted'] = slider.value;
    const at = Number(slider.dataset['wanted'] ?? slider.value) / POSITIONS;
    if (isFinal) delete slider.dataset['wanted'];
    const pin = isFinal ? markAt(pins, at * data.width) : undefined;
    send({ do: 'seek-time', ...(pin ? { timeMs: pin.timeMs, frame: pin.frame } : data.momentAt(at)), isFinal });
  };
  slider.addEventListener('input', () => seek(false));
  slider.addEventListener('change', () => seek(true));
  const layer = (/** @type {string} */ name) => h('div', { class: name, 'aria-hidden': true });
  host.replaceChildren(h('div', { class: 'rail' }, layer('track'), layer('marks'), slider));
}

/** @param {string} name @param {number} from @param {number} to */
export function stretch(name, from, to) {
  const element = h('i', { class: name });
  Object.assign(element.style, { left: percent(from), width: percent(to - from) });
  return element;
}

/** @param {Pin} mark */
const isTrouble = ({ kind }) => kind === 'fault' || kind === 'failure';

/**
 * @param {HTMLElement} host
 * @param {TimelineData} data
 * @returns {Target[]}
 */
function drawMarks(host, data) {
  const { hits, looks, width, place } = data;
  const marks = data.marks();
  const stride = 2 ** Math.ceil(Math.log2(Math.max(1, marks.length / MARKS_MAX)));
  const candidates = marks
    .filter((mark, index) => index % stride === 0 || isTrouble(mark))
    .map((mark) => ({
      mark,
      x: place(mark) * width,
      weight: looks[mark.kind].weight,
      label: place(mark) === 0 && !mark.number && mark.kind !== 'failure' ? 'Start' : (mark.label ?? mark.words),
    }));
  const troubles = candidates.filter(({ mark }) => isTrouble(mark));
  const pins = placePins(candidates, width, marks.at(-1)?.number);
  const pinned = new Set(pins.map(({ mark }) => mark));
  // One line for all of a kind on one pixel.
  const lines = (/** @type {string} */ name, /** @type {number[]} */ places) =>
    [...new Set(places.map((x) => Math.round(x) / width))].map((at) => stretch(name, at, at));
  const strokes = (/** @type {Pin['kind']} */ kind) =>
    lines(
      `timeline-stroke mark-${kind}`,
      troubles.filter(({ mark }) => mark.kind === kind && !pinned.has(mark)).map(({ x }) => x),
    );
  host.replaceChildren(
    ...data.outages().map(([from, to]) => stretch('outage-span', from, to)),
    ...lines(
      'hit-line',
      hits.map((hit) => place(hit) * width),
    ),
    ...strokes('fault'),
    ...strokes('failure'),
  );
  for (const { mark, x, label, box } of pins) {
    const pin = h('i', { class: `timeline-pin mark-${mark.kind}`, part: 'marker', 'data-number': mark.number });
    if (mark.number) pin.dataset['frame'] = String(mark.frame);
    pin.append(h('span', { class: 'visually-hidden', text: `${looks[mark.kind].word}: ${mark.words}` }));
    pin.style.left = percent(x / width);
    host.append(pin);
    if (!box) continue;
    const text = h('span', { class: 'tick', 'data-kind': mark.kind, 'data-frame': mark.frame, text: label });
    // It moves with its pin, since the rail can change its width before it is drawn again.
    Object.assign(text.style, { left: `calc(${pin.style.left} + ${box.left - x}px)`, width: `${box.width}px` });
    host.append(text);
  }
  return [...pins, ...troubles];
}
