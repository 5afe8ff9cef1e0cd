/**
 * The runs that are open in the page, each in its own element. A run that is replaced stays paused and hidden, with its
 * branches and actions, until it is shown again or discarded.
 */

import { screenOf } from './screens.js';

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */

/**
 * What the page knows about a run besides its record. It is stored with the run.
 * @typedef {object} About
 * @property {string | null} scenario - the id that it was opened with; '' for the live cluster; null until it is
 *   determined after opening
 * @property {boolean} isEdited - the user wrote its script
 * @property {string | null} draft - the editor's text when the run was left, if that differed from its script
 * @property {import('../lessons/lessons.js').InLesson | null} lesson - the one that it belongs to
 * @property {import('../lessons/former-guide.js').FormerGuide | null} [guide] - the same in an entry from before 0.3
 * @property {boolean} isPresented - it was shown as slides
 * @property {boolean} isStory - it was shown as a story
 */

/**
 * `hasWork`: it is known to have the user's work. `given`: the number of actions with which it opened. `address`: the
 * URL fragment from when it was last shown. `cluster`: the home screen has started it. `isLinked`: the user has opened
 * a link to it, as opposed to reloading a page that had written its own.
 * @typedef {Omit<About, 'isPresented' | 'isStory' | 'guide'> & {id: number, element: ConsensusLab, hasWork: boolean, given: number | null,
 *   address: string, isLinked: boolean, cluster?: import('../home/cluster.js').HomeCluster | null}} Run
 */

/**
 * `onClose` is also called for a run that makes room for a newer one, which the user has not discarded.
 * @typedef {{onHide: (run: Run) => void, onClose: (run: Run, isDiscarded: boolean) => void}} Listener
 */

/**
 * @typedef {object} OpenOptions
 * @property {Run['scenario']} scenario
 * @property {boolean} isEdited
 * @property {string | null} seed - used unless the script sets one
 * @property {import('../../lab/run/open.js').Past | null} past - a saved run to restore
 * @property {string} startAt - the moment to pause at, or '' to play from the start
 * @property {boolean} [isNext] - the shown run stays in view until this one has opened
 * @property {import('../../lab/engine/plugins.js').Plugin} [plugin]
 */
/** @typedef {ReturnType<typeof createRuns>} Runs */

/** The `scenario` of a run that is neither a live cluster nor in the library. */
export const OWN = 'own';

const NEW_RUN = {
  scenario: null,
  isEdited: false,
  draft: null,
  lesson: null,
  hasWork: false,
  given: null,
  address: '',
  isLinked: false,
};

/** Each open run has its own workers, so beyond this number the oldest is closed, and remains only in the store. */
const RUNS_MAX = 8;
/** A run with more nodes terminates its workers when it is hidden. */
const NODES_KEPT_MAX = 8;

/** Attributes that belong to one run, and are not cloned. */
const REFLECTED = [
  'data-file',
  'data-story',
  'data-home',
  'engine',
  'data-address',
  'data-card',
  'data-lesson',
  'data-present',
  'tour',
  'ready',
  'paused',
  'failed',
  'hidden',
  'seed',
  'speed',
  'transport',
  'scenario',
  'src',
  'plugin',
  'frame',
  'start-at',
  'real-time',
  'view',
];

