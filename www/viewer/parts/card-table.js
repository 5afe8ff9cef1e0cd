/**
 * What sets the table of a card apart from the large one: its cells are plain text until they change, and its widths
 * follow from the kinds of its columns, so that they are the same from card to card. Widths are in em.
 */

import { h, icon } from '../dom.js';
import { logCell, planLog, shownIndices } from './card-log.js';
import { cellContent, isSomething, none, roleWords, spoken } from './cells.js';
import { chipLabels } from './chip.js';
import { SLOTS_MAX, TEXT_MAX, inOrder, textWidth } from './column-plan.js';
import { sidesAt } from './sides.js';
import { wasPart } from './was-now.js';

/** @typedef {import('../shapes.js').Cell} Cell */
/** @typedef {import('../shapes.js').Frame} Frame */
/** @typedef {import('../shapes.js').Row} Row */
/** @typedef {import('../shapes.js').Setup} Setup */
/** @typedef {import('./column-plan.js').Survey} Survey */
/** @typedef {ReturnType<typeof cardLook>} CardLook */
/** @typedef {import('./cells.js').CellContext & {width: number, scale: number}} Context */

/** What a cell, a name, a heading, the table and a log need beside their content. As in card-table.css. */
const PADDING = { cell: 0.7, name: 1.3, heading: 0.8, table: 0.3, log: 0.15 };
const HEADING_SIZE = 0.94;
const ARROW = 1.1;
/** A number or a node's label with its previous value, and the longest of the common roles. */
const SHORT = 2.6;
const ROLE = 'candidate';
/** A log has room for four short entries, or for two beside columns that must be shown. */
const LOG = { usual: 9.1, least: 6.5 };
/** A text of unknown length takes the first of these that it fits, so that its column seldom differs between cards. */
const TEXT_WIDTHS = [2.6, 6, 9];
/** A text wraps down to this width before the table is set smaller. */
const TEXT_LEAST = 6;
const NAME_MAX = 9;
/** A name up to this width, such as “etcd-1”, does not wrap at its hyphen. */
const SHORT_NAME = 5;
/** A set has room for so many nodes, so that a newcomer moves nothing. */
const SET_LEAST = 6;
/** In a card that is wider than this, each column gets a little more room. */
const NARROW_CARD = 25;
const SPACING = 0.25;

/**
 * Makes a table that of a card, with the columns of its `ranks`.
 * @param {import('../table/state.js').StateData} data
 * @param {number[][]} [sides] - of a partition, as indices of rows; by default they follow from the cuts
 * @returns {import('../table/state.js').StateData}
 */
export function asCard(data, sides) {
  return { ...data, isCompact: true, card: cardLook(sidesOf(data.frame, sides)) };
}

/** The width of a text that wraps at hyphens and spaces. @param {string} text */
const wrappedWidth = (text) => Math.max(...text.split(/(?<=-)| /).map(textWidth));
/** @param {string} name */
const widthOfName = (name) => (textWidth(name) <= SHORT_NAME ? textWidth(name) : wrappedWidth(name));

/** @type {typeof import('./column-plan.js').planColumns} */
export function planCard(setup, survey, preferences, rows, hostWidth) {
  const names = [...survey.names, ...(setup.parts ?? []).map(({ id }) => id)];
  const nameWidth = PADDING.name + survey.scale * Math.min(NAME_MAX, Math.max(0, ...names.map(widthOfName)));
  let free = hostWidth - nameWidth - PADDING.table;
  /** @type {ReturnType<typeof sizeOf>[]} */
  const chosen = [];
  for (const [index, rank] of [...(preferences.ranks ?? [])].sort((one, other) => one[1] - other[1])) {
    const slot = sizeOf(setup, survey, index, rows);
    if (preferences.choice?.get(index) === false || (rank > 0 && chosen.length > 0 && slot.width > free)) continue;
    free -= slot.width;
    chosen.push(slot);
  }
  /** Shares out a width, which may be negative. @param {number} width @param {(slot: typeof chosen[0]) => number} weigh */
  const share = (width, weigh) => {
    const total = chosen.reduce((sum, slot) => sum + weigh(slot), 0);
    if (total === 0) return;
    for (const slot of chosen) slot.width += (width * weigh(slot)) / total;
    free -= width;
  };
  const slack = chosen.reduce((sum, { width, least }) => sum + width - least, 0);
  if (free < 0) share(Math.max(free, -slack), ({ width, least }) => width - least);
  else {
    if (hostWidth > NARROW_CARD) share(Math.min(free, SPACING * chosen.length), () => 1);
    // A text has been measured, and a log can always show more entries.
    const hasLog = chosen.some(({ kind }) => kind === 'sequence');
    share(free, ({ kind, width, isElastic }) => ((hasLog ? kind === 'sequence' : isElastic) ? width : 0));
    // With room for a name, a cell need not show its label.
    share(Math.min(free, nameWidth), ({ kind }) => Number(kind === 'node' && nameWidth > SHORT + PADDING.name));
  }
  return { nameWidth, slots: inOrder(setup, preferences, chosen) };
}

