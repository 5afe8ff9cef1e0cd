/**
 * The State table: a frame comes in, one row a node goes out; on a phone one column a node. Rows and cells are kept and
 * changed only where their value did, so a hundred nodes stay cheap and what has the focus keeps it.
 */

import { button, h, icon, keep, onPress, once, setAttribute, setText, show, statusIcon } from './dom.js';
import { createInView } from './parts/in-view.js';
import { renderTimers } from './parts/timers.js';
import { SMALL_DIGIT, valueParts } from './parts/was-now.js';
import { createWidths } from './parts/widths.js';

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../engine/messages.js').Setup} Setup */
/** @typedef {import('../engine/messages.js').Row} Row */
/** @typedef {import('./dom.js').Send} Send */

/**
 * @typedef {object} StateData
 * @property {Setup} setup
 * @property {Frame} frame
 * @property {number[]} columns - which columns are shown
 * @property {string[]} hidden - the titles of the others
 * @property {string} caption - "frame 37 of 112, 4.12 s, 4 cells changed"
 * @property {boolean} [isPlaying]
 * @property {boolean} [isSkimmed] - the timers keep their room, unseen
 * @property {boolean} isNarrow
 * @property {boolean} isBeside - the picture stands beside it
 * @property {boolean} isInteractive
 * @property {boolean} [isTrace] - nothing is known of timers
 * @property {number} aheadMs - how far the clock has run on since the frame
 */

/**
 * A column of the table: the node's name, one of the protocol's columns, or the timers.
 * @typedef {{key: string, index: number | null}} ColumnSlot
 */

/**
 * What is remembered of a host's table: its columns, what each cell shows by a short text that stands for it, and the
 * cells whose long lists are unfolded.
 * @typedef {{columns: string, drawn: WeakMap<Element, string>, unfolded: Set<string>, widths:
 *   import('./parts/widths.js').Widths, inView: import('./parts/in-view.js').InView, linesMax: number, isTurned:
 *   boolean, isBeside: boolean}} Memory
 */
/** @type {WeakMap<HTMLElement, Memory>} */
const memories = new WeakMap();

/** So many nodes of a turned table fit a phone. */
const TURNED_IN_VIEW = 3;
/** With more columns than this the timers do without their bars. */
const COLUMNS_MANY = 5;
/** So many timers stand in a row; the rest stands in the node's menu. */
const TIMERS_MAX = 2;
/** More nodes than this are better scrolled downwards, on a phone too. */
const TURNED_NODES_MAX = 7;

/**
 * @param {HTMLElement} host
 * @param {StateData} data
 * @param {Send} send
 */
export function renderState(host, data, send) {
  const isTurned = data.isNarrow && !data.isTrace && data.frame.rows.length <= TURNED_NODES_MAX;
  const known = memories.get(host);
  const memory = known?.isTurned === isTurned ? known : build(host, send, isTurned);
  const places = placesOf(data);
  const isCrowded = data.isNarrow || data.columns.length > COLUMNS_MANY;
  const table = /** @type {HTMLTableElement} */ (host.querySelector('table'));
  memory.isBeside = data.isBeside;
  memory.widths.hold(data.isPlaying ?? false);
  if (host.classList.contains('is-crowded') !== isCrowded) {
    host.classList.toggle('is-crowded', isCrowded);
    memory.widths.forget();
  }
  setText(
    /** @type {Element} */ (table.caption?.firstElementChild),
    isTurned && data.frame.rows.length > TURNED_IN_VIEW
      ? `Swipe for all ${data.frame.rows.length} nodes · ${data.caption}`
      : data.caption,
  );
  const { hidden } = data;
  setText(
    /** @type {Element} */ (host.querySelector('.more-columns span')),
    hidden.length === 0 ? '' : `Hidden: ${hidden.join(', ')}.`,
  );
  if (isTurned) {
    drawTurned(table, places, data, memory, send);
    followNode(host, table, data);
    return;
  }
  const columns = places.map((place) => place.key).join();
  if (memory.columns !== columns) {
    memory.columns = columns;
    drawHead(/** @type {HTMLElement} */ (table.tHead?.rows[0]), places, data.setup, memory);
  }
  for (const row of data.frame.rows)
    memory.linesMax = Math.max(memory.linesMax, Math.min(timersMax(data), row.timers.length));
  host.style.setProperty('--timer-lines', String(memory.linesMax));
  const inTime = memory.inView.begin(data.frame.rows.length);
  keep(
    /** @type {HTMLElement} */ (table.tBodies[0]),
    data.frame.rows,
    (row) => row.node,
    () => h('tr', { part: 'row' }),
    (tr, row) => {
      const draw = () => drawRow(tr, row, places, columns, data, memory, send);
      // A row with other columns than the head would pull them out of shape.
      if (memory.drawn.get(tr) === columns) inTime(tr, draw);
      else draw();
    },
  );
}

