/**
 * One card: its data, and how it is painted. A card is plain JSON, in which everything has been decided but what depends
 * on the room: which of its ranked columns fit, and which rows.
 */

import { renderCaption } from './caption.js';
import { renderHealthReason } from './health.js';
import { renderRequestLine } from './request-line.js';
import { button, h, icon } from '../dom.js';
import { asCard } from '../parts/card-table.js';
import { prose } from '../parts/prose.js';
import { cueScrolling } from '../parts/scroll-cue.js';
import { renderCluster } from '../picture/cluster.js';
import { layOutTree } from '../picture/tree.js';
import { renderTable } from '../table/parts-table.js';

/** @import { Badge, Caption, Frame, Grid, Health, Message, Setup, ShownRequests } from '../shapes.js' */
/** @typedef {import('../dom.js').Send} Send */

/**
 * @typedef {object} Card
 * @property {number} number - its place among the cards of its run, from 1
 * @property {string} when - "12.40 s", "Step 3"
 * @property {Badge | null} badge
 * @property {Frame} frame - the nodes, with what has changed since the card before
 * @property {Frame['rows'] | null} rows - replace the frame's in the table: a first card marks no change
 * @property {number[][]} sides - of a partition, as indices of rows
 * @property {CardColumns} columns
 * @property {CardPicture | null} picture
 * @property {ShownRequests | null} requests
 * @property {boolean} hasRequestLine - even if there is no request yet
 * @property {Caption} caption
 * @property {{instead: string, messages: string[]} | null} mistake - at a turning point, what should have happened, and the
 *   messages of its step
 * @property {Health | null} health - if the card has to explain it
 */
/**
 * @typedef {object} CardColumns
 * @property {[index: number, rank: number][]} ranks - rank 0 is always shown, and the others in their order while they fit
 * @property {number[]} named - those that an author has named, in their order
 * @property {boolean} isWhole - no value is shortened
 */
/**
 * @typedef {object} CardPicture
 * @property {Message[]} named - those that the caption is about
 * @property {Message[]} messages - drawn if none is named
 * @property {Frame['cuts']} cuts
 * @property {number} slots - how many places the ring has
 * @property {Grid | null} links
 * @property {import('../picture/ground.js').Connection[]} lines
 * @property {import('../picture/tree.js').Tree | null} tree - arranges the nodes in place of the ring
 */
/**
 * What all cards of a strip have in common.
 * @typedef {object} CardLook
 * @property {Setup} setup
 * @property {boolean} hasPictures
 * @property {boolean} hasWhy - the card of a violation has a button for its explanation
 * @property {boolean} isInteractive - a node has a menu
 */

/** The classes of a card and of its label, and the label's icon. */
const HEADINGS = /** @type {const} */ ({
  fault: { card: 'is-fault', label: 'fault', sign: null },
  recovery: { card: 'is-recovery', label: 'recovery', sign: 'tick' },
  loss: { card: 'is-recovery', label: 'recovery', sign: 'alert' },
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
export function paintCard(element, card, { setup, hasPictures, hasWhy, isInteractive }, send) {
  const { number, when, badge, frame, sides, columns, picture } = card;
  const at = frame.frame;
  const head = button(send, { do: 'seek', frame: at }, { class: 'moment-head' });
  const pictureHost = hasPictures ? h('div', { class: 'moment-picture' }) : null;
  const table = h('div', { class: 'moment-table', role: 'group', 'aria-label': `Table ${number}`, tabindex: 0 });
  const more = h('button', { type: 'button', class: 'more-rows' });
  const [requests, caption] = [h('div'), h('div')];
  element.className = 'card moment';
  element.classList.toggle('has-tree', hasPictures && Boolean(picture?.tree));
  element.dataset['table'] = String(at);
  element.append(head, pictureHost ?? '', h('div', {}, cueScrolling(table), more, requests), caption);

  /** @type {Send} */
  const sendAtCard = (command) =>
    send(command.do === 'node-menu' ? { do: 'table-node', node: command.node, frame: at } : command);
  const still = { setup, caption: when, isInteractive, isCompact: true };
  if (pictureHost && picture) renderCluster(pictureHost, { ...still, ...clusterOf(card, picture) }, sendAtCard);
  if (card.hasRequestLine) renderRequestLine(requests, card.requests);
  paintWords(caption, card);

  head.append(h('span', { class: 'moment-number', text: number }), h('b', { text: when }));
  if (badge) {
    const { card: cardClass, label, sign } = HEADINGS[badge.kind];
    element.classList.add(cardClass);
    head.append(h('span', { class: `status ${label}` }, sign && icon(sign), badge.text));
  }
  if (badge?.kind === 'violation' && hasWhy)
    caption.append(button(send, { do: 'explain', isOpen: true, frame: at }, { class: 'link to-why', text: 'Why?' }));

  const { named, isWhole } = columns;
  const preferences = { ranks: new Map(columns.ranks), columns: named, isNamed: named.length > 0, isWhole };
  const marked = card.rows ? { ...frame, since: at, rows: card.rows } : frame;
  return (nodes) => renderTable(table, asCard({ ...still, ...preferences, frame: marked, nodes }, sides), sendAtCard);
}

/** @param {Card} card @param {CardPicture} picture */
function clusterOf({ frame, sides }, { cuts, tree, ...drawn }) {
  const names = frame.rows.map(({ name }) => name);
  /** @type {import('../picture/cluster.js').ClusterData['arrange']} */
  const arrange = tree ? (size) => layOutTree(tree, names, size) : undefined;
  return { ...drawn, frame: { ...frame, cuts }, sides, arrange, atMs: frame.timeMs, rate: 0 };
}

/** @param {HTMLElement} host @param {Card} card */
function paintWords(host, { frame, caption, mistake, health }) {
  const names = frame.rows.map(({ name }) => name);
  renderCaption(host, { caption, names, isTitled: true, hasEvents: true });
  host.querySelector('.label')?.remove();
  if (caption.headline === '') host.querySelector('h3')?.remove();
  if (mistake) {
    host.querySelector('p')?.before(h('div', { class: 'instead' }, ...prose(mistake.instead, names)));
    host.append(...mistake.messages.map((text) => h('div', { class: 'step-message', text })));
  }
  if (health) renderHealthReason(host.appendChild(h('div', { class: 'health-reason' })), health, names);
}
