/** The CodeMirror editor of a plug-in: syntax colours, and the lines of the selected step with their values. */

import { HighlightStyle, LRLanguage, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { MapMode, Prec, StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, WidgetType } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { parser } from '@lezer/javascript';

/** @typedef {import('../../lab/engine/shapes.js').SourceLine} SourceLine */

/** The kinds of lines that only show the path that a step took. */
const PATH_KINDS = ['call', 'return'];
/** The space that scrolling leaves around a step's lines. */
const MARGIN_PX = 40;

const language = LRLanguage.define({
  parser,
  languageData: { commentTokens: { line: '//' }, indentOnInput: /^\s*[}\]]$/ },
});

const colours = HighlightStyle.define([
  { tag: [tags.keyword, tags.bool], color: 'var(--code-keyword)' },
  { tag: [tags.string, tags.regexp], color: 'var(--code-string)' },
  { tag: tags.number, color: 'var(--page-accent)' },
  { tag: tags.comment, color: 'var(--code-comment)' },
]);

const theme = EditorView.theme({
  '&': { height: '100%', border: '0', borderRadius: '0' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { height: '100%', resize: 'none', fontSize: 'var(--code-size)', lineHeight: '1.667' },
  '.cm-gutters': { color: 'var(--code-comment)', paddingLeft: '8px' },
  // The rest of a long line is indented beyond the usual depth of a handler.
  '.cm-line': { paddingLeft: 'calc(6px + 10ch)', textIndent: '-10ch' },
  '.signs': { width: '.8em' },
  // The shadow continues the highlight below the line numbers.
  '.step-line, .step-values': {
    '--wash': 'var(--code-step)',
    background: 'var(--wash)',
    boxShadow: '-6em 0 var(--wash)',
  },
  '.is-path': { '--wash': 'color-mix(in srgb, var(--code-step) 45%, transparent)' },
  '.step-values': { padding: '0 6px 3px', color: 'var(--code-value)', lineHeight: '1.4' },
  '.step-values div': { fontFamily: 'var(--page-sans)' },
});

class Values extends WidgetType {
  /** @param {string[]} texts @param {number} indent - in characters @param {string} look - a further class */
  constructor(texts, indent, look) {
    super();
    this.texts = texts;
    this.indent = indent;
    this.look = look;
  }

  toDOM() {
    const box = Object.assign(document.createElement('div'), { className: `step-values ${this.look}` });
    box.style.paddingLeft = `${this.indent + 3}ch`;
    box.append(...this.texts.map((textContent) => Object.assign(document.createElement('div'), { textContent })));
    return box;
  }
}

/** @type {import('@codemirror/state').StateEffectType<SourceLine[]>} */
const setStep = StateEffect.define();

/**
 * The step's entries, each with a position in its line. They follow edits, so that the text does not jump.
 * @type {StateField<(SourceLine & {at: number})[]>}
 */
const step = StateField.define({
  create: () => /** @type {(SourceLine & {at: number})[]} */ ([]),
  update(before, { changes, effects, newDoc }) {
    const given = effects.find((effect) => effect.is(setStep))?.value;
    if (given) {
      const known = given.filter(({ line }) => line >= 1 && line <= newDoc.lines);
      return known.map((entry) => ({ ...entry, at: newDoc.line(entry.line).from }));
    }
    if (changes.empty) return before;
    return before.flatMap((entry) => {
      const at = changes.mapPos(entry.at, 1, MapMode.TrackDel);
      return at === null ? [] : [{ ...entry, at, line: newDoc.lineAt(at).number }];
    });
  },
});

const decorations = EditorView.decorations.compute([step], (state) => {
  const entries = state.field(step);
  const ranges = [...new Set(entries.map(({ line }) => line))].flatMap((number) => {
    const { from, to, text } = state.doc.line(number);
    const own = entries.filter(({ line }) => line === number);
    const look = own.every(({ kind }) => PATH_KINDS.includes(kind)) ? 'is-path' : '';
    const texts = own.map((entry) => entry.text).filter(Boolean);
    const line = Decoration.line({ class: `step-line ${look}` }).range(from);
    const widget = new Values(texts, text.length - text.trimStart().length, look);
    return texts.length === 0 ? [line] : [line, Decoration.widget({ widget, block: true, side: 1 }).range(to)];
  });
  return Decoration.set(ranges, true);
});

/**
 * Scrolls the editor, but not the page, to the first line and as many of the others as fit.
 * @param {EditorView} view
 */
function reveal(view) {
  const read = () => {
    const { scrollTop, clientHeight } = view.scrollDOM;
    const [first, ...others] = view.state.field(step).map(({ at }) => view.lineBlockAt(at));
    if (!first) return scrollTop;
    let { top, bottom } = first;
    for (const block of others) {
      if (Math.max(bottom, block.bottom) - Math.min(top, block.top) > clientHeight - 2 * MARGIN_PX) continue;
      top = Math.min(top, block.top);
      bottom = Math.max(bottom, block.bottom);
    }
    const isInView = top >= scrollTop && bottom + MARGIN_PX <= scrollTop + clientHeight;
    return isInView ? scrollTop : Math.min(top, (top + bottom - clientHeight) / 2);
  };
  const scroll = () => view.requestMeasure({ read, write: (top) => view.scrollDOM.scrollTo({ top }) });
  scroll();
  // The heights of lines are estimates until they have been in view.
  requestAnimationFrame(() => requestAnimationFrame(scroll));
}

/** @type {import('./code.js').Language} */
export const JAVASCRIPT = {
  extension: [language, syntaxHighlighting(colours), indentOnInput(), step, decorations, Prec.high(theme)],
  showStep(view, source, shouldScroll) {
    view.dispatch({ effects: setStep.of(source) });
    if (shouldScroll) reveal(view);
  },
};
