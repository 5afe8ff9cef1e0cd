/**
 * The contents of the table's cells, by kind. They are plain text until they change. Sequences are in log.js.
 */

import { ARROW, CHIP, PADDING } from './widths.js';
import { h, icon } from '../dom.js';
import { SLOTS_MAX, chip, termClass } from '../parts/chip.js';
import { roleIcon } from '../parts/role-icon.js';
import { textWidth } from '../parts/text-width.js';
import { valueParts, wasPart } from '../parts/was-now.js';

/** @import { Cell, Row } from '../shapes.js' */

/**
 * @typedef {object} Context
 * @property {Row} row
 * @property {boolean} isLarge
 * @property {Map<string, string>} labels - the chip label of every node, in order
 * @property {string} hue - the class of the row's term
 * @property {{isUnfolded: boolean, onUnfold: (() => void) | null}} fold
 * @property {number} width - of the column, in em
 * @property {number} scale - of the font
 */

/** @typedef {(Node | string | false | null)[]} Content */

/** How many per-node values a cell shows until it is unfolded. */
const PEERS_MAX = 2;
/** A longer previous value is omitted, because it would need its own line. */
const WAS_CHARS_MAX = 8;
/** In a large table a term has a background, which is wider than its digits by so many em. */
const TERM_PADDING = 0.8;
/** How many boxes a byte strip has at most; a longer record is scaled down. */
const BOXES_MAX = 20;
/** A longer label of a byte strip wraps. */
const BYTES_LABEL_MAX = 16;

/** @param {string} kind @param {Cell} cell @param {Context} context */
export function cellContent(kind, cell, context) {
  return (KINDS[kind] ?? textParts)(cell, context).flatMap((part) => part || []);
}

/** @param {string | null} value @returns {value is string} */
function isSomething(value) {
  return value !== null && value !== '' && value !== '–';
}

function none() {
  return h('span', { class: 'none', text: '–' });
}

/** @param {string} words */
function spoken(words) {
  return h('span', { class: 'visually-hidden', text: words });
}

/**
 * A node's role, and its previous one if that differs. A node that is down shows that instead of a role.
 * @param {Cell} cell @param {Row} row
 */
