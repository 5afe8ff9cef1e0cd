/**
 * The card of a tour's chapter. Its button changes the run, plays until the effect can be seen, and then describes it.
 * If the reader moves through the run instead, the card follows.
 */

import { FOLLOW } from '../run/playback.js';
import { holdsNow, stopTimeMs, toMoment } from '../run/moment.js';
import { runToCondition, turnOf } from '../run/tour.js';
import { onlyPlays, placeInTour, playsToEnd } from '../run/tour-progress.js';
import { h, setText, show } from '../view/dom.js';
import { compareWith, drawGuide, guideCard, handOver, isAtOnce, sendCommand, showColumns } from '../view/guide.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../engine/messages.js').Chapter} Chapter */
/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Tour} Tour */
/** @typedef {import('../view/dom.js').Tab} Tab */

/** The speed for playing to the end of a scenario, where little happens. */
const TO_THE_END = 4;
const ALIVE = new AbortController().signal;

/** What a card needs to continue after a reload. @typedef {Pick<Card, 'at' | 'hasSeen' | 'tried' | 'outcome' | 'hasEnded'>} Progress */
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
 * @property {(progress: Progress) => void} [onProgress]
 * @property {(at: number) => void} [done] - called when a chapter is completed
 * @property {() => void} [library] - opens the library; without it the card cannot be closed, as it could not be
 *   reopened
 */

/**
 * `tried` is the number of the chapter's `try` lines that have run. `outcome` is where a button that changes the run
 * has led. `isFollowing` is set while the card searches the run for its place.
 * @typedef {{tour: Tour, at: number, owner: Owner, element: ConsensusLab, isBusy: boolean, hasSeen: boolean} &
 *   {tried: number, outcome: {branch: number, frame: number} | null, isFollowing: boolean, hasEnded: boolean} &
 *   ReturnType<typeof partsOf>} Card
 */

function partsOf() {
  const { buttons, ...card } = guideCard('Tour');
  const go = h('button', { type: 'button', class: 'guide-go' });
  const more = h('button', { type: 'button', text: 'All tours' });
  const own = h('button', { type: 'button', text: 'Play with this cluster' });
  const back = h('button', { type: 'button', class: 'guide-back', text: 'Back' });
  const skip = h('button', { type: 'button', class: 'guide-skip', text: 'Skip' });
  buttons.append(back, skip, own, more, go);
  return { ...card, go, own, more, back, skip };
}

/**
 * @param {ConsensusLab} element - the element that opens the chapter's run
 * @param {Tour} tour
 * @param {Bookmark} place
 * @param {Owner} owner
 */
