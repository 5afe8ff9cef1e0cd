/**
 * Stretches a card's ring to the box of its picture. All lengths are in em.
 */

/** @typedef {{x: number, y: number}} Point */
/** @typedef {{width: number, height: number}} Size */
/** @typedef {Point & Size} Box */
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

export const RADIUS_MIN = 0.3;
/** The part of the radius that a node's disc takes, as in cluster.css. */
export const DISC_SHARE = 0.82;
const CARD_RADIUS_MAX = 1.85;
/** The space between a card's nodes and its edges. At the sides it leaves the corners free. */
const CARD_PADDING = { x: 1.9, y: 0.45 };
/** The least distance between a card's nodes, in radii, which leaves room for the divide of a partition. */
const CARD_PITCH = 2.35;
/** The most that a card's ring is wider than high. */
const CARD_ASPECT_MAX = 3.4;
export const LABEL_HEIGHT = 1.35;
/** Half the width of a bold label in a wide font. */
const LABEL_REACH = 2.6;

/**
 * The picture of a card: small nodes without labels.
 * @param {import('../shapes.js').Ring} ring
 * @param {Size} size
 * @returns {Layout}
 */
export function layOutRing({ seats, spare, isWide }, { width, height }) {
  let radius = Math.min(CARD_RADIUS_MAX, 0.6 + height / 16, height / 5, width / 11);
  for (; ; radius *= 0.95) {
    const spanY = height - 2 * (radius + CARD_PADDING.y);
    const paddingX = isWide ? 2 * CARD_PADDING.y : CARD_PADDING.x;
    const spanX = Math.min(width - 2 * (radius + paddingX), spanY * CARD_ASPECT_MAX);
    const all = [...seats, ...spare].map(({ x, y }) => ({
      x: width / 2 + (x - 0.5) * spanX,
      y: height / 2 + (y - 0.5) * spanY,
      isLabelAbove: false,
    }));
    if (closest(all) < CARD_PITCH * radius && radius > RADIUS_MIN) continue;
    const ring = all.slice(0, seats.length);
    return { width, height, radius, hasLabels: false, places: byRow(seats, ring), ring, regions: [] };
  }
}

/** The places of the seats that are taken, in the order of the rows. @param {{row: number | null}[]} seats @param {Place[]} ring */
export function byRow(seats, ring) {
  /** @type {Place[]} */
  const places = [];
  for (const [index, { row }] of seats.entries()) if (row !== null) places[row] = /** @type {Place} */ (ring[index]);
  return places;
}

/** The smallest distance between two of the points. @param {Point[]} points */
export function closest(points) {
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
