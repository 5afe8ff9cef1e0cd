/**
 * The picture's background layer: partition regions, connections and cut links.
 */

import { h, svg } from '../dom.js';
import { along, placeTitle } from './sides.js';

/** @typedef {import('./layout.js').Layout} Layout */
/** @typedef {import('./layout.js').Point} Point */

/** With more cuts, only their crosses are drawn. */
const CUT_LINES_MAX = 60;
/** A one-way cut has its cross this far from the sender, and an arrow that runs into it. */
const ONE_WAY_SHARE = 0.6;
/** Where any other cross may be, in order of preference. */
const SHARES = [0.5, 0.7];
/** Between more nodes, lines cross everywhere. */
const UNCROSSED_NODES_MAX = 6;
export const CROSS_RADIUS = 0.6;
/** The room for a character and for a line of a side's title, in the large picture and in a card. */
const TITLE = { large: { character: 0.55, line: 1.1 }, card: { character: 0.42, line: 1 } };

/**
 * @param {Element} ground
 * @param {Layout} layout
 * @param {import('../shapes.js').Card} card
 * @param {boolean} isCompact
 * @returns {{crosses: Point[], titles: import('./layout.js').Box[]}} what no message's label may cover
 */
export function drawGround(ground, layout, { rows, brokenLinks, connections }, isCompact) {
  const cuts = brokenLinks.filter(({ loss }) => loss === null);
  const { places, regions, width, height } = layout;
  const lines = svg('svg', { class: 'cluster-lines', viewBox: `0 0 ${width} ${height}` });
  const largest = regions.findLast(({ members }) => regions.every((other) => other.members.length <= members.length));
  for (const region of regions)
    if (region !== largest) lines.append(svg('path', { class: 'cluster-shade', d: lineThrough(...region.outline) }));
  for (const { divide } of regions) lines.append(svg('path', { class: 'cluster-divide', d: lineThrough(...divide) }));
  for (const { a, b, look } of connections) {
    const [from, to] = [places[a], places[b]];
    if (from && to && !areParted(layout, a, b))
      lines.append(svg('path', { class: `connection is-${look}`, d: lineThrough(from, to) }));
  }
  /** @type {Point[]} */
  const crosses = [];
  for (const cut of cuts) {
    const [from, to] = [places[cut.from], places[cut.to]];
    if (!from || !to) continue;
    if (cuts.length <= CUT_LINES_MAX) lines.append(svg('path', { class: 'cut-line', d: lineThrough(from, to) }));
    const point = along(from, to, cut.isBothWays ? clearShare(from, to, places) : ONE_WAY_SHARE);
    crosses.push(point);
    lines.append(...cross(point));
    if (!cut.isBothWays) lines.append(arrowBefore(from, to, ONE_WAY_SHARE));
  }
  ground.replaceChildren(lines);
  const titles = regions.flatMap((region) =>
    drawTitle(ground, layout, region, sideLabel(region.members, rows), isCompact),
  );
  return { crosses, titles };
}

/**
 * Writes a side's count, and in the large picture its title too. A side without room has neither.
 * @param {Element} ground @param {Layout} layout @param {Layout['regions'][number]} region
 * @param {string[]} label - from `sideLabel`
 * @param {boolean} isCompact
 */
function drawTitle(ground, layout, region, [title = '', count = ''], isCompact) {
  const { character, line } = isCompact ? TITLE.card : TITLE.large;
  for (const texts of isCompact ? [[count]] : [[title, count], [count]]) {
    const width = character * Math.max(...texts.map(({ length }) => length));
    const box = placeTitle(layout, region, { width, height: line * texts.length });
    if (!box) continue;
    const words = h('p', {}, texts.length > 1 && h('b', { text: `${title} ` }), count);
    const { style } = ground.appendChild(h('div', { class: 'cluster-region' }, words));
    style.cssText = `translate: ${box.x}em ${box.y}em; width: ${width}em`;
    return [box];
  }
  return [];
}

/** Whether two rows are on different sides of a partition. @param {Layout} layout @param {number} a @param {number} b */
function areParted({ regions }, a, b) {
  return regions.some(({ members }) => members.includes(a) !== members.includes(b));
}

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

/** @param {Point[]} points */
export function lineThrough(...points) {
  return `M${points.map(({ x, y }) => `${x.toFixed(2)} ${y.toFixed(2)}`).join('L')}`;
}

/** @param {Point} point */
function cross({ x: cx, y: cy }) {
  return [
    svg('circle', { class: 'cut-disc', cx, cy, r: CROSS_RADIUS }),
    svg('path', { class: 'cut-sign', d: `M${cx - 0.22} ${cy - 0.22}l.44 .44m0 -.44l-.44 .44` }),
  ];
}

/** An arrowhead that points at the cross. @param {Point} from @param {Point} to @param {number} share */
function arrowBefore(from, to, share) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const degrees = (Math.atan2(dy, dx) * 180) / Math.PI;
  const transform = `translate(${from.x + dx * share} ${from.y + dy * share}) rotate(${degrees})`;
  return svg('path', { class: 'cut-arrow', d: 'M-.62 0l-.75 -.42v.84z', transform });
}
