/**
 * Tours beside the run, loaded when somebody takes one: a chapter comes in, a card with its sentence and one button
 * goes out. The button does something to the run, plays until that can be seen, and says what was seen.
 */

import { FOLLOW } from '../run/playback.js';
import { isSo, readTime, toMoment } from '../run/moment.js';
import { comesTrue, turnOf } from '../run/tour.js';
import { h, setText, show } from '../view/dom.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../engine/messages.js').Chapter} Chapter */
/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Tour} Tour */

/** How fast it plays to the end of a scenario: there is more to wait for than to follow. */
const TO_THE_END = 4;
const ALIVE = new AbortController().signal;

/**
 * What the page does for a tour. `open`: shows the run of a chapter at its moment; `done`: so many chapters are behind
 * the reader.
 * @typedef {object} Page
 * @property {(chapter: Chapter) => Promise<ConsensusLab>} open
 * @property {(tour: string) => void} take
 * @property {() => void} library
 * @property {(tour: string, chapters: number) => void} done
 * @property {(tour: string) => string} titleOf
 */

/**
 * @typedef {{tour: Tour, at: number, page: Page, element: ConsensusLab | null, isBusy: boolean, hasSeen: boolean} &
 *   ReturnType<typeof partsOf>} Card
 */

function partsOf() {
  const count = h('span');
  const text = h('p', { class: 'guide-text', 'aria-live': 'polite' });
  const go = h('button', { type: 'button', class: 'guide-go' });
  const more = h('button', { type: 'button', text: 'All tours' });
  const end = h('button', { type: 'button', class: 'plain', text: 'Explore freely' });
  const back = h('button', { type: 'button', 'aria-label': 'previous chapter', title: 'previous chapter', text: '‹' });
  const skip = h('button', { type: 'button', 'aria-label': 'next chapter', title: 'next chapter', text: '›' });
  const buttons = h('p', { class: 'guide-buttons' }, go, more, h('span', { class: 'guide-hops' }, back, skip));
  const room = h(
    'section',
    { class: 'guide', slot: 'guide', 'aria-label': 'Tour' },
    h('p', { class: 'guide-head' }, count, end),
    text,
    buttons,
  );
  return { room, count, text, go, more, end, back, skip };
}

/**
 * @param {Tour} tour
 * @param {Page} page
 */
export async function takeTour(tour, page) {
  /** @type {Card} */
  const card = { tour, at: 0, page, element: null, isBusy: false, hasSeen: false, ...partsOf() };
  card.go.addEventListener('click', () => void press(card));
  card.back.addEventListener('click', () => void turnTo(card, card.at - 1));
  card.skip.addEventListener('click', () => void turnTo(card, card.at + 1));
  card.more.addEventListener('click', page.library);
  card.end.addEventListener('click', () => card.room.remove());
  await turnTo(card, 0);
}

/** Opens a chapter. @param {Card} card @param {number} at */
async function turnTo(card, at) {
  const chapter = card.tour.chapters[at];
  if (!chapter || card.isBusy) return;
  // The card moves to another run, and would lose the focus on the way.
  const focused = [card.go, card.back, card.skip].find((button) => button === document.activeElement);
  Object.assign(card, { at, hasSeen: false, isBusy: true });
  const element = await card.page.open(chapter);
  card.element = element;
  element.setAttribute('data-guided', '');
  element.querySelector('[slot="guide"]')?.remove();
  element.append(card.room);
  draw(card);
  const lab = await element.ready;
  card.isBusy = false;
  draw(card, lab);
  focused?.focus({ preventScroll: true });
}