function roleWords(cell, { status, statusWas }) {
  const isDown = (/** @type {string} */ one) => one === 'crashed' || one === 'left';
  // The text of a role may start with a symbol.
  const plain = (/** @type {string} */ text) => text.replace(/^[^\p{L}\p{N}]+ /u, '');
  const word = isDown(status) ? status : plain(cell.values[0] ?? cell.text);
  const was = isDown(statusWas) ? statusWas : plain(cell.was ?? '');
  return { word, was: isSomething(was) && was !== word ? was : null };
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

/** @type {Record<string, (cell: Cell, context: Context) => Content>} */
const KINDS = {
  role(cell, context) {
    const { word, was } = roleWords(cell, context.row);
    const sign = context.isLarge && icon(roleIcon(context.row.status, cell.tone) ?? 'ring');
    const value = word === '' ? none() : h('span', { class: `role tone-${cell.tone}` }, sign, word);
    if (was === null) return [value];
    return [
      context.isLarge && fits(was + word, context, ARROW + CHIP) ? wasPart(was) : spoken(`${was} is now `),
      value,
    ];
  },
  term({ was, text }, context) {
    const parts = change(was, text, context.isLarge ? { ...context, width: context.width - TERM_PADDING } : context);
    if (/^\d+$/.test(text)) parts.at(-1)?.classList.add('term', termClass(Number(text)));
    return parts;
  },
  node({ was, text }, context) {
    const { labels } = context;
    const labelOf = (/** @type {string} */ name) => labels.get(name) ?? name;
    const isNamed = [...labels.keys()].every((name) => fits(name, context));
    if (context.isLarge && labels.has(text) && (!isNamed || labelOf(text) === text)) {
      if (!isSomething(was) || was === text) return [chip(text, labels)];
      const hasRoom = fits(labelOf(was), context, ARROW + CHIP);
      return [hasRoom ? wasPart(labelOf(was)) : spoken(`${was} is now `), chip(text, labels)];
    }
    if (isNamed) return change(was, text, context);
    const parts = change(was === text ? null : was, labelOf(text), context, labelOf);
    if (labelOf(text) !== text) Object.assign(parts.at(-1) ?? {}, { role: 'img', title: text, ariaLabel: text });
    return parts;
  },
  nodes({ values, was, isChanged }, context) {
    const { labels, isLarge } = context;
    const removed = isChanged && isSomething(was) ? was.split(' ').filter((name) => !values.includes(name)) : [];
    if (values.length + removed.length === 0) return [none()];
    const label = [...values, ...removed.map((name) => `${name} removed`)].join(', ');
    const set = h('span', { class: 'names', role: 'img', title: label, 'aria-label': label });
    if (values.length + removed.length > SLOTS_MAX) set.append(`${values.length} of ${labels.size}`);
    else if (isLarge && labels.size <= SLOTS_MAX && fits('', context, CHIP * labels.size))
      for (const name of labels.keys()) {
        const isListed = values.includes(name) || removed.includes(name);
        set.append(
          isListed ? chip(name, labels, values.includes(name) ? '' : 'removed') : h('i', { class: 'node-chip empty' }),
        );
      }
    else
      for (const name of new Set([...labels.keys(), ...values])) {
        if (!values.includes(name) && !removed.includes(name)) continue;
        set.append(h(values.includes(name) ? 'span' : 'del', { text: labels.get(name) ?? name }), ' ');
      }
    return [set];
  },
  tally(cell, context) {
    if (!cell.drawing) {
      // Without a label, the winner's cleared votes would look lost.
      const hasWon = context.row.cells.some(({ tone, isChanged }) => tone === 'leader' && isChanged);
      return [isSomething(cell.was) ? h('span', { class: 'none', text: hasWon ? 'won' : 'cleared' }) : none()];
    }
    const { granted, refused, voters, quorum } = cell.drawing;
    const isReached = granted.length >= quorum;
    const text = isReached ? String(granted.length) : `${granted.length} of ${quorum} needed`;
    const against = refused.length > 0 ? ` Against: ${refused.join(', ')}.` : '';
    const label = `${granted.length} of ${voters} voters, ${quorum} needed. For: ${granted.join(', ') || 'none'}.${against}`;
    const tick = isReached && icon('tick');
    const chips = [
      ...granted.map((name) => chip(name, context.labels)),
      ...refused.map((name) => chip(name, context.labels, 'refused')),
    ];
    const hasChips =
      context.isLarge && voters <= SLOTS_MAX && fits(text, context, CHIP * (chips.length + Number(isReached)));
    const look = { class: `tally ${context.hue}`, role: 'img', title: label, 'aria-label': label };
    return [h('span', look, ...(hasChips ? chips : []), text, tick)];
  },
  bytes,
  text(cell, context) {
    const { was, text, values } = cell;
    // A list marks its added and removed items.
    const isList = values.length > 1 && !values.some((value) => value.includes(' '));
    if (!isSomething(was) || isList || fits(was + text, context, ARROW)) return textParts(cell, context);
    return [spoken(`${was} is now `), ...textParts({ ...cell, was: null }, context)];
  },
};

/** @param {Cell} cell @param {Context} context */
function bytes({ drawing }, { labels }) {
  if (!drawing) return [none()];
  const { peer, label, fields, read } = drawing;
  const boxes = [];
  let start = 0;
  for (const [place, length] of fields.entries()) {
    const count = Math.min(length, Math.max(1, BOXES_MAX - boxes.length));
    for (let box = 1; box <= count; box += 1) {
      const isRead = start + (box * length) / count <= read;
      boxes.push(h('i', { class: `${place === 0 ? 't3' : 't2'}${isRead ? ' read' : ''}${box === 1 ? ' field' : ''}` }));
    }
    start += length;
  }
  const words = h('span', { class: label.length > BYTES_LABEL_MAX && 'bytes-words', text: label });
  return [labels.size > 2 && chip(peer, labels), h('span', { class: 'bytes' }, ...boxes), words];
}

/** @param {Cell} cell @param {Context} context @returns {Content} */
function textParts(cell, { labels, fold, isLarge }) {
  const peers = byPeer(cell.values, labels);
  const before = byPeer(cell.was?.split(' ') ?? [], labels) ?? [];
  // A small table shows no earlier values of peers.
  const hasWas = isSomething(cell.was) && (isLarge || before.length === 0);
  if (!peers) return isSomething(cell.text) || hasWas ? valueParts(cell, fold) : [none()];
  const isOnly = (/** @type {[string, string][]} */ all, /** @type {string} */ name) =>
    all.filter(([other]) => other === name).length === 1;
  const all = peers.map(([name, value]) => {
    const was = isOnly(peers, name) && isOnly(before, name) ? before.find(([other]) => other === name)?.[1] : undefined;
    return { name, value, was: was === value ? undefined : was, isNew: cell.isChanged && was !== value };
  });
  // A cell that has a value for each of three nodes is not folded, since “+1” would take the third one's place.
  const most = all.length === labels.size && all.length === PEERS_MAX + 1 ? all.length : PEERS_MAX;
  // A small table cannot be unfolded, so it names each value once, after all the nodes that have it.
  const isBrief = all.length <= SLOTS_MAX && new Set(all.map(({ value }) => value)).size <= PEERS_MAX + 1;
  if (isBrief && !isLarge) return byValue(peers, labels, cell.tone);
  const latest = new Set([...all.filter(({ isNew }) => !isNew), ...all.filter(({ isNew }) => isNew)].slice(-most));
  const shown = fold.isUnfolded ? all : all.filter((one) => latest.has(one));
  const parts = shown.map(({ name, value, was }) =>
    h(
      'span',
      { class: `peer tone-${cell.tone}` },
      chip(name, labels),
      was !== undefined && was.length <= WAS_CHARS_MAX && wasPart(was),
      h('span', { text: value }),
    ),
  );
  if (all.length <= most || (fold.isUnfolded && !fold.onUnfold)) return parts;
  const more = fold.isUnfolded ? 'fewer' : `+${all.length - PEERS_MAX}`;
  if (!fold.onUnfold) return [...parts, more];
  const toggle = h('button', {
    type: 'button',
    class: 'link fold',
    'aria-expanded': String(fold.isUnfolded),
    text: more,
  });
  toggle.addEventListener('click', fold.onUnfold);
  return [...parts, toggle];
}

/** @param {[string, string][]} peers @param {Map<string, string>} labels @param {string} tone */
function byValue(peers, labels, tone) {
  return [...new Set(peers.map(([, value]) => value))].map((value) => {
    const names = peers.flatMap(([name, own]) => (own === value ? name : []));
    const chips = [...new Set(names)].sort().flatMap((name) => {
      const { length } = names.filter((other) => other === name);
      return length > 1 ? [chip(name, labels), h('small', { text: `×${length}` })] : [chip(name, labels)];
    });
    return h('span', { class: `peer tone-${tone}` }, ...chips, h('span', { text: value }));
  });
}

/**
 * Splits values of the form "node:text"; null unless all have that form.
 * @param {string[]} values
 * @param {Map<string, string>} labels
 * @returns {[string, string][] | null}
 */
function byPeer(values, labels) {
  const pairs = values.map((value) => /^([^:]+):(.+)$/s.exec(value) ?? []);
  const isAll = pairs.length > 0 && pairs.every(([, name = '']) => labels.has(name));
  return isAll ? pairs.map(([, name = '', value = '']) => [name, value]) : null;
}
