/**
 * Feeds the explanation of a failure. The engine computes its chain on demand, and the scene is drawn again once it has.
 */

import { remedyAt } from './remedy.js';
import { violationAt } from './violation.js';
import { mainFailureOf } from '../run/marks.js';
import { tablesOf } from '../run/tables.js';
import { placeOf } from '../text/chain.js';
import { once, show } from '../view/dom.js';
import { renderExplanation } from '../view/explanation.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/shapes.js').Explanation} Explanation */
/**
 * @typedef {{frame: import('../engine/messages.js').Frame, explanation?: Explanation | null, error?: string,
 *   isAsked?: boolean, marks?: unknown}} Known
 */

/** How many failures of a run are remembered. */
const KNOWN_MAX = 16;

/** @type {WeakMap<object, Map<string, Known>>} */
const runs = new WeakMap();

/**
 * The frame of a failure, and its explanation if that has been computed. This starts the computation.
 * @param {Scene} scene
 * @param {number} at
 */
export function failureAt({ lab, model, shown, redraw }, at) {
  const all = runs.get(lab) ?? new Map();
  runs.set(lab, all);
  const key = `${model.status.branch}.${at}`;
  /** @type {Known} */
  let known = all.get(key);
  // A run that was rolled back has new marks, and may have another failure at the same frame.
  if (known?.marks !== model.marks) {
    const frame = lab.frame({ frame: at, isTextOnly: true });
    if (known?.frame.fingerprint !== frame.fingerprint || known.frame.timeMs !== frame.timeMs) known = { frame };
    known.marks = model.marks;
  }
  all.set(key, known);
  if (all.size > KNOWN_MAX) all.delete(all.keys().next().value);
  if (!known.isAsked && !shown.isSkimmed) {
    known.isAsked = true;
    const done = (/** @type {Explanation | null} */ explanation) => {
      known.explanation = explanation;
      // The branch was left before the work began.
      if (!explanation && lab.status().branch !== model.status.branch) all.delete(key);
    };
    const failed = (/** @type {Error} */ { message }) => Object.assign(known, { explanation: null, error: message });
    lab.explain(at).then(done).catch(failed).then(redraw);
  }
  return known;
}

/**
 * The failure that Over time and Space-time are about: the one that the user follows or is at, or else the main one.
 * @param {Scene} scene
 * @param {number} frame
 */
export function failureFor({ lab, model, shown }, frame) {
  if (shown.followed?.branch === model.status.branch && frame <= shown.followed.frame) return shown.followed.frame;
  const isFailure = model.marks.some((mark) => mark.kind === 'failure' && mark.frame === frame);
  return isFailure ? frame : mainFailureOf(lab, model.marks);
}

/**
 * @param {Scene} scene
 * @param {HTMLElement} host
 * @param {number | undefined} at - the frame of the failure; undefined hides the host
 * @param {readonly number[]} [tables] - the frames of the tables beside which it is shown
 */
export function drawFailure(scene, host, at, tables) {
  const known = at === undefined ? null : failureAt(scene, at);
  const violation = known && violationAt(scene, known.frame);
  show(host, violation !== null);
  if (!known || !violation) return once(host, '', () => host.replaceChildren());
  const { frame, explanation } = known;
  renderExplanation(
    host,
    {
      violation: { ...violation, frame: frame.frame },
      explanation,
      error: known.error ?? '',
      onRetry() {
        Object.assign(known, { explanation: undefined, error: '', isAsked: false });
        scene.redraw();
      },
      remedy: remedyAt(scene, frame, explanation?.rules ?? []),
      places: explanation?.chain.map((event) => placeOf(explanation, event, scene.model.start)) ?? [],
      names: frame.rows.map(({ name }) => name),
      tables: tables ?? tablesOf(scene.lab, scene.model.status, scene.model.marks, false),
      isBesideTables: tables !== undefined,
      shown: scene.model.status.frame,
    },
    scene.send,
  );
}

/**
 * Draws the explanation below the current table, if it is open. It opens by itself only where it has room.
 * @param {Scene} scene
 * @param {import('../view/violation.js').Violation | null} violation - that of the shown frame
 * @returns {boolean} whether it is shown
 */
export function drawExplanation(scene, violation) {
  const { shown, model } = scene;
  const host = scene.layout.explanation;
  const { branch, frame } = model.status;
  if (shown.followed?.branch !== branch || frame > shown.followed.frame || model.isPlaying) shown.followed = null;
  const hasRoom =
    shown.controls === 'full' && shown.isWide && shown.tab === 'state' && !shown.isGuided && !model.isPlaying;
  const isOpen = (shown.isExplained ?? hasRoom) && shown.tab !== 'over-time' && !shown.isSkimmed;
  const at = shown.followed?.frame ?? (violation?.summary ? violation.frame : undefined);
  drawFailure(scene, host, isOpen ? at : undefined);
  return !host.hidden;
}
