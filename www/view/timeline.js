/**
 * The timeline: a slider over bands coloured by term, with labelled key moments, and a fork for each other branch.
 */

import { button, h, icon, keep, onPress, once, setAttribute, show } from './dom.js';
import { termClass } from './parts/chip.js';
import { placePins } from './parts/pins.js';

/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('./dom.js').Send} Send */
/** @typedef {{frame: number, timeMs: number}} Moment */
/** @typedef {Moment & Pick<Mark, 'kind' | 'words'> & {label?: string, number?: number}} Pin */
/**
 * `fork`: where the branch diverges from the shown one.
 * @typedef {{id: number, name: string, isRoot: boolean, standing: 'open' | 'holds' | 'broken', fork: Moment,
 *   end: Moment}} Lane
 */

/**
 * @typedef {object} TimelineData
 * @property {string} scale - changes whenever `place` or the marks do
 * @property {(moment: Moment) => number} place - its position, from 0 to 1
 * @property {(at: number) => {timeMs: number, frame?: number}} momentAt - the inverse
 * @property {Moment} now
 * @property {string} words - for screen readers: "step 37 of 112, 4.12 s: n2 becomes leader"
 * @property {Pin[]} marks
 * @property {() => {terms: (Moment & {term: number})[], cuts: (Moment & {isCut: boolean})[]}} eras
 * @property {Moment[]} hits - search results or slides
 * @property {Record<Mark['kind'], {word: string, weight: number}>} looks
 * @property {number} width - the rail's width, in px
 * @property {Lane[]} branches
 * @property {number} branch - the current branch
 * @property {boolean} isInteractive
 */

/** The slider's number of positions. */
const POSITIONS = 10_000;
/** Releasing the slider within this many px of a pin goes to that pin. */
const SNAP_PX = 7;
/** With more marks, only every second, fourth, … one is considered, plus all failures. */
const MARKS_MAX = 1000;

/** @type {WeakMap<HTMLElement, {data: TimelineData, pins: {x: number, mark: Pin}[]}>} */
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
  const [rail, lanes] = /** @type {HTMLElement[]} */ ([...host.children]);
  const [future, past, marks, slider] = /** @type {HTMLInputElement[]} */ ([...(rail?.children ?? [])]);
  if (!lanes || !future || !past || !marks || !slider) return;
  const at = data.place(data.now);
  const value = String(Math.round(at * POSITIONS));
  if (slider.value !== value) slider.value = value;
  setAttribute(slider, 'aria-valuetext', data.words);
  past.style.clipPath = `inset(0 ${percent(1 - at)} 0 0)`;
  once(marks, `${data.scale}.${data.width}.${data.hits.length}.${data.hits[0]?.frame}`, () => {
    const { terms, cuts } = data.eras();
    for (const track of [future, past]) track.replaceChildren(...bandsOf(terms, data));
    memory.pins = drawMarks(marks, cuts, data);
  });
  const now = `[data-frame="${data.now.frame}"]`;
  for (const part of marks.querySelectorAll(`.now, ${now}`)) part.classList.toggle('now', part.matches(now));
  drawLanes(lanes, data, send);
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
    const pin = isFinal ? pins.find(({ x }) => Math.abs(x - at * data.width) < SNAP_PX)?.mark : undefined;
    send({ do: 'seek-time', ...(pin ? { timeMs: pin.timeMs, frame: pin.frame } : data.momentAt(at)), isFinal });
  };
  slider.addEventListener('input', () => seek(false));
  slider.addEventListener('change', () => seek(true));
  const layer = (/** @type {string} */ name) => h('div', { class: name, 'aria-hidden': true });
  host.replaceChildren(
    h('div', { class: 'rail' }, layer('track future'), layer('track'), layer('marks'), slider),
    h('div', { class: 'lanes', role: 'group', 'aria-label': 'Branches' }),
  );
}

/** @param {string} name @param {number} from @param {number} to */
function stretch(name, from, to) {
  const element = h('i', { class: name });
  Object.assign(element.style, { left: percent(from), width: percent(to - from) });
  return element;
}

/** Later bands cover earlier ones. Without terms, what follows the first failure is red. */
function bandsOf(/** @type {(Moment & {term: number})[]} */ terms, /** @type {TimelineData} */ { place, marks }) {
  const failure = terms.length === 0 ? marks.find(({ kind }) => kind === 'failure') : undefined;
  return [
    stretch('t0', 0, 1),
    ...terms.map((era) => stretch(termClass(era.term), place(era), 1)),
    ...(failure ? [stretch('bad', place(failure), 1)] : []),
  ];
}

/**
 * @param {HTMLElement} host
 * @param {(Moment & {isCut: boolean})[]} cuts
 * @param {TimelineData} data
 */
