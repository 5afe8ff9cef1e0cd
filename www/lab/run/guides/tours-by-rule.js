/**
 * Finds the tours that a rule's card links to.
 */

/** @typedef {import('../../engine/messages.js').Setup} Setup */
/** @typedef {import('../../engine/messages.js').Tour} Tour */

/**
 * The tours that switch each rule, directly or through a ladder step.
 * @param {Tour[]} tours
 * @param {Pick<Setup, 'protocol' | 'rules' | 'presets'>} setup
 * @returns {Record<string, Tour[]>} keyed by rule id
 */
export function toursByRule(tours, setup) {
  const { protocol, rules, presets } = setup;
  const switched = (/** @type {import('../../engine/messages.js').ChapterAction} */ action) => {
    if (action.do !== 'ladder') return action.do === 'rule' ? [action.id] : [];
    const step = presets.findIndex(({ id }) => id === action.id);
    const [before, after] = [presets[step - 1]?.rules ?? [], presets[step]?.rules ?? []];
    return rules.filter((_, index) => before.includes(index) !== after.includes(index)).map(({ id }) => id);
  };
  const used = tours.map(({ chapters }) =>
    chapters
      .filter(({ scenario }) => scenario.startsWith(`${protocol.key}/`))
      .flatMap(({ actions }) => actions.flatMap(switched)),
  );
  return Object.fromEntries(rules.map(({ id }) => [id, tours.filter((_, at) => used[at]?.includes(id))]));
}
