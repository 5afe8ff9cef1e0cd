/**
 * What a lesson's card shows below its text: the answers that clients have had so far, and at the end the lesson's rules.
 */

import { answersAt } from '../../text/lessons.js';
import { h, once, show } from '../../../viewer/dom.js';

/**
 * @param {import('../../element.js').ConsensusLab} element
 * @param {{container: HTMLElement, buttons: HTMLElement}} card
 */
export function createNotes(element, { container, buttons }) {
  const clients = h('p', { class: 'guide-clients', hidden: true });
  const rules = h('p', { class: 'guide-summary', hidden: true });
  buttons.before(clients, rules);
  let isFollowing = false;
  let isAsking = false;

  async function drawClients() {
    const { lab } = element;
    if (!lab || !isFollowing || isAsking || !container.isConnected) return;
    const asked = lab.status();
    isAsking = true;
    // The lab may be closed meanwhile.
    const calls = await lab.clients().catch(() => null);
    isAsking = false;
    if (!calls || element.lab !== lab) return;
    const { branch, frame, frames } = lab.status();
    if (branch !== asked.branch || frames !== asked.frames) return drawClients();
    const answers = answersAt(calls, frame);
    once(clients, JSON.stringify(answers), () =>
      clients.replaceChildren(
        h('b', { text: answers.length > 0 ? 'Clients were told' : 'No client has asked yet' }),
        ...answers.map(({ request, answer, isWrong }) =>
          h('span', { class: isWrong && 'is-wrong' }, ` ${request}: `, h('b', { text: answer })),
        ),
      ),
    );
  }
  element.addEventListener('lab-framechange', () => void drawClients());

  /** @param {{hasClients: boolean, summary: string, isBusy: boolean}} state - `isBusy`: the card's button is playing */
  return function draw({ hasClients, summary, isBusy }) {
    isFollowing = hasClients && !isBusy;
    show(clients, hasClients);
    void drawClients();
    show(rules, summary !== '');
    once(rules, summary, () => rules.replaceChildren(...(summary ? [h('b', { text: 'In short: ' }), summary] : [])));
  };
}
