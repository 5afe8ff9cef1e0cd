/**
 * Script diagnostics and completion for all protocols, and the figure renderer. The page loads their module
 * when the editor or the export menu is opened.
 */

import { isAtProtocol } from './script-text.js';
import { plugins } from '../../../pkg/wasm/protocols.js';
import { loadTools } from './cores.js';

/** @typedef {import('./messages.js').Diagnostic} Diagnostic */
/** @typedef {import('./messages.js').Completion} Completion */
/** A custom core's URL, a plug-in, or empty. @typedef {import('./messages.js').Setup['core']} Custom */

/**
 * Calls the built-in tools, loading them on first use. A crashed instance is reset.
 * @template T
 * @param {(tools: import('./cores.js').LoadedCore['glue']) => T} question
 */
async function ask(question) {
  const tools = await loadTools();
  try {
    return question(tools);
  } catch (error) {
    if (error instanceof Error) tools.__wbg_reset_state();
    throw error;
  }
}

/**
 * Calls the custom core or the plug-in if it handles the script, and otherwise the built-in tools.
 * @template T
 * @param {string} script
 * @param {Custom} url
 * @param {(editor: Pick<import('./cores.js').LoadedCore['glue'], 'diagnose' | 'complete'>) => T} question
 */
async function askAbout(script, url, question) {
  const glue = await import('./lab.js').then(({ customGlueFor }) => customGlueFor(script, url));
  return glue ? question(glue) : ask(question);
}

/**
 * Returns a script's errors and warnings.
 * @param {string} script
 * @param {Custom} [url]
 */
export async function diagnose(script, url = '') {
  // Normalize so that an accented letter counts as one column, however it was typed.
  /** @type {Diagnostic[]} */
  const all = await askAbout(script, url, (editor) => editor.diagnose(script.normalize('NFC')));
  const { withShipped } = await import('./lab.js');
  return Promise.all(all.map(withShipped));
}

/**
 * Returns completions for the word that ends at a position. `line` and `column` are 1-based.
 * @param {string} script
 * @param {number} line
 * @param {number} column
 * @param {Custom} [url]
 */
export async function complete(script, line, column, url = '') {
  /** @type {Completion[]} */
  const offers = await askAbout(script, url, (editor) => editor.complete(script, line, column));
  // No module lists the shipped plug-ins beside its own protocols.
  const isProtocol = isAtProtocol(script, line, column);
  const others = plugins.filter(({ key }) => isProtocol && offers.every(({ word }) => word !== key));
  return [...offers, ...others.map(({ key, title }) => ({ word: key, help: title, insert: key }))];
}

/**
 * @typedef {Pick<import('./cores.js').LoadedCore['glue'], 'tableHtml' | 'pictureSvg' |
 *   'spaceTimeSvg' | 'cardsSvg' | 'cardsHtml' | 'cardsMarkdown'>} Renderer
 */

/**
 * Calls the figure renderer, Rust's `lab::figure`.
 * @template T
 * @param {(renderer: Renderer) => T} use
 */
export function render(use) {
  return ask(use);
}
