/**
 * Starts the first steps, a tour or a mission on the lab page, by opening its run with a guide card, and keeps
 * its short address in the address bar.
 */

import { noteChapter, noteStars } from './guide-progress.js';
import { createFirstSteps } from './first-steps.js';
import { CONTENTS, FIRST_STEPS, STORY, fetchTours } from './catalog.js';
import { hasWork } from './runs.js';
import { STAGING } from '../element/question.js';
import { chapterIndex, findTour, guideAddress, splitAddress } from '../run/address.js';
import { CATALOGUE_SEED, messageOf, notFound } from '../run/open.js';

/**
 * @typedef {object} Page
 * @property {import('./catalog.js').Catalog} catalog
 * @property {() => import('../element.js').ConsensusLab} shown
 * @property {() => import('./runs.js').Run} shownRun
 * @property {(script: string, options: {scenario: string, seed?: string, startAt: string, isNext?: boolean,
 *   isInPlace?: boolean}) => void} run
 * @property {(run: import('./runs.js').Run) => void} discard - closes a run that is not shown
 * @property {(words: string) => void} warn
 * @property {() => void} playFreely - continues the shown run without its script
 * @property {() => Promise<void>} present - starts a presentation
 * @property {() => void} library - opens the library
 * @property {() => void} onDone - refreshes the library's progress indicators
 * @property {() => void} onMove - the shown run's `guide` has changed
 */

/**
 * The place of a run in a tour or a mission. `lines` are the actions of the tour's buttons.
 * @typedef {{tour: string, edition?: number, lines: string[], place: Partial<import('../element/tour-card.js').Progress>}
 *   | {mission: import('../engine/messages.js').Mission, isShown: boolean}} Guide
 */

/** @param {import('../engine/messages.js').Tour} tour */
const linesOf = ({ chapters }) => chapters.flatMap(({ tries }) => tries);

/**
 * Gives a run the short address of its guide, which the element then writes in place of a link to the moment.
 * @param {Page} page
 * @param {import('./runs.js').Run} run
 * @param {string} address - '' if the run is no longer the one that the guide shows
 * @param {boolean} [isStep] - Back should return to the address before
 */
function setAddress(page, { id, element }, address, isStep = false) {
  const isNew = address !== element.dataset['address'];
  if (address === '') return element.removeAttribute('data-address');
  element.dataset['address'] = address;
  if (!isNew || element !== page.shown()) return;
  history[isStep ? 'pushState' : 'replaceState']({ run: id }, '', address);
}

/** The user's own actions lead out of a tour, so their run needs a link to its moment. @param {Page} page */
export function dropAddressIfChanged(page) {
  const run = page.shownRun();
  if (run.guide && 'tour' in run.guide && hasWork(run)) setAddress(page, run, '');
}

/**
 * Opens the tour or mission that the address bar names, without adding to the browser's history. If there is none, it
 * says so, and shows the nearest thing unless a run is open.
 * @param {Page} page
 */
export async function openAddress(page) {
  const { catalog } = page;
  const { id, chapter } = splitAddress(location.hash.slice(1));
  if (await fetchTours(catalog)) page.onDone();
  const tour = findTour(catalog.tours, id);
  const mission = catalog.missions.find((one) => one.id === id);
  try {
    if (tour && chapter === '' && !page.shownRun().guide) return await chooseTour(page, tour.id, true);
    if (tour) return await takeTour(page, tour.id, { at: chapterIndex(tour, chapter), focus: null }, true);
    if (mission && chapter === '') return await startMission(page, mission, { isInPlace: true });
    if (mission) throw new Error(`The lesson “${mission.title}” has no chapters.`);
    if (catalog.tours.length === 0) throw new Error('The lessons could not be loaded. Reload the page to try again.');
    const ids = [...catalog.tours, ...catalog.missions].map((one) => one.id);
    throw await notFound('tour', id, ids);
  } catch (error) {
    page.warn(messageOf(error));
    if (page.shown().lab || catalog.tours.length === 0) return;
    await takeTour(page, tour?.id ?? FIRST_STEPS, undefined, true).catch(() => {});
  }
}

/** Shows the card of a stored run, which the shown element is opening. @param {Page} page @param {Guide} guide */
export async function resumeGuide(page, guide) {
  const run = page.shownRun();
  const isFirst = 'tour' in guide && guide.tour === FIRST_STEPS;
  if (isFirst && guide.edition === (await firstTour(page))?.edition) return guideFirstSteps(page);
  run.element.setAttribute('data-guided', '');
  if ('mission' in guide) return startMission(page, guide.mission, { run, isShown: guide.isShown });
  if (await fetchTours(page.catalog)) page.onDone();
  const tour = page.catalog.tours.find(({ id }) => id === guide.tour);
  const { at = 0 } = guide.place;
  // A later version may have changed the tour.
  if (tour?.edition === (guide.edition ?? 1) && tour.chapters[at]?.scenario === run.scenario)
    await showCard(page, run, tour, { at, focus: null, progress: guide.place });
}

/** Opens the introductory scenario. @param {Page} page */
export async function startHere(page, startAt = '0s', isInPlace = false) {
  const found = (await page.catalog.listing).find((one) => one.id === STORY);
  if (!found) return;
  page.run(found.text, { scenario: STORY, startAt, isInPlace });
  await guideFirstSteps(page);
}

/** @param {Page} page @returns {Promise<import('../engine/messages.js').Tour | undefined>} */
async function firstTour(page) {
  if (await fetchTours(page.catalog)) page.onDone();
  return findTour(page.catalog.tours, FIRST_STEPS);
}

