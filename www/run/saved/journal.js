/**
 * Records the user's actions on a lab, and replays them. Runs are deterministic: the same actions at the same frames,
 * with the same script and seed, produce the same branches.
 */

import { EngineError } from '../../engine/engine-error.js';
import { createFingerprints } from './fingerprints.js';
import { storedPlugin } from '../plugin-code.js';
import { isDecided } from '../failure/verdict.js';

/** The most frames that the core records on a branch, and so the most that are replayed. */
export const FRAMES_MAX = 1_000_000;
/** With more frames in all branches, a replay takes long enough to need a way to stop it. */
const LONG_FRAMES = 100_000;

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('./record.js').Action} Action */
/** @typedef {import('./record.js').Record} Record */
/**
 * `lastSeen` returns the last known state without fingerprints. It does not call the core, which may have crashed.
 * @typedef {Lab & {actions: () => Action[], lastSeen: () => Omit<Record, 'isFree' | 'address'>,
 *   fingerprints: ReturnType<typeof createFingerprints>, realTime?: import('../play/real-time.js').Watch}} JournalledLab
 */

/**
 * Branch metadata that the page keeps in addition to the lab's.
 * @typedef {object} Traces
 * @property {Map<number, number>} forks - branch → the time of its fork
 * @property {Map<number, {line: string, name: string, branch: number, frame: number}>} struck
 * @property {Set<number>} removed - the branches that were deleted
 */

/** How many events to run per call on the way to a frame. */
const CHUNK = 2000;
/** A smaller chunk, for more frequent progress reports and cancellation checks. */
const WATCHED_CHUNK = 100;

/**
 * @param {Lab} lab
 * @returns {JournalledLab}
 */
export function withJournal(lab) {
  /** @type {Action[]} */
  const actions = [];
  // An imported trace has no `setup.script`.
  const text = (lab.setup.script || lab.script()) + (lab.follower?.recording ?? '');
  const settings = lab.settingsOf(text);
  let seen = lab.status();
  /** @param {import('../../engine/messages.js').Status} status */
  const see = (status) => {
    seen = status;
    return status;
  };
  return {
    ...lab,
    actions: () => actions,
    fingerprints: createFingerprints(lab),
    lastSeen() {
      const { version, title, seed } = lab.setup;
      const { branch, frame } = seen;
      const branches = seen.branches.map(({ frames, outcome }) => ({ frames, isDecided: isDecided(outcome) }));
      return {
        version,
        title,
        script: text,
        settings,
        seed,
        actions,
        branches,
        branch,
        frame,
        columns: null,
        fingerprint: '',
        ...storedPlugin(lab.setup, { hasSource: true }),
      };
    },
    status: () => see(lab.status()),
    seek: (frame, branch) => see(lab.seek(frame, branch)),
    advance: (limits) => lab.advance(limits).then(see),
    finish: () => lab.finish().then(see),
    async act(line, at = {}) {
      const { branch, frame, frames } = lab.status();
      const status = see(await lab.act(line, at));
      actions.push({ do: 'act', branch, frame, frames, line, timeMs: at.timeMs ?? null });
      return status;
    },
    async strike(frame) {
      const { branch, frames, branches } = lab.status();
      const status = see(await lab.strike(frame));
      // A cancelled replay creates no branch, so it is not recorded.
      if (status.branches.length > branches.length) actions.push({ do: 'strike', branch, frame, frames });
      return status;
    },
    rename(branch, name) {
      const status = see(lab.rename(branch, name));
      actions.push({ do: 'rename', branch, name });
      return status;
    },
  };
}

/** @param {Pick<Record, 'actions' | 'branches'>} record */
export function isLong({ actions, branches }) {
  /** A stranger's record may have actions beyond the end of their branch. */
  const lengths = new Map(branches.map(({ frames }, branch) => [branch, frames]));
  for (const action of actions)
    if (action.do !== 'rename') lengths.set(action.branch, Math.max(lengths.get(action.branch) ?? 0, action.frames));
  return [...lengths.values()].reduce((sum, frames) => sum + frames, 0) > LONG_FRAMES;
}

