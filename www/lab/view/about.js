/**
 * The description of a scenario. Its expected and actual results and its rule set can be expanded.
 */

import { button, h, icon, keep, setText, show, unfolds } from '../../viewer/dom.js';

/** @typedef {import('./commands.js').Send} Send */
/** @typedef {{branch: number, status: 'holds' | 'broken', words: string}} Measured */

/**
 * @typedef {object} AboutData
 * @property {string} description - by the scenario's author
 * @property {string} claim - the expected result
 * @property {string} rules
 * @property {Measured[]} measured - the actual result of each branch
 * @property {boolean} isToRun - the scenario has not been run to its end
 */

/**
 * @param {HTMLElement} host
 * @param {AboutData} data
 * @param {Send} send
 */
export function renderAbout(host, { description, claim, rules, measured, isToRun }, send) {
  if (!host.firstChild) {
    host.replaceChildren(
      h('p', { class: 'description' }),
      h(
        'p',
        { class: 'claim' },
        h('span', { class: 'expected' }),
        ' ',
        h('span', { class: 'ruled' }),
        ' ',
        h('span', { class: 'measured' }),
        ' ',
        button(send, { do: 'finish' }, { class: 'link finish-now', text: 'Skip to the end' }),
      ),
      unfolds(host, 'More'),
    );
  }
  const [words, line] = /** @type {HTMLElement[]} */ ([...host.children]);
  const [expected, ruleSet, verdicts, finish] = /** @type {HTMLElement[]} */ ([...(line?.children ?? [])]);
  if (!words || !line || !expected || !ruleSet || !verdicts || !finish) return;
  setText(words, description);
  show(host, description !== '');
  setText(expected, claim);
  setText(ruleSet, rules);
  keep(
    verdicts,
    measured,
    (one) => `${one.branch}.${one.status}.${one.words}`,
    (one) =>
      h(
        'span',
        { class: `outcome ${one.status}` },
        h('span', { class: 'measured-word', text: 'Result: ' }),
        icon(one.status === 'holds' ? 'tick' : 'cross'),
        one.words,
      ),
  );
  show(verdicts, measured.length > 0);
  show(finish, isToRun);
}
