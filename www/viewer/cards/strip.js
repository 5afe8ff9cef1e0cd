/**
 * Over time: a strip of cards, one for each table.
 *
 * Only the cards in view exist, so the number of tables does not matter. `cardAt` gives the data of
 * one, and card.js paints it. All cards have the same rows, at the same heights. No caption is
 * cut: the lab grows, or in an embed `saveHeight` says what gives way. Beside an explanation, rows give way first.
 *
 * The strip of a running cluster ends in a live card. It is pinned beside the tables if one of them fits there too.
 */

import { boxOf } from '../parts/box.js';
import { paintCard } from './card.js';
import { revealKeyColumn } from './key-column.js';
import { setTabStops } from './tab-stops.js';
import { h, keep, setAttribute, setText, show } from '../dom.js';
import { chooseRows, neededNodes } from '../parts/relevance.js';
import { cueScrolling, updateCue } from '../parts/scroll-cue.js';

/** @typedef {import('../dom.js').Send} Send */
/** @typedef {import('./card.js').CardLook} CardLook */
/** A card that has been painted. @typedef {{index: number, card: import('./card.js').Card, hasTree: boolean, drawTable: ReturnType<typeof paintCard>}} Painted */
/** What any card is built from. @typedef {CardLook & Pick<OverTimeData, 'tables' | 'cardAt'>} CardsData */

/** `first` and `last` are indices of tables. @typedef {{first: number, last: number, isAtStart: boolean, isAtEnd: boolean}} InView */

/**
 * @typedef {CardLook & StripData} OverTimeData
 * @typedef {object} StripData
 * @property {readonly {frame: number, key: string}[]} tables - a card is built once for each key
 * @property {number} mainCount - the number of first tables that explain a failure, which are kept in view together
 * @property {number} current - the index of the last table that is not after the shown frame; -1 before the first
 * @property {boolean} isSelected - false while the run is paused between two tables, or is at its live card
 * @property {boolean} isWaiting - tables will come without the reader's help
 * @property {boolean} isGradual - cards are built in several short tasks, as for a real-time cluster or a long run
 * @property {boolean} isAtLiveCard - the strip follows new tables for as long as it is scrolled to its end
 * @property {string} edition - changes whenever a table of the same frame would look different
 * @property {boolean} hasOwnColumns - the reader or the author has chosen columns, and the cards widen for them
 * @property {((host: HTMLElement) => void) | null} drawLiveCard
 * @property {{card: number, live: number} | null} leastEm - replaces the usual least widths of the cards
 * @property {number | undefined} [opensAt] - the index of the first card in view, if the strip does not open at the selected one
 * @property {number | undefined} [lastAction] - its frame; a strip that is at its live card returns to its end for a new one
 * @property {number} nodes - how many the run has
 * @property {readonly string[] | undefined} [named] - the nodes whose rows are shown in preference to others
 * @property {(inView: InView) => void} onView - other cards have come into view
 * @property {(index: number) => import('./card.js').Card | null} cardAt - null once the run is closed
 */

/**
 * `beside` is the number of tables that fit beside a pinned live card, or else 0.
 * @typedef {ReturnType<typeof build> & {data: OverTimeData, send: Send, pitch: number, inset: number, width: number,
 *   revealed: string, rows: string[], fitted: string, rowsMax: number, hasAllRows: boolean, drawn: string,
 *   lent: number, redraws: number, labWidth: number, windowHeight: number, nextPart?: number, beside: number, isAtEnd: boolean,
 *   reported: string, clientWidth?: number, opensAt?: number | undefined}} Strip
 */

/** How many rows a table has at most where there is room, and where there is none. */
const ROWS_MAX = 9;
const ROWS_MIN = 5;
/** A tree shows every node, so its table can do with fewer. */
const TREE_ROWS_MIN = 3;
/** How often the cards are redrawn for a new width within one frame. */
const REDRAWS_MAX = 8;

/** The most height that the pictures give up for the captions: two lines. */
const LENT_PX_MAX = 42;
/** No scrollbar is wider. */
const SCROLLBAR_PX = 20;
/** Between two cards, as in over-time.css. */
const SPACE_PX = 14;
/** The least width of a card, in em: usually, and where that keeps a failure's tables or a whole story in view. */
const CARD_EM = { usual: 20.5, main: 19.5, story: 13 };
/** A story of so few tables has narrow cards if all of them then fit. */
const SHORT_STORY = 3;
/** As many tables as a script can write. */
const WHOLE_STORY_MAX = 100;
/** On a wide screen, the cards grow rather than have more tables than this beside the live one. */
const BESIDE_MAX = 4;

