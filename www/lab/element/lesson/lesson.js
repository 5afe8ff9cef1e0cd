/**
 * A lesson in an element: the attribute `tour`, or a script that is one.
 *
 * Its cards are finished data, which the slides reveal. Behind them the element holds the run of the selected card, for
 * sharing and for the tools, and shows that run itself at a goal. So the element opens again for each run, and the lesson
 * outlives its stages.
 */

import { createGoal } from './goal.js';
import { followRun, loadSlidesStyle, mountSlides } from './mount.js';
import { loadPanes, loadTools } from '../load-parts.js';
import { namedColumns } from '../table/columns.js';
import { loadEngine, notFound } from '../../run/open.js';
import { cardNamed, findLesson, lessonAddress, splitAddress } from '../../run/lessons/address.js';
import { isolates } from '../../run/lessons/goal.js';
import { partOf } from '../../run/lessons/parts.js';
import { setAttribute } from '../../../viewer/dom.js';
import { createSlides, keyOf, placeOf } from '../../../viewer/slides/slides.js';

/** @import { Needs } from '../needs.js' */
/** @import { LessonCard, LessonPart } from '../../run/lessons/parts.js' */
/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../engine/messages.js').ListedLesson} ListedLesson */
/** @typedef {import('../../run/open.js').Wanted} Wanted */
/** @typedef {import('../../../viewer/slides/slides.js').Place} Place */
/**
 * The detail of the event `lab-lesson`, by which the lab's page follows a reader. `id` is empty unless the lesson is built
 * in. At the first event, the page may add to `answers`. The detail is null once the run no longer belongs to the lesson.
 * The event `lab-attempt-end` says that a run with a reader's actions is about to be replaced.
 * @typedef {{id: string, text: string, card: string, isGoal: boolean, showsSolution: boolean, isDone: boolean, stars: number,
 *   answers: Record<string, string>}} Progress
 */

/** @type {ListedLesson[] | undefined} */
let listed;

