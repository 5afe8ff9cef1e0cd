/**
 * The table over time: a window of key moments comes in, a row a moment goes out. What changed stands under the
 * sentence; beside it each node has one sign, so that a leader's reign is a column that one can see. Between the
 * moments stand the quiet stretches, and the steps that the reader wants.
 */

import { button, checkbox, h, icon, keep, onPress, setAttribute, setText, show } from './dom.js';
import { inOrder } from './parts/stretches.js';
import { compareLists } from './parts/was-now.js';

/** @typedef {import('../engine/messages.js').Moment} Moment */
/** @typedef {import('../engine/messages.js').StoryLine} StoryLine */
/** @typedef {import('./parts/stretches.js').Stretch} Stretch */
/** @typedef {import('./dom.js').Send} Send */

/**
 * @typedef {object} OverTimeData
 * @property {Moment[]} moments - the window
 * @property {(StoryLine | Stretch)[]} between - what stands between them
 * @property {import('./parts/stretches.js').Wanted} wanted
 * @property {Set<string>} durable - the titles of the columns that a crash leaves
 * @property {Set<number>} failures - the frames in which something broke
 * @property {number} from - index of the first of them among all key frames
 * @property {number} total - how many key frames there are
 * @property {number} window - how many a window holds
 * @property {number} frame - the shown frame
 * @property {string} branch
 * @property {{node: number, name: string}[]} nodes
 * @property {Map<number, import('./parts/reigns.js').Sign[]>} signs - what each node was, by the moment's frame
 * @property {boolean} isNarrow - there is no room for the signs
 * @property {(timeMs: number) => string} clock
 * @property {(kind: Moment['mark']) => {shape: import('./dom.js').IconName, word: string} | null} look
 */

/**
 * @param {HTMLElement} host
 * @param {OverTimeData} data
 * @param {Send} send
 */
export function renderOverTime(host, data, send) {
  if (!host.querySelector('table')) build(host, data, send);
  const table = /** @type {HTMLTableElement} */ (host.querySelector('table'));
  const [earlier, later] = /** @type {HTMLElement[]} */ ([...host.querySelectorAll('.pager')]);
  setText(
    /** @type {Element} */ (table.caption),
    `What changed when, branch ${data.branch}: ${data.total} key moments. Choose a time to go there.`,
  );
  table.classList.toggle('dense', data.nodes.length > SIGNS_FEW);
  drawHead(/** @type {HTMLElement} */ (table.tHead), data);
  table.classList.toggle('is-brief', !data.wanted.changes);
  const rows = inOrder([...folded(data), ...data.between]);
  const shown = rows.findLast((row) => row.frame <= data.frame && !('steps' in row))?.frame;
  keep(
    /** @type {HTMLElement} */ (table.tBodies[0]),
    rows,
    (moment) =>
      `${data.branch}:${moment.frame}+${'also' in moment ? moment.also.length : 'steps' in moment}` +
      `${data.isNarrow}:${data.nodes.length}:${data.failures.has(moment.frame)}`,
    (moment) => ('steps' in moment ? stretchOf(moment, data, send) : rowOf(moment, data, send)),
    (row, moment) => {
      if ('steps' in moment) return drawStretch(row, moment, data);
      row.classList.toggle('is-failure', data.failures.has(moment.frame));
      row.classList.toggle('is-shown', moment.frame === shown);
      const go = row.querySelector('button');
      if (go) {
        if (moment.frame === shown) go.setAttribute('aria-current', 'true');
        else go.removeAttribute('aria-current');
      }
    },
  );
  const after = data.total - data.from - data.moments.length;
  if (earlier && later) {
    show(earlier, data.from > 0);
    setText(earlier, `${data.from} earlier`);
    onPress(earlier, send, { do: 'moments', from: Math.max(0, data.from - Math.floor(data.window / 2)) });
    show(later, after > 0);
    setText(later, `${after} later`);
    onPress(later, send, { do: 'moments', from: data.from + Math.floor(data.window / 2) });
  }
}

/** What a reader can have shown, with what that is. */
const PARTS = /** @type {const} */ ([
  ['changes', 'The fields that a key moment changes'],
  ['messages', 'The steps between key moments, each the first time'],
  ['heartbeats', 'The steps that a node only repeats'],
]);
/** With more nodes than this a column of signs each would leave no room for words. */
export const SIGNS_MAX = 40;
/** More words than this that came or went are counted. */
const WORDS_MAX = 6;
/** With more nodes than this their signs stand close together. */
const SIGNS_FEW = 10;

/** A moment, and the nodes at which the same happened next. @typedef {Moment & {also: string[]}} MomentRow */

