/**
 * The list of events: one row per step, each linking to its frame. It has the notable steps, or all, or those of a node.
 */

import { button, h, icon, keep, onPress, setAttribute, setText, show } from '../../../viewer/dom.js';
import { renderNodeFilter } from '../parts/node-filter.js';

/** @typedef {import('../../engine/messages.js').StoryLine} StoryLine */
/** @typedef {import('../commands.js').Send} Send */

/**
 * @typedef {object} LogsData
 * @property {StoryLine[]} story - the frames in the window, in order
 * @property {boolean} isBrief - only the notable steps are listed and counted
 * @property {number} from - the first frame of the window
 * @property {number} window - how many frames a window holds
 * @property {number} frames - the total number of frames
 * @property {number} frame - the current frame
 * @property {number} branch
 * @property {string} node - the node to filter by; '' for all
 * @property {{node: number, name: string}[]} nodes
 * @property {(timeMs: number) => string} clock
 * @property {(kind: StoryLine['mark']) => {shape: import('../../../viewer/dom.js').IconName, word: string} | null} look
 */

/**
 * @param {HTMLElement} host
 * @param {LogsData} data
 * @param {Send} send
 */
export function renderLogs(host, data, send) {
  if (!host.querySelector('table')) build(host, send);
  const { story, from, window, frames, frame, node } = data;
  const [filter, earlier, table, later] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!filter || !earlier || !table || !later) return;
  renderNodeFilter(/** @type {HTMLSelectElement} */ (filter.querySelector('select')), data);
  show(filter, !data.isBrief);
  table.classList.toggle('is-brief', data.isBrief);
  const wanted = node === '' ? story : story.filter((one) => String(one.node) === node);
  const end = Math.min(frames, from + window - 1);
  const name = data.nodes.find((one) => String(one.node) === node)?.name;
  const whose = name ? `: ${wanted.length} steps of ${name}` : '';
  setText(
    /** @type {Element} */ (table.querySelector('caption')),
    frames === 0
      ? 'Nothing has happened yet.'
      : `${data.isBrief ? 'Notable steps' : 'Steps'} ${from} to ${end} of ${frames}${whose}. Choose a time to go there.`,
  );
  keep(
    /** @type {HTMLElement} */ (table.querySelector('tbody')),
    wanted,
    (one) => `${data.branch}.${data.isBrief}.${one.frame}`,
    (one) => lineOf(one, data, send),
    (line, one) => {
      line.classList.toggle('is-shown', one.frame === frame);
      line.classList.toggle('is-ahead', one.frame > frame);
      setAttribute(
        /** @type {Element} */ (line.querySelector('button')),
        'aria-current',
        one.frame === frame ? 'true' : null,
      );
    },
  );
  show(earlier, from > 1);
  setText(earlier, `${from - 1} earlier`);
  onPress(earlier, send, { do: 'log-from', from: Math.max(1, from - Math.floor(window / 2)) });
  show(later, end < frames);
  setText(later, `${frames - end} later`);
  onPress(later, send, { do: 'log-from', from: from + Math.floor(window / 2) });
}

/**
 * @param {HTMLElement} host
 * @param {Send} send
 */
function build(host, send) {
  const select = h('select', { 'aria-label': 'Node' });
  select.addEventListener('change', () => send({ do: 'log-node', node: select.value }));
  host.replaceChildren(
    h('p', { class: 'log-filter' }, h('label', {}, 'Node ', select)),
    button(send, { do: 'log-from', from: 1 }, { class: 'pager quiet' }),
    h(
      'table',
      { class: 'logs', part: 'table' },
      h('caption', { part: 'caption' }),
      h(
        'thead',
        {},
        h('tr', {}, ...['Time', 'Step', 'Node', 'What it did and why'].map((text) => h('th', { scope: 'col', text }))),
      ),
      h('tbody'),
    ),
    button(send, { do: 'log-from', from: 1 }, { class: 'pager quiet' }),
  );
}

/**
 * @param {StoryLine} line
 * @param {LogsData} data
 * @param {Send} send
 */
function lineOf(line, data, send) {
  const look = data.look(line.mark);
  const go = button(
    send,
    { do: 'seek', frame: line.frame },
    { class: 'go', title: `go to step ${line.frame}` },
    h('span', { class: `mark-sign mark-${line.mark || 'none'}` }, look ? icon(look.shape) : null),
    h('span', { text: data.clock(line.timeMs) }),
    look ? h('span', { class: 'visually-hidden', text: `, ${look.word}` }) : null,
  );
  return h(
    'tr',
    {},
    h('th', { scope: 'row' }, go),
    h('td', { class: 'number', text: line.frame }),
    h('td', { text: data.nodes.find((one) => one.node === line.node)?.name ?? '' }),
    h(
      'td',
      { class: 'sentence' },
      line.sentence,
      ...line.reasons.map((reason) => h('span', { class: 'why', text: ` ${reason.text}` })),
    ),
  );
}
