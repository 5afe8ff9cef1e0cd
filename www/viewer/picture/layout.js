/**
 * Where the picture puts its nodes: on a ring that fills the box, clockwise in the order of the rows. All lengths are
 * in em. A node's place depends only on the box and the number of nodes, so nothing jumps during a run.
 */

/** @typedef {{x: number, y: number}} Point */
/** @typedef {{width: number, height: number}} Size */
/** @typedef {Point & Size} Box */
/** @typedef {{from: string, to: string}} Cut */
/**
 * `isLabelAbove`: its label goes above it, away from the other nodes.
 * @typedef {Point & {isLabelAbove: boolean}} Place
 */
/**
 * One side of a partition. `divide` is the zigzag between it and the side before it, and `outline` reaches beyond the box.
 * @typedef {{members: number[], divide: Point[], outline: Point[]}} Region
 */

/**
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {number} radius - the radius of each node, including its timeout ring
 * @property {boolean} hasLabels - there is room for a line of text beside each node
 * @property {Place[]} places - in the order of the rows
 * @property {Place[]} ring - those places and any that are kept for later nodes, clockwise; empty for a tree
 * @property {Region[]} regions - empty unless the network is partitioned
 */

const RADIUS_MAX = 3.4;
const RADIUS_MIN = 0.3;
/** The part of the radius that a node's disc takes, as in cluster.css. */
export const DISC_SHARE = 0.82;
const CARD_RADIUS_MAX = 1.85;
/** The space between a card's nodes and its edges. At the sides it leaves the corners free. */
const CARD_PADDING = { x: 1.9, y: 0.45 };
/** The least distance between a card's nodes, in radii, which leaves room for the divide of a partition. */
const CARD_PITCH = 2.35;
/** The most that a card's ring is wider than high. */
const CARD_ASPECT_MAX = 3.4;
/** A ring of four takes a share of the width, and so has room for two more nodes at its sides. */
const SQUARE = { nodes: 4, nodesMax: 6, width: 0.6 };
const LABELLED_MAX = 10;
/** Nodes give up their labels before they get smaller than this. */
const LABELLED_RADIUS_MIN = 1.15;
const LABEL_HEIGHT = 1.35;
const LABEL_HALF_WIDTH = 2.4;
/** Half the width of a bold label in a wide font. */
const LABEL_REACH = 2.6;
const SAMPLES = 360;
const WIDE = 1.4;
const WIDE_FIVE = /** @type {const} */ ([
  [0.29, 1],
  [0, 0.22],
  [0.5, 0],
  [1, 0.22],
  [0.71, 1],
]);

/**
 * The large picture: the largest nodes that leave room for their labels, and for messages between them.
 * @param {number} count
 * @param {Size} size
 * @param {boolean} [mayLabel]
 * @returns {Layout}
 */
export function layOut(count, size, mayLabel = true) {
  const { width, height } = size;
  const hasLabels = mayLabel && count <= LABELLED_MAX && height > 5.5;
  const points = ringOf(count, width / height);
  let radius = Math.min(RADIUS_MAX, Math.min(width, height) / (hasLabels ? 6.5 : 5));
  for (; ; radius *= 0.95) {
    if (hasLabels && radius < LABELLED_RADIUS_MIN) return layOut(count, size, false);
    const places = spreadOver(size, points, radius, hasLabels);
    const gap = hasLabels ? Math.max(LABEL_HEIGHT + 0.3, radius * (count > 6 ? 0.6 : 1.1)) : radius * 0.2;
    if (closest(places) >= 2 * radius + gap || radius <= RADIUS_MIN)
      return { width, height, radius, hasLabels, places, ring: places, regions: [] };
  }
}

/**
 * How many evenly spaced places a card's ring has.
 * @param {number} founders - how many nodes the cluster began with
 * @param {number} total - how many it has had
 */
export function slotsFor(founders, total) {
  return founders === SQUARE.nodes && total <= SQUARE.nodesMax ? founders : Math.max(founders, total);
}

/** The rows of a card's ring, clockwise. @param {number} slots - from `slotsFor` @param {number} count */
export function ringOrder(slots, count) {
  const rows = [...Array(count).keys()];
  return slots === SQUARE.nodes && count === SQUARE.nodesMax ? [0, 1, 5, 2, 3, 4] : rows;
}

