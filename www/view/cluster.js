/**
 * The cluster picture: the nodes in a ring, the cut links as broken lines, the messages under way as arrows between
 * their nodes. A frame comes in, a drawing of it goes out, which says nothing that the tables do not say.
 */

import { button, h, icon, keep, onPress, once, setAttribute, setText, show, statusIcon, svg, toneIcon } from './dom.js';

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../engine/messages.js').Message} Message */
/** @typedef {import('../engine/messages.js').Row} Row */
/** @typedef {import('./dom.js').Send} Send */

/**
 * @typedef {object} ClusterData
 * @property {Pick<Frame, 'branch' | 'frame' | 'rows' | 'cuts' | 'inFlight'>} frame
 * @property {Message[]} messages - the last ones, up to the shown frame
 * @property {number} atMs - where on their way the messages are drawn
 * @property {number} rate - times real time; 0 where nothing moves
 * @property {string} caption - "frame 37 of 112 · 4.12 s"
 * @property {boolean} isNarrow
 * @property {boolean} isInteractive
 */

/** A place in the picture, in em from its left upper corner. @typedef {{x: number, y: number}} Point */
/** @typedef {{width: number, height: number, places: Point[]}} Ring */

/**
 * A message on its way; or one that was lost in the shown frame. `turn`: where it points to, in degrees.
 * @typedef {{id: number, look: 'under-way' | 'waiting' | 'lost', x: number, y: number, turn: number, frame: number,
 *   kind: string, label: string, words: string}} Dart
 */

/** With more nodes than this the picture would hide more than it shows. */
export const NODES_MAX = 24;
/** So many messages are drawn, the newest of them. */
const DARTS_MAX = 40;
/** So many cut links are named below; the lines show them all. */
const CUTS_NAMED_MAX = 8;
/** What a node takes up, in em; a message stays so far away from it. */
const NODE_WIDTH = 6;
const NODE_HEIGHT = 5.6;
const CLEARANCE = 3.2;
/** A message keeps so far to the right of the line between its nodes, so that those of the other way pass by. */
const ASIDE = 0.9;
/** How far apart those stand that would lie on one another, and how much room the name of one takes. */
const SIDE_BY_SIDE = 1.6;
/** After so many they lie on one another all the same. */
const TRIES = 4;
const NAME_WIDTH = 6;
const NAME_HEIGHT = 2;
/** The middle of the name stands so far below that of its arrow. */
const NAME_BELOW = 0.75;
/** A character of a name is at most so wide on average. */
const NAME_CHAR = 0.5;
/** A flight that the reader sees for less than this is shown again, for so long; so many of them at once. */
const GLIMPSE_MS = 250;
const ECHO_MS = 900;
const ECHOES_MAX = 12;

/**
 * The places of so many nodes: clockwise from the top.
 * @param {number} count
 * @param {boolean} isNarrow
 * @returns {Ring}
 */
export function placeNodes(count, isNarrow) {
  const [rx, ry] = isNarrow
    ? [Math.max(7.6, count), Math.max(9, 1.2 * count)]
    : [Math.max(14, 1.2 * count), Math.max(8.5, 0.95 * count)];
  const [width, height] = [2 * rx + NODE_WIDTH, 2 * ry + NODE_HEIGHT];
  const places = Array.from({ length: count }, (_, index) => {
    const angle = (index / count) * 2 * Math.PI - Math.PI / 2;
    return { x: round(width / 2 + rx * Math.cos(angle)), y: round(height / 2 + ry * Math.sin(angle)) };
  });
  return {
    width: round(width),
    height: round(height),
    places: count === 1 ? [{ x: width / 2, y: height / 2 }] : places,
  };
}

/**
 * The messages under way, each so far along as its time has run, and those that were lost in this frame.
 * @param {Pick<ClusterData, 'messages' | 'atMs'> & {frame: {frame: number, rows: Pick<Row, 'name'>[]}}} data
 * @param {Point[]} places - of the rows
 * @returns {Dart[]}
 */
