/**
 * The space-time diagram: one vertical line per node, one row per frame, and messages as arrows. It shows the last
 * frames up to the current one. The frame list beside it and the Messages view hold the same information as text.
 */

import { button, h, keep, onPress, once, setAttribute, setText, show, svg } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').Message} Message */
/** @typedef {import('../../engine/messages.js').StoryLine} StoryLine */
/** @typedef {import('../../engine/messages.js').Row} Row */
/** @typedef {import('../commands.js').Send} Send */

/**
 * A change of a node's status in a frame.
 * @typedef {{frame: number, node: number, status: string}} Turn
 */

/**
 * @typedef {object} SpaceTimeData
 * @property {StoryLine[]} story - the frames to draw, in order
 * @property {Message[]} messages
 * @property {number} from - the first frame
 * @property {number} frame - the last frame, which is the current one
 * @property {number} branch
 * @property {Pick<Row, 'node' | 'name' | 'status'>[]} nodes - their state at the last frame
 * @property {Turn[]} turns - in order
 * @property {{isOn: boolean, chain: number[] | null} | null} dimming - null without a failure; `chain` has the frames
 *   that stay bright
 * @property {boolean} isNarrow
 * @property {(timeMs: number) => string} clock
 */

/**
 * A message's arrow. `look` is its outcome, and `frame` is where a click seeks to.
 * @typedef {{id: number, look: 'delivered' | 'lost' | 'under-way', x1: number, y1: number, x2: number, y2: number,
 *   frame: number, sentFrame: number, words: string}} Arrow
 */

/**
 * A vertical segment of a node's line.
 * @typedef {{x: number, y1: number, y2: number, status: string}} Piece
 */

const ROW_PX = 28;
const LANE_PX = 88;
const LANE_NARROW_PX = 52;
/** The fraction of the distance at which a pending or lost message's arrow ends. */
const SHARE_OF_WAY = 0.6;

/** @param {number} frame @param {number} from */
const rowY = (frame, from) => (frame - from + 0.5) * ROW_PX;

/**
 * The arrows of the messages that were in flight during these frames.
 * @param {Pick<SpaceTimeData, 'messages' | 'from' | 'frame' | 'nodes'>} data
 * @param {number} lanePx
 * @returns {Arrow[]}
 */
export function placeArrows({ messages, from, frame, nodes }, lanePx) {
  const lanes = new Map(nodes.map(({ name }, index) => [name, (index + 0.5) * lanePx]));
  return messages.flatMap((message) => {
    const [x1, toX] = [lanes.get(message.from), lanes.get(message.to)];
    const end = message.fateFrame ?? frame;
    if (x1 === undefined || toX === undefined || x1 === toX || end < from) return [];
    const y1 = rowY(message.sentFrame, from);
    // A message in flight points to the next row. One that was lost on sending still slopes downwards.
    const toY = message.fateFrame === null ? rowY(frame + 1, from) : Math.max(rowY(end, from), y1 + ROW_PX * 0.7);
    const look = message.fate === 'delivered' ? 'delivered' : message.fate === 'lost' ? 'lost' : 'under-way';
    const share = look === 'delivered' ? 1 : SHARE_OF_WAY;
    const cause = message.cause === '' ? '' : `, ${message.cause}`;
    const content = message.words === '' ? '' : ` (${message.words})`;
    const words = `${message.kind} ${message.from} → ${message.to}: ${message.fate}${cause}${content}`;
    return [
      {
        id: message.id,
        look,
        x1,
        y1,
        x2: x1 + (toX - x1) * share,
        y2: y1 + (toY - y1) * share,
        frame: message.fateFrame ?? message.sentFrame,
        sentFrame: message.sentFrame,
        words,
      },
    ];
  });
}

/** A node's status before each kind of change. @type {Record<string, string>} */
const BEFORE = {
  crashed: 'running',
  left: 'running',
  paused: 'running',
  resumed: 'paused',
  restarted: 'crashed',
  started: 'absent',
};

/**
 * Splits each node's line into segments by status, working backwards from its final status.
 * @param {Pick<SpaceTimeData, 'from' | 'frame' | 'nodes' | 'turns'>} data
 * @param {number} lanePx
 * @returns {Piece[]}
 */
