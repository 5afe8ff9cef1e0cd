/**
 * The node menu: the actions available for one node, and its timers.
 */

import { button, h, keep, menuHead, onPress, setText, show } from '../../../viewer/dom.js';
import { renderTimers } from '../parts/timers.js';

/** @typedef {import('../../engine/messages.js').Row} Row */
/** @typedef {import('../commands.js').Command} Command */
/** @typedef {import('../commands.js').Send} Send */
/** @typedef {{command: Command, word: string, help: string}} Offer */

/** More timers than this are counted, not listed. */
const TIMERS_MAX = 12;

/** The actions for each status: a script verb (or a line with {} for the name), a label and a description. */
/** @type {Record<Row['status'], [string, string, string][]>} */
const OFFERS = {
  running: [
    ['crash', 'Crash', 'loses its memory, keeps its disk'],
    ['pause', 'Pause', 'freezes, keeps its memory'],
    ['crash {} losing 1 flush', 'Crash, losing writes', 'the disk loses its last flush'],
    ['crash {} after 1 message', 'Crash in a step', 'after the first message of its next step'],
    ['leave', 'Leave', 'leaves without telling anyone'],
  ],
  paused: [
    ['resume', 'Resume', 'resumes where it stopped'],
    ['crash', 'Crash', 'loses its memory, keeps its disk'],
  ],
  crashed: [
    ['restart', 'Restart', 'restarts from its disk'],
    ['wipe', 'Wipe its disk', 'the disk is lost too'],
    ['corrupt', 'Corrupt its disk', 'a checksum finds it at the next start'],
  ],
  left: [
    ['restart', 'Restart', 'from the disk it left behind'],
    ['wipe', 'Wipe its disk', 'it comes back with nothing'],
  ],
};

/**
 * @typedef {{row: Row, isCutOff: boolean, hasPeers: boolean, hasRequests: boolean, aheadMs: number,
 *   request: {title: string, lines: string[]} | null,
 *   isPossible: (line: string) => boolean}} NodeMenuData
 */

/**
 * @param {HTMLElement} host
 * @param {NodeMenuData} data
 * @param {Send} send
 */
export function renderNodeMenu(host, data, send) {
  const { row, aheadMs } = data;
  if (!host.firstChild) {
    host.append(
      menuHead(send),
      h('div', { class: 'offers' }),
      h('h4', { text: 'Timers' }),
      h('ul', { class: 'timers' }),
      h('p', { class: 'help' }),
    );
  }
  const [head, offers, title, timers, more] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!head || !offers || !title || !timers || !more) return;
  setText(/** @type {Element} */ (head.firstElementChild), row.name);
  // Reuse the buttons, so that they do not move or lose focus during playback.
  keep(
    offers,
    offersOf(data),
    (offer) => offer.word,
    (offer) =>
      button(
        send,
        offer.command,
        { class: 'offer' },
        h('span', { text: offer.word }),
        h('span', { class: 'help', text: offer.help }),
      ),
    (element, offer) => {
      onPress(element, send, offer.command);
      setText(/** @type {Element} */ (element.lastElementChild), offer.help);
    },
  );
  show(title, row.timers.length > 0);
  renderTimers(timers, { row, timersMax: TIMERS_MAX, aheadMs, isInteractive: true }, send);
  show(more, row.timers.length > TIMERS_MAX);
  setText(more, `and ${row.timers.length - TIMERS_MAX} more timers`);
}

/**
 * @param {NodeMenuData} data
 * @returns {Offer[]}
 */
function offersOf({ row, isCutOff, hasPeers, request, hasRequests, isPossible }) {
  const offers = OFFERS[row.status].map(([verb, word, help]) => ({
    command: /** @type {Command} */ (verb.includes('{}') ? verb.replace('{}', () => row.name) : `${verb} ${row.name}`),
    word,
    help,
  }));
  if (row.status === 'running' || row.status === 'paused') {
    if (isCutOff) offers.push({ command: `heal ${row.name}`, word: 'Reconnect', help: 'all its links work again' });
    else if (hasPeers) offers.push({ command: `cut ${row.name}`, word: 'Isolate', help: 'no messages in or out' });
  }
  const [line] = request?.lines ?? [];
  if (request && line) offers.unshift({ command: line, word: request.title, help: line });
  if (row.status === 'running' && hasRequests) {
    const word = line ? 'Another request' : 'Send a request';
    offers.push({ command: { do: 'ask', name: row.name }, word, help: 'opens the form' });
  }
  return offers.filter(({ command }) => typeof command !== 'string' || isPossible(command));
}
