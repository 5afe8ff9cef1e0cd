/**
 * The state table: one row per node, with cells drawn by the kind that the protocol declares for their column. Rows
 * and cells are kept between frames and redrawn only when their value changes, so dragging stays fast and focus stays.
 */

import { button, h, icon, keep, once, setAttribute, setText, show } from '../dom.js';
import { cellContent } from '../parts/cells.js';
import { chipLabels, termClass } from '../parts/chip.js';
import {
  SEQUENCE_PADDING,
  TEXT_MAX,
  TIMER,
  createSurvey,
  indicesIn,
  observe,
  planColumns,
  textWidth,
} from '../parts/column-plan.js';
import { failingNode } from '../parts/failing.js';
import { createInView } from '../parts/in-view.js';
import { rowGroups } from '../parts/row-groups.js';
import { sequenceCell, sequenceHeading, sequenceOf, windowOf } from '../parts/sequence.js';

/** @typedef {import('../shapes.js').Frame} Frame */
/** @typedef {import('../shapes.js').Setup} Setup */
/** @typedef {import('../shapes.js').Row} Row */
/** @typedef {import('../dom.js').Send} Send */
/** @typedef {import('../parts/column-plan.js').Slot} Slot */
/** @typedef {import('../parts/sequence.js').Window} Window */

/**
 * @typedef {object} TableData
 * @property {Setup} setup
 * @property {Frame} frame
 * @property {string} [caption] - the table's accessible name: "step 37 of 112 · 4.12 s"
 * @property {string} [heading] - of the names, if the rows are those of one part
 * @property {Set<string>} [differs] - cells that differ from another run, as "node:column", by numbers or by name and id
 * @property {() => Frame[]} [samples] - frames of the whole run, to find the widths of columns before they are needed;
 *   compact tables with the same samples have the same columns
 * @property {import('../parts/card-table.js').CardLook} [card] - what a card draws in its own way. It is passed in, so
 *   that a page without cards does not load it
 * @property {readonly string[]} [nodes] - a card has only these rows; one that has not started is blank
 * @property {boolean} [isInteractive] - a node's name opens its menu
 * @property {boolean} [hasColumnMenu]
 * @property {HTMLElement} [footHost] - where the legend goes, if not below the table in its host
 * @property {boolean} [isPlaying]
 * @property {boolean} [isSkimmed] - frames pass too fast to read, so timers are not updated and no row is removed
 * @property {number} [aheadMs] - how far the clock is past the frame
 * @typedef {TableData & import('../parts/column-plan.js').Preferences} StateData
 */

/**
 * How a column of sequences is drawn in one frame.
 * @typedef {object} SequenceLook
 * @property {string} key - identifies what the rows have in common
 * @property {() => Node} heading - follows the column's title
 * @property {(row: Row) => ReturnType<typeof sequenceCell>} cell
 */

/**
 * The render state of a host, kept between frames.
 * @typedef {object} Table
 * @property {HTMLTableElement} table
 * @property {HTMLElement} foot
 * @property {StateData} data
 * @property {Send} send
 * @property {import('../parts/column-plan.js').Survey} survey
 * @property {import('../parts/in-view.js').InView} inView
 * @property {number} hostWidth - the width of the host in em; 0 until it is known
 * @property {Slot[]} slots
 * @property {string} layout - identifies the slots
 * @property {Map<string, string>} labels
 * @property {Map<number, SequenceLook>} sequences - by column
 * @property {Window | undefined} window - of the first sequence, which the user can page through
 * @property {{frame: string, start: number} | null} paged - the user's position in the sequence, valid for one frame
 * @property {WeakMap<Element, string>} drawn - identifies what an element shows
 * @property {Set<string>} unfolded
 * @property {Row[]} rows - those that have an element
 */

/** @type {WeakMap<Element, Table>} */
const tables = new WeakMap();

/** The widths in em that are assumed for a host that is not displayed. */
const DEFAULT_WIDTH = { compact: 24.8, usual: 48 };
/** A scrollbar that disappears frees less than this, in em, and must not change the columns. */
const SCROLLBAR = 1.4;
/** A card's table is set smaller, down to this share, if it then need not scroll. */
const SHRUNK_MIN = 0.8;
const SAMPLE = 'candidate PreCommit x=10';

