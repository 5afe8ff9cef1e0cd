/**
 * The buttons below a story's description. “Break it” opens the story without the rules that it is about. That is a run
 * of its own, because a failed assertion is marked and explained only on a script's first branch.
 */

import { storiesIn } from './catalog.js';
import { withComment, withLine, withRulesOff } from '../engine/fallbacks.js';
import { list } from '../text/format.js';
import { h } from '../view/dom.js';

/** @typedef {import('./catalog.js').Scenario} Scenario */
/** @typedef {import('../engine/messages.js').Setup} Setup */

/** @param {Scenario} scenario */
const brokenTitle = ({ title }) => `Broken: ${title}`;

/** The rules that “Break it” turns off. @param {Scenario} scenario @param {Setup} setup */
const breaksOf = ({ story }, { rules }) => rules.filter(({ id }) => story?.breaks.includes(id));

/** @param {Setup['rules']} rules */
const named = (rules) => `the ${rules.length === 1 ? 'rule' : 'rules'} ${list(rules.map(({ title }) => `“${title}”`))}`;

/**
 * A story's script without its rules, with a title, a description and a verdict that say so.
 * @param {Scenario} scenario
 * @param {Setup} setup - of the story's protocol
 */
export function brokenScript(scenario, setup) {
  const rules = breaksOf(scenario, setup);
  const ids = rules.map(({ id }) => id);
  let script = withComment(scenario.text, `The same story without ${named(rules)}.`);
  script = withLine(script, 'title', brokenTitle(scenario));
  script = withRulesOff(script, ids);
  return withLine(script, 'verdict', `broken, fixed by ${ids.join(', ')}`);
}

/** The class of the button that a key has pressed. The next run's button takes over its focus. */
let pressedByKey = '';

/** @param {string} text @param {string} look @param {() => void} onClick */
function buttonOf(text, look, onClick) {
  const button = h('button', { type: 'button', class: look, text });
  button.addEventListener('click', ({ detail }) => {
    pressedByKey = detail === 0 ? look : '';
    onClick();
  });
  return button;
}

/**
 * Adds the buttons to an element that has opened a story, working or broken, or a scene of a talk.
 * @param {import('../element.js').ConsensusLab} element
 * @param {Scenario[]} scenarios
 * @param {string} id - of the element's scenario
 * @param {{choose: (id: string) => void, runBroken: (script: string) => void}} page
 */
export function showStory(element, scenarios, id, { choose, runBroken }) {
  const setup = element.lab?.setup;
  if (!setup || element.querySelector(':scope > .story-buttons')) return;
  const stories = storiesIn(scenarios, setup.protocol.key);
  // A link and a saved run keep the title, but not the id.
  const broken = stories.find((one) => brokenTitle(one) === setup.title);
  const scenario = broken ?? scenarios.find((one) => one.id === id);
  element.toggleAttribute('data-story', scenario?.story !== undefined);
  if (!scenario || element.hasAttribute('data-guided')) return;
  const row = h('p', { class: 'story-buttons', slot: 'story' });
  const rules = breaksOf(scenario, setup);
  if (broken) row.append(buttonOf('Repair it', 'main-button', () => choose(broken.id)));
  else if (rules.length > 0)
    row.append(
      buttonOf('Break it', 'main-button', () => runBroken(brokenScript(scenario, setup))),
      h('span', { text: `Turns off ${named(rules)}.` }),
    );
  const { story, nextScene } = scenario;
  const next = story ? stories[story.place + 1]?.id : nextScene;
  if (next) row.append(buttonOf(story ? 'Next story' : 'Next scene', 'plain', () => choose(next)));
  if (row.firstChild) element.append(row);
  [...row.querySelectorAll('button')].find(({ className }) => className === pressedByKey)?.focus();
  pressedByKey = '';
}
