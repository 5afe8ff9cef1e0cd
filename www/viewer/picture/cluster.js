/**
 * The picture of a cluster: its nodes, partitions, connections and the messages in flight. It fills the box of its
 * host and shows the same moment as the table.
 */

import { h, keep, onPress, once, setAttribute, setText, show, svg } from '../dom.js';
import { DOTS_MAX, countFlights, describeFlight, placeFlights, tooFast } from './flights.js';
import { areParted, connectionsOf, cutLinks, drawGround, lineThrough, sideLabel, throughHubs } from './ground.js';
import { layOut, layOutRing, slotsFor } from './layout.js';
import { sidesAt } from '../parts/sides.js';
import { drawNodes, drawRings, colourOf, timeoutOf } from './nodes.js';
import { divide } from './sides.js';

export { hasNewLeader } from './nodes.js';

/** @typedef {import('../shapes.js').Frame} Frame */
/** @typedef {import('../dom.js').Send} Send */
/** @typedef {import('./flights.js').Flight} Flight */
/** @typedef {import('./layout.js').Layout} Layout */

/**
 * @typedef {object} ClusterData
 * @property {Pick<Frame, 'branch' | 'frame' | 'since' | 'timeMs' | 'rows' | 'cuts' | 'inFlight' | 'properties'>} frame
 * @property {import('../shapes.js').Message[]} messages - the latest ones, up to the shown frame
 * @property {ClusterData['messages'] | undefined} [named] - those that a caption is about, which are drawn instead
 * @property {number} atMs - the time at which messages and timeouts are drawn
 * @property {number} rate - a multiple of real time; 0 when nothing moves
 * @property {string} caption - for screen readers: "frame 37 of 112 · 4.12 s"
 * @property {boolean} isInteractive
 * @property {Pick<import('../shapes.js').Setup, 'columns' | 'appearance' | 'core'>} [setup]
 * @property {import('../shapes.js').Grid | null} [links] - the relation whose pairs are connections
 * @property {import('./ground.js').Connection[]} [lines] - drawn in addition to those connections
 * @property {((size: import('./layout.js').Size) => Layout) | undefined} [arrange] - replaces the ring of nodes,
 *   unless the network is partitioned
 * @property {number[][] | undefined} [sides] - of a partition, as indices of rows; by default they follow from the cuts
 * @property {number} [slots] - how many places a card's ring has; by default, one for each node
 * @property {boolean} [isSkimmed] - frames pass too fast to read, so the timeout rings are not updated
 * @property {boolean} [isCompact] - the picture of a card, without labels or legend
 * @property {boolean} [isLive] - a card in which time passes, which has timeout rings
 */

/**
 * `chosen`: the id of the message that is described below the picture.
 * @typedef {ReturnType<typeof build> & {data: ClusterData, send: Send, size: import('./layout.js').Size,
 *   layout: Layout | null, layoutKey: string, flights: Flight[], chosen: number | null,
 *   marks?: ReturnType<typeof drawGround>}} Picture
 */

export const NODES_MAX = 50;
/** With more messages, their trails would hide the nodes. */
const TRAILS_MAX = 16;
const CUTS_NAMED_MAX = 8;
const ECHO_MS = 900;
const ECHOES_MAX = 12;
/** In em. A shorter picture has no legend. */
const LEGEND_FROM_HEIGHT = 24;
const LEGEND_HEIGHT = 2;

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
  if (known?.container.parentElement === host) {
    const before = known.data;
    if (before.frame.branch !== data.frame.branch) known.chosen = null;
    draw(Object.assign(known, { data, send }));
    drawEchoes(known, tooFast(data, before));
    return;
  }
  const size = (data.isCompact && compactSize) || { width: 24, height: 22 };
  const picture = { ...build(host), data, send, size, layout: null, layoutKey: '', flights: [], chosen: null };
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
  drawRings(picture.nodes, picture.data.frame, atMs);
}

