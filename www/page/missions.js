/**
 * The card of a mission: it states the goal, counts the user's actions and compares them with par.
 */

import { followMission, missionOf, missionScript, panelFor, starsFor } from '../run/mission.js';
import { doneWords, foundWords, hintsOf, scoreWords, starWords } from '../text/missions.js';
import { h, setText, show } from '../view/dom.js';
import { drawGuide, guideCard } from '../view/guide.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../engine/messages.js').Mission} Mission */

/**
 * Callbacks from the page. `open` shows a script's run at a moment, `done` records the stars earned, and `next` starts
 * the next mission.
 * @typedef {object} Page
 * @property {(script: string, at: string, isShown: boolean) => ConsensusLab} open
 * @property {() => void} onEnd - the user has closed the card
 * @property {(stars: number) => void} done
 * @property {() => void} next
 * @property {() => void} library
 */

/** @typedef {{element: ConsensusLab, mission: Mission, isShown: boolean, hints: number} & ReturnType<typeof partsOf>} Panel */

/** Events after which the mission's progress may have changed. */
const CHANGES = ['lab-framechange', 'lab-branch', 'lab-pause', 'lab-ended'];

function partsOf() {
  const { buttons, ...card } = guideCard('Lesson', 'Give up');
  const hint = h('p', { class: 'guide-hint', 'aria-live': 'polite' });
  const ask = h('button', { type: 'button' });
  const look = h('button', { type: 'button', text: 'Show me' });
  const again = h('button', { type: 'button' });
  const next = h('button', { type: 'button', class: 'guide-go', text: 'Next lesson' });
  const more = h('button', { type: 'button', text: 'All lessons' });
  card.container.classList.add('mission');
  card.text.after(hint);
  buttons.append(ask, look, again, more, next);
  return { ...card, hint, ask, look, again, next, more };
}

/**
 * A checker result and its search config.
 * @typedef {object} Find
 * @property {import('../engine/messages.js').HuntFound} found
 * @property {import('../engine/messages.js').HuntKnown['ending']} ending
 * @property {import('../engine/messages.js').Setup} setup
 * @property {import('../engine/messages.js').Parser} parser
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
 * Starts a mission.
 * @param {Mission} mission
 * @param {Page} page
 * @param {boolean} [isShown] - plays the solution, which earns no stars
 */
export async function takeMission(mission, page, isShown = false) {
  const wasHere = document.activeElement?.closest('.mission') !== null;
  const element = page.open(missionScript(mission, isShown), mission.from, isShown);
  /** @type {Panel} */
  const panel = { element, mission, isShown, hints: 0, ...partsOf() };
  const life = new AbortController();
  panel.end.addEventListener('click', () => {
    life.abort();
    panel.container.remove();
    page.onEnd();
  });
  panel.ask.addEventListener('click', () => {
    panel.hints += 1;
    draw(panel, standing);
    // Move focus off the button that was just hidden.
    if (panel.ask.hidden) panel.look.focus();
  });
  panel.look.addEventListener('click', () => void takeMission(mission, page, true));
  panel.again.addEventListener('click', () => void takeMission(mission, page));
  panel.next.addEventListener('click', page.next);
  panel.more.addEventListener('click', page.library);
  let standing = { actions: 0, spoiled: '', isDone: false };
  draw(panel, standing);
  element.append(panel.container);
  if (wasHere) (isShown ? panel.again : panel.ask).focus();

  const standingNow = followMission(await element.ready, mission);
  const look = () => {
    const before = standing;
    standing = standingNow();
    draw(panel, standing);
    if (before.isDone || !standing.isDone || standing.spoiled !== '') return;
    void element.pause();
    if (!isShown) page.done(starsFor(mission, standing.actions));
  };
  for (const name of CHANGES) element.addEventListener(name, look, { signal: life.signal });
  look();
  const command = /** @type {const} */ ({ do: 'panel', panel: panelFor(mission) });
  element.dispatchEvent(new CustomEvent('lab-command', { detail: { command } }));
  if (isShown) await element.play();
}

/** @param {Panel} panel @param {import('../run/mission.js').Standing} standing */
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
  setText(parts.end, isWon ? 'Explore freely' : 'Give up');
  setText(parts.hint, isWon ? '' : (all[hints - 1] ?? ''));
  setText(parts.ask, hints === 0 ? 'Hint' : `Next hint (${hints + 1} of ${all.length})`);
  show(parts.ask, !isShown && !isWon && hints < all.length);
  show(parts.look, !isShown && !isWon);
  setText(parts.again, isShown ? 'Try it yourself' : 'Start again');
  show(parts.again, isShown || actions > 0);
  for (const button of [parts.next, parts.more]) show(button, isWon && !isShown);
}
