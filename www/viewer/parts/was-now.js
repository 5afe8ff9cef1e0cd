/**
 * A cell as text: "was → now", or a list with its added and removed words marked. A long list shows only its ends
 * until it is unfolded.
 */

import { h, icon, toneIcon } from '../dom.js';

/** @typedef {Pick<import('../shapes.js').Cell, 'text' | 'was' | 'values' | 'tone' | 'isChanged'>} Cell */
/** @typedef {{word: string, kind: 'same' | 'gone' | 'new'}} MarkedWord */

/** Longer lists show only their first and last items. */
const WORDS_MAX = 12;
const ITEM_CHARS_MAX = 20;
const WORDS_FIRST = 3;
const WORDS_LAST = 5;
/** Longer lists are not diffed item by item. */
const COMPARED_MAX = 200;
/** The text of a long list may start with the number of items that it omits. */
const OMITTED = /^…\d+$/;

/**
 * @param {Cell} cell
 * @param {{isUnfolded: boolean, onUnfold: (() => void) | null}} look - without `onUnfold` a folded
 *   list has no button
 * @returns {HTMLElement[]}
 */
export function valueParts(cell, { isUnfolded, onUnfold }) {
  const list = listOf(cell);
  if (list)
    return [
      h(
        'span',
        { class: 'list' },
        ...folded(list, isUnfolded, onUnfold).flatMap((one) => ['word' in one ? wordOf(one) : one, ' ']),
      ),
    ];
  const value = h('span', { class: `value ${cell.tone === '' ? '' : `tone-${cell.tone}`}`.trim() });
  const sign = toneIcon(cell.tone);
  // Some texts already start with a symbol.
  if (sign && /^[\p{L}\p{N}]/u.test(cell.text)) value.append(icon(sign));
  value.append(cell.text === '' ? '–' : cell.text);
  if (!cell.isChanged || cell.was === null || ['', '–', cell.text].includes(cell.was)) return [value];
  return [wasPart(cell.was), value];
}

/**
 * The previous value and the arrow that precede a new value.
 * @param {string} text
 */
export function wasPart(text) {
  return h(
    'span',
    { class: 'was' },
    h('del', { text }),
    h('span', { class: 'to', 'aria-hidden': true, text: ' → ' }),
    h('span', { class: 'visually-hidden', text: ' is now ' }),
  );
}

/** @param {MarkedWord} word */
function wordOf({ word: whole, kind }) {
  // A long item breaks at its own spaces rather than inside a word.
  const word = whole.length > ITEM_CHARS_MAX ? whole.replaceAll('\u00a0', ' ') : whole;
  // In a table an arrow means a change, so one that is part of the value is spelled out.
  if (word === '→' && kind !== 'gone') return h('i', { text: 'then' });
  // A separator is not an item, so it is never marked.
  if (!/[\p{L}\p{N}]/u.test(word)) return kind === 'gone' ? '' : h('span', { text: word });
  if (kind === 'gone') return h('del', { class: 'gone', text: word });
  return kind === 'new' ? h('ins', { text: `+${word}` }) : h('span', { text: word });
}

/**
 * Splits a cell into list items and marks the changes. Returns null for a single value.
 * @param {Cell} cell
 * @returns {MarkedWord[] | null}
 */
export function listOf({ text, was, values, tone, isChanged }) {
  // A value that contains a space is indistinguishable from two values.
  if (tone !== '' || values.some((value) => value.includes(' '))) return null;
  const now = wordsOf(text);
  if (isChanged && was !== null && was !== '') {
    const before = wordsOf(was);
    if (before.length + now.length <= 2) return null;
    const [first = '', ...latest] = now;
    if (!OMITTED.test(first) || values.includes(first)) return compareLists(before, now);
    // An item that has only moved out of view is not gone, and the count of those is no item.
    const compared = before.filter((word) => !OMITTED.test(word) && (latest.includes(word) || !values.includes(word)));
    return [{ word: first, kind: 'same' }, ...compareLists(compared, latest)];
  }
  return now.length > 2 && !isChanged ? now.map((word) => ({ word, kind: 'same' })) : null;
}

/** @param {string} text */
function wordsOf(text) {
  return text.split(' ').filter((word) => word !== '' && word !== '–');
}

