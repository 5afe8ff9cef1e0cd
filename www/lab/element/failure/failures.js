/**
 * The failures of a run. The engine explains one on demand, and the scene is drawn again once it has.
 */

import { withTimeout } from '../../engine/engine-error.js';
import { explainOnce } from '../../run/failure/explain-once.js';
import { mainFailureOf } from '../../run/time/marks.js';
import { hasSteps } from '../../text/chain.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/shapes.js').Explanation} Explanation */
/**
 * @typedef {{frame: import('../../engine/messages.js').Frame, explanation?: Explanation | null, error?: string,
 *   isAsked?: boolean, isWhole?: boolean, marks?: unknown}} Known
 */

/** How many failures of a run are remembered. */
const KNOWN_MAX = 16;

/** @type {WeakMap<object, Map<string, Known>>} */
const runs = new WeakMap();

/** @type {((scene: Scene, explanation: Explanation) => void) | undefined} */
let stepsView;

/** Draws the steps of an explanation. It has been loaded by the time that `failureAt` gives one with steps. */
export const loadedSteps = () => stepsView;

async function loadSteps() {
  const { drawSteps, loadStyle } = await import('./failure-steps.js');
  const sheet = await loadStyle();
  stepsView = (scene, explanation) => drawSteps(scene, explanation, sheet);
}

/**
 * The frame of a failure, and its explanation if that has been computed. This starts the computation.
 * @param {Scene} scene
 * @param {number} at
 */
export function failureAt(scene, at) {
  return knownAt(scene, String(at), at, () => explainOnce(scene.lab, at));
}

/**
 * The same for the steps of a failure that edited code has fixed.
 * @param {Scene} scene
 * @param {number[]} frames - ascending
 */
export function stepsAt(scene, frames) {
  return knownAt(scene, 'steps', frames.at(-1) ?? 0, async () => (await scene.lab.rowsAt?.(frames)) ?? null);
}

/** @param {Scene} scene @param {string} name @param {number} at @param {() => Promise<Explanation | null>} explain */
function knownAt({ lab, model, shown, redraw }, name, at, explain) {
  const all = runs.get(lab) ?? new Map();
  runs.set(lab, all);
  const key = `${model.status.branch}.${name}`;
  /** @type {Known} */
  let known = all.get(key);
  // A run that was rolled back has new marks, and may have another failure at the same frame.
  if (known?.marks !== model.marks) {
    const frame = lab.frame({ frame: at });
    if (known?.frame.fingerprint !== frame.fingerprint || known.frame.timeMs !== frame.timeMs) known = { frame };
    known.marks = model.marks;
  }
  // The map keeps the order of use, which `explainedOn` reads.
  all.delete(key);
  all.set(key, known);
  if (all.size > KNOWN_MAX) all.delete(all.keys().next().value);
  if (!known.isAsked && !shown.isSkimmed) {
    known.isAsked = true;
    const done = async (/** @type {Explanation | null} */ explanation) => {
      if (hasSteps(explanation)) await withTimeout(loadSteps(), 'Its steps could not be loaded.');
      known.explanation = explanation;
      // The branch was left before the work began.
      if (!explanation && lab.status().branch !== model.status.branch) all.delete(key);
    };
    const failed = (/** @type {Error} */ { message }) => Object.assign(known, { explanation: null, error: message });
    explain().then(done).catch(failed).then(redraw);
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
 * The latest explanation that was asked for on a branch.
 * @param {Scene['lab']} lab
 * @param {number | null} branch
 */
export function explainedOn(lab, branch) {
  const all = [...(runs.get(lab) ?? [])];
  return all.findLast(([key, { explanation }]) => explanation && key.startsWith(`${branch}.`))?.[1].explanation;
}

/**
 * What the violated property reads at a frame, if that is a failure that has been explained.
 * @param {Scene['lab']} lab @param {number} branch @param {number} frame
 */
export function readsAt(lab, branch, frame) {
  const reads = runs.get(lab)?.get(`${branch}.${frame}`)?.explanation?.reads ?? [];
  return reads.map(({ column, nodes }) => ({ id: column, violators: nodes }));
}
