/**
 * The steps that a failure needs: a row for each, beside their cards. The rows scroll, however many there are.
 */

import { button, h, keep, once, onPress, setAttribute, setText, show, svg } from '../../../viewer/dom.js';
import { chipLabels } from '../../../viewer/parts/chip.js';
import { prose } from '../../../viewer/parts/prose.js';
import { cueScrolling } from '../../../viewer/parts/scroll-cue.js';
import { stepRow } from '../parts/step-row.js';

/** @typedef {import('../commands.js').Send} Send */
/** @typedef {{title: string, command: import('../commands.js').Command, help?: string, look?: string}} Link */

/**
 * @typedef {object} StepsData
 * @property {string} title
 * @property {string} summary
 * @property {import('../../text/step-text.js').StepRow[]} rows - they are built again only for another array
 * @property {string[]} names - of all nodes
 * @property {string[]} terms - the titles of the columns that the property reads
 * @property {number | undefined} failure - its frame, unless the steps no longer fail
 * @property {boolean} isAboutAnswers - what fails is an answer to a client
 * @property {number} frame - the shown one, which may have no row
 * @property {string} state - the cells of the selected step's node
 * @property {string} caption
 * @property {string} aside - follows the caption in small print
 * @property {Link[]} links
 * @property {boolean} hasKeys
 * @property {() => void} onResize
 */

/**
 * `rows` are those that have elements, out of `all`. `placed` is the frame that was last selected.
 * @typedef {ReturnType<typeof build> & {data: StepsData, all?: StepsData['rows'], rows: StepsData['rows'],
 *   width: number, placed?: number}} View
 */

/** Thousands of rows would block the page, so they come in pages of this many. */
const PAGE_ROWS = 500;
/** With more nodes than this, only those that take a step have a lane. */
const LANES_FEW = 4;
/** A scrollbar that comes or goes changes the width by less, and must not change the columns. */
const SCROLLBAR_PX = 20;

/** @type {Record<string, -1 | 1>} */
const KEYS = { ArrowUp: -1, ArrowDown: 1 };

/** @type {WeakMap<HTMLElement, View>} */
const views = new WeakMap();

/**
 * @param {HTMLElement} host
 * @param {StepsData} data
 * @param {Send} send
 */
export function renderSteps(host, data, send) {
  const known = views.get(host);
  const view = known?.root.parentNode === host ? known : createView(host, data, send);
  view.data = data;
  setText(view.title, data.title);
  once(view.summary, data.summary, () => view.summary.replaceChildren(...summaryOf(data)));
  const hadFocus = view.body.querySelector('.step-go:focus') !== null;
  const page = pageOf(data);
  if (view.all !== data.rows || view.rows[0] !== data.rows[page.first] || isResized(view)) drawRows(view, page, send);
  drawFoot(view, send);
  select(view, hadFocus);
}

/** The indices of the page that has the shown frame. The last page is full. @param {Pick<StepsData, 'rows' | 'frame'>} data */
export function pageOf({ rows, frame }) {
  const later = rows.slice(1).filter(({ step }) => step.frame > frame).length;
  const end = rows.length - Math.floor(later / PAGE_ROWS) * PAGE_ROWS;
  return { first: Math.max(0, end - PAGE_ROWS), end };
}

/** @param {View} view */
function isResized({ root, width }) {
  return root.clientWidth > 0 && Math.abs(root.clientWidth - width) > SCROLLBAR_PX;
}

/** @param {HTMLElement} host @param {StepsData} data @param {Send} send */
function createView(host, data, send) {
  /** @type {View} */
  const view = { ...build(), data, rows: [], width: 0 };
  host.replaceChildren(view.root);
  views.set(host, view);
  view.body.addEventListener('keydown', (event) => {
    const by = KEYS[event.key];
    if (!by || !view.data.hasKeys || event.ctrlKey || event.altKey || event.metaKey) return;
    event.preventDefault();
    send({ do: 'step', by });
  });
  const sizes = new ResizeObserver(() => {
    if (!view.root.isConnected) return;
    if (isResized(view)) view.data.onResize();
    drawLines(view);
    reveal(view);
  });
  for (const part of [view.list, view.body]) sizes.observe(part);
  return view;
}

function build() {
  const headings = { number: 'Step', node: 'Node', input: 'Handles', effects: 'Changes', sends: 'Sends' };
  const heads = Object.entries(headings).map(([name, text]) =>
    h('div', { role: 'columnheader', class: `step-${name}` }, h('span', { text })),
  );
  const parts = {
    title: h('h3'),
    summary: h('p', { class: 'steps-summary' }),
    head: h('div', { role: 'row', class: 'steps-headings' }, ...heads),
    body: h('div', { role: 'rowgroup', class: 'steps-rows' }),
    lines: svg('svg', { class: 'steps-lines', 'aria-hidden': 'true' }),
    rest: cueScrolling(h('p', { class: 'steps-rest', tabindex: 0 })),
    caption: h('p', { class: 'steps-caption', part: 'text' }),
    links: h('div', { class: 'steps-links' }),
  };
  const { title, summary, head, body, rest, caption, links } = parts;
  const list = cueScrolling(h('div', { class: 'card steps-list', role: 'table', 'aria-label': 'Steps' }, head, body));
  const root = h(
    'div',
    { class: 'steps' },
    h('div', { class: 'steps-head' }, title, summary),
    list,
    h('div', { class: 'steps-foot' }, caption, rest, links),
  );
  return { ...parts, list, root };
}

