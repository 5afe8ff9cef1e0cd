/** Opens runs and switches between them, with their entries in the browser's history. */

import { byId } from './by-id.js';
import { pagePlugin } from './core-query.js';
import { OWN } from './runs.js';
import { entryOf, screenOf, setScreen } from './screens.js';
import { sendCommand } from '../view/guide.js';

/** @typedef {import('../engine/plugins.js').Plugin} Plugin */
/**
 * `isInPlace`: the browser's history has the run's entry already.
 * @typedef {Partial<import('./runs.js').Opening> & {isInPlace?: boolean}} Options
 */

export class Navigation {
  #runs;
  #editor;
  #onShow;

  /**
   * @param {import('./runs.js').Runs} runs
   * @param {{text: () => string, draft: () => string | null}} editor
   * @param {() => void} onShow - another run or another screen is shown
   */
  constructor(runs, editor, onShow) {
    this.#runs = runs;
    this.#editor = editor;
    this.#onShow = onShow;
  }

  /**
   * Opens another run. The shown one stays open behind it.
   * @param {string | null} text - null if the address or the element's attributes will name the script
   * @param {Options} [options]
   */
  open(text, { isInPlace, ...options } = {}) {
    this.#leave(text);
    // An empty script would open the plug-in, and not the default protocol.
    const plugin = options.plugin ?? (text?.trim() ? pagePlugin() : undefined);
    this.#runs.open(text, { scenario: null, isEdited: false, seed: null, past: null, startAt: '', ...options, plugin });
    const run = this.#runs.shown();
    if (isInPlace) history.replaceState(entryOf(run), '');
    else this.#addEntry();
    // An element opens its run only near the viewport.
    scrollTo(0, 0);
    // The caller may still choose the run's screen.
    queueMicrotask(this.#onShow);
    return run;
  }

  /** Opens a run in the view that the user has chosen in the workbench. @param {string} text @param {Options} options */
  openInSameView(text, options) {
    const before = this.#runs.shown();
    const tab = before.guide || screenOf(before) !== 'tools' ? undefined : before.element.shownView?.tab;
    const run = this.open(text, options);
    if (tab && tab !== 'state') run.element.setAttribute('view', tab);
    // A scenario's tables are all there at once, and are read from the first.
    if (tab === 'over-time' && run.scenario) run.element.autoplay = false;
    return run;
  }

  /** Opens a script of the user's own. @param {string} script @param {Options} [options] */
  openOwn(script, options) {
    return this.open(script, { isEdited: true, scenario: OWN, ...options });
  }

  /** Opens a run on the steps of its failure. @param {string} script @param {Plugin} [plugin] */
  openAtFailure(script, plugin) {
    const run = this.openOwn(script, { plugin, startAt: 'first-failure' });
    run.element.setAttribute('view', 'over-time');
    return run;
  }

  /**
   * Switches to an open run, as it was left.
   * @param {import('./runs.js').Run} run
   * @param {import('./screens.js').Screen} [screen]
   */
  show(run, screen = screenOf(run)) {
    this.#leave(null);
    this.#runs.show(run);
    setScreen(run, screen);
    this.#onShow();
  }

  /** Shows the run of the home screen or of a story in the workbench. Back returns. */
  showTools() {
    const run = this.#runs.shown();
    if (screenOf(run) === 'tools') return;
    this.show(run, 'tools');
    this.#addEntry();
  }

  #addEntry() {
    history.pushState(entryOf(this.#runs.shown()), '', location.pathname + location.search);
  }

  /** @param {string | null} next - a script that is being run is no longer a draft */
  #leave(next) {
    byId('diagnostic').hidden = true;
    const run = this.#runs.shown();
    if (screenOf(run) === 'tools') run.draft = next === this.#editor.text() ? null : this.#editor.draft();
  }
}

/** Makes a run that is opening pause at its first failure. @param {import('./runs.js').Run} run */
export function stopAtFailure({ element }) {
  const command = /** @type {const} */ ({ do: 'pause-on', pause: 'failure', isOn: true });
  element.addEventListener('lab-ready', () => void sendCommand(element, command), { once: true });
}