/** Changes the number of places in a card's ring. @param {Element} host @param {number} slots */
export function resizeRing(host, slots) {
  const picture = pictures.get(host);
  if (picture) draw(Object.assign(picture, { data: { ...picture.data, slots } }));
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
    if (picture.data.isCompact) compactSize = size;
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
    echoes: h('div', { 'aria-hidden': true }),
    legend: h('p', { class: 'cluster-legend', 'aria-hidden': true }),
    caption: unseen('caption'),
    counts: unseen('flights'),
    cuts: unseen('cuts'),
    notice: h('p', { class: 'cluster-notice' }),
    said: h('p', { class: 'cluster-said' }, h('span'), ' ', h('button', { type: 'button', class: 'link' })),
  };
  const container = h('div', { class: 'cluster', part: 'picture', role: 'group' }, ...Object.values(parts));
  container.setAttribute('aria-label', 'The cluster');
  host.replaceChildren(container);
  return { container, ...parts };
}

/** @param {Picture} picture */
function draw(picture) {
  const { container, data, size, send } = picture;
  const { frame, isCompact = false } = data;
  const { length } = frame.rows;
  const isDrawn = length > 0 && length <= NODES_MAX;
  const tooMany = `The picture shows up to ${NODES_MAX} nodes. The table has all ${length}.`;
  setAttribute(container, 'data-empty', !isDrawn);
  setAttribute(container, 'data-linked', Boolean(data.links));
  setAttribute(container, 'data-compact', isCompact);
  setText(picture.notice, isDrawn ? '' : length === 0 ? 'No node has started yet.' : tooMany);
  setText(picture.caption, isCompact ? '' : `${data.caption} · ${frame.inFlight} in flight`);
  if (!isDrawn) {
    Object.assign(picture, { layout: null, layoutKey: '' });
    return;
  }
  const names = frame.rows.map(({ name }) => name);
  const sides = data.sides ?? sidesAt(frame);
  const hasLegend = !isCompact && size.height >= LEGEND_FROM_HEIGHT;
  const height = size.height - (hasLegend ? LEGEND_HEIGHT : 0);
  const slots = slotsFor(data.slots ?? 0, length);
  const arranged = sides.length === 1 ? data.arrange?.(size) : undefined;
  const ring = () => divide(isCompact ? layOutRing(slots, length, size) : layOut(length, { ...size, height }), sides);
  const layoutKey = `${size.width} ${height} ${slots} ${sides.join('|')} ${Boolean(arranged)}`;
  const layout = arranged ?? ((layoutKey === picture.layoutKey && picture.layout) || ring());
  Object.assign(picture, { layout, layoutKey });
  const down = new Set(frame.rows.filter(({ status }) => ['crashed', 'left'].includes(status)).map(({ name }) => name));
  const cuts = cutLinks(frame.cuts).filter(
    ({ from, to }) => !down.has(from) && !down.has(to) && !areParted(layout, names.indexOf(from), names.indexOf(to)),
  );
  const hub = data.setup?.columns.findIndex(({ id }) => id === data.setup?.appearance.hubColumn) ?? -1;
  const connections = throughHubs([...connectionsOf(data.links, frame.rows), ...(data.lines ?? [])], frame.rows, hub);
  once(
    picture.ground,
    `${layoutKey}${JSON.stringify([cuts, connections, frame.rows.map(({ status }) => status)])}`,
    () => {
      container.style.setProperty('--height', `${height}em`);
      setAttribute(container, 'data-parted', layout.regions.length > 0);
      setAttribute(container, 'data-crowded', !layout.hasLabels);
      setAttribute(picture.trails, 'viewBox', `0 0 ${size.width} ${height}`);
      picture.marks = drawGround(picture.ground, layout, frame.rows, cuts, connections, isCompact);
      setText(picture.cuts, [describeSides(sides, frame.rows), describeCuts(cuts)].join(' ').trim());
    },
  );
  drawNodes(picture.nodes, data, layout, send);
  drawFlights(picture, layout, data.atMs);
  setText(picture.counts, countFlights(picture.flights));
  drawLegend(picture.legend, hasLegend ? data : null);
}

