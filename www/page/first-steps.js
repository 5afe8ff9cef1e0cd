/**
 * The card of the first tour on the lab's page. All its chapters are moments of one run, so unlike other tours it keeps
 * that run open, and its text follows the current time when the user moves the slider.
 */

import { CONTENTS } from './catalog.js';
import { createNotes } from '../element/card-notes.js';
import { createQuestion } from '../element/question.js';
import { seekUntil, toMoment } from '../run/moment.js';
import { changesOf } from '../run/tour-progress.js';
import { CHANGED_CARD, lessonHead } from '../text/lessons.js';
import { h, setText, show } from '../view/dom.js';
import { compareWith, drawGuide, guideCard, handOver, isAtOnce, sendCommand, showColumns } from '../view/guide.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Chapter} Chapter */

/** @typedef {import('../engine/messages.js').Tour} Tour */
/**
 * Callbacks for the next tour, a completed step, and the step that is shown: `at` is null in a run of the user's own,
 * and `isStep` says that the card's button has led there. `onReturn` opens a step in an unchanged run.
 * @typedef {{onNext: () => void, onDone: (at: number) => void, onMove: (at: number | null, isStep: boolean) => void,
 *   onReturn: (at: number) => void}} Page
 */

/** Playback speeds: slow enough to follow messages in flight, and faster when there are none. */
const SPEED = { inFlight: 1, quiet: 4 };

/**
 * `goal` is set while playing: a time, or the condition that ends the tour. `columns` and `tab`: what the element
 * was last asked to show. `playsFrom`: the step whose button is playing.
 * @typedef {{element: ConsensusLab, goal: number | string | null, tour: Tour, page: Page,
 *   columns: string, tab: string, playsFrom: number, answer: import('../element/question.js').Answer | null,
 *   drawQuestion: ReturnType<typeof createQuestion>, drawNotes: ReturnType<typeof createNotes>} &
 *   ReturnType<typeof storyOf> & ReturnType<typeof partsOf>} Guide
 */

/**
 * The chapters' times are in milliseconds. The last one's button goes back to a time, acts there, and names
 * the view of the result.
 * @param {Chapter[]} chapters
 */
function storyOf(chapters) {
  const { actions = [], result = '', say = '' } = chapters.at(-1) ?? {};
  const at = actions.find((action) => action.do === 'seek')?.at ?? '';
  const line = actions.find((action) => action.do === 'act')?.line ?? '';
  const view = actions.find((action) => action.do === 'view')?.view ?? 'state';
  return {
    steps: chapters.map((chapter) => ({ ...chapter, fromMs: Number.parseInt(chapter.at, 10) })),
    change: { atMs: Number.parseInt(at, 10), line },
    ending: { title: result, text: say },
    endingTab: /** @type {import('../view/dom.js').Tab} */ (view),
  };
}

function partsOf() {
  const card = guideCard('First steps');
  const go = h('button', { type: 'button', class: 'guide-go' });
  const on = h('button', { type: 'button', class: 'guide-next', text: 'Next lesson' });
  const back = h('button', { type: 'button', class: 'guide-back', text: 'Back' });
  const own = h('button', { type: 'button', text: 'Play with this cluster' });
  const more = h('button', { type: 'button', text: 'Contents' });
  card.buttons.append(back, own, more, on, go);
  return { ...card, go, back, on, own, more };
}

/**
 * @param {ConsensusLab} element - the element that opens the scenario
 * @param {Tour} tour
 * @param {Page} page
 */
