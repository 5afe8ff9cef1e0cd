/**
 * A column of logs or chains. All rows show the same window of indices, so equal indices line up vertically.
 */

import { h } from '../dom.js';
import { termClass } from './chip.js';
import { LABEL_CHARS_MAX } from './column-plan.js';

/** @typedef {import('../shapes.js').Cell} Cell */
/** @typedef {import('../shapes.js').Row} Row */
/** @typedef {Extract<import('../shapes.js').Drawing, {kind: 'sequence'}>} Sequence */
/** @typedef {Sequence['entries'][number]} Entry */

/**
 * @typedef {object} Window
 * @property {number[]} indices - the visible indices
 * @property {number[]} wide - the indices that take two slots, to show an overwritten entry beside its replacement
 * @property {number} first - the lowest index at which any row has an entry
 * @property {number} last - the highest such index
 * @property {{index: number, entry: Entry} | null} conflict - the index of a violation, and the entry that should be
 *   there
 */

/** @param {Cell['drawing']} drawing */
export function sequenceOf(drawing) {
  return drawing?.kind === 'sequence' ? drawing : null;
}

/** @param {Sequence | null} sequence @param {number} index */
function entryAt(sequence, index) {
  return sequence?.entries[index - sequence.first];
}

/** @param {Sequence} sequence */
export function lastOf({ first, entries }) {
  return first + entries.length - 1;
}

/** @param {Entry | undefined} one @param {Entry | undefined} other */
export function isSame(one, other) {
  return one?.label === other?.label && one?.term === other?.term;
}

/**
 * A row's sequence, and its previous value if they should be compared. Volatile entries that a crash loses are not
 * shown as overwritten.
 * @param {Row} row
 * @param {number} column
 */
export function sequencesOf({ cells, status }, column) {
  const isIntact = status === 'crashed' && !(cells[column]?.isChanged && cells[column].text !== '');
  const [now, was] = [sequenceOf(cells[column]?.drawing), sequenceOf(cells[column]?.drawingWas)];
  return { now, was: now && !isIntact ? was : null };
}

/**
 * What happened at an index. An entry that is no longer known to be committed, as after a restart, has not changed.
 * @param {{now: Sequence | null, was: Sequence | null}} sequences
 * @param {number} index
 * @returns {{entry?: Entry | undefined, struck?: Entry | undefined, isChanged: boolean}}
 */
export function changeAt({ now, was }, index) {
  const [entry, before] = [entryAt(now, index), entryAt(was, index)];
  if (!now || !was || index < now.first || index < was.first) return { entry, isChanged: false };
  if (isSame(entry, before)) return { entry, isChanged: Boolean(entry?.isCommitted && !before?.isCommitted) };
  return { entry, struck: before, isChanged: true };
}

/**
 * The first index at which a violated cell contradicts a committed entry, or else another violated cell.
 * @param {Row[]} rows
 * @param {number} column
 * @returns {Window['conflict']}
 */
export function conflictOf(rows, column) {
  const failed = rows.flatMap(({ cells }) => (cells[column]?.isFailed && sequenceOf(cells[column].drawing)) || []);
  if (failed.length === 0) return null;
  const all = rows.flatMap((row) => Object.values(sequencesOf(row, column)).flatMap((one) => one ?? []));
  const claims = (/** @type {Sequence[]} */ sequences) =>
    sequences
      .flatMap(({ first, entries }) => entries.map((entry, place) => ({ index: first + place, entry })))
      .sort((one, other) => one.index - other.index);
  /** @param {NonNullable<Window['conflict']>} claim @param {boolean} isRequired */
  const isContradicted = ({ index, entry }, isRequired) =>
    failed.some(
      (one) => index >= one.first && (isRequired || index <= lastOf(one)) && !isSame(entryAt(one, index), entry),
    );
  const committed = claims(all).filter(({ entry }) => entry.isCommitted);
  return (
    committed.find((claim) => isContradicted(claim, false)) ??
    claims(failed).find((claim) => isContradicted(claim, false)) ??
    committed.find((claim) => isContradicted(claim, true)) ??
    null
  );
}