export function createTourCard(element, tour, { at, focus, progress }, owner) {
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
    ...partsOf(),
  };
  card.go.addEventListener('click', () => void press(card));
  card.back.addEventListener('click', () => turnTo(card, card.hasSeen ? card.at : card.at - 1));
  card.skip.addEventListener('click', () => turnTo(card, card.at + 1));
  card.more.addEventListener('click', () => owner.library?.());
  card.end.addEventListener('click', () => card.container.remove());
  card.own.addEventListener('click', () => handOver(element, card.container));
  show(card.end, owner.library !== undefined);
  Object.assign(card, progress);
  draw(card);
  const begin = (/** @type {Lab} */ lab) => {
    const [before, chapter] = [tour.chapters[at - 1], tour.chapters[at]];
    const sinceMs = before?.say === '' && before.scenario === chapter?.scenario ? stopTimeMs(lab, before.at) : null;
    const since = sinceMs === null ? beforeLatestTable(lab) : lab.frameAt(sinceMs, 'all');
    if (since !== undefined) void compareWith(element, since);
    // Any command ends the opening state, in which no change is marked.
    else if (lab.status().timeMs > 0) void sendCommand(element, { do: 'redraw' });
    void showColumns(element, chapter?.columns ?? '');
    card.isBusy = false;
    draw(card);
    if (focus) card[focus].focus({ preventScroll: true });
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
 * The frame to compare with between key moments, so that the caption includes the latest table and is not about trivia.
 * @param {Lab} lab
 */
function beforeLatestTable(lab) {
  const { frame, isKey } = lab.frame({ isTextOnly: true });
  const tables = isKey ? [] : lab.tables().filter((table) => table <= frame);
  return tables.at(-2);
}

/** Shows the text that belongs to the lab's frame. @param {Card} card @param {Lab} lab */
async function follow(card, lab) {
  if (card.isBusy || card.isFollowing) return;
  const { tour, outcome } = card;
  const { branch, frame } = lab.status();
  const { hasEnded } = card;
  card.isFollowing = true;
  // A result's text is about all of its branch. The lab may be closed during the search.
  const place = outcome
    ? { at: card.at, hasSeen: branch === outcome.branch && (branch !== 0 || frame >= outcome.frame) }
    : await placeInTour(lab, tour.chapters, card).catch(() => null);
  card.isFollowing = false;
  if (!place || card.isBusy || card.element.lab !== lab) return;
  if (place.at !== card.at) {
    card.tried = 0;
    void showColumns(card.element, tour.chapters[place.at]?.columns ?? '');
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

/** @param {Card} card */
function draw(card) {
  const { tour, at, owner, element, go, more, isBusy, hasSeen } = card;
  const chapter = /** @type {Chapter} */ (tour.chapters[at]);
  const isLast = at === tour.chapters.length - 1;
  owner.onProgress?.({ at, hasSeen, tried: card.tried, outcome: card.outcome, hasEnded: card.hasEnded });
  drawGuide(card, {
    count: chapter.part === '' ? `${tour.title} · ${at + 1} of ${tour.chapters.length}` : tour.title,
    title: hasSeen ? chapter.result : chapter.title,
    text: hasSeen ? chapter.say : chapter.text,
    at,
    parts: tour.chapters.map(({ part }) => part),
  });
  const hasNextTour = owner.tours.some(({ id }) => id === tour.next);
  const next = isLast ? (hasNextTour ? 'Next tour' : '') : (!hasSeen && chapter.button) || 'Next';
  setText(go, isOver(card) ? next : buttonOf(chapter, element.lab));
  go.toggleAttribute('data-playing', isBusy);
  go.setAttribute('aria-disabled', String(isBusy));
  go.toggleAttribute('data-leaves', isLast && isOver(card));
  show(go, go.textContent !== '');
  card.back.setAttribute('aria-disabled', String(isBusy || (at === 0 && !hasSeen)));
  card.skip.setAttribute('aria-disabled', String(isBusy));
  show(card.skip, !isLast && !isOver(card));
  for (const button of [card.own, more]) show(button, isOver(card) && isLast && owner.library !== undefined);
}

/**
 * The button's label: the chapter's own, or one derived from its first action.
 * @param {Chapter} chapter
 * @param {Lab | null} lab
 */
function buttonOf({ button, tries }, lab) {
  const [first = ''] = tries;
  if (button !== '') return button;
  if (first.startsWith('play')) return first.endsWith('end') ? 'Play to the end' : 'Play on';
  if (!lab) return 'Try it';
  if (turnOf(first, lab.setup, lab.frame({ frame: 0 }).rules).do !== 'replay') return 'Try it';
  return first.startsWith('ladder') ? 'Add the next rule' : 'Replay with the fix';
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
  if (isOver(card)) {
    owner.done?.(at);
    if (at === tour.chapters.length - 1) turnTo(card, 0, tour.next);
    else turnTo(card, at + 1);
    return;
  }
  card.isBusy = true;
  draw(card);
  try {
    const lab = await card.element.ready;
    if (card.outcome) {
      // The change has been made before, and the reader has gone back from it.
      await card.element.show(card.outcome.branch, card.outcome.frame);
      card.hasSeen = true;
      return;
    }
    // A change has its described effect only at the chapter's own moment, which the reader may have left.
    if (!onlyPlays(chapter) && card.tried === 0) await goBack(card, lab, chapter);
    const { branch, frame } = lab.status();
    if (!(await tryIt(card, chapter))) return;
    if (onlyPlays(chapter)) card.hasEnded ||= playsToEnd(chapter);
    else if (chapter.say !== '') card.outcome = { branch: lab.status().branch, frame: lab.status().frame };
    const since = card.element.branch === branch ? frame : beforeLatestTable(lab);
    if (since !== undefined) await compareWith(card.element, since);
    card.tried = 0;
    owner.done?.(at);
    // A chapter without a result text leads directly into the next one.
    if (chapter.say === '') card.at += 1;
    else card.hasSeen = true;
    await showColumns(card.element, tour.chapters[card.at]?.columns ?? '');
  } finally {
    card.isBusy = false;
    draw(card);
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
async function tryIt(card, { tries, see }) {
  const { element } = card;
  const lab = await element.ready;
  const standing = lab.frame({ frame: 0 }).rules;
  for (const line of tries.slice(card.tried)) {
    const turn = turnOf(line, lab.setup, standing);
    if (turn.do === 'act') await element.act(turn.line);
    else if (turn.do === 'replay')
      await sendCommand(element, { do: 'replay-with', lines: turn.lines, name: turn.name });
    else if (turn.do === 'view') await sendCommand(element, { do: 'tab', tab: /** @type {Tab} */ (turn.view) });
    else if (turn.do !== 'play') await jump(element, lab, () => toMoment(lab, turn.at, ALIVE));
    else if (!(await playUntil(element, lab, turn.until))) return false;
    card.tried += 1;
  }
  const atEnd = see.startsWith('end ');
  if (atEnd) await jump(element, lab, () => runToCondition(lab, see, ALIVE));
  else if (!(await holdsNow(lab, see))) return playUntil(element, lab, see);
  return true;
}

/** Seeks without animation. @param {ConsensusLab} element @param {Lab} lab @param {() => Promise<unknown>} go */
async function jump(element, lab, go) {
  await element.pause();
  await go();
  await element.seek(lab.status().frame);
}

/**
 * Plays to a goal, and resolves with whether it was reached.
 * @param {ConsensusLab} element
 * @param {Lab} lab
 * @param {string} until
 */
async function playUntil(element, lab, until) {
  if (isAtOnce(element)) {
    const isMoment = stopTimeMs(lab, until) !== null;
    await jump(element, lab, () => (isMoment ? toMoment(lab, until, ALIVE) : runToCondition(lab, until, ALIVE)));
    return true;
  }
  await sendCommand(element, { do: 'speed', speed: until === 'end' ? TO_THE_END : FOLLOW });
  const paused = new Promise((done) => element.addEventListener('lab-pause', done, { once: true }));
  await sendCommand(element, { do: 'play-until', until });
  const { detail } = await paused;
  return element.lab === lab && ['found', 'ended', 'quiet'].includes(detail.cause);
}
