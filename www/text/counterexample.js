/**
 * The line on a rule's card that reports what the checker found without the rule, from a row of
 * docs/counterexamples.
 */

import { count } from './format.js';

/**
 * The text after “Without it:”.
 * @param {import('../engine/messages.js').RuleResult} result
 * @param {(property: string) => string} titleOf - returns a property's title by id
 */
export function describeCounterexample(result, titleOf) {
  if ('reason' in result) {
    const [, id] = /Missed by the search.*`(\w+)`/.exec(result.measured) ?? [];
    if (id !== undefined) return `“${titleOf(id)}” is violated in a scenario that the search does not find.`;
    const [, messages = ''] = /( The run sends .*)$/.exec(result.measured) ?? [];
    return `the search found no violation.${messages.replace('The run', 'Its scenario')}`;
  }
  const violated = `“${titleOf(result.property)}” is violated`;
  if (result.lines === 0) return `${violated}, even without faults.`;
  const isProved = /^(shortest|fewest)/.test(result.proof) && result.lines > 1;
  return `${violated} in ${count(result.lines, 'step')}${isProved ? ', and no fewer' : ''}.`;
}
