/**
 * Two branches at one moment: both frames come in, one table goes out, with both values in each cell that differs.
 * Below it stands what happens in only one of them, over time.
 */

import { button, h, icon, keep, onPress, setAttribute, setText } from './dom.js';

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('./dom.js').Send} Send */

/**
 * @typedef {object} CompareData
 * @property {import('../engine/messages.js').Difference} found
 * @property {{name: string, frame: Frame}[]} sides - two, at the shown moment
 * @property {{timeMs: number, sentences: string[][], unlistedFromMs?: number}[]} moments - with what happens in each
 *   side alone
 * @property {number} at - the place of the shown moment
 * @property {number[]} columns - those that are shown even where nothing differs in them
 * @property {Pick<import('../engine/messages.js').Setup, 'columns' | 'rules' | 'properties'>} setup
 * @property {(timeMs: number) => string} clock
 */

/** So many moments are listed around the shown one. */
const MOMENTS = 4;
/** So many sentences stand for one side of a moment, and so many settings of one kind; more are counted. */
const [SENTENCES_MAX, SETTINGS_MAX] = [2, 8];

const WALKS = /** @type {const} */ ([
  ['first', 'first difference'],
  ['back', 'previous difference'],
  ['forward', 'next difference'],
  ['last', 'last moment of both runs'],
]);

/**
 * @param {HTMLElement} host
 * @param {CompareData} data
 * @param {Send} send
 */
export function renderCompare(host, data, send) {
  const { found, sides, moments, at } = data;
  const [one, other] = sides;
  if (!one || !other) return;
  if (!host.firstChild) build(host, send);
  const [head, words, buttons, room, list] = host.children;
  if (!head || !words || !buttons || !room || !list) return;
  head.firstElementChild?.replaceChildren(both(one.name, other.name));
  setText(words, found.words);
  const targets = [0, at - 1, at + 1, moments.length - 1];
  for (const [index, to] of targets.entries()) {
    const walk = onPress(/** @type {HTMLElement} */ (buttons.children[index]), send, { do: 'compare-at', at: to });
    setAttribute(walk, 'aria-disabled', to === at || !moments[to]);
  }
  keep(
    buttons,
    sides,
    (_, side) => side,
    () => h('button', { type: 'button', class: 'quiet' }),
    (go, { name, frame: { branch, frame } }) =>
      setText(onPress(go, send, { do: 'seek', branch, frame }), `Frame ${frame} of “${name}”`),
  );
  room.replaceChildren(tableOf(one.frame, other.frame, data));
  drawMoments(list, data, send);
}

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const closing = { class: 'quiet', 'aria-label': 'close the comparison' };
  const walks = WALKS.map(([sign, title]) =>
    h('button', { type: 'button', class: 'walk', 'aria-label': title, title }, icon(sign)),
  );
  host.replaceChildren(
    h('div', { class: 'menu-head' }, h('h3'), button(send, { do: 'compare-close' }, closing, icon('cross'))),
    h('p'),
    h('p', { class: 'buttons' }, ...walks),
    h('div', { class: 'scroller', role: 'region', 'aria-label': 'Both runs at this moment', tabindex: 0 }),
    h('ol', { class: 'contrasts', 'aria-label': 'Differences over time' }),
  );
}

/** Of the first branch and of the second, each in the look that it has in the heading. @param {...string} texts */
function both(...[here, there]) {
  const between = h('span', { class: 'visually-hidden', text: ' versus ' });
  return h('span', { class: 'both' }, h('span', { text: here || '–' }), between, h('span', { text: there || '–' }));
}

/** @param {Frame} one @param {Frame} other @param {CompareData} data */
function tableOf(one, other, data) {
  const { setup, columns } = data;
  const names = [...new Set([...one.rows, ...other.rows].map((row) => row.name))];
  const nodes = names.map((name) => [one, other].map(({ rows }) => rows.find((row) => row.name === name)));
  const all = [
    {
      title: 'Status',
      isUsual: false,
      isDetail: false,
      cells: nodes.map((rows) => rows.map((row) => row?.status ?? 'absent')),
    },
    ...setup.columns.map(({ title, isDetail }, index) => ({
      title,
      isDetail,
      isUsual: columns.includes(index),
      cells: nodes.map((rows) => rows.map((row) => row?.cells[index]?.text || '–')),
    })),
  ].map((field) => ({ ...field, isAlike: field.cells.every(([here, there]) => here === there) }));
  // Details are shown where nothing else tells the two apart.
  const isFine = all.every(({ isAlike, isDetail }) => isAlike || isDetail);
  const fields = all.filter(({ isUsual, isAlike, isDetail }) => isUsual || (!isAlike && (isFine || !isDetail)));
  const hidden = all.filter((field) => !field.isAlike && !fields.includes(field)).map(({ title }) => title);
  const more = hidden.length === 0 ? '' : `. Hidden columns differ too: ${hidden.join(', ')}.`;
  const heads = fields.map(({ title, isAlike }) => h('th', { scope: 'col', class: isAlike && 'alike', text: title }));
  const rows = names.map((name, node) => {
    const values = fields.map(({ cells, isAlike }) => {
      const [here = '', there = ''] = cells[node] ?? [];
      if (here === there) return h('td', { class: isAlike && 'alike', text: here });
      return h('td', { class: 'changed' }, both(here, there));
    });
    return h('tr', {}, h('th', { scope: 'row', text: name }), ...values);
  });
  const note = fields.every(({ isAlike }) => isAlike) ? '. No cell differs here.' : more;
  return h(
    'table',
    { class: 'differences' },
    h('caption', { text: captionOf(data) + note }),
    h('thead', {}, h('tr', {}, h('th', { scope: 'col', text: 'Node' }), ...heads)),
    h('tbody', {}, ...rows),
    h('tfoot', {}, ...settingRows(one, other, setup, fields.length)),
  );
}