/** @type {WeakMap<Element, Painted>} */
const cards = new WeakMap();

/** The heights that the rows of a card have by themselves. @type {WeakMap<Element, number[]>} */
const rowHeights = new WeakMap();

/** @type {WeakMap<HTMLElement, Strip>} */
const strips = new WeakMap();

/**
 * The indices of the cards to build: those in view, and one more on each side.
 * @param {{left: number, width: number, pitch: number}} view - in pixels; `pitch` is from one card to the next
 * @param {number} total
 */
export function cardsInView({ left, width, pitch }, total) {
  // A strip that has just become shorter may still be scrolled beyond its end.
  const first = Math.max(0, Math.min(total, Math.floor(left / pitch)) - 1);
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
    const fitting = { rows: [], fitted: '', rowsMax: ROWS_MAX, hasAllRows: false, drawn: '', lent: 0, redraws: 0 };
    const geometry = { pitch: 0, inset: 0, width: 0, labWidth: 0, windowHeight: 0, beside: 0, isAtEnd: true };
    const made = {
      ...build(host),
      ...fitting,
      ...geometry,
      data,
      send,
      revealed: '',
      reported: '',
      opensAt: data.opensAt,
    };
    made.isAtEnd = data.opensAt === undefined;
    made.scroller.addEventListener('scroll', () => onScroll(made), { passive: true });
    const sizes = new ResizeObserver(() =>
      requestAnimationFrame(() => {
        if (strips.get(host) !== made) return sizes.disconnect();
        draw(made);
        fit(made);
      }),
    );
    for (const part of [host, made.scroller, made.ruler]) sizes.observe(part);
    // Just in time, because cards are built and redrawn at any moment.
    const { signal } = made.closing;
    host.getRootNode().addEventListener('keydown', (event) => onKey(made, event), { capture: true, signal });
    // Tables also redraw by themselves, once they know their width.
    new MutationObserver((changes) => onChange(made, changes)).observe(made.track, { childList: true, subtree: true });
    strips.set(host, made);
    strip = made;
  }
  if (data.lastAction !== strip.data.lastAction)
    Object.assign(strip, { isAtEnd: true, revealed: '', opensAt: undefined });
  const hasMoved = strip.data.current >= 0 && data.current !== strip.data.current;
  if (hasMoved && !data.isAtLiveCard) strip.opensAt = undefined;
  Object.assign(strip, { data, send });
  // Most steps of a running cluster change no table, and then nothing is measured or drawn.
  const drawn = JSON.stringify(data);
  if (drawn !== strip.drawn || strip.width === 0) {
    strip.drawn = drawn;
    draw(strip);
  }
  data.drawLiveCard?.(strip.live);
}

/**
 * Scrolls by one card.
 * @param {HTMLElement} host
 * @param {-1 | 1} by
 * @returns {InView | null} null if the strip was at that end already
 */
export function scrollTables(host, by) {
  const strip = strips.get(host);
  if (!strip || inViewOf(strip)[by < 0 ? 'isAtStart' : 'isAtEnd']) return null;
  strip.scroller.scrollLeft = (Math.round(strip.scroller.scrollLeft / strip.pitch) + by) * strip.pitch;
  onScroll(strip);
  return inViewOf(strip);
}

/** Scrolls to the live card. @param {HTMLElement} host */
export function scrollToNow(host) {
  const strip = strips.get(host);
  if (!strip) return;
  strip.scroller.scrollLeft = strip.scroller.scrollWidth;
  onScroll(strip);
}

/** @param {Strip} strip @returns {InView} */
function inViewOf(strip) {
  const { scroller, pitch, width, data } = strip;
  const { scrollWidth, clientWidth, scrollLeft } = scroller;
  const capacity = capacityOf(strip);
  // At the end of the strip, the last card is whole and the first may be cut.
  const start = Math.max(
    Math.round(scrollLeft / pitch),
    capacityOf({ ...strip, width: scrollLeft + width }) - capacity,
  );
  // A live card that is not pinned takes the place of a table.
  const total = data.tables.length + Number(data.drawLiveCard !== null && strip.beside === 0);
  const first = Math.max(0, Math.min(total - capacity, start));
  const last = Math.min(data.tables.length, first + capacity) - 1;
  return {
    first,
    last,
    isAtStart: scrollLeft < SPACE_PX,
    isAtEnd: scrollWidth - clientWidth - scrollLeft < SPACE_PX,
  };
}

