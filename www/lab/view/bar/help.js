/**
 * The help panel: keyboard shortcuts, and the icons of key moments.
 */

import { h, icon, menuHead } from '../../../viewer/dom.js';

/**
 * @param {HTMLElement} host
 * @param {{keys: {keys: string, words: string}[], marks: {shape: string, word: string, kind: string}[]}} data
 * @param {import('../commands.js').Send} send
 */
export function renderHelp(host, { keys, marks }, send) {
  host.replaceChildren(
    menuHead(send, 'Keyboard shortcuts'),
    h('p', { class: 'help', text: 'Shortcuts work while the lab has the focus.' }),
    h(
      'dl',
      { class: 'keys' },
      ...keys.flatMap(({ keys: names, words }) => [
        h(
          'dt',
          {},
          ...names.split(' ').map((name) => (name === '+' || name === '…' ? ` ${name} ` : h('kbd', { text: name }))),
        ),
        h('dd', { text: words }),
      ]),
    ),
    h('h3', { text: 'Marks on the timeline' }),
    h(
      'ul',
      { class: 'mark-list' },
      ...marks.map(({ shape, word, kind }) =>
        h(
          'li',
          { class: `mark-${kind}` },
          icon(/** @type {import('../../../viewer/dom.js').IconName} */ (shape)),
          word,
        ),
      ),
    ),
  );
}
