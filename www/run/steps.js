/**
 * Numbers the steps of a run for the reader. Usually a step is a frame. In a counterexample in which time stands still,
 * the steps are those that the checker counted, and the frames before them are its start state.
 */

/** @typedef {import('../engine/messages.js').Mark} Mark */

/** The checker's first comment. The link of a changed branch has another line above it. */
const HEAD = /^(# In the original run:\n)?# .+ is violated after (\d+) steps?\./;

/**
 * @param {string} script
 * @returns {{count: number, line: number} | null} the number of steps, if it is known, and the line of the first;
 *   null unless time stands still
 */
export function countedSteps(script) {
  const [, isChanged, steps] = HEAD.exec(script) ?? [];
  // A link of version 0.1.0 may have only the checker's title.
  if (!steps && !/^title +Without .* breaks\n/.test(script)) return null;
  const isExact = steps && !isChanged;
  const end = /^run +(\S+)/m.exec(script)?.[1];
  const actions = script.split('\n').flatMap((text, at) => {
    const [, time, verb = ''] = /^at +(?:frame )?(\S+) +(\S+)/.exec(text) ?? [];
    return time && (isExact || !/^(rule|spawn)$/.test(verb)) ? [{ line: at + 1, time }] : [];
  });
  // A changed branch may have lost or gained steps, so there the start state's actions are counted.
  const before = Number(/reaches it with (\d+) action/.exec(script)?.[1] ?? 0);
  const first = steps ? actions.at(isExact ? -steps : before) : actions.find(({ time }) => time === end);
  return first && first.time === end ? { count: isExact ? Number(steps) : 0, line: first.line } : null;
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
