/**
 * The picture of a card: its nodes, partitions, connections and messages. It fills the box of its host.
 */

import { h, keep, once, setAttribute, setText, svg } from '../dom.js';
import { DOTS_MAX, countFlights, describeFlight, placeFlights } from './flights.js';
import { drawGround, lineThrough, sideLabel } from './ground.js';
import { layOutRing } from './layout.js';
import { drawNodes, drawRings, colourOf } from './nodes.js';
import { divide } from './sides.js';
import { layOutTree } from './tree.js';

/** @import { Card, Row } from '../shapes.js' */
/** @import { Layout, Size } from './layout.js' */
/** @typedef {import('../dom.js').Send} Send */
/** @typedef {import('./flights.js').Flight} Flight */

/**
 * @typedef {object} ClusterData
 * @property {Card & {ringsAtMs?: number | undefined}} card - with `ringsAtMs`, it has the timeout rings of that time
 * @property {number} atMs - the time at which messages and timeouts are drawn
 * @property {boolean} isInteractive
 * @property {boolean} [isSkimmed] - frames pass too fast to read, so the timeout rings are not updated
 * @property {boolean} [isLive] - time passes in it, so it has timeout rings
 * @property {LargeLook} [large]
 */
/**
 * What the lab adds to a picture that is shown by itself.
 * @typedef {object} LargeLook
 * @property {(size: Size) => Layout} layOut
 * @property {(row: Row, layout: Layout, index: number) => string} summaryOf - the label of a node without a role
 * @property {(picture: Picture, flight: Flight) => HTMLElement} dartOf - the element of a message
 * @property {(picture: Picture) => void} onFlights - the messages have been drawn
 */

/**
 * @typedef {ReturnType<typeof build> & {data: ClusterData, send: Send, size: Size, layout: Layout | null,
 *   layoutKey: string, flights: Flight[], marks?: ReturnType<typeof drawGround>}} Picture
 */

export const NODES_MAX = 50;
/** With more messages, their trails would hide the nodes. */
const TRAILS_MAX = 16;
const CUTS_NAMED_MAX = 8;

/** @type {WeakMap<Element, Picture>} */
const pictures = new WeakMap();
/** @type {ResizeObserver | undefined} */
let sizes;
/** The size of the latest small picture, which the next is likely to have too. @type {Picture['size'] | undefined} */
let compactSize;

/**
 * @param {HTMLElement} host
 * @param {ClusterData} data
 * @param {Send} send
 */
export function renderCluster(host, data, send) {
  const known = pictures.get(host);
  if (known?.container.parentElement === host) return draw(Object.assign(known, { data, send }));
  const size = (!data.large && compactSize) || { width: 24, height: 22 };
  const picture = { ...build(host), data, send, size, layout: null, layoutKey: '', flights: [] };
  pictures.set(host, picture);
  draw(picture);
  sizes ??= new ResizeObserver((entries) => fitPictures(entries.map(({ target }) => target)));
  // The probe is one em wide, so a change of font size is seen too.
  for (const part of [picture.container, picture.probe]) sizes.observe(part);
}

/**
 * Advances the messages and timeout rings to a later time in the same frame.
 * @param {HTMLElement} host
 * @param {number} atMs
 */
export function moveMessages(host, atMs) {
  const picture = pictures.get(host);
  if (!picture?.layout) return;
  drawFlights(picture, picture.layout, atMs);
  drawRings(picture.nodes, picture.data.card, atMs);
}

/** Draws pictures for the size that they have now. @param {Element[]} parts - a part of each */
export function fitPictures(parts) {
  // All are measured before any is drawn, so that the page is laid out once.
  const measured = parts.flatMap((target) => {
    const picture = pictures.get(target.closest('.cluster')?.parentElement ?? target);
    if (!picture) return [];
    const { clientWidth, clientHeight } = picture.container;
    const em = Number.parseFloat(getComputedStyle(picture.container).fontSize);
    const size = { width: clientWidth / em, height: clientHeight / em };
    return size.width > 0 && size.height > 0 ? [{ picture, size }] : [];
  });
  for (const { picture, size } of measured) {
    if (!picture.data.large) compactSize = size;
    if (size.width !== picture.size.width || size.height !== picture.size.height)
      draw(Object.assign(picture, { size }));
  }
}

/** @param {HTMLElement} host */
function build(host) {
  const unseen = (/** @type {string} */ name) => h('p', { class: `visually-hidden cluster-${name}` });
  const parts = {
    probe: h('i', { class: 'cluster-probe' }),
    ground: h('div', { 'aria-hidden': true }),
    trails: svg('svg', { class: 'cluster-lines', 'aria-hidden': 'true' }),
    nodes: h('ul', { class: 'cluster-nodes', 'aria-label': 'Nodes' }),
    list: h('ul', { class: 'darts', 'aria-label': 'Messages' }),
    counts: unseen('flights'),
    cuts: unseen('cuts'),
    notice: h('p', { class: 'cluster-notice' }),
  };
  const container = h('div', { class: 'cluster', part: 'picture', role: 'group' }, ...Object.values(parts));
  container.setAttribute('aria-label', 'The cluster');
  host.replaceChildren(container);
  return { container, ...parts };
}

