/** The line on a card that says what has become of each client request. */

import { h, once } from '../dom.js';

/** @typedef {import('../shapes.js').ShownRequest} Request */

/** @type {Record<Request['state'], string>} */
const SIGNS = { waiting: '…', done: '✓', answered: '→', refused: '⊘', lost: '✗', unknown: '?' };

/**
 * Draws the requests in the order in which they were sent. The line never grows: where it is too short, finished requests
 * give way before waiting and changed ones, and older before newer. Its title and its text for screen readers have all.
 * @param {HTMLElement} host
 * @param {import('../shapes.js').ShownRequests | null | undefined} requests
 */
export function renderRequestLine(host, requests) {
  const { listed, omitted } = requests ?? { listed: [], omitted: 0 };
  once(host, JSON.stringify([listed, omitted]), () => {
    const sentences = listed.map(({ text }) => text);
    if (omitted > 0) sentences.push(`${omitted} more ${omitted === 1 ? 'request is' : 'requests are'} not listed.`);
    const items = listed.map((request) => ({ request, element: itemOf(request) }));
    const more = h('span', { class: 'request-more' });
    const list = h('span', { class: 'request-list', 'aria-hidden': 'true' }, ...items.map((it) => it.element), more);
    if (listed.length === 0) list.replaceChildren(h('span', { class: 'request-more', text: 'no request yet' }));
    host.className = 'request-line';
    host.title = sentences.join('\n');
    host.replaceChildren(
      h('b', { text: 'Client' }),
      list,
      h('span', { class: 'visually-hidden', text: sentences.join(' ') || 'No request yet.' }),
    );
    const urgency = (/** @type {Request} */ it) => (it.isChanged ? 2 : Number(it.state === 'waiting'));
    const spare = items.toSorted((one, other) => urgency(one.request) - urgency(other.request)).slice(0, -1);
    const fit = () => {
      let count = omitted;
      for (const { element } of items) element.hidden = false;
      more.textContent = count > 0 ? `+${count}` : '';
      // Each look at the list after a change is a layout, so those that cannot fit go without one.
      const widths = spare.map(({ element }) => element.offsetWidth);
      let excess = widths.reduce((sum, width) => sum + width, -list.clientWidth);
      for (const [index, { element }] of spare.entries()) {
        if (excess <= 0 && list.scrollWidth <= list.clientWidth) break;
        excess -= widths[index] ?? 0;
        element.hidden = true;
        count += 1;
        more.textContent = `+${count}`;
      }
    };
    observers.get(host)?.disconnect();
    const observer = new ResizeObserver(fit);
    observers.set(host, observer);
    observer.observe(list);
  });
}

/** @type {WeakMap<HTMLElement, ResizeObserver>} */
const observers = new WeakMap();

/** @param {Request} request */
function itemOf({ label, state, word, isChanged }) {
  const look = { class: isChanged ? 'request-item is-changed' : 'request-item', 'data-state': state };
  return h('span', look, `${label} ${SIGNS[state]} ${word}`);
}
