/** The search beside the code. Like `consensus-lab test`, it runs the checker and the random runs of `swarm`. */

import { startSearch } from '../../engine/checker.js';
import { withStepCount } from '../../text/counted-script.js';
import { grouped } from '../../text/format.js';

/** @typedef {import('../../engine/messages.js').HuntKnown} CheckerKnown */
/** @typedef {import('../../engine/checker.js').SwarmKnown} SwarmKnown */
/** @typedef {{checker?: CheckerKnown, swarm?: SwarmKnown, error?: string, isStopped?: boolean}} Known */
/** `script` is that of a failure. @typedef {import('./verdict.js').Verdict & {details?: string[], script?: string}} Result */
/** @typedef {Pick<import('../../engine/messages.js').Lab, 'setup' | 'parseScript' | 'parseAction'>} Protocol */

/** The checker's counterexamples are shorter, so it has this long to itself. */
const HEAD_START_MS = 8_000;
/** After a complete exhaustive search, this many of swarm's runs end the search early. */
const SEEDS = 50;
/** Fewer runs may all be undecided by chance. */
const TELLING_RUNS_MIN = 10;

/** @param {SwarmKnown} [swarm] */
const runsOf = (swarm) => (swarm ? swarm.outcomes.passed + swarm.outcomes.undecided : 0);

/** @param {import('../../engine/shapes.js').Tally} [tally] */
const hasGap = (tally) => tally?.reasons.some(([reason]) => reason === 'unreached') ?? false;

/**
 * Why a search without a failure is no evidence; empty if it is. A goal is reached if either search got there.
 * @param {CheckerKnown} checker
 * @param {SwarmKnown} swarm
 */
function doubtOf({ ending, summary, report }, swarm) {
  if (ending === 'fault') return summary;
  const short = report.sampling?.outcomes;
  const hasPassed = Boolean(short?.passed) && !hasGap(short);
  const isUndecided = swarm.outcomes.passed === 0 && !hasGap(swarm.outcomes);
  if (isUndecided && (!hasPassed || runsOf(swarm) >= TELLING_RUNS_MIN))
    return ['No long random run was decided.', ...swarm.remedies].join(' ');
  if (hasPassed) return '';
  if (swarm.gaps.length > 0) return swarm.gaps.map((gap) => `Not tested: ${gap}.`).join(' ');
  return hasGap(short) && runsOf(swarm) < SEEDS
    ? 'The runs have not reached every state that the properties need.'
    : '';
}

/** @param {Known} known */
function effortOf({ checker, swarm }) {
  const random = (checker?.report.sampling?.runs ?? 0) + runsOf(swarm);
  const counts = `${grouped(checker?.states ?? 0)} states, ${grouped(checker?.moves ?? 0)} random steps`;
  return `${counts} and ${grouped((checker?.runs ?? 0) + random)} timed runs`;
}

/** @param {Known} known @param {Protocol} protocol @returns {Result} */
export function resultOfSearch(known, protocol) {
  const { checker, swarm, error, isStopped } = known;
  const found = checker?.found;
  const property = protocol.setup.properties.find(({ id }) => id === found?.property);
  const script = found ? withStepCount(found, property?.title ?? '', protocol) : swarm?.script;
  if (script) return { kind: 'fails', title: 'The search found a failure', text: '', script };
  if (error) return { kind: 'open', title: 'The search did not finish', text: error };
  const text = `Searched ${effortOf(known)}.`;
  const details = checker ? [checker.summary, ...checker.report.details] : [];
  if (swarm) details.push(`Long random runs: ${swarm.outcomes.passed} passed, ${swarm.outcomes.undecided} undecided.`);
  if (isStopped || !checker || !swarm) return { kind: 'open', title: 'The search was stopped', text, details };
  const hasProperty = protocol.setup.properties.some(({ id }) => id !== 'plugin_runs');
  const doubt = hasProperty ? doubtOf(checker, swarm) : 'There is no property to test. Declare an invariant.';
  if (doubt) return { kind: 'open', title: 'The search is undecided', text: doubt, details };
  return { kind: 'holds', title: 'No failure found', text: `${text} This is not a proof.`, details };
}

/**
 * @param {Protocol} protocol
 * @param {{limitMs: number, mayEndEarly: boolean, megabytes: number | null, onProgress: (text: string) => void,
 *   onEnd: (result: Result) => void}} options
 * @param {typeof startSearch} [start] - lets tests supply the reports
 * @returns {() => void} ends the search with what it has
 */
export function searchPlugin(protocol, { limitMs, mayEndEarly, megabytes, onProgress, onEnd }, start = startSearch) {
  const asked = { core: protocol.setup.core, protocol: protocol.setup.protocol.key, opening: 'any', megabytes };
  /** @type {Known} */
  const known = {};
  /** @type {(() => void) | undefined} */
  let stopSwarm;
  /** Set by the first report, so that loading does not count. @type {number | undefined} */
  let beganMs;

  /** @param {Known} [last] */
  function end(last) {
    stopChecker();
    stopSwarm?.();
    onEnd(resultOfSearch({ ...known, ...last }, protocol));
  }
  const fail = (/** @type {string} */ error) => end({ error });

  /** @param {Known} report */
  function hear(report) {
    const { checker, swarm } = Object.assign(known, report);
    beganMs ??= Date.now();
    const spentMs = Date.now() - beganMs;
    if (checker?.found || swarm?.script) {
      if (checker?.found ? checker.isOver : swarm?.isOver) return end();
      return onProgress('Found a failure; making it shorter.');
    }
    const isComplete = mayEndEarly && checker?.isOver && checker.ending !== 'none up to' && runsOf(swarm) >= SEEDS;
    if (isComplete || (spentMs >= limitMs && swarm)) return end();
    if (checker?.isOver || spentMs >= HEAD_START_MS)
      stopSwarm ??= start('swarm', asked, { hear: (now) => hear({ swarm: now }), fail });
    onProgress(`${Math.floor(spentMs / 1000)} of ${limitMs / 1000} s: ${effortOf(known)}.`);
  }

  const stopChecker = start('hunt', asked, { hear: (now) => hear({ checker: now }), fail });
  return () => end({ isStopped: true });
}
