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
    const { missed, messages } = result;
    if (missed) return `“${titleOf(missed)}” is violated in a scenario that the search does not find.`;
    const cost = messages ? ` Its scenario sends ${messages[0]} messages instead of ${messages[1]}.` : '';
    return `the search found no violation.${cost}`;
  }
  const violated = `“${titleOf(result.property)}” is violated`;
  if (result.lines === 0) return `${violated}, even without faults.`;
  const isProved = result.isMinimal && result.lines > 1;
  return `${violated} in ${count(result.lines, 'step')}${isProved ? ', and no fewer' : ''}.`;
}