/**
 * A column's usual width, the `least` that it gives way to, and whether it can use more.
 * @param {Setup} setup @param {Survey} survey @param {number} index @param {Row[]} rows
 */
function sizeOf({ columns }, { names, widths, scale }, index, rows) {
  const { kind, title, chars } = /** @type {Setup['columns'][number]} */ (columns[index]);
  const { word = 0, text = 0 } = widths.get(index) ?? {};
  const short = scale * SHORT;
  const guessed = TEXT_WIDTHS.find((width) => text <= width) ?? Math.min(2 * TEXT_LEAST, Math.max(word, 9));
  const labels = names.length > SLOTS_MAX ? [] : [...chipLabels(names).values()];
  const roles = kind === 'role' ? rows.map(({ cells }) => cells[index]?.values[0] ?? '') : [];
  // A role that is only a little longer than usual takes the cell's padding.
  const longRoles = roles.map(wrappedWidth).filter((width) => width > textWidth(ROLE) + PADDING.cell);
  const content = {
    role: scale * Math.min(TEXT_MAX, Math.max(textWidth(ROLE), ...longRoles)),
    term: Math.max(short, scale * word),
    node: short,
    nodes: scale * Math.max(SET_LEAST, textWidth(labels.join(' '))),
    tally: scale * textWidth(`${names.length} of ${names.length} needed`),
    text: Math.max(short, scale * (chars > 0 ? 0.6 * chars : guessed)),
    bytes: 12,
    sequence: LOG.usual - PADDING.cell,
  }[kind];
  // A long heading wraps once.
  const line =
    textWidth(title) <= TEXT_LEAST ? textWidth(title) : Math.max(textWidth(title) / 1.7, wrappedWidth(title));
  const heading = HEADING_SIZE * scale * line + PADDING.heading;
  const width = Math.max(content + PADDING.cell, heading);
  const isElastic = kind === 'sequence' || kind === 'bytes' || (kind === 'text' && content > TEXT_LEAST / 2);
  const squeezed = kind === 'sequence' ? LOG.least : Math.max(TEXT_LEAST, heading, scale * word + PADDING.cell);
  const least = isElastic && kind !== 'bytes' ? Math.min(width, squeezed) : width;
  return { index, kind, title, width, least, isElastic, isRoomy: false };
}

/** @param {string} text @param {Context} context */
const fits = (text, { width, scale }, beside = 0) => scale * textWidth(text) + beside + PADDING.cell <= width;

/**
 * A value, after its previous one where both fit. A screen reader always gets both.
 * @param {string | null} was @param {string} now @param {Context} context @param {(text: string) => string} [shorten]
 */
function change(was, now, context, shorten = (text) => text) {
  const value = isSomething(now) ? h('span', { text: now }) : none();
  if (!isSomething(was) || was === now) return [value];
  return [fits(shorten(was) + now, context, ARROW) ? wasPart(shorten(was)) : spoken(`${was} is now `), value];
}

