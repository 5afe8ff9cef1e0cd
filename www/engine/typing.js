/**
 * The editor module: script diagnostics and completion for all protocols, and the figure renderer. The page loads it
 * when the editor or the export menu is opened.
 */

import load, * as core from '../../pkg/editor/core.js';

/** @typedef {import('./messages.js').Diagnostic} Diagnostic */
/** @typedef {import('./messages.js').Completion} Completion */

const MODULE = new URL('../../pkg/editor/core_bg.wasm', import.meta.url);

/** @type {Promise<unknown> | undefined} */
let loaded;

/**
 * Asks the core, which is loaded once a page. One that has broken is replaced, one that did not come is fetched again.
 * @template T
 * @param {() => T} question
 */
async function ask(question) {
  loaded ??= load({ module_or_path: MODULE });
  await loaded.catch((error) => {
    loaded = undefined;
    throw error;
  });
  try {
    return question();
  } catch (error) {
    core.__wbg_reset_state();
    throw error;
  }
}

/**
 * Asks the custom core if the script is for it, and otherwise the editor module.
 * @template T
 * @param {string} script
 * @param {string} url - of the custom core; may be empty
 * @param {(editor: Pick<typeof core, 'diagnose' | 'complete'>) => T} question
 */
async function askAbout(script, url, question) {
  const glue = url ? await import('./lab.js').then(({ customGlueFor }) => customGlueFor(script, url)) : null;
  return glue ? question(glue) : ask(() => question(core));
}

/**
 * All that is wrong with a script, as an editor marks it.
 * @param {string} script
 * @param {string} [url] - of a custom core
 */
export function diagnose(script, url = '') {
  // A letter with its accent is one character, however it was typed.
  return askAbout(script, url, (editor) => /** @type {Diagnostic[]} */ (editor.diagnose(script.normalize('NFC'))));
}

/**
 * What may stand at a character of a script's line, both from 1, in place of the word that ends there.
 * @param {string} script
 * @param {number} line
 * @param {number} column
 * @param {string} [url] - of a custom core
 */
export function complete(script, line, column, url = '') {
  return askAbout(script, url, (editor) => /** @type {Completion[]} */ (editor.complete(script, line, column)));
}

/**
 * @typedef {Pick<typeof core, 'tableHtml' | 'tableMarkdown' | 'escapeMarkdown' | 'tableSvg' | 'pictureSvg' |
 *   'spaceTimeSvg'>} Renderer
 */

/**
 * Calls the figure renderer, Rust's `lab::figure`.
 * @template T
 * @param {(renderer: Renderer) => T} use
 */
export function render(use) {
  return ask(() => use(core));
}
