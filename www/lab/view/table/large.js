/**
 * One table: the table of a large card, with each node's timeout, and below it the key to its log and the button of the
 * column menu.
 */

import { boxOf } from '../../../viewer/parts/box.js';
import { button, h, once, setAttribute, setText, show } from '../../../viewer/dom.js';
import { renderTable } from '../../../viewer/table/parts.js';

/** @import { Card, Row } from '../../../viewer/shapes.js' */

/**
 * @typedef {object} LargeData
 * @property {Card} card
 * @property {import('../../../viewer/shapes.js').Part[] | undefined} parts
 * @property {string} caption
 * @property {boolean} isInteractive
 * @property {boolean} hasColumnMenu
 * @property {boolean} isPlaying
 * @property {boolean} isSkimmed - frames pass too fast to read, so timers are not updated and no row is removed
 * @property {number} aheadMs - how far the clock is past the frame
 */

/** The nodes that each table has a row for. @type {WeakMap<HTMLElement, string[]>} */
const listed = new WeakMap();

/** @param {HTMLElement} host @param {HTMLElement} footHost @param {LargeData} data @param {import('../commands.js').Send} send */
export function renderLargeTable(host, footHost, data, send) {
  const { card, isSkimmed } = data;
  // While frames are skimmed, a node that has not started yet keeps its row, so that the table keeps its height.
  const nodes = [...new Set([...card.rows.map(({ name }) => name), ...((isSkimmed && listed.get(host)) || [])])];
  listed.set(host, nodes);
  /** @param {HTMLElement} td @param {Row} row @param {string} hue */
  const draw = (td, row, hue) => drawTimer(td, row, hue, data);
  renderTable(host, { ...data, nodes, isLarge: true, isChanging: true, drawTimer: draw }, send);
  drawFoot(footHost, data, host.querySelector('.kind-sequence') !== null, send);
  if (!data.isPlaying && !isSkimmed) revealChange(host, card);
}

/** @param {HTMLElement} td @param {Row} row @param {string} hue @param {LargeData} data */
function drawTimer(td, row, hue, { isSkimmed, aheadMs }) {
  if (isSkimmed && td.firstChild) return;
  if (!td.firstChild) td.append(h('div', {}, h('i', { class: 'meter' }), h('span', { class: 'timer-left' })));
  const box = /** @type {HTMLElement} */ (td.firstChild);
  const [meter, left] = /** @type {[HTMLElement, HTMLElement]} */ ([...box.children]);
  const timer = row.timeout;
  const isDown = row.status === 'crashed' || row.status === 'left';
  setAttribute(td, 'class', isDown ? 'kind-timer lost' : 'kind-timer');
  setAttribute(box, 'class', `cell timeout ${hue}`);
  setAttribute(box, 'title', timer?.title);
  show(meter, timer !== null);
  if (!timer) return setText(left, isDown ? '' : '–');
  const leftMs = timer.isHeld ? timer.leftMs : Math.max(0, timer.leftMs - aheadMs);
  meter.style.setProperty('--share', Math.min(1, leftMs / (timer.totalMs || 1)).toFixed(2));
  setText(
    left,
    timer.isHeld ? 'held' : `${(leftMs / 1000).toFixed(timer.totalMs < 1000 ? 2 : Number(leftMs < 99_950))} s`,
  );
}

/** @param {HTMLElement} host @param {LargeData} data @param {boolean} hasLog @param {import('../commands.js').Send} send */
function drawFoot(host, { card, hasColumnMenu }, hasLog, send) {
  if (!host.firstChild) {
    const opener = button(send, { do: 'column-menu' }, { class: 'link', 'aria-haspopup': 'dialog', text: 'Columns' });
    const parts = [h('span', { class: 'entry-key' }), h('span', { class: 'more-columns' }, opener)];
    host.append(h('div', { class: 'state-foot' }, ...parts));
  }
  const foot = /** @type {HTMLElement} */ (host.firstChild);
  const [key, menu] = /** @type {[HTMLElement, HTMLElement]} */ ([...foot.children]);
  show(foot, hasLog || hasColumnMenu);
  show(menu, hasColumnMenu);
  const item = (/** @type {string} */ kind, /** @type {string} */ label) =>
    h('span', {}, h('i', { class: `entry t0 ${kind}` }), label);
  const items = () => (hasLog ? [item('committed', card.committedLabel), item('', card.pendingLabel)] : []);
  once(key, String(hasLog), () => key.replaceChildren(...items()));
}

/** Scrolls the first violated or changed cell into view, once per frame, so that the user can scroll away. */
function revealChange(/** @type {HTMLElement} */ host, /** @type {Card} */ { rows, branch, frame }) {
  // A cluster that is starting is shown from its first node.
  if (rows.some(({ statusWas }) => statusWas === 'absent')) return;
  once(host, `${branch}.${frame}`, () =>
    requestAnimationFrame(() => {
      const cell = host.querySelector('td.failed') ?? host.querySelector('td.changed');
      if (!cell || (host.scrollHeight <= host.clientHeight && host.scrollWidth <= host.clientWidth)) return;
      const [at, view] = [boxOf(cell), boxOf(host)];
      const corner = host.querySelector('th');
      const { width = 0, height = 0 } = corner ? boxOf(corner) : {};
      const by = (/** @type {number} */ before, /** @type {number} */ after) =>
        before < 0 ? before : Math.min(before, Math.max(0, after));
      const [above, below] = [at.top - view.top - height, at.bottom - view.top - host.clientHeight];
      host.scrollBy(
        by(at.left - view.left - width, at.right - view.left - host.clientWidth),
        // Other violated cells follow the first, so that one goes to the top.
        below > 0 && cell.matches('.failed') ? above : by(above, below),
      );
    }),
  );
}
