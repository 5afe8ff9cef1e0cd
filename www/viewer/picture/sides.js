/**
 * Divides a ring of nodes into the sides of a partition. Each side has one arc of the ring, and a zigzag runs from a
 * common point through each gap between two arcs.
 * Lengths are in em.
 */

import { DISC_SHARE, labelBox, overlap } from './layout.js';

/** @typedef {import('./layout.js').Box} Box */
/** @typedef {import('./layout.js').Layout} Layout */
/** @typedef {import('./layout.js').Place} Place */
/** @typedef {import('./layout.js').Point} Point */
/** The middle between two neighbours, and the direction that leads out of the ring. @typedef {Point & {out: Point}} Gap */

const ZIGZAG_STEP = 0.72;
const ZIGZAG_AMPLITUDE = { least: 0.06, most: 0.25 };
/** The space that a divide should leave around a node. */
const CLEARANCE = 0.2;
/** The same for the middle of a node's label. */
const LABEL_CLEARANCE = 0.6;
/** How far the divides' common point may move to the ring's centre to clear the nodes. At 0, two form a straight line. */
const BENDS = [0, 0.15, 0.3, 0.5, 0.75, 1];
/** The distance of a side's title from the edges of the picture, and from what is drawn in it. */
const TITLE_MARGIN = { x: 0.7, y: 0.4, around: 0.2 };
/** The positions to try for a title, as shares of the picture's width and height, from the edges inwards. */
const TITLE_SHARES = [0, 1, 2, 3, 4, 5, 6, 7, 8].flatMap((step) => [step / 16, 1 - step / 16]);

/**
 * @param {Layout} layout - with a ring
 * @param {number[][]} sides - indices of rows
 * @returns {Layout}
 */
export function divide(layout, sides) {
  if (sides.length < 2) return layout;
  const { ring, places, radius, width, height } = layout;
  const rows = ring.map((place) => places.indexOf(place)).filter((row) => row >= 0);
  const seats = rows.map((row) => ({ row, side: sides.find((side) => side.includes(row)) }));
  const firsts = seats.filter(({ side }, at) => side !== seats.at(at - 1)?.side);
  const gaps = firsts.map(({ row }) => gapBefore(ring, /** @type {Place} */ (places[row])));
  const { paths, clearance } = choosePaths(layout, gaps);
  const amplitude = Math.max(ZIGZAG_AMPLITUDE.least, Math.min(ZIGZAG_AMPLITUDE.most, clearance - radius * DISC_SHARE));
  const divides = paths.map((path) => zigzag(path, amplitude));
  const regions = sides.map((members) => {
    const at = firsts.findIndex(({ side }) => side === members);
    const [first = [], last = []] = [divides[at], divides[(at + 1) % divides.length]];
    return {
      members,
      divide: first,
      outline: [...first, ...arcBetween(first, last, width + height), ...last.toReversed()],
    };
  });
  return { ...layout, regions };
}

/** @param {Place[]} ring @param {Place} place @returns {Gap} */
function gapBefore(ring, place) {
  const before = /** @type {Place} */ (ring.at(ring.indexOf(place) - 1));
  const { x, y } = direction(before, place);
  return { ...along(before, place, 0.5), out: { x: y, y: -x } };
}

/**
 * A path through each gap to beyond the picture: the straightest that clear the nodes and their labels, or else those
 * that come nearest to that.
 * @param {Layout} layout @param {Gap[]} gaps
 */
function choosePaths({ ring, places, radius, hasLabels, width, height }, gaps) {
  const far = width + height;
  const centre = centreOf(ring);
  const choices = BENDS.map((bend) => {
    const start = along(centreOf(gaps), centre, bend);
    // Both gaps of two nodes are at the start.
    const headingOf = (/** @type {Gap} */ gap) => (ring.length === 2 ? gap.out : direction(start, gap));
    return gaps.map((gap) => [start, moved(start, headingOf(gap), far)]);
  });
  // In a crowded or flat ring, only a path at right angles fits between two neighbours.
  choices.push(gaps.map((gap) => [centre, moved(gap, gap.out, -radius), moved(gap, gap.out, far)]));
  const labels = hasLabels ? places.map((place) => labelBox(place, radius)) : [];
  const labelPoints = labels.flatMap((box) =>
    [0.2, 0.5, 0.8].map((share) => ({ x: box.x + share * box.width, y: box.y + box.height / 2 })),
  );
  const rated = choices.map((paths) => {
    const nearest = (/** @type {Point[]} */ points) =>
      Math.min(...paths.flatMap((path) => points.map((point) => distanceTo(path, point))));
    const clearance = nearest(places);
    // Clearing the nodes comes first.
    const rating =
      clearance < radius + CLEARANCE ? clearance - radius - CLEARANCE : Math.min(LABEL_CLEARANCE, nearest(labelPoints));
    return { paths, clearance, rating };
  });
  return rated.reduce((best, one) => (one.rating > best.rating ? one : best));
}