/** Sets the columns that the summary quotes in bold. @param {StepsData} data */
function summaryOf({ summary, terms }) {
  return summary
    .split(/(“[^”]*”)/)
    .map((part, index) =>
      index % 2 === 1 && terms.includes(part.slice(1, -1)) ? h('b', {}, part.slice(1, -1)) : part,
    );
}

/** @param {View} view @param {ReturnType<typeof pageOf>} page @param {Send} send */
function drawRows(view, { first, end }, send) {
  const { root, head, body, lines } = view;
  const { rows: all, names, failure, isAboutAnswers } = view.data;
  const rows = all.slice(first, end);
  const lanes = names.filter((name) => names.length <= LANES_FEW || rows.some(({ step }) => step.node === name));
  const longest = (/** @type {string[]} */ texts) => texts.reduce((most, { length }) => Math.max(most, length), 1);
  const lengths = {
    '--lanes': Math.max(1, lanes.length),
    '--number-chars': longest(rows.flatMap(({ number, time }) => [number, time])),
    '--input-chars': longest(rows.flatMap(({ step, fields, sent }) => [step.input.text, fields + sent])),
    '--kind-chars': longest(rows.flatMap(({ step }) => step.messages.map(({ kind }) => kind))),
  };
  for (const [name, value] of Object.entries(lengths)) view.list.style.setProperty(name, String(value));
  const effects = /** @type {HTMLElement} */ (head.querySelector('.step-effects'));
  const roomEm = effects.clientWidth / Number.parseFloat(getComputedStyle(effects).fontSize);
  const context = { lanes, labels: chipLabels(names), failure, isAboutAnswers, roomEm };
  /** @param {number} index @param {string} text */
  const pager = (index, text) => {
    const frame = all[index]?.step.frame;
    if (frame === undefined) return '';
    const go = button(send, { do: 'seek', frame }, { class: 'link', text });
    return h('div', { role: 'row', class: 'steps-pager' }, h('div', { role: 'cell' }, go));
  };
  body.replaceChildren(
    lines,
    pager(first - 1, `Earlier steps (${first})`),
    ...rows.map((row) => onPress(stepRow(row, context), send, { do: 'seek', frame: row.step.frame })),
    pager(end, `Later steps (${all.length - end})`),
  );
  Object.assign(view, { all, rows, width: root.clientWidth, placed: undefined });
}

/** @param {View} view @param {Send} send */
function drawFoot({ rest, caption, links, data }, send) {
  // A new child makes the scroll cue look again.
  once(rest, data.state, () => rest.replaceChildren(data.state));
  show(rest, data.state !== '');
  once(caption, data.caption + data.aside, () =>
    caption.replaceChildren(...prose(data.caption, data.names), ' ', h('small', { text: data.aside })),
  );
  keep(
    links,
    data.links,
    (link) => JSON.stringify(link),
    ({ command, title, help, look = '' }) => button(send, command, { class: `link ${look}`, title: help, text: title }),
  );
}

/** The rows are a single tab stop, which follows the selection. @param {View} view @param {boolean} hadFocus */
function select(view, hadFocus) {
  const { rows } = view;
  const { frame } = view.data;
  if (view.placed === frame) return;
  view.placed = frame;
  const last = rows.findLastIndex(({ step }) => step.frame <= frame);
  for (const [index, element] of view.body.querySelectorAll('.step').entries()) {
    const isCurrent = rows[index]?.step.frame === frame;
    const go = /** @type {HTMLElement} */ (element.querySelector('.step-go'));
    setAttribute(element, 'aria-current', isCurrent && 'step');
    element.classList.toggle('is-passed', index === last && !isCurrent);
    setAttribute(go, 'tabindex', index === Math.max(0, last) ? 0 : -1);
    if (hadFocus && go.tabIndex === 0) go.focus({ preventScroll: true });
  }
  drawLines(view);
  reveal(view);
}

/** Joins each step to the one that sent its message, if that has a row. @param {View} view */
function drawLines({ body, lines, rows, data: { frame } }) {
  /** @type {Map<number | null | undefined, string>} */
  const points = new Map();
  // Offsets, unlike client rectangles, are not scaled on a host page's slide.
  for (const [index, row] of body.querySelectorAll('.step').entries()) {
    const disc = /** @type {HTMLElement | null} */ (row.querySelector('.node-chip'));
    if (!disc) continue;
    const radius = disc.offsetWidth / 2;
    points.set(rows[index]?.step.frame, `${disc.offsetLeft + radius} ${disc.offsetTop + radius}`);
  }
  const received = rows.filter(({ step }) => points.has(step.frame) && points.has(step.input.sentFrame));
  const pathOf = (/** @type {typeof rows} */ some) =>
    some.map(({ step }) => `M${points.get(step.input.sentFrame)}L${points.get(step.frame)}`).join('');
  lines.replaceChildren(
    svg('path', { d: pathOf(received) }),
    svg('path', { class: 'is-current', d: pathOf(received.filter(({ step }) => step.frame === frame)) }),
  );
}

/** Scrolls only the list, until the selected row is in view with a bit of its neighbours. @param {View} view */
function reveal({ list, head, body }) {
  const row = body.querySelector('.step-go[tabindex="0"]')?.closest('.step');
  if (!(row instanceof HTMLElement)) return;
  const spare = list.clientHeight - head.offsetHeight - row.offsetHeight;
  const margin = Math.max(0, Math.min(head.offsetHeight, spare / 2));
  list.scrollTop = Math.min(row.offsetTop - margin, Math.max(list.scrollTop, row.offsetTop - spare + margin));
}
