/**
 * What ties the checker to the page: its button and the shown run come in, what it finds goes out as runs. Its panels
 * are loaded when somebody first opens them.
 */

import { withPlainTitle } from '../text/about.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */

/**
 * @typedef {object} Page
 * @property {HTMLElement} room - of the panel that looks for a failure
 * @property {HTMLElement} opener
 * @property {() => ConsensusLab} shown
 * @property {(script: string) => void} run - it takes the place of the shown run
 * @property {(find: import('./missions.js').Find) => Promise<void>} takeMission - makes one of it
 * @property {() => Promise<void>} copyLink - of the shown run
 * @property {(words: string) => void} say
 */

const NO_CHECKER = 'The checker could not be loaded. Check the connection and try again.';

/** @param {Page} page */
export function createChecking({ room, opener, shown, run, takeMission, copyLink, say }) {
  /** @type {Promise<ReturnType<typeof import('./checker.js').createChecker>> | null} */
  let checker = null;

  /** @param {unknown} error */
  const tellFailure = (error) => say(`That could not be done: ${error instanceof Error ? error.message : error}`);

  function forget() {
    checker = null;
    say(NO_CHECKER);
  }

  /** The open panel offers the rules of the shown run. */
  function fill() {
    const { lab } = shown();
    if (room.hidden || !lab) return;
    checker ??= import('./checker.js').then(({ createChecker }) =>
      createChecker({
        room,
        play,
        compare: (script, rules) => void compareWith(play(script), rules).catch(tellFailure),
        challenge: (find) => {
          open(false);
          takeMission(find).catch(tellFailure);
        },
        share: (script) => void play(script).ready.then(copyLink).catch(tellFailure),
      }),
    );
    const moment = () => momentOf(shown());
    checker.then((panel) => panel.show({ setup: lab.setup, standing: lab.frame().rules, moment })).catch(forget);
  }

  /** @param {boolean} isOpen */
  function open(isOpen) {
    if (room.hidden !== isOpen) return;
    room.hidden = !isOpen;
    opener.setAttribute('aria-expanded', String(isOpen));
    if (isOpen) fill();
    else checker?.then((panel) => panel.stop(), forget);
  }

  /** The run is to be seen; what was found is still there when the panel is opened again. @param {string} script */
  function play(script) {
    open(false);
    const setup = shown().lab?.setup;
    run(setup ? withPlainTitle(script, setup) : script);
    return shown();
  }

  opener.addEventListener('click', () => open(Boolean(room.hidden)));
  document.addEventListener('lab-ready', () => offerKnowledge(shown(), say));
  return { fill, open, play };
}

/** Where a run stands, as the checker is told. @param {ConsensusLab} element */
function momentOf({ script, frame, status }) {
  return { script, moment: { frame, timeMs: Math.floor(status?.timeMs ?? 0) } };
}

/** Puts “Who knows what” into a run. @param {ConsensusLab} element @param {Page['say']} say */
function offerKnowledge(element, say) {
  if (element.querySelector('.knowledge')) return;
  const room = Object.assign(document.createElement('details'), { className: 'knowledge', slot: 'relations' });
  room.append(Object.assign(document.createElement('summary'), { textContent: 'Who knows what' }));
  const moment = () => momentOf(element);
  room.addEventListener('toggle', () => {
    import('./knowledge.js')
      .then(({ followKnowledge }) => room.children.length === 1 && followKnowledge(room, element, moment))
      .catch(() => say(NO_CHECKER));
  });
  element.append(room);
}

/**
 * What breaks without a rule is played as it is, then with the rule on, and opened where the two part.
 * @param {ConsensusLab} element
 * @param {string[]} rules - their ids
 */
async function compareWith(element, rules) {
  element.removeAttribute('autoplay');
  const lab = await element.ready;
  await lab.finish();
  await element.seek(0);
  for (const rule of rules) await element.act(`rule ${rule} on`);
  const { branch } = await lab.finish();
  const { conduct } = await lab.compare(0, branch);
  await element.show(0, conduct?.[0]);
  await element.compare(0, branch);
}
