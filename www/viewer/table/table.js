/**
 * The table of a card: one row per node, with as many of the card's columns as fit. Rows and cells are kept between cards
 * and redrawn only when their value changes, so dragging stays fast and focus stays.
 */

import { cellContent } from './cells.js';
import { createInView } from './in-view.js';
import { logCell, logHeading, planLog } from './log.js';
import { TEXT_MAX, createSurvey, observe, planColumns } from './widths.js';
import { button, h, keep, once, setAttribute, setText } from '../dom.js';
import { chipLabels, termClass } from '../parts/chip.js';
import { textWidth } from '../parts/text-width.js';

/** @import { Card, Part, Row } from '../shapes.js' */
/** @typedef {import('../dom.js').Send} Send */
/** @typedef {import('./widths.js').Slot} Slot */

/**
 * @typedef {object} TableData
 * @property {Card} card
 * @property {string} caption - the table's accessible name: "step 37 of 112 · 4.12 s"
 * @property {Part[] | undefined} [parts] - each has a table of its own
 * @property {string} [heading] - of the names, if the rows are those of one part
 * @property {readonly string[] | undefined} [nodes] - only these have a row; that of one that has not started is blank
 * @property {boolean} [isInteractive] - a node's name opens its menu
 * @property {boolean} [isWhole] - an author's text refers to the cells, so they are not folded
 * @property {boolean} [isLarge] - it has room for more than a card's
 * @property {boolean} [isChanging] - other cards will follow in its place, so its columns are chosen again for each
 * @property {(cell: HTMLElement, row: Row, hue: string) => void} [drawTimer] - draws a cell of the column of timeouts
 */

/**
 * The render state of a host, kept between cards.
 * @typedef {object} Table
 * @property {HTMLTableElement} table
 * @property {TableData} data
 * @property {Send} send
 * @property {import('./widths.js').Survey} survey
 * @property {import('./in-view.js').InView} inView
 * @property {number} hostWidth - in em; 0 until it is known
 * @property {Slot[]} slots
 * @property {string} layout - identifies the slots
 * @property {Map<string, string>} labels
 * @property {Map<number, import('./log.js').LogPlan & {key: string}>} logs - by column
 * @property {WeakMap<Element, string>} drawn - identifies what an element shows
 * @property {Set<string>} unfolded
 */

/** @type {WeakMap<Element, Table>} */
const tables = new WeakMap();

/** The widths in em that are assumed for a host that is not displayed. */
const DEFAULT_WIDTH = { usual: 24.8, large: 48 };
/** A scrollbar that disappears frees less than this, in em, and must not change the columns. */
const SCROLLBAR = 1.4;
/** A table is set smaller, down to this share, if it then need not scroll. */
const SHRUNK_MIN = 0.8;
const SAMPLE = 'candidate PreCommit x=10';

/** @param {HTMLElement} host @param {TableData} data @param {Send} send */
export function renderRows(host, data, send) {
  const known = tables.get(host);
  draw(Object.assign(known?.table.parentNode === host ? known : build(host, data, send), { data, send }));
}

/** The indices of the columns that a host's table shows. @param {HTMLElement} host */
export function drawnColumns(host) {
  const slots = [host, ...host.children].flatMap((one) => tables.get(one)?.slots ?? []);
  return slots.flatMap(({ index, kind }) => (kind === 'timer' ? [] : [index]));
}