/** @param {number[][]} sides @param {Frame['rows']} rows */
function describeSides(sides, rows) {
  const described = sides.map(
    (side) => `${side.map((row) => rows[row]?.name).join(', ')} (${sideLabel(side, rows)[1]})`,
  );
  return sides.length > 1 ? `Partitioned into ${sides.length} sides: ${described.join('; ')}.` : '';
}

/** @param {ReturnType<typeof cutLinks>} cuts */
function describeCuts(cuts) {
  const named = cuts.slice(0, CUTS_NAMED_MAX).map((cut) => `${cut.from} ${cut.isBothWays ? '↔' : '→'} ${cut.to}`);
  const more = cuts.length > CUTS_NAMED_MAX ? ` and ${cuts.length - CUTS_NAMED_MAX} more` : '';
  return cuts.length === 0 ? '' : `Cut: ${named.join(', ')}${more}.`;
}

/** @param {HTMLElement} legend @param {ClusterData | null} data */
function drawLegend(legend, data) {
  const timeout = data?.frame.rows.some(timeoutOf) && data.setup?.appearance.timeoutTitle.toLowerCase();
  const keys = { ring: timeout, request: 'request', reply: 'reply', connection: data?.links && 'connection' };
  const shown = data ? Object.entries(keys).filter(([, words]) => words) : [];
  once(legend, shown.join(), () =>
    legend.replaceChildren(...shown.map(([key, words]) => h('span', { class: `t1 key-${key}`, text: words || '' }))),
  );
}

/** @param {Picture} picture @param {Layout} layout @param {number} atMs */
function drawFlights(picture, layout, atMs) {
  const { data, list, trails } = picture;
  const flights = placeFlights({ ...data, atMs }, layout, picture.marks);
  picture.flights = flights;
  setAttribute(list, 'data-many', flights.length > DOTS_MAX);
  const classOf = (/** @type {Flight} */ { look, message }) => `${look} is-${message.shape} ${colourOf(message.term)}`;
  keep(
    list,
    flights,
    ({ message }) => `${data.frame.branch}.${message.id}`,
    (flight) => h('li', {}, data.isCompact ? h('span', { role: 'img' }, h('span')) : flightButton(picture, flight)),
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
  describeChosen(picture);
}

/** A message that is described when it is pressed or focused. @param {Picture} picture @param {Flight} flight */
function flightButton(picture, { message }) {
  const dart = h('button', { type: 'button' }, h('span'));
  const choose = () => describeChosen(Object.assign(picture, { chosen: message.id }));
  dart.addEventListener('focus', choose);
  dart.addEventListener('click', ({ detail: presses }) => {
    choose();
    // Enter seeks to the frame in which it was sent. A click pauses, so that it can be read before it arrives.
    picture.send(presses === 0 ? { do: 'seek', frame: message.sentFrame } : { do: 'pause' });
  });
  return dart;
}

/** @param {Picture} picture */
function describeChosen({ flights, chosen, list, said, data, send }) {
  const flight = flights.find(({ message }) => message.id === chosen);
  for (const [index, one] of flights.entries()) list.children[index]?.classList.toggle('is-chosen', one === flight);
  show(said, flight !== undefined);
  const [words, go] = /** @type {HTMLElement[]} */ ([...said.children]);
  if (!flight || !words || !go) return;
  setText(words, `${describeFlight(flight, data.atMs)}.`);
  setText(go, 'Show when it was sent');
  onPress(go, send, { do: 'seek', frame: flight.message.sentFrame });
}

/**
 * Animates a fading dot along each message's path.
 * @param {Picture} picture
 * @param {ClusterData['messages']} messages
 */
function drawEchoes({ echoes, layout, data }, messages) {
  if (!layout) return;
  for (const message of messages.slice(0, ECHOES_MAX - echoes.childElementCount)) {
    const [flight] = placeFlights({ ...data, messages: [{ ...message, fate: 'in flight' }] }, layout);
    if (!flight) continue;
    const echo = echoes.appendChild(h('span', { class: `echo ${colourOf(message.term)}` }));
    const translate = [flight.start, flight.end].map(({ x, y }) => `${x}em ${y}em`);
    echo.animate({ translate, opacity: [0.7, 0.2] }, ECHO_MS).onfinish = () => echo.remove();
  }
}
