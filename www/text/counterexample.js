/**
 * The line on a rule's card that reports what the checker found without the rule, from a row of
 * docs/counterexamples.
 */

import { count, list } from './format.js';

/**
 * The clause that names the further causes of a counterexample; empty if it has none.
 * @param {string[]} needs - switches and settings as in a script, such as `-redial` and `spread=0s`
 */
export function alsoNeeded(needs) {
  const named = needs.map((need) => need.replace(/^-(.*)/, '$1 off').replace(/^\+(.*)/, '$1 on'));
  return needs.length > 0 ? `, with ${list(named)}` : '';
}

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
  const needs = alsoNeeded(result.needs ?? []);
  if (result.lines === 0) return `${violated}${needs}.`;
  const isProved = result.isMinimal && result.lines > 1;
  return `${violated} in ${count(result.lines, 'step')}${isProved ? ', and no fewer' : ''}${needs}.`;
}
