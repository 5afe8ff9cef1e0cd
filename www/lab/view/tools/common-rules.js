/** A switch for each of a few rules, with what the rule is for. */

import { h, keep } from '../../../viewer/dom.js';

/**
 * @param {HTMLElement} host
 * @param {(import('../../engine/messages.js').RuleInfo & {isOn: boolean})[]} rules
 * @param {import('../commands.js').Send} send
 */
export function renderCommonRules(host, rules, send) {
  keep(
    host,
    rules,
    ({ id }) => id,
    ({ id, title, breaksWithout }) => {
      const box = h('input', { type: 'checkbox', role: 'switch', name: id });
      box.addEventListener('change', () => send(`rule ${id} ${box.checked ? 'on' : 'off'}`));
      // The list of all rules has the whole text.
      const [purpose = ''] = breaksWithout.split(/(?<=\.) /);
      const words =
        purpose === ''
          ? ''
          : `Otherwise ${purpose.replace(/^\p{Lu}(?![\p{L}]*\p{Lu})/u, (first) => first.toLowerCase())}`;
      return h('label', { class: 'common-rule' }, box, h('b', { text: title }), h('small', { text: words }));
    },
    (label, { isOn }) => {
      const box = /** @type {HTMLInputElement} */ (label.firstChild);
      if (box.checked !== isOn) box.checked = isOn;
    },
  );
}