/**
 * Replays a record in a lab that was opened with its script and seed, and shows its frame. It stops at the first action
 * that cannot be repeated, because later ones refer to frames and branches that depend on it.
 * @param {Lab} lab
 * @param {Record} record
 * @param {AbortSignal} signal
 * @param {Watcher | null} [watcher]
 * @returns {Promise<Traces & {failure: string}>} `failure`: what could not be repeated, or empty
 */
export async function replay(lab, record, signal, watcher = null) {
  /** @type {Traces} */
  const traces = { forks: new Map(), struck: new Map(), removed: new Set(record.removed) };
  let failure = '';
  for (const [done, action] of record.actions.entries()) {
    try {
      await redo(lab, action, traces, signal, watcher);
    } catch (error) {
      if (signal.aborted || error instanceof EngineError) throw error;
      const { length } = record.actions;
      const why = watcher?.isCancelled()
        ? 'were not repeated.'
        : `could not be repeated. ${/** @type {Error} */ (error).message}`;
      failure = `The last ${length - done} of its ${length} actions ${why}`;
      break;
    }
    signal.throwIfAborted();
  }
  const count = lab.status().branches.length;
  for (const [branch, { frames, isDecided: wasDecided }] of record.branches.slice(0, count).entries()) {
    lab.seek(0, branch);
    await runTo(lab, frames, signal, watcher);
    if (wasDecided && !watcher?.isCancelled() && !isDecided(lab.status().outcome)) await lab.finish();
    signal.throwIfAborted();
  }
  const shown = record.branch < count ? record.branch : 0;
  lab.seek(record.frame, shown);
  // A branch that is made later must not inherit the deletion of one that was never replayed.
  for (const branch of traces.removed) if (branch >= count || branch === shown) traces.removed.delete(branch);
  return { ...traces, failure };
}

/**
 * @param {Lab} lab
 * @param {Action} action
 * @param {Traces} traces
 * @param {AbortSignal} signal
 * @param {Watcher | null} watcher
 */
async function redo(lab, action, { forks, struck }, signal, watcher) {
  if (action.do === 'rename') {
    lab.rename(action.branch, action.name);
    return;
  }
  lab.seek(0, action.branch);
  await runTo(lab, action.frames, signal, watcher);
  signal.throwIfAborted();
  const before = lab.seek(action.frame, action.branch);
  if (before.frame !== action.frame || before.frames !== action.frames)
    throw new Error(`The run does not reach step ${action.frame} as it did.`);
  if (action.do === 'act') {
    const line = lab.restoreAction(action.line);
    const { branch } = await lab.act(line, action.timeMs === null ? {} : { timeMs: action.timeMs });
    if (branch !== action.branch) forks.set(branch, before.timeMs);
    return;
  }
  const { line } = lab.frame();
  const { branch } = await lab.strike(action.frame);
  const { name } = /** @type {import('../../engine/messages.js').Branch} */ (before.branches[action.branch]);
  forks.set(branch, before.timeMs);
  struck.set(branch, { line, name, branch: action.branch, frame: action.frame });
}

/**
 * Receives progress during a long replay, and can stop it.
 * @typedef {{onProgress: (frames: number, target: number) => void, isCancelled: () => boolean}} Watcher
 */

/**
 * Runs until the branch has `target` frames or no events remain.
 * @param {Lab} lab
 * @param {number} target
 * @param {AbortSignal} signal
 * @param {Watcher | null} [watcher]
 */
export async function runTo(lab, target, signal, watcher = null) {
  let { frames } = lab.status();
  while (frames < target && !signal.aborted && !watcher?.isCancelled()) {
    watcher?.onProgress(frames, target);
    const after = await lab.advance({
      untilMs: Number.MAX_SAFE_INTEGER,
      eventsMax: Math.min(watcher ? WATCHED_CHUNK : CHUNK, target - frames),
    });
    if (after.frames === frames) break;
    frames = after.frames;
  }
}