/**
 * One row for a commit that node after node learns in the same words and with the same changes.
 * @param {Pick<OverTimeData, 'moments' | 'nodes' | 'failures'>} data
 * @param {boolean} [isAnyNews] - not for commits alone
 * @returns {MomentRow[]}
 */
export function folded({ moments, nodes, failures }, isAnyNews = false) {
  /** @type {MomentRow[]} */
  const rows = [];
  let before = '';
  for (const moment of moments) {
    const subject = nodes.find(({ name }) => moment.sentence.startsWith(`${name} `));
    const changes = moment.cells.find(({ node }) => node === subject?.node)?.changes;
    const isFoldable = subject && (isAnyNews || moment.mark === 'commit') && !failures.has(moment.frame);
    const news = isFoldable ? JSON.stringify([moment.sentence.slice(subject.name.length), changes]) : '';
    if (isFoldable && news === before) rows.at(-1)?.also.push(subject.name);
    else rows.push({ ...moment, also: [] });
    before = news;
  }
  return rows;
}

/**
 * @param {HTMLElement} host
 * @param {OverTimeData} data
 * @param {Send} send
 */
function build(host, { wanted }, send) {
  const boxes = PARTS.map(([part, title]) =>
    checkbox(send, (isOn) => ({ do: 'moments-show', part, isOn }), { name: part, title, checked: wanted[part] }, part),
  );
  const table = h(
    'table',
    { class: 'over-time', part: 'table' },
    h('caption', { part: 'caption' }),
    h('thead'),
    h('tbody'),
  );
  host.replaceChildren(
    h('div', { class: 'moment-parts', role: 'group', 'aria-label': 'Show' }, h('span', { text: 'Show:' }), ...boxes),
    button(send, { do: 'moments', from: 0 }, { class: 'pager quiet' }),
    table,
    button(send, { do: 'moments', from: 0 }, { class: 'pager quiet' }),
  );
}

/**
 * @param {HTMLElement} head
 * @param {OverTimeData} data
 */
function drawHead(head, data) {
  const columns = signedOf(data);
  const signature = columns.map((node) => node.name).join('|') + data.isNarrow;
  if (head.dataset['drawn'] === signature) return;
  head.dataset['drawn'] = signature;
  head.replaceChildren(
    h(
      'tr',
      {},
      h('th', { scope: 'col', text: 'Time' }),
      h('th', { scope: 'col', text: 'What happened' }),
      ...columns.map(({ name }) =>
        h('th', { scope: 'col', class: 'sign-head', title: name }, h('span', { class: 'turned-name', text: name })),
      ),
    ),
  );
}

/** The nodes that have a column of signs. @param {OverTimeData} data */
function signedOf({ nodes, isNarrow }) {
  return isNarrow || nodes.length > SIGNS_MAX ? [] : nodes;
}

/** @param {Stretch} stretch @param {OverTimeData} data @param {Send} send */
function stretchOf({ frame }, data, send) {
  const fold = button(send, { do: 'stretch', from: frame }, {}, h('span'), icon('forward'));
  return h('tr', { class: 'stretch' }, h('td'), h('td', { colspan: 1 + signedOf(data).length }, fold));
}

/**
 * The last one grows while the run goes on.
 * @param {HTMLElement} row
 * @param {Stretch} stretch
 * @param {OverTimeData} data
 */
function drawStretch(row, { steps, spanMs, isUnfolded }, { clock }) {
  const fold = /** @type {HTMLElement} */ (row.querySelector('button'));
  setAttribute(fold, 'aria-expanded', String(isUnfolded));
  const counted = `${steps.toLocaleString('en')} minor ${steps === 1 ? 'step' : 'steps'}`;
  setText(/** @type {Element} */ (fold.firstChild), `${counted} in ${clock(spanMs)}`);
}

/**
 * @param {MomentRow | StoryLine} moment
 * @param {OverTimeData} data
 * @param {Send} send
 */