/** The font scale of the most recently measured table. */
let lastScale = 1;

/**
 * @param {HTMLElement} host
 * @param {StateData} data
 * @param {Send} send
 */
export function renderState(host, data, send) {
  const known = tables.get(host);
  const state = known?.data.setup === data.setup && known.table.parentNode === host ? known : build(host, data, send);
  Object.assign(state, { data, send });
  draw(host, state);
}

/** The indices of the columns that a host's table shows. @param {HTMLElement} host */
export function drawnColumns(host) {
  const slots = [host, ...host.children].flatMap((one) => tables.get(one)?.slots ?? []);
  return slots.flatMap(({ index }) => (index === TIMER ? [] : [index]));
}

/** @param {HTMLElement} host @param {StateData} data @param {Send} send */
function build(host, data, send) {
  const table = h(
    'table',
    { class: 'state', part: 'table' },
    h('caption', { part: 'caption' }, h('span', { class: 'visually-hidden' })),
    h('colgroup'),
    h('thead', {}, h('tr', { part: 'row' })),
    h('tbody'),
  );
  // The ruler is as wide as the host and 1 em high. Its text shows how wide the font is, which may load late.
  const sample = h('span', { 'data-text': SAMPLE });
  const ruler = h('div', { class: 'state-ruler' }, sample);
  const foot = h(
    'div',
    { class: 'state-foot' },
    h('span', { class: 'entry-pager' }),
    h('span', { class: 'entry-key' }),
  );
  host.replaceChildren(ruler, table);
  if (data.footHost) data.footHost.replaceChildren(foot);
  else host.append(foot);
  /** @type {Table} */
  const state = {
    table,
    foot,
    data,
    send,
    survey: createSurvey(data.setup),
    inView: createInView(),
    hostWidth: 0,
    slots: [],
    layout: '',
    labels: new Map(),
    sequences: new Map(),
    window: undefined,
    paged: null,
    drawn: new WeakMap(),
    unfolded: new Set(),
    rows: [],
  };
  const everyColumn = [...data.setup.columns.keys()];
  if (!data.isCompact)
    for (const { rows } of data.samples?.() ?? []) observe(state.survey, data.setup, rows, everyColumn);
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
  // A table with ranks chooses its columns only once, so it cannot wait for its width.
  if (data.isCompact && !data.ranks) state.survey.scale = lastScale;
  else measure();
  const sizes = new ResizeObserver(() => {
    if (measure()) requestAnimationFrame(() => draw(host, state));
    lastScale = state.survey.scale;
  });
  sizes.observe(ruler);
  sizes.observe(sample);
  tables.set(host, state);
  return state;
}

