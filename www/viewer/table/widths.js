/**
 * Fits a card's columns into its table. Their widths follow from their kinds, so that they are the same from card to
 * card. Widths are in em.
 */

import { SLOTS_MAX, chipLabels } from '../parts/chip.js';
import { textWidth } from '../parts/text-width.js';

/** @import { Card, Column, Part } from '../shapes.js' */
/** A column that is drawn. @typedef {Pick<Column, 'kind' | 'title'> & {index: number, width: number}} Slot */
/** @typedef {ReturnType<typeof sizeOf>} Sized */

/**
 * What a table has had to show so far. Values only grow.
 * @typedef {object} Survey
 * @property {string[]} names
 * @property {string[]} headings - those that may stand above the names
 * @property {number} scale - the ratio of the actual font's width to the `textWidth` estimate
 * @property {Map<number, {word: number, text: number}>} widths - a column's longest word and longest text
 */

/** What a cell, a name, a heading and the table need beside their content. As in table.css. */
export const PADDING = { cell: 0.7, name: 1.3, heading: 0.8, table: 0.3 };
export const ARROW = 1.1;
/** The maximum width of a text column. Only longer words are broken. */
export const TEXT_MAX = 24;
const HEADING_SIZE = 0.94;
/** A number or a node's label with its previous value, and the longest of the common roles. */
const SHORT = 2.6;
const ROLE = 'candidate';
/** A node's chip, or a role's icon. */
export const CHIP = 1.7;
/** A log has room for four short entries, or for two beside columns that must be shown. A large table's are wider. */
const LOG = { usual: 9.1, least: 6.5, large: 17 };
/** A text of unknown length takes the first of these that it fits, so that its column seldom differs between cards. */
const TEXT_WIDTHS = [2.6, 6, 9];
/** A text wraps down to this width before the table is set smaller. */
const TEXT_LEAST = 6;
/** A long text in a large table grows by this much at a time, so that the columns seldom move. */
const TEXT_STEP = 8;
const NAME_MAX = 9;
/** A name up to this width, such as “etcd-1”, does not wrap at its hyphen. */
const SHORT_NAME = 5;
/** A set has room for so many nodes, so that a newcomer moves nothing. */
const SET_LEAST = 6;
/** In a table that is wider than this, each column gets a little more room. */
const NARROW_CARD = 25;
/** In a large table that is wider than this, no name wraps. */
const WIDE_TABLE = 36;
/** A column from this rank on has come into use during the run. As in the core's columns/large.rs. */
const LATE = 10_000;
const SPACING = { usual: 0.25, large: 0.7 };

/** @param {Card} card @param {Part[]} [parts] @returns {Survey} */
export function createSurvey({ cast }, parts = []) {
  return { names: [...cast], headings: parts.map(({ id }) => id), scale: 1, widths: new Map() };
}

/** Adds a card to a survey. @param {Survey} survey @param {Card} card */
export function observe({ names, widths }, { rows, columns, shown }) {
  for (const { node, name } of rows) if (names[node] !== name && !names.includes(name)) names.push(name);
  for (const { index } of shown) {
    if (!['text', 'term'].includes(columns[index]?.kind ?? '')) continue;
    const seen = widths.get(index) ?? { word: 0, text: 0 };
    widths.set(index, seen);
    for (const text of new Set(rows.map(({ cells }) => cells[index]?.text.slice(0, 200) ?? ''))) {
      seen.text = Math.max(seen.text, textWidth(text));
      for (const word of text.split(' ')) seen.word = Math.max(seen.word, textWidth(word));
    }
  }
}

/** The width of a text that wraps at hyphens and spaces. @param {string} text */
const wrappedWidth = (text) => Math.max(...text.split(/(?<=-)| /).map(textWidth));
/** @param {string} name */
const widthOfName = (name) => (textWidth(name) <= SHORT_NAME ? textWidth(name) : wrappedWidth(name));

/**
 * Takes the card's columns in the order of their ranks while they fit, and shares out the room that is left.
 * @param {Card} card @param {Survey} survey @param {number} hostWidth
 * @returns {{nameWidth: number, slots: Slot[]}}
 */
export function planColumns(card, survey, hostWidth, isLarge = false) {
  const isWide = isLarge && hostWidth > WIDE_TABLE;
  const names = [...survey.names, ...survey.headings, isWide ? 'crashed' : isLarge ? 'Node' : ''];
  const widthOfNames = (/** @type {(name: string) => number} */ measure) =>
    PADDING.name + survey.scale * Math.min(NAME_MAX, Math.max(...names.map(measure)));
  let nameWidth = widthOfNames(isWide ? textWidth : widthOfName);
  let free = hostWidth - nameWidth - PADDING.table;
  /** @type {Sized[]} */
  const chosen = [];
  let added = 0;
  const ranked = card.shown.toSorted((one, other) => one.rank - other.rank);
  const late = ranked.filter(({ rank }) => isLarge && rank >= LATE);
  for (const { index, rank, isAdded } of ranked.slice(0, ranked.length - late.length)) {
    const slot = sizeOf(card, survey, index, isLarge, hostWidth);
    if (rank > 0 && chosen.length > 0 && slot.width > free) continue;
    if (isAdded) added += slot.width;
    else free -= slot.width;
    chosen.push(slot);
  }
  // A name wraps only where a column needs the room.
  const unwrapping = widthOfNames(textWidth) - nameWidth;
  if (!isLarge && unwrapping <= free - added) {
    nameWidth += unwrapping;
    free -= unwrapping;
  }
  free = shareOut(chosen, free - added, { hostWidth, nameWidth, isLarge });
  // They take only what is left, so that no other column moves.
  for (const { index } of late) {
    const slot = sizeOf(card, survey, index, isLarge, hostWidth);
    if (chosen.length > 0 && slot.width > free) continue;
    slot.width = Math.max(slot.width, Math.min(free, slot.width + slot.more + SPACING.large));
    free -= slot.width;
    chosen.push(slot);
  }
  return { nameWidth, slots: card.shown.flatMap(({ index }) => chosen.filter((slot) => slot.index === index)) };
}

