/**
 * Over time: a strip of successive tables with Back and Forward.
 *
 * Only the cards in view exist, so the number of tables does not matter. This view builds their frames; `fill` draws
 * the picture, the table and the caption into them. All cards have the same rows, at the same heights. No caption is
 * cut: `saveHeight` says what gives way where the strip is too short.
 *
 * The strip of a running cluster ends in a live card. It is pinned beside the tables if one of them fits there too.
 */

import { button, h, icon, keep, onPress, setAttribute, setText, show } from './dom.js';
import { chooseRows, neededNodes } from './parts/relevance.js';
import { cueScrolling, updateCue } from './parts/scroll-cue.js';

/** @typedef {import('./dom.js').Send} Send */
/** @typedef {{picture: HTMLElement | null, table: HTMLElement, caption: HTMLElement}} CardHosts */
/** @typedef {{status: string, kind: keyof typeof HEADINGS | ''}} Heading */
/**
 * `drawTable` draws the rows of the given nodes.
 * @typedef {Heading & {when: string, frame: import('../engine/messages.js').Frame, hasTree: boolean,
 *   drawTable: (nodes: readonly string[]) => void}} Card
 */

/**
 * @typedef {object} OverTimeData
 * @property {readonly {frame: number, key: string}[]} tables - a card is built once for each key
 * @property {number} told - so many of the first tables tell a failure, and are kept in view together
 * @property {boolean} canTell - the user can choose between those and all tables
 * @property {boolean} hasSteps - that choice leads to the steps of the failure instead
 * @property {number} current - the index of the last table that is not after the shown frame; -1 before the first
 * @property {boolean} isSelected - false while the run is paused between two tables, or is at its live card
 * @property {boolean} isWaiting - tables will come without the reader's help
 * @property {boolean} isLive - a real-time cluster is being followed, so cards are built in several short tasks
 * @property {string} edition - changes whenever a table of the same frame would look different
 * @property {boolean} canGoOn - the run can continue beyond its last table
 * @property {boolean} hasPictures
 * @property {boolean} keepsPictures - the page grows rather than lose them
 * @property {boolean} hasOwnColumns - the reader or the author has chosen columns, and the cards widen for them
 * @property {boolean} isWritten - an author has written the tables, whose texts rely on their pictures
 * @property {boolean} hasColumnMenu
 * @property {boolean} canSelect - a table can be selected; otherwise Back and Forward only scroll
 * @property {((host: HTMLElement) => void) | null} drawLiveCard
 * @property {{card: number, live: number} | null} leastEm - replaces the usual least widths of the cards
 * @property {number | undefined} lastAction - its frame; a strip that only scrolls returns to its end for a new one
 * @property {import('./story.js').Suggestion[] | null} actions - null where the reader cannot act
 * @property {number} nodes - how many the run has
 * @property {readonly string[] | undefined} [named] - the nodes whose rows are shown in preference to others
 * @property {(index: number, hosts: CardHosts) => Card | null} fill - null once the run is closed
 */

/**
 * `beside` is the number of tables that fit beside a pinned live card, or else 0.
 * @typedef {ReturnType<typeof build> & {data: OverTimeData, send: Send, pitch: number, inset: number, width: number,
 *   revealed: string, rows: string[], fitted: string, rowsMax: number, hasAllRows: boolean, drawn: string,
 *   redraws: number, labWidth: number, windowHeight: number, nextPart?: number, beside: number, isAtEnd: boolean}} Strip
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

/** No scrollbar is wider. */
const SCROLLBAR_PX = 20;
/** Between two cards, as in over-time.css. */
const SPACE_PX = 14;
/** The least width of a card, in em: usually, and where that keeps a failure's tables or a whole story in view. */
const CARD_EM = { usual: 20.5, told: 19.5, story: 13 };
/** A story of so few tables has narrow cards if all of them then fit. */
const SHORT_STORY = 3;
/** On a wide screen, the cards grow rather than have more tables than this beside the live one. */
const BESIDE_MAX = 4;