/** @param {HTMLElement} host @param {TableData} data @param {Send} send */
function build(host, data, send) {
  const table = h(
    'table',
    { part: 'table' },
    h('caption', { part: 'caption' }, h('span', { class: 'visually-hidden' })),
    h('colgroup'),
    h('thead', {}, h('tr', { part: 'row' })),
    h('tbody'),
  );
  // The ruler is as wide as the host and 1 em high. Its text shows how wide the font is, which may load late.
  const sample = h('span', { 'data-text': SAMPLE });
  const ruler = h('div', { class: 'state-ruler' }, sample);
  host.replaceChildren(ruler, table);
  /** @type {Table} */
  const state = {
    table,
    data,
    send,
    survey: createSurvey(data.card, data.parts),
    inView: createInView(),
    hostWidth: 0,
    slots: [],
    layout: '',
    labels: new Map(),
    logs: new Map(),
    drawn: new WeakMap(),
    unfolded: new Set(),
  };
  /** Whether the width or the font has changed. */
  const measure = () => {
    const { width, height } = ruler.getBoundingClientRect();
    if (!(width > 0 && height > 0)) return false;
    const [hostWidth, scale] = [width / height, sample.getBoundingClientRect().width / height / textWidth(SAMPLE)];
    const isAsWide = hostWidth >= state.hostWidth - 0.1 && hostWidth < state.hostWidth + SCROLLBAR;
    if (isAsWide && Math.abs(scale - state.survey.scale) < 0.02) return false;
    state.hostWidth = hostWidth;
    state.survey.scale = scale;
    return true;
  };
  measure();
  const sizes = new ResizeObserver(() => {
    if (measure()) requestAnimationFrame(() => draw(state));
  });
  sizes.observe(ruler);
  sizes.observe(sample);
  tables.set(host, state);
  return state;
}

/** @param {Table} state */
function draw(state) {
  const { table, data, survey } = state;
  const { card, isLarge = false } = data;
  const hostWidth = state.hostWidth || DEFAULT_WIDTH[isLarge ? 'large' : 'usual'];
  observe(survey, card);
  const isSettled = state.layout !== '' && !data.isChanging;
  const shown = isSettled ? state.slots.map(({ index }) => ({ index, rank: 0, isAdded: false })) : card.shown;
  const { nameWidth, slots } = planColumns({ ...card, shown }, survey, hostWidth, isLarge);
  const layout = JSON.stringify([nameWidth, slots, survey.names]);
  if (layout !== state.layout) {
    Object.assign(state, { layout, slots, labels: chipLabels(survey.names), drawn: new WeakMap() });
    drawColumns(state, nameWidth);
  }
  const share = (hostWidth - 0.1) / slots.reduce((sum, { width }) => sum + width, nameWidth);
  table.style.fontSize =
    share < 0.999 && share >= SHRUNK_MIN ? `calc(var(--cell) * ${Math.floor(share * 20) / 20})` : '';
  const sides = card.sides.length < 2 ? [] : card.sides.map((side) => side.map((row) => card.rows[row]?.name ?? ''));
  const remark =
    sides.length > 0 ? `. The network is partitioned: ${sides.map((side) => side.join(', ')).join(' | ')}` : '';
  setText(/** @type {Element} */ (table.caption?.firstChild), data.caption + remark);
  drawLogHeadings(state);

  const chosen = data.nodes?.map((name) => card.rows.find((row) => row.name === name) ?? '') ?? card.rows;
  const { rows, firsts } = bySide(chosen, sides);
  const drawWhenVisible = state.inView.begin(rows.length);
  keep(
    /** @type {HTMLElement} */ (table.tBodies[0]),
    rows,
    (row, place) => (row ? row.node : `blank ${place}`),
    (row) => (row ? h('tr', { part: 'row' }) : h('tr', {}, h('td'))),
    (tr, row) => {
      if (!row) setAttribute(/** @type {Element} */ (tr.firstChild), 'colspan', slots.length + 1);
      else if (state.drawn.has(tr)) drawWhenVisible(tr, () => drawRow(tr, row, state, firsts.includes(row)));
      else drawRow(tr, row, state, firsts.includes(row));
    },
  );
}

/**
 * Puts the rows of each side together. A blank row stands for a node that has not started.
 * @param {(Row | '')[]} rows
 * @param {string[][]} sides
 * @returns {{rows: (Row | '')[], firsts: (Row | '')[]}} `firsts` are those below a dividing line
 */