/** @param {ConsensusLab} first */
export function createRuns(first) {
  // The browser's history may have the ids of earlier page loads.
  let lastId = Date.now();
  /** @type {Run} */
  let shown = { ...NEW_RUN, id: lastId, element: first };
  /** All open runs, oldest first. */
  let all = [shown];
  /** @type {Listener | null} */
  let listener = null;
  document.addEventListener('lab-ready', ({ target }) => {
    const run = all.find(({ element }) => element === target);
    if (run) run.given ??= actionsOf(run).length;
  });

  /**
   * @param {string | null} text - the script, or null to open the run that the URL names
   * @param {OpenOptions} options
   */
  function open(text, { scenario, isEdited, seed, past, startAt, isNext = false, plugin }) {
    const element = /** @type {ConsensusLab} */ (shown.element.cloneNode(false));
    for (const name of REFLECTED) element.removeAttribute(name);
    // The script's editor stays open for the run that it starts.
    if (element.dataset['tool'] !== 'script') element.removeAttribute('data-tool');
    element.toggleAttribute('autoplay', startAt === '');
    if (startAt !== '') element.setAttribute('start-at', startAt);
    if (seed !== null) element.setAttribute('seed', seed);
    element.opener = shown.element.opener;
    element.past = past;
    element.pluginCode = plugin;
    if (text !== null) element.script = text;
    lastId += 1;
    const last = shown;
    listener?.onHide(last);
    shown = { ...NEW_RUN, id: lastId, element, scenario, isEdited };
    all.push(shown);
    for (const run of all) release(run.element);
    if (isWorthKeeping(last)) {
      putAside(last);
      if (isNext) keepInView(last.element, element);
      // The shown element comes first in the document.
      last.element.before(element);
    } else {
      last.element.replaceWith(element);
      close(last, false);
    }
    const oldest = all.find((run) => !run.cluster?.isChanged());
    if (all.length > RUNS_MAX && oldest) close(oldest, false);
  }

  /** Switches to an open run. @param {Run} wanted */
  function show(wanted) {
    if (wanted === shown) return;
    listener?.onHide(shown);
    putAside(shown);
    shown.element.before(wanted.element);
    for (const run of all) release(run.element);
    wanted.element.id = 'lab';
    wanted.element.hidden = false;
    if (!isWorthKeeping(shown)) close(shown, false);
    shown = wanted;
  }

  /** Closes a hidden run. @param {number} id */
  function discard(id) {
    const run = all.find((one) => one.id === id);
    if (run && run !== shown) close(run, true);
  }

  /** @param {Run} run @param {boolean} isDiscarded */
  function close(run, isDiscarded) {
    listener?.onClose(run, isDiscarded);
    run.element.remove();
    all = all.filter((one) => one !== run);
  }

  return {
    shown: () => shown,
    others: () => all.filter((run) => run !== shown).toReversed(),
    find: (/** @type {number} */ id) => all.find((run) => run.id === id),
    open,
    show,
    discard,
    listen(/** @type {Listener} */ given) {
      listener = given;
    },
  };
}

/** Whether it is on the home screen. @param {Run} run */
export function isHome(run) {
  return screenOf(run) === 'home';
}

/** Whether a run stays open behind the next one. @param {Run} run */
function isWorthKeeping(run) {
  return run.element.lab !== null && (!isHome(run) || run.cluster?.isChanged());
}

/** @param {Run} run */
function actionsOf({ element }) {
  return /** @type {import('../../lab/run/saved/journal.js').JournalledLab | null} */ (element.lab)?.actions() ?? [];
}

/**
 * Whether closing a run would lose something: the user's script, or an action.
 * @param {Run} run
 */
export function hasWork(run) {
  const { given } = run;
  const actions = given === null ? [] : actionsOf(run).slice(given);
  const { realTime } =
    /** @type {import('../../lab/run/saved/journal.js').JournalledLab | null} */ (run.element.lab) ?? {};
  const hasActed = realTime?.hasActed || run.cluster?.isChanged();
  return run.hasWork || hasActed || run.isEdited || run.draft !== null || actions.length > 0;
}

/** @param {Run} run @returns {About} */
export function aboutOf({ scenario, isEdited, draft, lesson, element }) {
  const isStory = screenOf({ element }) === 'story';
  return { scenario, isEdited, draft, lesson, isStory, isPresented: element.hasAttribute('data-present') };
}

/**
 * Until the next element has opened, page.css shows an inert one in its place, although it is hidden.
 * @param {ConsensusLab} element
 * @param {ConsensusLab} next
 */
function keepInView(element, next) {
  element.inert = true;
  for (const type of ['lab-ready', 'lab-error']) next.addEventListener(type, () => release(element), { once: true });
}

/** @param {ConsensusLab} element */
function release(element) {
  element.inert = false;
}

/** @param {Run} run */
function putAside({ element, cluster }) {
  const stop = async (/** @type {import('../../lab/engine/messages.js').Lab} */ lab) => {
    await element.pause();
    if (cluster?.isChanged()) cluster.leave();
    else await /** @type {import('../../lab/run/saved/journal.js').JournalledLab} */ (lab).realTime?.stop();
    // A few large clusters would exhaust the browser's memory for workers. Workers are respawned on demand.
    if (element.hidden && lab.frame().rows.length > NODES_KEPT_MAX) await lab.rest();
  };
  // Pausing an element that has failed would open it again, with the address of another run.
  element.ready.then(stop).catch(() => {});
  element.hidden = true;
  element.removeAttribute('id');
}
