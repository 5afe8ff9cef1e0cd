/**
 * The card of a tour's chapter. Its button changes the run, plays until the effect can be seen, and then describes it.
 * An answer to the chapter's question presses that button. If the reader moves through the run instead, the card follows.
 * If the reader changes the run, the card says only that, and its button opens the chapter again.
 */

import { createNotes } from './card-notes.js';
import { createQuestion } from './question.js';
import { CHANGED_CARD, lessonHead } from '../../text/lessons.js';
import { runToCondition } from '../../run/guides/chapter.js';
import { FOLLOW } from '../../run/play/playback.js';
import { holdsNow, stopTimeMs, toMoment } from '../../run/time/moment.js';
import { labelledAnswer } from '../../run/failure/stored-answer.js';
import { turnOf } from '../../run/guides/tour.js';
import { changesOf, onlyPlays, placeInTour, playsToEnd } from '../../run/guides/tour-progress.js';
import { h, setText, show } from '../../../viewer/dom.js';
import { compareWith, drawGuide, guideCard, isAtOnce, sendCommand, showColumns } from '../../view/guide.js';

/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../engine/messages.js').Chapter} Chapter */
/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Tour} Tour */
/** @typedef {import('../../view/commands.js').Tab} Tab */

/** The speed for a stretch in which little happens: to the end of a scenario, or longer than `FOLLOWED_MAX_MS`. */
const FAST = 4;
const FOLLOWED_MAX_MS = 6000;
/** Below this width the table is narrow, as in listen.js. */
const NARROW_PX = 480;
const ALIVE = new AbortController().signal;

/**
 * What a card needs to continue after a reload.
 * @typedef {Pick<Card, 'at' | 'hasSeen' | 'tried' | 'outcome' | 'hasEnded' | 'answer' | 'changes' | 'isChanged'>} Progress
 */
/**
 * A chapter index and the focused button.
 * @typedef {{at: number, focus: Button | null, progress?: Partial<Progress>}} Bookmark
 */
/** @typedef {(typeof BUTTONS)[number]} Button */
const BUTTONS = /** @type {const} */ (['go', 'back', 'skip']);

/**
 * Callbacks from the card's owner: the lab page or an element.
 * @typedef {object} Owner
 * @property {Tour[]} tours
 * @property {(tour: string, place: Bookmark) => void} turn - opens another chapter's run, with a new card
 * @property {(progress: Progress, isStep: boolean) => void} [onProgress] - `isStep`: the card's button has led there
 * @property {string} [contents] - the URL of the courses' contents
 * @property {(at: number) => void} [done] - called when a chapter is completed
 * @property {() => void} [library] - opens the library
 * @property {() => void} [present] - shows the tour as slides
 */

/**
 * `tried` is the number of the chapter's `try` lines that have run. `outcome` is where a button that changes the run
 * has led. `isFollowing` is set while the card searches the run for its place. `changes` counts the actions of the
 * card's button; `isChanged` is set once the run has more than those.
 * @typedef {{tour: Tour, at: number, owner: Owner, element: ConsensusLab, isBusy: boolean, hasSeen: boolean} &
 *   {tried: number, outcome: {branch: number, frame: number} | null, isFollowing: boolean, hasEnded: boolean} &
 *   {answer: import('./question.js').Answer | null, drawQuestion: ReturnType<typeof createQuestion>} &
 *   {changes: number, isChanged: boolean, drawNotes: ReturnType<typeof createNotes>} &
 *   ReturnType<typeof partsOf>} Card
 */

function partsOf() {
  const card = guideCard();
  const present = h('button', { type: 'button', class: 'guide-present', text: 'Present' });
  const back = h('button', { type: 'button', class: 'guide-back', text: 'Back' });
  const skip = h('button', { type: 'button', class: 'guide-skip', text: 'Skip' });
  card.buttons.prepend(present, back, skip);
  return { ...card, present, back, skip };
}

/**
 * @param {ConsensusLab} element - the element that opens the chapter's run
 * @param {Tour} tour
 * @param {Bookmark} place
 * @param {Owner} owner
 */
