/** The row of actions beside a run's title. */

import { h, keep, onPress, setAttribute, setText } from '../../viewer/dom.js';

/**
 * @param {HTMLElement} host
 * @param {{title: string, needs: string, isMain: boolean, isRequest: boolean}[]} offers - `needs` says why one is not
 *   possible now
 * @param {import('./commands.js').Send} send
 */
export function renderOffers(host, offers, send) {
  keep(
    host,
    offers,
    (_, index) => index,
    () => h('button', { type: 'button', class: 'button' }),
    (element, { title, needs, isMain, isRequest }, index) => {
      element.toggleAttribute('data-repeats', isRequest);
      onPress(element, send, { do: 'offer', index });
      setText(element, title);
      // The button keeps the width of its longest title, so that the others stay under the pointer.
      if (title.length > (element.dataset['widest']?.length ?? 0)) element.dataset['widest'] = title;
      element.classList.toggle('primary', isMain && needs === '');
      // Unlike `disabled`, this keeps the focus, and a press can say why.
      setAttribute(element, 'aria-disabled', String(needs !== ''));
      setAttribute(element, 'title', needs || false);
    },
  );
}
