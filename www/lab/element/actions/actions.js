/**
 * Applies the user's changes to a run (script lines, replays without an action), and announces the branches that they
 * create.
 */

import { knownTables, nameOf } from '../scene.js';
import { stepOf } from '../../run/play/step-number.js';
import { replayWith as replay } from '../../run/saved/replay.js';
import { ownTimeMs } from '../../run/time/tables.js';
import { clock } from '../../text/format.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Status} Status */
/** An action or the name of a replay, and the words before it. @typedef {{line: string, prefix?: string}} Change */

/** Maximum length of a branch name, in characters. */
const BRANCH_NAME_MAX = 60;
/**
 * Names a branch after its action, shortened if necessary, and its time. Rules are named by id, because their titles
 * are whole sentences.
 * @param {Change} change
 * @param {string} when
 * @param {import('../../engine/messages.js').Parser} parser
 */
export function branchName({ prefix = '', line }, when, parser) {
  const { verb, switches, settings } = parser.parseAction(line);
  const [id, state] = (switches.length === 1 && switches[0]) || [];
  const seed = verb === 'chaos' && new Map(settings).get('seed');
  const plain = seed ? `faults from seed ${seed}` : line;
  const short = prefix + (id ? `${id.replaceAll('_', ' ')} ${state}` : plain);
  // A rule that is switched at time 0 applies to the whole run.
  if (id && when === clock(0)) return short;
  const lengthMax = BRANCH_NAME_MAX - when.length - 2;
  return `${short.length > lengthMax ? `${short.slice(0, lengthMax - 1).trimEnd()}…` : short}, ${when}`;
}

/**
 * @param {import('../needs.js').Needs<'lab' | 'exclusive' | 'playback' | 'shown' | 'forks' | 'emit'>} needs
 */
export function createActions({ lab, exclusive, playback, shown, forks, emit }) {
  /**
   * Runs one script line at the current frame.
   * @param {string} line
   * @param {number} [timeMs]
   */
  async function act(line, timeMs = shownTimeMs()) {
    await branching({ line }, 'You changed the past', () => lab.act(line, { timeMs }));
    emitRules(line);
  }

  /** It is later than the frame's if playback was paused between two frames, or if the frame's table has a time of its own. */
  function shownTimeMs() {
    const { frame } = lab.status();
    const table = knownTables({ lab, shown }).find((one) => one.frame === frame);
    return Math.floor(Math.max(playback.position(), ownTimeMs(lab, table) ?? 0));
  }

  /** @param {string} line */
  function emitRules(line) {
    if (lab.parseAction(line).verb === 'rule') emit('lab-ruleschange', { line });
  }

  /**
   * Runs a task and, if it creates a branch, names and announces that branch.
   * @param {Change} change
   * @param {string} why - the reason shown to the user if a branch is created
   * @param {() => Promise<Status>} task
   * @param {number | null} [atMs] - the fork time, if it is not that of the action
   */
  async function branching(change, why, task, atMs = null) {
    await exclusive(async () => {
      const before = lab.status();
      let after = await task();
      shown.hasActions = true;
      playback.jumped();
      shown.isFollowing = playback.isPlaying();
      Object.assign(shown, { logFrom: null });
      shown.notice = null;
      if (after.branch === before.branch) return;
      const forkMs = atMs ?? after.timeMs;
      after = lab.rename(after.branch, branchName(change, clock(forkMs), lab));
      forks.set(after.branch, forkMs);
      const [made, left] = [nameOf(after, after.branch), nameOf(after, before.branch)];
      shown.branched = {
        words: `${why}, so this is a new branch, “${made}”. “${left}” is unchanged.`,
        name: left,
        branch: before.branch,
        frame: before.frame,
      };
      emit('lab-branch', {
        branch: after.branch,
        parent: before.branch,
        name: made,
        line: (change.prefix ?? '') + change.line,
      });
    });
  }

  /**
   * Replays the run with rules switched at the start, then returns to the current time.
   * @param {string[]} lines
   * @param {string} name - the branch name
   */
  async function replayWith(lines, name) {
    playback.pause();
    await branching(
      { line: name },
      'This is replayed from the start with other rules',
      async () => {
        await replay(lab, lines, name);
        const { frame } = lab.status();
        // Run to the end, so that the verdict is shown immediately.
        await lab.finish();
        return lab.seek(frame);
      },
      0,
    );
    await exclusive(() => appendDifference({ lab, shown }));
    for (const line of lines) emitRules(line);
  }

  /**
   * Replays the run without one action.
   * @param {number} frame - the frame that the action produced
   * @param {string} line - the action as a script line
   */
  async function strike(frame, line) {
    playback.pause();
    const { branch, branches } = lab.status();
    const { timeMs } = lab.frame({ frame });
    await branching(
      { prefix: 'without ', line },
      'This is replayed without that action',
      async () => {
        const after = await lab.strike(frame);
        if (after.branch !== branch)
          shown.struck.set(after.branch, {
            line,
            name: branches.find((one) => one.id === branch)?.name ?? '',
            branch,
            frame,
          });
        // Stay at the time of the removed action, where the difference is visible.
        return after.branch === branch ? after : lab.seek(lab.frameAt(timeMs, 'all'));
      },
      timeMs,
    );
  }

  return { act, replayWith, strike };
}

/**
 * Appends the place of the first difference to the new-branch notice.
 * @param {import('../needs.js').Needs<'lab' | 'shown'>} needs
 */
async function appendDifference({ lab, shown }) {
  const { branch } = lab.status();
  if (branch === 0 || !shown.branched) return;
  const { conduct } = await lab.compare(0, branch);
  shown.branched.words += conduct ? ` First difference: ${placeOf(lab, conduct[1])}.` : ' Nothing differs.';
}

/** In a counterexample time may stand still, so the step comes first. @param {Lab} lab @param {number} frame */
function placeOf(lab, frame) {
  const step = stepOf(frame, lab.startFrame());
  const { timeMs } = lab.frame({ frame });
  return `${step === 0 ? 'before step 1' : `step ${step}`}${timeMs > 0 ? `, at ${clock(timeMs)}` : ''}`;
}
