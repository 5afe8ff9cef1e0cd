/**
 * Finds the tours that a rule's card links to.
 */

import { turnOf } from './tour.js';

/** @typedef {import('../engine/messages.js').Setup} Setup */
/** @typedef {import('../engine/messages.js').Tour} Tour */

/**
 * The tours that switch each rule, directly or through a ladder step.
 * @param {Tour[]} tours
 * @param {Pick<Setup, 'protocol' | 'rules' | 'presets'>} setup
 * @returns {Record<string, Tour[]>} keyed by rule id
 */
export function toursByRule(tours, setup) {
  const { protocol, rules, presets } = setup;
  const switched = (/** @type {string} */ line) => {
    const card = presets.findIndex(({ id }) => line === `ladder ${id}`);
    const enabled = rules.map((_, index) => presets[card - 1]?.rules.includes(index) ?? false);
    const turn = turnOf(line, setup, enabled);
    return turn.do === 'replay' ? turn.lines.map((one) => one.split(' ')[1]) : [];
  };
  const used = tours.map(({ chapters }) =>
    chapters
      .filter(({ scenario }) => scenario.startsWith(`${protocol.key}/`))
      .flatMap(({ tries }) => tries.flatMap(switched)),
  );
  return Object.fromEntries(rules.map(({ id }) => [id, tours.filter((_, at) => used[at]?.includes(id))]));
}
