/**
 * The contents of the table's cells, by kind. Sequences are in sequence.js.
 */

import { h, icon } from '../dom.js';
import { chip, termClass } from './chip.js';
import { SLOTS_MAX } from './column-plan.js';
import { valueParts, wasPart } from './was-now.js';

/** @typedef {import('../shapes.js').Cell} Cell */
/** @typedef {import('../shapes.js').Row} Row */

/**
 * @typedef {object} CellContext
 * @property {Row} row
 * @property {boolean} isRoomy
 * @property {boolean} [isCard] - a change is set on one line, and equal values of peers are named once
 * @property {Map<string, string>} labels - the chip label of every node, in order
 * @property {string} hue - the class of the row's term
 * @property {{isUnfolded: boolean, onUnfold: (() => void) | null}} fold
 */

/** @typedef {(Node | string | false | null)[]} Content */

/** How many per-node values a cell shows until it is unfolded. */
const PEERS_MAX = 2;
/** A longer previous value is omitted, because it would need its own line. */
const WAS_CHARS_MAX = 8;
/** How many boxes a byte strip has at most; a longer record is scaled down. */
const BOXES_MAX = 20;
/** A longer label of a byte strip wraps. */
const BYTES_LABEL_MAX = 16;

/** @type {Record<string, import('../dom.js').IconName>} */
const ROLE_ICONS = {
  candidate: 'flag',
  joining: 'hourglass',
  crashed: 'bolt',
  left: 'exit',
  paused: 'pause',
  bad: 'alert',
};

/** @type {Record<string, (cell: Cell, context: CellContext) => Content>} */
const KINDS = { role, term, node, nodes, tally, bytes };

/**
 * @param {string} kind
 * @param {Cell} cell
 * @param {CellContext} context
 */
export function cellContent(kind, cell, context) {
  return (KINDS[kind] ?? text)(cell, context).flatMap((part) => part || []);
}

/** @param {string | null} value @returns {value is string} */
export function isSomething(value) {
  return value !== null && value !== '' && value !== '–';
}

export function none() {
  return h('span', { class: 'none', text: '–' });
}

/** @param {string} words */
export function spoken(words) {
  return h('span', { class: 'visually-hidden', text: words });
}

/**
 * A node's role, and its previous one if that differs. A node that is down shows that instead of a role.
 * @param {Cell} cell @param {Row} row
 */
export function roleWords(cell, { status, statusWas }) {
  const isDown = (/** @type {string} */ one) => one === 'crashed' || one === 'left';
  // The text of a role may start with a symbol.
  const plain = (/** @type {string} */ text) => text.replace(/^[^\p{L}\p{N}]+ /u, '');
  const word = isDown(status) ? status : plain(cell.values[0] ?? cell.text);
  const was = isDown(statusWas) ? statusWas : plain(cell.was ?? '');
  return { word, was: isSomething(was) && was !== word ? was : null };
}

/** @param {Cell} cell @param {CellContext} context */
function role(cell, { row, isRoomy }) {
  const { word, was } = roleWords(cell, row);
  const tone = ['crashed', 'left', 'paused'].includes(row.status) ? row.status : cell.tone;
  const sign = tone === 'leader' ? h('span', { class: 'crown' }, icon('crown')) : icon(ROLE_ICONS[tone] ?? 'ring');
  return [
    was !== null && wasPart(was, !isRoomy),
    word === '' ? none() : h('span', { class: `role tone-${tone}` }, sign, word),
  ];
}

/** @param {Cell} cell @param {CellContext} context */
function term(cell, context) {
  if (!/^\d+$/.test(cell.text)) return text(cell, context);
  return [
    isSomething(cell.was) && wasPart(cell.was, cell.was.length + cell.text.length > 2),
    h('span', { class: `term ${termClass(Number(cell.text))}` }, cell.text),
  ];
}

/** @param {Cell} cell @param {CellContext} context */
function node(cell, context) {
  const { labels, isRoomy } = context;
  if (isSomething(cell.text) && !labels.has(cell.text)) return text(cell, context);
  const was = isSomething(cell.was) && wasPart(labels.get(cell.was) ?? cell.was);
  if (!isSomething(cell.text)) return [was, none()];
  const hasName = isRoomy && labels.get(cell.text) !== cell.text;
  return [was, chip(cell.text, labels), hasName && h('span', { 'aria-hidden': true, text: cell.text })];
}