/** @param {CompareData} data */
function captionOf({ found, moments, at, clock }) {
  const time = clock(moments[at]?.timeMs ?? 0);
  if (at === 0 && found.conduct) return `First difference, at ${time}`;
  return `Differences at ${time}${at === moments.length - 1 ? ', the last moment both runs reach' : ''}`;
}

/**
 * What differs and belongs to no node, a row each kind.
 * @param {Frame} one
 * @param {Frame} other
 * @param {CompareData['setup']} setup
 * @param {number} colspan
 */
function settingRows(one, other, setup, colspan) {
  const kinds = {
    'must stay true': setup.properties.flatMap(({ title }, index) =>
      pairOf(title, harmOf(one, index), harmOf(other, index)),
    ),
    links: linksOf(one, other),
    rules: setup.rules.flatMap(({ title }, index) =>
      pairOf(title, one.rules[index] ? 'on' : 'off', other.rules[index] ? 'on' : 'off'),
    ),
    parameters: paramsOf(one.params, other.params),
    network: paramsOf(one.network, other.network),
    'in flight': pairOf('messages', String(one.inFlight), String(other.inFlight)),
  };
  return Object.entries(kinds).flatMap(([kind, pairs]) => {
    if (pairs.length === 0) return [];
    const told = pairs.slice(0, SETTINGS_MAX).map(([what, ...texts]) => h('span', {}, `${what}: `, both(...texts)));
    const cell = h('td', { colspan }, ...told, moreOf(pairs, SETTINGS_MAX));
    return [h('tr', {}, h('th', { scope: 'row', text: kind }), cell)];
  });
}

/** @param {Frame} frame @param {number} property - by its place */
function harmOf({ properties }, property) {
  const { standing, words } = properties[property] ?? {};
  return standing === 'broken' ? `✗ ${words || 'broken'}` : 'not broken';
}

/** @param {unknown[]} all @param {number} shown */
function moreOf({ length }, shown) {
  return length > shown ? ` (${length - shown} more)` : '';
}

/** @param {Element} list @param {CompareData} data @param {Send} send */
function drawMoments(list, { moments, at, clock }, send) {
  const from = Math.max(0, Math.min(at - 1, moments.length - MOMENTS));
  keep(
    list,
    moments.slice(from, from + MOMENTS),
    (_, index) => from + index,
    () => h('li', {}, h('button', { type: 'button', class: 'link' }), h('span')),
    (item, { timeMs, sentences, unlistedFromMs }, index) => {
      const go = /** @type {HTMLElement} */ (item.firstElementChild);
      setText(onPress(go, send, { do: 'compare-at', at: from + index }), clock(timeMs));
      setAttribute(item, 'aria-current', from + index === at);
      const texts = sentences.map((own) => own.slice(0, SENTENCES_MAX).join(' ') + moreOf(own, SENTENCES_MAX));
      const isEnd = sentences.flat().length === 0;
      const cut = unlistedFromMs === undefined ? '' : ` Differences from ${clock(unlistedFromMs)} on are not listed.`;
      item.lastChild?.replaceWith(
        isEnd ? h('span', { text: `The last moment both runs reach.${cut}` }) : both(...texts),
      );
    },
  );
}

/** @param {string} what @param {string} here @param {string} there @returns {[string, string, string][]} */
function pairOf(what, here, there) {
  return here === there ? [] : [[what, here, there]];
}

/** @param {Frame} one @param {Frame} other */
function linksOf(one, other) {
  const [here, there] = [one, other].map((frame) => new Set(frame.cuts.map(({ from, to }) => `${from} → ${to}`)));
  return [...new Set([...(here ?? []), ...(there ?? [])])].flatMap((link) =>
    pairOf(link, here?.has(link) ? 'cut' : 'up', there?.has(link) ? 'cut' : 'up'),
  );
}

/** @param {import('../engine/messages.js').Param[]} here @param {import('../engine/messages.js').Param[]} there */
function paramsOf(here, there) {
  return here.flatMap(({ id, title, value }) =>
    pairOf(title, value, there.find((one) => one.id === id)?.value ?? value),
  );
}
