/**
 * A story on the home screen's layout, whose actions here apply to the selected table. “Break it” opens the story without
 * the rules that it is about. That is a run of its own, because a failed assertion is marked and explained only on a
 * script's first branch.
 */

import { byId } from './by-id.js';
import { storiesIn } from './catalog.js';
import { offersOf } from '../run/offers.js';
import { drawOffers, drawScreen, homePart, loadHomes } from './home/screen.js';
import { BROKEN } from './routes.js';
import { hasWork } from './runs.js';
import { entryOf, screenOf, setScreen } from './screens.js';
import { withComment, withLine, withRulesOff } from '../engine/fallbacks.js';
import { CATALOGUE_SEED, loadEngine, messageOf } from '../run/open.js';
import { createQueue } from '../run/queue.js';
import { changesOf } from '../run/tour-progress.js';
import { list } from '../text/format.js';
import { setAttribute, setText, show } from '../view/dom.js';

/** @typedef {Pick<import('./lab-page.js').Parts, 'runs' | 'navigation' | 'catalog' | 'warn'>} Page */
/** @typedef {import('../run/offers.js').Home} Home */
/** @typedef {import('./runs.js').Run} Run */
/** @typedef {import('./catalog.js').Scenario} Scenario */
/** @typedef {import('../engine/messages.js').Setup} Setup */

/** As many stories as the home screen links to. */
const LINKS = 4;
/** The reader's first value, which is above those that stories write. */
const FIRST_VALUE = 7;
const CHANGED = 'You have changed the story. Its later events still happen.';

/** The frame that each element shows. Its lab is at a later one while it records the story. @type {WeakMap<Element, number>} */
const drawnFrames = new WeakMap();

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

/** @param {Page & {notify: (words: string) => void}} page @returns {() => Promise<void>} draws the shown run, if it is a story */
export function createStoryScreen({ runs, catalog, notify }) {
  const inTurn = createQueue();
  /** @type {{run: Run, home: Home | undefined} | null} */
  let shown = null;

  /** @param {Run} run @param {Home | undefined} home @param {number} index */
  async function act(run, home, index) {
    await run.element.ready;
    const offer = offersAt(run, home)[index];
    if (offer?.needs) notify(offer.needs);
    await Promise.all(offer?.lines.map((line) => run.element.act(line)) ?? []);
  }

  function update() {
    if (!shown) return;
    drawOffers(offersAt(shown.run, shown.home));
    drawLinks(shown.run, catalog.listed);
  }

  /** @param {Home[]} homes */
  function draw(homes) {
    const run = runs.shown();
    if (screenOf(run) !== 'story') return;
    const [key] = idOf(run).split('/');
    const home = homes.find((one) => one.key === key);
    const stories = storiesIn(catalog.listed, key);
    const links = stories.map(({ id, title, story }) => ({ title, about: story?.summary ?? '', href: `#${id}` }));
    const title = run.element.lab?.setup.title ?? stories.find(({ id }) => id === idOf(run))?.title ?? 'A story';
    const content = { title, actions: home?.actions ?? [], stories: home?.stories ?? links.slice(0, LINKS) };
    // The element says why it has refused a line.
    const onAct = (/** @type {number} */ index) => inTurn(() => act(run, home, index)).catch(() => {});
    drawScreen({ screen: 'story', current: `#${idOf(run)}`, ...content }, onAct);
    shown = { run, home };
    update();
  }

  document.addEventListener('lab-framechange', (event) => {
    drawnFrames.set(/** @type {Element} */ (event.target), /** @type {CustomEvent} */ (event).detail.frame);
    if (event.target === shown?.run.element) update();
  });
  return async () => {
    shown = null;
    const homes = await loadHomes();
    if (catalog.listed.length === 0) draw(homes);
    await catalog.listing;
    draw(homes);
  };
}

/** The id of a run's story, working or broken. @param {Run} run */
const idOf = ({ scenario }) => scenario?.replace(BROKEN, '') ?? '';

/** @param {Run} run @param {Home | undefined} home */
function offersAt({ element }, home) {
  const { lab } = element;
  if (!home || !lab) return [];
  const frame = lab.frame({ frame: Math.min(drawnFrames.get(element) ?? 0, lab.status().frames), isTextOnly: true });
  const offers = offersOf(home, frame, FIRST_VALUE + changesOf(lab).length);
  return offers.map((offer) => ({ ...offer, isMain: false }));
}

/** Draws the description and the ways on, and gives an unchanged story its address. @param {Run} run @param {Scenario[]} scenarios */
function drawLinks(run, scenarios) {
  const setup = run.element.lab?.setup;
  const id = idOf(run);
  const scenario = scenarios.find((one) => one.id === id);
  const isChanged = hasWork(run);
  setAttribute(run.element, 'data-address', !isChanged && `#${run.scenario}`);
  setText(homePart('lead'), isChanged ? CHANGED : (setup?.parsed.description ?? ''));

  const isOriginal = !isChanged && run.scenario === id;
  const wayBack = isChanged ? 'Start again' : 'Repair it';
  const other = byId('story-other');
  setText(other, isOriginal ? 'Break it' : wayBack);
  setAttribute(other, 'href', isOriginal ? `#${id}${BROKEN}` : `#${id}`);
  setAttribute(other, 'title', isOriginal && scenario && setup && `Turns off ${named(breaksOf(scenario, setup))}.`);
  show(other, !isOriginal || Boolean(scenario?.story?.breaks.length));

  const next = scenario?.story && storiesIn(scenarios, scenario.protocol)[scenario.story.place + 1];
  setAttribute(byId('story-next'), 'href', next && `#${next.id}`);
  show(byId('story-next'), next !== undefined);
}