export function bySide(rows, sides) {
  if (sides.length === 0) return { rows, firsts: [] };
  const groups = sides
    .map((side) => rows.filter((row) => row && side.includes(row.name)))
    .filter(({ length }) => length);
  return {
    rows: [...groups.flat(), ...rows.filter((row) => !row)],
    firsts: groups.slice(1).flatMap((group) => group.slice(0, 1)),
  };
}

/** @param {Table} state @param {number} nameWidth */
function drawColumns({ table, slots, data: { card, isLarge, heading } }, nameWidth) {
  const widths = [nameWidth, ...slots.map(({ width }) => width)];
  // The last column takes the remaining width, though its cells do not grow with it.
  const columns = widths.map((width, place) => {
    const column = h('col');
    if (place < slots.length) column.style.width = `${width}em`;
    return column;
  });
  table.querySelector('colgroup')?.replaceChildren(...columns);
  table.style.setProperty('--last', `${(widths.at(-1) ?? 0) - 0.3}em`);
  table.style.minWidth = `${widths.reduce((sum, width) => sum + width)}em`;
  table.className = isLarge ? 'state is-large' : 'state';
  const heads = slots.map(({ index, kind, title }) => {
    const { help = '', isDurable = false } = card.columns[index] ?? {};
    const key = kind === 'sequence' ? ` Solid: ${card.committedLabel}. Outlined: ${card.pendingLabel}.` : '';
    const tip = `${help}${isDurable ? ' Kept on disk.' : ''}${key}`.trim();
    const look = { scope: 'col', class: `kind-${kind}`, title: tip || null };
    return h('th', look, h('span', { class: kind === 'sequence' && isLarge && 'visually-hidden', text: title }));
  });
  const corner = h('span', { class: !isLarge && !heading && 'visually-hidden', text: heading ?? 'Node' });
  table.tHead?.rows[0]?.replaceChildren(h('th', { scope: 'col' }, corner), ...heads);
}

/** Chooses the indices that each sequence shows, and names them in its heading. @param {Table} state */
function drawLogHeadings({ table, slots, logs, survey: { scale }, data: { card, isLarge } }) {
  logs.clear();
  for (const [place, { index, kind, title, width }] of slots.entries()) {
    if (kind !== 'sequence') continue;
    const plan = planLog(card, index, width, { scale, isLarge });
    const key = JSON.stringify(plan);
    logs.set(index, { ...plan, key });
    const head = /** @type {HTMLElement} */ (table.tHead?.rows[0]?.cells[place + 1]);
    once(head, key, () => head.replaceChildren(head.firstChild ?? '', logHeading(plan, title, card.indexPrefix)));
  }
}

/** @param {HTMLElement} tr @param {Row} row @param {Table} state @param {boolean} startsSide - of a partition */
function drawRow(tr, row, state, startsSide) {
  const { slots, drawn, data } = state;
  if (!drawn.has(tr)) {
    drawn.set(tr, '');
    if (!tr.firstChild) tr.append(h('th', { scope: 'row' }));
    keep(
      tr,
      slots,
      ({ index, title }) => `${index} ${title}`,
      () => h('td', { part: 'cell' }),
    );
  }
  setAttribute(tr, 'class', startsSide ? `${row.status} starts-side` : row.status);
  const term = row.cells[data.card.columns.findIndex(({ kind }) => kind === 'term')];
  const hue = termClass(term ? Number(term.text) : 1);
  drawName(/** @type {HTMLElement} */ (tr.firstChild), row, state);
  for (const [place, slot] of slots.entries()) {
    const td = /** @type {HTMLElement} */ (tr.children[place + 1]);
    if (slot.kind === 'timer') data.drawTimer?.(td, row, hue);
    else drawCell(td, row, slot, hue, state);
  }
}

