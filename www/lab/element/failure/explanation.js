/**
 * Feeds the explanation of a failure.
 */

import { failureAt, failureFor } from './failures.js';
import { remedyAt } from './remedy.js';
import { chooseTables, replayedBy, scopeOf } from '../cards/table-series.js';
import { violationAt } from './violation.js';
import { isEmbeddedStory } from '../scene.js';
import { mainFailureOf } from '../../run/time/marks.js';
import { stopsOf } from '../../run/play/stops.js';
import { hasSteps, placeOf } from '../../text/chain.js';
import { once, show } from '../../../viewer/dom.js';
import { renderExplanation } from '../../view/failure/explanation.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/shapes.js').Explanation} Explanation */

/** So many of an explanation's columns may displace the usual ones. */
const COLUMNS_MAX = 4;

/**
 * Decides whether the explanation is open. It opens by itself at a failure, unless the user has put it away, a lesson is
 * telling the story, or an embed has not been asked for it.
 * @param {Scene} scene
 * @param {import('../../view/failure/violation.js').Violation | null} violation - that of the shown frame
 * @returns {number | undefined} the frame of the failure that there is to explain
 */
export function chooseFailure(scene, violation) {
  const { lab, shown, model } = scene;
  const { branch, frame, frames } = model.status;
  if (shown.followed?.branch !== branch || frame > shown.followed.frame || model.isPlaying) shown.followed = null;
  const isOverTime = shown.tab === 'over-time';
  shown.series = isOverTime ? chooseTables(scene) : null;
  if (shown.series) shown.lastSeries = shown.series;
  // It explains its failure itself.
  if (isEmbeddedStory(scene)) return undefined;
  const failure = shown.series
    ? failureFor(scene, shown.series.tables.findLast((table) => table.frame <= frame)?.frame ?? 0)
    : (shown.followed?.frame ?? violation?.frame ?? mainFailureOf(lab, model.marks));
  if (failure === undefined) {
    shown.isExplained = null;
    return undefined;
  }
  const hasEnded = !shown.isFree && !model.isToRun && frame === frames;
  const isAtFailure = (violation !== null || hasEnded) && !model.isPlaying && !shown.isSkimmed;
  const isDue = isOverTime ? Boolean(shown.series?.explanation) : isAtFailure && violation?.summary !== null;
  // The drawer covers no card unasked, and takes no tool from the user.
  const mayOpen = shown.controls === 'full' && shown.isWide && !shown.isStory && !shown.isToolWanted;
  if (isDue && mayOpen && !shown.hasGoal && !shown.slides) shown.isExplained ??= true;
  // An embed's cards have nothing that would open it again.
  if (isOverTime && shown.controls !== 'full') shown.isExplained = true;
  return failure;
}

/**
 * @param {Scene} scene
 * @param {number | undefined} at - the frame of the failure; undefined hides the explanation
 */
export function drawExplanation(scene, at) {
  const { layout, shown, model } = scene;
  const known = at === undefined ? null : failureAt(scene, at);
  const violation = known && violationAt(scene, known.frame);
  show(layout.explanation, violation !== null);
  // It may still say that the run is being replayed.
  if (shown.series?.steps) once(layout.explanation, '', () => layout.explanation.replaceChildren());
  if (!known || !violation) return;
  const { frame, explanation } = known;
  const isOverTime = shown.tab === 'over-time';
  // An author's frames or tables keep Over time, so the steps cannot be shown there.
  const offersSteps = hasSteps(explanation) && stopsOf(shown, model.status).length === 0 && shown.written.length === 0;
  /** @param {Explanation['chain'][number]} event */
  const lineOf = (event) => ({
    event,
    place: explanation ? placeOf(explanation, event, model.start) : '',
    ...targetOf(event, shown.series?.tables ?? []),
  });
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
      isWhole: known.isWhole ?? false,
      onFold() {
        known.isWhole = !known.isWhole;
        scene.redraw();
      },
      remedy: explanation === undefined ? null : remedyAt(scene, frame, explanation?.rules ?? []),
      offersSteps,
      lines: explanation && !offersSteps ? explanation.chain.map(lineOf) : [],
      shortLines: explanation ? explanation.shortChain.map(lineOf) : [],
      names: frame.rows.map(({ name }) => name),
      isClosable: shown.controls !== 'full' && !isOverTime,
      hasTabs: shown.controls === 'full',
      hasSource: shown.drawSource !== undefined,
      shown: model.status.frame,
    },
    scene.send,
  );
}

/**
 * A line leads to its own last step. `table` is the number of that step's table, and 0 while it has none.
 * @param {Explanation['chain'][number]} event
 * @param {readonly {frame: number}[]} tables
 */
export function targetOf(event, tables) {
  const frame = event.lastFrame;
  return { frame, table: tables.findIndex((table) => table.frame === frame) + 1 };
}

/**
 * The ids of the columns that the open explanation is about, the most important first. A replay keeps them.
 * @param {Scene} scene
 */
export function explainedColumns(scene) {
  const { failure, isExplained } = scene.shown;
  const explanation = failure !== undefined && isExplained ? failureAt(scene, failure).explanation : replayedBy(scene);
  return explanation ? scopeOf(scene, explanation).slice(0, COLUMNS_MAX) : [];
}