/** The classes of a card and of its label, and the label's icon. */
const HEADINGS = /** @type {const} */ ({
  fault: { card: 'is-fault', label: 'fault', sign: null },
  recovery: { card: 'is-recovery', label: 'recovery', sign: 'tick' },
  loss: { card: 'is-recovery', label: 'recovery', sign: 'alert' },
  unavailable: { card: 'is-outage', label: 'outage', sign: 'alert' },
  split: { card: 'is-outage', label: 'outage', sign: 'alert' },
  turn: { card: 'is-mistake', label: 'turn', sign: 'branch' },
  violation: { card: 'is-failing', label: 'bad', sign: 'alert' },
  violated: { card: 'is-violated', label: 'bad', sign: 'alert' },
});

/** @type {WeakMap<Element, Card & {index: number}>} */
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
    const fitting = { rows: [], fitted: '', rowsMax: ROWS_MAX, hasAllRows: false, drawn: '', redraws: 0 };
    const geometry = { pitch: 0, inset: 0, width: 0, labWidth: 0, windowHeight: 0, beside: 0, isAtEnd: true };
    const made = { ...build(host, send), ...fitting, ...geometry, data, send, revealed: '' };
    made.scroller.addEventListener('scroll', () => onScroll(made), { passive: true });
    const sizes = new ResizeObserver(() =>
      requestAnimationFrame(() => {
        if (strips.get(host) !== made) return sizes.disconnect();
        draw(made);
        fit(made);
      }),
    );
    for (const part of [host, made.scroller, made.ruler]) sizes.observe(part);
    // Tables also redraw by themselves, once they know their width.
    new MutationObserver((changes) => onChange(made, changes)).observe(made.track, { childList: true, subtree: true });
    strips.set(host, made);
    strip = made;
  }
  if (data.lastAction !== strip.data.lastAction) Object.assign(strip, { isAtEnd: true, revealed: '' });
  Object.assign(strip, { data, send });
  drawActions(strip);
  // Most steps of a running cluster change no table, and then nothing is measured or drawn.
  const drawn = JSON.stringify({ ...data, actions: null });
  if (drawn !== strip.drawn || strip.width === 0) {
    strip.drawn = drawn;
    draw(strip);
  }
  data.drawLiveCard?.(strip.live);
}

/** Scrolls by a number of cards. @param {HTMLElement} host @param {number} by */
export function scrollTables(host, by) {
  const strip = strips.get(host);
  if (!strip) return;
  strip.scroller.scrollLeft = (Math.round(strip.scroller.scrollLeft / strip.pitch) + by) * strip.pitch;
  onScroll(strip);
}

/** @param {Strip} strip */
function onScroll(strip) {
  const { scrollWidth, clientWidth, scrollLeft } = strip.scroller;
  strip.isAtEnd = scrollWidth - clientWidth - scrollLeft < strip.pitch / 2;
  drawCards(strip);
}

/** Frees the host for another view. @param {HTMLElement} host */
export function closeOverTime(host) {
  const strip = strips.get(host);
  if (!strip) return;
  setTall(strip, false);
  host.classList.remove('is-told', 'is-terse', 'has-live-card', 'is-pinned');
  host.replaceChildren();
  strips.delete(host);
}

/** @param {Strip} strip */
function drawActions({ actions, data, send }) {
  /** @type {import('./story.js').Suggestion} */
  const more = { command: { do: 'panel', panel: 'partition' }, title: 'More actions', help: 'Opens the tools.' };
  show(actions, data.actions !== null);
  keep(
    actions,
    data.actions ? [...data.actions, more] : [],
    ({ title }) => title,
    ({ command, title }) => button(send, command, { class: 'button', text: title }),
    (element, { command, help }) => {
      setAttribute(element, 'title', help);
      onPress(element, send, command);
    },
  );
}

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const parts = {
    actions: h('div', { class: 'strip-actions', role: 'group', 'aria-label': 'Actions' }),
    columns: button(send, { do: 'column-menu' }, { class: 'link strip-columns', 'aria-haspopup': 'dialog' }, 'Columns'),
    all: button(send, { do: 'all-tables' }, { class: 'link all-tables' }),
    back: button(send, { do: 'table', by: -1 }, { class: 'button table-back' }, icon('arrow'), 'Back'),
    range: h('span', { class: 'table-range' }),
    forward: button(send, { do: 'table', by: 1 }, { class: 'button primary table-forward' }, 'Forward', icon('arrow')),
    ruler: h('i', { class: 'strip-ruler' }),
    track: h('ol', { class: 'strip-track' }),
    live: h('div', { class: 'strip-live', hidden: true }),
    empty: h('p', { class: 'help strip-empty' }),
  };
  const { actions, columns, all, back, range, forward, ruler, track, live, empty } = parts;
  const scroller = cueScrolling(h('div', { class: 'strip-view' }, ruler, track, live));
  host.replaceChildren(
    h('div', { class: 'strip-nav' }, columns, back, h('div', { class: 'table-choice' }, range, all), forward),
    actions,
    scroller,
    empty,
  );
  return { ...parts, host, scroller };
}