/**
 * @param {HTMLElement} host
 * @param {Send} send
 * @param {boolean} isTurned
 * @returns {Memory}
 */
function build(host, send, isTurned) {
  const table = h(
    'table',
    { class: isTurned ? 'state turned' : 'state', part: 'table' },
    h('caption', { part: 'caption' }, h('span')),
    h('thead', {}, h('tr', { part: 'row' })),
    h('tbody'),
  );
  host.replaceChildren(
    table,
    h(
      'p',
      { class: 'more-columns help' },
      h('span'),
      ' ',
      button(send, { do: 'column-menu' }, { class: 'link', 'aria-haspopup': 'dialog', text: 'Columns and symbols' }),
    ),
  );
  /** @type {Memory} */
  const memory = {
    columns: '',
    drawn: new WeakMap(),
    unfolded: new Set(),
    widths: createWidths(
      host,
      table,
      () => memory.unfolded.size > 0,
      () => memory.isBeside,
    ),
    inView: createInView(host),
    linesMax: 1,
    isBeside: false,
    isTurned,
  };
  memories.set(host, memory);
  return memory;
}

/** How many timers stand in a row. @param {StateData} data */
function timersMax({ isBeside, isNarrow }) {
  return isBeside || isNarrow ? 1 : TIMERS_MAX;
}

/**
 * @param {StateData} data
 * @returns {ColumnSlot[]}
 */
function placesOf({ setup, columns, isNarrow, isTrace }) {
  const places = columns.map((index) => ({
    // Another column may come to stand in the place of one that is removed.
    key: `column-${setup.columns[index]?.id}`,
    index: /** @type {number | null} */ (index),
  }));
  if (isTrace) return [{ key: 'node', index: null }, ...places];
  // The timers belong to what a crash takes; what is on disk stands behind them. Where there is little room, what a
  // node knows comes first.
  const durableFrom = isNarrow ? -1 : columns.findIndex((index) => setup.columns[index]?.isDurable);
  places.splice(durableFrom < 0 ? columns.length : durableFrom, 0, { key: 'timers', index: null });
  return [{ key: 'node', index: null }, ...places];
}

/**
 * @param {HTMLElement} tr
 * @param {ColumnSlot[]} places
 * @param {Setup} setup
 * @param {Memory} memory
 */
function drawHead(tr, places, setup, { widths }) {
  keep(
    tr,
    places,
    (place) => place.key,
    (place) => {
      const head = headOf(place, setup, 'col');
      widths.watch(head);
      return head;
    },
  );
}

/** @param {ColumnSlot} place @param {Setup} setup @param {'col' | 'row'} scope */
function headOf({ key, index }, setup, scope) {
  const head = h('th', { scope });
  if (index === null) {
    if (key === 'timers') head.className = 'timers-head';
    head.append(key === 'node' ? 'Node' : h('span', { title: 'Timers and the time left.', text: 'Timers' }));
    return head;
  }
  const column = setup.columns[index];
  head.append(h('span', { title: column?.help ?? '', text: column?.title ?? '' }));
  if (column?.isDurable) {
    head.className = 'durable';
    head.append(h('span', { class: 'durable-sign', title: 'Survives a crash: it is on disk.', text: 'disk' }));
  }
  return head;
}

/**
 * A row a field, a column a node.
 * @param {HTMLTableElement} table
 * @param {ColumnSlot[]} places
 * @param {StateData} data
 * @param {Memory} memory
 * @param {Send} send
 */