export function placeLines({ from, frame, nodes, turns }, lanePx) {
  return nodes.flatMap(({ node, status }, index) => {
    const x = (index + 0.5) * lanePx;
    /** @type {Piece[]} */
    const pieces = [];
    let [end, now] = [(frame - from + 1) * ROW_PX, /** @type {string} */ (status)];
    for (const turn of turns.filter((one) => one.node === node && one.frame >= from).toReversed()) {
      const y = rowY(turn.frame, from);
      pieces.unshift({ x, y1: y, y2: end, status: now });
      [end, now] = [y, BEFORE[turn.status] ?? 'running'];
    }
    pieces.unshift({ x, y1: 0, y2: end, status: now });
    return pieces;
  });
}

/**
 * @param {HTMLElement} host
 * @param {SpaceTimeData} data
 * @param {Send} send
 */
export function renderSpaceTime(host, data, send) {
  if (!host.firstChild) {
    host.replaceChildren(
      h('p', { class: 'help space-time-words' }, h('span'), ' ', button(send, '', { class: 'link dim-toggle' })),
      h('p', { class: 'space-time-said', 'aria-hidden': true }),
      h(
        'div',
        { class: 'space-time', part: 'space-time' },
        h('div', { class: 'lane-heads', 'aria-hidden': true }),
        h('ol', { class: 'space-time-frames', 'aria-label': 'Steps' }),
        h('div', { class: 'space-time-room' }),
      ),
    );
  }
  const [words, said, diagram] = /** @type {HTMLElement[]} */ ([...host.children]);
  const [heads, list, container] = /** @type {HTMLElement[]} */ ([...(diagram?.children ?? [])]);
  if (!words || !said || !diagram || !heads || !list || !container) return;
  const lanePx = data.isNarrow ? LANE_NARROW_PX : LANE_PX;
  const lost = data.messages.filter((message) => message.fate === 'lost').length;
  const [help, toggle] = /** @type {[HTMLElement, HTMLElement]} */ ([...words.children]);
  show(toggle, data.dimming !== null);
  setText(toggle, data.dimming?.isOn ? 'Show everything' : 'Dim what did not lead to the failure');
  onPress(toggle, send, { do: 'dim', isOn: !data.dimming?.isOn });
  setText(
    help,
    data.story.length === 0
      ? 'Nothing has happened yet.'
      : `Steps ${data.from} to ${data.frame}, the shown one at the bottom. Time runs down. ` +
          `Arrows are messages: ✕ where one was lost, dashed while in flight. Click anything to go there.`,
  );
  show(diagram, data.story.length > 0);
  diagram.style.setProperty('--lane', `${lanePx}px`);
  once(heads, `${data.nodes.map(({ name }) => name).join('|')}${lanePx}`, () =>
    heads.replaceChildren(...data.nodes.map(({ name }) => h('span', { text: name, title: name }))),
  );
  keep(
    list,
    data.story,
    (one) => `${data.branch}.${one.frame}`,
    (one) =>
      h(
        'li',
        {},
        button(
          send,
          { do: 'seek', frame: one.frame },
          { class: `space-time-go mark-${one.mark || 'none'}`, title: one.sentence },
          h('span', { class: 'number', text: `${one.frame}` }),
          h('span', { class: 'space-time-time', text: data.clock(one.timeMs) }),
          h('span', { class: 'space-time-sentence', text: one.sentence }),
        ),
      ),
    (item, one) => {
      item.classList.toggle('is-shown', one.frame === data.frame);
      item.classList.toggle('is-dim', isDim(data, one.frame));
      setAttribute(
        /** @type {Element} */ (item.firstElementChild),
        'aria-current',
        one.frame === data.frame ? 'true' : null,
      );
    },
  );
  const fates = data.messages.map((message) => `${message.id}${message.fate}`);
  const statuses = data.nodes.map(({ status }) => status);
  const signature = `${data.branch}.${data.from}.${data.frame}.${lanePx}.${fates}.${statuses}.${data.dimming?.chain}`;
  once(container, signature, () => container.replaceChildren(draw(data, lanePx, lost, send, said)));
}

/**
 * @param {SpaceTimeData} data
 * @param {number} lanePx
 * @param {number} lost
 * @param {Send} send
 * @param {HTMLElement} said - shows the description of the hovered or focused arrow
 */
