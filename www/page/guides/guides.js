/**
 * The page's player of lessons, missions and talks. Each is a run with a card and a short address, and is opened,
 * resumed, presented and left in the same way.
 */

import { CONTENTS, fetchTours } from '../library/catalog.js';
import { noteChapter, noteStars } from './guide-progress.js';
import { FIRST_LESSON } from '../runs/routes.js';
import { OWN, hasWork } from '../runs/runs.js';
import { entryOf } from '../runs/screens.js';
import { STAGING } from '../../lab/element/tour/question.js';
import { isStill } from '../../lab/element/scene.js';
import { chapterIndex, findTour, guideAddress, splitAddress } from '../../lab/run/address.js';
import { freePlayFrom } from '../../lab/run/guides/free-play.js';
import { messageOf, notFound } from '../../lab/run/open.js';
import { awaitedRole } from '../../lab/run/request-defaults.js';
import { placeInTour } from '../../lab/run/guides/tour-progress.js';

/** @typedef {import('../runs/runs.js').Run} Run */
/** @typedef {import('../../lab/engine/messages.js').Tour} Tour */
/** @typedef {import('../../lab/engine/messages.js').Mission} Mission */
/** @typedef {import('../../lab/element/tour/tour-card.js').Bookmark} Bookmark */
/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'catalog' | 'warn'> & Callbacks} Page */
/**
 * @typedef {object} Callbacks
 * @property {() => void} present - starts a presentation
 * @property {() => void} library - opens the library
 * @property {() => void} onDone - refreshes the library's progress indicators
 * @property {() => void} onMove - the shown run's `guide` has changed
 */

/**
 * The place of a run in a tour or a mission. `lines` are the actions of the tour's buttons.
 * @typedef {{tour: string, edition?: number, lines: string[], place: Partial<import('../../lab/element/tour/tour-card.js').Progress>}
 *   | {mission: import('../../lab/engine/messages.js').Mission, isShown: boolean}} Guide
 */

const NOT_LOADED = 'The lesson could not be loaded. Reload the page to try again.';

/** @param {Page} page */
async function loadGuides({ catalog, onDone }) {
  if (await fetchTours(catalog)) onDone();
  return catalog;
}

/**
 * Gives a run the short address of its guide, which the element then writes in place of a link to the moment.
 * @param {Page} page
 * @param {Run} run
 * @param {string} address - '' if the run is no longer the one that the guide shows
 * @param {boolean} [isStep] - Back should return to the address before
 */
function setAddress({ runs }, run, address, isStep = false) {
  const { element } = run;
  const isNew = address !== element.dataset['address'];
  if (address === '') return element.removeAttribute('data-address');
  element.dataset['address'] = address;
  if (isNew && run === runs.shown()) history[isStep ? 'pushState' : 'replaceState'](entryOf(run), '', address);
}

/**
 * Opens a tour or a mission in the current entry of the browser's history. If there is none, it says so, and shows the
 * nearest thing unless a run is open.
 * @param {Page} page
 * @param {string} name - its address without the `#`
 */
export async function openGuide(page, name) {
  const { id, chapter } = splitAddress(name);
  const { tours, missions } = await loadGuides(page);
  const tour = findTour(tours, id);
  const mission = missions.find((one) => one.id === id);
  try {
    if (tour) return await takeTour(page, tour.id, { at: chapterIndex(tour, chapter), focus: null }, true);
    if (mission && chapter === '') return await openMission(page, mission, { isInPlace: true });
    if (mission) throw new Error(`The lesson “${mission.title}” has no chapters.`);
    if (tours.length === 0) throw new Error('The lessons could not be loaded. Reload the page to try again.');
    const ids = [...tours, ...missions].map((one) => one.id);
    throw await notFound('tour', id, ids);
  } catch (error) {
    page.warn(messageOf(error));
    if (page.runs.shown().element.lab || tours.length === 0) return;
    await takeTour(page, tour?.id ?? FIRST_LESSON.id, undefined, true).catch(() => {});
  }
}