/** @param {Point[]} path @param {number} amplitude @returns {Point[]} */
function zigzag(path, amplitude) {
  const points = path.slice(0, 1);
  for (const [from, to] of segmentsOf(path)) {
    const steps = Math.round(distance(from, to) / ZIGZAG_STEP);
    const { x, y } = direction(from, to);
    for (let step = 0; step < steps; step += 1) {
      const aside = points.length % 2 === 0 ? amplitude : -amplitude;
      points.push(moved(along(from, to, (step + 0.5) / steps), { x: y, y: -x }, aside));
    }
  }
  return points;
}

/** Leads clockwise from the end of one divide to the end of the next. @param {Point[]} first @param {Point[]} last @param {number} far */
function arcBetween(first, last, far) {
  const start = /** @type {Point} */ (first[0]);
  const [from = 0, to = 0] = [first, last].map((points) => {
    const { x, y } = direction(start, /** @type {Point} */ (points.at(-1)));
    return Math.atan2(y, x);
  });
  const sweep = (to - from + 2 * Math.PI) % (2 * Math.PI);
  return [0, 0.25, 0.5, 0.75, 1].map((share) => {
    const angle = from + share * sweep;
    return moved(start, { x: Math.cos(angle), y: Math.sin(angle) }, 2 * far);
  });
}

/**
 * A free place for a side's title: a corner of the picture if it has one, or else as near to an edge as possible.
 * @param {Layout} layout
 * @param {Layout['regions'][number]} region
 * @param {import('./layout.js').Size} size - of the title
 * @returns {Box | undefined}
 */
export function placeTitle({ places, radius, hasLabels, width, height }, { outline }, size) {
  const { x: marginX, y: marginY, around } = TITLE_MARGIN;
  const square = (/** @type {Point} */ { x, y }, /** @type {number} */ half) => ({
    x: x - half,
    y: y - half,
    width: 2 * half,
    height: 2 * half,
  });
  const taken = [
    ...places.map((place) => square(place, radius + around)),
    ...(hasLabels ? places.map((place) => labelBox(place, radius)) : []),
    ...outline.map((point) => square(point, around)),
  ];
  const corners = [0, 1].flatMap((down) => [0, 1].map((across) => ({ across, down })));
  const others = TITLE_SHARES.flatMap((down) => TITLE_SHARES.map((across) => ({ across, down })));
  return [...corners, ...others]
    .map(({ across, down }) => ({
      x: marginX + across * (width - size.width - 2 * marginX),
      y: marginY + down * (height - size.height - 2 * marginY),
      ...size,
    }))
    .find((box) => !taken.some((other) => overlap(box, other)) && isWithin(outline, box));
}

/** Whether a point is inside a polygon. @param {Point[]} outline @param {Point} point */
export function isWithin(outline, { x, y }) {
  const crossed = segmentsOf([...outline, ...outline.slice(0, 1)]).filter(
    ([a, b]) => a.y > y !== b.y > y && x < a.x + ((b.x - a.x) * (y - a.y)) / (b.y - a.y),
  );
  return crossed.length % 2 === 1;
}

/** The distance of a point from a polyline. @param {Point[]} path @param {Point} point */
export function distanceTo(path, point) {
  const distances = segmentsOf(path).map(([from, to]) => {
    const heading = direction(from, to);
    const ahead = (point.x - from.x) * heading.x + (point.y - from.y) * heading.y;
    return distance(point, moved(from, heading, Math.max(0, Math.min(distance(from, to), ahead))));
  });
  return Math.min(...distances);
}

/** @param {Point} from @param {Point} to @param {number} share */
export function along(from, to, share) {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

/** @param {Point[]} path */
const segmentsOf = (path) => path.slice(1).map((to, at) => /** @type {[Point, Point]} */ ([path[at], to]));

/** @param {Point} from @param {Point} to */
const distance = (from, to) => Math.hypot(to.x - from.x, to.y - from.y);

/** @param {Point} from @param {Point} heading @param {number} length */
const moved = (from, heading, length) => ({ x: from.x + heading.x * length, y: from.y + heading.y * length });

/** A vector of length 1. @param {Point} from @param {Point} to */
function direction(from, to) {
  const length = distance(from, to) || 1;
  return { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
}

/** @param {Point[]} points */
function centreOf(points) {
  return points.reduce((sum, point) => moved(sum, point, 1 / points.length), { x: 0, y: 0 });
}
