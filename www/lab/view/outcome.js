/**
 * The verdict of a run in one line. If the run fails, it is a button that seeks to the failure.
 */

import { button, h, icon, once } from '../../viewer/dom.js';

const SIGNS = /** @type {const} */ ({ open: 'more', holds: 'tick', broken: 'cross' });

/**
 * @param {HTMLElement} host
 * @param {{status: 'open' | 'holds' | 'broken', words: string, frame: number | null}} outcome
 * @param {import('./commands.js').Send} send
 */
export function renderOutcome(host, { status, words, frame }, send) {
  once(host, `${status}${words}${frame}`, () => {
    const look = { class: `outcome ${status}`, part: 'outcome' };
    const parts = [icon(SIGNS[status]), h('span', { text: words })];
    host.replaceChildren(
      frame === null
        ? h('span', look, ...parts)
        : button(send, { do: 'seek', frame }, { ...look, title: 'Go to the failure' }, ...parts),
    );
  });
}