/**
 * The first index at which two of these rows have different entries; Infinity if there is none.
 * @param {Row[]} rows
 * @param {number} column
 */
export function firstMismatch(rows, column) {
  /** @type {Map<number, Entry>} */
  const seen = new Map();
  let found = Infinity;
  for (const { first, entries } of rows.flatMap(({ cells }) => sequenceOf(cells[column]?.drawing) ?? [])) {
    for (const [place, entry] of entries.entries()) {
      if (!seen.has(first + place)) seen.set(first + place, entry);
      if (!isSame(seen.get(first + place), entry)) found = Math.min(found, first + place);
    }
  }
  return found;
}

/**
 * The index that tells most about a violation. That is where the entries of its nodes differ, or else those of any
 * nodes; then the first overwritten one, and then the first that a node lacks.
 * @param {Row[]} rows
 * @param {number} column
 * @param {number} overwritten
 */
export function differenceOf(rows, column, overwritten) {
  const failed = rows.filter(({ cells }) => cells.some(({ isFailed }) => isFailed));
  const ends = rows.flatMap(({ cells }) => sequenceOf(cells[column]?.drawing) ?? []).map(lastOf);
  const lacked = new Set(ends).size > 1 ? Math.min(...ends) + 1 : Infinity;
  return [firstMismatch(failed, column), firstMismatch(rows, column), overwritten, lacked].find(Number.isFinite);
}

/**
 * Chooses the indices to show: the last ones, unless a violation or a change lies before them.
 * @param {Row[]} rows
 * @param {number} column
 * @param {number} capacity - how many slots there are
 * @param {number | null} [start] - the first index, if the user has paged
 * @param {boolean} [isViolated] - the frame has a violation, which need not mark a cell of this column
 * @returns {Window}
 */
export function windowOf(rows, column, capacity, start = null, isViolated = false) {
  let [first, last, changed, overwritten] = [Infinity, -1, -1, Infinity];
  /** @type {Set<number>} */
  const wide = new Set();
  let isMinor = !isViolated;
  for (const row of rows) {
    const sequences = sequencesOf(row, column);
    const { now, was } = sequences;
    if (!now) continue;
    const end = Math.max(lastOf(now), was ? lastOf(was) : -1);
    first = Math.min(first, Math.max(now.first - Number(now.compacted > 0 && now.compacted === now.first - 1), 0));
    last = Math.max(last, end);
    for (
      let index = now.first;
      was && index <= Math.min(end, now.first + 2 * was.entries.length + now.entries.length);
      index += 1
    ) {
      const { entry, struck, isChanged } = changeAt(sequences, index);
      if (isChanged) changed = Math.max(changed, index);
      if (struck) overwritten = Math.min(overwritten, index);
      if (struck && entry && capacity > 1) wide.add(index);
      if (struck && (struck.isCommitted || struck.term !== null)) isMinor = false;
    }
  }
  // A proposal that was merely replaced must not crowd out a later change, which the headline is about.
  if (isMinor && changed > overwritten && changed - overwritten + wide.size >= capacity) {
    wide.clear();
    overwritten = Infinity;
  }
  if (first === Infinity) first = 1;
  const conflict = conflictOf(rows, column);
  const cost = (/** @type {number} */ index) => (wide.has(index) ? 2 : 1);
  /** The lowest index of a full window that ends at `end`. @param {number} end */
  const startFor = (end) => {
    let [index, free] = [end, capacity - cost(end)];
    while (index > first && cost(index - 1) <= free) free -= cost(--index);
    return Math.max(first, index);
  };
  const difference = isViolated ? differenceOf(rows, column, overwritten) : undefined;
  const focus = conflict?.index ?? difference ?? (overwritten < Infinity ? overwritten : changed);
  const tail = startFor(last);
  const around = Math.max(startFor(focus), focus - 1);
  const from = start === null ? (focus >= 0 && focus < tail ? around : tail) : Math.max(first, Math.min(start, tail));
  const indices = [];
  for (
    let index = from, free = capacity;
    index <= Math.max(last, from) && (cost(index) <= free || index === from);
    index += 1
  ) {
    indices.push(index);
    free -= cost(index);
  }
  return { indices, wide: indices.filter((index) => wide.has(index)), first, last, conflict };
}