/** @param {Card} card @param {Lab | null} [lab] */
function draw(card, lab = card.element?.lab ?? null) {
  const { tour, at, page, count, text, go, more, isBusy, hasSeen } = card;
  const chapter = /** @type {Chapter} */ (tour.chapters[at]);
  const isLast = at === tour.chapters.length - 1;
  setText(count, `${tour.title} · ${at + 1} of ${tour.chapters.length}`);
  setText(text, hasSeen ? chapter.say : chapter.text);
  const next = isLast ? (tour.next === '' ? '' : `Next tour: ${page.titleOf(tour.next)}`) : 'Next';
  setText(go, hasSeen ? next : buttonOf(chapter, lab));
  go.toggleAttribute('data-playing', isBusy);
  go.setAttribute('aria-disabled', String(isBusy));
  show(go, go.textContent !== '');
  card.back.setAttribute('aria-disabled', String(isBusy || at === 0));
  card.skip.setAttribute('aria-disabled', String(isBusy || isLast));
  show(more, hasSeen && isLast);
}

/**
 * What the button says where the tour does not: what it does first.
 * @param {Chapter} chapter
 * @param {Lab | null} lab
 */
function buttonOf({ button, tries }, lab) {
  const [first = ''] = tries;
  if (button !== '') return button;
  if (first.startsWith('play')) return first.endsWith('end') ? 'Play to the end' : 'Play on';
  if (!lab) return 'Try it';
  const turn = turnOf(first, lab.setup, lab.frame({ frame: 0 }).rules);
  if (turn.do !== 'replay') return 'Try it';
  return first.startsWith('ladder') ? `Next card: ${turn.name}` : `Turn on “${turn.name.split(' · ')[0]}”`;
}

/** @param {Card} card */
async function press(card) {
  const { tour, at, page, element, isBusy, hasSeen } = card;
  const chapter = tour.chapters[at];
  if (isBusy || !element || !chapter) return;
  if (hasSeen) {
    if (at === tour.chapters.length - 1) page.take(tour.next);
    else await turnTo(card, at + 1);
    return;
  }
  card.isBusy = true;
  draw(card);
  try {
    await tryIt(element, chapter);
    card.hasSeen = true;
    page.done(tour.id, at + 1);
  } finally {
    card.isBusy = false;
    draw(card);
  }
}

/** Does what the button says, and plays until it can be seen. @param {ConsensusLab} element @param {Chapter} chapter */
async function tryIt(element, { tries, see }) {
  const lab = await element.ready;
  const standing = lab.frame({ frame: 0 }).rules;
  for (const line of tries) {
    const turn = turnOf(line, lab.setup, standing);
    if (turn.do === 'act') await element.act(turn.line);
    else if (turn.do === 'replay')
      await sendCommand(element, { do: 'replay-with', lines: turn.lines, name: turn.name });
    else if (turn.do === 'view') element.setAttribute('view', turn.view);
    else if (turn.do === 'play') await playUntil(element, lab, turn.until);
    else await jump(element, lab, () => toMoment(lab, turn.at, ALIVE));
  }
  const atEnd = see.startsWith('end ');
  if (atEnd) await jump(element, lab, () => comesTrue(lab, see, ALIVE));
  else if (!(await isSo(lab, see))) await playUntil(element, lab, see);
}

/**
 * What no method of the element does.
 * @param {ConsensusLab} element
 * @param {import('../view/dom.js').PageCommand} command
 */
async function sendCommand(element, command) {
  /** @type {import('../element/listen.js').Asked} */
  const detail = { command };
  element.dispatchEvent(new CustomEvent('lab-command', { detail }));
  await detail.done;
}

/** Goes there at once. @param {ConsensusLab} element @param {Lab} lab @param {() => Promise<unknown>} go */
async function jump(element, lab, go) {
  await element.pause();
  await go();
  await element.seek(lab.status().frame);
}

/** @param {ConsensusLab} element @param {Lab} lab @param {string} until */
async function playUntil(element, lab, until) {
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
    const isMoment = until === 'end' || readTime(until) !== null;
    await jump(element, lab, () => (isMoment ? toMoment(lab, until, ALIVE) : comesTrue(lab, until, ALIVE)));
    return;
  }
  await sendCommand(element, { do: 'speed', speed: until === 'end' ? TO_THE_END : FOLLOW });
  const paused = new Promise((done) => element.addEventListener('lab-pause', done, { once: true }));
  await sendCommand(element, { do: 'play-until', until });
  await paused;
}
