/**
 * Feeds the request forms: their defaults at the shown frame, and the answer to the latest request. Also keeps
 * that request's effect in view.
 */

import { actionsIn } from '../../engine/script.js';
import { piecesOf, takes } from '../../run/request-defaults.js';
import { renderRequests } from '../../view/tools/requests.js';
import { drawnColumns } from '../../../viewer/table/table.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').ClientCall} ClientCall */

/** A default value avoids those written in this many of the latest marks. */
const RECENT_MARKS = 500;
/** Listing the calls searches for their order, so during playback a longer history is not listed again. */
const PLAYED_CALLS_MAX = 30;

/** @type {WeakMap<object, {branch: number, frames: number, calls: ClientCall[], isAsking: boolean}>} */
const histories = new WeakMap();

/**
 * The script's actions, and the latest ones of the run.
 * @param {{lab: Scene['lab'], model: Pick<Scene['model'], 'marks'>}} scene
 */
export function linesOf({ lab, model }) {
  const marks = model.marks.slice(-RECENT_MARKS).flatMap((mark) => [...mark.earlier, mark]);
  const latest = marks.filter(({ kind }) => kind === 'action').map(({ words }) => lab.parseAction(words));
  return [...actionsIn(lab.setup.parsed), ...latest];
}

/** @param {HTMLElement} body @param {Scene} scene */
export function drawRequests(body, scene) {
  const { requests, roles, parts } = scene.lab.setup;
  const { rows, activeFaults } = scene.model.frame;
  const situation = { rows, lines: linesOf(scene), parts };
  const names = rows.filter(({ status }) => status === 'running').map(({ name }) => name);
  renderRequests(
    body,
    {
      requests: requests.map((request) => ({
        ...request,
        pieces: piecesOf(request, situation),
        takers: names.filter((name) => takes(parts, name, request.verb)),
      })),
      roles,
      repeating: activeFaults.filter(({ undo }) => scene.lab.parseAction(undo).verb === 'cancel'),
      names,
      all: rows.map(({ name }) => name),
      latest: latestAnswer(scene),
    },
    scene.send,
  );
}

/** A read or a refusal changes no cell, so the answer is all that shows of it. @param {Scene} scene */
function latestAnswer({ lab, model: { status, isPlaying }, redraw }) {
  const { branch, frame, frames } = status;
  const known = histories.get(lab) ?? { branch, frames: -1, calls: [], isAsking: false };
  histories.set(lab, known);
  if (isPlaying && known.calls.length > PLAYED_CALLS_MAX) return 'Pause to see the latest answer.';
  if (!known.isAsking && (known.branch !== branch || known.frames !== frames)) {
    known.isAsking = true;
    void lab
      .clients()
      .catch(() => [])
      .then((calls) => {
        Object.assign(known, { branch, frames, calls, isAsking: false });
        redraw();
      });
  }
  const call = known.branch === branch && known.calls.findLast(({ askedFrame }) => askedFrame <= frame);
  if (!call) return 'The answer to a request appears here.';
  const request = `${call.words} at ${call.node}`;
  if (call.status === 'unheard') return `${request}: the node is down`;
  if ((call.answeredFrame ?? Infinity) > frame) return `${request}: no answer yet${isPlaying ? '' : '. Press Play.'}`;
  return `${request}: ${call.status}${call.answer === '' ? '' : `, “${call.answer}”`}`;
}

/** The rows before a request of the user's; null once its effect has been found. @type {WeakMap<object, import('../../engine/messages.js').Row[] | null>} */
const rowsBefore = new WeakMap();

/**
 * Makes room in the table for the first optional column that the user's latest request changes. A protocol with a log
 * shows its requests there.
 * @param {Scene} scene
 */
export function revealEffect({ lab, layout, model: { frame }, shown, redraw }) {
  const { columns } = lab.setup;
  const action = lab.actions().findLast((one) => one.do !== 'rename');
  if (action?.do !== 'act' || frame.frame <= action.frame || columns.some(({ kind }) => kind === 'sequence')) return;
  if (!rowsBefore.has(action)) {
    const isRequest = lab.parseAction(action.line).request !== '';
    rowsBefore.set(action, isRequest ? lab.frame({ frame: action.frame }).rows : null);
  }
  const differs = (/** @type {number} */ index) =>
    rowsBefore.get(action)?.some(({ cells }, row) => cells[index]?.text !== frame.rows[row]?.cells[index]?.text);
  const column = columns.find(
    ({ kind, rank, isDetail }, index) => kind === 'text' && !rank && !isDetail && differs(index),
  );
  if (!column) return;
  rowsBefore.set(action, null);
  if (shown.tab === 'state' && drawnColumns(layout.panes.state).includes(columns.indexOf(column))) return;
  shown.preferred = [column.id];
  redraw();
}