export function createTourCard(element, tour, { at, focus, progress }, owner) {
  const parts = partsOf();
  /** @type {Card} */
  const card = {
    tour,
    at,
    owner,
    element,
    isBusy: true,
    hasSeen: false,
    tried: 0,
    outcome: null,
    isFollowing: false,
    hasEnded: false,
    answer: null,
    changes: 0,
    isChanged: false,
    drawNotes: createNotes(element, parts),
    drawQuestion: createQuestion(element, parts, (label) => pick(card, label)),
    ...parts,
  };
  card.go.addEventListener('click', () => void press(card));
  card.back.addEventListener('click', () => turnTo(card, card.hasSeen ? card.at : card.at - 1));
  card.skip.addEventListener('click', () => turnTo(card, card.at + 1));
  if (isListed(card)) setText(card.more, 'Contents');
  card.more.addEventListener('click', () => (isListed(card) ? card.course.click() : owner.library?.()));
  card.present.addEventListener('click', () => owner.present?.());
  show(card.present, tour.level === 'talk' && owner.present !== undefined);
  Object.assign(card, progress);
  card.answer &&= labelledAnswer(tour, card.answer);
  draw(card);
  const begin = (/** @type {Lab} */ lab) => {
    const [before, chapter] = [tour.chapters[at - 1], tour.chapters[at]];
    const sinceMs = before?.say === '' && before.scenario === chapter?.scenario ? stopTimeMs(lab, before.at) : null;
    const since = sinceMs === null ? beforeLatestTable(lab) : lab.frameAt(sinceMs, 'all');
    if (chapter?.since) void compareWith(element, Number(chapter.since));
    else if (since !== undefined) void compareWith(element, since);
    // Any command ends the untouched state, in which no change is marked.
    else if (lab.status().timeMs > 0) void sendCommand(element, { do: 'redraw' });
    void showColumnsOf(card, at);
    // Progress that an earlier version has stored has no count.
    if (progress && progress.changes === undefined && (progress.outcome || progress.tried))
      card.changes = changesOf(lab).length;
    noticeChange(card);
    card.isBusy = false;
    draw(card);
    /** @type {HTMLElement | null} */
    const question = focus === 'go' ? card.container.querySelector('.guide-question:not([hidden])') : null;
    if (focus) (question ?? (card[focus].hidden ? card.go : card[focus])).focus({ preventScroll: true });
    const listening = new AbortController();
    const onMove = (/** @type {Event} */ { type }) => {
      card.hasEnded ||= type === 'lab-ended';
      if (element.lab === lab && card.container.isConnected) void follow(card, lab);
      else listening.abort();
    };
    for (const type of ['lab-framechange', 'lab-ended']) element.addEventListener(type, onMove, listening);
  };
  // The element reports its own load errors.
  element.ready.then(begin, () => {});
  return card.container;
}

/**
 * Shows a chapter's columns. A phone has room for about two, so it does without those that the picture shows too.
 * @param {Card} card
 * @param {number} at
 */
function showColumnsOf({ element, tour }, at) {
  let ids = tour.chapters[at]?.columns.split(' ') ?? [];
  const kindOf = (/** @type {string} */ id) => element.lab?.setup.columns.find((column) => column.id === id)?.kind;
  if (element.clientWidth < NARROW_PX)
    for (const kind of ['role', 'term']) if (ids.length > 2) ids = ids.filter((id) => kindOf(id) !== kind);
  return showColumns(element, ids.join(' '));
}

/**
 * The frame to compare with between key moments, so that the marked changes include those of the latest table.
 * @param {Lab} lab
 */
function beforeLatestTable(lab) {
  const { frame, isKey } = lab.frame();
  const tables = isKey ? [] : lab.tables().filter((table) => table <= frame);
  return tables.at(-2);
}

/** Whether the reader has changed the run. The card then stops its playback, and says so. @param {Card} card */
function noticeChange(card) {
  if (!card.isChanged && changesOf(card.element.lab).length > card.changes) {
    card.isChanged = true;
    if (card.isBusy) void card.element.pause();
    draw(card);
    void sendCommand(card.element, { do: 'redraw' });
  }
  return card.isChanged;
}

