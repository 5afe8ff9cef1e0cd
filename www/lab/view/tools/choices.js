/**
 * The events that can happen next. Clicking one makes it happen now.
 */

import { button, h, keep, once, setText, show } from '../../../viewer/dom.js';

/** A script that leaves every step to the reader sets timers and delays beyond this. Such times are not worth showing. */
const PARKED_MS = 300_000;

/** @typedef {import('../../engine/messages.js').Choice} Choice */
/** @typedef {import('../commands.js').Send} Send */

/**
 * @param {HTMLElement} host
 * @param {{choices: Choice[], more: boolean, timeMs: number, titleOf: (choice: Choice) => string, left: (leftMs:
 *   number) => string}} data
 * @param {Send} send
 */
export function renderChoices(host, { choices, more, timeMs, titleOf, left }, send) {
  if (!host.firstChild) host.replaceChildren(h('p', { class: 'help' }), h('ul', { class: 'choices' }));
  const [help, list] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!help || !list) return;
  setText(
    help,
    choices.length === 0
      ? 'No events are pending.'
      : `Click an event to make it happen now.${more ? ' Only the earliest are listed.' : ''}`,
  );
  show(list, choices.length > 0);
  const isTimed = choices.some(({ dueMs }) => dueMs - timeMs <= PARKED_MS);
  keep(
    list,
    choices,
    (_, index) => index,
    () => h('li'),
    (item, choice) => {
      const due = choice.dueMs - timeMs;
      once(item, `${choice.line}${choice.isNext}${due}${isTimed}`, () =>
        item.replaceChildren(
          button(
            send,
            choice.line,
            { class: isTimed && choice.isNext ? 'choose next' : 'choose', title: choice.line },
            h('span', { text: titleOf(choice) }),
            isTimed && h('span', { class: 'due', text: choice.isNext ? `next, in ${left(due)}` : `in ${left(due)}` }),
          ),
        ),
      );
    },
  );
}
