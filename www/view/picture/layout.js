/**
 * Where the picture puts its nodes: on a ring that fills the box, or on one ring per side of a partition.
 * All lengths are in em. A node's place depends only on the box and the partition, so nothing jumps during a run.
 */

/** @typedef {{x: number, y: number}} Point */
/** @typedef {{width: number, height: number}} Size */
/** @typedef {Point & Size} Box */
/** @typedef {{from: string, to: string}} Cut */
/**
 * `isLabelAbove`: its label goes above it, away from the other nodes.
 * @typedef {Point & {isLabelAbove: boolean}} Place
 */
/** @typedef {Box & {members: number[]}} Region */

/**
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {number} radius - the radius of each node, including its timeout ring
 * @property {boolean} hasLabels - there is room for a line of text beside each node
 * @property {Place[]} places - in the order of the rows
 * @property {Region[]} regions - empty unless the network is partitioned
 * @property {boolean} isStacked - the regions are above one another
 */

const RADIUS_MAX = 3.4;
const RADIUS_MIN = 0.3;
const RING_RADIUS_MAX = 1.85;
const RING_PADDING = 0.6;
const LABELLED_MAX = 10;
/** Nodes give up their labels before they get smaller than this. */
const LABELLED_RADIUS_MIN = 1.15;
const LABEL_HEIGHT = 1.35;
const LABEL_HALF_WIDTH = 2.4;
/** A partition with more sides is drawn as cut links. */
const SIDES_MAX = 4;
export const REGION_TITLE = 1.5;
const SAMPLES = 360;
const WIDE = 1.4;
const WIDE_FIVE = /** @type {const} */ ([
  [0.5, 0],
  [1, 0.22],
  [0.71, 1],
  [0.29, 1],
  [0, 0.22],
]);

/**
 * The groups of nodes between which no message passes in either direction, as indexes into `names`.
 * @param {string[]} names
 * @param {Cut[]} cuts
 */
export function sidesOf(names, cuts) {
  if (cuts.length === 0) return [names.map((_, index) => index)];
  const cut = new Set(cuts.map(({ from, to }) => `${from}\n${to}`));
  const isCut = (/** @type {number} */ a, /** @type {number} */ b) => cut.has(`${names[a]}\n${names[b]}`);
  const left = new Set(names.keys());
  /** @type {number[][]} */
  const sides = [];
  for (const first of left) {
    const side = [first];
    left.delete(first);
    for (const member of side)
      for (const other of left)
        if (!isCut(member, other) || !isCut(other, member)) {
          left.delete(other);
          side.push(other);
        }
    sides.push(side.sort((a, b) => a - b));
  }
  return sides;
}

/**
 * The layout with the largest nodes that leave room for messages between them.
 * @param {number[][]} sides
 * @param {Size} size
 * @param {boolean} [mayLabel]
 * @returns {Layout}
 */
export function layOut(sides, { width, height }, mayLabel = true) {
  const count = sides.flat().length;
  const isStacked = height > width * 0.9;
  const isSplit = sides.length > 1 && sides.length <= SIDES_MAX;
  const regions = isSplit ? regionsOf(sides, { width, height }, isStacked) : [];
  const whole = { x: 0, y: 0, width, height, members: [...Array(count).keys()] };
  const areas = isSplit
    ? regions.map((box) => ({ ...box, y: box.y + REGION_TITLE, height: box.height - REGION_TITLE }))
    : [whole];
  const hasLabels = mayLabel && count <= LABELLED_MAX && Math.min(...areas.map((area) => area.height)) > 5.5;
  const rings = areas.map((area) => ({ area, points: ringOf(area.members.length, area.width / area.height) }));
  /** @type {Place[]} */
  const places = [];
  let radius = Math.min(RADIUS_MAX, Math.min(width, height) / (hasLabels ? 6.5 : 5));
  for (; ; radius *= 0.95) {
    const spread = rings.map(({ area, points }) => spreadOver(area, points, radius, hasLabels));
    const gap = hasLabels ? Math.max(LABEL_HEIGHT + 0.3, radius * (count > 6 ? 0.6 : 1.1)) : radius * 0.2;
    const fits = rings.every(({ area }, at) => {
      const hasRoom = Math.min(area.width, area.height - (hasLabels ? LABEL_HEIGHT : 0)) >= 2 * radius + 0.6;
      return hasRoom && closest(spread[at] ?? []) >= 2 * radius + gap;
    });
    if (hasLabels && radius < LABELLED_RADIUS_MIN) return layOut(sides, { width, height }, false);
    if (!fits && radius > RADIUS_MIN) continue;
    for (const [at, { area }] of rings.entries())
      for (const [index, member] of area.members.entries()) places[member] = /** @type {Place} */ (spread[at]?.[index]);
    return { width, height, radius, hasLabels, places, regions, isStacked };
  }
}

/**
 * One ring without labels, whatever the partition. Nodes that join take the gaps, so that the first ones stay in place.
 * @param {number} founders - how many nodes the cluster began with
 * @param {number} count
 * @param {Size} size
 * @returns {Layout}
 */