/** @param {HTMLElement} host @param {Table} state */
function draw(host, state) {
  const { table, data, survey } = state;
  const { setup, frame, card, isCompact = false } = data;
  const hostWidth = state.hostWidth || (isCompact ? DEFAULT_WIDTH.compact : DEFAULT_WIDTH.usual);
  const everyColumn = [...setup.columns.keys()];
  const shown = new Set([...data.columns, ...state.slots.map(({ index }) => index)]);
  const measured = isCompact || !state.layout ? everyColumn : [...shown];
  const sampled = isCompact ? (data.samples?.() ?? []).flatMap(({ rows }) => rows) : [];
  observe(survey, setup, [...sampled, ...frame.rows], measured);
  const failed = frame.rows.filter(({ cells }) => cells.some(({ isFailed }) => isFailed));
  const planned = sampled.length > 0 ? [...sampled, ...failed] : frame.rows;
  const isSettled = data.ranks && state.layout && !data.isPlaying;
  const kept = isSettled ? { ...data, ranks: new Map(state.slots.map(({ index }) => [index, 0])) } : data;
  let plan = (card?.plan ?? planColumns)(setup, survey, kept, planned, hostWidth);
  // A column that a failure or an explanation brings in has not been measured in this frame.
  if (plan.slots.some(({ index }) => index !== TIMER && !measured.includes(index))) {
    observe(survey, setup, frame.rows, everyColumn);
    plan = planColumns(setup, survey, data, planned, hostWidth);
  }
  const { nameWidth, slots } = plan;
  const layout = JSON.stringify([nameWidth, slots, survey.names, isCompact, data.isNarrow]);
  if (layout !== state.layout) {
    Object.assign(state, { layout, slots, labels: chipLabels(survey.names), drawn: new WeakMap() });
    drawColumns(state, nameWidth);
  }
  if (data.ranks) {
    const share = (hostWidth - 0.1) / slots.reduce((sum, { width }) => sum + width, nameWidth);
    table.style.fontSize =
      share < 0.999 && share >= SHRUNK_MIN ? `calc(var(--cell) * ${Math.floor(share * 20) / 20})` : '';
  } else table.style.fontSize = '';
  if (data.corner && !data.heading) setText(/** @type {Element} */ (table.querySelector('th > span')), data.corner);
  setText(/** @type {Element} */ (table.caption?.firstChild), (data.caption ?? '') + (card?.remark ?? ''));
  drawSequences(state);

  // While frames are skimmed, a node that has not started yet keeps its row, so that the table keeps its height.
  const nodes = new Set(frame.rows.map(({ node }) => node));
  const absent = data.isSkimmed ? state.rows.filter(({ node }) => !nodes.has(node)) : [];
  state.rows = [...frame.rows, ...absent];
  const drawWhenVisible = state.inView.begin(state.rows.length);
  const { rows: chosen = frame.rows, firsts = [] } = card?.arrange(frame.rows, data.nodes) ?? {};
  const groups = isCompact ? [{ title: '', rows: chosen }] : rowGroups(frame);
  /** @type {(Row | string)[]} */
  const lines = groups.flatMap(({ title, rows }) => (title ? [title, ...rows] : rows));
  lines.push(...absent);
  keep(
    /** @type {HTMLElement} */ (table.tBodies[0]),
    lines,
    (line, place) => (typeof line === 'string' ? `side ${place}` : line.node),
    (line) =>
      typeof line === 'string' ? h('tr', { class: line && 'side-heading' }, h('td')) : h('tr', { part: 'row' }),
    (tr, line) => {
      if (typeof line === 'string') {
        setAttribute(/** @type {Element} */ (tr.firstChild), 'colspan', slots.length + 1);
        setText(/** @type {Element} */ (tr.firstChild), line);
      } else if (!nodes.has(line.node)) drawWhenVisible(tr, () => setAttribute(tr, 'class', 'absent'));
      else if (state.drawn.has(tr)) drawWhenVisible(tr, () => drawRow(tr, line, state, firsts.includes(line)));
      else drawRow(tr, line, state, firsts.includes(line));
    },
  );
  drawFoot(host, state);
  if ((!isCompact || failed.length > 0) && !data.isPlaying && !data.isSkimmed) revealChange(host, state);
}

/** @param {Table} state @param {number} nameWidth */
function drawColumns({ table, slots, data: { setup, card, isCompact, isNarrow, heading } }, nameWidth) {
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
  const tight = `${isCompact ? ' is-compact' : ''}${isCompact || isNarrow ? ' is-tight' : ''}`;
  table.className = `state${card ? ' is-card' : tight}`;
  const { committedLabel, pendingLabel } = setup.appearance;
  const heads = slots.map(({ index, kind, title }) => {
    const { help = '', isDurable = false } = setup.columns[index] ?? {};
    const key = kind === 'sequence' ? ` Solid: ${committedLabel}. Outlined: ${pendingLabel}.` : '';
    const tip = `${help}${isDurable ? ' Kept on disk.' : ''}${key}`.trim();
    const look = { scope: 'col', class: `kind-${kind}`, title: tip || null };
    return h('th', look, h('span', { class: kind === 'sequence' && !card && 'visually-hidden', text: title }));
  });
  const corner = h(
    'th',
    { scope: 'col' },
    h('span', { class: isCompact && !heading && 'visually-hidden', text: heading ?? 'Node' }),
  );
  table.tHead?.rows[0]?.replaceChildren(corner, ...heads);
}

