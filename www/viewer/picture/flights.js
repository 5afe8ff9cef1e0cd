/**
 * Positions the messages in the picture. A message's progress follows its transit time, but it avoids nodes and other
 * messages; one whose label would overlap something shrinks to a dot. Lengths are in em.
 */

import { roleIcon } from '../parts/role-icon.js';
import { CROSS_RADIUS } from './ground.js';
import { DISC_SHARE, labelBox, overlap } from './layout.js';
import { roleOf } from './nodes.js';

/** @typedef {import('../shapes.js').Card} Card */
/** @typedef {import('../shapes.js').Message} Message */
/** @typedef {import('./layout.js').Box} Box */
/** @typedef {import('./layout.js').Layout} Layout */
/** @typedef {import('./layout.js').Point} Point */

/**
 * `start` and `end` are the ends of its path, at the edges of the two nodes. `text` is empty for a dot.
 * @typedef {Point & {message: Message, look: 'under-way' | 'waiting' | 'lost' | 'named', start: Point, end: Point,
 *   text: string}} Flight
 */

/** How far a node's badge sticks out, and the least sum of a direction's parts with which an arrow meets it. */
const BADGE = { reach: 0.75, facing: 1.25 };
/** Only the newest messages are drawn. */
const FLIGHTS_MAX = 40;
/** A message keeps to the right of the line between its nodes, so that the two directions pass each other. */
const ASIDE = 0.5;
const HEIGHT = 1.6;
/** The size of a card's messages, as in cluster.css. */
const CARD_SCALE = 0.88;
/** The length of an arrowhead. */
const TIP = 0.5;
const CHARACTER = 0.5;
/** How much wider a capital is, in a wide font such as DejaVu Sans. */
const CAPITAL_EXTRA = 0.15;
const LABEL_CHARACTERS_MAX = 18;
/** The area per label. Where there are more, only the first message with each label shows it. */
const LABEL_AREA = 110;
const LABELS_MIN = 4;
const NAMED_LABELS_MIN = 6;
/** With more messages than this, all stay on their paths, and those without a label are faint. */
export const DOTS_MAX = 12;
/** The offsets to try if a position is taken: along the path, then sideways. */
const DODGES = /** @type {const} */ ([
  [0, 0],
  [0.3, 0],
  [-0.3, 0],
  [0.6, 0],
  [-0.6, 0],
  [0, 1.2],
  [1, 0],
  [-1, 0],
  [0, 2.4],
]);
/** A named message stands still and needs its label, so it tries many more, the nearest first. */
const NAMED_DODGES = [0, 0.6, -0.6, 1.2, -1.2, 1.8, -1.8, 2.4, -2.4, 3, -3, 3.6, -3.6, 4.4, -4.4, 5.2, -5.2].flatMap(
  (aside) => [0, 0.15, -0.15, 0.3, -0.3, 0.5, -0.5].map((further) => /** @type {const} */ ([further, aside])),
);

/**
 * A card's arrows. Those of named messages are halfway, as all are in a table's card. One that has no room for its label
 * is only an arrow.
 * @param {{card: Pick<Card, 'arrows' | 'messages' | 'hasNamedMessages'> & Partial<Pick<Card, 'rows'>>, atMs: number,
 *   isCompact?: boolean, isLive?: boolean | undefined}} data
 * @param {Layout} layout
 * @param {Partial<ReturnType<typeof import('./ground.js').drawGround>>} [ground] - what no label may cover
 * @returns {Flight[]}
 */