export function layOutRing(founders, count, { width, height }) {
  const radius = Math.min(RING_RADIUS_MAX, height / 7.5, width / 11);
  const margin = radius + RING_PADDING;
  // An even number of nodes has a flat top.
  const first = founders % 2 === 0 ? -0.5 : 0;
  const angleOf = (/** @type {number} */ node) => {
    const position = node < founders ? node : 2 * (node - founders) + 1.5;
    return (2 * Math.PI * (first + position)) / founders;
  };
  const levels = Array.from({ length: founders }, (_, node) => -Math.cos(angleOf(node)));
  const [top, bottom] = [Math.min(...levels), Math.max(...levels)];
  const reach = Math.min(width / 2 - margin, height * WIDE);
  const places = Array.from({ length: count }, (_, node) => ({
    x: width / 2 + reach * Math.sin(angleOf(node)),
    y: margin + ((height - 2 * margin) * (-Math.cos(angleOf(node)) - top)) / (bottom - top),
    isLabelAbove: false,
  }));
  return { width, height, radius, hasLabels: false, places, regions: [], isStacked: false };
}

/** @param {number[][]} sides @param {Size} size @param {boolean} isStacked @returns {Region[]} */
function regionsOf(sides, { width, height }, isStacked) {
  const [length, breadth] = isStacked ? [height, width] : [width, height];
  const margin = Math.min(0.8, breadth / 30);
  const gap = Math.min(4.5, length / (5 * sides.length));
  const weights = sides.map(({ length: nodes }) => Math.sqrt(nodes) + 0.3);
  const unit = (length - 2 * margin - gap * (sides.length - 1)) / weights.reduce((sum, one) => sum + one);
  let start = margin;
  return sides.map((members, at) => {
    const [from, extent, across] = [start, unit * (weights[at] ?? 1), breadth - 2 * margin];
    start += extent + gap;
    return isStacked
      ? { x: margin, y: from, width: across, height: extent, members }
      : { x: from, y: margin, width: extent, height: across, members };
  });
}

/**
 * Points on a ring, clockwise from the top, scaled so that their bounding box is the unit square.
 * @param {number} count
 * @param {number} aspect - the aspect ratio of the box that they will fill
 * @returns {Point[]}
 */
function ringOf(count, aspect) {
  if (count === 1) return [{ x: 0.5, y: 0.5 }];
  if (count === 2) return [0, 1].map((end) => (aspect >= 0.9 ? { x: end, y: 0.5 } : { x: 0.5, y: end }));
  // In a wide box a regular pentagon would put its lower corners too close to its sides.
  if (count === 5 && aspect > WIDE) return WIDE_FIVE.map(([x, y]) => ({ x, y }));
  const pointAt = (/** @type {number} */ turn) => ({
    x: Math.sin(turn * 2 * Math.PI),
    y: -Math.cos(turn * 2 * Math.PI),
  });
  const turns = count > 6 ? evenTurns(count, aspect) : [...Array(count).keys()].map((index) => index / count);
  // Four nodes form a square, not a diamond.
  const points = turns.map((turn) => pointAt(count === 4 ? turn - 1 / 8 : turn));
  const scale = (/** @type {'x' | 'y'} */ axis, /** @type {Point} */ point) => {
    const all = points.map((one) => one[axis]);
    return (point[axis] - Math.min(...all)) / (Math.max(...all) - Math.min(...all));
  };
  return points.map((point) => ({ x: scale('x', point), y: scale('y', point) }));
}

/**
 * The angles, in turns, that divide an ellipse into arcs of equal length.
 * @param {number} count
 * @param {number} aspect
 */
function evenTurns(count, aspect) {
  let total = 0;
  const lengths = [...Array(SAMPLES).keys()].map((index) => {
    const angle = (index / SAMPLES) * 2 * Math.PI;
    const before = total;
    total += Math.hypot(aspect * Math.cos(angle), Math.sin(angle));
    return before;
  });
  return [...Array(count).keys()].map((index) => lengths.findIndex((one) => one >= (total * index) / count) / SAMPLES);
}

/** @param {Box} area @param {Point[]} points @param {number} radius @param {boolean} hasLabels @returns {Place[]} */
function spreadOver(area, points, radius, hasLabels) {
  const padding = 0.3 + Math.min(area.width, area.height) / 40;
  const marginX = Math.max(radius, hasLabels ? LABEL_HALF_WIDTH : 0) + padding;
  const marginY = radius + (hasLabels ? LABEL_HEIGHT : 0) + padding;
  const [freeX, freeY] = [Math.max(0, area.width - 2 * marginX), Math.max(0, area.height - 2 * marginY)];
  // A few nodes keep a recognisable shape instead of following a long box to its ends.
  const isFew = points.length > 2 && points.length <= 6;
  const spanX = Math.min(
    freeX,
    isFew ? Math.max(freeY * 3.6, points.length > 4 ? 30 : 16) : points.length === 2 ? 30 : Infinity,
  );
  const spanY = Math.min(freeY, isFew ? Math.max(freeX * 1.25, 12) : Infinity);
  return points.map(({ x, y }) => ({
    x: area.x + area.width / 2 + (x - 0.5) * spanX,
    y: area.y + area.height / 2 + (y - 0.5) * spanY,
    isLabelAbove: y < 0.45,
  }));
}

/** The smallest distance between two of the points. @param {Point[]} points */
function closest(points) {
  let least = Infinity;
  for (const [index, a] of points.entries())
    for (const b of points.slice(0, index)) least = Math.min(least, Math.hypot(a.x - b.x, a.y - b.y));
  return least;
}

/** The rectangle that a node's label may take. @param {Place} place @param {number} radius @returns {Box} */
export function labelBox({ x, y, isLabelAbove }, radius) {
  const top = isLabelAbove ? y - radius - LABEL_HEIGHT : y + radius;
  return { x: x - LABEL_HALF_WIDTH, y: top, width: 2 * LABEL_HALF_WIDTH, height: LABEL_HEIGHT };
}
