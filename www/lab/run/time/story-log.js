/**
 * Caches the narration of a branch's frames, so that each line is fetched only once.
 */

/** @typedef {import('../../engine/messages.js').StoryLine} StoryLine */

/** The cache is cleared when it exceeds this size. */
const KEPT_MAX = 4_000;

/** @param {Pick<import('../../engine/messages.js').Lab, 'story'>} lab */
export function createStoryLog(lab) {
  let shownBranch = -1;
  /** @type {Map<number, StoryLine>} */
  const kept = new Map();

  /**
   * @param {number} branch
   * @param {number} from - the first frame
   * @param {number} end - the end of the range, exclusive
   * @returns {StoryLine[]}
   */
  return (branch, from, end) => {
    if (branch !== shownBranch || kept.size > KEPT_MAX) kept.clear();
    shownBranch = branch;
    // Missing lines are usually at one end of the range.
    let first = from;
    let last = end;
    while (first < last && kept.has(first)) first += 1;
    while (last > first && kept.has(last - 1)) last -= 1;
    if (last > first) for (const line of lab.story(first, last - first)) kept.set(line.frame, line);
    return Array.from({ length: end - from }, (_, index) => kept.get(from + index)).filter(
      (line) => line !== undefined,
    );
  };
}
