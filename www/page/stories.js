/**
 * The buttons below a story's description. “Break it” replays the story on a branch without the rules that it is about.
 */

import { storiesIn } from './catalog.js';
import { list } from '../text/format.js';
import { h, setText } from '../view/dom.js';
import { sendCommand } from '../view/guide.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */

/** Identifies the broken branch, also after a reload. */
const BROKEN = 'Broken';

/**
 * Adds the buttons to an element that has opened a story or a scene of a talk.
 * @param {ConsensusLab} element
 * @param {import('./catalog.js').Scenario[]} scenarios
 * @param {string} id - of the element's scenario
 * @param {{choose: (id: string) => void, warn: (words: string) => void}} page
 */
export function showStory(element, scenarios, id, { choose, warn }) {
  const { story, protocol, nextScene } = scenarios.find((one) => one.id === id) ?? {};
  element.toggleAttribute('data-story', story !== undefined);
  if (!(story || nextScene) || element.querySelector(':scope > .story-buttons')) return;
  const row = h('p', { class: 'story-buttons', slot: 'story' });
  if (story && story.breaks.length > 0) row.append(...breaker(element, story.breaks, warn));
  const next = story ? storiesIn(scenarios, protocol)[story.place + 1]?.id : nextScene;
  if (next) {
    const button = h('button', { type: 'button', class: 'plain', text: story ? 'Next story' : 'Next scene' });
    button.addEventListener('click', () => choose(next));
    row.append(button);
  }
  element.append(row);
}

/**
 * The button that goes between the working and the broken branch, and the sentence beside it.
 * @param {ConsensusLab} element
 * @param {string[]} ids - the rules to turn off
 * @param {(words: string) => void} warn
 */
function breaker(element, ids, warn) {
  const rules = element.lab?.setup.rules.filter(({ id }) => ids.includes(id)) ?? [];
  const titles = list(rules.map(({ title }) => `“${title}”`));
  const button = h('button', { type: 'button', class: 'main-button' });
  const words = h('span', { 'aria-live': 'polite' });
  const brokenBranch = () => element.status?.branches.find(({ name }) => name === BROKEN)?.id;
  let isBusy = false;

  function draw() {
    const isBroken = element.branch === brokenBranch();
    setText(button, isBroken ? 'Repair it' : 'Break it');
    setText(words, `${isBroken ? 'This is the story' : 'Replays the story'} without ${titles}.`);
  }

  async function toggle() {
    const branch = brokenBranch();
    if (element.branch === branch) {
      await element.show(0);
      return sendCommand(element, { do: 'finish' });
    }
    if (branch === undefined) {
      // A run forks only where it has a future.
      await sendCommand(element, { do: 'finish' });
      await sendCommand(element, { do: 'replay-with', lines: ids.map((id) => `rule ${id} off`), name: BROKEN });
      await sendCommand(element, { do: 'rename', branch: element.branch, name: BROKEN });
    } else await element.show(branch);
    await element.seek({ marker: 'failure' });
  }

  button.addEventListener('click', async () => {
    if (isBusy) return;
    isBusy = true;
    await toggle().catch(({ message }) => warn(message));
    isBusy = false;
    draw();
  });
  element.addEventListener('lab-framechange', draw);
  draw();
  return [button, words];
}