/**
 * Widens the columns by the free room, or narrows them if that is negative.
 * @param {Sized[]} slots @param {number} room @param {{hostWidth: number, nameWidth: number, isLarge: boolean}} table
 * @returns {number} the room that is left
 */
function shareOut(slots, room, { hostWidth, nameWidth, isLarge }) {
  let free = room;
  const total = (/** @type {(slot: Sized) => number} */ weigh) => slots.reduce((sum, slot) => sum + weigh(slot), 0);
  /** @param {number} width @param {(slot: Sized) => number} weigh */
  const share = (width, weigh) => {
    const weight = total(weigh);
    if (weight === 0) return;
    for (const slot of slots) slot.width += (width * weigh(slot)) / weight;
    free -= width;
  };
  if (free < 0) {
    const slack = (/** @type {Sized} */ { width, least }) => width - least;
    share(Math.max(free, -total(slack)), slack);
    return free;
  }
  if (hostWidth > NARROW_CARD) share(Math.min(free, SPACING[isLarge ? 'large' : 'usual'] * slots.length), () => 1);
  const wanted = (/** @type {Sized} */ { more }) => more;
  share(Math.min(free, total(wanted)), wanted);
  // A text has been measured, and a log can always show more entries. A large table keeps half for late columns.
  if (slots.some(({ kind }) => kind === 'sequence'))
    share(isLarge ? free / 2 : free, ({ kind, width }) => (kind === 'sequence' ? width : 0));
  else if (!isLarge) share(free, ({ width, isElastic }) => (isElastic ? width : 0));
  // With room for a name, a cell need not show its label.
  if (!isLarge && nameWidth > SHORT + PADDING.name)
    share(Math.min(free, nameWidth), ({ kind }) => (kind === 'node' ? 1 : 0));
  return free;
}

/**
 * A column's usual width, the `least` that it gives way to, and whether it can use more. In a large table it needs `more`
 * for its previous value, or for a long text.
 * @param {Card} card @param {Survey} survey @param {number} index @param {boolean} isLarge @param {number} hostWidth
 */
function sizeOf({ columns, rows }, { names, widths, scale }, index, isLarge, hostWidth) {
  const { kind, title, chars } = /** @type {Column} */ (columns[index]);
  const { word = 0, text = 0 } = widths.get(index) ?? {};
  const short = scale * SHORT;
  const guessed = TEXT_WIDTHS.find((width) => text <= width) ?? Math.min(2 * TEXT_LEAST, Math.max(word, 9));
  const labels = names.length > SLOTS_MAX ? [] : [...chipLabels(names).values()];
  const roles = kind === 'role' ? rows.map(({ cells }) => cells[index]?.values[0] ?? '') : [];
  // A role that is only a little longer than usual takes the cell's padding.
  const longRoles = roles.map(wrappedWidth).filter((width) => width > textWidth(ROLE) + PADDING.cell);
  const content = {
    role: scale * Math.min(TEXT_MAX, Math.max(textWidth(ROLE), ...longRoles)) + (isLarge ? CHIP : 0),
    term: Math.max(short, scale * word) + (isLarge ? ARROW : 0),
    node: short,
    nodes: scale * Math.max(SET_LEAST, textWidth(labels.join(' '))),
    tally: scale * textWidth(`${names.length} of ${names.length} needed`),
    text: Math.max(short, scale * (chars > 0 ? 0.6 * chars : guessed)),
    bytes: 12,
    timer: 2 + short,
    sequence: (isLarge ? Math.max(LOG.least, Math.min(LOG.large, hostWidth / 3.2)) : LOG.usual) - PADDING.cell,
  }[kind];
  // A long heading wraps once.
  const line =
    textWidth(title) <= TEXT_LEAST ? textWidth(title) : Math.max(textWidth(title) / 1.7, wrappedWidth(title));
  const heading = HEADING_SIZE * scale * line + PADDING.heading;
  const width = Math.max(content + PADDING.cell, heading);
  const isElastic = kind === 'sequence' || kind === 'bytes' || (kind === 'text' && content > TEXT_LEAST / 2);
  const squeezed = kind === 'sequence' ? LOG.least : Math.max(TEXT_LEAST, heading, scale * word + PADDING.cell);
  const least = isElastic && kind !== 'bytes' ? Math.min(width, squeezed) : width;
  const whole = scale * text > content ? TEXT_STEP * Math.ceil((scale * text) / TEXT_STEP) : 2 * content + ARROW;
  /** @type {Partial<Record<Column['kind'], number>>} */
  const ample = {
    role: 2 * content + ARROW - CHIP,
    node: scale * Math.min(NAME_MAX, Math.max(...names.map(textWidth))) + 0.05,
    nodes: CHIP * labels.length + 0.05,
    tally: content + CHIP * labels.length,
    text: Math.min(2 * TEXT_MAX, whole),
    bytes: 22,
    timer: 6.5,
  };
  const more = isLarge ? Math.max(0, (ample[kind] ?? 0) + PADDING.cell - width) : 0;
  return { index, kind, title, width, least, more, isElastic };
}
