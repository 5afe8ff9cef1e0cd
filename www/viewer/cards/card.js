/**
 * Paints one card. The core has decided everything but what depends on the room: which of its ranked columns fit, and which
 * rows.
 */

import { renderCaption } from './caption.js';
import { renderHealthReason } from './health.js';
import { renderRequestLine } from './request-line.js';
import { button, h, icon } from '../dom.js';
import { prose } from '../parts/prose.js';
import { cueScrolling } from '../parts/scroll-cue.js';
import { renderCluster } from '../picture/cluster.js';
import { renderTable } from '../table/parts.js';

/** @typedef {import('../dom.js').Send} Send */
/** A card and its place among those of its run, from 1. @typedef {import('../shapes.js').Card & {number: number}} Card */

/**
 * What all cards of a strip have in common.
 * @typedef {object} CardLook
 * @property {import('../shapes.js').Part[] | undefined} parts
 * @property {boolean} hasPictures
 * @property {boolean} hasRequestLines - even before the first request
 * @property {boolean} isWritten - an author's text refers to the cells, so no value is shortened
 * @property {boolean} hasWhy - the card of a violation has a button for its explanation
 * @property {boolean} isInteractive - a node has a menu
 */

/** The classes of a card and of its label, and the label's icon. */
const HEADINGS = /** @type {const} */ ({
  fault: { card: 'is-fault', label: 'fault', sign: null },
  recovery: { card: 'is-recovery', label: 'recovery', sign: 'tick' },
  loss: { card: 'is-failing', label: 'bad', sign: 'alert' },
  outage: { card: 'is-outage', label: 'outage', sign: 'alert' },
  progress: { card: 'is-progress', label: 'progress', sign: null },
  turn: { card: 'is-mistake', label: 'turn', sign: 'branch' },
  violation: { card: 'is-failing', label: 'bad', sign: 'alert' },
  violated: { card: 'is-violated', label: 'bad', sign: 'alert' },
});

/**
 * Paints a card, except for the rows of its table: a strip chooses those for all its cards together.
 * @param {HTMLElement} element - empty, and in the document, because the table and the picture measure their hosts
 * @param {Card} card
 * @param {CardLook} look
 * @param {Send} send
 * @returns {(nodes: readonly string[]) => void} draws the rows of these nodes
 */
export function paintCard(element, card, look, send) {
  const { parts, hasPictures, hasWhy, isInteractive } = look;
  const { number, when, badge, frame: at } = card;
  const head = button(send, { do: 'seek', frame: at }, { class: 'moment-head' });
  const pictureHost = hasPictures ? h('div', { class: 'moment-picture' }) : null;
  const table = h('div', { class: 'moment-table', role: 'group', 'aria-label': `Table ${number}`, tabindex: 0 });
  const more = h('button', { type: 'button', class: 'more-rows' });
  const [requests, caption] = [h('div'), h('div')];
  element.className = 'card moment';
  element.classList.toggle('has-tree', hasPictures && card.tree.length > 0);
  element.dataset['table'] = String(at);
  element.append(head, pictureHost ?? '', h('div', {}, cueScrolling(table), more, requests), caption);

  /** @type {Send} */
  const sendAtCard = (command) =>
    send(command.do === 'node-menu' ? { do: 'table-node', node: command.node, frame: at } : command);
  if (pictureHost) renderCluster(pictureHost, { card, atMs: card.timeMs, isInteractive }, sendAtCard);
  if (card.requests || look.hasRequestLines) renderRequestLine(requests, card.requests);
  paintWords(caption, card);

  head.append(h('span', { class: 'moment-number', text: number }), h('b', { text: when }));
  if (badge) {
    const { card: cardClass, label, sign } = HEADINGS[badge.kind];
    element.classList.add(cardClass);
    head.append(h('span', { class: `status ${label}` }, sign && icon(sign), badge.text));
  }
  if (badge?.kind === 'violation' && hasWhy)
    caption.append(button(send, { do: 'explain', isOpen: true, frame: at }, { class: 'link to-why', text: 'Why?' }));
  const data = { card, caption: when, parts, isInteractive, isWhole: look.isWritten };
  return (nodes) => renderTable(table, { ...data, nodes }, sendAtCard);
}

/** @param {HTMLElement} host @param {Card} card */
function paintWords(host, card) {
  const { rows, headline, instead, notes, health } = card;
  const names = rows.map(({ name }) => name);
  renderCaption(host, { caption: card, names, isTitled: true, hasEvents: true });
  if (headline === '') host.querySelector('h3')?.remove();
  if (instead !== '') {
    host.querySelector('p')?.before(h('div', { class: 'instead' }, ...prose(instead, names)));
    host.append(...notes.map((text) => h('div', { class: 'step-message', text })));
  }
  if (health) renderHealthReason(host.appendChild(h('div', { class: 'health-reason' })), health, names);
}
