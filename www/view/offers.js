/** The row of actions beside a run's title. */

import { button, keep, onPress, setAttribute, setText } from './dom.js';

/**
 * @param {HTMLElement} host
 * @param {{title: string, needs: string, isMain: boolean}[]} offers - `needs` says why one is not possible now
 * @param {import('./dom.js').Send} send
 */
export function renderOffers(host, offers, send) {
  keep(
    host,
    offers,
    (_, index) => index,
    () => button(send, '', { class: 'button' }),
    (element, { title, needs, isMain }, index) => {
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
