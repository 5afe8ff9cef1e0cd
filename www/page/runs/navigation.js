/** Opens runs and switches between them, with their entries in the browser's history. */

import { byId } from '../by-id.js';
import { pagePlugin } from './core-query.js';
import { OWN } from './runs.js';
import { entryOf } from './screens.js';

/** @typedef {import('../../lab/engine/plugins.js').Plugin} Plugin */
/**
 * `isInPlace`: the browser's history has the run's entry already.
 * @typedef {Partial<import('./runs.js').OpenOptions> & {isInPlace?: boolean}} Options
 */

export class Navigation {
  #runs;
  #editor;
  #onShow;

  /**
   * @param {import('./runs.js').Runs} runs
   * @param {{text: () => string, draft: () => string | null}} editor
   * @param {() => void} onShow - another run is shown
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

  /** Opens a script of the user's own. @param {string} script @param {Options} [options] */
  openOwn(script, options) {
    return this.open(script, { isEdited: true, scenario: OWN, ...options });
  }

  /** Opens a run at its failure. @param {string} script @param {Plugin} [plugin] */
  openAtFailure(script, plugin) {
    return this.openOwn(script, { plugin, startAt: 'first-failure' });
  }

  /** Switches to an open run, as it was left. @param {import('./runs.js').Run} run */
  show(run) {
    this.#leave(null);
    this.#runs.show(run);
    this.#onShow();
  }

  #addEntry() {
    history.pushState(entryOf(this.#runs.shown()), '', location.pathname + location.search);
  }

  /** @param {string | null} next - a script that is being run is no longer a draft */
  #leave(next) {
    byId('diagnostic').hidden = true;
    this.#runs.shown().draft = next === this.#editor.text() ? null : this.#editor.draft();
  }
}
