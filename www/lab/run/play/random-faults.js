/**
 * Random fault injection. The module `lab` plays, searches and shrinks on a replay of the shown run
 * (src/engine/session/faults); this loads it and gives it its time.
 */

import { nextTask } from '../../engine/drive.js';
import { guarded } from '../../engine/error.js';
import { runTo } from '../saved/journal.js';
import { loadEngine } from '../open.js';
import { ownPlugin } from '../plugin-code.js';

/** @import { FaultFindings, FaultTask } from '../../engine/shapes.js' */
/** @typedef {import('../saved/journal.js').JournalledLab} Lab */
/** @typedef {keyof typeof AMOUNTS} Amount */
/** @typedef {{seed: number, crashes: Amount, cuts: Amount, losses: Amount, forMs: number}} FaultProfile */
/**
 * A position in a run. The time may be later than the frame's.
 * @typedef {{branch: number, frame: number, timeMs: number}} Start
 */
/** @typedef {(findings: FaultFindings) => void} OnProgress */

/** The relative weights of a kind of fault. */
export const AMOUNTS = /** @type {const} */ ({ none: 0, some: 2, many: 6 });
/** How many seeds a search tries. */
export const SEEDS = 100;
/** The search works for this long before the page gets a turn. */
const SLICE_MS = 20;

/** The single file has no checker, and a site need not serve it. */
export class NoChecker extends Error {}

/**
 * The weights of a `chaos` line.
 * @param {FaultProfile} profile
 * @throws {Error} if no kind of fault is enabled
 */
function weightsOf({ crashes, cuts, losses }) {
  const [crash, cut, drop] = [AMOUNTS[crashes], AMOUNTS[cuts], AMOUNTS[losses]];
  if (crash + cut + drop === 0) throw new Error('Nothing can happen: choose crashes, cuts or lost messages.');
  const kinds = Object.entries({ crash, restart: 2 * crash, cut, heal: cut, merge: cut / 2, drop });
  return kinds.flatMap(([kind, weight]) => (weight > 0 ? `${kind}=${weight}` : [])).join(' ');
}

/** @param {FaultProfile} profile */
export const chaosLine = (profile) => `chaos seed=${profile.seed} ${weightsOf(profile)} for ${profile.forMs}ms`;

/**
 * Crashes and cuts, as far as the protocol allows for them. Lost messages take the place of cuts.
 * @param {Pick<Lab, 'setup'>} lab
 * @returns {Pick<FaultProfile, 'crashes' | 'cuts' | 'losses'>}
 */
export function defaultAmounts({ setup: { toleratedFaults: words } }) {
  const amount = (/** @type {boolean} */ isOn) => (isOn ? 'some' : 'none');
  return {
    crashes: amount(words.includes('crash')),
    cuts: amount(words.includes('cut')),
    losses: amount(!words.includes('cut') && words.includes('drop')),
  };
}

/**
 * Plays on from the current frame, at which random faults have just begun, until the run has been judged.
 * @param {Lab} lab
 * @param {Pick<FaultProfile, 'seed' | 'forMs'>} profile
 * @param {AbortSignal} signal - stops it early
 * @param {OnProgress} [onProgress]
 */
export async function runWithFaults(lab, { seed, forMs }, signal, onProgress) {
  const findings = await work(lab, lab.status(), { do: 'judge', seed, forMs }, signal, onProgress);
  await runTo(lab, findings.run?.frames ?? 0, new AbortController().signal);
  return findings;
}

/**
 * Looks for the first seed whose faults cause a violation. The lab is unchanged.
 * @param {Lab} lab
 * @param {Start} start
 * @param {FaultProfile & {seeds?: number}} profile - its seed is the first one tried
 * @param {AbortSignal} signal
 * @param {OnProgress} [onProgress]
 */
export function findSeed(lab, start, profile, signal, onProgress) {
  const { seed, seeds: count = SEEDS, forMs } = profile;
  const task = { seed, count, faults: weightsOf(profile), forMs, timeMs: start.timeMs };
  return work(lab, start, { do: 'find', ...task }, signal, onProgress);
}

/**
 * Minimises the faults of a run that has failed. The lab is unchanged.
 * @param {Lab} lab
 * @param {number} branch
 * @param {{from: number, failure: import('../../engine/shapes.js').FaultFailure}} run
 * @param {AbortSignal} signal - stops it with the best result so far
 * @param {OnProgress} [onProgress]
 */
export async function minimiseFaults(lab, branch, { from, failure }, signal, onProgress) {
  const place = { branch, frame: failure.frame };
  return (await work(lab, place, { do: 'minimise', from, failure }, signal, onProgress)).minimal;
}

/**
 * @param {Lab} lab
 * @param {{branch: number, frame: number}} place - where the task begins
 * @param {FaultTask} task
 * @param {AbortSignal} signal
 * @param {OnProgress} [onProgress]
 * @returns {Promise<FaultFindings>}
 * @throws {NoChecker}
 */
async function work(lab, { branch, frame }, task, signal, onProgress) {
  const { script, seed, actions, branches } = lab.lastSeen();
  const run = { actions: [...actions], branches, branch, frame, fingerprint: '' };
  const { customGlueFor, loadTools } = await loadEngine();
  const load = async () => (await customGlueFor(lab.setup.script, lab.setup.core)) ?? (await loadTools());
  const { FaultSearch } = await load().catch(() =>
    Promise.reject(new NoChecker('This needs the checker, which could not be loaded.')),
  );
  const isOwnPlugin = Boolean(ownPlugin(lab.setup));
  const search = guarded(() => new FaultSearch({ script, seed, run, isOwnPlugin, task }));
  try {
    while (!signal.aborted && !guarded(() => search.advance(SLICE_MS))) {
      onProgress?.(search.known(false));
      await nextTask();
    }
    return search.known(true);
  } finally {
    search.free();
  }
}
