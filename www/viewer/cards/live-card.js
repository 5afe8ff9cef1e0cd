/**
 * The card at the end of a running cluster's strip: its picture, its cells and its health, as they are now. Between two
 * renders it moves the messages, rings and clocks by itself, which asks nothing of the lab.
 */

import { moveMessages, renderCluster } from '../picture/cluster.js';
import { h, once, setAttribute, setText } from '../dom.js';
import { prose } from '../parts/prose.js';
import { renderTable } from '../table/parts.js';
import { renderRequestLine } from './request-line.js';

/** @import { Message } from '../shapes.js' */
/** @typedef {Pick<import('../table/table.js').TableData, 'card' | 'parts'> & {isInteractive: boolean, hasRequestLine: boolean}} LiveData */
/**
 * @typedef {object} Clock
 * @property {number} nowMs
 * @property {boolean} isRunning
 * @property {number} rate - of the run's time to the page's
 * @property {boolean} isStill - the reader prefers reduced motion
 */
/**
 * `renderedAt` and `countedAt` are in the page's time.
 * @typedef {ReturnType<typeof build> & {data: LiveData, clock: Clock, send: import('../dom.js').Send, renderedAt: number,
 *   countedAt: number, pictured: number, isMoving: boolean}} Card
 */

/** The pause between two positions of a message, and between two readings of the clock and the timers. */
const FLIGHT_MS = 30;
const COUNT_MS = 200;
/** Heartbeats are all that an idle cluster sends, so the pause between their positions decides its use of the CPU. */
const HEARTBEAT_FLIGHT_MS = 60;
/** A lost message is shown until this long after it was sent. */
const LOST_MS = 800;
/** A recording never says what became of a dial or a close that had no effect, so an overdue message goes. */
const OVERDUE_MS = 300;

/** @type {WeakMap<HTMLElement, Card>} */
const cards = new WeakMap();

/**
 * @param {HTMLElement} host
 * @param {LiveData} data - the same object for as long as nothing has happened
 * @param {Clock} clock
 * @param {import('../dom.js').Send} send
 */
export function renderLiveCard(host, data, clock, send) {
  const known = cards.get(host);
  const isNew = known?.data !== data;
  const given = { data, clock, send, renderedAt: performance.now(), countedAt: -Infinity };
  const card = Object.assign(known ?? { ...build(host), pictured: -1, isMoving: false }, given);
  cards.set(host, card);
  if (isNew) {
    card.pictured = -1;
    renderTable(card.table, { ...data, caption: 'Now', isChanging: true }, send);
    if (data.hasRequestLine) renderRequestLine(card.requests, data.card.requests);
    drawWords(card);
  }
  move(card);
}

/** @param {HTMLElement} host */
function build(host) {
  const parts = {
    title: h('b', { class: 'live-title' }),
    time: h('span', { class: 'live-time' }),
    status: h('span', { class: 'status' }),
    picture: h('div', { class: 'moment-picture' }),
    table: h('div', { class: 'moment-table', role: 'group', 'aria-label': 'Current table', tabindex: 0 }),
    requests: h('div'),
    caption: h('div', { class: 'caption', role: 'status' }),
  };
  const { title, time, status, picture, table, caption } = parts;
  const head = h('div', { class: 'moment-head' }, title, time, status);
  const look = { class: 'card moment live-card', role: 'group', 'aria-label': 'The cluster now' };
  const container = h('div', look, head, picture, h('div', {}, table, parts.requests), caption);
  host.replaceChildren(container);
  return { ...parts, container };
}

/** @param {Card} card */
function drawWords({ container, caption, data }) {
  const { health, rows } = data.card;
  const names = rows.map(({ name }) => name);
  setAttribute(container, 'data-health', health?.status);
  const { headline, text } = health ?? data.card;
  once(caption, `${headline} ${text}`, () =>
    caption.replaceChildren(h('h3', {}, ...prose(headline, names)), h('p', {}, ...prose(text, names))),
  );
}

/** Draws what depends on the time, and does so again for as long as the cluster runs in view. @param {Card} card */
function move(card) {
  const { data, clock } = card;
  const { timeMs, arrows: all, messages } = data.card;
  const at = performance.now();
  const nowMs = Math.max(timeMs, clock.nowMs + (clock.isRunning ? clock.rate * (at - card.renderedAt) : 0));
  const atMs = clock.isStill ? timeMs : nowMs;
  const messageOf = (/** @type {{message: number}} */ { message }) => /** @type {Message} */ (messages[message]);
  const arrows = all.filter((arrow) => isInPicture(messageOf(arrow), nowMs));
  if (arrows.length !== card.pictured)
    renderCluster(card.picture, { ...data, card: { ...data.card, arrows }, atMs, isLive: true }, card.send);
  else if (!clock.isStill) moveMessages(card.picture, atMs);
  card.pictured = arrows.length;
  if (at - card.countedAt >= COUNT_MS) {
    card.countedAt = at;
    drawHead(card, nowMs);
  }
  if (card.isMoving || !clock.isRunning) return;
  card.isMoving = true;
  const next = () => {
    card.isMoving = false;
    if (card.container.checkVisibility()) move(card);
  };
  // A hidden tab has no animation frames.
  setTimeout(() => requestAnimationFrame(next), clock.isStill ? COUNT_MS : pauseMs(arrows.map(messageOf)));
}

/** The time until the next drawing. @param {Message[]} messages */
function pauseMs(messages) {
  const flying = messages.filter(({ fate }) => fate === 'in flight');
  if (flying.length === 0) return COUNT_MS;
  return flying.every(({ shape }) => shape === 'heartbeat') ? HEARTBEAT_FLIGHT_MS : FLIGHT_MS;
}

/** @param {Message} message @param {number} nowMs */
function isInPicture({ fate, sentMs, dueMs }, nowMs) {
  if (fate === 'lost') return nowMs - sentMs < LOST_MS;
  return fate !== 'in flight' || dueMs === null || nowMs - dueMs < OVERDUE_MS;
}

/** @param {Card} card @param {number} nowMs */
function drawHead({ title, time, status, clock, data }, nowMs) {
  const { health } = data.card;
  const seconds = (/** @type {number} */ ms) => {
    const minutes = Math.floor(ms / 60_000);
    const rest = Math.floor((ms % 60_000) / 100) / 10;
    const start = minutes > 0 ? `${minutes} min ${rest < 10 ? '0' : ''}` : '';
    return `${start}${clock.isStill ? Math.floor(rest) : rest.toFixed(1)} s`;
  };
  setText(title, clock.isRunning ? 'Now' : 'Last step');
  setText(time, seconds(nowMs));
  const isTimed = health && health.status !== 'working' && !health.isStarting;
  const duration = isTimed ? ` for ${seconds(nowMs - health.sinceMs)}` : '';
  setText(status, health ? health.label + duration : '');
}
