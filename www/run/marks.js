/**
 * The marks of the shown branch: a lab comes in, its marks so far go out, with the moments at which a scenario's
 * expectations broke.
 */

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('../engine/messages.js').Status} Status */

/**
 * @param {Lab} lab
 * @param {boolean} isExpected - whether anything is expected of the run
 * @returns {(status: Status) => Mark[]}
 */
export function createMarks(lab, isExpected) {
  let shownBranch = -1;
  /** @type {Mark[]} */
  let marks = [];
  /** @type {Map<string, number>} */
  const times = new Map();

  /**
   * When a frame was; asked once, because it takes a way there and back.
   * @param {Status} status
   * @param {number} at
   */
  function timeOf({ branch }, at) {
    const key = `${branch}.${at}`;
    const known = times.get(key);
    if (known !== undefined) return known;
    const { timeMs } = lab.frame({ frame: at });
    times.set(key, timeMs);
    return timeMs;
  }

  return (status) => {
    const { branch, outcome } = status;
    if (branch !== shownBranch || marks.length > status.marks) {
      shownBranch = branch;
      marks = [];
    }
    if (marks.length < status.marks) marks = [...marks, ...lab.marks(marks.length)];
    if (!isExpected) return marks;
    const failures = outcome.expectations.flatMap(({ standing, text, words, frame }) => {
      if (standing !== 'broken' || frame === null) return [];
      return [
        {
          frame,
          timeMs: timeOf(status, frame),
          kind: /** @type {const} */ ('failure'),
          words: `${text}: ${words}`,
          scriptLine: null,
        },
      ];
    });
    return failures.length === 0 ? marks : [...marks, ...failures];
  };
}

/**
 * How many key frames there are up to a frame, with it.
 * @param {{marks: Mark[], status: Pick<Status, 'keys'>}} run - the marks begin with the key frames, in order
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
  return marks.filter(({ kind, scriptLine }) => scriptLine === null && ['fault', 'repair', 'action'].includes(kind));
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
