/**
 * Over time: a strip of successive tables with Back and Forward.
 *
 * Only the cards in view exist, so the number of tables does not matter. This view builds their frames; `fill` draws
 * the picture, the table and the caption into them. All cards have the same rows, at the same heights. No caption is
 * cut: `saveHeight` says what gives way where the strip is too short.
 */

import { button, h, icon, keep, once, setAttribute, setText, show } from './dom.js';
import { chooseRows, neededNodes } from './parts/relevance.js';
import { cueScrolling, updateCue } from './parts/scroll-cue.js';

/** @typedef {import('./dom.js').Send} Send */
/** @typedef {{picture: HTMLElement, table: HTMLElement, caption: HTMLElement}} CardHosts */
/** @typedef {{when: string, status: string, kind: 'fine' | 'turn' | 'bad' | 'failing' | ''}} CardHead */
/**
 * `drawTable` draws the rows of the given nodes, and prefers the columns of the given ids.
 * @typedef {CardHead & {frame: import('../engine/messages.js').Frame, hasTree: boolean,
 *   drawTable: (nodes: readonly string[], columns: readonly string[]) => void}} Card
 */

/**
 * @typedef {object} OverTimeData
 * @property {readonly number[]} tables - the frame of each table
 * @property {number} told - so many of the first tables tell a failure, and are kept in view together
 * @property {boolean} canTell - the user can choose between those and all tables
 * @property {number} current - the index of the last table that is not after the shown frame; -1 before the first
 * @property {string} edition - changes whenever a table of the same frame would look different
 * @property {boolean} canGoOn - the run can continue beyond its last table
 * @property {boolean} hasPictures
 * @property {number} nodes - how many the run has
 * @property {import('./parts/relevance.js').Named | undefined} [named] - shown in preference to other rows and columns
 * @property {(index: number, hosts: CardHosts) => Card} fill
 */

/**
 * @typedef {ReturnType<typeof build> & {data: OverTimeData, send: Send, pitch: number, inset: number, width: number,
 *   revealed: string, rows: string[], fitted: string, rowsMax: number, hasAllRows: boolean, isWidening: boolean,
 *   redraws: number}} Strip
 */

/** How many rows a table has at most where there is room, and where there is none. */
const ROWS_MAX = 9;
const ROWS_MIN = 5;
/** A tree shows every node, so its table can do with fewer. */
const TREE_ROWS_MIN = 3;
/** With at most this many nodes, the cards keep their pictures, unless they tell a failure. */
const PICTURED_NODES = 5;
/** How often the cards are redrawn for a new width within one frame. */
const REDRAWS_MAX = 8;

/** @type {WeakMap<Element, Card & {index: number}>} */
const cards = new WeakMap();

/** @type {WeakMap<HTMLElement, Strip>} */
const strips = new WeakMap();

/**
 * The indices of the cards to build: those in view, and one more on each side.
 * @param {{left: number, width: number, pitch: number}} view - in pixels; `pitch` is from one card to the next
 * @param {number} total
 */
export function cardsInView({ left, width, pitch }, total) {
  const first = Math.max(0, Math.floor(left / pitch) - 1);
  const end = Math.min(total, Math.ceil((left + width) / pitch) + 1);
  return Array.from({ length: Math.max(0, end - first) }, (_, offset) => first + offset);
}

/**
 * @param {HTMLElement} host
 * @param {OverTimeData} data
 * @param {Send} send
 */