/** Chooses the indices that each sequence shows, and draws them in its heading. @param {Table} state */
function drawSequences(state) {
  const { frame, setup, card } = state.data;
  if (state.paged?.frame !== `${frame.branch}.${frame.frame}`) state.paged = null;
  Object.assign(state, { sequences: new Map(), window: undefined });
  const isViolated = frame.mark === 'failure' || frame.properties.some(({ status }) => status === 'broken');
  for (const [place, slot] of state.slots.entries()) {
    if (slot.kind !== 'sequence') continue;
    const look =
      card?.sequence(frame.rows, slot, setup.appearance, { scale: state.survey.scale, isViolated }) ??
      windowLook(state, slot, isViolated);
    state.sequences.set(slot.index, look);
    const head = /** @type {HTMLElement} */ (state.table.tHead?.rows[0]?.cells[place + 1]);
    once(head, look.key, () => head.replaceChildren(head.firstChild ?? '', look.heading()));
  }
}

/** @param {Table} state @param {Slot} slot @param {boolean} isViolated @returns {SequenceLook} */
function windowLook(state, slot, isViolated) {
  const { frame, setup } = state.data;
  const capacity = indicesIn(state.survey, slot);
  const slotWidth = `${((slot.width - SEQUENCE_PADDING) / capacity).toFixed(2)}em`;
  if (state.table.style.getPropertyValue('--slot') !== slotWidth) state.table.style.setProperty('--slot', slotWidth);
  const window = windowOf(frame.rows, slot.index, capacity, state.paged?.start, isViolated);
  state.window ??= window;
  return {
    key: JSON.stringify([window.indices, window.wide, window.conflict]),
    heading: () => sequenceHeading(window, slot.title, setup.appearance.indexPrefix),
    cell: (row) => sequenceCell(row, slot.index, window, setup.appearance),
  };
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
  const term = row.cells[data.setup.columns.findIndex(({ kind }) => kind === 'term')];
  const hue = termClass(term ? Number(term.text) : 1);
  drawName(/** @type {HTMLElement} */ (tr.firstChild), row, state);
  for (const [place, slot] of slots.entries()) {
    const td = /** @type {HTMLElement} */ (tr.children[place + 1]);
    if (slot.index === TIMER) drawTimer(td, row, hue, state);
    else drawCell(td, row, slot, hue, state);
  }
}

/** Shows that a node is down, unless the role column already does, and a violation that has no cell. */
function drawName(/** @type {HTMLElement} */ th, /** @type {Row} */ row, /** @type {Table} */ { data, slots, send }) {
  const isInteractive = Boolean(data.isInteractive);
  const isFailing = failingNode(data.frame) === row.node;
  once(th, `${isInteractive} ${isFailing} ${row.name}`, () => {
    const look = {
      class: 'node-name',
      'data-node': row.node,
      'aria-haspopup': 'dialog',
      title: `Actions for ${row.name}`,
    };
    const name = isInteractive
      ? button(send, { do: 'node-menu', node: row.node }, look, row.name)
      : h('span', { class: 'node-name', 'data-node': row.node, text: row.name });
    const remark = isFailing ? h('span', { class: 'visually-hidden', text: ' (violation)' }) : '';
    th.replaceChildren(name, remark, h('small', { class: 'node-status' }));
  });
  const isInRole = row.status !== 'paused' && slots.some(({ kind }) => kind === 'role');
  setText(/** @type {Element} */ (th.lastChild), row.status === 'running' || isInRole ? '' : row.status);
  setAttribute(th, 'class', isFailing ? 'failed' : !isInRole && !['', 'absent'].includes(row.statusWas) && 'changed');
}

