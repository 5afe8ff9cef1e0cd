/**
 * The Clients view: a lane for each client, with a bar from each request to its answer, numbered in an order that
 * explains the answers. The axis counts frames, because by the clock most requests are too short to show overlaps.
 */

import { boxOf } from '../../../viewer/parts/box.js';
import { button, h, icon, keep, once, setText } from '../../../viewer/dom.js';
import { pageOf } from '../parts/calls-page.js';

/** @typedef {import('../../engine/messages.js').ClientCall} ClientCall */
/** @typedef {import('../commands.js').Send} Send */
/** @typedef {{first: number, last: number}} Span - the frames at the ends of the axis */

/**
 * @typedef {object} ClientsData
 * @property {ClientCall[] | null} calls - null while loading
 * @property {number} frames - the recorded length of the branch
 * @property {number} frame - the current frame
 * @property {{frame: number, timeMs: number, words: string}[]} faults
 * @property {string} branch
 * @property {import('../../engine/shapes.js').RequestWitness[]} [witnesses] - the requests that make the run fail
 * @property {boolean} [isPaged] - draw only the part around the shown frame
 * @property {(timeMs: number) => string} clock
 */

/** The minimum width of a bar, in percent of the lane. Bars that would touch get separate rows. */
const WIDTH_MIN = 3;
/** The approximate width of a character, in percent of the lane. */
const CHAR_WIDTH = 0.8;
/** The view scrolls to the answer that fits no order, and leaves this much room beside it. */
const MARGIN_PX = 24;
/** Only this many of the latest faults are drawn and listed. */
const FAULTS_MAX = 100;
/** The results that mean "no value"; see `Answer::EMPTY`. */
const EMPTY = ['', 'nothing'];

/**
 * The calls that conflict with an answer that fits no order. Witnesses of any other failure mark nothing.
 * @param {Pick<ClientsData, 'calls' | 'witnesses'>} data
 */
export function conflictsOf({ calls, witnesses = [] }) {
  const own = (calls ?? []).filter(({ node, words, askedFrame, answeredFrame }) =>
    witnesses.some(
      (one) => one.node === node && one.words === words && [askedFrame, answeredFrame].includes(one.frame),
    ),
  );
  return own.some(({ fits }) => !fits) ? own.filter(({ fits }) => fits) : [];
}

/** The outcome of a request, as text. @param {ClientCall} call */
function fateOf({ status, answer, fits }) {
  if (status === 'open') return 'no answer yet';
  if (status === 'unheard') return 'the node was down';
  const why = answer === '' ? '' : `: ${answer}`;
  if (status === 'unknown') return `outcome unknown${why}`;
  const result = EMPTY.includes(answer) ? 'empty value' : answer;
  const text = status === 'refused' ? `refused${why}` : result;
  return fits ? text : `${text}, which no order explains`;
}

/**
 * Assigns each bar a row in its lane, so that bars do not overlap.
 * @param {{left: number, width: number}[]} bars - including their labels, in request order
 */
export function rowsOf(bars) {
  /** @type {number[]} */
  const ends = [];
  return bars.map(({ left, width }) => {
    const free = ends.findIndex((end) => end <= left);
    const row = free < 0 ? ends.length : free;
    ends[row] = left + width;
    return row;
  });
}

/**
 * @param {HTMLElement} host
 * @param {ClientsData} data
 * @param {Send} send
 */
export function renderClients(host, data, send) {
  if (!host.firstChild)
    host.replaceChildren(
      h('p', { class: 'help clients-words' }),
      h('div', { class: 'client-lanes', role: 'group', 'aria-label': 'Requests of clients' }),
    );
  const [words, lanes] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!words || !lanes) return;
  const page = data.isPaged ? pageOf(data) : { ...data, first: 0 };
  const { calls, frames, frame, branch } = page;
  const conflicts = conflictsOf(data);
  const part = page.first > 0 || frames < data.frames ? ' Step or play to see the rest of the history.' : '';
  setText(words, data.calls === null ? 'Looking for requests …' : summary(data.calls, conflicts.length) + part);
  if (calls === null) return;
  const span = { first: page.first, last: Math.max(1, frames) };
  lanes.style.setProperty('--now', `${percentOf(frame, span).toFixed(2)}%`);
  const drawn = `${branch}.${frames}.${calls.map(({ status }) => status).join()}.${conflicts.length}`;
  once(lanes, drawn, () => {
    keep(
      lanes,
      // A process keeps its place from page to page.
      data.isPaged
        ? lanesOf(calls).sort((a, b) => a.title.localeCompare(b.title, 'en', { numeric: true }))
        : lanesOf(calls),
      ({ title }) => `${title}.${drawn}`,
      (lane) => laneOf(lane, { ...page, span, conflicts }, send),
    );
    lanes.querySelector('.client-faults')?.remove();
    if (calls.length > 0) lanes.append(faultsOf(page, span, send));
    const misfit = lanes.querySelector('.misfit');
    if (!misfit) return;
    const [bar, view] = [boxOf(misfit), boxOf(host)];
    host.scrollBy(bar.right - view.right + MARGIN_PX, Math.max(0, bar.bottom - view.bottom + 2 * MARGIN_PX));
  });
}

/**
 * One lane per named client, regardless of the nodes it contacts. Anonymous requests are grouped by node.
 * @param {ClientCall[]} calls
 */
