/**
 * What changes a run: lines of a script and strikes come in, acts of the lab go out, and the page tells of
 * the branches that they make.
 */

import { nameOf } from './scene.js';
import { replayWith as replay } from '../run/tour.js';
import { clock } from '../text/words.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Status} Status */

/** A branch is named after the action that made it, up to so many characters. */
const BRANCH_NAME_MAX = 60;
/**
 * What a branch is called: the action, cut where it is long, and the whole of the time. A rule goes by its id in plain
 * words: its title is a sentence.
 * @param {string} what
 * @param {string} when
 */
export function branchName(what, when) {
  const [, without = '', id = '', state] = /^(without )?rule (\S+) (on|off)$/.exec(what) ?? [];
  const [, seed] = /^chaos seed=(\d+)/.exec(what) ?? [];
  const plain = seed === undefined ? what : `faults from seed ${seed}`;
  const short = id === '' ? plain : `${without}${id.replaceAll('_', ' ')} ${state}`;
  // A rule that is switched before anything happens holds for the whole run.
  if (id !== '' && when === clock(0)) return short;
  const room = BRANCH_NAME_MAX - when.length - 2;
  return `${short.length > room ? `${short.slice(0, room - 1).trimEnd()}…` : short}, ${when}`;
}

/**
 * @param {import('./needs.js').Needs<'lab' | 'alone' | 'playback' | 'shown' | 'forks' | 'emit'>} needs
 */
export function createActions({ lab, alone, playback, shown, forks, emit }) {
  /**
   * One line of a script, done at the shown frame.
   * @param {string} line
   * @param {number} [timeMs] - past the frame's, where the run stood still between two
   */
  async function act(line, timeMs = Math.floor(playback.position())) {
    await branching(line, 'You changed the past', () => lab.act(line, { timeMs }));
    emitRules(line);
  }

  /** @param {string} line */
  function emitRules(line) {
    if (line.startsWith('rule ')) emit('lab-ruleschange', { line });
  }

  /**
   * Runs something that may make a branch, and tells so.
   * @param {string} what
   * @param {string} why - there is a branch, if it makes one
   * @param {() => Promise<Status>} task
   * @param {number | null} [atMs] - where it branches off, if that is not the shown moment
   */
  async function branching(what, why, task, atMs = null) {
    await alone(async () => {
      const before = lab.status();
      let after = await task();
      shown.hasActions = true;
      playback.jumped();
      shown.isFollowing = playback.isPlaying();
      Object.assign(shown, { logFrom: null });
      shown.notice = null;
      if (after.branch === before.branch) return;
      after = lab.rename(after.branch, branchName(what, clock(atMs ?? before.timeMs)));
      forks.set(after.branch, atMs ?? before.timeMs);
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
        line: what,
      });
    });
  }

  /**
   * One thing changed at the start, where one stands, to play the whole run again.
   * @param {string} line
   */
  async function atStart(line) {
    await branching(line, 'This is replayed from the start with this change', () => lab.act(line, { timeMs: 0 }));
    emitRules(line);
  }

  /**
   * The whole run again with rules switched at its start, up to the shown time.
   * @param {string[]} lines
   * @param {string} name - of the branch
   */
  async function replayWith(lines, name) {
    playback.pause();
    await branching(
      name,
      'This is replayed from the start with other rules',
      async () => {
        await replay(lab, lines, name);
        const { frame } = lab.status();
        // What comes of it is to be seen at once.
        await lab.finish();
        return lab.seek(frame);
      },
      0,
    );
    await alone(() => tellDifference({ lab, shown }));
    for (const line of lines) emitRules(line);
  }

  /**
   * The run without one action.
   * @param {number} frame - that it made
   * @param {string} line - what it was
   */
  async function strike(frame, line) {
    playback.pause();
    const { branch, branches } = lab.status();
    const { timeMs } = lab.frame({ frame });
    await branching(
      `without ${line}`,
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
        // One stays at the time of what is gone: there one sees what is different.
        return after.branch === branch ? after : lab.seek(lab.frameAt(timeMs, 'all'));
      },
      timeMs,
    );
  }

  return { act, atStart, replayWith, strike };
}

/**
 * Adds to the word on a new branch when it first goes another way.
 * @param {import('./needs.js').Needs<'lab' | 'shown'>} needs
 */
async function tellDifference({ lab, shown }) {
  const { branch } = lab.status();
  if (branch === 0 || !shown.branched) return;
  const { conduct } = await lab.compare(0, branch);
  const words = conduct ? `First difference: ${clock(lab.frame({ frame: conduct[1] }).timeMs)}.` : 'Nothing differs.';
  shown.branched.words += ` ${words}`;
}