/** @param {HTMLElement} td @param {Row} row @param {Slot} slot @param {string} hue @param {Table} state */
function drawCell(td, row, slot, hue, state) {
  const { index, kind, width, isRoomy } = slot;
  const { setup, differs, card, isCompact } = state.data;
  const cell = row.cells[index];
  if (!cell) return;
  const key = `${row.node}:${index}`;
  const id = setup.columns[index]?.id;
  const isDifferent = [key, `${row.node}:${id}`, `${row.name}:${id}`].some((one) => differs?.has(one));
  const isUnfolded = state.unfolded.has(key);
  const look = state.sequences.get(index);
  const context = [
    row.status,
    row.statusWas,
    cell.drawing?.kind === 'tally' && hue,
    isDifferent,
    isUnfolded,
    look?.key,
  ];
  const signature = JSON.stringify([cell, context]);
  if (state.drawn.get(td) === signature) return;
  state.drawn.set(td, signature);

  const isDown = row.status === 'crashed' || row.status === 'left';
  const sequence = sequenceOf(cell.drawing) && look?.cell(row);
  const isLost = isDown && kind !== 'role' && cell.text === '' && !cell.drawing?.kind.startsWith('seq');
  const isBlank = isLost || (row.statusWas === 'absent' && cell.values.length === 0);
  const isChanged = sequence ? sequence.element.querySelector('.changed') !== null : cell.isChanged && !isBlank;
  const marks = [isChanged && 'changed', cell.isFailed && 'failed', isDifferent && 'differs', isLost && 'lost'];
  setAttribute(td, 'class', [`kind-${kind}`, ...marks].filter(Boolean).join(' '));
  setAttribute(td, 'part', `cell${isChanged ? ' cell-changed' : ''}${cell.isFailed ? ' cell-failed' : ''}`);

  const hadFocus = td.matches(':focus-within');
  const box = sequence?.element ?? h('div', { class: 'cell' });
  if (cell.isFailed && !sequence?.isLocated) box.classList.add('violated');
  else if (isChanged && !sequence) box.classList.add('changed');
  if ((state.survey.widths.get(index)?.word ?? 0) > TEXT_MAX) box.classList.add('is-long');
  const onUnfold = () => {
    if (!state.unfolded.delete(key)) state.unfolded.add(key);
    drawCell(td, row, slot, hue, state);
  };
  const fold = { isUnfolded: isUnfolded || Boolean(state.data.isWhole), onUnfold: isCompact ? null : onUnfold };
  const given = {
    row,
    isRoomy,
    isCard: Boolean(card),
    labels: state.labels,
    hue,
    fold,
    width,
    scale: state.survey.scale,
  };
  if (!sequence && !isLost) box.append(...(card?.content ?? cellContent)(kind, cell, given));
  const remarks = [cell.isFailed && 'violation', isDifferent && 'differs', isLost && 'lost'].filter(Boolean);
  // Keeping the outer box lets the browser lay out its content alone.
  const outer = td.firstElementChild ?? td.appendChild(h('div'));
  setAttribute(outer, 'class', box.className);
  outer.replaceChildren(...box.childNodes);
  outer.nextSibling?.remove();
  if (remarks.length > 0) td.append(h('span', { class: 'visually-hidden', text: ` (${remarks.join(', ')})` }));
  if (hadFocus) /** @type {HTMLElement | null} */ (td.querySelector('.fold'))?.focus();
}

/** @param {HTMLElement} td @param {Row} row @param {string} hue @param {Table} state */
function drawTimer(td, row, hue, { data: { isSkimmed, aheadMs = 0 } }) {
  if (isSkimmed && td.firstChild) return;
  if (!td.firstChild) td.append(h('div', {}, h('i', { class: 'meter' }), h('span', { class: 'timer-left' })));
  const box = /** @type {HTMLElement} */ (td.firstChild);
  const [meter, left] = /** @type {[HTMLElement, HTMLElement]} */ ([...box.children]);
  const timer = row.timers.find(({ isTimeout }) => isTimeout);
  const isDown = row.status === 'crashed' || row.status === 'left';
  setAttribute(td, 'class', isDown ? 'kind-timer lost' : 'kind-timer');
  setAttribute(box, 'class', `cell timeout ${hue}`);
  setAttribute(box, 'title', timer?.title);
  show(meter, timer !== undefined);
  if (!timer) return setText(left, isDown ? '' : '–');
  const leftMs = timer.isHeld ? timer.leftMs : Math.max(0, timer.leftMs - aheadMs);
  meter.style.setProperty('--share', Math.min(1, leftMs / (timer.totalMs || 1)).toFixed(2));
  setText(
    left,
    timer.isHeld ? 'held' : `${(leftMs / 1000).toFixed(timer.totalMs < 1000 ? 2 : Number(leftMs < 99_950))} s`,
  );
}