export function lanesOf(calls) {
  const titleOf = (/** @type {ClientCall} */ { client, node }) => client || `asked ${node}`;
  return [...new Set(calls.map(titleOf))].map((title) => ({
    title,
    own: calls.filter((call) => titleOf(call) === title),
  }));
}

/** @param {ClientCall[]} calls @param {number} conflicts */
function summary(calls, conflicts) {
  if (calls.length === 0) return 'There are no client requests yet. Send one under Tools.';
  const misfits = calls.filter(({ fits }) => !fits).length;
  const order = calls.some(({ place }) => place !== null)
    ? misfits === 0
      ? ' The numbers show an order that explains the answers.'
      : ' The numbers are the longest order that fits; ' +
        `${misfits === 1 ? 'one answer fits' : `${misfits} answers fit`} no order.`
    : '';
  const others = conflicts === 1 ? 'the request that has' : `the ${conflicts} requests that have`;
  const conflict = conflicts === 0 ? '' : ` It conflicts with ${others} a red outline.`;
  return `Each bar goes from a request to its answer. Click one to see the answer.${order}${conflict}`;
}

/** A bar's label. It includes the node unless the lane already names it. @param {ClientCall} call */
export function labelOf(call) {
  return `${call.words}${call.client && call.node ? ` at ${call.node}` : ''} → ${fateOf(call)}`;
}

/** The position of a frame on the axis. @param {number} frame @param {Span} span */
function percentOf(frame, { first, last }) {
  return Math.max(0, Math.min(100, (100 * (frame - first)) / (last - first)));
}

/**
 * A bar's position in percent of its lane, and the side on which its label fits.
 * @param {ClientCall} call
 * @param {Span} span
 */
function placeOf(call, span) {
  const from = Math.min(100 - WIDTH_MIN, percentOf(call.askedFrame, span));
  const length = Math.max(WIDTH_MIN, percentOf(call.answeredFrame ?? span.last, span) - from);
  const words = labelOf(call).length * CHAR_WIDTH;
  if (words + WIDTH_MIN <= length) return { from, length, side: 'inside', left: from, width: length };
  const isBehind = from + length + words <= 100;
  const left = isBehind ? from : from - words;
  return { from, length, side: isBehind ? 'behind' : 'before', left, width: length + words };
}

/**
 * @param {ReturnType<typeof lanesOf>[number]} lane
 * @param {ClientsData & {span: Span, conflicts: ClientCall[]}} data
 * @param {Send} send
 */
function laneOf({ title, own }, { span, faults, clock, conflicts }, send) {
  const places = own.map((call) => placeOf(call, span));
  const rows = rowsOf(places);
  const container = h('div', { class: 'client-room' }, ...marksOf(faults, span, () => h('i', { class: 'fault-line' })));
  container.style.height = `${(Math.max(...rows) + 1) * 2.1}em`;
  for (const [index, call] of own.entries()) {
    const place = places[index];
    if (!place) continue;
    const summaryText = `${call.words}: ${fateOf(call)}`;
    const when = `${clock(call.askedMs)}${call.answeredMs === null ? '' : ` to ${clock(call.answeredMs)}`}`;
    const isConflict = conflicts.includes(call);
    const look = `call ${call.status} ${place.side}${call.fits ? '' : ' misfit'}${isConflict ? ' conflict' : ''}`;
    const bar = button(
      send,
      { do: 'seek', frame: call.answeredFrame ?? call.askedFrame },
      { class: look, title: `${summaryText} (${when})` },
      call.fits ? null : icon('alert'),
      call.place === null ? null : h('b', { text: `${call.place}` }),
      h('span', { class: 'call-words', text: labelOf(call) }),
      isConflict && h('span', { class: 'visually-hidden', text: ' (part of the conflict)' }),
    );
    bar.style.left = `${place.from.toFixed(2)}%`;
    bar.style.width = `${place.length.toFixed(2)}%`;
    bar.style.top = `${(rows[index] ?? 0) * 2.1}em`;
    container.append(bar);
  }
  return h('div', { class: 'client-lane' }, h('span', { class: 'client-node', text: title }), container);
}

/** @param {ClientsData['faults']} faults @param {Span} span @param {(words: string) => HTMLElement} make */
function marksOf(faults, span, make) {
  return faults.slice(-FAULTS_MAX).map(({ frame, words }) => {
    const mark = make(words);
    mark.style.left = `${percentOf(frame, span).toFixed(2)}%`;
    return mark;
  });
}

/** The faults, as marks on the axis and as a list. @param {ClientsData} data @param {Span} span @param {Send} send */
function faultsOf({ faults, clock }, span, send) {
  const marks = marksOf(faults, span, (title) => h('span', { class: 'client-fault mark-fault', title }, icon('bolt')));
  const items = faults
    .slice(-FAULTS_MAX)
    .map(({ frame, timeMs, words }) =>
      h('li', {}, button(send, { do: 'seek', frame }, {}, icon('bolt'), `${clock(timeMs)}: ${words}`)),
    );
  const ticks = [span.first, Math.round((span.first + span.last) / 2), span.last].map((frame) =>
    h('span', { text: `step ${frame}` }),
  );
  return h(
    'div',
    { class: 'client-lane client-faults' },
    h('span', { class: 'client-node', text: 'faults' }),
    h('div', { class: 'client-room', 'aria-hidden': true }, ...marks),
    h('p', { class: 'help client-axis' }, ...ticks),
    h('ul', { class: 'client-fault-list' }, ...items),
  );
}
