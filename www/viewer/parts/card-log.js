/**
 * A sequence in a card: small boxes side by side, aligned by index over the rows. The card shows the end of the logs and
 * the place where they differ, and a gap stands for the indices that it leaves out. Widths are in em.
 */

import { h } from '../dom.js';
import { termClass } from './chip.js';
import { textWidth } from './column-plan.js';
import { changeAt, conflictOf, differenceOf, firstMismatch, isSame, lastOf, sequencesOf } from './sequence.js';

/** @typedef {import('../shapes.js').Row} Row */
/** @typedef {import('../shapes.js').Setup['appearance']} Words */
/** @typedef {import('./sequence.js').Entry} Entry */
/**
 * One index, or a gap.
 * @typedef {object} Place
 * @property {number} from
 * @property {number} to
 * @property {number} width - includes the space to the next place
 * @property {boolean} [isGap]
 * @property {boolean} [isNarrow] - it holds only no-ops
 * @property {boolean} [hasTerms] - its entries have different terms
 */
/**
 * `spare` is the width that the places leave, and `scale` that of the font.
 * @typedef {{places: Place[], conflict: import('./sequence.js').Window['conflict'], spare: number, scale: number}} LogPlan
 */

/** So many entries at the end are shown before any label gets more than a usual box. No-ops do not count. */
const TAIL = 4;
const WIDTH = { gap: 0.65, noOp: 1.15, usual: 2.6, snapshot: 4.6, most: 12 };
/** What a box needs beside its label, and the size of that label. As in card-table.css. */
const FRAME = 0.4;
const LABEL_SIZE = 0.9;
/** A label keeps clear of its term's number by this much. */
const TERM = 0.35;
/** The size of a note after the boxes, and its margin. As in card-table.css. */
const NOTE_SIZE = 0.86;
const NOTE_MARGIN = 0.35;

/** An entry has no other data than its label to say that it holds no command. @param {Entry} entry */
const isNoOp = ({ label }) => label === 'no-op' || label === '';

/**
 * Chooses the indices to show, and their widths.
 * @param {Row[]} rows
 * @param {number} column
 * @param {number} room
 * @param {{scale?: number, isViolated?: boolean}} [context] - `scale` is that of the font; a violation need not mark a
 *   cell of this column
 * @returns {LogPlan}
 */
export function planLog(rows, column, room, { scale = 1, isViolated = false } = {}) {
  const { entries, changed, overwritten, ends } = survey(rows, column);
  const known = [...entries.keys()].sort((one, other) => other - one);
  const at = (/** @type {number} */ index) => entries.get(index) ?? [];
  const isNarrow = (/** @type {number} */ index) => at(index).length > 0 && at(index).every(isNoOp);
  const hasTerms = (/** @type {number} */ index) => new Set(at(index).map(({ term }) => term)).size > 1;
  /** The width at which no label is cut. @param {number} index */
  const whole = (index) => {
    if (at(index).length === 0) return WIDTH.snapshot;
    if (isNarrow(index)) return WIDTH.noOp;
    const labels = new Set(at(index).flatMap((entry) => (isNoOp(entry) ? [] : entry.label)));
    const label = LABEL_SIZE * scale * Math.max(...[...labels].map(textWidth));
    return Math.min(WIDTH.most, FRAME + label + (hasTerms(index) ? TERM : 0));
  };
  // However wide the font is, a short label is never cut.
  const short = Math.max(WIDTH.usual, FRAME + LABEL_SIZE * scale * textWidth('x=10'));
  const least = (/** @type {number} */ index) => Math.min(short + (hasTerms(index) ? TERM : 0), whole(index));
  const usual = (/** @type {number} */ index) => (isNarrow(index) ? WIDTH.noOp : WIDTH.usual);
  const ample = (/** @type {number} */ index) => Math.max(usual(index), whole(index));

  /** The chosen indices with their widths, the most important first. @type {Map<number, number>} */
  const widths = new Map();
  const free = () => placesOf(widths, known, entries).reduce((rest, { width }) => rest - width, room);
  const add = (/** @type {number | undefined} */ index, widthOf = least) => {
    if (index === undefined || !entries.has(index) || widths.has(index)) return true;
    widths.set(index, widthOf(index));
    if (widths.size === 1 || free() >= 0) return true;
    widths.delete(index);
    return false;
  };
  const conflict = conflictOf(rows, column);
  const mismatch = firstMismatch(rows, column);
  add(conflict?.index ?? (isViolated ? differenceOf(rows, column, overwritten) : mismatch), (index) =>
    Math.min(whole(index), Math.max(WIDTH.usual, room / 2)),
  );
  for (const index of [known[0], mismatch, overwritten]) add(index);
  let counted = 0;
  for (const index of known) {
    if (counted === TAIL || !add(index)) break;
    if (!isNarrow(index)) counted += 1;
  }
  add(changed);
  add(Math.min(...ends));

  const lacking = [...widths].reduce((sum, [index, width]) => sum + Math.max(0, usual(index) - width), 0);
  const share = Math.max(0, Math.min(1, free() / (lacking || 1)));
  for (const [index, width] of widths) widths.set(index, width + share * Math.max(0, usual(index) - width));
  for (const [index, width] of widths) widths.set(index, width + Math.max(0, Math.min(free(), whole(index) - width)));
  for (const index of known) if (!add(index, ample)) break;

  const places = placesOf(widths, known, entries).map((place) =>
    place.isGap ? place : { ...place, isNarrow: isNarrow(place.from), hasTerms: hasTerms(place.from) },
  );
  return { places, conflict, spare: free(), scale };
}