/** Shows the card of a stored run, which the shown element is opening. @param {Page} page @param {Guide} guide */
export async function resumeGuide(page, guide) {
  const run = page.runs.shown();
  const { tours } = await loadGuides(page);
  if ('mission' in guide) return showMissionCard(page, run, guide.mission, guide.isShown);
  const tour = tours.find(({ id }) => id === guide.tour);
  // A later version may have changed the tour.
  if (tour?.edition !== (guide.edition ?? 1) || tour.chapters[guide.place.at ?? 0]?.scenario !== run.scenario) return;
  // The element reports its own errors.
  const progress = guide.place.at === undefined ? await placeOf(run, tour).catch(() => null) : guide.place;
  if (progress) await showTourCard(page, run, tour, { at: progress.at ?? 0, focus: null, progress });
}

/** Earlier versions stored the first lesson without a place. @param {Run} run @param {Tour} tour */
async function placeOf(run, { chapters }) {
  const lab = await run.element.ready;
  const { branch, frame } = lab.status();
  if (branch === 0 || run.hasWork) return placeInTour(lab, chapters, { at: 0, hasEnded: false });
  return { at: chapters.length - 1, hasSeen: true, outcome: { branch, frame } };
}

/**
 * Opens a run at a given moment, and adds its card.
 * @param {Page} page
 * @param {string} script
 * @param {{scenario: string, startAt: string, isInPlace: boolean}} options
 * @param {(run: Run) => Promise<void>} showCard
 */
async function openWithCard({ runs, navigation }, script, options, showCard) {
  const before = runs.shown();
  const run = navigation.open(script, { ...options, isNext: before.guide !== null });
  for (const name of ['autoplay', 'data-tool']) run.element.removeAttribute(name);
  // The card may come after the run has opened.
  run.element.setAttribute('view', 'table');
  await showCard(run);
  // The element reports its own errors.
  await run.element.ready.catch(() => {});
  // A card that is left has its address to return to.
  if (before.guide && before.element.dataset['address'] && !hasWork(before)) runs.discard(before.id);
}

/**
 * Shows a chapter of a tour.
 * @param {Page} page
 * @param {string} id
 * @param {Bookmark} [place]
 * @param {boolean} [isInPlace] - the browser's history has its entry already
 */
export async function takeTour(page, id, place = { at: 0, focus: null }, isInPlace = false) {
  const [{ tours }, scenarios, { scriptOf }] = await Promise.all([
    loadGuides(page),
    page.catalog.listing,
    import('../../lab/run/guides/chapter.js'),
    import('../../lab/element/tour/tour-card.js'),
  ]);
  const tour = tours.find((one) => one.id === id);
  const chapter = tour?.chapters[place.at];
  const found = scenarios.find((one) => one.id === chapter?.scenario);
  if (!tour || !chapter || !found) return page.warn(NOT_LOADED);
  const options = { scenario: found.id, startAt: chapter.at, isInPlace };
  const before = page.runs.shown();
  const script = await scriptOf(found.text, chapter, tour.title).catch(() => null);
  if (before !== page.runs.shown()) return;
  if (script === null) return page.warn(NOT_LOADED);
  await openWithCard(page, script, options, (run) => showTourCard(page, run, tour, place));
}

/** @param {Page} page @param {Run} run @param {Tour} tour @param {Bookmark} place */
async function showTourCard(page, run, tour, place) {
  const { createTourCard } = await import('../../lab/element/tour/tour-card.js');
  const lines = tour.chapters.flatMap(({ tries }) => tries);
  const card = createTourCard(run.element, tour, place, {
    tours: page.catalog.tours,
    library: page.library,
    present: page.present,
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
      run.guide = { tour: tour.id, edition: tour.edition, lines, place: progress };
      run.hasWork ||= progress.isChanged;
      run.element.toggleAttribute('data-led', !progress.isChanged);
      setAddress(page, run, hasWork(run) ? '' : guideAddress(tour.id, progress.at), isStep);
      page.onMove();
    },
  });
  run.element.append(card);
}

/**
 * Starts a mission.
 * @param {Page} page
 * @param {string | import('./missions.js').Find} wanted - a mission id, or a checker result to build a mission from
 */
