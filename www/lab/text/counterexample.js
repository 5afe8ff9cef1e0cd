/**
 * The line on a rule's card that reports what the checker found without the rule, from a row of
 * docs/counterexamples.
 */

import { quoted } from './about.js';
import { count, list } from './format.js';

/** A clause counts more rules than this, instead of naming them. */
const NAMED_MAX = 3;
const STATES = /** @type {const} */ ([
  ['-', 'off'],
  ['+', 'on'],
]);

/**
 * The clause that names the further causes of a counterexample; empty if it has none.
 * @param {string[]} needs - switches and settings as in a script, such as `-redial` and `spread=0s`
 */
function alsoNeeded(needs) {
  const settings = needs.filter((need) => !/^[-+]/.test(need));
  const isCounted = needs.length - settings.length > NAMED_MAX;
  const switches = STATES.flatMap(([sign, state]) => {
    const ids = idsOf(needs, sign);
    return isCounted && ids.length > 0
      ? `${count(ids.length, 'other rule')} ${state}`
      : ids.map((id) => `${id} ${state}`);
  });
  return needs.length > 0 ? `, with ${list([...switches, ...settings])}` : '';
}

/**
 * Names every rule of some switches, as in “X” and “Y” off.
 * @param {string[]} switches - as in a script, such as `-redial`
 * @param {readonly {id: string, title: string}[]} rules
 */
export function describeSwitches(switches, rules) {
  const titleOf = (/** @type {string} */ id) => quoted(rules.find((rule) => rule.id === id)?.title ?? id);
  const clauses = STATES.flatMap(([sign, state]) => {
    const ids = idsOf(switches, sign);
    return ids.length > 0 ? `${list(ids.map(titleOf))} ${state}` : [];
  });
  return clauses.join(', and ');
}

/** @param {string[]} switches @param {string} sign */
function idsOf(switches, sign) {
  return switches.filter((word) => word.startsWith(sign)).map((word) => word.slice(1));
}

/**
 * The text after “Without it:”.
 * @param {import('../engine/messages.js').RuleResult} result
 * @param {(property: string) => string} titleOf - returns a property's title by id
 */
export function describeCounterexample(result, titleOf) {
  if ('reason' in result) {
    const { missed, messages } = result;
    if (missed) return `“${titleOf(missed)}” is violated in a script that the search does not find.`;
    const cost = messages ? ` Its script sends ${messages[0]} messages instead of ${messages[1]}.` : '';
    return `the search found no violation.${cost}`;
  }
  const violated = `“${titleOf(result.property)}” is violated`;
  const needs = alsoNeeded(result.needs ?? []);
  if (result.lines === 0) return `${violated}${needs}.`;
  const isProved = result.isMinimal && result.lines > 1;
  return `${violated} in ${count(result.lines, 'step')}${isProved ? ', and no fewer' : ''}${needs}.`;
}
