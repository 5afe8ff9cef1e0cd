/**
 * Positions the messages in the picture. A message's progress follows its transit time, but it avoids nodes and other
 * messages; one whose label would overlap something shrinks to a dot. Lengths are in em.
 */

import { CROSS_RADIUS, areParted } from './ground.js';
import { DISC_SHARE, labelBox, overlap } from './layout.js';

/** @typedef {import('../shapes.js').Message} Message */
/** @typedef {import('./layout.js').Box} Box */
/** @typedef {import('./layout.js').Layout} Layout */
/** @typedef {import('./layout.js').Point} Point */

/**
 * `start` and `end` are the ends of its path, at the edges of the two nodes. `text` is empty for a dot.
 * @typedef {Point & {message: Message, look: 'under-way' | 'waiting' | 'lost' | 'named', start: Point, end: Point,
 *   text: string}} Flight
 */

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
 * The messages in flight, and those lost since the previous table: one per link. The divide of a partition stands for
 * those that it has stopped, and in a card also for those that it will stop.
 * Any `named` messages are drawn in their place, halfway, as all are in a table's card. One that has no room for its label is only an arrow.
 * @param {{messages: Message[], named?: Message[] | undefined, atMs: number, isCompact?: boolean, isLive?: boolean,
 *   frame: {frame: number, since: number, rows: {name: string}[]}}} data
 * @param {Layout} layout
 * @param {Partial<ReturnType<typeof import('./ground.js').drawGround>>} [ground] - what no label may cover
 * @returns {Flight[]}
 */
export function placeFlights({ messages, named = [], atMs, frame, isCompact, isLive }, layout, ground = {}) {
  const { places, hasLabels } = layout;
  const { crosses = [], titles = [] } = ground;
  const radius = layout.radius * (isCompact ? DISC_SHARE : 1);
  const scale = isCompact ? CARD_SCALE : 1;
  const height = HEIGHT * scale;
  const rowOf = new Map(frame.rows.map(({ name }, index) => [name, index]));
  const placeOf = (/** @type {string} */ name) => places[rowOf.get(name) ?? -1];
  const isStopped = (/** @type {Message} */ { from, to, fate }) =>
    (fate === 'lost' || (isCompact && fate === 'in flight')) &&
    areParted(layout, rowOf.get(from) ?? -1, rowOf.get(to) ?? -1);
  const losses = groupBy(
    messages.filter(
      ({ fate, fateFrame }) => fate === 'lost' && (fateFrame ?? 0) > Math.min(frame.since, frame.frame - 1),
    ),
    ({ from, to }) => `${from}\n${to}`,
  );
  const lostCounts = new Map([...losses.values()].map((group) => [group.at(-1), group.length]));
  const isNamed = named.length > 0;
  const wanted = isNamed
    ? named
    : messages.filter((one) => lostCounts.has(one) || one.fate === 'in flight' || one.fate === 'waiting');
  const drawn = wanted.filter((message) => !isStopped(message));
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
  const isCrowded = drawn.filter(({ shape }) => shape !== 'heartbeat').length > labelsMax;
  const texts = new Set();
  const dodges = (isNamed ? NAMED_DODGES : DODGES).filter(([, aside]) => drawn.length <= DOTS_MAX || aside === 0);

  return drawn.slice(-FLIGHTS_MAX).flatMap((message) => {
    const [from, to] = [placeOf(message.from), placeOf(message.to)];
    if (!from || !to || from === to) return [];
    const isHalfway = isNamed || (isCompact && !isLive && message.fate !== 'waiting');
    const isAlone = isHalfway && !drawn.some((other) => other.from === message.to && other.to === message.from);
    const lane = isAlone ? 0 : Math.min(ASIDE, radius / 4);
    const way = Math.hypot(to.x - from.x, to.y - from.y);
    const [dx, dy] = [(to.x - from.x) / way, (to.y - from.y) / way];
    const at = (/** @type {number} */ along, aside = 0) => ({
      x: from.x + dx * along - dy * (lane + aside),
      y: from.y + dy * along + dx * (lane + aside),
    });
    const edge = Math.min(radius + 0.3, way / 2);
    const boxesFor = (/** @type {number} */ width) => {
      const first = Math.min(edge + (Math.abs(dx) * width + Math.abs(dy) * height) / 2, way / 2);
      return dodges.map(([further, aside]) => {
        const share = Math.min(1, Math.max(0, (isHalfway ? 0.5 : shareOf(message, atMs)) + further));
        const { x, y } = at(first + share * (way - 2 * first), aside);
        return { x: x - width / 2, y: y - height / 2, width, height };
      });
    };
    const lost = isNamed ? Number(message.fate === 'lost') : (lostCounts.get(message) ?? 0);
    const isDot = message.shape === 'heartbeat' && !isNamed;
    const loss = named.length === 1 ? `${message.label} lost` : 'lost';
    const text = lost > 1 ? `${lost} lost` : lost === 1 ? loss : isDot ? '' : message.label;
    const canShow = text !== '' && text.length <= LABEL_CHARACTERS_MAX && !(isCrowded && texts.has(text));
    const boxes = canShow ? boxesFor(widthOf(text) * scale) : [];
    const showsTip = (/** @type {Box} */ box) => isNamed && gapTo(box, at(way - edge)) >= TIP && isClear(box);
    const labelled = boxes.find(showsTip) ?? boxes.find(isClear);
    const dots = boxesFor(height);
    const box = labelled ?? (isNamed ? undefined : dots.find(isFree)) ?? /** @type {Box} */ (dots[0]);
    if (labelled || !isNamed) taken.push(box);
    if (labelled) texts.add(text);
    /** @type {Flight['look']} */
    const look = lost > 0 ? 'lost' : isNamed ? 'named' : message.fate === 'waiting' ? 'waiting' : 'under-way';
    const middle = { x: box.x + box.width / 2, y: box.y + height / 2 };
    return [{ message, look, ...middle, start: at(edge), end: at(way - edge), text: labelled ? text : '' }];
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
  return [...groupBy(names, (name) => name)].map(([name, { length }]) => `${length}\u00a0×\u00a0${name}`).join(', ');
}

/** @typedef {{atMs: number, frame: {branch: number, frame: number}}} Seen */

/** A flight that is on screen for less than this is replayed as an echo. */
const GLIMPSE_MS = 250;

/**
 * The messages that were delivered since the last render, too quickly to be seen.
 * @param {Seen & {messages: Message[], rate: number}} now
 * @param {Seen | undefined} before
 */
export function tooFast({ messages, rate, frame }, before) {
  if (rate === 0 || before?.frame.branch !== frame.branch) return [];
  return messages.filter(
    ({ fate, fateFrame, sentMs }) =>
      fate === 'delivered' && (fateFrame ?? 0) > before.frame.frame && (before.atMs - sentMs) / rate < GLIMPSE_MS,
  );
}

/** @param {Box} box @param {Point} point */
function gapTo({ x, y, width, height }, point) {
  return Math.hypot(Math.max(x - point.x, 0, point.x - x - width), Math.max(y - point.y, 0, point.y - y - height));
}

/** @template T @param {T[]} items @param {(item: T) => string} keyOf */
function groupBy(items, keyOf) {
  /** @type {Map<string, T[]>} */
  const groups = new Map();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}

/** The estimated width of a label with its padding. @param {string} text */
function widthOf(text) {
  return text.length * CHARACTER + (text.match(/\p{Lu}/gu)?.length ?? 0) * CAPITAL_EXTRA + 1.2;
}
