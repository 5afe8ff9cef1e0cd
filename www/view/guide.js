/**
 * The card that guides the user through a run, shared by the first steps, tours and missions.
 */

import { h } from './dom.js';

/**
 * An empty card. The caller fills `count`, `text` and `buttons`, and listens to `end`.
 * @param {string} label - the accessible name of the card
 * @param {string} [endWords] - the label of the button that closes it
 */
export function guideCard(label, endWords = 'Explore freely') {
  const count = h('span');
  const end = h('button', { type: 'button', class: 'plain', text: endWords });
  const text = h('p', { class: 'guide-text', 'aria-live': 'polite' });
  const buttons = h('p', { class: 'guide-buttons' });
  const head = h('p', { class: 'guide-head' }, count, end);
  const room = h('section', { class: 'guide', slot: 'guide', 'aria-label': label }, head, text, buttons);
  return { room, count, end, text, buttons };
}

/**
 * Removes a card and moves the focus to the element's Play button.
 * @param {HTMLElement} element
 * @param {HTMLElement} card
 */
export function handOver(element, card) {
  card.remove();
  /** @type {HTMLElement | null | undefined} */ (element.shadowRoot?.querySelector('.play'))?.focus();
}
