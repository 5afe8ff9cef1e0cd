/**
 * Turns the shown moment of a scenario into a run without a script. What has happened so far becomes the user's own
 * actions, so nothing happens unasked later, also not after going back, and no assertion judges the run.
 */

import { withRulesOf } from './capture-link.js';

/** @typedef {import('./record.js').Record} Record */

const SUFFIX = ' (free play)';

/**
 * @param {import('./journal.js').JournalledLab} lab
 * @param {Pick<Record, 'tab' | 'unit'>} view
 * @returns {Record}
 */
export function freePlayFrom(lab, { tab, unit }) {
  const { frame } = lab.status();
  const lines = withRulesOf(lab.script(), lab.setup.script).split('\n');
  const title = lab.setup.title + SUFFIX;
  const header = lines.filter((line) => !/^(title|at|run|expect|verdict) /.test(line));
  return {
    ...lab.lastSeen(),
    title,
    script: [`title      ${title}`, ...header].join('\n'),
    isFree: true,
    actions: actionsUpTo(lab, lines, frame),
    branches: [{ frames: frame, isDecided: false }],
    branch: 0,
    frame,
    address: '',
    tab,
    unit,
  };
}

/**
 * @param {import('../engine/messages.js').Lab} lab
 * @param {string[]} lines - of the branch's script, which has the actions of each time in their order
 * @param {number} last - a frame
 * @returns {import('./record.js').Action[]}
 */
function actionsUpTo(lab, lines, last) {
  const at = (/** @type {number} */ frame) => lab.frame({ frame, isTextOnly: true });
  /** @type {Map<number, string>} */
  const found = new Map();
  const planned = lines.map((text) => /^at (frame )?(\S+) +(.*)/.exec(text) ?? []);
  for (const [, isFramed, frame, line = ''] of planned) if (isFramed) found.set(Number(frame), line);
  for (const [, isFramed, time, line = ''] of planned) {
    const moment = time && !isFramed ? lab.parseMoment(time) : null;
    if (moment?.kind !== 'time') continue;
    const end = Math.min(last, lab.frameAt(moment.value, 'all'));
    let frame = moment.value === 0 ? 1 : lab.frameAt(moment.value - 1, 'all') + 1;
    while (frame <= end && (found.has(frame) || at(frame).line !== line)) frame += 1;
    if (frame <= end) found.set(frame, line);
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
