/**
 * The cards of a ladder: named choices of rules come in, from the fewest to the most; a row of them goes out,
 * and a button that replays the same run with the next card.
 */

import { button, h, icon, keep, onPress, setAttribute, setText, show } from './dom.js';

/** @typedef {import('./dom.js').Send} Send */
/** @typedef {import('./dom.js').PageCommand} PageCommand */

/**
 * `standing`: what came of the run with this card, where it was played.
 * @typedef {{id: string, title: string, standing: 'open' | 'holds' | 'broken', command: PageCommand}} Card
 */

/**
 * @typedef {object} LadderData
 * @property {Card[]} cards
 * @property {string} shown - the id of the one that the shown run has; '' for none
 * @property {(Card & {help: string}) | null} next - the first one behind it with other rules, and what it switches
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
    ({ id, standing }) => `${id}.${standing}`,
    ({ id, standing, command }) => {
      const sign = standing === 'holds' ? icon('tick') : standing === 'broken' ? icon('cross') : null;
      const said =
        standing === 'open'
          ? null
          : h('span', { class: 'visually-hidden', text: standing === 'holds' ? ', passes' : ', fails' });
      return button(send, command, { class: `tiny rung standing-${standing}` }, sign, id, said);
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
