/**
 * The marks of the shown branch, one per key frame.
 */

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Mark} Mark */
/** @typedef {import('../../engine/messages.js').Status} Status */

/**
 * Caches the marks as the run grows. Returns the same array for as long as they are unchanged.
 * @param {Pick<Lab, 'marks'>} lab
 * @returns {(status: Status) => Mark[]}
 */
function createMarks(lab) {
  let [run, frames] = ['', -1];
  /** @type {Mark[]} */
  let marks = [];
  return (status) => {
    // An assertion can fail at a frame that has long been recorded.
    const failed = status.outcome.expectations.map(({ status, frame }) => (status === 'broken' ? frame : ''));
    const now = `${status.branch}:${failed}`;
    if (now !== run) [run, frames, marks] = [now, -1, []];
    if (status.frames === frames && status.marks === marks.length) return marks;
    frames = status.frames;
    // The last mark moves when another action joins its moment.
    const kept = Math.max(0, Math.min(marks.length, status.marks) - 1);
    const fresh = lab.marks(kept);
    // A new failure can make a turning point of a failed assertion.
    const isNewFailure = fresh.some(({ kind }, index) => kind === 'failure' && !marks[kept + index]);
    if (isNewFailure && marks.some(({ isAssertion }) => isAssertion)) {
      marks = lab.marks(0);
      return marks;
    }
    if (kept + fresh.length !== marks.length || fresh[0]?.frame !== marks[kept]?.frame)
      marks = [...marks.slice(0, kept), ...fresh];
    return marks;
  };
}

/** @type {WeakMap<object, ReturnType<typeof createMarks>>} */
const caches = new WeakMap();

/**
 * All marks of the shown branch. A long run has thousands, so they are read once. The array must not be changed.
 * @param {Pick<Lab, 'marks' | 'status'>} lab
 * @param {Status} [status] - the lab's present one
 */
export function marksOf(lab, status = lab.status()) {
  const read = caches.get(lab) ?? createMarks(lab);
  caches.set(lab, read);
  return read(status);
}

/**
 * Expands marks that merge several actions into one mark per action.
 * @param {Mark[]} marks
 */
export function eachAction(marks) {
  return marks.flatMap((mark) => [...mark.earlier, mark]);
}

/**
 * The number of key frames up to and including a frame.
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

/** The actions that the user performed, as opposed to the script. @param {Mark[]} marks */
export function unscripted(marks) {
  return eachAction(marks).filter(
    ({ kind, scriptLine }) => scriptLine === null && ['fault', 'repair', 'action'].includes(kind),
  );
}

/**
 * Whether the shown branch is the script's own run.
 * @param {Pick<Status, 'branch'>} status
 * @param {boolean} hasActions - whether the user may have changed the run
 * @param {Mark[]} marks
 */
export function isScriptsRun({ branch }, hasActions, marks) {
  return branch === 0 && !(hasActions && unscripted(marks).length > 0);
}

/** @type {WeakMap<object, number | undefined>} */
const mainFailures = new WeakMap();

/**
 * The frame of the failure that the branch is about.
 * @param {Pick<Lab, 'mainFailure'>} lab
 * @param {readonly Mark[]} marks - the array's identity is the cache key
 */
export function mainFailureOf(lab, marks) {
  if (!mainFailures.has(marks)) mainFailures.set(marks, lab.mainFailure());
  return mainFailures.get(marks);
}

/** The latest answer, because a summary copies the timeline. @type {WeakMap<object, {key: string, answer: boolean | undefined}>} */
const failureKinds = new WeakMap();

/**
 * Whether only an assertion fails at a frame. The mark cannot tell, since an assertion may be about a property.
 * @param {Pick<Lab, 'failure' | 'status'>} lab
 * @param {number} frame
 * @returns {boolean | undefined} undefined if the core does not say
 */
export function isAssertionAt(lab, frame) {
  const key = `${lab.status().branch}.${frame}`;
  if (failureKinds.get(lab)?.key !== key) {
    const summary = lab.failure(frame);
    failureKinds.set(lab, { key, answer: summary?.frame === frame ? summary.isAssertion : undefined });
  }
  return failureKinds.get(lab)?.answer;
}

/**
 * The last line of a changed run's script. Failed assertions are marked before its frame, and on no later branch.
 * The core reads it back as `changedFrom`.
 * @param {Lab} lab
 * @param {Mark[]} marks
 */
export function changeComment(lab, marks) {
  const own = lab.status().branch > 0 ? 0 : unscripted(marks).find(({ frame }) => lab.frame({ frame }).isByHand)?.frame;
  const frame = Math.min(own ?? lab.status().frames, lab.setup.parsed.changedFrom ?? Infinity);
  return `# Changed by hand from frame ${frame} on. While this is the last line, the page ignores the assertions.\n`;
}

/**
 * Whether the user, or the sender of a link, has changed the run by more than switching rules. The script's assertions
 * then say nothing about it.
 * @param {Pick<import('../saved/journal.js').JournalledLab, 'setup' | 'actions' | 'parseAction'>} lab
 * @param {Mark[]} marks
 */
export function isChanged(lab, marks) {
  const isChange = (/** @type {string} */ line) => lab.parseAction(line).verb !== 'rule';
  // The faults that a `chaos` line draws have no script line either.
  const hasActed = lab.actions().some((action) => action.do === 'act' && isChange(action.line));
  return lab.setup.parsed.changedFrom !== null || (hasActed && unscripted(marks).some(({ words }) => isChange(words)));
}