/** Measures the card geometry. @param {Strip} strip */
function measure(strip) {
  const { width: pitch } = strip.ruler.getBoundingClientRect();
  const { clientWidth } = strip.scroller;
  const width = strip.beside > 0 ? Math.min(clientWidth, strip.beside * pitch + strip.ruler.offsetLeft) : clientWidth;
  if (pitch === strip.pitch && width === strip.width) return;
  Object.assign(strip, { pitch, width, inset: strip.ruler.offsetLeft, revealed: '' });
}

/** @param {Strip} strip */
function draw(strip) {
  const { tables, current, hasPictures, edition, told, canTell, drawLiveCard } = strip.data;
  strip.host.classList.toggle('has-live-card', drawLiveCard !== null);
  show(strip.live, drawLiveCard !== null);
  show(strip.all, canTell);
  setText(strip.all, told > 0 ? 'All tables' : strip.data.hasSteps ? 'Show the steps' : 'Main tables');
  strip.host.classList.toggle('is-told', told > 0);
  show(strip.columns, strip.data.hasColumnMenu);
  // Not a custom property, which every cell would inherit and be restyled for.
  strip.track.style.width = `calc(${tables.length} * var(--pitch) + 2 * var(--inset) - var(--space))`;
  strip.track.classList.toggle('has-pictures', hasPictures);
  strip.empty.hidden = tables.length > 0 || drawLiveCard !== null;
  setText(strip.empty, strip.data.isWaiting ? 'Preparing the tables …' : 'Nothing has happened yet. Press Forward.');
  drawButtons(strip);
  measure(strip);
  if (strip.width === 0) return;
  // Not the strip's own width: a scrollbar, or the explanation of a new failure, must not change the cards.
  const labWidth = strip.host.closest('.lab')?.clientWidth ?? 0;
  if (Math.abs(labWidth - strip.labWidth) > SCROLLBAR_PX) strip.labWidth = labWidth;
  const em = Number.parseFloat(getComputedStyle(strip.host).fontSize);
  const fitted = [edition, tables.length > 0, strip.labWidth, em].join();
  if (fitted !== strip.fitted || innerHeight !== strip.windowHeight) {
    Object.assign(strip, { rowsMax: ROWS_MAX, windowHeight: innerHeight });
    for (const card of strip.track.children) rowHeights.delete(card);
    strip.track.classList.remove('is-short');
    strip.track.style.removeProperty('--picture');
    strip.host.classList.remove('is-terse');
    setTall(strip, false);
  }
  if (fitted !== strip.fitted) {
    strip.fitted = fitted;
    sizeCards(strip, em);
  }
  const wanted = `${edition}.${current}.${tables[current]?.frame}.${strip.data.isLive}`;
  if (wanted !== strip.revealed) reveal(strip);
  strip.revealed = wanted;
  drawCards(strip);
}

/** @param {Strip} strip */
function drawButtons({ back, forward, scroller, isAtEnd, data }) {
  const { tables, current, canGoOn, canSelect, isSelected } = data;
  setAttribute(back, 'aria-disabled', canSelect ? current < (isSelected ? 1 : 0) : scroller.scrollLeft < 1);
  setAttribute(forward, 'aria-disabled', canSelect ? current === tables.length - 1 && !canGoOn : isAtEnd);
}

