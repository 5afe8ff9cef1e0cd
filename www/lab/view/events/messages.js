/**
 * The Messages view: one row per message, with its status and cause. Messages in flight can be dropped, delayed,
 * duplicated or delivered.
 */

import { button, h, icon, keep, once, setAttribute, setText } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').Message} Message */
/** @typedef {import('../commands.js').Send} Send */

/**
 * @typedef {object} MessagesData
 * @property {Message[]} messages - newest last
 * @property {number} inFlight
 * @property {boolean} isInteractive
 * @property {(timeMs: number) => string} clock
 */

/** The delay that one click adds. */
const DELAY = '2s';

/** @type {Record<Message['fate'], import('../../../viewer/dom.js').IconName>} */
const SIGNS = { 'in flight': 'arrow', delivered: 'tick', lost: 'cross', waiting: 'pause' };

/** A payload longer than `WORDS_MAX` characters is truncated to `WORDS_SHOWN` until it is expanded. */
const WORDS_MAX = 160;
const WORDS_SHOWN = 120;

/**
 * @param {HTMLElement} host
 * @param {MessagesData} data
 * @param {Send} send
 */
export function renderMessages(host, data, send) {
  if (!host.querySelector('table')) {
    const head = h(
      'tr',
      {},
      ...['Message', 'From', 'To', 'Sent', 'Status', ''].map((text) => h('th', { scope: 'col', text })),
    );
    head.lastElementChild?.append(h('span', { class: 'visually-hidden', text: 'Actions' }));
    host.replaceChildren(
      h(
        'table',
        { class: 'messages', part: 'table' },
        h('caption', { part: 'caption' }),
        h('thead', {}, head),
        h('tbody'),
      ),
    );
  }
  const table = /** @type {HTMLTableElement} */ (host.querySelector('table'));
  const { messages, inFlight } = data;
  setText(
    /** @type {Element} */ (table.caption),
    messages.length === 0
      ? 'No message has been sent yet.'
      : `The last ${messages.length} messages, newest first; ${inFlight} in flight`,
  );
  keep(
    /** @type {HTMLElement} */ (table.tBodies[0]),
    messages.toReversed(),
    (message) => message.id,
    () => h('tr'),
    (row, message) =>
      once(row, `${message.fate}${message.fateFrame}${message.dueMs}${data.isInteractive}`, () =>
        drawRow(row, message, data, send),
      ),
  );
}

/**
 * @param {HTMLElement} row
 * @param {Message} message
 * @param {MessagesData} data
 * @param {Send} send
 */
function drawRow(row, message, data, send) {
  const isUnfolded = row.querySelector('.fold[aria-expanded="true"]') !== null;
  const hadFocus = row.querySelector('.fold:focus') !== null;
  row.className = `fate-${message.fate.replace(' ', '-')}`;
  const fate = h('td', { class: 'fate' }, icon(SIGNS[message.fate]), message.fate);
  if (message.cause !== '') fate.append(`: ${message.cause}`);
  if (message.fate === 'in flight' && message.dueMs !== null) fate.append(`, due at ${data.clock(message.dueMs)}`);
  if (message.fateFrame !== null)
    fate.append(
      ' ',
      button(
        send,
        { do: 'seek', frame: message.fateFrame },
        {
          class: 'link',
          'aria-label': `go to step ${message.fateFrame}, where it was ${message.fate}`,
          text: `step ${message.fateFrame}`,
        },
      ),
    );
  const actions = h('td', { class: 'actions' });
  if (data.isInteractive && (message.fate === 'in flight' || message.fate === 'waiting')) {
    const offers = [
      ['drop', `drop ${message.name}`],
      ['delay', `delay ${message.name} by ${DELAY}`],
      ['duplicate', `duplicate ${message.name}`],
      ['deliver now', `deliver ${message.name}`],
      ['drop all of this kind', `drop every ${message.kind} ${message.from} -> ${message.to}`],
    ];
    for (const [word = '', line = ''] of offers)
      actions.append(
        button(send, line, { class: 'tiny', 'aria-label': `${word}: ${message.name}`, title: line, text: word }),
      );
  }
  row.replaceChildren(
    h('th', { scope: 'row' }, h('span', { class: 'kind', text: message.kind }), ...wordsOf(message.words, isUnfolded)),
    h('td', { text: message.from }),
    h('td', { text: message.to }),
    h(
      'td',
      { class: 'number' },
      button(
        send,
        { do: 'seek', frame: message.sentFrame },
        { class: 'link', title: `go to step ${message.sentFrame}`, text: data.clock(message.sentMs) },
      ),
    ),
    fate,
    actions,
  );
  if (hadFocus) /** @type {HTMLElement | null} */ (row.querySelector('.fold'))?.focus();
}

/**
 * Renders a message's payload. A long one, such as a chunk's bytes, is truncated until it is expanded.
 * @param {string} words
 * @param {boolean} wasUnfolded
 * @returns {(Node | string)[]}
 */
function wordsOf(words, wasUnfolded) {
  if (words === '') return [];
  const said = h('span', { class: 'words' });
  if (words.length <= WORDS_MAX) {
    said.textContent = words;
    return [' ', said];
  }
  const fold = h('button', { type: 'button', class: 'link fold' });
  const draw = (/** @type {boolean} */ isUnfolded) => {
    setText(said, isUnfolded ? words : `${words.slice(0, WORDS_SHOWN)}…`);
    setText(fold, isUnfolded ? 'Show less' : 'Show all');
    setAttribute(fold, 'aria-expanded', String(isUnfolded));
  };
  fold.addEventListener('click', () => draw(fold.getAttribute('aria-expanded') !== 'true'));
  draw(wasUnfolded);
  return [' ', said, ' ', fold];
}
