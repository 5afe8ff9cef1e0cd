/** Makes the script that “Break it” opens. */

import { FORMER_STORIES } from '../runs/routes.js';
import { list } from '../../lab/text/format.js';

/** @typedef {import('./catalog.js').Scenario} Scenario */
/** @typedef {import('../../lab/engine/messages.js').Setup} Setup */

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
 * @param {Pick<import('../../lab/engine/messages.js').Lab, 'setup' | 'editScript'>} lab - of the story's protocol
 */
export function brokenScript(scenario, { setup, editScript }) {
  const rules = breaksOf(scenario, setup);
  const ids = rules.map(({ id }) => id);
  return editScript(scenario.text, [
    { do: 'comment', text: `The same ${scenario.story ? 'story' : 'run'} without ${named(rules)}.` },
    { do: 'line', keyword: 'title', argument: brokenTitle(scenario) },
    { do: 'rules-off', ids },
    { do: 'line', keyword: 'verdict', argument: `broken, fixed by ${ids.join(', ')}` },
  ]);
}