/** Shows the text that belongs to the lab's frame. @param {Card} card @param {Lab} lab */
async function follow(card, lab) {
  if (noticeChange(card) || card.isBusy || card.isFollowing) return;
  const { tour, hasEnded } = card;
  const { branch, frame } = lab.status();
  // An overview's cards describe its original run, and only the last has a result.
  const outcome = isOverview(card) && branch === 0 ? null : card.outcome;
  const at = isOverview(card) ? tour.chapters.length - 1 : card.at;
  card.isFollowing = true;
  // A result's text is about all of its branch. The lab may be closed during the search.
  const place = outcome
    ? { at, hasSeen: branch === outcome.branch && (branch !== 0 || frame >= outcome.frame) }
    : await placeInTour(lab, tour.chapters, card).catch(() => null);
  card.isFollowing = false;
  if (!place || card.isBusy || card.isChanged || card.element.lab !== lab) return;
  if (place.at !== card.at) {
    card.tried = 0;
    void showColumnsOf(card, place.at);
    if (card.outcome && !outcome) void sendCommand(card.element, { do: 'tab', tab: 'state' });
  }
  if (place.at !== card.at || place.hasSeen !== card.hasSeen) draw(Object.assign(card, place));
  const now = lab.status();
  if (now.branch !== branch || now.frame !== frame || card.hasEnded !== hasEnded) await follow(card, lab);
}

/** Opens a chapter. @param {Card} card @param {number} at @param {string} [tour] */
function turnTo(card, at, tour = card.tour.id) {
  if (!card.tour.chapters[at] || card.isBusy) return;
  const { activeElement } = /** @type {Document | ShadowRoot} */ (card.container.getRootNode());
  card.isBusy = true;
  draw(card);
  card.owner.turn(tour, { at, focus: BUTTONS.find((name) => card[name] === activeElement) ?? null });
}

/** Whether the tour is a lesson, on a page that has the contents. @param {Card} card */
function isListed({ tour, owner }) {
  return tour.course !== '' && owner.contents !== undefined;
}

/** On a slide an answer is only marked, and the run waits for the presenter. @param {Card} card @param {string} label */
function pick(card, label) {
  if (card.isBusy) return;
  card.answer = { at: card.at, label };
  if (card.element.hasAttribute('data-present')) draw(card);
  else void press(card);
}

/** @param {Card} card @param {boolean} [isStep] */
function draw(card, isStep = false) {
  const { tour, at, owner, element, go, more, isBusy, hasSeen, answer, changes, isChanged } = card;
  const chapter = /** @type {Chapter} */ (tour.chapters[at]);
  const isLast = at === tour.chapters.length - 1;
  owner.onProgress?.(
    { at, hasSeen, tried: card.tried, outcome: card.outcome, hasEnded: card.hasEnded, answer, changes, isChanged },
    isStep,
  );
  if (tour.course !== '' || tour.level === 'talk') element.dataset['lesson'] = isChanged ? '' : roomOf(card);
  element.toggleAttribute('data-strayed', isChanged);
  const changed = isChanged ? CHANGED_CARD : null;
  const isFinished = isLast && isOver(card) && !isChanged;
  const place = `${at + 1} of ${tour.chapters.length}`;
  drawGuide(card, {
    ...(isListed(card) ? lessonHead(tour, place, owner.contents) : { count: `${tour.title} · ${place}` }),
    title: hasSeen ? chapter.result : chapter.title,
    text: hasSeen ? chapter.say : chapter.text + ruleSentence(card, chapter),
    ...changed,
    at,
    // A talk has too many scenes for a bar each.
    parts: tour.level === 'talk' ? [] : tour.chapters.map(({ part }) => part),
  });
  const next = isLast ? nextLabel(tour, owner.tours) : (!hasSeen && chapter.button) || 'Next';
  setText(go, changed?.button ?? (isOver(card) ? next : buttonOf(chapter)));
  go.toggleAttribute('data-playing', isBusy);
  go.setAttribute('aria-disabled', String(isBusy));
  go.toggleAttribute('data-leaves', isFinished);
  show(go, go.textContent !== '');
  card.back.setAttribute('aria-disabled', String(isBusy));
  card.skip.setAttribute('aria-disabled', String(isBusy));
  show(card.back, !isChanged && (at > 0 || hasSeen));
  show(card.skip, !isLast && !isOver(card) && !isChanged && !isOverview(card));
  show(more, isFinished && owner.library !== undefined);
  card.drawQuestion({ chapters: tour.chapters, at, hasSeen, answer, isBusy, isChanged });
  card.drawNotes({ hasClients: chapter.show === 'clients', summary: isFinished ? tour.summary : '', isBusy });
}

