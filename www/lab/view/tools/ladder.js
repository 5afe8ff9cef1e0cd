/**
 * The steps of a ladder (rule sets in increasing order) as a row of buttons, and a button that replays the run with the
 * next step.
 */

import { button, h, icon, keep, onPress, setAttribute, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */
/** @typedef {import('../commands.js').PageCommand} PageCommand */

/**
 * `status` is the run's result with this rule set, if it has been played.
 * @typedef {{id: string, title: string, status: 'open' | 'holds' | 'broken', command: PageCommand}} Card
 */

/**
 * @typedef {object} LadderData
 * @property {Card[]} cards
 * @property {string} shown - the id of the current run's rule set, or ''
 * @property {(Card & {help: string}) | null} next - the next step with different rules, and a description of the
 *   changes
 */

/**
 * @param {HTMLElement} host
 * @param {LadderData} data
 * @param {Send} send
 */
export function renderLadder(host, { cards, shown, next: after }, send) {
  if (!host.firstChild)
    host.replaceChildren(
      h('span', { class: 'ladder-cards', role: 'group', 'aria-label': 'Replay with another rule set' }),
      button(send, { do: 'help' }, { class: 'button ladder-next' }),
    );
  const [list, next] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!list || !next || cards.length === 0) return;
  keep(
    list,
    cards,
    ({ id, status }) => `${id}.${status}`,
    ({ id, status, command }) => {
      const sign = status === 'holds' ? icon('tick') : status === 'broken' ? icon('cross') : null;
      const said =
        status === 'open'
          ? null
          : h('span', { class: 'visually-hidden', text: status === 'holds' ? ', passes' : ', fails' });
      return button(send, command, { class: `tiny rung status-${status}` }, sign, id, said);
    },
    (element, { id, title, command }) => {
      setAttribute(element, 'aria-pressed', String(id === shown));
      setAttribute(element, 'title', title);
      onPress(element, send, command);
    },
  );
  show(next, after !== null);
  if (!after) return;
  setText(next, `Next rule set: “${after.title}”`);
  setAttribute(next, 'title', after.help);
  onPress(next, send, after.command);
}