export function placeDarts({ messages, atMs, frame }, places) {
  const placeOf = new Map(frame.rows.map(({ name }, index) => [name, places[index]]));
  /** @type {Point[]} */
  const taken = [];
  return messages
    .flatMap((message) => {
      const [from, to] = [placeOf.get(message.from), placeOf.get(message.to)];
      const look = lookOf(message, frame.frame);
      if (!from || !to || from === to || look === null) return [];
      const [dx, dy] = [to.x - from.x, to.y - from.y];
      const way = Math.hypot(dx, dy);
      const clearance = Math.min(CLEARANCE, way * 0.3);
      const along = clearance + shareOf(message, atMs) * (way - 2 * clearance);
      // Those that would lie on one another stand side by side.
      const asideBy = (/** @type {number} */ aside) => ({
        x: round(from.x + (dx * along - dy * aside) / way),
        y: round(from.y + (dy * along + dx * aside) / way),
      });
      const isFree = (/** @type {Point} */ { x, y }) =>
        taken.every((other) => Math.hypot(other.x - x, other.y - y) > SIDE_BY_SIDE * 0.9);
      const tries = Array.from({ length: TRIES }, (_, index) => asideBy(ASIDE + SIDE_BY_SIDE * index));
      const spot = tries.find(isFree) ?? asideBy(ASIDE);
      taken.push(spot);
      return [
        {
          id: message.id,
          look,
          kind: message.kind,
          label: message.label,
          frame: message.sentFrame,
          words: wordsOf(message, look, atMs),
          ...spot,
          turn: Math.round((Math.atan2(dy, dx) * 180) / Math.PI),
        },
      ];
    })
    .slice(-DARTS_MAX);
}

/** @param {Message} message @param {number} frame @returns {Dart['look'] | null} */
function lookOf({ fate, fateFrame }, frame) {
  if (fate === 'lost') return fateFrame === frame ? 'lost' : null;
  if (fate === 'delivered') return null;
  return fate === 'waiting' ? 'waiting' : 'under-way';
}

/**
 * How much of its way a message has gone: from 0 to 1.
 * @param {Pick<Message, 'fate' | 'sentMs' | 'dueMs'>} message
 * @param {number} atMs
 */
export function shareOf({ fate, sentMs, dueMs }, atMs) {
  if (fate === 'waiting') return 1;
  if (fate === 'lost' || dueMs === null) return 0.5;
  if (dueMs <= sentMs) return 1;
  return Math.min(1, Math.max(0, (atMs - sentMs) / (dueMs - sentMs)));
}

/** @param {Message} message @param {Dart['look']} look @param {number} atMs */
function wordsOf({ kind, from, to, dueMs, cause, words }, look, atMs) {
  const fate =
    look === 'lost'
      ? `lost${cause === '' ? '' : `, ${cause}`}`
      : look === 'waiting'
        ? `waits, ${to} is paused`
        : dueMs === null
          ? 'in flight'
          : `arrives in ${(Math.max(0, dueMs - atMs) / 1000).toFixed(2)} s`;
  return `${kind} ${from} → ${to}: ${fate}${words === '' ? '' : ` (${words})`}`;
}

/** The tones that tell what a node is; the first column with one of them tells it. */
const ROLE_TONES = ['leader', 'follower', 'candidate', 'joining'];

/** The cell that tells what a node is. @param {Pick<Row, 'cells'>} row */
function roleCell({ cells }) {
  return cells.find(({ tone }) => ROLE_TONES.includes(tone));
}

/** Whether a node begins to lead: the mark of a leader stands at each new term and vote, too. @param {Frame} frame */
export function hasNewLeader({ rows }) {
  return rows.map(roleCell).some((cell) => cell?.tone === 'leader' && cell.isChanged);
}

/**
 * What a node is, in a word: its status if it does not run, else its role.
 * @param {Pick<Row, 'status' | 'cells'>} row
 * @returns {{word: string, tone: string}}
 */
export function roleOf({ status, cells }) {
  const cell = roleCell({ cells });
  if (status === 'crashed' || status === 'left') return { word: status, tone: '' };
  const role = cell === undefined ? '' : cell.values.length === 1 ? (cell.values[0] ?? '') : cell.text;
  return { word: status === 'running' ? role : [status, role].filter(Boolean).join(', '), tone: cell?.tone ?? '' };
}

