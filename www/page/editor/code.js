/**
 * The CodeMirror script editor, with diagnostics, completion and a gutter of frame numbers. Loaded when the editor is
 * first opened.
 */

import { autocompletion, completionKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, isolateHistory } from '@codemirror/commands';
import { EditorState, StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, GutterMarker, gutter, keymap, lineNumbers } from '@codemirror/view';

/** @typedef {import('../../lab/engine/messages.js').Completion} Completion */
/** @typedef {import('../../lab/engine/shapes.js').SourceLine} SourceLine */
/** @typedef {{from: number, to: number, message: string, isWarning: boolean}} Mark */
/** @typedef {ReturnType<typeof createCode>} Code */

/**
 * A run's position in its script.
 * @typedef {object} Progress
 * @property {Map<number, number>} frames - the first frame of each executed line, by line number
 * @property {number | null} line - the last line executed at the current frame
 */

/**
 * What the editor needs for a text that is no script.
 * @typedef {object} Language
 * @property {import('@codemirror/state').Extension} extension
 * @property {(view: EditorView, source: SourceLine[], shouldScroll: boolean) => void} showStep
 */

/** The maximum number of completions shown. */
const OFFERS_MAX = 100;
/** A list longer than this may have been truncated by the core. */
const MANY = 80;

/** @type {import('@codemirror/state').StateEffectType<Mark[]>} */
const setMarks = StateEffect.define();

/** The diagnostic ranges, which follow edits until they are replaced. */
const marks = StateField.define({
  create: () => Decoration.none,
  update(before, { changes, effects, newDoc }) {
    const replacement = effects.find((effect) => effect.is(setMarks));
    if (!replacement) return before.map(changes);
    const ranges = replacement.value.flatMap(({ from, to, message, isWarning }) => {
      const end = Math.min(to, newDoc.length);
      // For an empty range, mark the preceding character.
      const start = Math.min(from, Math.max(end - 1, 0));
      const attributes = { class: isWarning ? 'warning' : 'error', title: message };
      return start < end ? [Decoration.mark({ attributes }).range(start, end)] : [];
    });
    return Decoration.set(ranges, true);
  },
  provide: (field) => EditorView.decorations.from(field),
});

class Sign extends GutterMarker {
  /** @param {{class: string, title: string}} attributes */
  constructor(attributes) {
    super();
    this.attributes = attributes;
  }

  toDOM() {
    return Object.assign(document.createElement('span'), {
      textContent: '●',
      className: this.attributes.class,
      title: this.attributes.title,
    });
  }
}

const signs = gutter({
  class: 'signs',
  lineMarker({ state }, line) {
    /** @type {Sign | null} */
    let sign = null;
    state.field(marks).between(line.from, line.to, (_from, _to, mark) => {
      sign ??= new Sign(mark.spec.attributes);
    });
    return sign;
  },
  lineMarkerChange: ({ startState, state }) => startState.field(marks) !== state.field(marks),
});

/** @type {Progress} */
const NO_PROGRESS = { frames: new Map(), line: null };
/** @type {import('@codemirror/state').StateEffectType<Progress>} */
const setProgress = StateEffect.define();

/** Progress only applies to the text that was run, so any edit clears it. */
const progress = StateField.define({
  create: () => NO_PROGRESS,
  update: (before, { effects, docChanged }) =>
    effects.find((effect) => effect.is(setProgress))?.value ?? (docChanged ? NO_PROGRESS : before),
  provide: (field) =>
    EditorView.decorations.compute([field], (state) => {
      const { line } = state.field(field);
      const isThere = line !== null && line <= state.doc.lines;
      return isThere ? Decoration.set([SHOWN_LINE.range(state.doc.line(line).from)]) : Decoration.none;
    }),
});

const SHOWN_LINE = Decoration.line({ class: 'shown' });

class Frame extends GutterMarker {
  /** @param {number} frame */
  constructor(frame) {
    super();
    this.frame = frame;
  }

  /** @param {GutterMarker} other */
  eq(other) {
    return other instanceof Frame && other.frame === this.frame;
  }

  toDOM() {
    const title = `Go to step ${this.frame}, which this line produced`;
    return Object.assign(document.createElement('span'), { textContent: String(this.frame), title });
  }
}

/**
 * Seeks to the frame that a line produced.
 * @param {EditorState} state
 * @param {number} at - a position in the line
 * @param {(frame: number) => void} onFrame
 * @returns {boolean} whether the line produced a frame
 */
