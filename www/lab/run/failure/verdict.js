/**
 * Summarises a run in one line, from its script's expectations and its properties: a status, a message and the frame of
 * the first failure.
 */

import { stepOf } from '../play/step-number.js';
import { list } from '../../text/format.js';

/** @typedef {import('../../engine/messages.js').Outcome} Outcome */
/** @typedef {import('../../engine/messages.js').PropertyResult} PropertyResult */
/** @typedef {import('../../engine/messages.js').Setup} Setup */
/** @typedef {{status: 'open' | 'holds' | 'broken', words: string, frame: number | null}} Verdict */

/** Beyond this many violated properties, only their count is shown. */
const NAMED_MAX = 2;

/**
 * The earliest frame with a failed expectation or a violated property.
 * @param {Pick<Outcome, 'frame'>} outcome
 * @param {readonly Pick<PropertyResult, 'status' | 'frame'>[]} properties - from any number of frames
 * @returns {number | null}
 */
function firstFailure(outcome, properties) {
  const frames = [outcome.frame, ...properties.map(({ status, frame }) => (status === 'broken' ? frame : null))].filter(
    (frame) => frame !== null,
  );
  return frames.length === 0 ? null : Math.min(...frames);
}

/**
 * @param {object} run
 * @param {Pick<Setup, 'parsed' | 'verdict' | 'properties' | 'module' | 'protocol'>} run.setup
 * @param {Outcome} run.outcome
 * @param {readonly PropertyResult[]} run.now - the properties at the shown frame
 * @param {readonly PropertyResult[]} run.last - the properties at the last frame of the branch
 * @param {boolean} run.isFree - the run has no expectations, so only the current frame counts
 * @param {boolean} run.isScript - the branch is the script's own run
 * @param {boolean} [run.isChanged] - the user has changed the run, so its assertions do not judge it
 * @param {number} [run.start] - the frame after which steps are counted
 * @param {number | undefined} [run.failure] - the frame of the branch's main failure
 * @param {(frame: number) => boolean | undefined} [run.isAssertionAt] - whether no property fails there, if known
 * @returns {Verdict}
 */
export function verdictOf({
  setup,
  outcome,
  now,
  last,
  isFree,
  isScript,
  isChanged = false,
  start = 0,
  failure,
  isAssertionAt,
}) {
  const titleOf = (/** @type {PropertyResult} */ { id }) =>
    setup.properties.find((property) => property.id === id)?.title ?? id;
  const seen = isFree ? now : [...now, ...last];
  const broken = [...new Set(seen.filter((one) => one.status === 'broken').map(titleOf))];
  const isMeasured = !isFree && !isChanged && (outcome.expectations.length > 0 || outcome.status === 'broken');
  const first = firstFailure(isMeasured ? outcome : { frame: null }, seen);
  // A graver failure may follow a failed assertion, and a property has time to recover before it counts as violated.
  const frame = first === null ? null : Math.max(first, (isScript && !isChanged) || isFree ? (failure ?? 0) : 0);
  const step = stepOf(frame ?? 0, start);
  if (isMeasured && outcome.status === 'broken') {
    const kind = (isAssertionAt?.(frame ?? 0) ?? frame === outcome.frame) ? 'an assertion' : 'a property';
    return { status: 'broken', words: `${kind} fails at step ${step}${declared(setup, 'broken', isScript)}`, frame };
  }
  if (broken.length > 0) {
    const names = broken.length > NAMED_MAX ? `${broken.length} properties` : list(broken);
    const but = isMeasured && outcome.status === 'holds' ? 'assertions passed, but ' : '';
    return {
      status: 'broken',
      words: `${but}${names} failed at step ${step}`,
      frame,
    };
  }
  if (isMeasured && outcome.status === 'open') return { status: 'open', words: 'no failure so far', frame: null };
  if (isMeasured)
    return {
      status: outcome.status,
      words: `works${declared(setup, outcome.status, isScript)}`,
      frame: null,
    };
  const open = now.filter((one) => one.status === 'open');
  if (open.length > 0)
    return {
      status: 'open',
      words: `${open.map(titleOf).slice(0, NAMED_MAX).join(', ')}: not yet`,
      frame: null,
    };
  const unchecked = now.filter((one) => one.status === 'unchecked').map(titleOf);
  if (unchecked.length === now.length) return { status: 'open', words: 'nothing to check', frame: null };
  if (setup.module === 'trace' && setup.protocol.key === 'frames')
    return { status: 'open', words: 'no frame is marked as failed', frame: null };
  // A file has no further steps.
  if (setup.module === 'trace' && last.every((one) => one.status === 'holds'))
    return {
      status: 'holds',
      words: `${list(last.map(titleOf))} ${last.length === 1 ? 'holds' : 'hold'}`,
      frame: null,
    };
  return {
    status: 'holds',
    words: `nothing broken so far${unchecked.length === 0 ? '' : `; not checked: ${list(unchecked)}`}`,
    frame: null,
  };
}

/**
 * A suffix that compares the result with the script's declared verdict.
 * @param {Pick<Setup, 'parsed' | 'verdict'>} setup
 * @param {'open' | 'holds' | 'broken'} status
 * @param {boolean} isScript
 */
function declared({ parsed, verdict }, status, isScript) {
  if (!verdict || status === 'open') return '';
  if (verdict.declared === status) return parsed.finding ? '' : ', as intended';
  if (isScript)
    return verdict.declared === 'holds'
      ? ' – the script promised it would work'
      : ' – the script promised it would fail';
  return verdict.declared === 'broken' ? ' now; the original script fails' : ' now; the original script works';
}

/**
 * Whether all expectations are decided.
 * @param {import('../../engine/messages.js').Outcome} outcome
 */
export function isDecided({ status, expectations }) {
  return status !== 'open' && expectations.every((one) => one.status !== 'open');
}
