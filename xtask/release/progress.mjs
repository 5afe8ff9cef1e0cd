// Records the lesson progress that the lab page leaves in a browser, by taking some lessons.

import { cardsOf } from '../../www/lab/run/lessons/address.js';
import { allLessons } from '../build/lessons.mjs';
import { PAGE, inChromium, storageOf } from './page.mjs';
import { load } from './runtime.mjs';
import { shownBy } from './stored-runs.mjs';

/** @import { Open } from './page.mjs' */

const FINISHED = 'raft/1-first-steps';
const QUESTION = { address: '#raft/4-one-vote-each/1.2', label: 'Neither' };
const SOLVED = { address: '#watercraft/2-make-d-forget-e', action: 'cut e' };
const ATTEMPTED = { address: '#raft/1-two-leaders', action: 'force no_leader at Michel' };

/** Runs in the contents page: the lessons that were begun, each with the address at which it opens. */
export function progressShown() {
  const begun = document.querySelectorAll('[data-lesson]:has(.progress:not(:empty))');
  const lessons = [...begun].map((item) => [
    item.getAttribute('data-lesson'),
    {
      isDone: item.classList.contains('is-done'),
      stars: item.querySelector('.progress')?.textContent?.match(/★/g)?.length ?? 0,
      address: /** @type {HTMLAnchorElement} */ (item.querySelector('.name')).hash,
    },
  ]);
  return Object.fromEntries(lessons);
}

/** @param {Open} open */
async function finishLesson(open) {
  const { untilCards } = await load('tests/support/browser/slides.mjs');
  const lesson = allLessons().find(({ id }) => id === FINISHED);
  const last = (lesson && cardsOf(lesson).at(-1)) ?? '';
  const page = await open(`${PAGE}#${FINISHED}/${last}`);
  await untilCards(page, Number(last.split('.')[1]));
  await page.close();
}

/** Returns the answer, with the address of the card that judges it. @param {Open} open */
async function answerQuestion(open) {
  const { answer, untilCards } = await load('tests/support/browser/slides.mjs');
  const page = await open(PAGE + QUESTION.address);
  await untilCards(page, 2);
  await answer(page, QUESTION.label);
  await untilCards(page, 3, '/1.3');
  const address = await page.evaluate(() => location.hash);
  await page.close();
  return { address, label: QUESTION.label };
}

/** @param {Open} open @param {{address: string, action: string}} goal */
async function actInGoal(open, { address, action }) {
  const { ask, untilInShadow } = await load('tests/support/browser/lab.mjs');
  const page = await open(PAGE + address);
  await untilInShadow(page, '#lab[ready] >>> .goal');
  await ask(page, (/** @type {any} */ element, /** @type {string} */ line) => element.act(line), action);
  return page;
}

/** @param {Open} open */
async function solveGoal(open) {
  const { runOn, untilInShadow } = await load('tests/support/browser/lab.mjs');
  const page = await actInGoal(open, SOLVED);
  await runOn(page, 30_000);
  await untilInShadow(page, '#lab >>> .goal.is-solved');
  await page.close();
}

/** Leaves a goal after one action, and returns what its run shows. @param {Open} open */
async function attemptGoal(open) {
  const { settle, untilStoredRun } = await load('tests/support/browser/lab.mjs');
  const page = await actInGoal(open, ATTEMPTED);
  await settle(page);
  await untilStoredRun(page, (/** @type {string} */ text) => text.includes(`"line":"${ATTEMPTED.action}"`));
  const shows = await page.evaluate(`(${shownBy})(document.querySelector('#lab').lab)`);
  await page.close();
  return shows;
}

/** The content of `progress.json`. */
export function recordProgress() {
  return inChromium(async (open) => {
    await finishLesson(open);
    const answered = await answerQuestion(open);
    await solveGoal(open);
    const attempt = await attemptGoal(open);
    const contents = await (await open(`${PAGE}course.html`)).evaluate(progressShown);
    return { ...(await storageOf(open)), contents, answered, attempt };
  });
}