/**
 * The cut links, those that are cut both ways as one.
 * @param {Frame['cuts']} cuts
 * @returns {{from: string, to: string, isBothWays: boolean}[]}
 */
export function cutLinks(cuts) {
  const all = new Set(cuts.map(({ from, to }) => JSON.stringify([from, to])));
  const isBack = (/** @type {{from: string, to: string}} */ { from, to }) => all.has(JSON.stringify([to, from]));
  return cuts.filter((cut) => !isBack(cut) || cut.from < cut.to).map((cut) => ({ ...cut, isBothWays: isBack(cut) }));
}

/**
 * Whether a cut link stops a message in the shown frame.
 * @param {ReturnType<typeof cutLinks>[number]} link
 * @param {{messages: Message[], frame: Pick<Frame, 'frame'>}} data
 */
export function isStopping({ from, to, isBothWays }, { messages, frame }) {
  const isOnIt = (/** @type {Message} */ one) =>
    (one.from === from && one.to === to) || (isBothWays && one.from === to && one.to === from);
  return messages.some((one) => lookOf(one, frame.frame) === 'lost' && isOnIt(one));
}

/**
 * What a host shows, for its messages to move on without the rest. `chosen`: the id of the one that is told in words.
 * @type {WeakMap<HTMLElement, {data: ClusterData, ring: Ring, list: Element, darts: Dart[], chosen: number | null}>}
 */
const drawn = new WeakMap();

/**
 * Moves the messages that a host shows on to a later time; all else stays.
 * @param {HTMLElement} host
 * @param {number} atMs
 */
export function moveMessages(host, atMs) {
  const last = drawn.get(host);
  if (!last) return;
  const { data, ring, list } = last;
  placeDarts({ ...data, atMs }, ring.places).forEach((dart, index, darts) => {
    const item = list.children[index];
    if (item) moveDart(/** @type {HTMLElement} */ (item), dart, hasRoom(dart, darts, ring.places));
  });
}

/**
 * @param {HTMLElement} host
 * @param {ClusterData} data
 * @param {Send} send
 */
export function renderCluster(host, data, send) {
  if (!host.firstChild) build(host);
  const [caption, room, flights, said, cutWords, signs] = /** @type {HTMLElement[]} */ ([...host.children]);
  const [lines, nodes, list, echoes] = [...(room?.children ?? [])];
  if (!caption || !room || !cutWords || !signs || !lines || !nodes || !list || !flights || !said || !echoes) return;
  const { frame, isNarrow, isInteractive } = data;
  const isDrawn = frame.rows.length > 0 && frame.rows.length <= NODES_MAX;
  const links = cutLinks(frame.cuts);
  for (const part of [room, signs]) show(part, isDrawn);
  show(cutWords, isDrawn && links.length > 0);
  if (!isDrawn) {
    drawn.delete(host);
    for (const part of [flights, said]) show(part, false);
    const { length } = frame.rows;
    const crowd = `The picture is for up to ${NODES_MAX} nodes; here are ${length}, and the table has them all.`;
    return setText(caption, `${data.caption} · ${length === 0 ? 'No node has started yet.' : crowd}`);
  }
  const ring = placeNodes(frame.rows.length, isNarrow);
  const darts = placeDarts(data, ring.places);
  const underWay = darts.filter(({ look }) => look !== 'lost').length;
  const before = drawn.get(host);
  const chosen = darts.find(({ id }) => id === before?.chosen && frame.branch === before.data.frame.branch)?.id ?? null;
  drawEchoes(echoes, tooFast(data, before?.data), frame.rows, ring);
  drawn.set(host, { data, ring, list, darts, chosen });
  setText(flights, flightsInWords(darts));
  setText(
    caption,
    `${data.caption} · ${frame.inFlight} in flight${underWay === frame.inFlight ? '' : `, ${underWay} of them drawn`}`,
  );
  room.style.width = `${ring.width}em`;
  room.style.height = `${ring.height}em`;
  once(room, `${frame.rows.length}.${isNarrow}.${JSON.stringify(links)}`, () =>
    drawCuts(lines, links, frame.rows, ring),
  );
  for (const [index, link] of links.entries())
    lines.children[index]?.classList.toggle('is-stopping', isStopping(link, data));
  keep(
    nodes,
    frame.rows,
    (row) => `${row.node}.${isInteractive}`,
    (row) => makeNode(row, isInteractive, send),
    (item, row, index) => {
      place(item, ring.places[index] ?? { x: 0, y: 0 });
      drawNode(/** @type {HTMLElement} */ (item.firstElementChild), row, isInteractive);
    },
  );
  keep(
    list,
    darts,
    (dart) => `${frame.branch}.${dart.id}`,
    (dart) => makeDart(host, dart, send),
    (item, dart) => {
      moveDart(item, dart, hasRoom(dart, darts, ring.places));
      drawDart(/** @type {HTMLElement} */ (item.firstElementChild), dart);
    },
  );
  tellChosen(host, send);
  setText(cutWords, cutsInWords(links));
  setText(
    signs,
    'Double ring: the node that just acted. Arrow: a message in flight; click it to read it. ' +
      `Fading arrow: a fast message, shown again.${isInteractive ? ' Click a node to act on it.' : ''}`,
  );
}

