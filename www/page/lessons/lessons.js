/**
 * Opens, resumes and leaves lessons on the page. The element plays them; the page gives each card its address, and keeps
 * the reader's progress.
 */

import { cardToOpen, noteProgress, placeToContinue, progressIn } from './progress.js';
import { byId } from '../by-id.js';
import { inRun } from '../in-run.js';
import { CONTENTS, fetchLessons } from '../library/catalog.js';
import { FIRST_LESSON } from '../runs/routes.js';
import { OWN, hasWork } from '../runs/runs.js';
import { entryOf } from '../runs/screens.js';
import { isStill } from '../../lab/element/scene.js';
import { cardNamed, cardsOf, findLesson, lessonAddress, splitAddress } from '../../lab/run/lessons/address.js';
import { foundLesson } from '../../lab/run/lessons/found-goal.js';
import { freePlayFrom } from '../../lab/run/lessons/free-play.js';
import { messageOf, notFound } from '../../lab/run/open.js';
import { awaitedRole } from '../../lab/run/request-defaults.js';

/** @typedef {import('../runs/runs.js').Run} Run */
/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'catalog' | 'warn'> & {onList: () => void}} Page */
/** The place of a run in a lesson. Only one that is not built in has its `text`. @typedef {{id: string, text: string, card: string, isGoal: boolean, showsSolution?: boolean}} InLesson */

/** @param {Page} page */
async function listed({ catalog, onList }) {
  if (await fetchLessons(catalog)) onList();
  return catalog.lessons;
}

/** @param {Page} page @param {{present: () => void, onMove: () => void}} callbacks */
export function followLessons(page, { present, onMove }) {
  const { runs } = page;
  document.addEventListener('lab-lesson', (event) => {
    const run = runs.shown();
    if (event.target !== run.element) return;
    const { detail } = /** @type {CustomEvent<import('../../lab/element/lesson/lesson.js').Progress | null>} */ (event);
    if (!detail) {
      run.lesson = null;
      return;
    }
    const { id, text, card, isGoal, showsSolution, isDone, stars, answers } = detail;
    run.lesson = { id, text: id ? '' : text, card, isGoal, showsSolution };
    if (id) {
      noteProgress(id, { card, isDone, stars, answers });
      Object.assign(answers, progressIn(id).answers);
      inRun.contents.setAttribute('href', `${CONTENTS}#${id.split('/')[0]}`);
    }
    inRun.contents.hidden = id === '';
    const { address } = run.element.dataset;
    if (address) history.replaceState(entryOf(run), '', address);
    onMove();
  });
  inRun.present.addEventListener('click', present);
  const link = /** @type {HTMLAnchorElement} */ (byId('lessons'));
  link.addEventListener('click', async (event) => {
    if (link.hash === '' || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const key = `${link.hash.slice(1).split('/')[0]}/`;
    const series = (await listed(page)).filter(
      ({ id, level }) => id.startsWith(key) && !['talk', 'goal'].includes(level),
    );
    const place = placeToContinue(series.map(({ id }) => id));
    if (place && !runs.shown().lesson) await takeLesson(page, place.id);
    else location.assign(series.length > 0 ? `${CONTENTS}#${key.slice(0, -1)}` : link.href);
  });
}

/**
 * Opens a lesson in the current entry of the browser's history. If there is none, it says so, and shows the nearest
 * thing unless a run is open.
 * @param {Page} page
 * @param {string} name - its address without the `#`
 */
export async function openLessonAt(page, name) {
  const { id, card } = splitAddress(name);
  const lessons = await listed(page);
  const lesson = findLesson(lessons, id);
  try {
    if (lessons.length === 0) throw new Error('The lessons could not be loaded. Reload the page to try again.');
    const ids = lessons.map((one) => one.id);
    if (!lesson) throw await notFound('lesson', id, ids);
    open(page, lesson.id, cardNamed(lesson, card), true);
  } catch (error) {
    page.warn(messageOf(error));
    if (!page.runs.shown().element.lab && lessons.length > 0) open(page, lesson?.id ?? FIRST_LESSON.id, '1.1', true);
  }
}

/** Opens a built-in lesson where the reader has left it. @param {Page} page @param {string} id */
export async function takeLesson(page, id) {
  const lesson = findLesson(await listed(page), id);
  // A later version may have shortened it.
  const card = lesson && cardsOf(lesson).includes(cardToOpen(id)) ? cardToOpen(id) : '1.1';
  open(page, id, card, false);
}

/** @param {Page} page @param {string} id @param {string} card @param {boolean} isInPlace */
function open({ runs, navigation }, id, card, isInPlace) {
  const before = runs.shown();
  const run = navigation.open('', { scenario: `lesson ${id}`, isInPlace, isNext: before.lesson !== null });
  resumeLesson(run, { id, text: '', card, isGoal: false });
  history.replaceState(entryOf(run), '', lessonAddress(id, card));
  // A lesson that is left has its address to return to.
  if (before.lesson?.id && !hasWork(before))
    run.element.addEventListener('lab-ready', () => runs.discard(before.id), { once: true });
}

/** Makes a run's element, which has not opened yet, show a card of a lesson. @param {Run} run @param {InLesson} lesson */
export function resumeLesson(run, lesson) {
  const { element } = run;
  const { id, text, card } = lesson;
  run.lesson = lesson;
  for (const name of ['autoplay', 'data-tool']) element.removeAttribute(name);
  if (id) element.tour = `${id}/${card}`;
  else element.script = text;
  element.dataset['card'] = card;
  element.toggleAttribute('data-solution', Boolean(lesson.showsSolution));
}

/** Makes a lesson of a checker's result. @param {Page} page @param {import('../../lab/run/lessons/found-goal.js').Find} find */
export async function takeFoundLesson({ navigation }, find) {
  const text = foundLesson(find);
  resumeLesson(navigation.open(text, { scenario: OWN }), { id: '', text, card: '1.1', isGoal: true });
}

/** Continues the selected card as a run without a script, with its tools. Back returns to the lesson. @param {Page} page */
export async function leaveLesson({ runs, navigation }) {
  const { element: left } = runs.shown();
  if (!left.lab) await left.ready.catch(() => {});
  const { lab, shownView } = left;
  if (!lab || !shownView || left !== runs.shown().element) return;
  const record = freePlayFrom(/** @type {import('../../lab/run/saved/journal.js').JournalledLab} */ (lab), shownView);
  const refuse = (/** @type {string} */ why) => {
    throw new Error(`The run cannot be continued without its script: ${why}`);
  };
  const past = { record: Promise.resolve(record), refuse };
  const { element } = navigation.open(record.script, { scenario: OWN, past, isNext: true });
  element.dataset['tool'] = 'faults';
  const begin = () => {
    // There is little to try until there is a leader.
    if (element.lab && awaitedRole(element.lab.setup, element.lab.frame()) && !isStill()) void element.play();
  };
  element.addEventListener('lab-ready', begin, { once: true });
}