export function createFirstSteps(element, tour, page) {
  const parts = partsOf();
  const drawQuestion = createQuestion(element, parts, (label) => pick(guide, label));
  const drawNotes = createNotes(element, parts);
  const state = { goal: null, columns: '', tab: 'state', answer: null, playsFrom: 0 };
  /** @type {Guide} */
  const guide = { element, tour, page, drawQuestion, drawNotes, ...state, ...storyOf(tour.chapters), ...parts };
  guide.go.addEventListener('click', () => void next(guide));
  guide.back.addEventListener('click', () => void goBack(guide));
  guide.on.addEventListener('click', page.onNext);
  guide.own.addEventListener('click', () => handOver(element, guide.container));
  guide.more.addEventListener('click', () => guide.course.click());
  guide.end.addEventListener('click', () => {
    stop(guide);
    guide.container.remove();
  });
  element.addEventListener('lab-framechange', () => onFrame(guide));
  element.addEventListener('lab-pause', () => stop(guide));
  element.addEventListener('lab-branch', () => draw(guide));
  element.addEventListener('lab-ready', () => {
    draw(Object.assign(guide, { columns: '' }));
    if (placeOf(guide).step) compareWithStepBefore(guide);
  });
  element.append(guide.container);
  draw(guide);
  return guide.container;
}

/** The step that the current time belongs to, or that in which the reader changed the run. @param {Guide} guide */
function placeOf({ element: { lab, status }, steps, change }) {
  const { branch, timeMs } = status ?? { branch: 0, timeMs: 0 };
  const stepAt = (/** @type {number} */ ms) => steps.findLastIndex(({ fromMs }) => fromMs <= ms);
  // The last button forks the original run at the last frame before its time. On that branch, its action follows.
  const fork = (lab?.frameAt(change.atMs, 'all') ?? 0) - Math.min(branch, 1);
  const own = changesOf(lab).findLast(
    (one) => !(one.do === 'act' && one.line === change.line && one.frame === fork && one.frames > fork),
  );
  // A link has its sender's actions in its script.
  const isChanged = own !== undefined || Boolean(lab?.setup.parsed.describesOriginal);
  const isOver = branch !== 0 && !isChanged;
  const at = isOver ? steps.length : stepAt(own?.do === 'act' ? (own.timeMs ?? timeMs) : timeMs);
  return { isOver, isChanged, at, step: isChanged ? undefined : steps[at] };
}

/** On a slide an answer is only marked, and the run waits for the presenter. @param {Guide} guide @param {string} label */
function pick(guide, label) {
  if (guide.goal !== null) return;
  guide.answer = { at: placeOf(guide).at, label };
  if (guide.element.hasAttribute('data-present')) draw(guide);
  else void next(guide);
}

/** @param {Guide} guide @param {boolean} [isStep] - its button has led here */
function draw(guide, isStep = false) {
  if (!guide.container.isConnected) return;
  const { element, tour, answer, steps, go, back, on, own, more } = guide;
  const { isOver, isChanged, at, step } = placeOf(guide);
  const changed = isChanged ? CHANGED_CARD : null;
  const isPlaying = guide.goal !== null;
  // The text stays as it is until the run stops.
  if (!isPlaying) {
    const head = lessonHead(tour, isOver ? 'finished' : `${at + 1} of ${steps.length}`, CONTENTS);
    if (element.lab) guide.page.onMove(isChanged ? null : Math.min(at, steps.length - 1), isStep);
    drawGuide(guide, { ...(changed ?? step ?? guide.ending), ...head, at, parts: steps.map(() => '') });
    show(back, at > 0 && !isChanged);
    setText(go, step?.ask ? 'Just show me' : ((changed ?? step)?.button ?? ''));
    const { columns = '' } = step ?? steps.at(-1) ?? {};
    if (element.hasAttribute('ready') && columns !== guide.columns) void showColumns(element, columns);
    if (element.hasAttribute('ready')) guide.columns = columns;
    showTab(guide, isOver ? guide.endingTab : 'state');
  }
  go.toggleAttribute('data-playing', isPlaying);
  go.setAttribute('aria-disabled', String(isPlaying));
  show(go, !isOver || isPlaying);
  for (const button of [on, own, more]) show(button, isOver && !isPlaying);
  const shown = isPlaying ? guide.playsFrom : at;
  // From its question on, the card needs more room.
  element.dataset['lesson'] = !isChanged && steps.slice(0, shown + 1).some(({ ask }) => ask !== '') ? 'brief' : '';
  guide.drawQuestion({ chapters: tour.chapters, at: shown, hasSeen: false, answer, isBusy: isPlaying, isChanged });
  guide.drawNotes({ hasClients: false, summary: isOver && !isPlaying ? tour.summary : '', isBusy: isPlaying });
}

