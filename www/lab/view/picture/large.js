/**
 * The picture of a card by itself: its nodes have labels, a message is described when it is pressed, and there is a legend.
 */

import { layOut } from './layout.js';
import { summaryOf } from './summary.js';
import { h, onPress, once, setText, show } from '../../../viewer/dom.js';
import { renderCluster } from '../../../viewer/picture/cluster.js';
import { describeFlight, placeFlights } from '../../../viewer/picture/flights.js';
import { colourOf } from '../../../viewer/picture/nodes.js';

/** @import { Picture } from '../../../viewer/picture/cluster.js' */
/** @import { Card, Message, Ring } from '../../../viewer/shapes.js' */

/**
 * @typedef {object} LargeData
 * @property {Card} card
 * @property {(aspect: number) => Ring} ringFor - the card's ring for a box with this ratio of width to height
 * @property {number} atMs - the time at which messages and timeouts are drawn
 * @property {number} rate - a multiple of real time; 0 when nothing moves
 * @property {string} caption - for screen readers: "frame 37 of 112 · 4.12 s"
 * @property {string} timeoutTitle
 * @property {boolean} hasConnections - the protocol has some
 * @property {boolean} hasSummaries - a node without a role is labelled with its first values
 * @property {boolean} isInteractive
 * @property {boolean} isSkimmed
 */
/**
 * `chosen` is the id of the message that is described below the picture, and `seen` what was drawn last.
 * @typedef {ReturnType<typeof build> & {chosen: number | null, seen?: LargeData}} Additions
 */

const ECHO_MS = 900;
const ECHOES_MAX = 12;
/** A flight that is on screen for less than this is replayed as an echo. */
const GLIMPSE_MS = 250;
/** In em. A shorter picture has no legend. */
const LEGEND_FROM_HEIGHT = 24;
const LEGEND_HEIGHT = 2;

/** @type {WeakMap<HTMLElement, Additions>} */
const additions = new WeakMap();

/** @param {HTMLElement} host @param {LargeData} data @param {import('../../../viewer/dom.js').Send} send */
export function renderLargePicture(host, data, send) {
  const { card } = data;
  const own = additions.get(host) ?? { ...build(), chosen: null };
  additions.set(host, own);
  if (own.seen?.card.branch !== card.branch) own.chosen = null;
  setText(own.caption, `${data.caption} · ${card.inFlight} in flight`);
  /** @type {import('../../../viewer/picture/cluster.js').LargeLook} */
  const large = {
    layOut({ width, height: whole }) {
      const height = whole >= LEGEND_FROM_HEIGHT ? whole - LEGEND_HEIGHT : whole;
      return layOut(data.ringFor(width / height), { width, height });
    },
    summaryOf: (row, { places }, index) => (data.hasSummaries ? summaryOf(row, card.columns, places, index) : ''),
    dartOf: (picture, { message }) => dartOf(own, picture, message),
    onFlights(picture) {
      if (own.said.parentNode !== picture.container) {
        picture.counts.before(own.echoes, own.legend, own.caption);
        picture.container.append(own.said);
      }
      drawLegend(own.legend, picture.size.height >= LEGEND_FROM_HEIGHT ? data : null);
      describeChosen(own, picture);
      if (own.seen !== data) drawEchoes(own.echoes, picture, tooFast(data, own.seen));
      own.seen = data;
    },
  };
  renderCluster(host, { ...data, large }, send);
}

function build() {
  return {
    echoes: h('div', { 'aria-hidden': true }),
    legend: h('p', { class: 'cluster-legend', 'aria-hidden': true }),
    caption: h('p', { class: 'visually-hidden cluster-caption' }),
    said: h('p', { class: 'cluster-said' }, h('span'), ' ', h('button', { type: 'button', class: 'link' })),
  };
}

/** @param {HTMLElement} legend @param {LargeData | null} data */
function drawLegend(legend, data) {
  const timeout = data?.card.rows.some(({ timeout }) => timeout) && data.timeoutTitle.toLowerCase();
  const keys = { ring: timeout, request: 'request', reply: 'reply', connection: data?.hasConnections && 'connection' };
  const shown = data ? Object.entries(keys).filter(([, words]) => words) : [];
  once(legend, shown.join(), () =>
    legend.replaceChildren(...shown.map(([key, words]) => h('span', { class: `t1 key-${key}`, text: words || '' }))),
  );
}

/** A message that is described when it is pressed or focused. @param {Additions} own @param {Picture} picture @param {Message} message */
function dartOf(own, picture, message) {
  const dart = h('button', { type: 'button' }, h('span'));
  const choose = () => describeChosen(Object.assign(own, { chosen: message.id }), picture);
  dart.addEventListener('focus', choose);
  dart.addEventListener('click', ({ detail: presses }) => {
    choose();
    // Enter seeks to the frame in which it was sent. A click pauses, so that it can be read before it arrives.
    picture.send(presses === 0 ? { do: 'seek', frame: message.sentFrame } : { do: 'pause' });
  });
  return dart;
}

/** @param {Additions} own @param {Picture} picture */
function describeChosen({ chosen, said }, { flights, list, data, send }) {
  const flight = flights.find(({ message }) => message.id === chosen);
  for (const [index, one] of flights.entries()) list.children[index]?.classList.toggle('is-chosen', one === flight);
  show(said, flight !== undefined);
  const [words, go] = /** @type {HTMLElement[]} */ ([...said.children]);
  if (!flight || !words || !go) return;
  setText(words, `${describeFlight(flight, data.atMs)}.`);
  setText(go, 'Show when it was sent');
  onPress(go, send, { do: 'seek', frame: flight.message.sentFrame });
}

/**
 * The messages that were delivered since the last render, too quickly to be seen.
 * @param {Pick<LargeData, 'card' | 'rate'>} now
 * @param {Pick<LargeData, 'card' | 'atMs'> | undefined} before
 */
export function tooFast({ card, rate }, before) {
  if (rate === 0 || before?.card.branch !== card.branch) return [];
  return card.messages.filter(
    ({ fate, fateFrame, sentMs }) =>
      fate === 'delivered' && (fateFrame ?? 0) > before.card.frame && (before.atMs - sentMs) / rate < GLIMPSE_MS,
  );
}

/** Animates a fading dot along each message's path. @param {HTMLElement} echoes @param {Picture} picture @param {Message[]} messages */
function drawEchoes(echoes, { layout, data }, messages) {
  if (!layout) return;
  const rowOf = (/** @type {string} */ name) => data.card.rows.findIndex((row) => row.name === name);
  for (const message of messages
    .filter(({ from, to }) => from !== to)
    .slice(0, ECHOES_MAX - echoes.childElementCount)) {
    const arrow = { message: 0, from: rowOf(message.from), to: rowOf(message.to), label: '', isLost: false };
    const card = { arrows: [arrow], messages: [message], hasNamedMessages: false };
    const [flight] = placeFlights({ card, atMs: data.atMs }, layout);
    if (!flight) continue;
    const echo = echoes.appendChild(h('span', { class: `echo ${colourOf(message.term)}` }));
    const translate = [flight.start, flight.end].map(({ x, y }) => `${x}em ${y}em`);
    echo.animate({ translate, opacity: [0.7, 0.2] }, ECHO_MS).onfinish = () => echo.remove();
  }
}