/** @param {HTMLElement} host */
function build(host) {
  const room = h(
    'div',
    { class: 'cluster', part: 'picture', role: 'group', 'aria-label': 'The cluster' },
    svg('svg', { class: 'cut-lines', 'aria-hidden': 'true' }),
    h('ul', { class: 'cluster-nodes', 'aria-label': 'Nodes' }),
    h('ul', { class: 'darts', 'aria-label': 'Messages' }),
    h('div', { 'aria-hidden': true }),
  );
  const words = (/** @type {string} */ name) => h('p', { class: `help cluster-${name}` });
  const said = h('p', { class: 'cluster-said' }, h('span'), ' ', h('button', { type: 'button', class: 'link' }));
  host.replaceChildren(words('caption'), room, words('flights'), said, words('cuts'), words('signs'));
}

/**
 * An arrow that says what it is when it is pressed or has the focus.
 * @param {HTMLElement} host
 * @param {Dart} dart
 * @param {Send} send
 */
function makeDart(host, { id, label, frame }, send) {
  const name = h('span', { class: 'dart-kind', text: label });
  const arrow = h('button', { type: 'button', class: 'dart' }, icon('arrow'), icon('cross'), name);
  const choose = () => {
    const last = drawn.get(host);
    if (!last || last.chosen === id) return;
    last.chosen = id;
    tellChosen(host, send);
  };
  arrow.addEventListener('focus', choose);
  arrow.addEventListener('click', ({ detail: presses }) => {
    choose();
    // Who came by keys has the words already, and other arrows lie between this one and the button below.
    // For a pointer the run waits, or the message would arrive before it is read.
    send(presses === 0 ? { do: 'seek', frame } : { do: 'pause' });
    if (presses > 0) uncover(/** @type {HTMLElement} */ (host.querySelector('.cluster-said')));
  });
  return h('li', {}, arrow);
}

/** On a phone the player may lie over the line below the picture. @param {HTMLElement} said */
function uncover(said) {
  const { left, width, bottom } = said.getBoundingClientRect();
  const onTop = /** @type {ShadowRoot} */ (said.getRootNode()).elementFromPoint(left + width / 2, bottom - 2);
  if (!said.contains(onTop)) said.scrollIntoView({ block: 'center', inline: 'nearest' });
}

/** The words of the chosen message take the place of the count of all. @param {HTMLElement} host @param {Send} send */
function tellChosen(host, send) {
  const last = drawn.get(host);
  const [, , flights, said] = /** @type {HTMLElement[]} */ ([...host.children]);
  const [words, go] = /** @type {HTMLElement[]} */ ([...(said?.children ?? [])]);
  if (!last || !flights || !said || !words || !go) return;
  const dart = last.darts.find(({ id }) => id === last.chosen);
  for (const [index, one] of last.darts.entries())
    last.list.children[index]?.classList.toggle('is-chosen', one === dart);
  show(flights, !dart);
  show(said, dart !== undefined);
  if (!dart) return;
  setText(words, `${dart.words}.`);
  setText(go, `Sent in frame ${dart.frame}`);
  onPress(go, send, { do: 'seek', frame: dart.frame });
}

