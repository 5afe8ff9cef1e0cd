/**
 * Finds the lessons that a rule's entry in the tools links to.
 */

/** @typedef {import('../../engine/messages.js').ListedLesson} ListedLesson */

/**
 * The lessons whose replays switch each rule, directly or through a step of the ladder.
 * @param {ListedLesson[]} lessons
 * @param {Pick<import('../../engine/messages.js').Setup, 'protocol' | 'rules' | 'presets'>} setup
 * @returns {Record<string, ListedLesson[]>} keyed by rule id
 */
export function lessonsByRule(lessons, { protocol, rules, presets }) {
  /** @param {string} name - of a rule or of a step */
  const switched = (name) => {
    const step = presets.findIndex(({ id }) => id === name);
    if (step < 0) return [name];
    const [before, after] = [presets[step - 1]?.rules ?? [], presets[step]?.rules ?? []];
    return rules.filter((_, index) => before.includes(index) !== after.includes(index)).map(({ id }) => id);
  };
  const own = lessons.filter(({ id }) => id.startsWith(`${protocol.key}/`));
  const using = (/** @type {string} */ rule) => own.filter(({ switches }) => switches.flatMap(switched).includes(rule));
  return Object.fromEntries(rules.map(({ id }) => [id, using(id)]));
}