export function placeFlights({ card, atMs, isCompact, isLive }, layout, ground = {}) {
  const { places, hasLabels } = layout;
  const { crosses = [], titles = [] } = ground;
  const radius = layout.radius * (isCompact ? DISC_SHARE : 1);
  const scale = isCompact ? CARD_SCALE : 1;
  const height = HEIGHT * scale;
  const isNamed = card.hasNamedMessages;
  const drawn = card.arrows.map((arrow) => ({
    ...arrow,
    message: /** @type {Message} */ (card.messages[arrow.message]),
  }));
  const labels = [...titles, ...(hasLabels ? places.map((place) => labelBox(place, radius)) : [])];
  /** @type {Box[]} */
  const taken = [];
  const isFree = (/** @type {Box} */ box) => !taken.some((other) => overlap(box, other));
  const isInside = (/** @type {Box} */ { x, y, width, height }) =>
    x >= 0 && y >= 0 && x + width <= layout.width && y + height <= layout.height;
  const isClear = (/** @type {Box} */ box) =>
    isInside(box) &&
    isFree(box) &&
    !labels.some((other) => overlap(box, other)) &&
    places.every((node) => gapTo(box, node) >= radius) &&
    crosses.every((cross) => gapTo(box, cross) >= CROSS_RADIUS);

  const labelsMax = Math.max(isNamed ? NAMED_LABELS_MIN : LABELS_MIN, (layout.width * layout.height) / LABEL_AREA);
  const isCrowded = drawn.filter(({ message }) => message.shape !== 'heartbeat').length > labelsMax;
  const texts = new Set();
  const dodges = (isNamed ? NAMED_DODGES : DODGES).filter(([, aside]) => drawn.length <= DOTS_MAX || aside === 0);

  return drawn.slice(-FLIGHTS_MAX).flatMap((arrow) => {
    const { message, label: text } = arrow;
    const [from, to] = [places[arrow.from], places[arrow.to]];
    if (!from || !to) return [];
    const isHalfway = isNamed || (isCompact && !isLive && message.fate !== 'waiting');
    const isAlone = isHalfway && !drawn.some((other) => other.from === arrow.to && other.to === arrow.from);
    const lane = isAlone ? 0 : Math.min(ASIDE, radius / 4);
    const way = Math.hypot(to.x - from.x, to.y - from.y);
    const [dx, dy] = [(to.x - from.x) / way, (to.y - from.y) / way];
    const at = (/** @type {number} */ along, aside = 0) => ({
      x: from.x + dx * along - dy * (lane + aside),
      y: from.y + dy * along + dx * (lane + aside),
    });
    const edge = Math.min(radius + 0.3, way / 2);
    // A role's badge is at the upper left of its disc, where it would hide the arrow's tip.
    const target = card.rows?.[arrow.to];
    const isBadged =
      isNamed && dx > 0 && dy > 0 && dx + dy > BADGE.facing && target && roleIcon(target.status, roleOf(target).tone);
    const end = at(way - Math.min(edge + (isBadged ? BADGE.reach : 0), way / 2));
    const boxesFor = (/** @type {number} */ width) => {
      const first = Math.min(edge + (Math.abs(dx) * width + Math.abs(dy) * height) / 2, way / 2);
      return dodges.map(([further, aside]) => {
        const share = Math.min(1, Math.max(0, (isHalfway ? 0.5 : shareOf(message, atMs)) + further));
        const { x, y } = at(first + share * (way - 2 * first), aside);
        return { x: x - width / 2, y: y - height / 2, width, height };
      });
    };
    const canShow = text !== '' && text.length <= LABEL_CHARACTERS_MAX && !(isCrowded && texts.has(text));
    const boxes = canShow ? boxesFor(widthOf(text) * scale) : [];
    const showsTip = (/** @type {Box} */ box) => isNamed && gapTo(box, end) >= TIP && isClear(box);
    const labelled = boxes.find(showsTip) ?? boxes.find(isClear);
    const dots = boxesFor(height);
    const box = labelled ?? (isNamed ? undefined : dots.find(isFree)) ?? /** @type {Box} */ (dots[0]);
    if (labelled || !isNamed) taken.push(box);
    if (labelled) texts.add(text);
    /** @type {Flight['look']} */
    const look = arrow.isLost ? 'lost' : isNamed ? 'named' : message.fate === 'waiting' ? 'waiting' : 'under-way';
    const middle = { x: box.x + box.width / 2, y: box.y + height / 2 };
    return [{ message, look, ...middle, start: at(edge), end, text: labelled ? text : '' }];
  });
}

/**
 * A message's progress along its path, from 0 to 1.
 * @param {Pick<Message, 'fate' | 'sentMs' | 'dueMs'>} message
 * @param {number} atMs
 */
export function shareOf({ fate, sentMs, dueMs }, atMs) {
  if (fate === 'waiting') return 1;
  if (fate === 'lost' || dueMs === null) return 0.5;
  if (dueMs <= sentMs) return 1;
  return Math.min(1, Math.max(0, (atMs - sentMs) / (dueMs - sentMs)));
}

/** @param {Flight} flight @param {number} atMs */
export function describeFlight({ message: { kind, from, to, dueMs, cause, words }, look }, atMs) {
  const arrival = dueMs === null ? 'in flight' : `arrives in ${(Math.max(0, dueMs - atMs) / 1000).toFixed(2)} s`;
  const fate = {
    lost: `lost${cause && `, ${cause}`}`,
    waiting: `waits, ${to} is paused`,
    'under-way': arrival,
    named: 'sent',
  }[look];
  return `${kind} ${from} → ${to}: ${fate}${words && ` (${words})`}`;
}

/** How many messages of each kind are drawn: "4 × RequestVote". @param {Flight[]} flights */
export function countFlights(flights) {
  const names = flights.map(({ message: { kind }, look }) =>
    ['under-way', 'named'].includes(look) ? kind : `${kind} (${look})`,
  );
  const countOf = (/** @type {string} */ name) => names.filter((other) => other === name).length;
  return [...new Set(names)].map((name) => `${countOf(name)}\u00a0×\u00a0${name}`).join(', ');
}

/** @param {Box} box @param {Point} point */
function gapTo({ x, y, width, height }, point) {
  return Math.hypot(Math.max(x - point.x, 0, point.x - x - width), Math.max(y - point.y, 0, point.y - y - height));
}

/** The estimated width of a label with its padding. @param {string} text */
function widthOf(text) {
  return text.length * CHARACTER + (text.match(/\p{Lu}/gu)?.length ?? 0) * CAPITAL_EXTRA + 1.2;
}