/**
 * Diffs two lists. Order is preserved, because a log may contain equal entries.
 * @param {string[]} before
 * @param {string[]} now
 * @returns {MarkedWord[]}
 */
export function compareLists(before, now) {
  let start = 0;
  while (start < before.length && start < now.length && before[start] === now[start]) start += 1;
  let end = 0;
  while (
    end < before.length - start &&
    end < now.length - start &&
    before[before.length - 1 - end] === now[now.length - 1 - end]
  )
    end += 1;
  /** @param {string[]} words @param {MarkedWord['kind']} kind @returns {MarkedWord[]} */
  const marked = (words, kind) => words.map((word) => ({ word, kind }));
  const [gone, come] = [before.slice(start, before.length - end), now.slice(start, now.length - end)];
  return [
    ...marked(now.slice(0, start), 'same'),
    ...between(gone, come, marked),
    ...marked(now.slice(now.length - end), 'same'),
  ];
}

/**
 * Diffs two short lists by their longest common subsequence.
 * @param {string[]} before
 * @param {string[]} now
 * @param {(words: string[], kind: MarkedWord['kind']) => MarkedWord[]} marked
 */
function between(before, now, marked) {
  if (before.length === 0 || now.length === 0 || before.length > COMPARED_MAX || now.length > COMPARED_MAX)
    return [...marked(before, 'gone'), ...marked(now, 'new')];
  const lengths = Array.from({ length: before.length + 1 }, () => new Uint16Array(now.length + 1));
  const at = (/** @type {number} */ i, /** @type {number} */ j) => lengths[i]?.[j] ?? 0;
  for (let i = before.length - 1; i >= 0; i -= 1) {
    const row = /** @type {Uint16Array} */ (lengths[i]);
    for (let j = now.length - 1; j >= 0; j -= 1)
      row[j] = before[i] === now[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
  }
  /** @type {MarkedWord[]} */
  const all = [];
  let [i, j] = [0, 0];
  while (i < before.length || j < now.length) {
    if (i < before.length && before[i] === now[j]) {
      all.push({ word: now[j] ?? '', kind: 'same' });
      [i, j] = [i + 1, j + 1];
    } else if (j >= now.length || (i < before.length && at(i + 1, j) >= at(i, j + 1))) {
      all.push({ word: before[i] ?? '', kind: 'gone' });
      i += 1;
    } else {
      all.push({ word: now[j] ?? '', kind: 'new' });
      j += 1;
    }
  }
  return all;
}

/**
 * Replaces the unchanged middle of a long list with an expand button.
 * @param {MarkedWord[]} list
 * @param {boolean} isUnfolded
 * @param {(() => void) | null} onUnfold
 * @returns {(MarkedWord | HTMLElement)[]}
 */
function folded(list, isUnfolded, onUnfold) {
  if (list.length <= WORDS_MAX) return list;
  if (isUnfolded)
    return [...list, foldButton('fewer', `show the beginning and the end of ${list.length}`, true, onUnfold)];
  const isKept = (/** @type {MarkedWord} */ word, /** @type {number} */ index) =>
    index < WORDS_FIRST || index >= list.length - WORDS_LAST || word.kind !== 'same';
  const kept = list.filter(isKept);
  if (kept.length > WORDS_MAX * 2) kept.splice(WORDS_MAX, kept.length - WORDS_MAX - WORDS_LAST);
  const hidden = list.length - kept.length;
  if (hidden === 0) return list;
  return [
    ...kept.slice(0, WORDS_FIRST),
    foldButton(`… ${hidden} more …`, `show all ${list.length}`, false, onUnfold),
    ...kept.slice(WORDS_FIRST),
  ];
}

/**
 * @param {string} text
 * @param {string} label
 * @param {boolean} isUnfolded
 * @param {(() => void) | null} onUnfold
 */
function foldButton(text, label, isUnfolded, onUnfold) {
  if (!onUnfold) return h('span', { text });
  const fold = h('button', {
    type: 'button',
    class: 'link fold',
    'aria-expanded': String(isUnfolded),
    'aria-label': label,
    text,
  });
  fold.addEventListener('click', onUnfold);
  return fold;
}
