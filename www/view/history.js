/**
 * The history card: one row per key moment, with a lane per node that shows its term and whether it leads. The current
 * row is kept in view.
 */

import { button, h, icon, keep, onPress, once, setAttribute, show } from './dom.js';
import { chipLabels, termClass } from './parts/chip.js';
import { cueScrolling } from './parts/scroll-cue.js';

/** @typedef {import('./dom.js').Send} Send */
/** @typedef {import('../engine/messages.js').Moment['mark']} MarkKind */
/** @typedef {{node: number, term: number, isLeader: boolean, isDown: boolean}} Lane */
/** @typedef {{frame: number, timeMs: number, sentence: string, mark: MarkKind, lanes: Lane[]}} Entry */

/**
 * @typedef {object} HistoryData
 * @property {number} branch
 * @property {Entry[]} entries
 * @property {number} frame - the current frame
 * @property {{node: number, name: string}[]} nodes - the nodes that get a lane
 * @property {boolean} hasTerms
 * @property {number | null} earlier - the frame of the key moment before the first entry
 * @property {number | null} later - the frame of the key moment after the last entry
 * @property {(entry: Entry) => string} when
 * @property {(kind: MarkKind) => {shape: import('./dom.js').IconName, word: string} | null} look
 */

/** @type {ResizeObserver | undefined} */
let sizes;

/**
 * @param {HTMLElement} host
 * @param {HistoryData} data
 * @param {Send} send
 */
export function renderHistory(host, data, send) {
  if (!host.firstChild) build(host, send);
  const [head, scroller] = /** @type {HTMLElement[]} */ ([...host.children]);
  const [earlier, list, later] = /** @type {HTMLElement[]} */ ([...(scroller?.children ?? [])]);
  if (!head || !scroller || !earlier || !list || !later) return;
  const names = data.nodes.map(({ name }) => name);
  once(head, names.join(), () => drawHead(host, head, names, data.hasTerms));
  const current = data.entries.findLast(({ frame }) => frame <= data.frame);
  keep(
    list,
    data.entries,
    (entry) => `${data.branch}.${entry.frame}.${entry.mark}.${names.length}.${data.when(entry)}`,
    (entry) => rowOf(entry, data, send),
    (row, entry) => {
      const go = /** @type {HTMLElement} */ (row.firstChild);
      row.classList.toggle('later', entry.frame > data.frame);
      setAttribute(go, 'aria-current', entry === current ? 'step' : null);
      // One tab stop for the list: the arrow keys step through the run.
      setAttribute(go, 'tabindex', entry === (current ?? data.entries[0]) ? 0 : -1);
    },
  );
  drawPager(earlier, data.earlier, send);
  drawPager(later, data.later, send);
  const place = `${data.branch}.${current?.frame}.${data.entries[0]?.frame}`;
  // Scrolling needs a layout, which the browser does before the next paint anyway.
  once(scroller, place, () => requestAnimationFrame(() => reveal(scroller)));
}

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const pager = (/** @type {string} */ text) => button(send, '', { class: 'history-pager', tabindex: -1, text });
  const scroller = cueScrolling(h('div', { class: 'history-rows' }, pager('Earlier …'), h('ol'), pager('Later …')));
  host.replaceChildren(h('div', { class: 'card-head' }), scroller);
  sizes ??= new ResizeObserver((entries) => {
    for (const { target } of entries) {
      if (target.isConnected) reveal(/** @type {HTMLElement} */ (target));
      else sizes?.unobserve(target);
    }
  });
  sizes.observe(scroller);
}

/** @param {HTMLElement} pager @param {number | null} frame @param {Send} send */
function drawPager(pager, frame, send) {
  show(pager, frame !== null);
  onPress(pager, send, { do: 'seek', frame: frame ?? 0 });
}

/** @param {HTMLElement} host @param {HTMLElement} head @param {string[]} names @param {boolean} hasTerms */
function drawHead(host, head, names, hasTerms) {
  const initials = [...chipLabels(names).values()];
  const longest = Math.max(1, ...initials.map(({ length }) => length));
  host.style.setProperty('--lane-width', `${Math.min(3.2, Math.max(1.65, longest * 0.62 + 0.4))}em`);
  const legend = hasTerms ? 'colour = term, thick = leader' : 'thick = leader';
  head.replaceChildren(
    h('h3', { text: 'History' }),
    h('span', { class: 'history-legend', text: names.length > 0 ? legend : '' }),
    h('span', { class: 'node-lanes' }, ...initials.map((text, at) => h('i', { title: names[at] }, h('b', { text })))),
  );
}

/** @param {Entry} entry @param {HistoryData} data @param {Send} send */
function rowOf(entry, { nodes, when, look }, send) {
  const sign = look(entry.mark);
  const lanes = nodes.map(({ node }) => {
    const lane = entry.lanes.find((one) => one.node === node);
    if (!lane || lane.isDown) return h('i', { class: lane ? 'down' : '' });
    return h('i', { class: `${termClass(lane.term)}${lane.isLeader ? ' lead' : ''}` });
  });
  const go = button(
    send,
    { do: 'seek', frame: entry.frame },
    { class: entry.mark === 'failure' ? 'history-row is-failure' : 'history-row', title: entry.sentence },
    h('span', { class: 'history-time', text: when(entry) }),
    icon(sign?.shape ?? 'dot'),
    h('span', { class: 'what', text: entry.sentence }),
    h('span', { class: 'node-lanes', 'aria-hidden': true }, ...lanes),
  );
  return h('li', {}, go);
}

/** Scrolls the list, and nothing else, until the current row and the one after it are visible. */
function reveal(/** @type {HTMLElement} */ scroller) {
  const row = /** @type {HTMLElement | null} */ (scroller.querySelector('[aria-current]'));
  const [top, height] = [row?.offsetTop ?? 0, row?.offsetHeight ?? 0];
  const margin = scroller.clientHeight >= 3 * height ? height : 0;
  // The last row in view lies under the scroll cue.
  const lowest = top + 2 * height - scroller.clientHeight;
  const wanted = Math.min(top - margin, Math.max(scroller.scrollTop, lowest));
  // The list starts with a whole row.
  scroller.scrollTop = top - Math.floor((top - wanted + 1) / (height || 1)) * height;
}