function rowOf(moment, data, send) {
  const isFailure = data.failures.has(moment.frame);
  const mark = isFailure ? 'failure' : moment.mark;
  const look = data.look(mark);
  const go = button(
    send,
    { do: 'seek', frame: moment.frame },
    { class: 'go', title: `go to frame ${moment.frame}` },
    h('span', { class: `mark-sign mark-${mark || 'none'}` }, look ? icon(look.shape) : null),
    h('span', { text: data.clock(moment.timeMs) }),
    look ? h('span', { class: 'visually-hidden', text: `, ${look.word}` }) : null,
  );
  const sentence = h('td', { class: 'sentence' }, isFailure ? icon('cross') : null, moment.sentence);
  // A larger target for a pointer; who selects the words stays where they are.
  sentence.addEventListener('click', () => String(getSelection()) === '' && go.click());
  const row = h('tr', { class: isFailure ? 'is-failure' : '' }, h('th', { scope: 'row' }, go), sentence);
  if (!('cells' in moment)) {
    row.classList.add('minor');
    sentence.colSpan = 1 + signedOf(data).length;
    return row;
  }
  for (const { node, name } of data.nodes) {
    const cell = moment.cells.find((one) => one.node === node && (one.changes.length > 0 || one.status !== ''));
    if (cell)
      sentence.append(h('p', { class: 'node-changes' }, h('b', { text: `${name} ` }), ...changesOf(cell, data)));
  }
  if (moment.also.length > 0)
    sentence.append(h('p', { class: 'help', text: `Then the same at ${moment.also.join(', ')}.` }));
  if (signedOf(data).length > 0) row.append(...signsOf(moment, data));
  return row;
}

/** What each node was at a moment. @param {Moment} moment @param {OverTimeData} data */
function signsOf({ frame }, { nodes, signs }) {
  const all = signs.get(frame) ?? [];
  return nodes.map(({ node, name }) => {
    const { sign = '', tone = '', word = 'not there yet' } = all.find((one) => one.node === node) ?? {};
    return h(
      'td',
      { class: `sign tone-${tone}`, title: `${name}: ${word}` },
      h('span', { role: 'img', 'aria-label': word, text: sign }),
    );
  });
}

/**
 * What changed at one node.
 * @param {import('../engine/messages.js').OverTimeCell | undefined} cell
 * @param {OverTimeData} data
 * @returns {HTMLElement[]}
 */
function changesOf(cell, { durable }) {
  if (!cell) return [];
  const status = cell.status === '' ? [] : [h('span', { class: `status ${cell.status}`, text: cell.status })];
  // What a node that is gone no longer shows needs no list.
  if (cell.status === 'crashed' || cell.status === 'left') return status;
  // Where only the sign moved that parts a list, another column tells of it.
  // Nor is it news that a node starts with an empty field.
  const told = cell.changes.filter(
    ({ isFailed, was, now }) => isFailed || (was === '' ? now !== '–' : listChanges(was, now)?.length !== 0),
  );
  const changes = told.map((change) =>
    h(
      'span',
      { class: change.isFailed ? 'change failed' : 'change' },
      h('span', { class: durable.has(change.column) ? 'column durable' : 'column', text: `${change.column} ` }),
      change.isFailed ? icon('cross') : null,
      ...changeWords(change),
    ),
  );
  return [...status, ...changes];
}

/**
 * What became of a value: of a list only what came and what went.
 * @param {{was: string, now: string}} change
 * @returns {HTMLElement[]}
 */
function changeWords({ was, now }) {
  const list = was === '' ? null : listChanges(was, now);
  if (list) {
    const words = list
      .slice(0, list.length > WORDS_MAX ? 1 : WORDS_MAX)
      .flatMap(({ word, kind }) => [
        kind === 'gone' ? h('del', { class: 'minus', text: `−${word}` }) : h('ins', { text: `+${word}` }),
        h('span', { text: ' ' }),
      ]);
    if (list.length > WORDS_MAX) words.push(h('span', { class: 'help', text: `… ${list.length} changes` }));
    return words;
  }
  const value = h('span', { class: 'value', text: now === '' ? '–' : now });
  return was === '' ? [value] : [h('del', { text: was }), h('span', { class: 'to', text: ' → ' }), value];
}

/**
 * What came to a list and what went from it; null where it is one value before and after. Nothing, where only a sign
 * moved that parts the list.
 * @param {string} was
 * @param {string} now
 */
export function listChanges(was, now) {
  const [before, after] = [entriesOf(was), entriesOf(now)];
  if (before.length < 2 && after.length < 2) return null;
  // A list that is told by its end only: what left its beginning is still there.
  const isCut = now.startsWith('…');
  let isBeginning = isCut;
  return compareLists(before, after).filter(({ kind }) => {
    isBeginning = isBeginning && kind === 'gone';
    return kind !== 'same' && !isBeginning;
  });
}

/**
 * The entries of a list: what stands in brackets is one, or what stands between dots. Signs alone and what is left out
 * are none.
 * @param {string} text
 * @returns {string[]}
 */
function entriesOf(text) {
  const words = text.includes(' · ') ? text.split(' · ') : (text.match(/\([^)]*\)|\S+/g) ?? []);
  return words.filter((word) => /[\p{L}\p{N}]/u.test(word) && !word.startsWith('…'));
}
