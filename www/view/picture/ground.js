/**
 * The picture's background layer: partition regions, connections and cut links.
 */

import { h, svg } from '../dom.js';

/** @typedef {import('../../engine/messages.js').Grid} Grid */
/** @typedef {import('./layout.js').Cut} Cut */
/** @typedef {import('./layout.js').Layout} Layout */
/** @typedef {import('./layout.js').Point} Point */
/** @typedef {{a: number, b: number, look: 'open' | 'opening' | 'faulty' | 'closed' | 'tree' | 'idle' | 'lost'}} Connection */

/** With more connections, only those that are opening or faulty are drawn. */
const CONNECTIONS_MAX = 300;
/** With more cuts, only their crosses are drawn. */
const CUT_LINES_MAX = 60;
/** A one-way cut has its cross this far from the sender, and an arrow that runs into it. */
const ONE_WAY_SHARE = 0.6;
/** Where any other cross may be, in order of preference. */
const SHARES = [0.5, 0.7];
/** Between more nodes, lines cross everywhere. */
const UNCROSSED_NODES_MAX = 6;
export const CROSS_RADIUS = 0.6;
const ZIGZAG_STEP = 0.8;

/**
 * The cut links; a link that is cut in both directions is listed once.
 * @param {Cut[]} cuts
 * @returns {(Cut & {isBothWays: boolean})[]}
 */
export function cutLinks(cuts) {
  const all = new Set(cuts.map(({ from, to }) => `${from}\n${to}`));
  const isBack = (/** @type {Cut} */ { from, to }) => all.has(`${to}\n${from}`);
  return cuts.filter((cut) => !isBack(cut) || cut.from < cut.to).map((cut) => ({ ...cut, isBothWays: isBack(cut) }));
}

/**
 * The connections between running nodes, by row index. A half-open connection counts as opening.
 * @param {Pick<Grid, 'nodes' | 'pairs'> | null | undefined} grid
 * @param {{node: number}[]} rows
 * @returns {Connection[]}
 */
export function connectionsOf(grid, rows) {
  if (!grid) return [];
  const rowOf = grid.nodes.map(({ node, status }) =>
    status === 'crashed' || status === 'left' ? -1 : rows.findIndex((row) => row.node === node),
  );
  const all = rowOf.flatMap((a, one) =>
    rowOf.slice(0, one).flatMap((b, other) => {
      const ends = [grid.pairs[one]?.[other], grid.pairs[other]?.[one]].filter((pair) => pair?.holds);
      if (a < 0 || b < 0 || ends.length === 0) return [];
      const has = (/** @type {string} */ tone) => ends.some((pair) => pair?.tone === tone);
      /** @type {Connection['look']} */
      const look = has('bad') ? 'faulty' : has('joining') || ends.length === 1 ? 'opening' : 'open';
      return [{ a, b, look }];
    }),
  );
  return all.length > CONNECTIONS_MAX ? all.filter(({ look }) => look !== 'open') : all;
}

/**
 * Where traffic goes through a hub, the other open connections are idle, and the line to a hub that is down is lost.
 * @param {Connection[]} connections
 * @param {{name: string, status: string, cells: {values: string[]}[]}[]} rows
 * @param {number} column - the index of the column that names each node's hub; -1 if the protocol has none
 * @returns {Connection[]}
 */
export function throughHubs(connections, rows, column) {
  if (column < 0) return connections;
  const isDown = (/** @type {number} */ row) => ['crashed', 'left'].includes(rows[row]?.status ?? '');
  const hubs = rows.map(({ cells }) => rows.findIndex(({ name }) => name === cells[column]?.values[0]));
  /** @type {Connection[]} */
  const all = hubs.flatMap((b, a) => (isDown(b) && !isDown(a) ? [{ a, b, look: 'lost' }] : []));
  for (const { a, b, look } of connections) {
    if (isDown(a) || isDown(b)) continue;
    all.push({ a, b, look: look === 'open' && hubs[a] !== b && hubs[b] !== a ? 'idle' : look });
  }
  return all;
}

/**
 * @param {Element} ground
 * @param {Layout} layout
 * @param {{name: string, status: string}[]} rows
 * @param {ReturnType<typeof cutLinks>} cuts
 * @param {Connection[]} connections
 * @returns {Point[]} where it has drawn crosses
 */