function drawTurned(table, places, data, memory, send) {
  const { setup, frame } = data;
  const nodeOf = (/** @type {Row} */ row) => row.node;
  const names = /** @type {HTMLElement} */ (table.tHead?.rows[0]);
  if (!names.firstChild) names.append(h('th', { scope: 'row', text: 'Node' }));
  table.style.setProperty('--nodes', String(frame.rows.length));
  keep(
    names,
    frame.rows,
    nodeOf,
    () => h('th', { scope: 'col' }),
    (head, row) => drawNode(head, row, data, send),
  );
  keep(
    /** @type {HTMLElement} */ (table.tBodies[0]),
    places.slice(1),
    (place) => place.key,
    (place) => h('tr', { part: 'row' }, headOf(place, setup, 'row')),
    (tr, { index }) =>
      keep(
        tr,
        frame.rows,
        nodeOf,
        () => h('td', { part: 'cell', class: index === null ? 'timers-cell' : '' }),
        (cell, row) =>
          index === null ? drawTimers(cell, row, data, send) : drawValue(cell, row, index, setup, memory),
      ),
  );
}

/**
 * Brings the node that has acted into sight, once a frame: the reader may scroll away. Nothing jumps while it plays.
 * @param {HTMLElement} host
 * @param {HTMLTableElement} table
 * @param {StateData} data
 */
function followNode(host, table, { frame, isPlaying }) {
  // A cluster that only starts is seen from its first node.
  if (isPlaying || frame.since === frame.frame || frame.rows.some((row) => row.statusWas === 'absent')) return;
  once(table, `${frame.branch}.${frame.frame}`, () => {
    const head = table.querySelector('thead .acted') ?? table.querySelector('thead .changed');
    const fields = table.querySelector('th');
    if (!head || !fields) return;
    const { left, right } = head.getBoundingClientRect();
    const [start, end] = [fields.getBoundingClientRect().right, host.getBoundingClientRect().right];
    if (left < start) host.scrollLeft -= start - left;
    else if (right > end) host.scrollLeft += right - end;
  });
}

/**
 * @param {HTMLElement} tr
 * @param {Row} row
 * @param {ColumnSlot[]} places
 * @param {string} columns
 * @param {StateData} data
 * @param {Memory} memory
 * @param {Send} send
 */
function drawRow(tr, row, places, columns, data, memory, send) {
  if (memory.drawn.get(tr) !== columns) {
    memory.drawn.set(tr, columns);
    keep(
      tr,
      places,
      (place) => place.key,
      ({ key }) =>
        key === 'node'
          ? h('th', { scope: 'row' })
          : h('td', { part: 'cell', class: key === 'timers' ? 'timers-cell' : '' }),
    );
  }
  const name = `${row.status}${row.acted ? ' acted' : ''}`;
  if (tr.className !== name) tr.className = name;
  places.forEach(({ key, index }, at) => {
    const element = /** @type {HTMLElement} */ (tr.children[at]);
    if (key === 'node') drawNode(element, row, data, send);
    else if (index === null) drawTimers(element, row, data, send);
    else drawValue(element, row, index, data.setup, memory);
  });
}

/**
 * @param {HTMLElement} element
 * @param {Row} row
 * @param {StateData} data
 * @param {Send} send
 */
function drawNode(element, row, data, send) {
  if (element.dataset['isInteractive'] !== String(data.isInteractive)) {
    element.dataset['isInteractive'] = String(data.isInteractive);
    const name = data.isInteractive
      ? button(
          send,
          { do: 'node-menu', node: row.node },
          {
            class: 'node-name',
            'data-node': row.node,
            'aria-haspopup': 'dialog',
            title: `Actions for ${row.name}`,
          },
          row.name,
          icon('more'),
        )
      : h('span', { class: 'node-name', text: row.name });
    element.replaceChildren(
      name,
      h('span', { class: 'status' }),
      h('span', { class: 'visually-hidden', text: '(just acted)' }),
    );
  }
  const [, status, acted] = /** @type {HTMLElement[]} */ ([...element.children]);
  if (!status || !acted) return;
  const was =
    row.statusWas === 'absent' ? 'new' : row.statusWas !== '' && row.status === 'running' ? `was ${row.statusWas}` : '';
  const sign = statusIcon(row.status);
  const words = sign ? row.status : was;
  if (status.textContent !== words) status.replaceChildren(sign ? icon(sign) : '', words);
  setAttribute(status, 'class', `status ${sign ? row.status : 'new'}`);
  show(status, words !== '');
  show(acted, row.acted);
  const name = [row.status, row.acted ? 'acted' : '', row.statusWas === '' ? '' : 'changed'].join(' ').trim();
  if (element.className !== name) element.className = name;
}