/** All arrows by name, also those without room for one. @param {Pick<Dart, 'kind' | 'look'>[]} darts */
export function flightsInWords(darts) {
  const names = darts.map(({ kind, look }) => (look === 'under-way' ? kind : `${kind} (${look})`));
  return [...new Set(names)]
    .map((name) => `${names.filter((one) => one === name).length}\u00a0×\u00a0${name}`)
    .join(', ');
}

/** @typedef {Pick<ClusterData, 'atMs'> & {frame: Pick<Frame, 'branch' | 'frame'>}} Seen */

/**
 * The messages that have arrived since the last drawing, and were not in sight for long enough to be followed.
 * @param {Seen & Pick<ClusterData, 'messages' | 'rate'>} now
 * @param {Seen | undefined} before
 */
export function tooFast({ messages, rate, frame }, before) {
  if (rate === 0 || before?.frame.branch !== frame.branch) return [];
  return messages.filter(
    ({ fate, fateFrame, sentMs }) =>
      fate === 'delivered' && (fateFrame ?? 0) > before.frame.frame && (before.atMs - sentMs) / rate < GLIMPSE_MS,
  );
}

/**
 * Lets a fading arrow go the way of each message.
 * @param {Element} host
 * @param {Message[]} messages
 * @param {Pick<Row, 'name'>[]} rows
 * @param {Ring} ring
 */
function drawEchoes(host, messages, rows, { places }) {
  for (const message of messages.slice(0, ECHOES_MAX - host.childElementCount)) {
    /** @type {Message[]} */
    const again = [{ ...message, fate: 'in flight', sentMs: 0, dueMs: 1 }];
    const [from, to] = [0, 1].flatMap((atMs) =>
      placeDarts({ messages: again, atMs, frame: { frame: 0, rows } }, places),
    );
    if (!from || !to) continue;
    const echo = host.appendChild(h('span', { class: 'echo' }, icon('arrow')));
    const transform = [from, to].map(({ x, y, turn }) => `translate(${x}em, ${y}em) rotate(${turn}deg)`);
    echo.animate({ transform, opacity: [0.7, 0.2] }, ECHO_MS).onfinish = () => echo.remove();
  }
}

/** @param {ReturnType<typeof cutLinks>} links */
function cutsInWords(links) {
  const named = links
    .slice(0, CUTS_NAMED_MAX)
    .map(({ from, to, isBothWays }) => `${from} ${isBothWays ? '↔' : '→'} ${to}`)
    .join(', ');
  return `Cut: ${named}${links.length > CUTS_NAMED_MAX ? ` and ${links.length - CUTS_NAMED_MAX} more` : ''}.`;
}

/**
 * Whether a message can be named without covering another, or a node.
 * @param {Point & {label?: string}} dart
 * @param {(Point & {label?: string})[]} darts
 * @param {Point[]} nodes
 */
export function hasRoom(dart, darts, nodes) {
  const nameWidth = widthOf(dart);
  const isApart = (/** @type {Point} */ other, /** @type {number} */ width, /** @type {number} */ height) =>
    Math.abs(other.x - dart.x) > width || Math.abs(other.y - (dart.y + NAME_BELOW)) > height;
  return (
    darts.every(
      (other) =>
        other === dart ||
        isApart({ x: other.x, y: other.y + NAME_BELOW }, (nameWidth + widthOf(other)) / 2, NAME_HEIGHT),
    ) && nodes.every((node) => isApart(node, (NODE_WIDTH + nameWidth) / 2, (NODE_HEIGHT + NAME_HEIGHT) / 2))
  );
}

/** How much room the name of a message takes, in em. @param {{label?: string}} dart */
function widthOf({ label }) {
  return label === undefined ? NAME_WIDTH : (label.length + 2) * NAME_CHAR;
}

/** @param {HTMLElement} item @param {Point} place */
function place(item, { x, y }) {
  item.style.translate = `${x}em ${y}em`;
}