/** Shows that a node is down, unless the role column already does, and a violation that has no cell. */
function drawName(/** @type {HTMLElement} */ th, /** @type {Row} */ row, /** @type {Table} */ { data, slots, send }) {
  const isInteractive = Boolean(data.isInteractive);
  const isFailing = data.card.failingNode === row.node;
  once(th, `${isInteractive} ${isFailing} ${row.name}`, () => {
    const look = { class: 'node-name', 'data-node': row.node, text: row.name };
    const menu = { 'aria-haspopup': 'dialog', title: `Actions for ${row.name}` };
    const name = isInteractive
      ? button(send, { do: 'node-menu', node: row.node }, { ...look, ...menu })
      : h('span', look);
    const remark = isFailing ? h('span', { class: 'visually-hidden', text: ' (violation)' }) : '';
    th.replaceChildren(name, remark, h('small', { class: 'node-status' }));
  });
  const isInRole = row.status !== 'paused' && slots.some(({ kind }) => kind === 'role');
  setText(/** @type {Element} */ (th.lastChild), row.status === 'running' || isInRole ? '' : row.status);
  setAttribute(th, 'class', isFailing ? 'failed' : !isInRole && !['', 'absent'].includes(row.statusWas) && 'changed');
}

/** @param {HTMLElement} td @param {Row} row @param {Slot} slot @param {string} hue @param {Table} state */
function drawCell(td, row, slot, hue, state) {
  const { index, kind, width } = slot;
  const { card, isLarge = false, isWhole = false } = state.data;
  const cell = row.cells[index];
  if (!cell) return;
  const key = `${row.node}:${index}`;
  const { isDifferent } = cell;
  const isUnfolded = state.unfolded.has(key);
  const plan = state.logs.get(index);
  const context = [row.status, row.statusWas, kind === 'tally' && hue, isDifferent, isUnfolded, plan?.key];
  const signature = JSON.stringify([cell, context]);
  if (state.drawn.get(td) === signature) return;
  state.drawn.set(td, signature);

  const isDown = row.status === 'crashed' || row.status === 'left';
  const log = cell.drawing && plan && logCell(cell, plan, card);
  const isLost = isDown && kind !== 'role' && cell.text === '' && !log;
  const isBlank = isLost || (row.statusWas === 'absent' && cell.values.length === 0);
  const isChanged = log ? cell.changes.length > 0 : cell.isChanged && !isBlank;
  const marks = [isChanged && 'changed', cell.isFailed && 'failed', isDifferent && 'differs', isLost && 'lost'];
  setAttribute(td, 'class', [`kind-${kind}`, ...marks].filter(Boolean).join(' '));
  setAttribute(td, 'part', `cell${isChanged ? ' cell-changed' : ''}${cell.isFailed ? ' cell-failed' : ''}`);

  const hadFocus = td.matches(':focus-within');
  const box = log ? log.element : h('div', { class: 'cell' });
  if (cell.isFailed && !log?.isLocated) box.classList.add('violated');
  else if (isChanged && !log) box.classList.add('changed');
  if ((state.survey.widths.get(index)?.word ?? 0) > TEXT_MAX) box.classList.add('is-long');
  const onUnfold = () => {
    if (!state.unfolded.delete(key)) state.unfolded.add(key);
    drawCell(td, row, slot, hue, state);
  };
  const fold = { isUnfolded: isUnfolded || isWhole, onUnfold: isLarge ? onUnfold : null };
  const given = { row, isLarge, labels: state.labels, hue, fold, width, scale: state.survey.scale };
  if (!log && !isLost) box.append(...cellContent(kind, cell, given));
  const remarks = [cell.isFailed && 'violation', isDifferent && 'differs', isLost && 'lost'].filter(Boolean);
  // Keeping the outer box lets the browser lay out its content alone.
  const outer = td.firstElementChild ?? td.appendChild(h('div'));
  setAttribute(outer, 'class', box.className);
  outer.replaceChildren(...box.childNodes);
  outer.nextSibling?.remove();
  if (remarks.length > 0) td.append(h('span', { class: 'visually-hidden', text: ` (${remarks.join(', ')})` }));
  if (hadFocus) /** @type {HTMLElement | null} */ (td.querySelector('.fold'))?.focus();
}
