/**
 * A sequence in a card: small boxes side by side, aligned by index over the rows. The card shows the end of the logs and
 * the place where they differ, and a gap stands for the indices that it leaves out. Widths are in em.
 */

import { h } from '../dom.js';
import { termClass } from '../parts/chip.js';
import { textWidth } from '../parts/text-width.js';

/** @import { Card, Cell, Drawing, Entry, LogFocus } from '../shapes.js' */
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
 * @typedef {{places: Place[], conflict: LogFocus['conflict'], spare: number, scale: number, isLarge: boolean}} LogPlan
 */

/** So many entries at the end are shown before any label gets more than a usual box. No-ops do not count. */
const TAIL = 4;
const WIDTH = { gap: 0.65, noOp: 1.15, usual: 2.6, large: 3.6, snapshot: 4.6, most: 12 };
/** What the column needs beside its boxes. */
const PADDING = 0.15;
/** What a box needs beside its label, and the size of that label. As in table.css. */
const FRAME = 0.4;
const LABEL_SIZE = 0.9;
/** A label keeps clear of its term's number by this much. */
const TERM = 0.35;
/** The size of a note after the boxes, and its margin. As in table.css. */
const NOTE_SIZE = 0.86;
const NOTE_MARGIN = 0.35;

/** An entry has no other data than its label to say that it holds no command. @param {Entry} entry */
const isNoOp = ({ label }) => label === 'no-op' || label === '';

/**
 * Chooses the indices to show, and their widths.
 * @param {Pick<Card, 'rows' | 'columns'>} card
 * @param {number} column
 * @param {number} width
 * @param {{scale?: number, isLarge?: boolean | undefined}} [context] - `scale` is that of the font; a large table has wider
 *   boxes, each with its term
 * @returns {LogPlan}
 */
export function planLog({ rows, columns }, column, width, { scale = 1, isLarge = false } = {}) {
  const { difference = null, important = [], further = [], conflict = null } = columns[column]?.focus ?? {};
  const entries = entriesOf(rows.flatMap(({ cells }) => cells[column] ?? []));
  const room = width - PADDING;
  const box = isLarge ? WIDTH.large : WIDTH.usual;
  const known = [...entries.keys()].sort((one, other) => other - one);
  const at = (/** @type {number} */ index) => entries.get(index) ?? [];
  const isNarrow = (/** @type {number} */ index) => !isLarge && at(index).length > 0 && at(index).every(isNoOp);
  const hasTerms = (/** @type {number} */ index) => isLarge || new Set(at(index).map(({ term }) => term)).size > 1;
  /** The width at which no label is cut. @param {number} index */
  const whole = (index) => {
    if (at(index).length === 0) return WIDTH.snapshot;
    if (isNarrow(index)) return WIDTH.noOp;
    const labels = new Set(at(index).flatMap((entry) => (isNoOp(entry) && !isLarge ? [] : entry.label)));
    const label = LABEL_SIZE * scale * Math.max(...[...labels].map(textWidth));
    return Math.min(WIDTH.most, FRAME + label + (hasTerms(index) ? TERM : 0));
  };
  // However wide the font is, a short label is never cut.
  const short = Math.max(box, FRAME + LABEL_SIZE * scale * textWidth('x=10'));
  const least = (/** @type {number} */ index) =>
    Math.min(short + (hasTerms(index) ? TERM : 0), Math.max(whole(index), isLarge ? box : 0));
  const usual = (/** @type {number} */ index) => (isNarrow(index) ? WIDTH.noOp : box);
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
  add(difference ?? undefined, (index) => Math.max(least(index), Math.min(whole(index), Math.max(box, room / 2))));
  for (const index of important) add(index);
  let counted = 0;
  for (const index of known) {
    if (counted === TAIL || !add(index)) break;
    if (!isNarrow(index)) counted += 1;
  }
  for (const index of further) add(index);

  const lacking = [...widths].reduce((sum, [index, width]) => sum + Math.max(0, usual(index) - width), 0);
  const share = Math.max(0, Math.min(1, free() / (lacking || 1)));
  for (const [index, width] of widths) widths.set(index, width + share * Math.max(0, usual(index) - width));
  for (const [index, width] of widths) widths.set(index, width + Math.max(0, Math.min(free(), whole(index) - width)));
  for (const index of known) if (!add(index, ample)) break;

  const places = placesOf(widths, known, entries).map((place) =>
    place.isGap ? place : { ...place, isNarrow: isNarrow(place.from), hasTerms: hasTerms(place.from) },
  );
  return { places, conflict, spare: free(), scale, isLarge };
}

