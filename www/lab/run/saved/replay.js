/**
 * Replays a run with other rules.
 */

import { toMoment } from '../time/moment.js';

/**
 * Replays the run on a new branch with rules switched at the start, up to the current time.
 * @param {import('../../engine/messages.js').Lab} lab
 * @param {string[]} lines
 * @param {string} name - the branch name
 */
export async function replayWith(lab, lines, name) {
  const { timeMs } = lab.status();
  lab.seek(0, 0);
  for (const line of lines) await lab.act(line, { timeMs: 0 });
  const { branch } = lab.status();
  if (branch !== 0) lab.rename(branch, name);
  await toMoment(lab, `${timeMs}ms`, new AbortController().signal);
}
