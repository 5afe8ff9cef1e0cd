/**
 * Starts the first steps, a tour or a mission on the lab page, by opening its run with a guide card.
 */

import { noteChapter, noteStars } from './guide-progress.js';
import { createFirstSteps } from './first-steps.js';
import { FIRST_STEPS, STORY, fetchTours } from './catalog.js';
import { CATALOGUE_SEED } from '../run/open.js';

/**
 * @typedef {object} Page
 * @property {import('./catalog.js').Catalog} catalog
 * @property {() => import('../element.js').ConsensusLab} shown
 * @property {() => import('./runs.js').Run} shownRun
 * @property {(script: string, options: {scenario: string, seed?: string, startAt: string, isNext?: boolean}) =>
 *   void} run
 * @property {() => void} playFreely - continues the shown run without its script
 * @property {() => void} library - opens the library
 * @property {() => void} onDone - refreshes the library's progress indicators
 * @property {() => void} onMove - the shown run's `guide` has changed
 */

/**
 * The place of a run in a tour or a mission. `lines` are the actions of the tour's buttons.
 * @typedef {{tour: string, lines: string[], place: Partial<import('../element/tour-card.js').Progress>}
 *   | {mission: import('../engine/messages.js').Mission, isShown: boolean}} Guide
 */

/** @param {import('../engine/messages.js').Tour} tour */
const linesOf = ({ chapters }) => chapters.flatMap(({ tries }) => tries);

/** Shows the card of a stored run, which the shown element is opening. @param {Page} page @param {Guide} guide */
export async function resumeGuide(page, guide) {
  const run = page.shownRun();
  if ('tour' in guide && guide.tour === FIRST_STEPS) return guideFirstSteps(page);
  run.element.setAttribute('data-guided', '');
  if ('mission' in guide) return startMission(page, guide.mission, { run, isShown: guide.isShown });
  if (await fetchTours(page.catalog)) page.onDone();
  const tour = page.catalog.tours.find(({ id }) => id === guide.tour);
  const { at = 0 } = guide.place;
  // A later version may have changed the tour.
  if (tour?.chapters[at]?.scenario === run.scenario)
    await showCard(page, run, tour, { at, focus: null, progress: guide.place });
}

/** Opens the introductory scenario at its start. @param {Page} page */
export async function startHere(page) {
  const found = (await page.catalog.listing).find((one) => one.id === STORY);
  if (!found) return;
  page.run(found.text, { scenario: STORY, startAt: '0s' });
  await guideFirstSteps(page);
}

/** Adds the first-steps guide to the introductory scenario. @param {Page} page */
export async function guideFirstSteps(page) {
  const run = page.shownRun();
  const { element } = run;
  // Do not bring back a guide that the user has closed.
  if (element.hasAttribute('data-guided')) return;
  element.setAttribute('data-guided', '');
  // The built page contains this tour, so that its first screen waits for no request.
  const inPage = document.getElementById('first-tour')?.textContent;
  if (!inPage && (await fetchTours(page.catalog))) page.onDone();
  /** @type {import('../engine/messages.js').Tour | undefined} */
  const tour = inPage ? JSON.parse(inPage) : page.catalog.tours.find(({ id }) => id === FIRST_STEPS);
  if (!tour) return;
  run.guide = { tour: FIRST_STEPS, lines: linesOf(tour), place: {} };
  const firstSteps = createFirstSteps(element, tour.chapters, {
    onNext: () => void takeTour(page, tour.next),
    onLibrary: page.library,
    onDone: (at) => {
      noteChapter(FIRST_STEPS, at);
      page.onDone();
    },
  });
  onClosed(firstSteps.card, () => leaveTour(page, run, firstSteps.card));
  // Handle clicks on the static placeholder's button while the lab is still loading.
  element.querySelector('.opening button')?.addEventListener('click', () => void firstSteps.next());
}

/**
 * Shows a chapter of a tour; the first tour is the story that the page opens with.
 * @param {Page} page
 * @param {string} id
 * @param {import('../element/tour-card.js').Bookmark} [place]
 */
