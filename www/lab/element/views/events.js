/**
 * The view Events: what has happened, as a list of the notable steps, of all steps or of the messages, or as a diagram.
 */

import { clockOf, isOffered, lookOf } from '../scene.js';
import { keysUpTo } from '../../run/time/marks.js';
import { button, keep, setAttribute, show } from '../../../viewer/dom.js';
import { renderLogs } from '../../view/events/logs.js';

/** @typedef {import('../scene.js').Scene} Scene */

/** How many rows the list has at once. */
const ROWS = 60;

const FORMS = /** @type {const} */ ([
  { title: 'Notable steps', tab: 'logs', isBrief: true },
  { title: 'All steps', tab: 'logs', isBrief: false },
  { title: 'Messages', tab: 'messages', isBrief: false },
  { title: 'Space-time', tab: 'space-time', isBrief: false },
]);

/** @param {Scene} scene */
export function drawEventTabs({ lab, layout, shown, send }) {
  const isShown = FORMS.some(({ tab }) => tab === shown.tab) && shown.controls !== 'none';
  show(layout.eventTabs, isShown);
  if (!isShown) return;
  keep(
    layout.eventTabs,
    FORMS.filter(({ tab }) => isOffered(lab, tab)),
    ({ title }) => title,
    ({ title, tab, isBrief }) =>
      button(send, { do: 'tab', tab, isBrief }, { 'data-events': isBrief ? 'notable' : tab, text: title }),
    (element, { tab, isBrief }) => {
      const isChosen = tab === shown.tab && (tab !== 'logs' || isBrief === shown.isLogBrief);
      setAttribute(element, 'aria-pressed', String(isChosen));
    },
  );
}

/** @param {Scene} scene */
export function drawLog({ lab, layout, shown, model, send, storyLog }) {
  const { status, frame } = model;
  const isBrief = shown.isLogBrief;
  const [current, total] = isBrief ? [keysUpTo(model, status.frame), status.keys] : [status.frame, status.frames];
  const from = Math.max(1, Math.min(total - ROWS + 1, shown.logFrom ?? current - Math.floor(ROWS / 2)));
  const end = Math.min(total + 1, from + ROWS);
  const story = isBrief
    ? lab.overTime(from - 1, end - from).map((moment) => ({ ...moment, node: null, reasons: [] }))
    : storyLog(status.branch, from, end);
  renderLogs(
    layout.panes.logs,
    {
      story,
      isBrief,
      from,
      window: ROWS,
      frames: total,
      frame: isBrief ? (model.marks[current - 1]?.frame ?? 0) : status.frame,
      branch: status.branch,
      node: isBrief ? '' : shown.logNode,
      nodes: frame.rows.map(({ node, name }) => ({ node, name })),
      clock: clockOf(lab),
      look: lookOf,
    },
    send,
  );
}