/** @param {ListedLesson[]} lessons @param {string} name - a lesson's id, with or without its protocol */
export async function lessonNamed(lessons, name) {
  const lesson = findLesson(lessons, name);
  if (lesson) return lesson;
  const names = lessons.map(({ id }) => (name.includes('/') ? id : id.replace(/^.*\//, '')));
  throw await notFound('lesson', name, names);
}

/**
 * @param {ConsensusLab} host
 * @param {import('../stage.js').StageOptions} options
 * @param {string} text - of the lesson, unless the options name a built-in one
 */
export async function openLesson(host, options, text) {
  const { checkLesson, listLessons, readLesson } = await loadEngine();
  const address = splitAddress(options.tour);
  if (options.tour) listed ??= await listLessons();
  const entry = options.tour ? await lessonNamed(listed ?? [], address.id) : null;
  const card = entry ? cardNamed(entry, address.card) : (host.dataset['card'] ?? '');
  const source = entry?.text ?? text;
  const { plugin, core } = options.wanted;
  const [read, sheet] = await Promise.all([readLesson(source, plugin ?? core), loadSlidesStyle(), loadPanes()]);
  const lesson = new OpenLesson(host, options, { entry, text: source, read, sheet });
  // An author should hear of an error at once, and not when a reader gets to it.
  if (!entry) await lesson.allParts();
  // The lab's page has checked a text that it sets, unless that comes from a stored run, which has to open.
  const isFromPage = options.wanted.text !== null && host.hasAttribute('data-framed');
  if (!entry && !isFromPage) await checkLesson(source, plugin ?? core);
  await lesson.start(placeOf(card) ?? { part: 0, card: 0 });
  return lesson;
}

/** Whether each question of a lesson has an answer. @param {import('../../engine/shapes.js').Lesson} lesson @param {Record<string, string>} given */
function areAnswered({ parts }, given) {
  return parts.every((runs, part) =>
    runs.flatMap(({ prompts }) => prompts).every(({ answers }, card) => !answers[0] || keyOf({ part, card }) in given),
  );
}

export class OpenLesson {
  /** Set while the element opens again for another run of this lesson. */
  isTurning = false;
  #host;
  #options;
  #source;
  #slides;
  #ending = new AbortController();
  /** @type {Map<number, Promise<LessonPart>>} */
  #parts = new Map();
  /** @type {Record<string, string>} */
  #answers = {};
  /** @type {{place: Place, card: LessonCard, cards: LessonCard[], isLast: boolean} | null} */
  #shown = null;
  /** The run that the element has, or is opening. */
  #run = '';
  #showsSolution;
  /** Of the open stage. @type {(Needs<'send' | 'showError'> & {seek: (frame: number) => Promise<void>}) | null} */
  #stage = null;

  /**
   * @param {ConsensusLab} host
   * @param {import('../stage.js').StageOptions} options
   * @param {{entry: ListedLesson | null, text: string, read: import('../../engine/shapes.js').Lesson, sheet: CSSStyleSheet}} source
   */
  constructor(host, options, source) {
    this.#host = host;
    this.#options = options;
    this.#source = source;
    this.#showsSolution = host.hasAttribute('data-solution');
    host.removeAttribute('data-solution');
    const { entry, read } = source;
    const title = read.title || 'A lesson';
    const next = entry?.next ? { label: 'Next lesson', go: () => this.#toLesson(entry.next) } : undefined;
    this.#slides = createSlides({
      title,
      note: entry?.note ?? '',
      count: read.parts.length,
      partAt: (index) => this.#partAt(index),
      ...((read.summary || next) && { end: { summary: read.summary, ...(next && { next }) } }),
      answers: this.#answers,
      onMove: (place, part) => this.#onMove(place, /** @type {LessonPart} */ (part)),
      onError: (error) => this.#report(error),
    });
  }

  /** @param {Place} place */
  start(place) {
    return this.#slides.go(place);
  }

  /** Removes the slides, and what the element says about them. */
  close() {
    this.#ending.abort();
    for (const name of ['data-lesson', 'data-address']) this.#host.removeAttribute(name);
  }

  async allParts() {
    const parts = [];
    for (const index of this.#source.read.parts.keys()) parts.push(await this.#partAt(index));
    return { title: this.#source.read.title, parts };
  }

  /** The run of the selected card. Its words fit no other, so the attributes that would change it are ignored. @param {Wanted} given */
  async wanted(given) {
    const { place, card } = this.#selected();
    const goal = this.#goal();
    const script = this.#source.read.parts[place.part]?.[card.run]?.script ?? '';
    const text = script.replace(/\n{3,}/g, '\n\n').trimStart();
    const fixed = {
      src: null,
      scenario: null,
      transport: null,
      rules: '',
      fragment: '',
      seed: null,
      isRealTime: false,
    };
    const past = goal && !this.#showsSolution ? given.past : null;
    /** @type {Wanted} */
    const wanted = { ...given, ...fixed, text, frame: card.frame, startAt: '', past };
    this.#run = this.#runKey();
    if (!goal) return { ...wanted, engine: /** @type {const} */ ('in-page') };
    if (this.#host.controls !== 'full') {
      this.#host.toggleAttribute('data-tried', true);
      this.#host.controls = 'full';
    }
    await loadTools();
    if (!this.#showsSolution) return wanted;
    const plain = await (await loadEngine()).editScript(
      text,
      [{ do: 'without', keywords: ['table'] }],
      given.plugin ?? given.core,
    );
    return { ...wanted, text: `${plain}${goal.solution.join('\n')}\n` };
  }

  /** Shows the slides or the goal on a new stage. @param {Needs<'root' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'send' | 'showError'>} needs */
  mount(needs) {
    const { place, card, isLast } = this.#selected();
    const { root, lab, shown, signal } = needs;
    const goal = this.#goal();
    const seek = followRun({ ...needs, host: this.#host }, () => goal || this.#follow(needs));
    this.#stage = { ...needs, seek };
    signal.addEventListener('abort', () => {
      this.#stage = null;
      if (!this.isTurning) this.close();
    });
    const own = { slides: this.#slides, sheet: this.#source.sheet, signal: this.#ending.signal };
    mountSlides({ ...needs, host: this.#host }, own);
    this.#slides.container.hidden = Boolean(goal);
    const setLarge = (/** @type {boolean} */ isLarge) => {
      this.#slides.setLarge(isLarge);
      if (this.#run !== this.#runKey()) void this.#slides.go(this.#slides.place());
    };
    shown.slides = goal ? null : { ...this.#slides, setLarge, allParts: () => this.allParts() };
    shown.hasGoal = Boolean(goal);
    shown.isIsolating = Boolean(goal && isolates(goal, lab));
    // A card may have been revealed while its run was opening.
    if (this.#run !== this.#runKey()) this.#turn();
    else if (!goal) void seek(card.frame);
    if (!goal) return;
    // A solution is played without the written tables, which name the columns.
    if (this.#showsSolution && shown.named.length === 0)
      shown.named = namedColumns(lab.setup, card.columnIds.join()).places;
    const next = this.#source.entry?.next;
    const isFirst = place.part === 0 && place.card === 0;
    const task = { goal, words: card.prompt?.question ?? '', start: card.frame, showsSolution: this.#showsSolution };
    const endAttempt = () => {
      if (lab.actions().length > 0) this.#host.dispatchEvent(new CustomEvent('lab-attempt-end', { bubbles: true }));
    };
    const leaveFor = (/** @type {Place} */ other) => () => {
      endAttempt();
      void this.#slides.go(other);
    };
    const before = place.card > 0 ? { ...place, card: place.card - 1 } : { part: place.part - 1, card: Infinity };
    createGoal({ ...needs, root }, task, {
      restart: (withSolution) => {
        endAttempt();
        this.#turn(withSolution);
        this.#announce(0);
      },
      onMet: (stars) => this.#announce(stars),
      summary: isLast ? this.#source.read.summary : '',
      back: isFirst ? null : leaveFor(before),
      next: isLast
        ? (next && { label: 'Next lesson', go: () => this.#toLesson(next) }) || null
        : { label: 'Continue', go: leaveFor({ part: place.part + 1, card: 0 }) },
    });
  }

  /** Selects the card that a program has moved the run to. If it has changed the run, the lab takes over. @param {Needs<'lab' | 'shown' | 'send'>} needs */
  #follow({ lab, shown, send }) {
    const { place, card, cards } = this.#selected();
    if (this.isTurning || !shown.slides) return;
    if (lab.actions().length > 0) {
      shown.slides = null;
      this.close();
      this.#host.dispatchEvent(new CustomEvent('lab-lesson', { detail: null, bubbles: true }));
      void send({ do: 'redraw' });
      return;
    }
    const reached = cards.findLastIndex(({ run, frame }) => run === card.run && frame <= lab.status().frame);
    if (reached >= 0 && reached !== place.card) void this.#slides.go({ ...place, card: reached });
  }

  #selected() {
    if (!this.#shown) throw new Error('The lesson has not started.');
    return this.#shown;
  }

  /** The selected card's goal. It needs the tools, so on a slide its card is like any other. */
  #goal() {
    return this.#host.hasAttribute('data-present') ? null : this.#selected().card.prompt?.goal;
  }

  /** A goal has a stage of its own. */
  #runKey() {
    const { place, card } = this.#selected();
    return `${place.part} ${card.run} ${Boolean(this.#goal())}`;
  }

  /** @param {number} index */
  #partAt(index) {
    const { plugin, core } = this.#options.wanted;
    const custom = plugin ?? core;
    const open = async (/** @type {string} */ script) =>
      (await loadEngine()).openLab(script, { engine: 'in-page', isChecked: true, ...(custom && { core: custom }) });
    const part = this.#parts.get(index) ?? partOf(this.#source.read.parts[index] ?? [], open);
    this.#parts.set(index, part);
    // A module that could not be loaded is tried again at the next press.
    part.catch(() => this.#parts.delete(index));
    return part;
  }

  /** @param {Place} place @param {LessonPart} part */
  async #onMove(place, { cards }) {
    const card = cards[place.card];
    if (!card || this.#ending.signal.aborted) return;
    const isLast = place.part === this.#source.read.parts.length - 1 && place.card === cards.length - 1;
    this.#shown = { place, card, cards, isLast };
    const { entry } = this.#source;
    const key = keyOf(place);
    this.#host.dataset['card'] = key;
    this.#host.dataset['lesson'] = this.#goal() ? 'goal' : '';
    this.#showsSolution &&= Boolean(this.#goal());
    // Only a file that stays as it is has an address to which a card can be added. Any other card has the link of its run.
    const isHosted = this.#host.src && !this.#host.hasAttribute('data-followed');
    const address = entry ? lessonAddress(entry.id, key) : isHosted ? `#${key}` : null;
    setAttribute(this.#host, 'data-address', address);
    this.#announce(0);
    if (!this.#stage) return;
    if (this.#run === this.#runKey()) await this.#stage.seek(card.frame);
    else this.#turn();
  }

  /** @param {number} stars */
  #announce(stars) {
    const { place, card, isLast } = this.#selected();
    const { entry, text, read } = this.#source;
    const isDone = () => isLast && (!card.prompt?.goal || stars > 0) && areAnswered(read, this.#answers);
    const where = { id: entry?.id ?? '', text, card: keyOf(place), isGoal: Boolean(this.#goal()) };
    /** @type {Progress} */
    const detail = { ...where, showsSolution: this.#showsSolution, isDone: isDone(), stars, answers: this.#answers };
    this.#host.dispatchEvent(new CustomEvent('lab-lesson', { detail, bubbles: true }));
    // The page may have added the answers of an earlier visit.
    if (!detail.isDone && isDone()) this.#announce(stars);
  }

  /** Makes the element open the run of the selected card. */
  #turn(showsSolution = false) {
    this.#showsSolution = showsSolution;
    this.isTurning = true;
    this.#options.reopen();
  }

  /** @param {string} tour */
  #toLesson(tour) {
    void this.#stage?.send({ do: 'open', scenario: null, script: '', tour });
  }

  /** The slides hide the stage's notices. @param {unknown} error */
  #report(error) {
    this.#stage?.showError(error);
    const note = this.#slides.container.querySelector('.slides-note');
    if (note) note.textContent = /** @type {Error} */ (error).message;
  }
}
