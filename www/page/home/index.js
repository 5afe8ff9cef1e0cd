/**
 * The home screen. Each protocol's cluster is an ordinary run of the page. Once the visitor has changed it, it stays
 * until *Start again*: behind other runs, and across a reload. After that, and on a later visit, it is in the library.
 */

import { HomeCluster } from './cluster.js';
import { forgetCluster, keepCluster, keptCluster, storedKeyOf } from './kept.js';
import { homePart, loadHomes } from './screen.js';
import { inRun } from '../in-run.js';
import { OWN, isHome } from '../runs/runs.js';
import { entryOf, setScreen } from '../runs/screens.js';
import { setText, show } from '../../viewer/dom.js';

/** @typedef {import('../../lab/element/actions/declared-offers.js').Home} Home */

const DRAW_EVERY_MS = 500;

const LEADS = {
  real: 'Each node runs in a Web Worker of its own.',
  'no-workers': 'Web Workers did not start, so the nodes are simulated.',
  continued: 'Your cluster continues in the simulator.',
  branch: 'This branch is simulated. The main one goes on in Web Workers.',
  over: 'This cluster has stopped. Its tables remain.',
};

export class HomeScreen {
  #page;
  /** Null while another screen is shown. @type {HomeCluster | null} */
  #shown = null;
  #timer = 0;

  /** @param {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'autosave' | 'undo' | 'warn'>} page */
  constructor(page) {
    this.#page = page;
    inRun.again.addEventListener('click', () => this.#startAgain());
    window.addEventListener('pagehide', () => this.#keep());
    // A phone may discard a hidden page without `pagehide`.
    document.addEventListener('visibilitychange', () => document.hidden && this.#keep());
  }

  /** Shows a protocol's cluster, in the current entry of the browser's history. @param {string} key - '' for the first */
  async open(key) {
    const { runs, navigation, warn } = this.#page;
    const homes = await loadHomes();
    const home = homes.find((one) => one.key === key) ?? homes[0];
    if (!home) return warn('The home screen could not be loaded. Reload the page to try again.');
    if (key !== '' && key !== home.key)
      warn(`The home screen has no “${key}”: expected one of ${homes.map((one) => one.key).join(', ')}.`);
    const run = [runs.shown(), ...runs.others()].find(({ cluster }) => cluster?.home === home);
    if (run) {
      navigation.show(run);
      history.replaceState(entryOf(run), '');
      return;
    }
    const prerendered = home === homes[0] && runs.shown().element.querySelector('.prerendered');
    this.#start(home);
    if (prerendered) runs.shown().element.append(prerendered);
  }

  /** @param {Home} home */
  #start(home) {
    const { navigation, autosave, warn } = this.#page;
    const options = { scenario: OWN, startAt: '0s', past: keptCluster(home.key, warn), isInPlace: true };
    const run = navigation.open(`${home.script.join('\n')}\n`, options);
    const key = options.past && storedKeyOf(home.key);
    if (key) autosave.adopt(run, key);
    run.cluster = new HomeCluster(run.element, home);
    setScreen(run, 'home');
    history.replaceState(entryOf(run), '');
  }

  #startAgain() {
    const cluster = this.#shown;
    if (!cluster) return;
    const { runs, undo } = this.#page;
    const run = runs.shown();
    if (cluster.isChanged()) {
      run.hasWork = true;
      setScreen(run, 'tools');
      undo.offer(() => this.#returnTo(run, cluster));
    }
    run.cluster = null;
    forgetCluster(cluster.home.key);
    this.#start(cluster.home);
  }

  /** @param {import('../runs/runs.js').Run} run @param {HomeCluster} cluster - its own, before *Start again* */
  #returnTo(run, cluster) {
    run.cluster = cluster;
    setScreen(run, 'home');
    this.#page.navigation.show(run);
    history.replaceState(entryOf(run), '');
  }

  #keep() {
    const { runs, autosave } = this.#page;
    for (const run of [runs.shown(), ...runs.others()])
      if (run.cluster?.isChanged()) keepCluster(run.cluster, autosave.keyOf(run));
  }

  /** Follows the shown run, and goes on doing so while that is on this screen. */
  update() {
    clearTimeout(this.#timer);
    const run = this.#page.runs.shown();
    const cluster = isHome(run) ? (run.cluster ?? null) : null;
    if (cluster && cluster !== this.#shown) this.#enter(cluster);
    this.#shown = cluster;
    show(inRun.again, cluster !== null);
    if (!cluster) {
      setText(homePart('lead'), '');
      show(inRun.stored, false);
      return;
    }
    this.#timer = window.setTimeout(() => this.update(), DRAW_EVERY_MS);
    if (!document.hidden && cluster.isToReplace()) return this.#startAgain();
    const isOver = cluster.isOver();
    if (isOver && cluster.lab?.realTime?.isRunning) void cluster.stop();
    setText(homePart('lead'), LEADS[isOver && cluster.element.paused ? 'over' : cluster.mode]);
    inRun.again.classList.toggle('is-main', isOver);
  }

  /** @param {HomeCluster} cluster */
  #enter(cluster) {
    void cluster.toPresent();
    void this.#offerStoredRun();
  }

  /** The button is above the cards, because whatever is below a live cluster moves as that runs. */
  async #offerStoredRun() {
    const { autosave } = this.#page;
    const stored = await autosave.latest();
    show(inRun.stored, stored !== undefined && this.#shown !== null);
    if (!stored) return;
    inRun.stored.title = stored.record.title ?? '';
    inRun.stored.onclick = () => autosave.open(stored.key);
  }
}
