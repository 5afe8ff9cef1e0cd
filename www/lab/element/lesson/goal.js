/**
 * The panel above the cards of a goal. It states the task, counts the reader's actions, and says when the goal is met.
 */

import { attemptAt, panelFor, playSolution, starsFor } from '../../run/lessons/goal.js';
import { doneWords, hintsOf, scoreWords, starWords } from '../../text/goals.js';
import { h, setText, show } from '../../../viewer/dom.js';
import { emphasised } from '../../../viewer/slides/prompt.js';

/** @import { Needs } from '../needs.js' */
/**
 * `start` is the frame at which the reader takes over. A solution that is shown earns no stars.
 * @typedef {{goal: import('../../engine/shapes.js').LessonGoal, words: string, start: number, showsSolution: boolean}} Task
 */
/**
 * @typedef {object} Lesson
 * @property {(withSolution: boolean) => void} restart
 * @property {(stars: number) => void} onMet
 * @property {string} summary - the lesson's, if the goal ends it
 * @property {(() => void) | null} back - to the card before the goal
 * @property {{label: string, go: () => void} | null} next
 */

/** @param {string} text @param {() => unknown} go */
function pressed(text, go) {
  const button = h('button', { type: 'button', class: 'button', text });
  button.addEventListener('click', go);
  return button;
}

/** @param {Needs<'root' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'send' | 'showError'>} needs @param {Task} task @param {Lesson} lesson */
export function createGoal(needs, { goal, words, start, showsSolution }, lesson) {
  const { root, lab, exclusive, shown, layout, send, showError, signal } = needs;
  const hints = hintsOf(goal, lab);
  let hintsGiven = 0;
  /** @type {import('../../run/lessons/goal.js').Attempt} */
  let attempt = { actions: 0, spoiled: '', metAt: null };
  const [score, text] = [h('b', { class: 'goal-score' }), h('span')];
  const hint = h('p', { class: 'goal-hint', 'aria-live': 'polite' });
  const summary = h('p', { class: 'goal-summary' }, h('b', { text: 'In short: ' }), ...emphasised(lesson.summary, []));
  const buttons = {
    back: pressed('Back', () => lesson.back?.()),
    hint: pressed('', () => {
      hintsGiven += 1;
      draw();
      if (buttons.hint.hidden) buttons.solution.focus();
    }),
    solution: pressed('Show me', () => lesson.restart(true)),
    again: pressed(showsSolution ? 'Try it yourself' : 'Start again', () => lesson.restart(false)),
    next: pressed(lesson.next?.label ?? '', () => lesson.next?.go()),
  };
  const panel = h(
    'section',
    { class: 'goal', 'aria-label': 'Goal' },
    h('div', {}, h('p', { role: 'status' }, score, ' ', text), hint, summary),
    h('div', { class: 'goal-buttons' }, ...Object.values(buttons)),
  );
  layout.goal.append(panel);
  layout.body.toggleAttribute('data-goal', true);

  const isWon = () => attempt.metAt !== null && attempt.spoiled === '' && !showsSolution;
  function draw() {
    const { actions, spoiled } = attempt;
    const state = isWon() ? `Solved ${starWords(starsFor(goal, actions))}` : `Goal · ${scoreWords(goal, actions)}`;
    panel.classList.toggle('is-solved', isWon());
    setText(score, showsSolution ? 'One solution' : state);
    setText(text, isWon() ? doneWords(goal, actions) : spoiled ? `${spoiled} Go back to before it.` : words);
    setText(hint, isWon() ? '' : (hints[hintsGiven - 1] ?? ''));
    setText(buttons.hint, hintsGiven === 0 ? 'Hint' : `Next hint (${hintsGiven + 1} of ${hints.length})`);
    show(summary, lesson.summary !== '' && (isWon() || showsSolution));
    show(buttons.back, lesson.back !== null);
    show(buttons.hint, !showsSolution && !isWon() && hintsGiven < hints.length);
    show(buttons.solution, !showsSolution && !isWon() && goal.solution.length > 0);
    show(buttons.again, showsSolution || actions > 0);
    // A reader who cannot meet the goal must still get on.
    show(buttons.next, lesson.next !== null && (isWon() || showsSolution || goal.solution.length === 0));
  }

  let [judged, isJudging] = ['', false];
  async function judge() {
    const extent = () => `${lab.status().branch} ${lab.status().frames}`;
    if (isJudging || signal.aborted || judged === extent()) return;
    isJudging = true;
    const wasWon = isWon();
    try {
      attempt = await exclusive(() => {
        judged = extent();
        return attemptAt(lab, goal, start);
      });
    } finally {
      isJudging = false;
    }
    draw();
    if (isWon() && !wasWon) {
      lesson.onMet(starsFor(goal, attempt.actions));
      await showFrame(attempt.metAt ?? 0);
    }
    await judge();
  }

  /** @param {number} frame */
  async function showFrame(frame) {
    await send({ do: 'pause' });
    await send({ do: 'seek', frame });
    await send({ do: 'tab', tab: shown.tab });
  }

  async function showSolution() {
    const frame = await exclusive(() => playSolution(lab, goal, start));
    if (frame !== null && !signal.aborted) await showFrame(frame);
  }

  draw();
  if (showsSolution) return void showSolution().catch(showError);
  shown.onGoalDraw = () => void judge().catch(showError);
  const hadFocus = root.host.matches(':focus-within');
  void send({ do: 'panel', panel: panelFor(goal, lab) }).then(async () => {
    // The sheet would cover the task.
    if (!shown.isWide) await send({ do: 'tools', isOpen: false });
    if (hadFocus) buttons.hint.focus({ preventScroll: true });
  });
}