export function renderOverTime(host, data, send) {
  let strip = strips.get(host);
  if (!strip) {
    const fitting = { rows: [], fitted: '', rowsMax: ROWS_MAX, hasAllRows: false, isWidening: false, redraws: 0 };
    const made = { ...build(host, send), ...fitting, data, send, pitch: 0, inset: 0, width: 0, revealed: '' };
    made.scroller.addEventListener('scroll', () => drawCards(made), { passive: true });
    const sizes = new ResizeObserver(() =>
      requestAnimationFrame(() => {
        measure(made);
        draw(made);
        fit(made);
      }),
    );
    for (const part of [host, made.scroller, made.ruler]) sizes.observe(part);
    // Tables also redraw by themselves, once they know their width.
    new MutationObserver(() => fit(made)).observe(made.track, { childList: true, subtree: true });
    strips.set(host, made);
    strip = made;
  }
  Object.assign(strip, { data, send });
  if (strip.width === 0) measure(strip);
  draw(strip);
}

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const parts = {
    all: button(send, { do: 'all-tables' }, { class: 'link all-tables' }),
    back: button(send, { do: 'table', by: -1 }, { class: 'button table-back' }, icon('arrow'), 'Back'),
    range: h('span', { class: 'table-range' }),
    forward: button(send, { do: 'table', by: 1 }, { class: 'button primary table-forward' }, 'Forward', icon('arrow')),
    ruler: h('i', { class: 'strip-ruler' }),
    track: h('ol', { class: 'strip-track' }),
    empty: h('p', { class: 'help strip-empty', text: 'Nothing has happened yet. Press Forward.' }),
  };
  const { all, back, range, forward, ruler, track, empty } = parts;
  const scroller = cueScrolling(h('div', { class: 'strip-view' }, ruler, track));
  host.replaceChildren(
    h('div', { class: 'strip-nav' }, back, h('div', { class: 'table-choice' }, range, all), forward),
    scroller,
    empty,
  );
  return { ...parts, host, scroller };
}

/** Measures the card geometry. @param {Strip} strip */
function measure(strip) {
  const { width: pitch } = strip.ruler.getBoundingClientRect();
  const { clientWidth: width } = strip.scroller;
  if (pitch === strip.pitch && width === strip.width) return;
  Object.assign(strip, { pitch, width, inset: strip.ruler.offsetLeft, revealed: '' });
}

/** @param {Strip} strip */
function draw(strip) {
  const { tables, current, canGoOn, hasPictures, edition, told, canTell } = strip.data;
  show(strip.all, canTell);
  setText(strip.all, told > 0 ? 'All tables' : 'Main tables');
  strip.host.classList.toggle('is-told', told > 0);
  strip.host.style.setProperty('--across', told === 2 ? '2' : '3');
  strip.track.style.setProperty('--count', String(tables.length));
  strip.track.classList.toggle('has-pictures', hasPictures);
  strip.empty.hidden = tables.length > 0;
  setAttribute(strip.back, 'aria-disabled', current <= 0);
  setAttribute(strip.forward, 'aria-disabled', current === tables.length - 1 && !canGoOn);
  if (strip.width === 0) return;
  // The window's width, because the strip's changes when the page gets a scrollbar.
  const fitted = JSON.stringify([edition, strip.data.named, innerWidth, innerHeight]);
  if (fitted !== strip.fitted) {
    Object.assign(strip, { fitted, rowsMax: ROWS_MAX });
    strip.track.classList.remove('is-short');
    strip.host.classList.remove('is-wide', 'is-terse', 'is-tall');
    strip.host.style.removeProperty('--needed');
    measure(strip);
  }
  const wanted = `${edition}.${current}.${tables[current]}`;
  if (wanted !== strip.revealed) reveal(strip);
  strip.revealed = wanted;
  drawCards(strip);
}

/** How many cards fit side by side. @param {Strip} strip */
function capacityOf({ width, inset, pitch }) {
  return Math.max(1, Math.floor((width - inset) / pitch + 0.05));
}

/** Scrolls until the current table is in view, with its neighbours where there is room. @param {Strip} strip */
function reveal(strip) {
  const { scroller, pitch, data } = strip;
  const capacity = capacityOf(strip);
  if (data.current < data.told) {
    scroller.scrollLeft = Math.max(0, Math.min(data.current, data.told - capacity)) * pitch;
    return;
  }
  const [before, after] = [capacity > 1 ? 1 : 0, capacity > 2 ? 1 : 0];
  const first = Math.max(data.current + after - capacity + 1, Math.round(scroller.scrollLeft / pitch));
  scroller.scrollLeft = Math.max(0, Math.min(first, data.current - before)) * pitch;
}