/** @param {Strip} strip */
function onScroll(strip) {
  const { scrollWidth, clientWidth, scrollLeft } = strip.scroller;
  // A new width scrolls too, and the reader has not asked for that.
  if (clientWidth === strip.clientWidth) {
    strip.isAtEnd = scrollWidth - clientWidth - scrollLeft < strip.pitch / 2;
    if (strip.isAtEnd || Math.round(scrollLeft / strip.pitch) !== strip.opensAt) strip.opensAt = undefined;
  }
  drawCards(strip);
}

/** Before Tab moves the focus, opens only the card that has it, or else the selected one in view. @param {Strip} strip @param {Event} event */
function onKey(strip, event) {
  if (/** @type {KeyboardEvent} */ (event).key !== 'Tab') return;
  const { first, last } = inViewOf(strip);
  const all = cardsOf(strip);
  const focused = all.find(({ element }) => element.matches(':focus-within'));
  const entered = focused?.index ?? Math.max(first, Math.min(last, strip.data.current));
  for (const { element, index } of all) setTabStops(element, index === entered);
}

/** Frees the host for another view. @param {HTMLElement} host */
export function closeOverTime(host) {
  const strip = strips.get(host);
  if (!strip) return;
  strip.closing.abort();
  setTall(strip, false);
  host.classList.remove('has-live-card', 'is-pinned');
  host.replaceChildren();
  strips.delete(host);
}

/** @param {HTMLElement} host */
function build(host) {
  const parts = {
    ruler: h('i', { class: 'strip-ruler' }),
    track: h('ol', { class: 'strip-track' }),
    live: h('div', { class: 'strip-live', hidden: true }),
    empty: h('p', { class: 'help strip-empty' }),
  };
  const { ruler, track, live, empty } = parts;
  const scroller = cueScrolling(h('div', { class: 'strip-view' }, ruler, track, live));
  host.replaceChildren(scroller, empty);
  return { ...parts, host, scroller, closing: new AbortController() };
}

/** Measures the card geometry. @param {Strip} strip */
function measure(strip) {
  const { width: pitch } = boxOf(strip.ruler);
  const { clientWidth } = strip.scroller;
  strip.clientWidth = clientWidth;
  const width = strip.beside > 0 ? Math.min(clientWidth, strip.beside * pitch + strip.ruler.offsetLeft) : clientWidth;
  if (pitch === strip.pitch && width === strip.width) return;
  Object.assign(strip, { pitch, width, inset: strip.ruler.offsetLeft, revealed: '' });
}

/** @param {Strip} strip */
function draw(strip) {
  const { tables, current, hasPictures, edition, drawLiveCard, isAtLiveCard, nodes } = strip.data;
  strip.host.classList.toggle('has-live-card', drawLiveCard !== null);
  show(strip.live, drawLiveCard !== null);
  strip.live.classList.toggle('is-current', isAtLiveCard);
  strip.host.style.setProperty('--rows', String(Math.min(nodes, ROWS_MAX)));
  // Not a custom property, which every cell would inherit and be restyled for.
  strip.track.style.width = `calc(${tables.length} * var(--pitch) + 2 * var(--inset) - var(--space))`;
  strip.track.classList.toggle('has-pictures', hasPictures);
  strip.empty.hidden = tables.length > 0 || drawLiveCard !== null;
  setText(strip.empty, strip.data.isWaiting ? 'Waiting for tables …' : 'Nothing has happened yet. Press Forward.');
  measure(strip);
  if (strip.width === 0) return;
  // A scrollbar must not change the cards, and neither must an embed's explanation of a new failure.
  const labWidth = (isEmbedded(strip) ? strip.host.closest('.lab') : strip.host)?.clientWidth ?? 0;
  if (Math.abs(labWidth - strip.labWidth) > SCROLLBAR_PX) strip.labWidth = labWidth;
  const em = Number.parseFloat(getComputedStyle(strip.host).fontSize);
  const fitted = [edition, tables.length > 0, strip.labWidth, em].join();
  if (fitted !== strip.fitted || innerHeight !== strip.windowHeight) {
    Object.assign(strip, { rowsMax: ROWS_MAX, windowHeight: innerHeight });
    for (const card of strip.track.children) rowHeights.delete(card);
    strip.track.classList.remove('is-short');
    setLent(strip, 0);
    setTall(strip, false);
  }
  if (fitted !== strip.fitted) {
    strip.fitted = fitted;
    sizeCards(strip, em);
  }
  const wanted = `${edition}.${current}.${tables[current]?.frame}.${isAtLiveCard}`;
  if (wanted !== strip.revealed) reveal(strip);
  strip.revealed = wanted;
  drawCards(strip);
}

