/**
 * Records the user's actions on a lab, and replays them. Runs are deterministic: the same actions at the same frames,
 * with the same script and seed, produce the same branches.
 */

import { nextTask } from '../../engine/drive.js';
import { storedPlugin } from '../plugin-code.js';
import { isDecided } from '../failure/verdict.js';

/** The most frames that the core records on a branch, and so the most that are replayed. */
export const FRAMES_MAX = 1_000_000;
/** With more frames in all branches, a replay takes long enough to need a way to stop it. */
const LONG_FRAMES = 100_000;

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Action} Action */
/** @typedef {import('../../engine/messages.js').Watcher} Watcher */
/** @typedef {import('./record.js').Record} Record */
/**
 * `lastSeen` returns the last known state without fingerprints. It does not call the core, which may have crashed.
 * @typedef {Lab & {actions: () => Action[], lastSeen: () => Omit<Record, 'isFree' | 'address'>,
 *   realTime?: import('../play/real-time.js').Watch}} JournalledLab
 */

/**
 * Branch metadata that the page keeps in addition to the lab's.
 * @typedef {object} Traces
 * @property {Map<number, number>} forks - branch → the time of its fork
 * @property {Map<number, {line: string, name: string, branch: number, frame: number}>} struck
 * @property {Set<number>} removed - the branches that were deleted
 */

/** Short, because the user may be interacting with the run. */
const PREPARE_SLICE_MS = 8;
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
  let text = (lab.setup.script || lab.script()) + (lab.follower?.recording ?? '');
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
    async restore(saved, watcher) {
      const replayed = await lab.restore(saved, watcher);
      for (const [index, line] of replayed.lines.entries()) {
        const action = /** @type {Action} */ (saved.actions[index]);
        actions.push(action.do === 'act' ? { ...action, line } : action);
      }
      see(lab.status());
      return replayed;
    },
    addFrames(added) {
      lab.addFrames(added);
      text += added;
      see(lab.status());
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
 * Replays a record in a lab that was opened with its script and seed, and shows its frame.
 * @param {Lab} lab
 * @param {import('../../engine/messages.js').SavedRun} record
 * @param {AbortSignal} signal
 * @param {Watcher | null} [watcher]
 * @returns {Promise<Traces & {failure: string, differences: import('../../engine/shapes.js').BranchDifference[]}>}
 *   `failure`: what could not be repeated, or empty
 */
export async function replay(lab, record, signal, watcher = null) {
  signal.throwIfAborted();
  const isCancelled = () => signal.aborted || Boolean(watcher?.isCancelled());
  const onProgress = watcher?.onProgress ?? (() => {});
  const { lines, obstacle, forks, differences } = await lab.restore(record, { onProgress, isCancelled });
  signal.throwIfAborted();
  const { length } = record.actions;
  const why = isCancelled() ? 'were not repeated.' : `could not be repeated. ${obstacle}`;
  const { branch: shown, branches } = lab.status();
  return {
    forks: new Map(forks.map(({ branch, timeMs }) => [branch, timeMs])),
    struck: new Map(forks.flatMap(({ branch, struck }) => (struck ? [[branch, struck]] : []))),
    // A branch that is made later must not inherit the deletion of one that was never replayed.
    removed: new Set(record.removed?.filter((branch) => branch < branches.length && branch !== shown)),
    failure: obstacle === null ? '' : `The last ${length - lines.length} of its ${length} actions ${why}`,
    differences,
  };
}

/** Computes the trail of the shown branch in slices, so that writing a link then does not block the page. @param {Lab} lab */
export async function prepareTrail(lab) {
  for (;;) {
    // The core keeps one trail of a branch. Two callers that each held on to a length would undo each other's work.
    const { branch, frames } = lab.status();
    if (lab.trail(branch, frames, PREPARE_SLICE_MS)) return;
    await nextTask();
  }
}

/** The ids of the columns that fingerprints cover. Computed ones are not covered. @param {Lab} lab */
export const coveredColumns = ({ setup }) => setup.columns.flatMap(({ id, place }) => (place < 0 ? [] : id));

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
