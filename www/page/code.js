/**
 * The field in which a script is written, as CodeMirror shows it: a text and the places that are wrong in it come in,
 * what a person writes goes out. Loaded when somebody first opens the editor.
 */

import { autocompletion, completionKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, isolateHistory } from '@codemirror/commands';
import { EditorState, StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, GutterMarker, gutter, keymap, lineNumbers } from '@codemirror/view';

/** @typedef {import('../engine/messages.js').Completion} Completion */
/** @typedef {{from: number, to: number, message: string, isWarning: boolean}} Mark */
/** @typedef {ReturnType<typeof createCode>} Code */

/**
 * Where a run stands in its script.
 * @typedef {object} Progress
 * @property {Map<number, number>} frames - by the lines that were done, the first frame to which each led
 * @property {number | null} line - the last one that was done at the shown frame
 */

/** So many words are offered at once. */
const OFFERS_MAX = 100;
/** With more offers than this there may have been others. */
const MANY = 80;

/** @type {import('@codemirror/state').StateEffectType<Mark[]>} */
const setMarks = StateEffect.define();

/** The marked places, which move along with the text until they are told anew. */
const marks = StateField.define({
  create: () => Decoration.none,
  update(before, { changes, effects, newDoc }) {
    const told = effects.find((effect) => effect.is(setMarks));
    if (!told) return before.map(changes);
    const ranges = told.value.flatMap(({ from, to, message, isWarning }) => {
      const end = Math.min(to, newDoc.length);
      // What is missing has no letters: the one before it is marked.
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

/** It is true of the text that was run: whoever changes that has to run it again. */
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
    const title = `This led to frame ${this.frame}: go there`;
    return Object.assign(document.createElement('span'), { textContent: String(this.frame), title });
  }
}

/**
 * Shows the frame to which a line has led.
 * @param {EditorState} state
 * @param {number} at - a place in the line
 * @param {(frame: number) => void} onFrame
 * @returns {boolean} whether it has led to one
 */
function showFrame(state, at, onFrame) {
  const frame = state.field(progress).frames.get(state.doc.lineAt(at).number);
  if (frame !== undefined) onFrame(frame);
  return frame !== undefined;
}

/** The frame to which each line has led. @param {(frame: number) => void} onFrame */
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
  // As high as the field in whose place it comes, so that nothing below moves.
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
  '.cm-line .error': { textDecoration: 'underline wavy var(--page-failed)' },
  '.cm-line .warning': { textDecoration: 'underline wavy var(--page-accent)' },
  '.cm-tooltip': { color: 'var(--page-fg)', background: 'var(--page-bg)', border: '1px solid var(--page-line)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { font: `.875rem/1.5 ${MONO}`, maxWidth: 'min(44rem, 90vw)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
    color: 'var(--page-bg)',
    background: 'var(--page-accent)',
  },
  '.cm-completionDetail': { font: '.93em var(--page-sans)', marginLeft: '1em' },
});

/**
 * How well an offer fits what is typed: 0 for its beginning, then what has it in its words. `null`: not at all.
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
 * What is offered for a typed word, the best first. While somebody types on in it the offers stay the same.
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
  // Who has written the only word that fits wants no list.
  if (/\s/.test(typed) || options.length === 0 || (options.length === 1 && options[0]?.label === typed)) return null;
  /** @type {import('@codemirror/autocomplete').CompletionResult['update']} */
  const update = (_result, start, end, { state }) =>
    // Of hundreds that may stand here the core offers some that fit: it is asked anew.
    offers.length > MANY ? null : listOf(offers, state.sliceDoc(start, end), start);
  return { from, options, filter: false, update };
}

/**
 * @param {object} options
 * @param {HTMLElement} options.host
 * @param {string} options.text
 * @param {(text: string) => void} options.onInput
 * @param {(text: string, line: number, column: number) => Promise<Completion[]>} options.complete - what may stand at a
 *   character of a line
 * @param {(frame: number) => void} options.onFrame - somebody wants to see a frame to which a line has led
 */
export function createCode({ host, text, onInput, complete, onFrame }) {
  // Inside a root of its own its styles are sheets, which no Content-Security-Policy refuses.
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });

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
    framesGutter(onFrame),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({
      tabindex: '0',
      'aria-label': 'Script',
      spellcheck: 'false',
      autocapitalize: 'off',
    }),
    // Enter ends a line unless somebody has gone to a word of the list, which nobody does by chance.
    autocompletion({ override: [offer], selectOnOpen: false, interactionDelay: 0, icons: false }),
    // The page runs the script then.
    keymap.of([
      { key: 'Ctrl-Enter', mac: 'Mod-Enter', run: () => true, shift: () => true },
      { key: 'F9', run: ({ state }) => showFrame(state, state.selection.main.head, onFrame) },
    ]),
    keymap.of([...completionKeymap, ...historyKeymap, ...defaultKeymap]),
    EditorView.updateListener.of((update) => {
      if (update.docChanged) onInput(update.state.doc.toString());
    }),
    theme,
  ];
  const stateOf = (/** @type {string} */ doc) => EditorState.create({ doc, extensions });
  const view = new EditorView({ state: stateOf(text), parent: root, root });
  const length = () => view.state.doc.length;

  return {
    /** Another text, which can be undone. @param {string} text */
    put(text) {
      if (text === view.state.doc.toString()) return;
      // What was typed a moment before is not undone with it.
      view.dispatch({ changes: { from: 0, to: length(), insert: text }, annotations: isolateHistory.of('full') });
    },
    /** The text of another run: what was written for the last one is not to come back in it. @param {string} text */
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
    caret: () => view.state.selection.main.head,
    focus: () => view.focus(),
  };
}
