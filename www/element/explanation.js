/**
 * Feeds the explanation of a failure. The engine computes its chain on demand, and the scene is drawn again once it has.
 */

import { remedyAt } from './remedy.js';
import { showsTrace } from './scene.js';
import { violationAt } from './violation.js';
import { mainFailureOf } from '../run/marks.js';
import { tablesOf } from '../run/tables.js';
import { lastFrameOf, placeOf } from '../text/chain.js';
import { show } from '../view/dom.js';
import { renderExplanation } from '../view/explanation.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/shapes.js').Explanation} Explanation */
/**
 * @typedef {{frame: import('../engine/messages.js').Frame, explanation?: Explanation | null, error?: string,
 *   isAsked?: boolean, marks?: unknown}} Known
 */

/** How many failures of a run are remembered. */
const KNOWN_MAX = 16;
/** So many of an explanation's columns may displace the usual ones. */
const COLUMNS_MAX = 4;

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
 * Decides whether the explanation is open. It opens by itself at a failure, unless the user has put it away, a guide is
 * telling the story, or an embed has not been asked for it.
 * @param {Scene} scene
 * @param {import('../view/violation.js').Violation | null} violation - that of the shown frame
 * @returns {number | undefined} the frame of the failure that there is to explain
 */
export function chooseFailure(scene, violation) {
  const { lab, shown, model } = scene;
  const { branch, frame, frames } = model.status;
  if (shown.followed?.branch !== branch || frame > shown.followed.frame || model.isPlaying) shown.followed = null;
  const isOverTime = shown.tab === 'over-time';
  const table = () => tablesOf(lab, model.status, model.marks, !model.isPlaying).findLast((at) => at <= frame) ?? 0;
  const failure = isOverTime
    ? failureFor(scene, table())
    : (shown.followed?.frame ?? violation?.frame ?? mainFailureOf(lab, model.marks));
  if (failure === undefined) {
    shown.isExplained = null;
    return undefined;
  }
  const hasEnded = !shown.isFree && !model.isToRun && frame === frames;
  const isAtFailure = (violation !== null || hasEnded) && !model.isPlaying && !shown.isSkimmed;
  const isDue = isOverTime || (shown.controls === 'full' && isAtFailure && violation?.summary !== null);
  if (isDue && !shown.isGuided) shown.isExplained ??= true;
  // Without tabs, Over time has nothing that would open it again.
  if (isOverTime && !shown.isGuided && (shown.controls !== 'full' || showsTrace(lab))) shown.isExplained = true;
  return failure;
}

/**
 * @param {Scene} scene
 * @param {number | undefined} at - the frame of the failure; undefined hides the explanation
 */
export function drawExplanation(scene, at) {
  const { lab, layout, shown, model } = scene;
  const known = at === undefined ? null : failureAt(scene, at);
  const violation = known && violationAt(scene, known.frame);
  show(layout.explanation, violation !== null);
  if (!known || !violation) return;
  const { frame, explanation } = known;
  const isOverTime = shown.tab === 'over-time';
  const tables = isOverTime ? tablesOf(lab, model.status, model.marks, !model.isPlaying) : [];
  renderExplanation(
    layout.explanation,
    {
      violation: { ...violation, frame: frame.frame },
      explanation,
      error: known.error ?? '',
      onRetry() {
        Object.assign(known, { explanation: undefined, error: '', isAsked: false });
        scene.redraw();
      },
      remedy: explanation === undefined ? null : remedyAt(scene, frame, explanation?.rules ?? []),
      places: explanation?.chain.map((event) => placeOf(explanation, event, model.start)) ?? [],
      names: frame.rows.map(({ name }) => name),
      targets: explanation?.chain.map((event) => targetOf(event, tables)) ?? [],
      isClosable: shown.isGuided || !isOverTime,
      hasTabs: shown.controls === 'full',
      hasSource: shown.drawSource !== undefined,
      shown: model.status.frame,
    },
    scene.send,
  );
}

/**
 * A line leads to the table that tells of its last step. Without a series of tables, that is the step's own.
 * @param {Explanation['chain'][number]} event
 * @param {readonly number[]} tables
 */
export function targetOf(event, tables) {
  const last = lastFrameOf(event);
  const index = tables.findIndex((table) => table >= last);
  return { frame: tables[index] ?? last, table: index + 1 };
}

/**
 * The ids of the columns that the open explanation is about, the most important first.
 * @param {Scene} scene
 */
export function explainedColumns(scene) {
  const { failure, isExplained } = scene.shown;
  if (failure === undefined || !isExplained) return [];
  return failureAt(scene, failure).explanation?.columns.slice(0, COLUMNS_MAX) ?? [];
}
