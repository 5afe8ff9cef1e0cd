/**
 * Scripts as data. The core parses them; these functions look up and select the lines that it returns.
 */

import { TABLE_KEYWORDS } from './script-text.js';

/** @typedef {import('./shapes.js').ParsedScript} ParsedScript */
/** @typedef {import('./messages.js').Parser} Parser */

/** Every draw asks about the same few actions, so this many are remembered. */
const CACHED_MAX = 4096;

/**
 * A module's parser. It needs no run, and its results must not be changed.
 * @param {Parser} glue
 * @returns {Parser}
 */
export function parserOf({ parseScript, parseAction }) {
  /** @type {Map<string, import('./shapes.js').ScriptAction>} */
  const cached = new Map();
  return {
    parseScript,
    parseAction(line) {
      if (cached.size >= CACHED_MAX) cached.clear();
      const action = cached.get(line) ?? parseAction(line);
      cached.set(line, action);
      return action;
    },
  };
}

/** The first line with a keyword. @param {ParsedScript} script @param {string} keyword */
export const lineOf = ({ lines }, keyword) => lines.find((line) => line.keyword === keyword);

/** @param {ParsedScript} script @param {string[]} keywords - `table` stands for all lines of a table */
export function linesWithout({ lines }, keywords) {
  const omitted = keywords.includes('table') ? [...keywords, ...TABLE_KEYWORDS] : keywords;
  return lines.filter(({ keyword }) => !omitted.includes(keyword));
}

/** The actions of the `at` and `every` lines. @param {ParsedScript} script */
export const actionsIn = ({ lines }) => lines.flatMap(({ action }) => action ?? []);

/** The script that consists of these lines. @param {{text: string}[]} lines */
export const textOf = (lines) => lines.map(({ text }) => text).join('\n');

/** The seed of a script that sets none. The command line has the same, so every reader gets the author's run. */
export const DEFAULT_SEED = '1';

/**
 * Whether a run's script alone gives its seed. A saved run or the element's attribute can set another.
 * @param {Pick<import('./messages.js').Setup, 'seed' | 'parsed'>} setup
 */
export function hasScriptsSeed({ seed, parsed }) {
  return seed === DEFAULT_SEED || lineOf(parsed, 'seed') !== undefined;
}
