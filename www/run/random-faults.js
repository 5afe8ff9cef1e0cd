/**
 * Random fault injection: runs a lab under seeded faults, searches for a seed that violates a property, and shrinks the
 * faults to a minimal failing set.
 */

import { linesWithout } from '../engine/script.js';
import { replay } from './journal.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('./record.js').Record} Record */
/** @typedef {keyof typeof AMOUNTS} Amount */
/** @typedef {{seed: number, crashes: Amount, cuts: Amount, losses: Amount, forMs: number}} FaultProfile */
/**
 * A position in a run. The time may be later than the frame's.
 * @typedef {{branch: number, frame: number, timeMs: number}} Start
 */
/** @typedef {{branch: number, frame: number, timeMs: number, property: string}} Failure */
/**
 * The result of injecting faults. `from` is the first frame, and `failure` the first violation, or null. `open` lists
 * the properties that had not converged at the end, and `unchecked` those that could not be checked; either leaves the
 * run undecided. `passedMs` is the time until the violation, or the full duration.
 * @typedef {{from: number, failure: Failure | null, open: string[], faults: number, elections: number,
 *   unchecked: string[], passedMs: number, isStopped: boolean}} FaultResult
 */
/** Opens a headless lab. @typedef {(script: string, seed?: string) => Promise<Lab>} Open */

/** The relative weights of a kind of fault. */
export const AMOUNTS = /** @type {const} */ ({ none: 0, some: 2, many: 6 });
/** The convergence timeout after the last fault. */
const CONVERGENCE_MS = 60_000;
/** How many events to run per call. */
const EVENTS = 500;
/** The verbs of ordinary events. Any other action that the user did not enter is an injected fault. */
const OWN_EVENTS = ['deliver', 'force'];
/** How many seeds a search tries. */
export const SEEDS = 100;
/** The lab is replaced at this many branches, because its limit is 64. */
const BRANCHES = 60;

/**
 * The `chaos` script line for a fault profile.
 * @param {FaultProfile} profile
 * @throws {Error} if no kind of fault is enabled
 */
export function chaosLine({ seed, crashes, cuts, losses, forMs }) {
  const [crash, cut, drop] = [AMOUNTS[crashes], AMOUNTS[cuts], AMOUNTS[losses]];
  if (crash + cut + drop === 0) throw new Error('Nothing can happen: choose crashes, cuts or lost messages.');
  const kinds = { crash, restart: 2 * crash, cut, heal: cut, merge: cut / 2, drop };
  const words = Object.entries(kinds)
    .filter(([, weight]) => weight > 0)
    .map(([kind, weight]) => `${kind}=${weight}`);
  return `chaos seed=${seed} ${words.join(' ')} for ${forMs}ms`;
}

/**
 * Crashes and cuts, as far as the protocol allows for them. Lost messages take the place of cuts.
 * @param {Pick<Lab, 'tolerates'>} lab
 * @returns {Pick<FaultProfile, 'crashes' | 'cuts' | 'losses'>}
 */
export function defaultAmounts({ tolerates }) {
  const amount = (/** @type {boolean} */ isOn) => (isOn ? 'some' : 'none');
  return {
    crashes: amount(tolerates('crash')),
    cuts: amount(tolerates('cut')),
    losses: amount(!tolerates('cut') && tolerates('drop')),
  };
}

/** The ids of the properties that are violated at a frame. @param {Lab} lab @param {number} frame */
export function brokenAt(lab, frame) {
  return lab
    .frame({ frame })
    .properties.filter(({ standing }) => standing === 'broken')
    .map(({ id }) => id);
}

/** @param {Lab} lab @param {number} from @returns {Failure | null} */
function failureAfter(lab, from) {
  const mark = lab.marks(0).find(({ kind, frame, isAssertion }) => kind === 'failure' && !isAssertion && frame > from);
  if (!mark) return null;
  const before = brokenAt(lab, mark.frame - 1);
  const property = brokenAt(lab, mark.frame).find((id) => !before.includes(id)) ?? '';
  return { branch: lab.status().branch, frame: mark.frame, timeMs: mark.timeMs, property };
}

/**
 * Runs from the current frame for `forMs` and then until convergence, stopping at the first violation.
 * @param {Lab} lab
 * @param {number} forMs
 * @param {AbortSignal} signal
 * @param {(timeMs: number) => void} [onProgress] - receives the elapsed virtual time
 * @returns {Promise<FaultResult>}
 */