/** Whether a lesson only watches one run of the finished protocol, on the lab's page. @param {Card} card */
function isOverview(card) {
  const { chapters } = card.tour;
  const isOneRun = chapters.slice(0, -1).every((chapter) => chapter.say === '' && onlyPlays(chapter));
  const switches = chapters.some(({ actions }) => actions.some((action) => ['rule', 'ladder'].includes(action.do)));
  return isListed(card) && isOneRun && !switches;
}

/** The value of `data-lesson`. An overview's card needs more room only from its question on. @param {Card} card */
function roomOf(card) {
  const { tour, at } = card;
  if (!isOverview(card)) return 'brief dense';
  return tour.chapters.slice(0, at + 1).some(({ ask }) => ask !== '') ? 'brief' : '';
}

/** Fills the timeline up to the next question, whose answer its labels would give away. @param {Card} card @param {Lab} lab */
async function recordAhead({ element, tour, at }, lab) {
  const question = tour.chapters.slice(at + 1).find(({ ask }) => ask !== '');
  await sendCommand(element, { do: 'record', untilMs: (question && stopTimeMs(lab, question.at)) ?? undefined });
}

/** Names the rules that the button switches. A lesson's own text does that, and so does a question. @param {Card} card @param {Chapter} chapter */
function ruleSentence({ tour, element: { lab } }, { actions, ask }) {
  if (tour.course !== '' || ask !== '' || !lab) return '';
  const switches = lab.setup.rules.flatMap(({ id, title }) =>
    actions.flatMap((action) => (action.do === 'rule' && action.id === id ? `${action.state} “${title}”` : [])),
  );
  return switches.length === 0 ? '' : ` The replay turns ${switches.join(' and ')}.`;
}

/** The label of the button that leads to the next tour; '' if there is none. @param {Tour} tour @param {Tour[]} tours */
function nextLabel({ next }, tours) {
  return tours.some(({ id }) => id === next) ? 'Next lesson' : '';
}

/**
 * The button's label: the chapter's own, or one derived from its first action.
 * @param {Chapter} chapter
 */
function buttonOf({ button, actions: [first], ask }) {
  if (ask !== '') return 'Just show me';
  if (button !== '') return button;
  if (first?.do === 'play') return first.until === 'end' ? 'Play to the end' : 'Play on';
  if (first?.do !== 'rule' && first?.do !== 'ladder') return 'Try it';
  return first.do === 'rule' && first.state === 'off' ? 'Replay with the fix' : 'Replay with the rule';
}

/** Whether the chapter's button has nothing left to do. @param {Card} card */
function isOver({ tour, at, hasSeen }) {
  return hasSeen || tour.chapters[at]?.tries.length === 0;
}

/** @param {Card} card */
async function press(card) {
  const { tour, at, owner, isBusy } = card;
  const chapter = tour.chapters[at];
  if (isBusy || !chapter) return;
  if (noticeChange(card)) return turnTo(card, at);
  if (isOver(card)) {
    owner.done?.(at);
    if (at === tour.chapters.length - 1) turnTo(card, 0, tour.next);
    else turnTo(card, at + 1);
    return;
  }
  if (chapter.ask !== '' && card.answer?.at !== at) card.answer = { at };
  card.isBusy = true;
  draw(card);
  try {
    const lab = await card.element.ready;
    if (card.outcome && !onlyPlays(chapter)) {
      // The change has been made before, and the reader has gone back from it.
      await card.element.show(card.outcome.branch, card.outcome.frame);
      card.hasSeen = true;
      return;
    }
    // A change has its described effect only at the chapter's own moment, which the reader may have left.
    if (!onlyPlays(chapter) && card.tried === 0) await goBack(card, lab, chapter);
    if (isOverview(card)) await recordAhead(card, lab);
    const { branch, frame } = lab.status();
    if (!(await tryIt(card, chapter)) || noticeChange(card)) return;
    if (onlyPlays(chapter)) card.hasEnded ||= playsToEnd(chapter);
    else if (chapter.say !== '') card.outcome = { branch: lab.status().branch, frame: lab.status().frame };
    const fromMs = stopTimeMs(lab, chapter.actions.find((action) => action.do === 'seek')?.at ?? '');
    const replayed = fromMs === null ? beforeLatestTable(lab) : lab.frameAt(fromMs, 'all');
    const next = chapter.say === '' ? tour.chapters[at + 1] : undefined;
    const since = card.element.branch === branch ? Number(next?.since || frame) : replayed;
    if (since !== undefined) await compareWith(card.element, since);
    card.tried = 0;
    owner.done?.(at);
    // A chapter without a result text leads directly into the next one.
    if (chapter.say === '') card.at += 1;
    else card.hasSeen = true;
    await showColumnsOf(card, card.at);
  } finally {
    card.isBusy = false;
    draw(card, true);
  }
}