/**
 * The picture of a card: small nodes without labels. No node moves when another one joins.
 * @param {number} slots - from `slotsFor`
 * @param {number} count - how many nodes have started
 * @param {Size} size
 * @returns {Layout}
 */
export function layOutRing(slots, count, { width, height }) {
  const points = ringOf(slots, slots > SQUARE.nodesMax ? width / height : 1);
  if (slots === SQUARE.nodes) {
    for (const point of points) point.x = 0.5 + (point.x - 0.5) * SQUARE.width;
    points.push({ x: 0, y: 0.5 }, { x: 1, y: 0.5 });
  }
  let radius = Math.min(CARD_RADIUS_MAX, 0.6 + height / 16, height / 5, width / 11);
  for (; ; radius *= 0.95) {
    const spanY = height - 2 * (radius + CARD_PADDING.y);
    const paddingX = points.length > SQUARE.nodesMax || slots === SQUARE.nodes ? 2 * CARD_PADDING.y : CARD_PADDING.x;
    const spanX = Math.min(width - 2 * (radius + paddingX), spanY * CARD_ASPECT_MAX);
    const all = points.map(({ x, y }) => ({
      x: width / 2 + (x - 0.5) * spanX,
      y: height / 2 + (y - 0.5) * spanY,
      isLabelAbove: false,
    }));
    if (closest(all) < CARD_PITCH * radius && radius > RADIUS_MIN) continue;
    const ring = ringOrder(slots, Math.max(slots, count)).flatMap((row) => all[row] ?? []);
    return { width, height, radius, hasLabels: false, places: all.slice(0, count), ring, regions: [] };
  }
}

/**
 * Points on a ring, scaled so that their bounding box is the unit square. They go clockwise from the bottom left, so
 * that the first rows are on the left and the last on the right. Four form a square from the top left.
 * @param {number} count
 * @param {number} aspect - the aspect ratio of the box that they will fill
 * @returns {Point[]}
 */
function ringOf(count, aspect) {
  if (count === 1) return [{ x: 0.5, y: 0.5 }];
  if (count === 2) return [0, 1].map((end) => (aspect >= 0.9 ? { x: end, y: 0.5 } : { x: 0.5, y: end }));
  // In a wide box a regular pentagon would put its lower corners too close to its sides.
  if (count === 5 && aspect > WIDE) return WIDE_FIVE.map(([x, y]) => ({ x, y }));
  const shares = [...Array(count).keys()].map((index) => (index + (count === SQUARE.nodes ? 1.5 : 0.5)) / count);
  const points = (count > 6 ? evenTurns(shares, aspect) : shares).map((turn) => ({
    x: -Math.sin(turn * 2 * Math.PI),
    y: Math.cos(turn * 2 * Math.PI),
  }));
  const scale = (/** @type {'x' | 'y'} */ axis, /** @type {Point} */ point) => {
    const all = points.map((one) => one[axis]);
    return (point[axis] - Math.min(...all)) / (Math.max(...all) - Math.min(...all));
  };
  return points.map((point) => ({ x: scale('x', point), y: scale('y', point) }));
}

/**
 * The angles, in turns, at which an ellipse has covered given shares of its length.
 * @param {number[]} shares
 * @param {number} aspect
 */
function evenTurns(shares, aspect) {
  let total = 0;
  const lengths = [...Array(SAMPLES).keys()].map((index) => {
    const angle = (index / SAMPLES) * 2 * Math.PI;
    const before = total;
    total += Math.hypot(aspect * Math.cos(angle), Math.sin(angle));
    return before;
  });
  return shares.map((share) => lengths.findLastIndex((one) => one <= total * share) / SAMPLES);
}

/** @param {Size} area @param {Point[]} points @param {number} radius @param {boolean} hasLabels @returns {Place[]} */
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
    x: area.width / 2 + (x - 0.5) * spanX,
    y: area.height / 2 + (y - 0.5) * spanY,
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
  return { x: x - LABEL_REACH, y: top, width: 2 * LABEL_REACH, height: LABEL_HEIGHT };
}

/** @param {Box} a @param {Box} b */
export function overlap(a, b) {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}