/** @param {Strip} strip */
function drawCards(strip) {
  const { scroller, track, pitch, width, data } = strip;
  const { tables, current, edition } = data;
  if (width === 0) return;
  const left = scroller.scrollLeft;
  const indices = cardsInView({ left, width, pitch }, tables.length);
  track.style.setProperty('--first', String(indices[0] ?? 0));
  keep(
    track,
    indices,
    (index) => `${edition}.${index}.${tables[index - 1]}.${tables[index]}`,
    () => h('li'),
    (card, index) => {
      // The table and the picture measure their hosts, so the card is filled once it is in the document.
      if (!card.firstChild) fillCard(card, index, strip);
      setAttribute(card, 'aria-current', index === current ? 'step' : null);
    },
  );
  // At the end of the strip, the last card is whole and the first may be cut.
  const start = Math.max(Math.round(left / pitch), capacityOf({ ...strip, width: left + width }) - capacityOf(strip));
  const first = Math.max(0, Math.min(tables.length - capacityOf(strip), start)) + 1;
  const last = Math.min(tables.length, first + capacityOf(strip) - 1);
  drawTables(strip, first - 1, last - 1);
  const range = first === last ? `Table ${first}` : `Tables ${first}–${last}`;
  setText(strip.range, tables.length === 0 ? '' : `${range} of ${tables.length.toLocaleString('en')}`);
}

/** The cards that exist, each with its element. @param {Strip} strip */
function cardsOf({ track }) {
  return [...track.children].flatMap((element) => {
    const card = cards.get(element);
    return card ? [{ ...card, element }] : [];
  });
}

/**
 * Gives all cards the rows that matter most to those in view.
 * @param {Strip} strip
 * @param {number} first - the index of the first card in view
 * @param {number} last
 */
function drawTables(strip, first, last) {
  const { current, named } = strip.data;
  const all = cardsOf(strip);
  const inView = all.filter(({ index }) => index >= first && index <= last);
  inView.sort((one, other) => Math.abs(one.index - current) - Math.abs(other.index - current));
  const total = Math.max(0, ...inView.map(({ frame }) => frame.rows.length));
  const frames = inView.map(({ frame }) => frame);
  const needed = inView.some(({ hasTree }) => hasTree) ? 0 : neededNodes(frames, named?.nodes).length;
  const room = Math.max(strip.rowsMax, Math.min(ROWS_MAX, needed));
  // The button would take the place of a single hidden row.
  const isFoldable = total > room + 1;
  const most = isFoldable && !strip.hasAllRows ? room : Infinity;
  strip.rows = chooseRows(frames, most, { named: named?.nodes, before: strip.rows });
  for (const { element, frame, drawTable } of all) {
    const more = /** @type {HTMLElement} */ (element.querySelector('.more-rows'));
    once(more, `${strip.fitted} ${isFoldable} ${strip.rows}`, () => {
      drawTable(strip.rows, named?.columns ?? []);
      const hidden = frame.rows.filter(({ name }) => !strip.rows.includes(name));
      const failed = hidden.filter(({ cells }) => cells.some(({ isFailed }) => isFailed)).length;
      const words = `${hidden.length} more ${hidden.length === 1 ? 'node' : 'nodes'}`;
      show(more, isFoldable && (strip.hasAllRows || hidden.length > 0));
      setText(more, strip.hasAllRows ? 'Fewer nodes' : failed > 0 ? `${words}, ${failed} failing` : words);
      setAttribute(more, 'aria-expanded', String(strip.hasAllRows));
    });
  }
}

/**
 * Lines up the rows of all cards, widens the cards for their required columns, and saves height if the strip overflows.
 * @param {Strip} strip
 */
function fit(strip) {
  const { host, track, scroller } = strip;
  const tables = [...track.querySelectorAll('table')];
  if (scroller.clientWidth === 0) return;
  // A card has a table for each part.
  const rowsOfCards = [...track.children].map((card) => [...card.querySelectorAll('tr')]);
  for (const rows of rowsOfCards) for (const row of rows) row.style.height = '';
  const heights = rowsOfCards.map((rows) => rows.map((row) => row.getBoundingClientRect().height));
  const excess = Math.max(0, ...tables.map((table) => table.offsetWidth - (table.parentElement?.clientWidth ?? 0)));
  const width = track.firstElementChild?.getBoundingClientRect().width ?? 0;
  for (const rows of rowsOfCards)
    for (const [place, row] of rows.entries())
      row.style.height = `${Math.max(...heights.map((own) => own[place] ?? 0))}px`;
  if (excess > 1) host.style.setProperty('--needed', `${width + excess + 6}px`);
  measure(strip);
  if (strip.revealed === '') redraw(strip);

  updateCue(scroller);
  saveHeight(strip, heights[0]?.at(-1) || 1);
}

