/**
 * The marks of the shown branch, one per key frame.
 */

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('../engine/messages.js').Status} Status */

/**
 * Keeps the marks while the run grows. The array stays the same for as long as they do.
 * @param {Pick<Lab, 'marks'>} lab
 * @returns {(status: Status) => Mark[]}
 */
export function createMarks(lab) {
  let [run, frames] = ['', -1];
  /** @type {Mark[]} */
  let marks = [];
  return (status) => {
    // An assertion can fail at a frame that has long been recorded.
    const failed = status.outcome.expectations.map(({ standing, frame }) => (standing === 'broken' ? frame : ''));
    const now = `${status.branch}:${failed}`;
    if (now !== run) [run, frames, marks] = [now, -1, []];
    if (status.frames === frames && status.marks === marks.length) return marks;
    frames = status.frames;
    // The last mark moves when another action joins its moment.
    const kept = Math.max(0, Math.min(marks.length, status.marks) - 1);
    const fresh = lab.marks(kept);
    if (kept + fresh.length !== marks.length || fresh[0]?.frame !== marks[kept]?.frame)
      marks = [...marks.slice(0, kept), ...fresh];
    return marks;
  };
}

/**
 * The marks with one for each action, where several actions share a moment.
 * @param {Mark[]} marks
 */
export function eachAction(marks) {
  return marks.flatMap((mark) => [...mark.earlier, mark]);
}

/**
 * How many key frames there are up to a frame, with it.
 * @param {{marks: Mark[], status: Pick<Status, 'keys'>}} run
 * @param {number} frame
 */
export function keysUpTo({ marks, status }, frame) {
  let [low, high] = [0, status.keys];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((marks[middle]?.frame ?? Infinity) <= frame) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** What was done from outside, and by no line of the script. @param {Mark[]} marks */
export function unscripted(marks) {
  return eachAction(marks).filter(
    ({ kind, scriptLine }) => scriptLine === null && ['fault', 'repair', 'action'].includes(kind),
  );
}

/**
 * Whether the shown branch is the script's own run.
 * @param {Pick<Status, 'branch'>} status
 * @param {boolean} hasActions - something may have been done by hand
 * @param {Mark[]} marks
 */
export function isScriptsRun({ branch }, hasActions, marks) {
  return branch === 0 && !(hasActions && unscripted(marks).length > 0);
}
