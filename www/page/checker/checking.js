/**
 * Connects the model checker to the page: the current run, and the runs that it finds. The panels are
 * loaded on first use.
 */

import { homeOf } from '../../lab/run/homes.js';
import { sendCommand } from '../../lab/view/send-command.js';

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */

/**
 * @typedef {object} Page
 * @property {HTMLElement} container - the container of the checker panel
 * @property {() => ConsensusLab} shown
 * @property {(script: string) => void} run - opens a script in place of the current run
 * @property {(script: string) => void} runToFailure - the same, and stops at its failure
 * @property {(find: import('../../lab/run/lessons/found-goal.js').Find) => Promise<void>} takeAsLesson - turns a result into a lesson with a goal
 * @property {() => Promise<void>} copyLink - copies the current run's link
 * @property {(words: string) => void} notify
 */

const NO_CHECKER = 'The checker could not be loaded. Check the connection and try again.';

/** @param {Page} page */
export function createChecking({ container, shown, run, runToFailure, takeAsLesson, copyLink, notify }) {
  /** @type {Promise<ReturnType<typeof import('./checker.js').createChecker>> | null} */
  let checker = null;

  /** @param {unknown} error */
  const reportError = (error) => notify(`That could not be done: ${error instanceof Error ? error.message : error}`);

  function forget() {
    checker = null;
    notify(NO_CHECKER);
  }

  /** Updates the open panel for the current run. */
  function fill() {
    const { lab } = shown();
    if (container.hidden || !lab) return;
    checker ??= import('./checker.js').then(({ createChecker }) =>
      createChecker({
        container,
        play: playToFailure,
        show: (script, frame) => void showOutcome(playToFailure(script), frame).catch(reportError),
        compare: (script, rules, search) => void compareWith(play(script), rules, search).catch(reportError),
        challenge: (find) => void takeAsLesson(find).catch(reportError),
        share: (script) => void showOutcome(playToFailure(script)).then(copyLink).catch(reportError),
      }),
    );
    const moment = () => momentOf(shown());
    const rulesAt = (/** @type {number} */ frame) => lab.frame({ frame }).rules;
    const rules = { enabled: rulesAt(lab.status().frame), atStart: rulesAt(0) };
    Promise.all([checker, homeOf({ lab, isFree: shown().isFree })])
      .then(([panel, own]) => panel.show({ setup: lab.setup, parser: lab, ...rules, own, moment }))
      .catch(forget);
  }

  /** @param {boolean} isOpen */
  function open(isOpen) {
    if (container.hidden !== isOpen) return;
    container.hidden = !isOpen;
    if (isOpen) fill();
    else checker?.then((panel) => panel.stop(), forget);
  }

  /** Opens a script. The panel keeps its results. @param {string} script */
  function play(script) {
    run(script);
    return shown();
  }

  /** @param {string} script */
  function playToFailure(script) {
    runToFailure(script);
    return shown();
  }

  document.addEventListener('lab-ruleschange', ({ target }) => target === shown() && fill());
  document.addEventListener('lab-ready', () => offerKnowledge(shown(), notify));
  return { fill, open, play };
}

/** A run's current position, in the checker's format. @param {ConsensusLab} element */
function momentOf({ script, frame, status }) {
  return { script, moment: { frame, timeMs: Math.floor(status?.timeMs ?? 0) } };
}

/** Adds the “Who knows what” section to a run. @param {ConsensusLab} element @param {Page['notify']} notify */
function offerKnowledge(element, notify) {
  if (element.querySelector('.knowledge')) return;
  const container = Object.assign(document.createElement('details'), { className: 'knowledge', slot: 'relations' });
  container.append(Object.assign(document.createElement('summary'), { textContent: 'Who knows what' }));
  const moment = () => momentOf(element);
  container.addEventListener('toggle', () => {
    import('./knowledge.js')
      .then(({ followKnowledge }) => container.children.length === 1 && followKnowledge(container, element, moment))
      .catch(() => notify(NO_CHECKER));
  });
  element.append(container);
}

/**
 * Runs a search result to its end, and shows a frame, or else its violation if it has one.
 * @param {ConsensusLab} element
 * @param {number} [frame]
 */
async function showOutcome(element, frame) {
  element.removeAttribute('autoplay');
  const lab = await element.ready;
  await lab.finish();
  await element.seek(frame ?? lab.mainFailure() ?? '100%');
}

/**
 * Plays a counterexample with the rules off and on, and opens a comparison at the first difference.
 * @param {ConsensusLab} element
 * @param {string[]} rules - the ids of the disabled rules
 * @param {import('../../lab/view/failure/compare.js').Search} search
 */
async function compareWith(element, rules, search) {
  element.removeAttribute('autoplay');
  const lab = await element.ready;
  await lab.finish();
  await element.seek(0);
  for (const rule of rules) await element.act(`rule ${rule} on`);
  const { branch } = await lab.finish();
  const { conduct } = await lab.compare(0, branch);
  await element.show(0, conduct?.[0]);
  await sendCommand(element, { do: 'compare', a: 0, b: branch, search });
}
