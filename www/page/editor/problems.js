/**
 * Lists a script's diagnostics, with links to their positions and quick fixes.
 */

import { pageCore } from '../runs/core-query.js';
import { count } from '../../lab/text/format.js';
import { h, setText } from '../../viewer/dom.js';

/** @typedef {import('../../lab/engine/messages.js').Diagnostic} Diagnostic */

/** Debounce delay for checking the script. */
const PAUSE_MS = 300;

/**
 * The half-open range of a diagnostic in the text. Without a column it covers the whole line.
 * @param {string} text
 * @param {Pick<Diagnostic, 'line' | 'column' | 'to'>} diagnostic
 * @returns {[number, number]}
 */
export function rangeOf(text, { line, column, to }) {
  const lines = text.split('\n');
  const place = Math.min(line ?? 1, lines.length) - 1;
  const start = lines.slice(0, place).reduce((length, one) => length + one.length + 1, 0);
  const here = lines[place] ?? '';
  if (column === null) return [start, start + here.length];
  const from = start + lengthUpTo(here, column);
  return [from, Math.max(from, start + lengthUpTo(here, to ?? column))];
}

/**
 * Converts a column to a string offset. The core counts characters after NFC normalization, so a letter and its
 * combining accent are one column.
 * @param {string} line
 * @param {number} column - 1-based
 */
function lengthUpTo(line, column) {
  let [characters, length] = [0, 0];
  for (const [sign] of line.matchAll(/\P{M}\p{M}*|\p{M}+/gu)) {
    if (characters >= column - 1) break;
    characters += [...sign.normalize('NFC')].length;
    length += sign.length;
  }
  return length;
}

/**
 * Maintains the list of diagnostics, and marks them in the field.
 * @param {HTMLElement} container
 * @param {import('./script-field.js').ScriptField} field
 */
export function createProblems(container, field) {
  const total = h('p', { role: 'status' });
  const list = h('ol');
  container.append(total, list);
  /** @type {Diagnostic[]} */
  let shown = [];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let waiting;
  const placeOf = (/** @type {Diagnostic} */ problem) => rangeOf(field.text(), problem);

  async function check() {
    const text = field.text();
    // If the editor's module fails to load, running the script still reports errors.
    const found = await import('../../lab/engine/editor.js')
      .then(({ diagnose }) => diagnose(text, pageCore()))
      .catch(() => []);
    if (text !== field.text()) return;
    shown = found;
    setText(total, totalOf(shown));
    list.replaceChildren(...shown.map(itemOf));
    field.mark(
      shown.map((problem) => {
        const [from, to] = placeOf(problem);
        return { from, to, message: problem.message, isWarning: problem.isWarning };
      }),
    );
  }

  /** @param {Diagnostic} problem */
  function itemOf(problem) {
    const { line, message, nearest, isWarning } = problem;
    const place = h('button', { type: 'button', class: 'plain', text: `${line ? `Line ${line}: ` : ''}${message}` });
    place.addEventListener('click', () => go(problem));
    const item = h('li', { class: isWarning ? 'warning' : 'error' }, place);
    if (nearest === null) return item;
    const word = h('button', {
      type: 'button',
      text: `→ ${nearest}`,
      'aria-label': `Write ${nearest} in line ${line}`,
    });
    word.addEventListener('click', () => field.replace(...placeOf(problem), nearest));
    item.append(' ', word);
    return item;
  }

  /** @param {Diagnostic} problem */
  function go(problem) {
    field.select(...placeOf(problem));
  }

  return {
    go,
    check,
    /** Schedules a debounced check. */
    checkSoon() {
      clearTimeout(waiting);
      waiting = setTimeout(() => void check(), PAUSE_MS);
    },
    /** Selects the next problem after the caret, wrapping around. */
    selectNext() {
      const next = shown.find((problem) => placeOf(problem)[0] > field.caret()) ?? shown[0];
      if (next) go(next);
    },
  };
}

/** @param {Diagnostic[]} problems */
function totalOf(problems) {
  const warnings = problems.filter((one) => one.isWarning).length;
  const errors = problems.length - warnings;
  const counts = [errors > 0 && count(errors, 'problem'), warnings > 0 && count(warnings, 'warning')];
  return counts.filter(Boolean).join(', ');
}