/** Makes a whole number of cards fill the strip. @param {Strip} strip @param {number} em - in pixels */
function sizeCards(strip, em) {
  const { host, scroller, inset, data } = strip;
  const room = scroller.clientWidth - 2 * inset + SPACE_PX;
  const least = em * (data.leastEm?.card ?? (data.mainCount > 0 ? CARD_EM.main : CARD_EM.usual)) + SPACE_PX;
  const live = em * (data.leastEm?.live ?? CARD_EM.usual) + SPACE_PX;
  const fitting = Math.max(1, Math.floor(room / least));
  let across = data.mainCount > 1 ? Math.min(data.mainCount, fitting) : fitting;
  const { length } = data.tables;
  if (data.isWritten && length <= SHORT_STORY && length * (em * CARD_EM.story + SPACE_PX) <= room)
    across = Math.max(across, length);
  // The number of cards should not depend on whether the browser's scrollbar takes room.
  const beside = Math.floor((room + SCROLLBAR_PX - live) / least);
  strip.beside = data.drawLiveCard ? Math.max(0, Math.min(BESIDE_MAX, beside)) : 0;
  if (data.drawLiveCard) across = strip.beside > 0 ? strip.beside + live / least : 1;
  host.classList.toggle('is-pinned', strip.beside > 0);
  strip.live.style.setProperty('--beside', String(strip.beside));
  host.style.setProperty('--least', `${Math.floor(room / across) - SPACE_PX}px`);
  host.style.removeProperty('--needed');
  measure(strip);
}

/** How many cards fit side by side. @param {Strip} strip */
function capacityOf({ width, inset, pitch }) {
  return Math.max(1, Math.floor((width - inset) / pitch + 0.05));
}

/** Scrolls until the current table is in view, with its neighbours where there is room. @param {Strip} strip */
function reveal(strip) {
  const { scroller, pitch, data } = strip;
  if (strip.opensAt !== undefined) {
    scroller.scrollLeft = strip.opensAt * pitch;
    return;
  }
  if (data.isAtLiveCard) {
    if (strip.isAtEnd) scroller.scrollLeft = scroller.scrollWidth;
    return;
  }
  // The reader has scrolled it into view, or clicked it there.
  const inView = inViewOf(strip);
  if (strip.revealed !== '' && data.current >= inView.first && data.current <= inView.last) return;
  const capacity = capacityOf(strip);
  if (data.current < data.mainCount) {
    scroller.scrollLeft = Math.max(0, Math.min(data.current, data.mainCount - capacity)) * pitch;
    return;
  }
  const [before, after] = [capacity > 1 ? 1 : 0, capacity > 2 ? 1 : 0];
  const first = Math.max(data.current + after - capacity + 1, Math.round(scroller.scrollLeft / pitch));
  scroller.scrollLeft = Math.max(0, Math.min(first, data.current - before)) * pitch;
}

/**
 * @param {Strip} strip
 * @param {number} [parts] - how many cards and tables may be built now; each further one gets a task of its own
 */