function showFrame(state, at, onFrame) {
  const frame = state.field(progress).frames.get(state.doc.lineAt(at).number);
  if (frame !== undefined) onFrame(frame);
  return frame !== undefined;
}

/** A gutter with the frame that each line produced. @param {(frame: number) => void} onFrame */
const framesGutter = (onFrame) =>
  gutter({
    class: 'frames',
    lineMarker({ state }, { from }) {
      const frame = state.field(progress).frames.get(state.doc.lineAt(from).number);
      return frame === undefined ? null : new Frame(frame);
    },
    lineMarkerChange: ({ startState, state }) => startState.field(progress) !== state.field(progress),
    initialSpacer: () => new Frame(9999),
    domEventHandlers: {
      mousedown: ({ state }, { from }) => showFrame(state, from, onFrame),
    },
  });

const MONO = 'ui-monospace, "SF Mono", Menlo, Consolas, "Liberation Mono", monospace';

/** The page's own colours, which follow its theme. */
const theme = EditorView.theme({
  '&': {
    color: 'var(--page-fg)',
    background: 'var(--page-bg)',
    border: '1px solid var(--page-line)',
    borderRadius: '4px',
  },
  '&.cm-focused': { outline: '2px solid var(--page-accent)', outlineOffset: '1px' },
  // The same height as the textarea it replaces, to avoid a layout shift.
  '.cm-scroller': {
    font: `.875rem/1.5 ${MONO}`,
    height: 'max(10lh, 100dvh - 24rem)',
    overflow: 'auto',
    resize: 'vertical',
  },
  '.cm-content': { caretColor: 'var(--page-fg)', padding: '.6em 0' },
  '.cm-gutters': { color: 'var(--page-muted)', background: 'none', border: 'none' },
  '.signs': { width: '1.1em', textAlign: 'center' },
  '.signs .error': { color: 'var(--page-failed)' },
  '.signs .warning': { color: 'var(--page-accent)' },
  '.frames': { textAlign: 'right', cursor: 'pointer' },
  '.frames .cm-gutterElement:hover': { color: 'var(--page-accent)' },
  '.cm-line.shown': {
    background: 'color-mix(in srgb, var(--page-accent) 16%, transparent)',
    boxShadow: 'inset 3px 0 0 var(--page-accent)',
  },
  // WebKit rejects a style or a colour in the shorthand.
  '.cm-line .error, .cm-line .warning': { textDecorationLine: 'underline', textDecorationStyle: 'wavy' },
  '.cm-line .error': { textDecorationColor: 'var(--page-failed)' },
  '.cm-line .warning': { textDecorationColor: 'var(--page-accent)' },
  '.cm-tooltip': { color: 'var(--page-fg)', background: 'var(--page-bg)', border: '1px solid var(--page-line)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { font: `.875rem/1.5 ${MONO}`, maxWidth: 'min(44rem, 90vw)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
    color: 'var(--page-bg)',
    background: 'var(--page-accent)',
  },
  '.cm-completionDetail': { font: '.93em var(--page-sans)', marginLeft: '1em' },
});

/**
 * Ranks a completion: 0 for a prefix match, 1 for a match elsewhere or in its help, null for no match.
 * @param {string} typed
 * @param {Completion} offer
 */
export function rankOf(typed, { word, help, insert }) {
  const wanted = typed.toLowerCase();
  const places = [insert, word, `${word} ${help}`].map((text) => text.toLowerCase().indexOf(wanted));
  if (places[0] === 0 || places[1] === 0) return 0;
  return places.some((place) => place > 0) ? 1 : null;
}

/**
 * Filters and ranks completions, best first. Further typing in the same word refilters the same list.
 * @param {Completion[]} offers
 * @param {string} typed
 * @param {number} from - where the word begins
 * @returns {import('@codemirror/autocomplete').CompletionResult | null}
 */
function listOf(offers, typed, from) {
  const ranked = offers.map((offer) => ({ offer, rank: rankOf(typed, offer) })).filter(({ rank }) => rank !== null);
  const options = ranked
    .toSorted((one, other) => Number(one.rank) - Number(other.rank))
    .slice(0, OFFERS_MAX)
    .map(({ offer }) => ({ label: offer.insert, detail: offer.help }));
  // Show no list if the only match is already typed in full.
  if (/\s/.test(typed) || options.length === 0 || (options.length === 1 && options[0]?.label === typed)) return null;
  /** @type {import('@codemirror/autocomplete').CompletionResult['update']} */
  const update = (_result, start, end, { state }) =>
    // The core truncates long lists, so query it again.
    offers.length > MANY ? null : listOf(offers, state.sliceDoc(start, end), start);
  return { from, options, filter: false, update };
}

