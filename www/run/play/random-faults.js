/**
 * Random fault injection: runs a lab under seeded faults, searches for a seed that violates a property, and shrinks the
 * faults to a minimal failing set. The engine's session judges each run, and says what they have shown.
 */

import { linesWithout } from '../../engine/script.js';
import { replay } from '../saved/journal.js';
import { loadEngine } from '../open.js';
import { ownPlugin } from '../plugin-code.js';
import { withoutChecker } from '../failure/without-checker.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Mark} Mark */
/** @typedef {import('../saved/record.js').Record} Record */
/** @typedef {keyof typeof AMOUNTS} Amount */
/** @typedef {{seed: number, crashes: Amount, cuts: Amount, losses: Amount, forMs: number}} FaultProfile */
/**
 * A position in a run. The time may be later than the frame's.
 * @typedef {{branch: number, frame: number, timeMs: number}} Start
 */
/**
 * `lasting` is set if the violation counts only because it has outlasted the healing: it has that time, and the run's end.
 * @typedef {{branch: number, frame: number, timeMs: number, property: string,
 *   lasting?: {healedMs: number, endMs: number}}} Failure
 */
/** @typedef {import('../../engine/shapes.js').SearchConclusion} Conclusion */
/** @typedef {Pick<import('../../../pkg/checker/core.js').FaultSession, 'observe' | 'advance' | 'conclusion'>} Session */
/**
 * The result of injecting faults. `from` is the first frame, and `failure` the violation in this run, or null.
 * `passedMs` is the time until the violation, or the full duration.
 * @typedef {{from: number, failure: Failure | null, conclusion: Conclusion, faults: number, elections: number,
 *   passedMs: number, isStopped: boolean}} FaultResult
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
    .properties.filter(({ status }) => status === 'broken')
    .map(({ id }) => id);
}

/**
 * Lends `work` a session for the runs of a core. Its module is loaded on first use.
 * @template T
 * @param {Pick<Lab['setup'], 'script' | 'core'>} setup
 * @param {(session: Session) => Promise<T>} work
 */
async function withSession(setup, work) {
  const { customGlueFor, loadChecker } = await loadEngine();
  const loading = typeof setup.core === 'object' ? customGlueFor(setup.script, setup.core) : loadChecker();
  const tools = await loading.catch(() => null);
  if (!tools) return work(withoutChecker(Boolean(ownPlugin(setup))));
  const { FaultSession } = /** @type {typeof import('../../../pkg/checker/core.js')} */ (tools);
  const session = new FaultSession(Boolean(ownPlugin(setup)));
  return work(session).finally(() => session.free());
}

/** Lets a session play its own runs. @param {Session} session @param {AbortSignal} signal @returns {Promise<Conclusion>} */
async function conclude(session, signal) {
  while (!signal.aborted && !session.advance()) await new Promise((resolve) => setTimeout(resolve));
  return session.conclusion();
}

/**
 * Runs from the current frame for `forMs` and then until convergence, stopping at the first violation.
 * @param {Lab} lab
 * @param {Pick<FaultProfile, 'seed' | 'forMs'>} profile
 * @param {AbortSignal} signal
 * @param {(timeMs: number) => void} [onProgress] - receives the elapsed virtual time
 * @returns {Promise<FaultResult>}
 */
export async function runWithFaults(lab, profile, signal, onProgress) {
  const { frame: from, timeMs: startMs } = lab.status();
  const { failure, conclusion } = await withSession(lab.setup, async (session) => ({
    failure: await runThrough(session, lab, profile, signal, onProgress),
    conclusion: await conclude(session, signal),
  }));
  const marks = lab.marks(0).filter(({ frame }) => frame > from && frame <= (failure?.frame ?? Infinity));
  const ofKind = (/** @type {Mark['kind']} */ kind) => marks.filter((mark) => mark.kind === kind);
  return {
    from,
    failure,
    conclusion,
    faults: ofKind('fault').length,
    elections: ofKind('leader').filter(({ frame }) => electsLeader(lab, frame)).length,
    passedMs: failure ? failure.timeMs - startMs : signal.aborted ? lab.status().endMs - startMs : profile.forMs,
    isStopped: failure === null && signal.aborted,
  };
}

