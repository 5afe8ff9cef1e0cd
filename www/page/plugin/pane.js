/** The pane beside the run: the verdict and the search above the code, and messages and further buttons below it. */

import { h, setAttribute, setText, show } from '../../viewer/dom.js';
import { SIGNS, createSearchResult } from '../../lab/view/failure/search-result.js';
import { inBundle } from './bundle.js';

/** @typedef {import('./verdict.js').Verdict} Verdict */
/** @typedef {import('../../lab/engine/shapes.js').SourceLine} SourceLine */
/** @typedef {ReturnType<typeof createPane>} Pane */

/** A step whose lines are further apart gets links to them, since some may be out of view. */
const NEARBY_LINES = 12;

/** @param {string} id @param {string} text */
const button = (id, text, look = 'plain') => h('button', { type: 'button', id: `plugin-${id}`, class: look, text });

function createParts() {
  const rare = {
    adopt: button('adopt', 'Keep as my own code'),
    download: button('download', 'Download'),
    restart: button('restart', 'Start a new run'),
    template: button('template', 'Template'),
    restore: button('restore', 'Restore my last protocol'),
    undo: button('undo', 'Undo'),
  };
  const buttons = {
    ...rare,
    steps: button('steps', 'Show the steps'),
    replay: button('replay', 'Replay it'),
    save: button('save', 'Save as a test', ''),
    search: button('search', '', 'main-button'),
    longer: button('longer', 'Search longer'),
    line: button('line', 'Go to the line'),
    failing: button('failing', 'Show the failing run'),
    close: button('close', 'Close'),
  };
  const verdict = h('strong', { id: 'plugin-verdict', role: 'status' });
  const hint = h('span', { class: 'hint', text: 'Each edit replays it.' });
  const difference = h('p', { id: 'plugin-difference', role: 'status' });
  const search = createSearchResult(h('strong', { role: 'status' }));
  const result = h('div', { id: 'plugin-result' }, search.heading, ' ', search.body, buttons.longer);
  const field = h('textarea', {
    id: 'plugin-source',
    spellcheck: 'false',
    autocomplete: 'off',
    'aria-label': 'Protocol code',
  });
  const host = h('div', { id: 'plugin-code', hidden: true });
  const label = h('label', { for: 'plugin-source' });
  const lines = h('p', { id: 'plugin-lines' });
  const status = h('span', { id: 'plugin-status', role: 'status' });
  const older = h('p', { id: 'plugin-older', text: 'This run shows older code', hidden: true });
  const handbook = /** @type {HTMLAnchorElement} */ (document.getElementById('handbook'));
  const reference = h('a', {
    href: new URL('../plugins.html', handbook.href).href,
    target: '_blank',
    text: 'Reference',
  });
  const summary = h('p', {}, verdict, hint, buttons.steps, buttons.replay);
  const container = h(
    'section',
    { id: 'plugin-editor', class: 'editor', 'aria-label': 'Protocol code', hidden: true },
    h('div', { class: 'plugin-head' }, summary, buttons.save, buttons.search),
    difference,
    result,
    field,
    host,
    h('p', { class: 'plugin-message' }, status, ' ', buttons.line, ' ', buttons.failing),
    lines,
    h('div', { class: 'plugin-foot' }, label, ...Object.values(rare), reference, buttons.close),
    older,
  );
  document.querySelector('main')?.after(container);
  return {
    container,
    buttons,
    verdict,
    hint,
    difference,
    search,
    result,
    field,
    host,
    label,
    lines,
    status,
    older,
  };
}

/** @param {HTMLElement} host @param {Verdict} verdict */
function showTitle(host, { kind, title }) {
  setText(host, SIGNS[kind] + title);
  setAttribute(host, 'data-kind', kind);
}

/** The range of a line without its indentation. @param {string} text @param {number} number - from 1 */
function rangeOf(text, number) {
  const lines = text.split('\n').slice(0, number);
  const to = lines.join('\n').length;
  return { from: to - (lines.at(-1) ?? '').trimStart().length, to };
}

/** @param {import('./plugins.js').Tools['createScriptField']} createScriptField @param {() => void} onInput */
export function createPane(createScriptField, onInput) {
  const parts = createParts();
  const { container, buttons, field, host, status, search } = parts;
  const source = createScriptField({
    field,
    host,
    undo: buttons.undo,
    onInput,
    onFrame() {},
    look: { label: 'Protocol code', complete: async () => [], hasFrames: false },
    loadLanguage: async () => (await import('../editor/code-javascript.js')).JAVASCRIPT,
  });
  /** @param {number} line */
  function goTo(line) {
    const { from } = rangeOf(source.text(), line);
    source.select(from, from);
  }

  return {
    container,
    buttons,
    source,
    label: parts.label,
    /** @param {string} words @param {{message: string, line?: number | null} | null} [error] */
    report(words, error = null) {
      status.textContent = error ? `${error.message.replace(/\.$/, '')}. ${words}` : words;
      status.classList.toggle('failed', error !== null);
      show(buttons.failing, false);
      show(buttons.line, Boolean(error?.line));
      if (!error?.line) return source.mark([]);
      const { line, message } = error;
      source.mark([{ ...rangeOf(source.text(), line), message, isWarning: false }]);
      buttons.line.onclick = () => goTo(line);
    },
    /** @param {Verdict} verdict @param {'current' | 'replaying' | 'older'} age - of the run's code */
    showVerdict(verdict, age) {
      showTitle(parts.verdict, verdict);
      // The text keeps its space meanwhile, so that the code does not move with each key.
      if (age === 'current') setText(parts.difference, verdict.text);
      setAttribute(container, 'data-age', age);
      show(parts.older, age === 'older');
      show(parts.hint, age === 'current' && verdict.text === '' && Boolean(buttons.steps.hidden));
    },
    /** @param {import('./search.js').Result | null} result */
    showSearch(result) {
      show(parts.result, result !== null);
      if (result) search.show(result);
    },
    /** @param {SourceLine[]} traced */
    showStep(traced) {
      const entries = traced.map(inBundle);
      source.showStep(entries);
      const lines = [...new Set(entries.map(({ line }) => line))];
      const isSpread = Math.max(...lines) - Math.min(...lines) > NEARBY_LINES;
      const links = lines.map((line) => {
        const title = entries.flatMap((entry) => (entry.line === line && entry.text ? [entry.text] : [])).join('\n');
        const text = entries.find((entry) => entry.line === line)?.place ?? line;
        const link = h('button', { type: 'button', class: 'plain', text, title, 'aria-label': `Line ${text}` });
        link.onclick = () => goTo(line);
        return link;
      });
      parts.lines.replaceChildren(...(isSpread ? ['Lines of this step:', ...links] : []));
    },
  };
}
