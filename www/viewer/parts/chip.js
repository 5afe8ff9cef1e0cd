/**
 * The node chip: a small disc with the shortest label that distinguishes a node from the others.
 */

import { h } from '../dom.js';

/** With more nodes than this, sets and tallies show counts instead of one slot per node. */
export const SLOTS_MAX = 7;
/** A chip has room for this many characters. */
const LABEL_MAX = 3;

/** @type {{key: string, labels: Map<string, string>}} */
let cached = { key: '', labels: new Map() };

/**
 * The chip label of each name: "Aïcha" → "A", "Jean" beside "Jo" → "Je", "s1" → "s1", "node12" → "12". The labels
 * are distinct.
 * @param {string[]} names
 * @returns {Map<string, string>}
 */
export function chipLabels(names) {
  const key = names.join('\n');
  if (cached.key === key) return cached.labels;
  const labels = new Map();
  const taken = new Set(names.filter((name) => [...name].length <= 2));
  for (const [index, name] of names.entries()) {
    const isFree = (/** @type {string | undefined} */ label) => label !== undefined && !taken.has(label);
    const label = taken.has(name) ? name : (candidates(name, names).find(isFree) ?? `#${index + 1}`);
    labels.set(name, label);
    taken.add(label);
  }
  cached = { key, labels };
  return labels;
}

/** The labels that a name may get, best first. @param {string} name @param {string[]} names */
function candidates(name, names) {
  const [first = '', ...rest] = [...name];
  const prefixes = Array.from({ length: LABEL_MAX }, (_, length) => first + rest.slice(0, length).join(''));
  const isUnique = (/** @type {string} */ prefix) => !names.some((other) => other !== name && other.startsWith(prefix));
  const number = /\d{1,3}$/.exec(name)?.[0];
  const initial = /[-_ ](.)/u.exec(name)?.[1];
  return [
    number && (number.length === 1 ? first + number : number),
    number && first + number.slice(-2),
    ...prefixes.filter(isUnique),
    initial && first + initial,
    ...rest.toReversed().map((letter) => first + letter),
  ];
}

/**
 * A node's chip. Screen readers get the full name.
 * @param {string} name
 * @param {Map<string, string>} labels - from `chipLabels`
 * @param {'' | 'removed' | 'refused'} [state]
 */
export function chip(name, labels, state = '') {
  const text = labels.get(name) ?? [...name].slice(0, 2).join('');
  const className = ['node-chip', state, [...text].length > 2 && 'long'].filter(Boolean).join(' ');
  const label = state ? `${name} ${state}` : name;
  return h('i', { class: className, role: 'img', 'aria-label': label, title: label, text });
}

/** The class that colours a term: `t0` before the first, then `t1` to `t5`, repeating. @param {number} term */
export function termClass(term) {
  return term > 0 ? `t${((term - 1) % 5) + 1}` : 't0';
}