/** @param {Picture} picture */
function draw(picture) {
  const { container, data, size, send } = picture;
  const { card, large } = data;
  const { rows, sides, brokenLinks, connections } = card;
  const { length } = rows;
  const isDrawn = length > 0 && length <= NODES_MAX;
  const tooMany = `The picture shows up to ${NODES_MAX} nodes. The table has all ${length}.`;
  setAttribute(container, 'data-empty', !isDrawn);
  setAttribute(
    container,
    'data-linked',
    connections.some(({ look }) => look !== 'tree' && look !== 'opening'),
  );
  setAttribute(container, 'data-compact', !large);
  setText(picture.notice, isDrawn ? '' : length === 0 ? 'No node has started yet.' : tooMany);
  if (!isDrawn) {
    Object.assign(picture, { layout: null, layoutKey: '' });
    return;
  }
  const hasTree = sides.length === 1 && card.tree.length > 0;
  const layoutKey = JSON.stringify([size, length, sides, hasTree ? card.tree : card.ring]);
  const layOut = () => {
    const names = rows.map(({ name }) => name);
    return hasTree
      ? layOutTree(card.tree, names, size)
      : divide(large?.layOut(size) ?? layOutRing(card.ring, size), sides);
  };
  const layout = (layoutKey === picture.layoutKey && picture.layout) || layOut();
  Object.assign(picture, { layout, layoutKey });
  once(picture.ground, layoutKey + JSON.stringify([brokenLinks, connections, rows.map(({ status }) => status)]), () => {
    container.style.setProperty('--height', `${layout.height}em`);
    setAttribute(container, 'data-parted', layout.regions.length > 0);
    setAttribute(container, 'data-crowded', !layout.hasLabels);
    setAttribute(picture.trails, 'viewBox', `0 0 ${size.width} ${layout.height}`);
    picture.marks = drawGround(picture.ground, layout, card, !large);
    setText(picture.cuts, [describeSides(sides, rows), describeCuts(card)].join(' ').trim());
  });
  drawNodes(picture.nodes, data, layout, send);
  drawFlights(picture, layout, data.atMs);
  setText(picture.counts, countFlights(picture.flights));
}

/** @param {number[][]} sides @param {Row[]} rows */
function describeSides(sides, rows) {
  const described = sides.map(
    (side) => `${side.map((row) => rows[row]?.name).join(', ')} (${sideLabel(side, rows)[1]})`,
  );
  return sides.length > 1 ? `Partitioned into ${sides.length} sides: ${described.join('; ')}.` : '';
}

/** @param {Card} card */
function describeCuts({ brokenLinks, rows }) {
  const cuts = brokenLinks.filter(({ loss }) => loss === null);
  const named = cuts
    .slice(0, CUTS_NAMED_MAX)
    .map((cut) => `${rows[cut.from]?.name} ${cut.isBothWays ? '↔' : '→'} ${rows[cut.to]?.name}`);
  const more = cuts.length > CUTS_NAMED_MAX ? ` and ${cuts.length - CUTS_NAMED_MAX} more` : '';
  return cuts.length === 0 ? '' : `Cut: ${named.join(', ')}${more}.`;
}

/** @param {Picture} picture @param {Layout} layout @param {number} atMs */
function drawFlights(picture, layout, atMs) {
  const { data, list, trails } = picture;
  const flights = placeFlights({ ...data, atMs, isCompact: !data.large }, layout, picture.marks);
  picture.flights = flights;
  setAttribute(list, 'data-many', flights.length > DOTS_MAX);
  const classOf = (/** @type {Flight} */ { look, message }) => `${look} is-${message.shape} ${colourOf(message.term)}`;
  keep(
    list,
    flights,
    ({ message }) => `${data.card.branch}.${message.id}`,
    (flight) => h('li', {}, data.large?.dartOf(picture, flight) ?? h('span', { role: 'img' }, h('span'))),
    (item, flight) => {
      const dart = /** @type {HTMLElement} */ (item.firstElementChild);
      const words = describeFlight(flight, data.atMs);
      item.style.translate = `${flight.x.toFixed(2)}em ${flight.y.toFixed(2)}em`;
      item.classList.toggle('is-labelled', flight.text !== '');
      setAttribute(dart, 'class', `dart ${classOf(flight)}`);
      setAttribute(dart, 'aria-label', flight.text === '' ? words : `${words}, shown as ${flight.text}`);
      setAttribute(dart, 'title', words);
      setText(/** @type {Element} */ (dart.firstElementChild), flight.text);
    },
  );
  const trailed = flights.length <= TRAILS_MAX ? flights : [];
  while (trails.childElementCount > trailed.length) trails.lastElementChild?.remove();
  for (const [index, flight] of trailed.entries()) {
    const group = trails.children[index] ?? trails.appendChild(svg('g', {}));
    if (!group.firstChild) group.append(...['behind', 'ahead', 'tip'].map((name) => svg('path', { class: name })));
    const { start, end } = flight;
    // The arrow of a named message bends at its label.
    const bend = flight.look === 'named' ? flight : start;
    const [dx, dy] = [end.x - bend.x, end.y - bend.y];
    const [x, y] = [(0.5 * dx) / (Math.hypot(dx, dy) || 1), (0.5 * dy) / (Math.hypot(dx, dy) || 1)];
    const tip = `M${end.x} ${end.y}l${-x - y / 2} ${x / 2 - y}l${y} ${-x}z`;
    setAttribute(group, 'class', `trail ${classOf(flight)}`);
    // In the live card the arrow stands still, so that a moving message causes no repaint.
    const joint = data.isLive ? start : flight;
    for (const [part, path] of [lineThrough(start, joint), lineThrough(end, joint), tip].entries())
      setAttribute(/** @type {Element} */ (group.children[part]), 'd', path);
  }
  data.large?.onFlights(picture);
}