export async function takeTour(page, id, place = { at: 0, focus: null }) {
  const { catalog } = page;
  if (await fetchTours(catalog)) page.onDone();
  const { tours } = catalog;
  const tour = tours.find((one) => one.id === id);
  const chapter = tour?.chapters[place.at];
  if (!tour || !chapter || id === FIRST_STEPS) return startHere(page);
  const found = (await catalog.listing).find((one) => one.id === chapter.scenario);
  if (!found) throw new Error(`There is no scenario “${chapter.scenario}”.`);
  const [{ scriptOf }] = await Promise.all([import('../run/tour.js'), import('../element/tour-card.js')]);
  await showCard(page, openGuided(page, scriptOf(found.text, chapter), found.id, chapter.at), tour, place);
}

/** Calls `then` after one of a card's buttons has closed it. @param {Element} card @param {() => void} then */
function onClosed(card, then) {
  card.addEventListener('click', () => card.isConnected || then());
}

/**
 * The tour stays open behind the free run, so that Back returns to it.
 * @param {Page} page
 * @param {import('./runs.js').Run} run
 * @param {Element} card
 */
function leaveTour(page, { element }, card) {
  element.append(card);
  if (element.lab) page.playFreely();
  else
    element.ready.then(
      () => element === page.shown() && page.playFreely(),
      () => {},
    );
}

/**
 * @param {Page} page
 * @param {import('./runs.js').Run} run
 * @param {import('../engine/messages.js').Tour} tour
 * @param {import('../element/tour-card.js').Bookmark} place
 */
async function showCard(page, run, tour, place) {
  const { createTourCard } = await import('../element/tour-card.js');
  const card = createTourCard(run.element, tour, place, {
    tours: page.catalog.tours,
    library: page.library,
    turn: async (next, to) => {
      await takeTour(page, next, to);
      // The element reports its own errors.
      await page.shown().ready.catch(() => {});
      card.remove();
    },
    done: (at) => {
      noteChapter(tour.id, at);
      page.onDone();
    },
    onProgress: (progress) => {
      run.guide = { tour: tour.id, lines: linesOf(tour), place: progress };
      page.onMove();
    },
  });
  onClosed(card, () => leaveTour(page, run, card));
  run.element.append(card);
}

/**
 * Switches a scenario that is about to be presented to its lettered tour, if it has one.
 * @param {Page} page
 * @param {string} scenario - its id
 */
export async function takeSlides(page, scenario) {
  if (page.shown().hasAttribute('data-guided') || page.shown().hasAttribute('data-present')) return;
  await fetchTours(page.catalog);
  const tour = page.catalog.tours.find(({ chapters: [first] }) => first?.part && first.scenario === scenario);
  if (tour) await takeTour(page, tour.id);
}

/**
 * Starts a mission.
 * @param {Page} page
 * @param {string | import('./missions.js').Find} wanted - a mission id, or a checker result to build a mission from
 */
export async function takeMission(page, wanted) {
  const mission =
    typeof wanted === 'string'
      ? page.catalog.missions.find(({ id }) => id === wanted)
      : (await import('./missions.js')).missionFrom(wanted);
  if (mission) await startMission(page, mission);
}

/**
 * @param {Page} page
 * @param {import('../engine/messages.js').Mission} mission
 * @param {{run: import('./runs.js').Run, isShown: boolean}} [stored] - the run to continue
 */
async function startMission(page, mission, stored) {
  const [panels] = await Promise.all([import('./missions.js'), fetchTours(page.catalog)]);
  const { missions } = page.catalog;
  const { id } = mission;
  const place = missions.findIndex((one) => one.id === id);
  let continued = stored?.run;
  /** @type {import('./missions.js').Page} */
  const owner = {
    open: (script, at, isShown) => {
      const run = continued ?? openGuided(page, script, `mission ${id}`, at);
      continued = undefined;
      run.guide = { mission, isShown };
      return run.element;
    },
    onEnd: () => {
      page.shownRun().guide = null;
      page.onMove();
    },
    done: (stars) => {
      if (place < 0) return;
      noteStars(id, stars);
      page.onDone();
    },
    next: () => void takeMission(page, missions[(place + 1) % missions.length]?.id ?? ''),
    library: page.library,
  };
  await panels.takeMission(mission, owner, stored?.isShown);
}

/**
 * Opens a run at a given moment, with space for a guide.
 * @param {Page} page
 * @param {string} script
 * @param {string} scenario - its id in the library
 * @param {string} startAt
 */
function openGuided({ run, shown, shownRun }, script, scenario, startAt) {
  run(script, { scenario, seed: CATALOGUE_SEED, startAt, isNext: shownRun().guide !== null });
  const element = shown();
  element.removeAttribute('autoplay');
  element.setAttribute('data-guided', '');
  return shownRun();
}