/**
 * The heading of each index.
 * @param {Window} window
 * @param {string} title - the column's title
 * @param {string} prefix - "#" or "Block "
 */
export function sequenceHeading({ indices, wide }, title, prefix) {
  const slots = indices.map((index, place) => {
    const text = `${place === 0 && prefix === '#' ? `${title} ` : ''}${prefix}${index}`;
    return h('span', { class: wide.includes(index) ? 'slot wide' : 'slot' }, h('span', { text }));
  });
  return h('div', { class: 'sequence', 'aria-hidden': true }, ...slots);
}

/**
 * A row's slots. `isLocated`: the row's violation is marked in one of them.
 * @param {Row} row
 * @param {number} column
 * @param {Window} window
 * @param {import('../shapes.js').Setup['appearance']} words
 */
export function sequenceCell(row, column, { indices, wide, conflict }, words) {
  const sequences = sequencesOf(row, column);
  const now = /** @type {Sequence} */ (sequences.now);
  const violated = row.cells[column]?.isFailed && conflict && indices.includes(conflict.index) ? conflict : null;
  const slots = indices.map((index, place) => {
    const { entry, struck, isChanged } = changeAt(sequences, index);
    const state = index === violated?.index ? 'violated' : isChanged && 'changed';
    const slot = h('span', { class: ['slot', wide.includes(index) && 'wide', state].filter(Boolean).join(' ') });
    const say = (/** @type {string} */ text) => slot.append(h('span', { class: 'visually-hidden', text }));
    const note = (/** @type {string} */ text, kind = '') => slot.append(h('span', { class: `note ${kind}`, text }));
    if (entry || struck) say(` ${words.indexPrefix}${index}: `);
    const lacks = index === violated?.index && !struck && violated.entry.isCommitted && !isSame(entry, violated.entry);
    if (lacks && (!entry || wide.includes(index))) note(`lacks ${shortened(violated.entry.label)} `, 'lacks');
    if (struck && (!entry || wide.includes(index))) {
      slot.append(entryBox(struck, index, 'struck'));
      say(entry ? ' overwritten by ' : ' removed');
    }
    if (struck && entry && wide.includes(index))
      slot.append(h('span', { class: 'to', 'aria-hidden': true, text: '→' }));
    if (entry) {
      slot.append(entryBox(entry, index, entry.isCommitted ? 'committed' : ''));
      say(` ${entry.isCommitted ? words.committedLabel : words.pendingLabel}.`);
    }
    if (slot.firstChild) return slot;
    if (index <= now.compacted && now.compacted > 0) note('snapshot', 'snapshot');
    else if (index < now.first) note('…');
    else if (place === 0 && now.entries.length > 0 && index > now.first) note(`ends at ${lastOf(now)}`);
    else slot.classList.add('blank');
    return slot;
  });
  return { element: h('div', { class: 'sequence' }, ...slots), isLocated: violated !== null };
}

/** @param {string} label */
function shortened(label) {
  return label.length > LABEL_CHARS_MAX ? `${[...label].slice(0, LABEL_CHARS_MAX - 2).join('')}…` : label;
}

/** Entries without a term take the first hue, and index 0 is grey. @param {Entry} entry @param {number} index */
function entryBox({ label, term }, index, state = '') {
  return h(
    'span',
    {
      class: `entry ${termClass(term ?? Math.min(index, 1))} ${state}`,
      title: label.length > LABEL_CHARS_MAX && label,
    },
    h('b', { text: shortened(label) }),
    term !== null && h('small', { text: ` T${term}` }),
  );
}