/**
 * What the rows have, or have just lost, at each index. The last index of a snapshot may have no entries.
 * @param {Row[]} rows
 * @param {number} column
 */
function survey(rows, column) {
  /** @type {Map<number, Entry[]>} */
  const entries = new Map();
  const ends = [];
  let [changed, overwritten] = [-1, Infinity];
  for (const row of rows) {
    const sequences = sequencesOf(row, column);
    const { now } = sequences;
    if (!now) continue;
    if (now.entries.length > 0) ends.push(lastOf(now));
    if (now.compacted > 0 && !entries.has(now.compacted)) entries.set(now.compacted, []);
    for (const index of indicesOf(sequences)) {
      const { entry, struck, isChanged } = changeAt(sequences, index);
      const found = [entry, struck].flatMap((one) => one ?? []);
      if (found.length > 0) entries.set(index, (entries.get(index) ?? []).concat(found));
      if (isChanged) changed = Math.max(changed, index);
      if (struck) overwritten = Math.min(overwritten, index);
    }
  }
  return { entries, changed, overwritten, ends };
}

/** @param {ReturnType<typeof sequencesOf>} sequences */
function indicesOf({ now, was }) {
  return [...new Set([now, was].flatMap((one) => one?.entries.map((_, place) => one.first + place) ?? []))];
}

/**
 * The chosen indices from left to right, and the gaps around them.
 * @param {Map<number, number>} widths
 * @param {number[]} known - in descending order
 * @param {Map<number, Entry[]>} entries
 */
function placesOf(widths, known, entries) {
  const [last = 0, first = 0] = [known[0], known.at(-1)];
  /** @type {Place[]} */
  const places = [];
  // A snapshot stands for all indices before it.
  let next = entries.get(first)?.length === 0 && widths.has(first) ? first : Math.min(first, 1);
  const skipTo = (/** @type {number} */ index) => {
    if (index > next) places.push({ from: next, to: index - 1, width: WIDTH.gap, isGap: true });
    next = index + 1;
  };
  for (const [index, width] of [...widths].sort(([one], [other]) => one - other)) {
    skipTo(index);
    places.push({ from: index, to: index, width });
  }
  if (widths.size > 0) skipTo(last + 1);
  return places;
}

/** The indices in view, if any are left out: "#2, 7–9". @param {LogPlan} plan @param {string} prefix */
export function shownIndices({ places }, prefix) {
  if (!places.some(({ isGap }) => isGap)) return '';
  const runs = places.flatMap(({ from, isGap }, place) => {
    if (isGap || (place > 0 && !places[place - 1]?.isGap)) return [];
    const to = (places.slice(place).find((later) => later.isGap)?.from ?? (places.at(-1)?.to ?? 0) + 1) - 1;
    return to > from ? `${from}–${to}` : from;
  });
  return prefix + runs.join(', ');
}

/**
 * A row's boxes. `isLocated`: the row's violation is marked in one of them.
 * @param {Row} row
 * @param {number} column
 * @param {LogPlan} plan
 * @param {Words} words
 */