/** Returns to the chapter's moment in the original run. @param {Card} card @param {Lab} lab @param {Chapter} chapter */
async function goBack({ element }, lab, { at }) {
  if (element.branch !== 0) await element.show(0, 0);
  await jump(element, lab, () => toMoment(lab, at, ALIVE));
}

/**
 * Runs the chapter's actions, and plays until their effect is visible.
 * @param {Card} card
 * @param {Chapter} chapter
 * @returns {Promise<boolean>} false if playback was paused first; the next press resumes from there
 */
async function tryIt(card, chapter) {
  const { actions, see, seeAtEnd } = chapter;
  const { element } = card;
  const lab = await element.ready;
  const enabled = lab.frame({ frame: 0 }).rules;
  for (const action of actions.slice(card.tried)) {
    if (noticeChange(card)) return false;
    const turn = turnOf(action, lab.setup, enabled);
    if (turn.do === 'act') card.changes += 1;
    if (turn.do === 'replay') card.changes += turn.lines.length;
    if (turn.do === 'act') await element.act(turn.line);
    else if (turn.do === 'replay') await replay(card, turn);
    else if (turn.do === 'view') await sendCommand(element, { do: 'tab', tab: /** @type {Tab} */ (turn.view) });
    else if (turn.do !== 'play') await jump(element, lab, () => toMoment(lab, turn.at, ALIVE));
    else if (!(await playUntil(card, lab, turn.until))) return false;
    card.tried += 1;
  }
  if (noticeChange(card)) return false;
  if (seeAtEnd) await jump(element, lab, () => runToCondition(lab, chapter, ALIVE));
  else if (!(await holdsNow(lab, see))) return playUntil(card, lab, see);
  return true;
}

/** In a lesson, the two branches get names that need no explanation. @param {Card} card @param {{lines: string[], name: string}} turn */
async function replay({ element, tour }, { lines, name }) {
  await sendCommand(element, { do: 'replay-with', lines, name });
  if (tour.course === '') return;
  await sendCommand(element, { do: 'rename', branch: element.branch, name: 'With the rule' });
  await sendCommand(element, { do: 'rename', branch: 0, name: 'Without it' });
}

/** Seeks without animation. @param {ConsensusLab} element @param {Lab} lab @param {() => Promise<unknown>} go */
async function jump(element, lab, go) {
  await element.pause();
  await go();
  await element.seek(lab.status().frame);
}

/**
 * Plays to a goal, and resolves with whether it was reached.
 * @param {Card} card
 * @param {Lab} lab
 * @param {string} until
 */
async function playUntil(card, lab, until) {
  const { element } = card;
  if (isAtOnce(element)) {
    const isMoment = stopTimeMs(lab, until) !== null;
    await jump(element, lab, () =>
      isMoment ? toMoment(lab, until, ALIVE) : runToCondition(lab, { see: until }, ALIVE),
    );
    return true;
  }
  const isLong = (stopTimeMs(lab, until) ?? 0) - lab.status().timeMs > FOLLOWED_MAX_MS;
  // An overview's network is slow enough to watch, and only the waits between messages are shortened.
  const keepPace = () => element.setAttribute('speed', String(lab.frame().inFlight > 0 ? 1 : FAST));
  if (isOverview(card)) {
    keepPace();
    element.addEventListener('lab-framechange', keepPace);
  } else await sendCommand(element, { do: 'speed', speed: isLong ? FAST : FOLLOW });
  const paused = new Promise((done) => element.addEventListener('lab-pause', done, { once: true }));
  await sendCommand(element, { do: 'play-until', until });
  const { detail } = await paused;
  element.removeEventListener('lab-framechange', keepPace);
  if (isOverview(card)) element.removeAttribute('speed');
  return element.lab === lab && ['found', 'ended', 'quiet'].includes(detail.cause);
}