function draw(data, lanePx, lost, send, said) {
  const [width, height] = [data.nodes.length * lanePx, data.story.length * ROW_PX];
  const label =
    `Space-time diagram of ${data.nodes.length} nodes and ${data.messages.length} messages, ${lost} of them lost. ` +
    `The Messages tab lists them in a table.`;
  const drawing = svg('svg', { width, height, viewBox: `0 0 ${width} ${height}`, role: 'group', 'aria-label': label });
  for (const { x, y1, y2, status } of placeLines(data, lanePx)) {
    if (status === 'running' || status === 'paused')
      drawing.append(svg('path', { class: `lane-line ${status}`, d: `M${x} ${y1}V${y2}` }));
  }
  for (const { frame, node, status } of data.turns.filter(
    (turn) => turn.frame >= data.from && turn.frame <= data.frame,
  )) {
    const [x, y] = [(data.nodes.findIndex((one) => one.node === node) + 0.5) * lanePx, rowY(frame, data.from)];
    const isEnd = status === 'crashed' || status === 'left';
    drawing.append(
      titled(
        svg('path', {
          class: `turn ${isEnd ? 'end' : status === 'paused' ? 'pause' : 'start'}`,
          d: isEnd ? cross(x, y, 6) : `M${x - 6} ${y}h12`,
        }),
        status,
      ),
    );
  }
  for (const { frame, node, mark } of data.story) {
    const lane = data.nodes.findIndex((one) => one.node === node);
    if (lane >= 0)
      drawing.append(
        svg('circle', {
          class: `event mark-${mark || 'none'}${isDim(data, frame) ? ' is-dim' : ''}`,
          cx: (lane + 0.5) * lanePx,
          cy: rowY(frame, data.from),
          r: mark === '' ? 3 : 5,
        }),
      );
  }
  for (const arrow of placeArrows(data, lanePx)) {
    const group = drawing.appendChild(drawArrow(arrow, send, said));
    group.classList.toggle('is-dim', isDim(data, arrow.frame) || isDim(data, arrow.sentFrame));
  }
  return drawing;
}

/** @param {SpaceTimeData} data @param {number} frame */
function isDim({ dimming }, frame) {
  return dimming?.chain?.includes(frame) === false;
}

/** @param {Arrow} arrow @param {Send} send @param {HTMLElement} said */
function drawArrow({ look, x1, y1, x2, y2, frame, words }, send, said) {
  const group = titled(svg('g', { class: `arrow ${look}` }), words);
  // A wide invisible line enlarges the click target.
  group.append(
    svg('path', { class: 'hit', d: `M${x1} ${y1}L${x2} ${y2}` }),
    svg('path', { class: 'way', d: `M${x1} ${y1}L${x2} ${y2}` }),
  );
  if (look === 'lost') group.append(svg('path', { class: 'tip', d: cross(x2, y2, 4) }));
  else group.append(svg('path', { class: 'tip head', d: head(x1, y1, x2, y2) }));
  setAttribute(group, 'tabindex', 0);
  setAttribute(group, 'role', 'button');
  setAttribute(group, 'aria-label', words);
  group.addEventListener('click', () => send({ do: 'seek', frame }));
  group.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    send({ do: 'seek', frame });
  });
  // Show the description on focus too, for devices without hover.
  for (const name of ['focus', 'pointerenter']) group.addEventListener(name, () => setText(said, words));
  return group;
}

/** @param {number} x @param {number} y @param {number} half */
function cross(x, y, half) {
  return `M${x - half} ${y - half}l${2 * half} ${2 * half}M${x + half} ${y - half}l${-2 * half} ${2 * half}`;
}

/** The two strokes of an arrow's head. @param {number} x1 @param {number} y1 @param {number} x2 @param {number} y2 */
function head(x1, y1, x2, y2) {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const stroke = (/** @type {number} */ turn) =>
    `${(x2 - 8 * Math.cos(angle + turn)).toFixed(1)} ${(y2 - 8 * Math.sin(angle + turn)).toFixed(1)}`;
  return `M${stroke(0.4)}L${x2.toFixed(1)} ${y2.toFixed(1)}L${stroke(-0.4)}`;
}

/** @template {SVGElement} E @param {E} element @param {string} words @returns {E} */
function titled(element, words) {
  const title = svg('title', {});
  title.textContent = words;
  element.append(title);
  return element;
}
