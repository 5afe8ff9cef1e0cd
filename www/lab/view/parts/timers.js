/**
 * A node's timers: one line each, with its name, its remaining time and buttons to fire or hold it.
 */

import { h, keep, onPress, setAttribute, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').Row} Row */
/** @typedef {import('../../engine/messages.js').Timer} Timer */
/** @typedef {import('../commands.js').Send} Send */

/**
 * @param {HTMLElement} list
 * @param {{row: Row, timersMax: number, aheadMs: number, isInteractive: boolean}} data - `aheadMs`: the time elapsed
 *     since the frame
 * @param {Send} send
 */
export function renderTimers(list, { row, timersMax, aheadMs, isInteractive }, send) {
  keep(
    list,
    row.timers.slice(0, timersMax),
    // Key by timer if there are buttons, so that they stay with it. Otherwise reuse lines by position.
    (timer, index) => (isInteractive ? timer.word : index),
    makeTimer,
    (item, timer) => {
      const [title, bar, left, force, hold] = /** @type {HTMLElement[]} */ ([...item.children]);
      if (!title || !bar || !left || !force || !hold) return;
      const leftMs = timer.isHeld ? timer.leftMs : Math.max(0, timer.leftMs - aheadMs);
      setText(title, timer.title);
      setText(left, timer.isHeld ? 'held' : `${(leftMs / 1000).toFixed(2)} s`);
      const share = timer.totalMs > 0 ? Math.min(1, leftMs / timer.totalMs) : 0;
      /** @type {HTMLElement} */ (bar.firstElementChild).style.transform = `scaleX(${share.toFixed(3)})`;
      show(force, isInteractive);
      show(hold, isInteractive);
      if (!isInteractive) return;
      onPress(force, send, `force ${timer.word} at ${row.name}`);
      setAttribute(force, 'aria-label', `fire ${timer.title} of ${row.name} now`);
      onPress(hold, send, `${timer.isHeld ? 'release' : 'hold'} ${timer.word} at ${row.name}`);
      setText(hold, timer.isHeld ? 'release' : 'hold');
      setAttribute(hold, 'aria-label', `${timer.isHeld ? 'release' : 'hold'} ${timer.title} of ${row.name}`);
    },
  );
}

function makeTimer() {
  return h(
    'li',
    { class: 'timer' },
    h('span', { class: 'timer-title' }),
    h('span', { class: 'timer-bar', 'aria-hidden': true }, h('i')),
    h('span', { class: 'timer-left' }),
    h('button', { type: 'button', class: 'tiny force', text: 'fire', title: 'Fire this timer now' }),
    h('button', { type: 'button', class: 'tiny hold' }),
  );
}
