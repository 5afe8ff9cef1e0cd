/**
 * Tries edited code on a copy of the shown run. Once a run has failed, it is the baseline: each later edit replays that
 * run and is compared with it, until the user changes the run itself.
 */

import { explainedOn } from '../../lab/element/failure/failures.js';
import { whatRuns } from '../../lab/engine/script-text.js';
import { actionsIn } from '../../lab/engine/script.js';
import { replay, withJournal } from '../../lab/run/saved/journal.js';
import { loadEngine } from '../../lab/run/open.js';
import { hasSteps } from '../../lab/text/chain.js';
import { findDifference, matchingFrames } from './difference.js';
import { testOf } from './saved-test.js';
import { failureOf } from './verdict.js';

/** @typedef {import('../../lab/engine/plugins.js').Plugin} Plugin */
/** @typedef {import('../../lab/run/saved/journal.js').JournalledLab} Lab */
/** @typedef {import('../../lab/run/saved/record.js').Record} Record */
/**
 * `frames` are those of the failure's rows.
 * @typedef {{plugin: Plugin, record: Record, failure: import('./verdict.js').Failure, test: string,
 *   frames: number[]}} Baseline
 */
/**
 * @typedef {object} Comparison
 * @property {Baseline} baseline
 * @property {import('./difference.js').Difference} difference
 * @property {number[]} steps - the frames of the failure's steps that still happen; none if the replay fails too
 * @property {string} unplayed - says which of the user's actions could not be repeated; empty for none
 * @property {number} skipped - how many more of the script's actions are impossible
 * @property {string} run - the `identityOf` the replay
 */
/**
 * @typedef {object} Trial
 * @property {string} script
 * @property {Record | null} record - null for a new run
 * @property {import('../../lab/run/saved/kept-cards.js').KeptCards['tables']} [tables] - those that it opens with
 * @property {boolean} isSame - the protocol has kept its name
 * @property {string} warnings
 * @property {{message: string, line: number | null} | null} error - the code has thrown, or exceeded a limit
 */

/** How far a new run is tried before it is shown. */
const FIRST_TRIAL = { untilMs: 10_000, eventsMax: 100 };
/** An edit may add this many steps to a run. More suggest messages that multiply. */
const MORE_EVENTS_MAX = 50_000;

/** By the edited code. @type {WeakMap<Plugin, Comparison>} */
const comparisons = new WeakMap();

/** @param {Lab} lab */
const identityOf = (lab) => JSON.stringify([lab.setup.script, lab.setup.seed, lab.actions(), lab.status().branch]);

/** The script that a lab writes leaves out the skipped actions. @param {Lab} lab */
const actionCount = (lab) => actionsIn(lab.parseScript(lab.script())).length;

/** How a run differs from the failing one that it replays; null if it is no such replay. @param {Lab} lab */
export function comparisonOf(lab) {
  const comparison = comparisons.get(/** @type {Plugin} */ (lab.setup.core));
  return comparison?.run === identityOf(lab) ? comparison : null;
}

/** The plug-in's warnings, each after a space. @param {import('../../lab/engine/messages.js').Lab} lab */
export function warningsOf(lab) {
  return (lab.pluginWarnings?.() ?? []).map((text) => ` Warning: ${text}.`).join('');
}

/**
 * Calls `use` with a lab that is not shown.
 * @template T
 * @param {{plugin: Plugin, script?: string, seed?: string, signal: AbortSignal}} run
 * @param {(lab: Lab) => T | Promise<T>} use
 */
export async function withLab({ plugin, script = '', seed, signal }, use) {
  const lab = await (await loadEngine()).openLab(script, { engine: 'in-page', core: plugin, seed, signal });
  try {
    return await use(withJournal(lab));
  } finally {
    lab.dispose();
  }
}

/**
 * The recorded settings are dropped, because they would switch a new rule off and hide a changed default.
 * @param {Lab} lab
 * @returns {Record}
 */
function recordOf(lab) {
  const { plugin: _, actions, ...seen } = lab.lastSeen();
  return { ...seen, actions: [...actions], settings: '', isFree: false, address: '' };
}

/** @param {Lab} lab @returns {Baseline | null} */
function baselineOf(lab) {
  const earlier = comparisonOf(lab)?.baseline;
  const failure = failureOf(lab);
  // The user may have played on to a later failure.
  if (earlier && (failure?.timeMs ?? 0) <= Math.max(earlier.failure.timeMs, lab.setup.endMs ?? 0)) return earlier;
  const plugin = /** @type {Plugin} */ (lab.setup.core);
  const explanation = explainedOn(lab, lab.status().branch);
  const frames = explanation && hasSteps(explanation) ? explanation.steps.map(({ frame }) => frame) : [];
  return failure && { plugin, record: recordOf(lab), failure, test: testOf(lab, failure), frames };
}