export async function takeMission(page, wanted) {
  const [{ missions }, { missionFrom }] = await Promise.all([loadGuides(page), import('./missions.js')]);
  const mission = typeof wanted === 'string' ? missions.find(({ id }) => id === wanted) : missionFrom(wanted);
  if (mission) await openMission(page, mission, {});
}

/** @param {Page} page @param {Mission} mission @param {{isShown?: boolean, isInPlace?: boolean}} how - `isShown`: plays the solution */
async function openMission(page, mission, { isShown = false, isInPlace = false }) {
  const { missionScript } = await import('./missions.js');
  const hasFocus = Boolean(document.activeElement?.closest('.guide'));
  const options = { scenario: `mission ${mission.id}`, startAt: mission.from, isInPlace };
  await openWithCard(page, missionScript(mission, isShown), options, (run) =>
    showMissionCard(page, run, mission, isShown, hasFocus),
  );
}

/** @param {Page} page @param {Run} run @param {Mission} mission @param {boolean} isShown */
async function showMissionCard(page, run, mission, isShown, hasFocus = false) {
  const { createMissionCard } = await import('./missions.js');
  const { missions } = page.catalog;
  const place = missions.findIndex(({ id }) => id === mission.id);
  run.guide = { mission, isShown };
  if (place >= 0) setAddress(page, run, guideAddress(mission.id));
  const card = createMissionCard(
    run.element,
    { mission, isShown, hasFocus },
    {
      restart: (withSolution) => void openMission(page, mission, { isShown: withSolution }),
      done: (stars) => {
        if (place >= 0) noteStars(mission.id, stars);
        page.onDone();
      },
      next: () => void takeMission(page, missions[(place + 1) % missions.length]?.id ?? ''),
      library: page.library,
    },
  );
  run.element.append(card);
}

/**
 * Prepares the shown run for a presentation. A scenario switches to its lettered tour, or to its place in a talk.
 * @param {Page} page
 * @param {string} scenario - its id
 */
export async function takeSlides(page, scenario) {
  const run = page.runs.shown();
  if (run.guide || run.element.hasAttribute('data-present')) return;
  const { tours } = await loadGuides(page);
  const tour = tours.find(
    ({ covers, chapters: [first] }) => scenario !== '' && first?.part && [first.scenario, covers].includes(scenario),
  );
  if (tour) return takeTour(page, tour.id);
  for (const { id, level, chapters } of tours) {
    const at = chapters.findIndex((chapter) => chapter.scenario === scenario);
    if (level === 'talk' && at >= 0) return takeTour(page, id, { at, focus: null });
  }
}

/** Goes to the start of the shown run's tour, or else to the moment at which the run opens. @param {Page} page */
export function restart(page) {
  const { guide, element } = page.runs.shown();
  if (guide && 'tour' in guide) void takeTour(page, guide.tour);
  else if (element.lab) void element.seek(element.lab.initialFrame());
}

/** Continues the shown moment as a run without a script, with its tools. Back returns to the card. @param {Page} page */
export async function leaveGuide({ runs, navigation }) {
  const { element: guided, guide } = runs.shown();
  if (!guided.lab) await guided.ready.catch(() => {});
  const { lab, shownView } = guided;
  if (!lab || !shownView || guided !== runs.shown().element) return;
  const record = freePlayFrom(/** @type {import('../../lab/run/saved/journal.js').JournalledLab} */ (lab), {
    ...shownView,
    tab: 'over-time',
  });
  const refuse = (/** @type {string} */ why) => {
    throw new Error(`The run cannot be continued without its script: ${why}`);
  };
  const past = { record: Promise.resolve(record), refuse };
  const { element } = navigation.open(record.script, { scenario: OWN, past, isNext: true });
  element.dataset['tool'] = 'faults';
  const begin = () => {
    // In a mission's run, every event waits for the reader.
    if (guide && 'mission' in guide) return;
    // There is little to try until there is a leader.
    if (element.lab && awaitedRole(element.lab.setup, element.lab.frame()) && !isStill()) void element.play();
  };
  element.addEventListener('lab-ready', begin, { once: true });
}
