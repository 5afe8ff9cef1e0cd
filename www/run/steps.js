/**
 * Numbers the steps of a run for the reader. Usually a step is a frame. In a counterexample in which time stands still,
 * the steps are those that the checker counted, and the frames before them are its start state.
 */

/** @typedef {import('../engine/messages.js').Mark} Mark */

/** The checker's first comment. The link of a changed branch has another line above it. */
const HEAD = /^(# In the original run:\n)?# \S+ is violated after (\d+) steps?\./;

/**
 * @param {string} script
 * @returns {{count: number, line: number} | null} the number of steps, if it is known, and the line of the first;
 *   null unless time stands still
 */
export function countedSteps(script) {
  const [, isChanged, steps = '0'] = HEAD.exec(script) ?? [];
  if (steps === '0') return null;
  const end = /^run +(\S+)/m.exec(script)?.[1];
  const actions = script.split('\n').flatMap((text, at) => {
    const [, time, verb = ''] = /^at +(?:frame )?(\S+) +(\S+)/.exec(text) ?? [];
    return time && !(isChanged && /^(rule|spawn)$/.test(verb)) ? [{ line: at + 1, time }] : [];
  });
  // A changed branch may have lost or gained steps, so there the start state's actions are counted.
  const place = isChanged ? Number(/reaches it with (\d+) action/.exec(script)?.[1] ?? 0) : -Number(steps);
  const first = actions.at(place);
  return first && first.time === end ? { count: isChanged ? 0 : Number(steps), line: first.line } : null;
}

/**
 * The last frame of a counterexample's start state: Infinity until the run has left it, and 0 for any other run.
 * @param {string} script
 * @param {Mark[]} marks - of the branch
 */
export function startOfSteps(script, marks) {
  const steps = countedSteps(script);
  if (!steps) return 0;
  const first = marks.flatMap((mark) => [...mark.earlier, mark]).find((one) => (one.scriptLine ?? 0) >= steps.line);
  return (first?.frame ?? Infinity) - 1;
}

/** @param {number} frame @param {number} start - see `startOfSteps` */
export const stepOf = (frame, start) => Math.max(0, frame - start);