/**
 * Plays on until the session has judged the run.
 * @param {Session} session
 * @param {Parameters<typeof runWithFaults>} given
 * @returns {Promise<Failure | null>}
 */
async function runThrough(session, ...[lab, { seed, forMs }, signal, onProgress]) {
  const { frame: from, timeMs: startMs } = lab.status();
  const healedMs = startMs + forMs;
  const endMs = healedMs + CONVERGENCE_MS;
  /** The mark of each property's violation: the first in the latest batch that has one. @type {Map<string, Mark>} */
  const violations = new Map();
  /** @type {import('../../engine/shapes.js').ObservedRun} */
  const run = { seed, phase: 'faults', frames: from, faults: 0, properties: [] };
  do {
    if (signal.aborted) return null;
    const before = lab.status().frames;
    const after = await lab.advance({ untilMs: run.phase === 'faults' ? healedMs : endMs, eventsMax: EVENTS });
    onProgress?.(Math.min(after.endMs, healedMs) - startMs);
    // A short batch means that the time limit was reached; there may be no event exactly at the limit.
    if (after.frames < before + EVENTS) run.phase = run.phase === 'faults' ? 'healed' : endingOf(lab, after);
    const marks = lab.marks(0).filter(({ frame }) => frame > run.frames);
    for (const mark of marks.toReversed()) for (const id of violatedAt(lab, mark)) violations.set(id, mark);
    run.faults += marks.filter(({ kind }) => kind === 'fault').length;
    run.frames = after.frames;
    run.properties = lab.frame({ frame: after.frames }).properties.map(({ id, status }) => {
      const title = lab.setup.properties.find((one) => one.id === id)?.title ?? id;
      return { id, title, status, violatedAt: violations.get(id)?.frame ?? null };
    });
  } while (!session.observe(run));
  const { property } = session.conclusion();
  if (!property) return null;
  const status = lab.status();
  const { frame, timeMs } = violations.get(property) ?? { frame: status.frames, timeMs: status.endMs };
  const failure = { branch: status.branch, frame, timeMs, property };
  const isLasting = ownPlugin(lab.setup) && ['ended', 'quiet'].includes(run.phase);
  return isLasting ? { ...failure, lasting: { healedMs, endMs } } : failure;
}

/**
 * How a run ends. Random faults heal only nodes and cuts, so a script's own losses may still be there.
 * @param {Lab} lab
 * @param {{frames: number, isQuiet: boolean}} status
 */
function endingOf(lab, { frames, isQuiet }) {
  const { activeFaults, network, cuts, rows } = lab.frame({ frame: frames });
  const isLossy = network.some(({ id, value }) => id === 'loss' && Number.parseFloat(String(value)) > 0);
  const isNodeAway = rows.some(({ status }) => status === 'crashed' || status === 'paused');
  if (isLossy || isNodeAway || cuts.length > 0 || activeFaults.some(({ node }) => node === '')) return 'impaired';
  return isQuiet ? 'quiet' : 'ended';
}