export async function runWithFaults(lab, forMs, signal, onProgress) {
  const { frame: from, timeMs: startMs } = lab.status();
  const { failure, open, unchecked } = await runThrough(lab, forMs, signal, onProgress);
  const marks = lab.marks(0).filter(({ frame }) => frame > from && frame <= (failure?.frame ?? Infinity));
  const ofKind = (/** @type {Mark['kind']} */ kind) => marks.filter((mark) => mark.kind === kind);
  return {
    from,
    failure,
    open,
    unchecked,
    faults: ofKind('fault').length,
    elections: ofKind('leader').filter(({ frame }) => electsLeader(lab, frame)).length,
    passedMs: failure ? failure.timeMs - startMs : signal.aborted ? lab.status().endMs - startMs : forMs,
    isStopped: failure === null && signal.aborted,
  };
}

/**
 * Like `runWithFaults`, but without statistics.
 * @param {Parameters<typeof runWithFaults>} given
 */
async function runThrough(...[lab, forMs, signal, onProgress]) {
  const { frame: from, timeMs: startMs } = lab.status();
  const untilMs = startMs + forMs;
  const standing = () => lab.frame({ frame: lab.status().frames }).properties;
  const having = (/** @type {string} */ word) => standing().flatMap((it) => (it.standing === word ? [it.id] : []));
  let failure = null;
  for (let isOver = false, hasStopped = false; !signal.aborted && !failure; ) {
    if (isOver && (hasStopped || having('open').length === 0)) break;
    const { frames } = lab.status();
    const after = await lab.advance({ untilMs: isOver ? untilMs + CONVERGENCE_MS : untilMs, eventsMax: EVENTS });
    onProgress?.(Math.min(after.endMs, untilMs) - startMs);
    failure = failureAfter(lab, from);
    // A short batch means that the time limit was reached; there may be no event exactly at the limit.
    hasStopped = isOver && after.frames < frames + EVENTS;
    isOver ||= after.frames < frames + EVENTS;
  }
  return { failure, open: failure ? [] : having('open'), unchecked: having('unchecked') };
}

/**
 * Whether a node becomes leader at a frame. `leader` marks also occur when a node only learns of a leader or term.
 * @param {Lab} lab
 * @param {number} frame
 */
function electsLeader(lab, frame) {
  return lab.frame({ frame }).rows.some(({ cells }) => cells.some(({ tone, was }) => tone === 'leader' && was));
}

/**
 * Finds the first seed whose faults cause a violation. Each seed is tried on a replay of the recorded run, so the
 * result reproduces in the displayed run.
 * @param {Open} open
 * @param {{record: Record, start: Start}} run
 * @param {FaultProfile} profile - its seed is the first one tried
 * @param {AbortSignal} signal
 * @param {(seed: number) => void} onProgress - receives the seed being tried
 * @returns {Promise<{seed: number | null, failsWithoutFaults: boolean, undecided?: number}>} `failsWithoutFaults` means
 *   that the run also fails without faults. If nothing fails, `undecided` counts the seeds that have not passed either
 */
export async function findSeed(open, { record, start }, profile, signal, onProgress) {
  /** @type {Lab | null} */
  let lab = null;
  let undecided = 0;
  try {
    for (let { seed } = profile; seed < profile.seed + SEEDS && !signal.aborted; seed += 1) {
      if (!lab || lab.status().branches.length >= BRANCHES) {
        lab?.dispose();
        lab = await open(record.script, record.seed);
        await replay(lab, record, signal);
      }
      if (seed === profile.seed) {
        // A no-op line creates a control branch without faults.
        lab.seek(start.frame, start.branch);
        const { network } = lab.frame();
        await lab.act(`network ${network[0]?.id}=${network[0]?.value}`, { timeMs: start.timeMs });
        if ((await runThrough(lab, profile.forMs, signal)).failure) return { seed: null, failsWithoutFaults: true };
      }
      onProgress(seed);
      lab.seek(start.frame, start.branch);
      await lab.act(chaosLine({ ...profile, seed }), { timeMs: start.timeMs });
      const from = lab.status().frame;
      const result = await runThrough(lab, profile.forMs, signal);
      if (result.failure) return { seed, failsWithoutFaults: false };
      const hasFault = lab.marks(0).some(({ kind, frame }) => kind === 'fault' && frame > from);
      if (!hasFault || result.open.length + result.unchecked.length > 0) undecided += 1;
    }
    return { seed: null, failsWithoutFaults: false, undecided };
  } finally {
    lab?.dispose();
  }
}