/** @type {Record<string, (cell: Cell, context: Context) => (Node | string)[]>} */
const KINDS = {
  role(cell, { row }) {
    const { word, was } = roleWords(cell, row);
    const value = word === '' ? none() : h('span', { class: 'role', text: word });
    return was === null ? [value] : [spoken(`${was} is now `), value];
  },
  term: ({ was, text }, context) => change(was, text, context),
  node({ was, text }, context) {
    const { labels } = context;
    const labelOf = (/** @type {string} */ name) => labels.get(name) ?? name;
    if ([...labels.keys()].every((name) => fits(name, context))) return change(was, text, context);
    const parts = change(was === text ? null : was, labelOf(text), context, labelOf);
    if (labelOf(text) !== text) Object.assign(parts.at(-1) ?? {}, { role: 'img', title: text, ariaLabel: text });
    return parts;
  },
  nodes({ values, was, isChanged }, { labels }) {
    const removed = isChanged && isSomething(was) ? was.split(' ').filter((name) => !values.includes(name)) : [];
    if (values.length + removed.length === 0) return [none()];
    const label = [...values, ...removed.map((name) => `${name} removed`)].join(', ');
    const set = h('span', { class: 'names', role: 'img', title: label, 'aria-label': label });
    if (values.length + removed.length > SLOTS_MAX) set.append(`${values.length} of ${labels.size}`);
    else
      for (const name of new Set([...labels.keys(), ...values])) {
        if (!values.includes(name) && !removed.includes(name)) continue;
        set.append(h(values.includes(name) ? 'span' : 'del', { text: labels.get(name) ?? name }), ' ');
      }
    return [set];
  },
  tally(cell, context) {
    if (cell.drawing?.kind !== 'tally') return cellContent('tally', cell, context);
    const { granted, refused, voters, quorum } = cell.drawing;
    const isReached = granted.length >= quorum;
    const text = isReached ? String(granted.length) : `${granted.length} of ${quorum} needed`;
    const against = refused.length > 0 ? ` Against: ${refused.join(', ')}.` : '';
    const label = `${granted.length} of ${voters} voters, ${quorum} needed. For: ${granted.join(', ') || 'none'}.${against}`;
    const tick = isReached && icon('tick');
    return [h('span', { role: 'img', title: label, 'aria-label': label }, text, tick)];
  },
  text(cell, context) {
    const { was, text, values } = cell;
    // A list marks its added and removed items.
    const isList = values.length > 1 && !values.some((value) => value.includes(' '));
    if (!isSomething(was) || isList || fits(was + text, context, ARROW)) return cellContent('text', cell, context);
    return [spoken(`${was} is now `), ...cellContent('text', { ...cell, was: null }, context)];
  },
};

/**
 * The names of the nodes on each side of a partition; empty if there is none.
 * @param {Pick<Frame, 'rows' | 'cuts'>} frame
 */
export function sidesOf(frame, sides = sidesAt(frame)) {
  return sides.length < 2 ? [] : sides.map((side) => side.map((row) => frame.rows[row]?.name ?? ''));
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

/**
 * The parts of a table that a card draws in its own way.
 * @param {string[][]} sides - with the nodes of all parts
 */
function cardLook(sides) {
  return {
    plan: planCard,
    remark: sides.length > 0 ? `. The network is partitioned: ${sides.map((side) => side.join(', ')).join(' | ')}` : '',
    /** @param {Row[]} rows - of one part @param {readonly string[] | undefined} names - those to show, if not all */
    arrange: (rows, names) => bySide(names?.map((name) => rows.find((row) => row.name === name) ?? '') ?? rows, sides),
    /** @param {string} kind @param {Cell} cell @param {Context} context */
    content: (kind, cell, context) => KINDS[kind]?.(cell, context) ?? cellContent(kind, cell, context),
    /**
     * @param {Row[]} rows
     * @param {import('./column-plan.js').Slot} slot
     * @param {Setup['appearance']} words
     * @param {{scale: number, isViolated: boolean}} context
     * @returns {import('../table/state.js').SequenceLook}
     */
    sequence(rows, { index, width }, words, context) {
      const plan = planLog(rows, index, width - PADDING.log, context);
      return {
        key: JSON.stringify(plan),
        heading: () => h('small', { 'aria-hidden': true, text: shownIndices(plan, words.indexPrefix) }),
        cell: (row) => logCell(row, index, plan, words),
      };
    },
  };
}
