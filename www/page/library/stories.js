/**
 * The ways from a run to the stories, and from a story to the next. “Break it” opens a story without
 * the rules of its `without` line. That is a run of its own, because a script's tables describe only its first branch.
 */

import { breakIdsOf, breaksOf, brokenScript, named } from './broken-script.js';
import { byId } from '../by-id.js';
import { returnTo } from '../editor/keep-place.js';
import { storiesIn } from './catalog.js';
import { drawStoryLinks, loadHomes } from '../home/screen.js';
import { inRun } from '../in-run.js';
import { BROKEN } from '../runs/routes.js';
import { hasWork } from '../runs/runs.js';
import { entryOf, screenOf, setScreen } from '../runs/screens.js';
import { loadEngine, messageOf } from '../../lab/run/open.js';
import { setAttribute, setText, show } from '../../viewer/dom.js';

/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'catalog' | 'undo' | 'warn'>} Page */
/** @typedef {import('../../lab/element/actions/declared-offers.js').Home} Home */
/** @typedef {import('../runs/runs.js').Run} Run */
/** @typedef {import('./catalog.js').Scenario} Scenario */

/** As many stories as the home screen links to. */
const LINKS = 4;

/**
 * Skips the tables that a broken story shares with the working one.
 * @param {Run['element']} element - has not opened yet
 * @param {string[]} keywords - of the script's lines
 */
function openAtOwnTables(element, keywords) {
  const own = keywords.slice(keywords.indexOf('without')).filter((keyword) => keyword === 'table');
  const seek = () => {
    const first = element.lab?.writtenTables().at(-own.length);
    if (first) void element.seek(first.frame).catch(() => {});
  };
  element.addEventListener('lab-ready', seek, { once: true });
}

/** Opens a story without its rules, in the current entry of the browser's history. @param {Omit<Page, 'undo'>} page @param {string} id @param {string} [card] */
export async function openBroken({ runs, navigation, catalog, warn }, id, card) {
  const before = runs.shown();
  const scenario = (await catalog.listing).find((one) => one.id === id);
  if (!scenario || breakIdsOf(scenario).length === 0) {
    warn(`The story “${id}” has no rule to turn off.`);
    return location.replace(`#${id}`);
  }
  try {
    // Only a lab has the titles of the rules.
    const lab = await (await loadEngine()).openLab(scenario.text, { engine: 'in-page' });
    const script = brokenScript(scenario, lab);
    const keywords = lab.setup.parsed.lines.map(({ keyword }) => keyword);
    lab.dispose();
    if (before !== runs.shown()) return;
    const options = { scenario: id + BROKEN, isInPlace: true };
    const run = navigation.open(script, scenario.story ? options : { ...options, startAt: 'first-failure' });
    if (card) returnTo(run.element, Number(card) - 1);
    else if (scenario.story) openAtOwnTables(run.element, keywords);
    setScreen(run, 'story');
    history.replaceState(entryOf(run), '', `#${run.scenario}`);
  } catch (error) {
    warn(messageOf(error));
  }
}

/** @param {Page} page @returns {() => Promise<void>} draws the links of the shown run */
export function createStoryLinks({ runs, catalog, undo }) {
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

  // It is “Start again” then. The changed story stays open, in the previous entry of the browser's history.
  inRun.other.addEventListener('click', () => {
    if (!hasWork(runs.shown())) return;
    undo.offer(() => history.back());
    // Until it has paused, it has the story's address, to which a link would lead nowhere.
    if (location.hash === inRun.other.getAttribute('href'))
      history.replaceState(history.state, '', location.pathname + location.search);
  });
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
  // Each slide has an address.
  const { card } = run.element.dataset;
  setAttribute(run.element, 'data-address', !isChanged && `#${run.scenario}${card ? `/${card}` : ''}`);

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
