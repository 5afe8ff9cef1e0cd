/**
 * The ways from a run to the stories, and from a story to the next. “Break it” opens a story without
 * the rules that it is about. That is a run of its own, because a failed assertion is marked and explained only on a
 * script's first branch.
 */

import { byId } from '../by-id.js';
import { storiesIn } from './catalog.js';
import { drawStoryLinks, loadHomes } from '../home/screen.js';
import { inRun } from '../in-run.js';
import { BROKEN } from '../runs/routes.js';
import { hasWork } from '../runs/runs.js';
import { entryOf, screenOf, setScreen } from '../runs/screens.js';
import { withComment, withLine, withRulesOff } from '../../engine/fallbacks.js';
import { CATALOGUE_SEED, loadEngine, messageOf } from '../../run/open.js';
import { list } from '../../text/format.js';
import { setAttribute, setText, show } from '../../view/dom.js';

/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'catalog' | 'warn'>} Page */
/** @typedef {import('../../element/actions/declared-offers.js').Home} Home */
/** @typedef {import('../runs/runs.js').Run} Run */
/** @typedef {import('./catalog.js').Scenario} Scenario */
/** @typedef {import('../../engine/messages.js').Setup} Setup */

/** As many stories as the home screen links to. */
const LINKS = 4;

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

/** Opens a story without its rules, in the current entry of the browser's history. @param {Page} page @param {string} id */
export async function openBroken({ runs, navigation, catalog, warn }, id) {
  const before = runs.shown();
  const scenario = (await catalog.listing).find((one) => one.id === id);
  if (!scenario?.story?.breaks.length) {
    warn(`The story “${id}” has no rule to turn off.`);
    return location.replace(`#${id}`);
  }
  try {
    // Only a lab has the titles of the rules.
    const lab = await (await loadEngine()).openLab(scenario.text, { engine: 'in-page' });
    const script = brokenScript(scenario, lab.setup);
    lab.dispose();
    if (before !== runs.shown()) return;
    const options = { scenario: id + BROKEN, seed: CATALOGUE_SEED, startAt: 'first-failure', isInPlace: true };
    const run = navigation.open(script, options);
    setScreen(run, 'story');
    history.replaceState(entryOf(run), '', `#${run.scenario}`);
  } catch (error) {
    warn(messageOf(error));
  }
}

/** @param {Page} page @returns {() => Promise<void>} draws the links of the shown run */
export function createStoryLinks({ runs, catalog }) {
  /** @param {Home[]} homes */
  function draw(homes) {
    const run = runs.shown();
    drawWays(run, catalog.listed);
    const key = run.cluster?.home.key ?? run.element.lab?.setup.protocol.key;
    if (key === undefined) return;
    const stories = storiesIn(catalog.listed, key);
    const links = stories.map(({ id, title, story }) => ({ title, about: story?.summary ?? '', href: `#${id}` }));
    drawStoryLinks(homes.find((one) => one.key === key)?.stories ?? links.slice(0, LINKS), `#${idOf(run)}`);
  }

  document.addEventListener('lab-framechange', ({ target }) => {
    const run = runs.shown();
    if (target === run.element && screenOf(run) === 'story') drawWays(run, catalog.listed);
  });
  return async () => {
    const homes = await loadHomes();
    if (catalog.listed.length === 0) draw(homes);
    await catalog.listing;
    draw(homes);
  };
}

/** The id of a run's story, working or broken. @param {Run} run */
const idOf = ({ scenario }) => scenario?.replace(BROKEN, '') ?? '';

/** Draws the ways on from a story, and gives an unchanged one its address. @param {Run} run @param {Scenario[]} scenarios */
function drawWays(run, scenarios) {
  if (screenOf(run) !== 'story') {
    for (const link of [inRun.other, byId('story-next')]) show(link, false);
    return;
  }
  const setup = run.element.lab?.setup;
  const id = idOf(run);
  const scenario = scenarios.find((one) => one.id === id);
  const isChanged = hasWork(run);
  setAttribute(run.element, 'data-address', !isChanged && `#${run.scenario}`);

  const isOriginal = !isChanged && run.scenario === id;
  const wayBack = isChanged ? 'Start again' : 'Repair it';
  const { other } = inRun;
  setText(other, isOriginal ? 'Break it' : wayBack);
  setAttribute(other, 'href', isOriginal ? `#${id}${BROKEN}` : `#${id}`);
  setAttribute(other, 'title', isOriginal && scenario && setup && `Turns off ${named(breaksOf(scenario, setup))}.`);
  show(other, !isOriginal || Boolean(scenario?.story?.breaks.length));

  const next = scenario?.story && storiesIn(scenarios, scenario.protocol)[scenario.story.place + 1];
  setAttribute(byId('story-next'), 'href', next && `#${next.id}`);
  show(byId('story-next'), next !== undefined);
}