function drawMarks(host, cuts, { marks, hits, looks, width, place }) {
  const stride = 2 ** Math.ceil(Math.log2(Math.max(1, marks.length / MARKS_MAX)));
  const candidates = marks
    .filter(({ kind }, index) => index % stride === 0 || kind === 'failure')
    .map((mark) => ({
      mark,
      x: place(mark) * width,
      weight: looks[mark.kind].weight,
      label: place(mark) === 0 && !mark.number && mark.kind !== 'failure' ? 'Start' : (mark.label ?? mark.words),
    }));
  const pins = placePins(candidates, width);
  const spans = cuts.flatMap((cut, index) => {
    const healed = cuts[index + 1];
    return cut.isCut ? [stretch('parted-span', place(cut), healed ? place(healed) : 1)] : [];
  });
  // One line for all hits on one pixel.
  const lines = [...new Set(hits.map((hit) => Math.round(place(hit) * width) / width))];
  host.replaceChildren(...spans, ...lines.map((at) => stretch('hit-line', at, at)));
  for (const { mark, x, label, box } of pins) {
    const pin = h('i', { class: `timeline-pin mark-${mark.kind}`, part: 'marker', 'data-number': mark.number });
    if (mark.number) pin.dataset['frame'] = String(mark.frame);
    pin.append(h('span', { class: 'visually-hidden', text: `${looks[mark.kind].word}: ${mark.words}` }));
    pin.style.left = percent(x / width);
    host.append(pin);
    if (!box) continue;
    const text = h('span', { class: 'tick', 'data-kind': mark.kind, 'data-frame': mark.frame, text: label });
    Object.assign(text.style, { left: `${box.left}px`, width: `${box.width}px` });
    host.append(text);
  }
  return pins;
}

/** @param {HTMLElement} host @param {TimelineData} data @param {Send} send */
function drawLanes(host, data, send) {
  const isShown = data.branches.length > 1;
  show(host, isShown);
  host.parentElement?.classList.toggle('has-lanes', isShown);
  if (!isShown) return;
  keep(
    host,
    data.branches,
    ({ id }) => id,
    () =>
      h(
        'div',
        { class: 'lane' },
        button(send, '', { class: 'lane-name' }),
        h('span', { class: 'lane-actions' }),
        h('span', { class: 'lane-track', 'aria-hidden': true }, h('i')),
      ),
    (lane, branch) => drawLane(lane, branch, data, send),
  );
}

/** @param {HTMLElement} lane @param {Lane} branch @param {TimelineData} data @param {Send} send */
function drawLane(lane, branch, data, send) {
  const [name, actions, track] = /** @type {HTMLElement[]} */ ([...lane.children]);
  if (!name || !track || !actions) return;
  const { id, standing } = branch;
  const isCurrent = id === data.branch;
  lane.classList.toggle('is-shown', isCurrent);
  once(name, `${branch.name}${standing}`, () => {
    name.replaceChildren(
      icon(standing === 'broken' ? 'cross' : standing === 'holds' ? 'tick' : 'branch'),
      h('span', { text: branch.name }),
      h('span', { class: 'visually-hidden', text: { open: '', holds: ', passes', broken: ', fails' }[standing] }),
    );
    name.title = `Show the branch “${branch.name}”`;
  });
  setAttribute(name, 'aria-pressed', String(isCurrent));
  onPress(name, send, { do: 'seek', branch: id, frame: branch.end.frame });
  const from = data.place(branch.fork);
  const to = Math.max(from, data.place(branch.end));
  once(track, `${from}.${to}.${standing}`, () => track.replaceChildren(stretch(`standing-${standing}`, from, to)));
  once(actions, `${data.isInteractive}${data.branch}${branch.name}`, () => {
    actions.replaceChildren(...(data.isInteractive ? actionsOf(branch, data.branch, send) : []));
  });
}

/** @param {Lane} branch @param {number} shown @param {Send} send */
function actionsOf({ id, name, isRoot }, shown, send) {
  const look = (/** @type {string} */ title) => ({ type: 'button', 'aria-label': title, title });
  if (id === shown) {
    const start = h('button', look(`Rename “${name}”`), icon('pen'));
    start.addEventListener('click', () => rename(start, id, name, send));
    return [start];
  }
  const compare = look(`Compare “${name}” with the shown branch`);
  return [
    button(send, { do: 'compare', a: id, b: shown }, { ...compare, class: 'to-compare' }, icon('differs')),
    ...(isRoot
      ? []
      : [button(send, { do: 'remove-branch', branch: id, isGone: true }, look(`Delete “${name}”`), icon('bin'))]),
  ];
}

/** Replaces the button by a field for the new name, until Enter or Escape. */
function rename(
  /** @type {HTMLElement} */ start,
  /** @type {number} */ branch,
  /** @type {string} */ value,
  /** @type {Send} */ send,
) {
  const field = h('input', { type: 'text', value, maxlength: 60, 'aria-label': 'Name of the branch' });
  field.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' && event.key !== 'Escape') return;
    event.stopPropagation();
    event.preventDefault();
    const name = field.value.trim();
    field.replaceWith(start);
    start.focus();
    if (event.key === 'Enter' && name !== '') send({ do: 'rename', branch, name });
  });
  start.replaceWith(field);
  field.select();
}