/**
 * A failing run as script lines: the setup and scheduled actions, and one line per injected fault.
 * @typedef {{head: string[], faults: string[], property: string, endMs: number, timeOf: (line: string) => number,
 *   shrinker: Lab['shrinker']}} FaultPlan
 */

/**
 * @param {Lab} lab
 * @param {{from: number, failure: Failure}} where - the first frame of the faults, and the violation
 * @returns {FaultPlan}
 */
export function extractFaults(lab, { from, failure }) {
  const lines = linesWithout(lab.parseScript(lab.script()), ['', 'expect', 'verdict', 'title', 'run', 'table']);
  const chaosAt = lines.findLastIndex(({ action }) => action?.verb === 'chaos');
  const kept = lines.filter(({ frame }, at) => at < chaosAt || (at > chaosAt && frame === null));
  const head = kept.map(({ text }) => text);
  // Earlier random faults ended where these began.
  const { timeMs } = lab.frame({ frame: from });
  if (kept.some(({ action }) => action?.verb === 'chaos')) head.push(`at ${timeMs}ms calm`);
  const faults = lab
    .marks(0)
    .filter(({ frame }) => frame > from && frame <= failure.frame)
    .map(({ frame }) => lab.frame({ frame }))
    .filter(({ line, isByHand }) => !isByHand && line !== '' && !OWN_EVENTS.includes(lab.parseAction(line).verb))
    .map(({ line, timeMs }) => `${`at ${timeMs}ms`.padEnd(10)} ${line}`);
  const planned = lab.parseScript([...head, ...faults].join('\n')).lines.filter(({ action }) => action);
  const times = new Map(planned.map(({ text, timeMs }) => [text, timeMs]));
  const timeOf = (/** @type {string} */ line) => times.get(line) ?? 0;
  return { head, faults, property: failure.property, endMs: failure.timeMs + 1, timeOf, shrinker: lab.shrinker };
}

/** Builds the script, omitting lines scheduled after its end. @param {FaultPlan} plan @param {string} title */
export function scriptOf({ head, faults, property, endMs, timeOf }, title) {
  const isThere = (/** @type {string} */ line) => timeOf(line) <= endMs;
  const end = [`run        ${endMs}ms`, `expect     broken property ${property}`, 'verdict    broken'];
  return `${[`title      ${title}`, ...[...head, ...faults].filter(isThere), ...end].join('\n')}\n`;
}

/**
 * Minimises the faults that cause the violation, and ends the run at the violation.
 * @param {Open} open
 * @param {FaultPlan} plan
 * @param {AbortSignal} signal - stops early with the best result so far
 * @param {(left: number) => void} onProgress
 * @returns {Promise<FaultPlan | null>} null if the faults alone do not reproduce it
 */
export async function shrinkFaults(open, plan, signal, onProgress) {
  let { endMs } = plan;
  const stillFails = async (/** @type {string[]} */ faults) => {
    const lab = await open(scriptOf({ ...plan, faults }, ''));
    try {
      const { frames } = await lab.finish();
      if (!brokenAt(lab, frames).includes(plan.property)) return false;
      endMs = (lab.marks(0).findLast(({ kind }) => kind === 'failure')?.timeMs ?? plan.endMs) + 1;
      return true;
    } finally {
      lab.dispose();
    }
  };
  if (!(await stillFails(plan.faults))) return null;
  let { faults } = plan;
  const [nextTrial, results] = [await plan.shrinker(), /** @type {number[]} */ ([])];
  while (!signal.aborted) {
    const kept = nextTrial(plan.faults.length, Uint8Array.from(results));
    if (!kept) break;
    // The latest faults go first: removing an early one changes what all later ones hit.
    const fewer = plan.faults.filter((_, index) => kept.includes(plan.faults.length - 1 - index));
    results.push(Number(await stillFails(fewer)));
    if (results.at(-1)) faults = fewer;
    onProgress(faults.length);
  }
  return { ...plan, faults, endMs };
}
