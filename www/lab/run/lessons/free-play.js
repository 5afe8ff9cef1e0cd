/**
 * Turns the shown moment of a scenario into a run without a script. What has happened so far becomes the user's own
 * actions, so nothing happens unasked later, also not after going back, and no assertion judges the run.
 */

import { linesWithout, textOf } from '../../engine/script.js';
import { branchScript } from '../saved/capture-link.js';

/** @typedef {import('../saved/record.js').Record} Record */

const SUFFIX = ' (free play)';

/**
 * @param {import('../saved/journal.js').JournalledLab} lab
 * @param {Pick<Record, 'tab' | 'unit'>} view
 * @returns {Record}
 */
export function freePlayFrom(lab, { tab, unit }) {
  const { frame } = lab.status();
  const script = lab.parseScript(branchScript(lab));
  const title = lab.setup.title + SUFFIX;
  const header = linesWithout(script, ['title', 'at', 'run', 'expect', 'verdict', 'table']);
  return {
    ...lab.lastSeen(),
    title,
    script: `title      ${title}\n${textOf(header)}`,
    isFree: true,
    actions: actionsUpTo(lab, script.lines, frame),
    branches: [{ frames: frame, isDecided: false }],
    branch: 0,
    frame,
    address: '',
    tab,
    unit,
  };
}

/**
 * @param {import('../../engine/messages.js').Lab} lab
 * @param {import('../../engine/shapes.js').ScriptLine[]} lines - of the branch's script, which has the actions of each time in their order
 * @param {number} last - a frame
 * @returns {import('../saved/record.js').Action[]}
 */
function actionsUpTo(lab, lines, last) {
  const at = (/** @type {number} */ frame) => lab.frame({ frame });
  /** @type {Map<number, string>} */
  const found = new Map();
  for (const { frame, action } of lines) if (action && frame !== null) found.set(frame, action.text);
  for (const { timeMs, action } of lines) {
    if (!action || timeMs === null) continue;
    const end = Math.min(last, lab.frameAt(timeMs, 'all'));
    let frame = timeMs === 0 ? 1 : lab.frameAt(timeMs - 1, 'all') + 1;
    while (frame <= end && (found.has(frame) || at(frame).line !== action.text)) frame += 1;
    if (frame <= end) found.set(frame, action.text);
  }
  return [...found]
    .filter(([frame]) => frame <= last)
    .sort(([one], [other]) => one - other)
    .map(([frame, line]) => ({
      do: 'act',
      branch: 0,
      frame: frame - 1,
      frames: frame - 1,
      line,
      timeMs: at(frame).timeMs,
    }));
}