/** @param {Cell} cell @param {CellContext} context */
function nodes(cell, { labels }) {
  const now = new Set(cell.values);
  const before = new Set(isSomething(cell.was) ? cell.was.split(' ') : cell.isChanged ? [] : now);
  const removed = [...before].filter((name) => !now.has(name));
  if (now.size + removed.length === 0) return [none()];
  if (labels.size <= SLOTS_MAX) return [nodeSet(labels, now, new Set(removed))];
  if (now.size + removed.length <= 5) {
    const chips = [
      ...[...now].map((name) => chip(name, labels)),
      ...removed.map((name) => chip(name, labels, 'removed')),
    ];
    return [h('span', { class: 'node-set' }, ...chips)];
  }
  const names = cell.values.join(', ');
  const [added] = cell.values.filter((name) => !before.has(name));
  const [lost] = removed;
  return [
    h('span', { title: names, text: `${now.size} nodes` }, spoken(`: ${names}`)),
    added !== undefined && now.size === before.size - removed.length + 1 && chip(added, labels),
    lost !== undefined && removed.length === 1 && chip(lost, labels, 'removed'),
  ];
}

/**
 * One fixed slot per node: a chip if it is in the set, a struck chip if it was removed, and otherwise a dot.
 * @param {Map<string, string>} labels
 * @param {Set<string>} members
 * @param {Set<string>} [removed]
 */
export function nodeSet(labels, members, removed) {
  const slots = [...labels.keys()].map((name) => {
    if (members.has(name)) return chip(name, labels);
    return removed?.has(name) ? chip(name, labels, 'removed') : h('i', { class: 'node-chip empty' });
  });
  return h('span', { class: 'node-set' }, ...slots);
}

/** @param {Cell} cell @param {CellContext} context */
function tally({ drawing, drawingWas }, { row, labels, hue, isRoomy }) {
  if (drawing?.kind !== 'tally') {
    // Without a label, the winner's cleared votes would look lost.
    const hasWon = row.cells.some(({ tone, isChanged }) => tone === 'leader' && isChanged);
    return [drawingWas ? h('span', { class: 'none', text: hasWon ? 'won' : 'cleared' }) : none()];
  }
  const { granted, refused, voters, quorum } = drawing;
  const count =
    granted.length >= quorum ? [icon('tick'), spoken('quorum reached')] : [`${granted.length} of ${quorum} needed`];
  if (Math.max(voters, labels.size) > SLOTS_MAX) {
    const meter = h('i', { class: 'meter', title: granted.join(', ') });
    meter.style.setProperty('--share', String(granted.length / voters));
    meter.style.setProperty('--quorum', String(quorum / voters));
    const total = granted.length >= quorum && `${granted.length} `;
    return [h('span', { class: `tally ${hue}` }, meter, h('span', {}, total, ...count))];
  }
  const open = Array.from({ length: voters - granted.length - refused.length }, () =>
    h('i', { class: 'node-chip open' }),
  );
  const slots = [
    ...granted.map((name) => chip(name, labels)),
    ...open,
    ...refused.map((name) => chip(name, labels, 'refused')),
  ];
  slots.splice(quorum, 0, h('i', { class: 'quorum' }));
  return [
    h('span', { class: `tally ${hue}` }, ...slots, h('span', { class: !isRoomy && 'visually-hidden' }, ...count)),
  ];
}

/** @param {Cell} cell @param {CellContext} context */
function bytes({ drawing }, { labels }) {
  if (drawing?.kind !== 'bytes') return [none()];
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

/** @param {Cell} cell @param {CellContext} context @returns {Content} */
function text(cell, { labels, fold, isRoomy, isCard }) {
  const peers = byPeer(cell.values, labels);
  const isAbove = !isRoomy && !isCard && (cell.was?.length ?? 0) + cell.text.length > 4;
  const before = byPeer(cell.was?.split(' ') ?? [], labels) ?? [];
  // A card shows no earlier values of peers.
  const hasWas = isSomething(cell.was) && !(isCard && before.length > 0);
  if (!peers) return isSomething(cell.text) || hasWas ? valueParts(cell, { ...fold, isAbove }) : [none()];
  const isOnly = (/** @type {[string, string][]} */ all, /** @type {string} */ name) =>
    all.filter(([other]) => other === name).length === 1;
  const all = peers.map(([name, value]) => {
    const was = isOnly(peers, name) && isOnly(before, name) ? before.find(([other]) => other === name)?.[1] : undefined;
    return { name, value, was: was === value ? undefined : was, isNew: cell.isChanged && was !== value };
  });
  // A cell that has a value for each of three nodes is not folded, since “+1” would take the third one's place.
  const most = all.length === labels.size && all.length === PEERS_MAX + 1 ? all.length : PEERS_MAX;
  // A card cannot be unfolded, so it names each value once, after all the nodes that have it.
  const isBrief = all.length <= SLOTS_MAX && new Set(all.map(({ value }) => value)).size <= PEERS_MAX + 1;
  if (isBrief && (isCard || (!fold.onUnfold && all.length > most))) return byValue(peers, labels, cell.tone);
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