/**
 * @param {HTMLElement} element
 * @param {Row} row
 * @param {number} index
 * @param {Setup} setup
 * @param {Memory} memory
 */
function drawValue(element, row, index, setup, memory) {
  const cell = row.cells[index];
  const key = `${row.node}.${index}`;
  const isUnfolded = memory.unfolded.has(key);
  const isDurable = setup.columns[index]?.isDurable ?? false;
  const isSpent = !isDurable && isSpentBy(cell, row);
  const signature =
    `${isSpent}|${cell?.text}|${cell?.was}|${cell?.tone}|` +
    `${cell?.isChanged}|${cell?.isFailed}|${row.status}|${isUnfolded}`;
  if (memory.drawn.get(element) === signature) return;
  memory.drawn.set(element, signature);
  const isGone = row.status === 'left' || (row.status === 'crashed' && !isDurable);
  element.className = [
    cell?.isChanged ? 'changed' : '',
    cell?.isFailed ? 'failed' : '',
    isDurable ? 'durable' : '',
    isGone ? 'gone' : '',
    (cell?.values.length ?? 0) > 2 ? 'many' : '',
    SMALL_DIGIT.test(cell?.text ?? '') ? 'entries' : '',
  ]
    .join(' ')
    .replace(/\s+/g, ' ')
    .trim();
  setAttribute(element, 'part', `cell${cell?.isChanged ? ' cell-changed' : ''}${cell?.isFailed ? ' cell-failed' : ''}`);
  // A button of this cell that has the focus has a successor in the new content.
  const hadFocus = element.matches(':focus-within');
  element.replaceChildren();
  if (!cell || (cell.text === '' && !cell.isChanged)) return;
  if (cell.isFailed)
    element.append(
      h('span', { class: 'failed-sign' }, icon('cross'), h('span', { class: 'visually-hidden', text: 'failure: ' })),
    );
  if (isSpent) return element.append(h('span', { class: 'help', text: 'no longer needed' }));
  const onUnfold = () => {
    if (isUnfolded) memory.unfolded.delete(key);
    else memory.unfolded.add(key);
    drawValue(element, row, index, setup, memory);
  };
  element.append(...valueParts(cell, { isUnfolded, onUnfold }));
  if (hadFocus) /** @type {HTMLElement | null} */ (element.querySelector('.fold'))?.focus();
}

/**
 * Whether a cell was emptied as its node took the lead. Struck out, the votes that it has won with would look lost.
 * @param {Row['cells'][number] | undefined} cell
 * @param {Row} row
 */
function isSpentBy(cell, { cells }) {
  if (!cell?.was || !['', '–'].includes(cell.text)) return false;
  return cells.some(({ tone, isChanged }) => tone === 'leader' && isChanged);
}

/**
 * The first timers of a node, and how many more there are.
 * @param {HTMLElement} element
 * @param {Row} row
 * @param {StateData} data
 * @param {Send} send
 */
function drawTimers(element, row, data, send) {
  if (data.isSkimmed && element.firstChild) return;
  if (!element.firstChild)
    element.append(h('ul', { class: 'timers' }), h('button', { type: 'button', class: 'tiny others' }));
  const [list, others] = /** @type {HTMLElement[]} */ ([...element.children]);
  if (!list || !others) return;
  renderTimers(
    list,
    { row, timersMax: timersMax(data), aheadMs: data.aheadMs, isInteractive: data.isInteractive && !data.isBeside },
    send,
  );
  const more = row.timers.length - timersMax(data);
  show(others, data.isInteractive && more > 0);
  if (more <= 0) return;
  setText(others, `+${more}`);
  setAttribute(others, 'aria-label', `+${more} more timers of ${row.name}, to fire or hold one`);
  onPress(others, send, { do: 'node-menu', node: row.node });
}