/**
 * @param {object} options
 * @param {HTMLElement} options.host
 * @param {string} options.text
 * @param {(text: string) => void} options.onInput
 * @param {(text: string, line: number, column: number) => Promise<Completion[]>} options.complete - returns the
 *   completions at a position
 * @param {(frame: number) => void} options.onFrame - called when the user asks for the frame that a line produced
 * @param {string} [options.label]
 * @param {boolean} [options.hasFrames] - whether lines produce frames, as those of a script do
 * @param {Language} [options.language]
 */
export function createCode({ host, text, onInput, complete, onFrame, label = 'Script', hasFrames = true, language }) {
  // In a shadow root, CodeMirror uses constructed style sheets, which any Content Security Policy allows.
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });
  /** Whether the text has changed since the editor got the focus. */
  let isTyping = false;

  /** @param {import('@codemirror/autocomplete').CompletionContext} context */
  async function offer({ state, pos }) {
    const line = state.doc.lineAt(pos);
    const before = line.text.slice(0, pos - line.from);
    const typed = /\S*$/.exec(before)?.[0] ?? '';
    const offers = await complete(state.doc.toString(), line.number, [...before].length + 1).catch(() => []);
    return listOf(offers, typed, pos - typed.length);
  }

  const extensions = [
    history(),
    lineNumbers(),
    marks,
    signs,
    progress,
    hasFrames ? framesGutter(onFrame) : [],
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({
      tabindex: '0',
      'aria-label': label,
      spellcheck: 'false',
      autocapitalize: 'off',
    }),
    // Nothing is preselected, so Enter inserts a newline unless the user picked a completion.
    autocompletion({ override: [offer], selectOnOpen: false, interactionDelay: 0, icons: false }),
    // Swallow Ctrl-Enter, which the page handles by running the script.
    keymap.of([
      { key: 'Ctrl-Enter', mac: 'Mod-Enter', run: () => true, shift: () => true },
      { key: 'F9', run: ({ state }) => showFrame(state, state.selection.main.head, onFrame) },
    ]),
    keymap.of([...completionKeymap, ...historyKeymap, ...defaultKeymap]),
    EditorView.updateListener.of((update) => {
      isTyping = update.view.hasFocus && (isTyping || update.docChanged);
      if (update.docChanged) onInput(update.state.doc.toString());
    }),
    theme,
    language?.extension ?? [],
  ];
  const stateOf = (/** @type {string} */ doc) => EditorState.create({ doc, extensions });
  const view = new EditorView({ state: stateOf(text), parent: root, root });
  const length = () => view.state.doc.length;

  return {
    /** Replaces the text, as an undoable change. @param {string} text */
    put(text) {
      if (text === view.state.doc.toString()) return;
      const { scrollTop } = view.scrollDOM;
      // Use a separate undo step from recent typing.
      view.dispatch({ changes: { from: 0, to: length(), insert: text }, annotations: isolateHistory.of('full') });
      // Another version of a plug-in's file keeps the reader's place.
      if (language) requestAnimationFrame(() => view.scrollDOM.scrollTo({ top: scrollTop }));
    },
    /** Loads another run's script and clears the undo history. @param {string} text */
    begin(text) {
      if (text !== view.state.doc.toString()) view.setState(stateOf(text));
    },
    /** @param {number} from @param {number} to @param {string} insert */
    replace(from, to, insert) {
      const selection = { anchor: from + insert.length };
      view.dispatch({ changes: { from, to, insert }, selection, annotations: isolateHistory.of('full') });
      view.focus();
    },
    /** @param {number} from @param {number} to */
    select(from, to) {
      const selection = { anchor: Math.min(from, length()), head: Math.min(to, length()) };
      view.dispatch({ selection, scrollIntoView: true });
      view.focus();
    },
    /** @param {Mark[]} all */
    mark: (all) => view.dispatch({ effects: setMarks.of(all) }),
    /** @param {Progress} now */
    follow(now) {
      const before = view.state.field(progress);
      const isSame = now.line === before.line && now.frames.size === before.frames.size;
      if (isSame && [...now.frames].every(([line, frame]) => before.frames.get(line) === frame)) return;
      view.dispatch({ effects: setProgress.of(now) });
    },
    /** @param {SourceLine[]} source */
    showStep: (source) => language?.showStep(view, source, !(isTyping && view.hasFocus)),
    caret: () => view.state.selection.main.head,
    focus: () => view.focus(),
  };
}