/** Asks only for a change, so that the user can choose another view. @param {Guide} guide @param {Guide['endingTab']} tab */
function showTab(guide, tab) {
  if (tab === guide.tab || !guide.element.hasAttribute('ready')) return;
  guide.tab = tab;
  void sendCommand(guide.element, { do: 'tab', tab });
}

/** Shows the previous step. @param {Guide} guide */
async function goBack(guide) {
  const { element } = guide;
  const { at, isOver } = placeOf(guide);
  const lab = await element.ready;
  await element.pause();
  if (isOver) await element.show(0, 0);
  await element.seek(lab.frameAt(guide.steps[Math.max(0, at - 1)]?.fromMs ?? 0, 'all'));
  compareWithStepBefore(guide);
}

/** @param {Guide} guide */
function compareWithStepBefore(guide) {
  const { element } = guide;
  const { at, isOver } = placeOf(guide);
  const sinceMs = isOver ? guide.change.atMs - 1000 : guide.steps[at - 1]?.fromMs;
  if (sinceMs !== undefined && element.lab) void compareWith(element, element.lab.frameAt(sinceMs, 'all'));
}

/** Performs the current step's action. @param {Guide} guide */
async function next(guide) {
  const { element } = guide;
  if (guide.goal !== null) return;
  await element.ready;
  const { at, step, isChanged } = placeOf(guide);
  if (isChanged) return guide.page.onReturn(at);
  if (!step) return;
  const goal = guide.steps[at + 1]?.fromMs ?? step.see;
  guide.goal = goal;
  guide.playsFrom = at;
  if (step.ask !== '' && guide.answer?.at !== at) guide.answer = { at };
  guide.page.onDone(at);
  // The timeline shows the story up to the next question, whose answer its labels would give away.
  const untilMs = guide.steps.slice(at + 1).find(({ ask }) => ask !== '')?.fromMs;
  if (at === 0 || step.ask !== '') await sendCommand(element, { do: 'record', untilMs });
  if (typeof goal === 'string') {
    await element.seek(/** @type {Lab} */ (element.lab).frameAt(guide.change.atMs, 'all'));
    await element.act(guide.change.line);
  }
  if (isAtOnce(element)) {
    await jump(guide, goal);
    return;
  }
  draw(guide);
  keepPace(guide);
  await sendCommand(element, { do: 'play-until', until: typeof goal === 'string' ? goal : `${goal}ms` });
}

/** Seeks without animation, for reduced motion. @param {Guide} guide @param {number | string} goal */
async function jump(guide, goal) {
  const lab = /** @type {Lab} */ (guide.element.lab);
  const signal = new AbortController().signal;
  await (typeof goal === 'string'
    ? seekUntil(lab, goal, lab.setup.endMs ?? 0, signal)
    : toMoment(lab, `${goal}ms`, signal));
  await guide.element.seek(lab.status().frame);
  stop(guide);
}

/** @param {Guide} guide */
function keepPace({ element }) {
  const isQuiet = (element.lab?.frame().inFlight ?? 0) === 0;
  element.setAttribute('speed', String(isQuiet ? SPEED.quiet : SPEED.inFlight));
}

/** @param {Guide} guide */
function onFrame(guide) {
  const { element, goal } = guide;
  if (goal === null) return draw(guide);
  if (element.paused) return;
  if (placeOf(guide).isChanged) void element.pause();
  else keepPace(guide);
}

/** @param {Guide} guide */
function stop(guide) {
  const hasPlayed = guide.goal !== null;
  if (hasPlayed) {
    guide.element.removeAttribute('speed');
    if (!placeOf(guide).isChanged) compareWithStepBefore(guide);
  }
  guide.goal = null;
  draw(guide, hasPlayed);
}