/**
 * What the rows have, or have just lost, at each index. The last index of a snapshot may have no entries.
 * @param {Cell[]} cells
 */
function entriesOf(cells) {
  /** @type {Map<number, Entry[]>} */
  const entries = new Map();
  const at = (/** @type {number} */ index) => entries.get(index) ?? entries.set(index, []).get(index);
  for (const { drawing, changes } of cells) {
    if (!drawing) continue;
    if (drawing.compacted > 0) at(drawing.compacted);
    for (const [place, entry] of drawing.entries.entries()) at(drawing.first + place)?.push(entry);
    for (const { index, struck } of changes) if (struck) at(index)?.push(struck);
  }
  return entries;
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

/**
 * What follows the column's title. A large table has each index above its boxes.
 * @param {LogPlan} plan @param {string} title @param {string} prefix - "#" or "Block "
 */
export function logHeading(plan, title, prefix) {
  if (!plan.isLarge) return h('small', { 'aria-hidden': true, text: shownIndices(plan, prefix) });
  const first = plan.places.find(({ isGap }) => !isGap);
  const slots = plan.places.map((place) => {
    const name = place === first && prefix === '#' ? `${title} #` : prefix;
    const slot = h('span', { class: 'slot', text: place.isGap ? '' : name + place.from });
    slot.style.width = `${place.width.toFixed(2)}em`;
    return slot;
  });
  return h('div', { class: 'sequence', 'aria-hidden': true }, ...slots, !first && title);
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
 * @param {Cell} cell
 * @param {LogPlan} plan
 * @param {Pick<Card, 'indexPrefix' | 'committedLabel' | 'pendingLabel'>} words
 */
export function logCell({ drawing, changes, isFailed }, { places, conflict, spare, scale, isLarge }, words) {
  const now = /** @type {Drawing} */ (drawing);
  const last = now.first + now.entries.length - 1;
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
    const entry = now.entries[from - now.first];
    const change = changes.find(({ index }) => index === from);
    const struck = change?.struck;
    const due = isFailed && from === conflict?.index && !isGap ? conflict.entry : undefined;
    const shown = entry ?? struck ?? (due?.isCommitted ? due : undefined);
    isLocated ||= due !== undefined;
    if (isGap || from < now.first) {
      const end = Math.min(to, last);
      const hasChange = changes.some(({ index }) => index >= from && index <= to);
      const label = end < from ? '' : `${name}${end > from ? `–${end}` : ''}: not shown.`;
      put(width, hasChange ? 'gap changed' : 'gap', label, label && note('…'));
    } else if (shown) {
      const state = entry?.isCommitted ? words.committedLabel : words.pendingLabel;
      const remarks = [
        entry ? state : struck ? 'removed' : 'missing',
        entry && struck && `overwrites ${describe(struck)}`,
        due?.isCommitted &&
          shown !== due &&
          !struck &&
          describe(shown) !== describe(due) &&
          `should be ${describe(due)}`,
      ];
      const look = entry ? (entry.isCommitted ? 'committed' : '') : 'struck';
      const box = h(
        'span',
        { class: `entry ${termClass(shown.term ?? Math.min(from, 1))} ${look}` },
        !isNarrow && h('b', {}, h('span', { dir: 'ltr', text: isNoOp(shown) && !isLarge ? '·' : shown.label })),
        hasTerms && shown.term !== null && h('small', { text: shown.term }),
      );
      const label = `${name}: ${[describe(shown), ...remarks].filter(Boolean).join(', ')}.`;
      put(width, due ? 'violated' : change ? 'changed' : '', label, box);
      // After the last box there may be room for the entry that it has overwritten.
      const was = entry && struck && struck.label !== entry.label && to === places.at(-1)?.to ? struck.label : '';
      if (was && NOTE_MARGIN + NOTE_SIZE * scale * textWidth(`was ${was}`) <= spare) element.append(note(`was ${was}`));
    } else put(width, due ? 'violated' : 'blank', '');
  }
  // The end of a log that has fallen behind may lie in a gap.
  if (places.some(({ from, to, isGap }) => isGap && last >= from && last <= to)) {
    let blank = 0;
    for (let place = places.length - 1; element.lastElementChild?.matches('.blank'); place -= 1) {
      element.lastElementChild.remove();
      blank += places[place]?.width ?? 0;
    }
    // Without room for a note, the gap's label still says where the log ends.
    const name = `${words.indexPrefix}${last}`;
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