function drawCards(strip, parts = strip.data.isGradual ? 0 : Infinity) {
  let built = 0;
  const mayBuild = () => {
    built += 1;
    if (built <= parts) return true;
    strip.nextPart ??= window.setTimeout(() => {
      strip.nextPart = undefined;
      if (strip.scroller.clientWidth > 0) drawCards(strip, 1);
      else strip.drawn = '';
    });
    return false;
  };
  const { scroller, track, pitch, width, data } = strip;
  const { tables, current, isSelected } = data;
  if (width === 0) return;
  const left = scroller.scrollLeft;
  // An embedded story is as high as its highest card, whichever are in view.
  const isWhole = data.isWritten && tables.length <= WHOLE_STORY_MAX && isEmbedded(strip);
  const indices = isWhole ? [...tables.keys()] : cardsInView({ left, width, pitch }, tables.length);
  track.style.paddingLeft = `calc(${indices[0] ?? 0} * var(--pitch) + var(--inset))`;
  keep(
    track,
    indices,
    (index) => `${strip.fitted}.${index}.${tables[index]?.key}`,
    () => h('li', { 'aria-busy': 'true' }),
    (card, index) => {
      // The table and the picture measure their hosts, so the card is filled once it is in the document.
      if (!card.firstChild && mayBuild()) addCard(card, index, strip);
      setAttribute(card, 'aria-current', index === current && isSelected ? 'step' : null);
    },
  );
  const inView = inViewOf(strip);
  drawTables(strip, inView.first, inView.last, mayBuild);
  const report = JSON.stringify(inView);
  if (report !== strip.reported) data.onView(inView);
  strip.reported = report;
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
 * @param {() => boolean} mayBuild
 */
function drawTables(strip, first, last, mayBuild) {
  const { current, named } = strip.data;
  const all = cardsOf(strip);
  const inView = all.filter(({ index }) => index >= first && index <= last);
  inView.sort((one, other) => Math.abs(one.index - current) - Math.abs(other.index - current));
  const total = Math.max(0, ...inView.map(({ card }) => card.rows.length));
  const shown = inView.map(({ card }) => card);
  const needed = inView.some(({ hasTree }) => hasTree) ? 0 : neededNodes(shown, named).length;
  const room = Math.max(strip.rowsMax, Math.min(ROWS_MAX, needed));
  // The button would take the place of a single hidden row.
  const isFoldable = total > Math.max(room, ROWS_MIN) + 1;
  const most = isFoldable && !strip.hasAllRows ? room : Infinity;
  strip.rows = chooseRows(shown, most, { named, before: strip.rows });
  for (const { element, card, drawTable } of all) {
    const more = /** @type {HTMLElement} */ (element.querySelector('.more-rows'));
    const rows = `${isFoldable} ${strip.rows}`;
    if (more.dataset['rows'] === rows || !mayBuild()) continue;
    more.dataset['rows'] = rows;
    element.removeAttribute('aria-busy');
    drawTable(strip.rows);
    const hidden = card.rows.filter(({ name }) => !strip.rows.includes(name));
    const failed = hidden.filter(({ cells }) => cells.some(({ isFailed }) => isFailed)).length;
    const words = `${hidden.length} more ${hidden.length === 1 ? 'node' : 'nodes'}`;
    show(more, isFoldable && (strip.hasAllRows || hidden.length > 0));
    setText(more, strip.hasAllRows ? 'Fewer nodes' : failed > 0 ? `${words}, ${failed} failing` : words);
    setAttribute(more, 'aria-expanded', String(strip.hasAllRows));
  }
}

/** Fits the cards again, unless only pictures have changed. @param {Strip} strip @param {MutationRecord[]} changes */
function onChange(strip, changes) {
  const parts = new Set(changes.map(({ target }) => /** @type {Element} */ (target)));
  const changed = [...parts].filter((part) => !part.closest('.moment-picture'));
  for (const part of changed) rowHeights.delete(part.closest('.moment') ?? part);
  if (changed.length === 0) return;
  if (strip.data.isGradual) setTimeout(() => fit(strip));
  else fit(strip);
}

/** Gives the same row the same height in all cards, and returns those heights. @param {Element[]} all */
function alignRows(all) {
  // A card has a table for each part.
  const rowsOf = (/** @type {Element} */ card) => [...card.querySelectorAll('tr')];
  const fresh = all.filter((card) => !rowHeights.has(card));
  for (const row of fresh.flatMap(rowsOf)) row.style.height = '';
  for (const card of fresh)
    rowHeights.set(
      card,
      rowsOf(card).map((row) => boxOf(row).height),
    );
  /** @type {number[]} */
  const heights = [];
  for (const card of all)
    for (const [place, own] of rowHeights.get(card)?.entries() ?? [])
      heights[place] = Math.max(heights[place] ?? 0, own);
  for (const card of all)
    for (const [place, row] of rowsOf(card).entries())
      row.style.height = rowHeights.get(card)?.[place] === heights[place] ? '' : `${heights[place]}px`;
  return heights;
}

/**
 * Lines up the rows of all cards, widens the cards for the chosen columns, and saves height if the strip overflows.
 * @param {Strip} strip
 */
function fit(strip) {
  const { host, track, scroller } = strip;
  const tables = [...track.querySelectorAll('table')];
  if (scroller.clientWidth === 0) return;
  const excess = Math.max(0, ...tables.map((table) => table.offsetWidth - (table.parentElement?.clientWidth ?? 0)));
  const width = track.firstElementChild ? boxOf(track.firstElementChild).width : 0;
  const heights = alignRows([...track.children]);
  if (excess > 1 && strip.data.hasOwnColumns && !strip.data.drawLiveCard)
    host.style.setProperty('--needed', `${width + excess + 6}px`);
  measure(strip);
  if (strip.revealed === '') redraw(strip);
  for (const table of track.querySelectorAll('.moment-table')) revealKeyColumn(/** @type {HTMLElement} */ (table));
  updateCue(scroller);
  const rowHeight = heights.at(-1) || 1;
  const explained = host.closest('[data-explained]');
  if (isEmbedded(strip)) saveHeight(strip, rowHeight);
  else if (!explained) lendToCaptions(strip);
  else if (!strip.hasAllRows && !strip.data.drawLiveCard) {
    // The bar covers what the lab has grown by, as far as that is below the first screen.
    const covered = Math.min(growthOf(explained), explained.getBoundingClientRect().bottom + scrollY - innerHeight);
    if (covered > 1) foldRows(strip, covered / rowHeight, ROWS_MIN);
  }
}

/** By how many pixels the lab is higher than its frame. @param {Element} lab */
function growthOf(lab) {
  return boxOf(lab).height - Number.parseFloat(getComputedStyle(lab).minHeight);
}

/**
 * Makes the pictures lower, if that is enough to keep an unusually long caption on the screen. They stay so when its
 * card is out of view, or all cards would jump.
 * @param {Strip} strip
 */
function lendToCaptions(strip) {
  const lab = strip.host.closest('.lab');
  const growth = lab ? growthOf(lab) : 0;
  const needed = strip.lent + Math.ceil(growth);
  if (growth > 0.5 && needed <= LENT_PX_MAX) setLent(strip, needed);
}

/** @param {Strip} strip @param {number} pixels */
function setLent(strip, pixels) {
  if (pixels !== strip.lent) strip.host.style.setProperty('--lent', `${pixels}px`);
  strip.lent = pixels;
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
 * Takes these steps in turn, while an embed's cards are too high: fewer rows, and no pictures. If that is not enough,
 * the element grows.
 * @param {Strip} strip
 * @param {number} rowHeight - in pixels
 */
function saveHeight(strip, rowHeight) {
  const { track, scroller } = strip;
  const overflow = () => scroller.scrollHeight - scroller.clientHeight - 1;
  if (overflow() <= 0) return;
  if (!strip.hasAllRows && !strip.data.drawLiveCard) {
    const hasTree = cardsOf(strip).some((card) => card.hasTree);
    if (foldRows(strip, overflow() / rowHeight, hasTree ? TREE_ROWS_MIN : ROWS_MIN)) return;
    // The table cannot stand in for a tree.
    if (!hasTree && !strip.data.isWritten) track.classList.add('is-short');
  }
  if (overflow() > 0) setTall(strip, true);
}

/**
 * Shows fewer rows.
 * @param {Strip} strip
 * @param {number} excess - the height to save, in rows
 * @param {number} least - so many rows stay
 * @returns {boolean} whether the rows have changed, which calls `fit` again
 */
function foldRows(strip, excess, least) {
  const rowsMax = Math.max(least, strip.rows.length - 1 - Math.ceil(excess));
  if (rowsMax >= strip.rowsMax) return false;
  const before = strip.rows.join();
  drawCards(Object.assign(strip, { rowsMax }));
  return strip.rows.join() !== before;
}

/** @param {Strip} strip */
function isEmbedded({ host }) {
  return host.closest('[data-controls="full"]') === null;
}

/** Lets the element grow with its cards, unless its author has given it a height. @param {Strip} strip @param {boolean} isTall */
function setTall(strip, isTall) {
  const { host } = strip;
  const element = /** @type {ShadowRoot} */ (host.getRootNode()).host;
  if (isTall && element?.hasAttribute('data-tall')) return;
  host.classList.toggle('is-tall', isTall);
  const mayGrow = isTall && getComputedStyle(host).getPropertyValue('--lab-height') === '';
  element?.toggleAttribute('data-tall', mayGrow);
}

/** @param {HTMLElement} element @param {number} index @param {Strip} strip */
function addCard(element, index, strip) {
  const card = strip.data.cardAt(index);
  if (!card) return;
  const drawTable = paintCard(element, card, strip.data, strip.send);
  cards.set(element, { index, card, hasTree: element.classList.contains('has-tree'), drawTable });
  const toggleRows = () => drawCards(Object.assign(strip, { hasAllRows: !strip.hasAllRows }));
  element.querySelector('.more-rows')?.addEventListener('click', toggleRows);
}