/** The ids of the properties whose violation begins at a mark. @param {Lab} lab @param {Mark} mark */
function violatedAt(lab, { kind, frame, isAssertion }) {
  if (kind !== 'failure' || isAssertion) return [];
  const before = brokenAt(lab, frame - 1);
  return brokenAt(lab, frame).filter((id) => !before.includes(id));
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
 * @param {FaultProfile & {seeds?: number}} profile - its seed is the first one tried
 * @param {AbortSignal} signal
 * @param {(seed: number) => void} onProgress - receives the seed being tried
 * @returns {Promise<{seed: number | null, failsWithoutFaults: boolean, conclusion: Conclusion}>}
 */
export async function findSeed(open, { record, start }, { seeds = SEEDS, ...profile }, signal, onProgress) {
  let lab = await open(record.script, record.seed);
  /** Whether the run fails after a line. @param {Session} session @param {string} line @param {number} seed */
  async function fails(session, line, seed) {
    if (lab.status().branches.length >= BRANCHES) {
      const fresh = await open(record.script, record.seed);
      lab.dispose();
      lab = fresh;
      await replay(lab, record, signal);
    }
    lab.seek(start.frame, start.branch);
    await lab.act(line, { timeMs: start.timeMs });
    return (await runThrough(session, lab, { ...profile, seed }, signal)) !== null;
  }
  /** A no-op line creates a control branch without faults. @param {Session} session */
  async function control(session) {
    lab.seek(start.frame, start.branch);
    const [option] = lab.frame().network;
    const failsWithoutFaults = await fails(session, `network ${option?.id}=${option?.value}`, profile.seed);
    return { seed: null, failsWithoutFaults, conclusion: session.conclusion() };
  }
  /** @param {Session} session */
  async function search(session) {
    for (let { seed } = profile; seed < profile.seed + seeds && !signal.aborted; seed += 1) {
      onProgress(seed);
      if (await fails(session, chaosLine({ ...profile, seed }), seed))
        return { seed, failsWithoutFaults: false, conclusion: session.conclusion() };
    }
    return { seed: null, failsWithoutFaults: false, conclusion: await conclude(session, signal) };
  }
  try {
    await replay(lab, record, signal);
    const calm = await withSession(lab.setup, control);
    return calm.failsWithoutFaults ? calm : await withSession(lab.setup, search);
  } finally {
    lab.dispose();
  }
}

/**
 * A failing run as script lines: the setup and scheduled actions, and one line per injected fault.
 * @typedef {{head: string[], faults: string[], property: string, endMs: number, timeOf: (line: string) => number,
 *   nextTrial: Lab['nextTrial'], isLasting: boolean}} FaultPlan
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
  const { property, lasting } = failure;
  // A `chaos` line heals everything at its end. Without that, correct code would fail too.
  if (lasting) head.push(`at ${lasting.healedMs}ms chaos seed=1 heal=1 for 1ms`);
  const faults = lab
    .marks(0)
    .filter(({ frame }) => frame > from && (lasting || frame <= failure.frame))
    .map(({ frame }) => lab.frame({ frame }))
    .filter(({ line, isByHand }) => !isByHand && line !== '' && !OWN_EVENTS.includes(lab.parseAction(line).verb))
    .map(({ line, timeMs }) => `${`at ${timeMs}ms`.padEnd(10)} ${line}`);
  const planned = lab.parseScript([...head, ...faults].join('\n')).lines.filter(({ action }) => action);
  const times = new Map(planned.map(({ text, timeMs }) => [text, timeMs]));
  const timeOf = (/** @type {string} */ line) => times.get(line) ?? 0;
  const endMs = lasting?.endMs ?? failure.timeMs + 1;
  return { head, faults, property, endMs, timeOf, nextTrial: lab.nextTrial, isLasting: Boolean(lasting) };
}

/** Builds the script, omitting lines scheduled after its end. @param {FaultPlan} plan @param {string} title */
export function scriptOf({ head, faults, property, endMs, timeOf }, title) {
  const isThere = (/** @type {string} */ line) => timeOf(line) <= endMs;
  const end = [`run        ${endMs}ms`, `expect     broken property ${property}`, 'verdict    broken'];
  const start = [`# origin: search property=${property}`, `title      ${title}`];
  return `${[...start, ...[...head, ...faults].filter(isThere), ...end].join('\n')}\n`;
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
      const { frames, outcome } = await lab.finish();
      if (plan.isLasting) return outcome.status === 'broken';
      if (!brokenAt(lab, frames).includes(plan.property)) return false;
      endMs = (lab.marks(0).findLast(({ kind }) => kind === 'failure')?.timeMs ?? plan.endMs) + 1;
      return true;
    } finally {
      lab.dispose();
    }
  };
  if (!(await stillFails(plan.faults))) return null;
  let { faults } = plan;
  const { nextTrial } = plan;
  /** @type {number[]} */
  const results = [];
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