export function drawGround(ground, layout, rows, cuts, connections) {
  const names = rows.map(({ name }) => name);
  const { places, regions, width, height } = layout;
  const sideOf = (/** @type {number} */ row) => regions.findIndex(({ members }) => members.includes(row));
  const lines = svg('svg', { class: 'cluster-lines', viewBox: `0 0 ${width} ${height}` });
  /** @type {Point[]} */
  const crosses = [];
  /** @param {Point} from @param {Point} to @param {number} share @param {string} look */
  const addCross = (from, to, share, look) => {
    const point = along(from, to, share);
    crosses.push(point);
    lines.append(...cross(point, look));
  };
  for (const { a, b, look } of connections) {
    const [from, to] = [places[a], places[b]];
    if (!from || !to || sideOf(a) !== sideOf(b)) continue;
    lines.append(svg('path', { class: `connection is-${look}`, d: lineBetween(from, to) }));
    if (look === 'faulty') addCross(from, to, clearShare(from, to, places), 'is-faulty');
  }
  for (const cut of cuts) {
    const [a, b] = [names.indexOf(cut.from), names.indexOf(cut.to)];
    const [from, to] = [places[a], places[b]];
    if (!from || !to || sideOf(a) !== sideOf(b)) continue;
    if (cuts.length <= CUT_LINES_MAX || regions.length > 0)
      lines.append(svg('path', { class: 'cut-line', d: lineBetween(from, to) }));
    addCross(from, to, cut.isBothWays ? clearShare(from, to, places) : ONE_WAY_SHARE, '');
    if (!cut.isBothWays) lines.append(arrowBefore(from, to, ONE_WAY_SHARE));
  }
  for (const [index, region] of regions.entries()) {
    const before = regions[index - 1];
    if (before) lines.append(svg('path', { class: 'cluster-divide', d: zigzag(layout, before, region) }));
  }
  const boxes = regions.map((region) => {
    const [title, text] = sideLabel(region.members, rows);
    const count = h('span', { text });
    const box = h('div', { class: 'cluster-region' }, h('p', {}, h('b', { text: title }), ' ', count));
    box.style.cssText = `translate: ${region.x}em ${region.y}em; width: ${region.width}em; height: ${region.height}em`;
    return box;
  });
  ground.replaceChildren(...boxes, lines);
  return crosses;
}

/** @param {Point} from @param {Point} to @param {number} share */
const along = (from, to, share) => ({ x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share });

/**
 * How far along a link its cross is. Where two diagonals meet, it would seem to cut both.
 * @param {Point} from @param {Point} to @param {Point[]} places - of all nodes
 */
export function clearShare(from, to, places) {
  const others = places.length > UNCROSSED_NODES_MAX ? [] : places.filter((one) => one !== from && one !== to);
  const isOnOtherLink = (/** @type {Point} */ { x, y }) =>
    others.some((a) =>
      others.some((b) => {
        const [dx, dy] = [b.x - a.x, b.y - a.y];
        return Math.abs(dx * (y - a.y) - dy * (x - a.x)) < CROSS_RADIUS * Math.hypot(dx, dy);
      }),
    );
  return SHARES.find((share) => !isOnOtherLink(along(from, to, share))) ?? 0.5;
}

/**
 * The title and the count of one side of a partition. A node that is down makes no majority.
 * @param {number[]} members - indices of rows
 * @param {{status: string}[]} rows
 */
export function sideLabel(members, rows) {
  const up = members.filter((row) => ['running', 'paused'].includes(rows[row]?.status ?? '')).length;
  const all = rows.filter(({ status }) => status !== 'left').length;
  const title = up * 2 > all ? 'Majority' : up * 2 < all ? 'Minority' : 'Half';
  return [title, `${up}${up < members.length ? ' up' : ''} of ${all}`];
}

/** @param {Point} from @param {Point} to */
export function lineBetween(from, to) {
  return `M${from.x.toFixed(2)} ${from.y.toFixed(2)}L${to.x.toFixed(2)} ${to.y.toFixed(2)}`;
}

/** @param {Point} point @param {string} look */
function cross({ x: cx, y: cy }, look) {
  return [
    svg('circle', { class: `cut-disc ${look}`, cx, cy, r: CROSS_RADIUS }),
    svg('path', { class: `cut-sign ${look}`, d: `M${cx - 0.22} ${cy - 0.22}l.44 .44m0 -.44l-.44 .44` }),
  ];
}

/** An arrowhead that points at the cross. @param {Point} from @param {Point} to @param {number} share */
function arrowBefore(from, to, share) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const degrees = (Math.atan2(dy, dx) * 180) / Math.PI;
  const transform = `translate(${from.x + dx * share} ${from.y + dy * share}) rotate(${degrees})`;
  return svg('path', { class: 'cut-arrow', d: 'M-.62 0l-.75 -.42v.84z', transform });
}

/** @param {Layout} layout @param {Layout['regions'][number]} before @param {Layout['regions'][number]} after */
function zigzag({ width, height, isStacked }, before, after) {
  const middle = isStacked ? (before.y + before.height + after.y) / 2 : (before.x + before.width + after.x) / 2;
  const points = Array.from({ length: Math.ceil((isStacked ? width : height) / ZIGZAG_STEP) + 1 }, (_, index) => {
    const [along, across] = [index * ZIGZAG_STEP, middle + (index % 2 === 0 ? 0.22 : -0.22)];
    return isStacked ? `${along} ${across}` : `${across} ${along}`;
  });
  return `M${points.join('L')}`;
}