/**
 * Replays a record up to a time, because other code takes another number of steps to get there.
 * @param {Lab} lab
 * @param {Record} record
 * @param {number} untilMs
 * @param {AbortSignal} signal
 * @returns {Promise<string>} what could not be repeated, or empty
 */
async function replayUntil(lab, record, untilMs, signal) {
  const branches = record.branches.with(record.branch, { frames: 0, isDecided: false });
  const { failure } = await replay(lab, { ...record, branches }, signal);
  const eventsMax = (record.branches[record.branch]?.frames ?? 0) + MORE_EVENTS_MAX;
  const { frames } = await lab.advance({ untilMs, eventsMax });
  if (frames >= eventsMax) throw new Error(`The run has not ended after ${frames.toLocaleString('en')} steps`);
  return failure;
}

/**
 * Replays the baseline, and moves to the frame that is worth showing.
 * @param {Lab} lab
 * @param {Baseline} baseline
 * @param {number | null} selected - the frame before the failure that the user is looking at
 * @param {AbortSignal} signal
 * @returns {Promise<Comparison>}
 */
async function compare(lab, baseline, selected, signal) {
  const { plugin, record, failure } = baseline;
  const unplayed = await replayUntil(lab, record, Math.max(failure.timeMs, lab.setup.endMs ?? 0), signal);
  const failing = lab.mainFailure();
  const { difference, planned, steps } = await withLab(
    { plugin, script: record.script, seed: record.seed, signal },
    async (before) => {
      await replay(before, record, signal);
      const planned = actionCount(before);
      const difference = await findDifference(before, lab, failure.frame, signal);
      const kept = failing === undefined ? baseline.frames : [];
      return { planned, difference, steps: await matchingFrames(before, lab, kept, difference, signal) };
    },
  );
  const skipped = unplayed ? 0 : Math.max(0, planned - actionCount(lab));
  lab.seek(failing === undefined ? (difference.frame ?? failure.frame) : Math.min(selected ?? failing, failing));
  return { baseline, difference, steps, unplayed, skipped, run: identityOf(lab) };
}

/** A run that no longer fails begins with the table of the step that differs. @param {Lab} lab @param {Comparison} comparison */
function tablesOfFix(lab, { steps }) {
  const { branch, branches, frame } = lab.status();
  if (frame === 0 || lab.mainFailure() !== undefined) return [];
  const own = [{ frame, since: frame - 1 }];
  const tables = { frames: [frame], own, covered: frame, added: [], ...(steps.length > 0 && { steps }) };
  return branches.map(({ id }) => (id === branch ? tables : null));
}

/** @param {Lab} lab */
function diagnose(lab) {
  // Columns are computed only when they are shown.
  lab.frame();
  return { warnings: warningsOf(lab), error: lab.pluginFailure?.() ?? null };
}

/**
 * Rejects if the plug-in cannot be loaded, or if the script does not fit it.
 * @param {Plugin} plugin
 * @param {Lab | null} shown - the run to replay, unless its protocol is another
 * @param {AbortSignal} signal
 * @returns {Promise<Trial>}
 */
export async function tryOut(plugin, shown, signal) {
  const key = await withLab({ plugin, signal }, ({ setup }) => setup.protocol.key);
  const core = shown?.setup.core;
  const isSame = shown?.setup.protocol.key === key;
  if (!shown || typeof core !== 'object' || !(isSame || `my_${core.shipped}` === key)) {
    return withLab({ plugin, signal }, async (lab) => {
      await lab.advance(FIRST_TRIAL);
      return { script: lab.setup.script, record: null, isSame: false, ...diagnose(lab) };
    });
  }
  const { frame, endMs, outcome } = shown.status();
  const selected = frame < (shown.mainFailure() ?? 0) ? frame : null;
  const baseline = baselineOf(shown);
  const record = baseline?.record ?? recordOf(shown);
  const script =
    whatRuns(record.script).protocol === key
      ? record.script
      : shown.editScript(record.script, [{ do: 'line', keyword: 'protocol', argument: key }]);
  return withLab({ plugin, script, seed: record.seed, signal }, async (lab) => {
    if (baseline) {
      const comparison = await compare(lab, baseline, selected, signal);
      comparisons.set(plugin, comparison);
      return { script, record: recordOf(lab), tables: tablesOfFix(lab, comparison), isSame, ...diagnose(lab) };
    }
    if (outcome.status === 'holds' && outcome.expectations.length > 0 && record.actions.length === 0) {
      await replayUntil(lab, record, Math.max(endMs, lab.setup.endMs ?? 0), signal);
      lab.seek(lab.mainFailure() ?? frame);
    } else {
      await replay(lab, record, signal);
      // The element replays the same record, and says which actions it cannot repeat.
      return { script, record: { ...record, script }, isSame, ...diagnose(lab) };
    }
    return { script, record: recordOf(lab), isSame, ...diagnose(lab) };
  });
}
