/** The layout of the large picture. Lengths are in em. */

import { LABEL_HEIGHT, RADIUS_MIN, byRow, closest } from '../../../viewer/picture/layout.js';

/** @import { Layout, Place, Point, Size } from '../../../viewer/picture/layout.js' */

const RADIUS_MAX = 3.4;
const LABELLED_MAX = 10;
/** Nodes give up their labels before they get smaller than this. */
const LABELLED_RADIUS_MIN = 1.15;
const LABEL_HALF_WIDTH = 2.4;

/**
 * The largest nodes that leave room for their labels, and for messages between them.
 * @param {import('../../engine/shapes.js').Ring} ring
 * @param {Size} size
 * @param {boolean} [mayLabel]
 * @returns {Layout}
 */
export function layOut(ring, size, mayLabel = true) {
  const { width, height } = size;
  const count = ring.seats.length;
  const hasLabels = mayLabel && count <= LABELLED_MAX && height > 5.5;
  let radius = Math.min(RADIUS_MAX, Math.min(width, height) / (hasLabels ? 6.5 : 5));
  for (; ; radius *= 0.95) {
    if (hasLabels && radius < LABELLED_RADIUS_MIN) return layOut(ring, size, false);
    const places = spreadOver(size, ring.seats, radius, hasLabels);
    const gap = hasLabels ? Math.max(LABEL_HEIGHT + 0.3, radius * (count > 6 ? 0.6 : 1.1)) : radius * 0.2;
    if (closest(places) >= 2 * radius + gap || radius <= RADIUS_MIN)
      return { width, height, radius, hasLabels, places: byRow(ring.seats, places), ring: places, regions: [] };
  }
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
