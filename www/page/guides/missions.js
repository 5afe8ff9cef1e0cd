/**
 * The card of a mission: it states the goal, counts the user's actions and compares them with par.
 */

import { followMission, missionOf, panelFor, starsFor } from '../../lab/run/guides/mission.js';
import { doneWords, foundWords, hintsOf, scoreWords, starWords } from '../../lab/text/missions.js';
import { h, setText, show } from '../../viewer/dom.js';
import { drawGuide, guideCard, sendCommand } from '../../lab/view/guide.js';

export { missionScript } from '../../lab/run/guides/mission.js';

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../lab/engine/messages.js').Mission} Mission */

/**
 * Callbacks from the page. `done` records the stars earned, and `next` starts the next mission.
 * @typedef {object} Page
 * @property {(withSolution: boolean) => void} restart
 * @property {(stars: number) => void} done
 * @property {() => void} next
 * @property {() => void} library
 */

/** @typedef {{element: ConsensusLab, mission: Mission, isShown: boolean, hints: number} & ReturnType<typeof partsOf>} Panel */

/** Events after which the mission's progress may have changed. */
const CHANGES = ['lab-framechange', 'lab-branch', 'lab-pause', 'lab-ended'];

function partsOf() {
  const card = guideCard();
  const hint = h('p', { class: 'guide-hint', 'aria-live': 'polite' });
  const ask = h('button', { type: 'button' });
  const look = h('button', { type: 'button', text: 'Show me' });
  const again = h('button', { type: 'button' });
  card.container.classList.add('mission');
  card.text.after(hint);
  card.buttons.prepend(ask, look, again);
  setText(card.go, 'Next lesson');
  return { ...card, hint, ask, look, again };
}

/**
 * A checker result and its search config.
 * @typedef {object} Find
 * @property {import('../../lab/engine/messages.js').Counterexample} found
 * @property {import('../../lab/engine/messages.js').SearchStatus['ending']} ending
 * @property {import('../../lab/engine/messages.js').Setup} setup
 * @property {import('../../lab/engine/messages.js').Parser} parser
 * @property {string[]} rules - the ids of the disabled rules
 */

/** Builds a mission whose goal is to reproduce a checker result. @param {Find} find @returns {Mission} */
export function missionFrom({ found, ending, setup, parser, rules }) {
  const mission = missionOf(found, ending, parser);
  const property = setup.properties.find(({ id }) => id === found.property)?.title ?? '';
  const off = setup.rules.filter(({ id }) => rules.includes(id));
  return { ...mission, ...foundWords(mission, property, off) };
}

/**
 * @param {ConsensusLab} element - the element that opens the mission's run
 * @param {{mission: Mission, isShown: boolean, hasFocus: boolean}} state - `isShown`: it plays the solution, which earns no stars
 * @param {Page} page
 */
export function createMissionCard(element, { mission, isShown, hasFocus }, page) {
  /** @type {Panel} */
  const panel = { element, mission, isShown, hints: 0, ...partsOf() };
  panel.ask.addEventListener('click', () => {
    panel.hints += 1;
    draw(panel, progress);
    // Move focus off the button that was just hidden.
    if (panel.ask.hidden) panel.look.focus();
  });
  panel.look.addEventListener('click', () => page.restart(true));
  panel.again.addEventListener('click', () => page.restart(false));
  panel.go.addEventListener('click', page.next);
  panel.more.addEventListener('click', page.library);
  let progress = { actions: 0, spoiled: '', isDone: false };
  draw(panel, progress);

  /** @param {import('../../lab/engine/messages.js').Lab} lab */
  const begin = async (lab) => {
    const progressNow = followMission(lab, mission);
    const look = () => {
      const before = progress;
      progress = progressNow();
      draw(panel, progress);
      if (before.isDone || !progress.isDone || progress.spoiled !== '') return;
      void element.pause();
      if (!isShown) page.done(starsFor(mission, progress.actions));
    };
    for (const name of CHANGES) element.addEventListener(name, look);
    look();
    await sendCommand(element, { do: 'panel', panel: panelFor(mission) });
    if (hasFocus) (isShown ? panel.again : panel.ask).focus({ preventScroll: true });
    if (isShown) await element.play();
  };
  // The element reports its own load errors.
  element.ready.then(begin, () => {});
  return panel.container;
}

/** @param {Panel} panel @param {import('../../lab/run/guides/mission.js').Progress} progress */
function draw({ element, mission, isShown, hints, ...parts }, { actions, spoiled, isDone }) {
  const isWon = isDone && spoiled === '';
  const all = hintsOf(mission, element.lab);
  const stars = isWon && !isShown ? `${starWords(starsFor(mission, actions))} ` : '';
  const task = isShown ? `This is one way. ${mission.text}` : mission.text;
  drawGuide(parts, {
    count: `${stars}${scoreWords(mission, actions)}`,
    title: isWon ? 'Solved' : mission.title,
    text: isWon ? doneWords(mission, actions) : spoiled === '' ? task : `${spoiled} Go back to before it.`,
  });
  setText(parts.hint, isWon ? '' : (all[hints - 1] ?? ''));
  setText(parts.ask, hints === 0 ? 'Hint' : `Next hint (${hints + 1} of ${all.length})`);
  show(parts.ask, !isShown && !isWon && hints < all.length);
  show(parts.look, !isShown && !isWon);
  setText(parts.again, isShown ? 'Try it yourself' : 'Start again');
  show(parts.again, isShown || actions > 0);
  for (const button of [parts.go, parts.more]) show(button, isWon && !isShown);
}