/** What filled, hollow and struck entries mean. @param {Setup} setup @param {boolean} hasStruck */
function entryKey({ appearance: { committedLabel, pendingLabel } }, hasStruck) {
  const item = (/** @type {string} */ kind, /** @type {string} */ label) =>
    h('span', {}, h('i', { class: `entry t0 ${kind}` }), label);
  return [
    ...(hasStruck ? [item('struck', 'overwritten')] : []),
    item('committed', committedLabel),
    item('', pendingLabel),
  ];
}

/** The legend of the sequence, buttons that move its window, and the button of the column menu. */
function drawFoot(/** @type {HTMLElement} */ host, /** @type {Table} */ state) {
  const { foot, data, table, window, send } = state;
  const [pager, key] = /** @type {[HTMLElement, HTMLElement]} */ ([...foot.children]);
  show(foot, !data.isCompact && (window !== undefined || Boolean(data.hasColumnMenu)));
  if (foot.hidden) return;
  const { indexPrefix } = data.setup.appearance;
  const hasStruck = table.querySelector('.entry.struck') !== null;
  once(key, `${window !== undefined} ${hasStruck}`, () =>
    key.replaceChildren(...(window ? entryKey(data.setup, hasStruck) : [])),
  );
  if (data.hasColumnMenu && foot.childElementCount === 2) {
    const look = { class: 'link', 'aria-haspopup': 'dialog', text: 'Columns' };
    foot.append(h('span', { class: 'more-columns' }, button(send, { do: 'column-menu' }, look)));
  } else if (!data.hasColumnMenu) foot.children[2]?.remove();

  const [from = 0, to = 0] = [window?.indices[0], window?.indices.at(-1)];
  show(pager, window !== undefined && (from > window.first || to < window.last));
  if (!window || pager.hidden) return;
  if (!pager.firstChild) pager.append(pageButton(host, state, -1), h('span'), pageButton(host, state, 1));
  const [earlier, range, later] = /** @type {[Element, Element, Element]} */ ([...pager.children]);
  setText(range, `${indexPrefix}${from}${to > from ? `–${to}` : ''} of ${window.last}`);
  setAttribute(earlier, 'aria-disabled', from <= window.first);
  setAttribute(later, 'aria-disabled', to >= window.last);
}

/** @param {HTMLElement} host @param {Table} state @param {-1 | 1} direction */
function pageButton(host, state, direction) {
  const label = direction < 0 ? 'Earlier entries' : 'Later entries';
  const element = h(
    'button',
    { type: 'button', 'aria-label': label, title: label },
    icon(direction < 0 ? 'back' : 'forward'),
  );
  element.addEventListener('click', () => {
    const indices = state.window?.indices ?? [];
    const { branch, frame } = state.data.frame;
    state.paged = { frame: `${branch}.${frame}`, start: (indices[0] ?? 0) + direction * indices.length };
    draw(host, state);
  });
  return element;
}

/** Scrolls the first violated or changed cell into view, once per frame, so that the user can scroll away. */
function revealChange(/** @type {HTMLElement} */ host, /** @type {Table} */ { table, data: { frame } }) {
  // A cluster that is starting is shown from its first node.
  if (frame.rows.some(({ statusWas }) => statusWas === 'absent')) return;
  once(table, `${frame.branch}.${frame.frame}`, () =>
    requestAnimationFrame(() => {
      const cell = table.querySelector('td.failed') ?? table.querySelector('td.changed');
      if (!cell || (host.scrollHeight <= host.clientHeight && host.scrollWidth <= host.clientWidth)) return;
      const [at, view] = [cell.getBoundingClientRect(), host.getBoundingClientRect()];
      const { width = 0, height = 0 } = table.querySelector('th')?.getBoundingClientRect() ?? {};
      const by = (/** @type {number} */ before, /** @type {number} */ after) =>
        before < 0 ? before : Math.min(before, Math.max(0, after));
      const [above, below] = [at.top - view.top - height, at.bottom - view.top - host.clientHeight];
      host.scrollBy(
        by(at.left - view.left - width, at.right - view.left - host.clientWidth),
        // Other violated cells follow the first, so that one goes to the top.
        below > 0 && cell.matches('.failed') ? above : by(above, below),
      );
    }),
  );
}
