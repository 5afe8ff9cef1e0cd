/** Says whether a run fails, and compares that with the failure that the user is fixing. */

import { stepOf } from '../../lab/run/play/step-number.js';
import { count } from '../../lab/text/format.js';

/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */
/** `property` is null if only an assertion fails. @typedef {{frame: number, timeMs: number, property: string | null}} Failure */
/** @typedef {{kind: 'fails' | 'holds' | 'open', title: string, text: string}} Verdict */

/** @param {Lab} lab @param {number} frame */
const propertiesAt = (lab, frame) => lab.frame({ frame }).properties;

/** @param {Lab} lab @param {string} id */
const titleOf = (lab, id) => `“${lab.setup.properties.find((one) => one.id === id)?.title ?? id}”`;

/** The failure of the shown branch, as far as it has been played. @param {Lab} lab @returns {Failure | null} */
export function failureOf(lab) {
  const frame = lab.mainFailure();
  if (frame === undefined) return null;
  const violated = propertiesAt(lab, frame).filter(({ status }) => status === 'broken');
  const [latest] = violated.toSorted((one, other) => (other.frame ?? 0) - (one.frame ?? 0));
  return { frame, timeMs: lab.failure(frame)?.timeMs ?? lab.status().endMs, property: latest?.id ?? null };
}

/** @param {Lab} lab @param {Failure} failure */
function hasRecovered(lab, { property }) {
  const { outcome, frames } = lab.status();
  const holds = propertiesAt(lab, frames).some(({ id, status }) => id === property && status === 'holds');
  return holds && outcome.status === 'holds' && lab.setup.parsed.finding !== null;
}

/** Why a run without a failure says nothing about a property; empty if it does. @param {Lab} lab @param {string} id */
function doubtAbout(lab, id) {
  const status = propertiesAt(lab, lab.status().frames).find((one) => one.id === id)?.status;
  if (status === undefined) return `The code no longer has the property ${titleOf(lab, id)}.`;
  if (status === 'unchecked') return `${titleOf(lab, id)} could not be checked.`;
  return status === 'open' ? `${titleOf(lab, id)} does not hold yet, and its deadline has not passed.` : '';
}

/**
 * @param {Lab} lab
 * @param {Failure | null} failure - the lab's
 * @param {import('./trial.js').Comparison | null} comparison - if the lab replays a failing run with edited code
 * @returns {Verdict}
 */
export function judge(lab, failure, comparison) {
  const before = comparison?.baseline.failure;
  const skipped = comparison?.skipped ? ` Skipped ${count(comparison.skipped, 'step')} that can no longer happen.` : '';
  const difference = (comparison?.difference.text ?? '') + skipped;
  // The script's assertion also fails for a property that is merely undecided.
  const doubt = comparison?.unplayed || (before?.property ? doubtAbout(lab, before.property) : '');
  if (doubt && !failure?.property)
    return { kind: 'open', title: 'Cannot tell if it still fails', text: `${doubt} ${difference}` };
  if (failure) {
    // A liveness property may miss its deadline during a long fault, which a script of `swarm` allows.
    if (before && failure.property === before.property && hasRecovered(lab, failure)) {
      const step = stepOf(failure.frame, lab.startFrame());
      const text = `The property fails at step ${step}, but holds again when the script checks it. ${difference}`;
      return { kind: 'open', title: 'This run now recovers', text };
    }
    if (!before) return { kind: 'fails', title: 'This run fails', text: '' };
    if (before.property === failure.property) return { kind: 'fails', title: 'This run still fails', text: difference };
    const what = failure.property ? `${titleOf(lab, failure.property)} is violated` : 'An assertion fails';
    const text = `${what} at step ${stepOf(failure.frame, lab.startFrame())}. ${difference}`;
    return { kind: 'fails', title: 'This run fails differently', text };
  }
  const { status, expectations } = lab.status().outcome;
  if (!before && (status !== 'holds' || expectations.length === 0))
    return { kind: 'open', title: 'No failure so far', text: '' };
  const title = before ? 'This run now holds' : 'This run holds';
  return { kind: 'holds', title, text: `${difference} Other runs may still fail.`.trim() };
}
