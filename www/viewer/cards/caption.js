/**
 * The caption of a table: its main event and what led to it. A button lists the other events.
 */

import { h, menuHead, once, setText } from '../dom.js';
import { prose } from '../parts/prose.js';

/**
 * @typedef {object} CaptionData
 * @property {Pick<import('../shapes.js').Card, 'headline' | 'text' | 'events'>} caption
 * @property {readonly string[]} names - the node names
 * @property {string} [since] - the line above the text
 * @property {boolean} [isTitled] - the headline is a heading of its own instead of the first sentence
 * @property {boolean} [hasEvents] - the reader can open the list of all events
 */

/**
 * @param {HTMLElement} host
 * @param {CaptionData} data
 */
export function renderCaption(host, { caption, names, since = '', isTitled = false, hasEvents = false }) {
  const { headline, text } = caption;
  const events = hasEvents ? caption.events : [];
  once(host, `${since}\n${headline}\n${text}\n${events}`, () => {
    if (!host.firstChild) {
      host.classList.add('caption');
      host.append(
        since && h('div', { class: 'label' }),
        isTitled ? h('h3', { class: 'sentence' }) : '',
        h('p', { part: 'text' }),
      );
    }
    if (since) setText(/** @type {Element} */ (host.firstChild), since);
    host.querySelector('h3')?.replaceChildren(...prose(headline, names));
    const first = isTitled
      ? []
      : [
          h('b', { class: 'sentence' }, ...prose(headline.endsWith('…') ? headline : `${headline}.`, names)),
          text && ' ',
        ];
    host.lastElementChild?.replaceChildren(...first, ...prose(text, names));
    if (events.length > 0) host.lastElementChild?.append(eventsButton(events, names, since));
  });
}

/** Its words are in the style sheet, so that they are no part of the caption's text. @param {string[]} events @param {readonly string[]} names @param {string} since */
function eventsButton(events, names, since) {
  const label = { 'aria-label': 'All events' };
  const opener = h('button', { ...label, type: 'button', class: 'link all-events', 'aria-haspopup': 'dialog' });
  opener.addEventListener('click', () => {
    const list = h(
      'div',
      { ...label, class: 'menu event-list', popover: 'auto', role: 'dialog', tabindex: 0, autofocus: true },
      menuHead(() => list.hidePopover(), since || 'Since the previous table'),
      h('ol', {}, ...events.map((event) => h('li', {}, ...prose(event, names)))),
    );
    list.addEventListener('toggle', () => list.matches(':popover-open') || list.remove());
    // The card may scroll away while the list is being read.
    opener.closest('.lab')?.append(list);
    list.showPopover();
  });
  return opener;
}