/** Makes a whole number of cards fill the strip. @param {Strip} strip @param {number} em - in pixels */
function sizeCards(strip, em) {
  const { host, scroller, inset, data } = strip;
  const room = scroller.clientWidth - 2 * inset + SPACE_PX;
  const least = em * (data.leastEm?.card ?? (data.told > 0 ? CARD_EM.told : CARD_EM.usual)) + SPACE_PX;
  const live = em * (data.leastEm?.live ?? CARD_EM.usual) + SPACE_PX;
  const fitting = Math.max(1, Math.floor(room / least));
  let across = data.told > 1 ? Math.min(data.told, fitting) : fitting;
  const { length } = data.tables;
  if (data.isWritten && length <= SHORT_STORY && length * (em * CARD_EM.story + SPACE_PX) <= room)
    across = Math.max(across, length);
  strip.beside = data.drawLiveCard ? Math.max(0, Math.min(BESIDE_MAX, Math.floor((room - live) / least))) : 0;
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
  if (data.isLive || !data.canSelect) {
    const isFollowing = data.canSelect ? data.current === data.tables.length - 1 : strip.isAtEnd;
    if (isFollowing) scroller.scrollLeft = scroller.scrollWidth;
    if (isFollowing || !data.canSelect) return;
  }
  const capacity = capacityOf(strip);
  if (data.current < data.told) {
    scroller.scrollLeft = Math.max(0, Math.min(data.current, data.told - capacity)) * pitch;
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
function drawCards(strip, parts = strip.data.isLive ? 0 : Infinity) {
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
  drawButtons(strip);
  const indices = cardsInView({ left, width, pitch }, tables.length);
  track.style.paddingLeft = `calc(${indices[0] ?? 0} * var(--pitch) + var(--inset))`;
  keep(
    track,
    indices,
    (index) => `${strip.fitted}.${index}.${tables[index]?.key}`,
    () => h('li', { 'aria-busy': 'true' }),
    (card, index) => {
      // The table and the picture measure their hosts, so the card is filled once it is in the document.
      if (!card.firstChild && mayBuild()) fillCard(card, index, strip);
      setAttribute(card, 'aria-current', index === current && isSelected && data.canSelect ? 'step' : null);
    },
  );
  // At the end of the strip, the last card is whole and the first may be cut.
  const start = Math.max(Math.round(left / pitch), capacityOf({ ...strip, width: left + width }) - capacityOf(strip));
  const first = Math.max(0, Math.min(tables.length - capacityOf(strip), start)) + 1;
  const last = Math.min(tables.length, first + capacityOf(strip) - 1);
  drawTables(strip, first - 1, last - 1, mayBuild);
  const range = first === last ? `Table ${first}` : `Tables ${first}–${last}`;
  if (data.drawLiveCard && start >= tables.length) setText(strip.range, 'Now');
  else setText(strip.range, tables.length === 0 ? '' : `${range} of ${tables.length.toLocaleString('en')}`);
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
  const total = Math.max(0, ...inView.map(({ frame }) => frame.rows.length));
  const frames = inView.map(({ frame }) => frame);
  const needed = inView.some(({ hasTree }) => hasTree) ? 0 : neededNodes(frames, named).length;
  const room = Math.max(strip.rowsMax, Math.min(ROWS_MAX, needed));
  // The button would take the place of a single hidden row.
  const isFoldable = total > Math.max(room, ROWS_MIN) + 1;
  const most = isFoldable && !strip.hasAllRows ? room : Infinity;
  strip.rows = chooseRows(frames, most, { named, before: strip.rows });
  for (const { element, frame, drawTable } of all) {
    const more = /** @type {HTMLElement} */ (element.querySelector('.more-rows'));
    const rows = `${isFoldable} ${strip.rows}`;
    if (more.dataset['rows'] === rows || !mayBuild()) continue;
    more.dataset['rows'] = rows;
    element.removeAttribute('aria-busy');
    drawTable(strip.rows);
    const hidden = frame.rows.filter(({ name }) => !strip.rows.includes(name));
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
  if (strip.data.isLive) setTimeout(() => fit(strip));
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
      rowsOf(card).map((row) => row.getBoundingClientRect().height),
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
  const width = track.firstElementChild?.getBoundingClientRect().width ?? 0;
  const heights = alignRows([...track.children]);
  if (excess > 1 && strip.data.hasOwnColumns && !strip.data.drawLiveCard)
    host.style.setProperty('--needed', `${width + excess + 6}px`);
  measure(strip);
  if (strip.revealed === '') redraw(strip);

  updateCue(scroller);
  saveHeight(strip, heights.at(-1) || 1);
  // Pictures that have made room for a long caption stay small, so that the tables do not go up and down.
  const picture = strip.data.keepsPictures && track.querySelector('.moment-picture')?.getBoundingClientRect();
  if (picture) track.style.setProperty('--picture', `${Math.round(picture.height)}px`);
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
 * Takes these steps in turn, for as long as the cards are too high: fewer rows, a folded description, and no pictures
 * of a large cluster, of a failure or in an embed. If that is not enough, the element grows.
 * @param {Strip} strip
 * @param {number} rowHeight - in pixels
 */
function saveHeight(strip, rowHeight) {
  const { host, track, scroller } = strip;
  const overflow = () => scroller.scrollHeight - scroller.clientHeight - 1;
  if (overflow() <= 0) return;
  if (!strip.hasAllRows && !strip.data.drawLiveCard) {
    const hasTree = cardsOf(strip).some((card) => card.hasTree);
    const fitting = strip.rows.length - 1 - Math.ceil(overflow() / rowHeight);
    const rowsMax = Math.max(hasTree ? TREE_ROWS_MIN : ROWS_MIN, fitting);
    if (rowsMax < strip.rowsMax) {
      // The new rows call `fit` again, unless they are the same.
      const before = strip.rows.join();
      drawCards(Object.assign(strip, { rowsMax }));
      if (strip.rows.join() !== before) return;
    }
    host.classList.add('is-terse');
    if (overflow() <= 0) return;
    // The table cannot stand in for a tree.
    const { nodes, told, keepsPictures, isWritten } = strip.data;
    if (!hasTree && !keepsPictures && !isWritten && (nodes > PICTURED_NODES || told > 0 || isEmbedded(strip)))
      track.classList.add('is-short');
  }
  if (overflow() > 0) setTall(strip, true);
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
  const mayGrow = isTall && isEmbedded(strip) && getComputedStyle(host).getPropertyValue('--lab-height') === '';
  element?.toggleAttribute('data-tall', mayGrow);
}

/** @param {HTMLElement} card @param {number} index @param {Strip} strip */
function fillCard(card, index, strip) {
  const { data, send } = strip;
  const hosts = {
    picture: data.hasPictures ? h('div', { class: 'moment-picture' }) : null,
    table: h('div', { class: 'moment-table', role: 'group', 'aria-label': `Table ${index + 1}`, tabindex: 0 }),
    caption: h('div'),
  };
  const frame = data.tables[index]?.frame ?? 0;
  const look = { class: 'moment-head' };
  const head = data.canSelect ? button(send, { do: 'seek', frame }, look) : h('div', look);
  card.className = 'card moment';
  card.dataset['table'] = String(frame);
  const more = h('button', { type: 'button', class: 'more-rows' });
  more.addEventListener('click', () => drawCards(Object.assign(strip, { hasAllRows: !strip.hasAllRows })));
  const rows = h('div', {}, cueScrolling(hosts.table), more);
  card.append(head, hosts.picture ?? '', rows, hosts.caption);
  const filled = data.fill(index, hosts);
  if (!filled) return;
  const { when, status, kind, hasTree } = filled;
  cards.set(card, { ...filled, index });
  card.classList.toggle('has-tree', hasTree);
  head.append(h('span', { class: 'moment-number', text: index + 1 }), h('b', { text: when }));
  if (kind === '') return;
  const { card: cardClass, label, sign } = HEADINGS[kind];
  card.classList.add(cardClass);
  head.append(h('span', { class: `status ${label}` }, sign && icon(sign), status));
}