/**
 * Draws the cards for a new width. A tall card can bring a scrollbar, with which that card is out of view and the
 * scrollbar goes again. `saveHeight` ends this in a later frame, so the redraws must let that frame come.
 * @param {Strip} strip
 */
function redraw(strip) {
  if (strip.redraws === 0)
    requestAnimationFrame(() => {
      const wasPostponed = strip.redraws > REDRAWS_MAX;
      strip.redraws = 0;
      if (wasPostponed) fit(strip);
    });
  strip.redraws += 1;
  if (strip.redraws <= REDRAWS_MAX) draw(strip);
}

/**
 * Takes these steps in turn, for as long as the cards are too high: fewer rows, wider cards with shorter captions or
 * at a failure a folded description, and no pictures of a large cluster or of a failure. If that is not enough, the
 * page grows.
 * @param {Strip} strip
 * @param {number} rowHeight - in pixels
 */
function saveHeight(strip, rowHeight) {
  const { host, track, scroller } = strip;
  const overflow = () => scroller.scrollHeight - scroller.clientHeight - 1;
  if (overflow() <= 0 || strip.isWidening) return;
  if (!strip.hasAllRows) {
    const hasTree = cardsOf(strip).some((card) => card.hasTree);
    const fitting = strip.rows.length - 1 - Math.ceil(overflow() / rowHeight);
    const rowsMax = Math.max(hasTree ? TREE_ROWS_MIN : ROWS_MIN, fitting);
    if (rowsMax < strip.rowsMax) {
      // The new rows call `fit` again, unless they are the same.
      const before = strip.rows.join();
      drawCards(Object.assign(strip, { rowsMax }));
      if (strip.rows.join() !== before) return;
    }
    // Wider cards would push the set-up out of view.
    if (!host.classList.contains('is-wide') && strip.data.told === 0) return widen(strip);
    if (strip.data.told > 0) host.classList.add('is-terse');
    if (overflow() <= 0) return;
    // The table cannot stand in for a tree.
    if (!hasTree && (strip.data.nodes > PICTURED_NODES || strip.data.told > 0)) track.classList.add('is-short');
  }
  if (overflow() > 0) host.classList.add('is-tall');
}

/** Makes the cards wider, and fits them again once their tables have adapted, two frames later. @param {Strip} strip */
function widen(strip) {
  strip.host.classList.add('is-wide');
  strip.isWidening = true;
  measure(strip);
  draw(strip);
  requestAnimationFrame(() =>
    requestAnimationFrame(() => setTimeout(() => fit(Object.assign(strip, { isWidening: false })))),
  );
}

/** @param {HTMLElement} card @param {number} index @param {Strip} strip */
function fillCard(card, index, strip) {
  const { data, send } = strip;
  const hosts = {
    picture: h('div', { class: 'moment-picture' }),
    table: h('div', { class: 'moment-table', role: 'group', 'aria-label': `Table ${index + 1}`, tabindex: 0 }),
    caption: h('div'),
  };
  const head = button(send, { do: 'seek', frame: data.tables[index] ?? 0 }, { class: 'moment-head' });
  card.className = 'card moment';
  card.dataset['table'] = String(data.tables[index] ?? 0);
  const more = h('button', { type: 'button', class: 'more-rows' });
  more.addEventListener('click', () => drawCards(Object.assign(strip, { hasAllRows: !strip.hasAllRows })));
  const rows = h('div', {}, cueScrolling(hosts.table), more);
  card.append(head, ...(data.hasPictures ? [hosts.picture] : []), rows, hosts.caption);
  const filled = data.fill(index, hosts);
  const { when, status, kind, hasTree } = filled;
  cards.set(card, { ...filled, index });
  card.classList.toggle('has-tree', hasTree);
  card.classList.toggle('is-failing', kind === 'failing');
  head.append(
    h('span', { class: 'moment-number', text: index + 1 }),
    h('b', { text: when }),
    h(
      'span',
      { class: { fine: 'status', turn: 'status turn', bad: 'status bad', failing: 'status bad', '': '' }[kind] },
      kind && icon(kind === 'fine' ? 'tick' : kind === 'turn' ? 'branch' : 'alert'),
      status,
    ),
  );
}