/** Adds the first-steps guide to the introductory scenario. @param {Page} page */
export async function guideFirstSteps(page) {
  const run = page.shownRun();
  const { element } = run;
  // Do not bring back a guide that the user has closed.
  if (element.hasAttribute('data-guided')) return;
  element.setAttribute('data-guided', '');
  const tour = await firstTour(page);
  if (!tour) return;
  run.guide = { tour: FIRST_STEPS, edition: tour.edition, lines: linesOf(tour), place: {} };
  const card = createFirstSteps(element, tour, {
    onNext: () => void takeTour(page, tour.next, { at: 0, focus: 'go' }),
    onReturn: (at) => void takeTour(page, tour.id, { at, focus: 'go' }),
    onMove: (at, isStep) => setAddress(page, run, at === null ? '' : guideAddress(tour.id, at), isStep),
    onDone: (at) => {
      noteChapter(tour, at);
      page.onDone();
    },
  });
  onClosed(card, () => leaveTour(page, run, card));
}

/**
 * Shows a chapter of a tour.
 * @param {Page} page
 * @param {string} id
 * @param {import('../element/tour-card.js').Bookmark} [place]
 * @param {boolean} [isInPlace] - the browser's history has its entry already
 */
export async function takeTour(page, id, place = { at: 0, focus: null }, isInPlace = false) {
  const { catalog } = page;
  if (await fetchTours(catalog)) page.onDone();
  const { tours } = catalog;
  const tour = tours.find((one) => one.id === id);
  const chapter = tour?.chapters[place.at];
  if (!tour || !chapter || id === FIRST_STEPS) return startHere(page, chapter?.at, isInPlace);
  const found = (await catalog.listing).find((one) => one.id === chapter.scenario);
  if (!found) throw new Error(`There is no scenario “${chapter.scenario}”.`);
  const [{ scriptOf }] = await Promise.all([import('../run/chapter.js'), import('../element/tour-card.js')]);
  const before = page.shownRun();
  const run = openGuided(page, scriptOf(found.text, chapter, tour.title), found.id, chapter.at, isInPlace);
  await showCard(page, run, tour, place);
  // The element reports its own errors.
  await run.element.ready.catch(() => {});
  // A chapter that is left has its address to return to.
  if (before.guide && 'tour' in before.guide && !hasWork(before)) page.discard(before);
}

/**
 * Opens a tour at its start. A talk is presented at once, except on a touch screen, which has no key to turn a slide.
 * @param {Page} page
 * @param {string} id
 */
export async function chooseTour(page, id, isInPlace = false) {
  await takeTour(page, id, undefined, isInPlace);
  const canPresent = !page.shown().hasAttribute('data-present') && !matchMedia('(pointer: coarse)').matches;
  if (canPresent && findTour(page.catalog.tours, id)?.level === 'talk') await page.present();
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
    contents: CONTENTS,
    turn: async (next, to) => {
      await takeTour(page, next, to);
      // The run is still open if the reader has changed it.
      card.remove();
      for (const name of STAGING) run.element.removeAttribute(name);
    },
    done: (at) => {
      noteChapter(tour, at);
      page.onDone();
    },
    onProgress: (progress, isStep) => {
      run.guide = { tour: tour.id, edition: tour.edition, lines: linesOf(tour), place: progress };
      run.hasWork ||= progress.isChanged;
      setAddress(page, run, hasWork(run) ? '' : guideAddress(tour.id, progress.at), isStep);
      page.onMove();
    },
  });
  onClosed(card, () => leaveTour(page, run, card));
  run.element.append(card);
}

/**
 * Switches a scenario that is about to be presented to its lettered tour, or to its place in a talk.
 * @param {Page} page
 * @param {string} scenario - its id
 */
export async function takeSlides(page, scenario) {
  if (page.shown().hasAttribute('data-guided') || page.shown().hasAttribute('data-present')) return;
  await fetchTours(page.catalog);
  const tour = page.catalog.tours.find(
    ({ covers, chapters: [first] }) => scenario !== '' && first?.part && [first.scenario, covers].includes(scenario),
  );
  if (tour) return takeTour(page, tour.id);
  for (const { id, level, chapters } of page.catalog.tours) {
    const at = chapters.findIndex((chapter) => chapter.scenario === scenario);
    if (level === 'talk' && at >= 0) return takeTour(page, id, { at, focus: null });
  }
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
 * @param {{run?: import('./runs.js').Run, isShown?: boolean, isInPlace?: boolean}} [stored] - the run to continue, or
 *   the entry of the browser's history to use
 */
async function startMission(page, mission, stored) {
  const [panels] = await Promise.all([import('./missions.js'), fetchTours(page.catalog)]);
  const { missions } = page.catalog;
  const { id } = mission;
  const place = missions.findIndex((one) => one.id === id);
  let continued = stored?.run;
  let isInPlace = stored?.isInPlace ?? false;
  /** @type {import('./missions.js').Page} */
  const owner = {
    open: (script, at, isShown) => {
      const run = continued ?? openGuided(page, script, `mission ${id}`, at, isInPlace);
      isInPlace = false;
      continued = undefined;
      run.guide = { mission, isShown };
      if (place >= 0) setAddress(page, run, guideAddress(id));
      return run.element;
    },
    onEnd: () => {
      page.shownRun().guide = null;
      setAddress(page, page.shownRun(), '');
      void page
        .shown()
        .toURL()
        .then(
          (url) => history.replaceState(history.state, '', url),
          () => {},
        );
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
 * @param {boolean} isInPlace
 */
function openGuided({ run, shown, shownRun }, script, scenario, startAt, isInPlace) {
  run(script, { scenario, seed: CATALOGUE_SEED, startAt, isInPlace, isNext: shownRun().guide !== null });
  const element = shown();
  element.removeAttribute('autoplay');
  element.setAttribute('data-guided', '');
  return shownRun();
}
