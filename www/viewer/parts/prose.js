/**
 * Renders narration as DOM nodes. Terms get their colour, and short node names are set in the sans face so that they
 * are not misread as words.
 */

import { h } from '../dom.js';
import { termClass } from './chip.js';

const TOKEN = /(“[^”]*”|\bterm \d+\b|[\p{L}\p{N}_][\p{L}\p{N}_=#+-]*)/u;
const SHORT_NAME_MAX = 2;
const RIGHT_TO_LEFT = /[\u0590-\u08ff]/;
/** After "a" or "A", these show that it is a node and not the article: punctuation, a function word or a verb. */
const AFTER_NAME = new RegExp(
  '^(?:$|[^ ]| (?:and|or|to|at|by|in|on|of|for|from|with|without|because|but|up|both|still|already|only|twice|' +
    'too|now|can|cannot|may|must|will|heard|got|won|began|caught|told|' +
    'repeatedly|had|did|came|became|sent|lost|left|led|took|gave|kept|read|wrote|found|saw|overwrote|\\d+|' +
    '(?!status |yes(?!\\p{L})|prepared node|signed |crossed |forged |committed entry)\\p{L}+(?:s|ed))(?![\\p{L}-]))',
  'u',
);
/** The rest of a place in a file, such as `a.js:12`. */
const AFTER_FILE = /^\.\w+:\d/;

/**
 * Splits a text into plain parts, terms and short node names.
 * @param {string} text
 * @param {readonly string[]} names
 * @returns {{text: string, kind: '' | 'name' | 'term'}[]}
 */
export function proseParts(text, names) {
  const tokens = text.split(TOKEN);
  return tokens.map((token, index) => {
    if (/^term \d+$/.test(token)) return { text: token, kind: 'term' };
    const isName = token.length <= SHORT_NAME_MAX && names.includes(token) && !/^\d*$/.test(token);
    const after = isName ? tokens.slice(index + 1, index + 7).join('') : '';
    const isArticle = /^a$/i.test(token) && !AFTER_NAME.test(after);
    return { text: token, kind: isName && !isArticle && !AFTER_FILE.test(after) ? 'name' : '' };
  });
}

/** @param {string} text @param {readonly string[]} names @returns {(string | HTMLElement)[]} */
export function prose(text, names) {
  /** @type {(string | HTMLElement)[]} */
  const nodes = [];
  // A name must not decide the direction of a sentence in another script.
  const isolated = RIGHT_TO_LEFT.test(text) ? names : [];
  for (const part of proseParts(text.replace(/(\d) (m?s)\b/g, '$1\u00a0$2'), names)) {
    const look = part.kind === 'term' ? `term-in-text ${termClass(Number(part.text.slice(5)))}` : 'name-in-text';
    if (isolated.includes(part.text)) nodes.push(h('bdi', { class: part.kind !== '' && look, text: part.text }));
    else if (part.kind !== '') nodes.push(h('span', { class: look, text: part.text }));
    else if (typeof nodes.at(-1) === 'string') nodes.push(nodes.pop() + part.text);
    else nodes.push(part.text);
  }
  return nodes;
}