export function logCell(row, column, { places, conflict, spare, scale }, words) {
  const sequences = sequencesOf(row, column);
  const now = /** @type {import('./sequence.js').Sequence} */ (sequences.now);
  const element = h('div', { class: 'sequence' });
  /** @param {number} width @param {string} kind @param {string} label @param {...(Node | string | false)} content */
  const put = (width, kind, label, ...content) => {
    const slot = h('span', { class: `slot ${kind}`, role: label ? 'img' : null }, ...content);
    if (label) Object.assign(slot, { title: label, ariaLabel: label });
    slot.style.width = `${width.toFixed(2)}em`;
    element.append(slot);
  };
  const note = (/** @type {string} */ text, kind = '') => h('span', { class: `note ${kind}`, text });

  const compacted = places.filter(({ to }) => now.compacted > 0 && to <= now.compacted && to < now.first);
  if (compacted.length > 0) {
    const width = compacted.reduce((sum, place) => sum + place.width, 0);
    const text = width >= WIDTH.snapshot ? 'snapshot' : width >= WIDTH.usual ? 'snap' : '…';
    const label = `Snapshot up to ${words.indexPrefix}${now.compacted}.`;
    put(width, width < WIDTH.usual ? 'gap' : '', label, note(text, 'snapshot'));
  }
  let isLocated = false;
  for (const { from, to, width, isGap, isNarrow, hasTerms } of places.slice(compacted.length)) {
    const name = `${words.indexPrefix}${from}`;
    const { entry, struck, isChanged } = changeAt(sequences, from);
    const due = row.cells[column]?.isFailed && from === conflict?.index && !isGap ? conflict.entry : undefined;
    const shown = entry ?? struck ?? (due?.isCommitted ? due : undefined);
    isLocated ||= due !== undefined;
    if (isGap || from < now.first) {
      const end = Math.min(to, lastOf(now));
      const isHidden = (/** @type {number} */ index) => index >= from && index <= to;
      const hasChange = indicesOf(sequences).some((index) => isHidden(index) && changeAt(sequences, index).isChanged);
      const label = end < from ? '' : `${name}${end > from ? `–${end}` : ''}: not shown.`;
      put(width, hasChange ? 'gap changed' : 'gap', label, label && note('…'));
    } else if (shown) {
      const state = entry?.isCommitted ? words.committedLabel : words.pendingLabel;
      const remarks = [
        entry ? state : struck ? 'removed' : 'missing',
        entry && struck && `overwrites ${describe(struck)}`,
        due?.isCommitted && shown !== due && !struck && !isSame(entry, due) && `should be ${describe(due)}`,
      ];
      const look = entry ? (entry.isCommitted ? 'committed' : '') : 'struck';
      const box = h(
        'span',
        { class: `entry ${termClass(shown.term ?? Math.min(from, 1))} ${look}` },
        !isNarrow && h('b', {}, h('span', { dir: 'ltr', text: isNoOp(shown) ? '·' : shown.label })),
        hasTerms && shown.term !== null && h('small', { text: shown.term }),
      );
      const label = `${name}: ${[describe(shown), ...remarks].filter(Boolean).join(', ')}.`;
      put(width, due ? 'violated' : isChanged ? 'changed' : '', label, box);
    } else put(width, due ? 'violated' : 'blank', '');
  }
  // The end of a log that has fallen behind may lie in a gap.
  const end = lastOf(now);
  if (places.some(({ from, to, isGap }) => isGap && end >= from && end <= to)) {
    let blank = 0;
    for (let last = places.length - 1; element.lastElementChild?.matches('.blank'); last -= 1) {
      element.lastElementChild.remove();
      blank += places[last]?.width ?? 0;
    }
    // Without room for a note, the gap's label still says where the log ends.
    const name = `${words.indexPrefix}${end}`;
    const text = [`ends at ${name}`, name].find(
      (one) => NOTE_MARGIN + NOTE_SIZE * scale * textWidth(one) <= blank + spare,
    );
    if (blank > 0 && text) element.append(note(text));
  }
  return { element, isLocated };
}

/** @param {Entry} entry */
function describe({ label, term }) {
  return `${label || 'no-op'}${term === null ? '' : ` of term ${term}`}`;
}
