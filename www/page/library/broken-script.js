/** Makes the script that “Break it” opens. */

import { FORMER_STORIES } from '../runs/routes.js';
import { withComment, withLine, withRulesOff } from '../../engine/script-text.js';
import { list } from '../../text/format.js';

/** @typedef {import('./catalog.js').Scenario} Scenario */
/** @typedef {import('../../engine/messages.js').Setup} Setup */

/** @param {Scenario} scenario */
const brokenTitle = ({ title }) => `Broken: ${title}`;

/** The ids of the rules that “Break it” turns off. @param {Scenario} scenario */
export const breakIdsOf = ({ id, story }) => story?.breaks ?? FORMER_STORIES.get(id) ?? [];

/** @param {Scenario} scenario @param {Setup} setup */
export const breaksOf = (scenario, { rules }) => rules.filter(({ id }) => breakIdsOf(scenario).includes(id));

/** @param {Setup['rules']} rules */
export const named = (rules) =>
  `the ${rules.length === 1 ? 'rule' : 'rules'} ${list(rules.map(({ title }) => `“${title}”`))}`;

/**
 * A story's script without its rules, with a title, a description and a verdict that say so.
 * @param {Scenario} scenario
 * @param {Setup} setup - of the story's protocol
 */
export function brokenScript(scenario, setup) {
  const rules = breaksOf(scenario, setup);
  const ids = rules.map(({ id }) => id);
  let script = withComment(scenario.text, `The same ${scenario.story ? 'story' : 'run'} without ${named(rules)}.`);
  script = withLine(script, 'title', brokenTitle(scenario));
  script = withRulesOff(script, ids);
  return withLine(script, 'verdict', `broken, fixed by ${ids.join(', ')}`);
}