/** @param {Row} row @param {boolean} isInteractive @param {Send} send */
function makeNode(row, isInteractive, send) {
  // The blank keeps the two words apart for whoever has them read.
  const parts = [
    h('span', { class: 'node-ring', 'aria-hidden': 'true' }),
    h('span', { class: 'node-called' }),
    ' ',
    h('span', { class: 'node-role' }),
  ];
  return h(
    'li',
    {},
    isInteractive
      ? button(
          send,
          { do: 'node-menu', node: row.node },
          { class: 'cluster-node', 'data-node': row.node, 'aria-haspopup': 'dialog' },
          ...parts,
        )
      : h('span', { class: 'cluster-node', role: 'img', tabindex: 0 }, ...parts),
  );
}

/** @param {HTMLElement} element @param {Row} row @param {boolean} isInteractive */
function drawNode(element, row, isInteractive) {
  const { word, tone } = roleOf(row);
  const isFailed = row.cells.some((cell) => cell.isFailed);
  const words = [row.name, word, row.acted ? 'just acted' : '', isFailed ? 'proves a failure' : '']
    .filter(Boolean)
    .join(', ');
  setAttribute(
    element,
    'class',
    ['cluster-node', row.status, tone === '' ? '' : `tone-${tone}`, row.acted ? 'acted' : '', isFailed ? 'failed' : '']
      .filter(Boolean)
      .join(' '),
  );
  setAttribute(element, 'aria-label', words);
  setAttribute(element, 'title', isInteractive ? `${words}: actions for ${row.name}` : words);
  const [ring, name, role] = /** @type {HTMLElement[]} */ ([...element.children]);
  if (!ring || !name || !role) return;
  const sign = statusIcon(row.status) ?? toneIcon(tone);
  once(ring, `${sign}|${row.name}|${isFailed}`, () =>
    ring.replaceChildren(
      sign ? icon(sign) : row.name.slice(0, 1),
      isFailed ? h('span', { class: 'node-alert' }, icon('alert')) : '',
    ),
  );
  setText(name, row.name);
  setText(role, word);
}

/** @param {HTMLElement} element @param {Dart} dart */
function drawDart(element, { look, turn, words, label }) {
  setAttribute(element, 'class', `dart ${look}`);
  setAttribute(element, 'aria-label', `${words}, shown as ${label}`);
  setAttribute(element, 'title', words);
  const [arrow, cross] = /** @type {HTMLElement[]} */ ([...element.children]);
  if (!arrow || !cross) return;
  arrow.style.transform = `rotate(${turn}deg)`;
  setAttribute(cross, 'hidden', look !== 'lost');
}

/** @param {HTMLElement} item @param {Dart} dart @param {boolean} isNamed */
function moveDart(item, dart, isNamed) {
  place(item, dart);
  show(/** @type {HTMLElement} */ (item.querySelector('.dart-kind')), isNamed);
}

/**
 * @param {Element} lines
 * @param {ReturnType<typeof cutLinks>} links
 * @param {Pick<Row, 'name'>[]} rows
 * @param {Ring} ring
 */
function drawCuts(lines, links, rows, { width, height, places }) {
  setAttribute(lines, 'viewBox', `0 0 ${width} ${height}`);
  const placeOf = new Map(rows.map(({ name }, index) => [name, places[index]]));
  lines.replaceChildren(
    ...links.map(({ from, to, isBothWays }) => {
      const [a, b] = [placeOf.get(from), placeOf.get(to)];
      const cut = svg('g', { class: 'cut' });
      if (!a || !b || a === b) return cut;
      const [x, y] = [round((a.x + b.x) / 2), round((a.y + b.y) / 2)];
      const line = svg('path', { class: 'cut-line', d: `M${a.x} ${a.y}L${b.x} ${b.y}` });
      // One way: the sign stands beside the receiver, to which nothing comes.
      const [signX, signY] = isBothWays ? [x, y] : [round(b.x + (a.x - b.x) * 0.3), round(b.y + (a.y - b.y) * 0.3)];
      cut.append(
        line,
        svg('path', {
          class: 'cut-sign',
          d: `M${signX - 0.35} ${signY - 0.35}l.7 .7M${signX + 0.35} ${signY - 0.35}l-.7 .7`,
        }),
      );
      return cut;
    }),
  );
}

/** @param {number} value */
function round(value) {
  return Math.round(value * 100) / 100;
}
