/**
 * The script input. A textarea holds the text; on devices with a fine pointer, CodeMirror replaces it visually once it
 * has loaded.
 */

import { pageCore } from '../runs/core-query.js';

/** @typedef {ReturnType<typeof createScriptField>} ScriptField */

/**
 * @param {object} options
 * @param {HTMLTextAreaElement} options.field
 * @param {HTMLElement} options.host - the container for CodeMirror
 * @param {HTMLElement} options.undo - the button that restores replaced text
 * @param {() => void} options.onInput - the text has changed
 * @param {(frame: number) => void} options.onFrame - called when the user asks for the frame that a line produced
 * @param {Partial<Parameters<typeof import('./code.js').createCode>[0]>} [options.look] - for a text that is no script
 * @param {() => Promise<import('./code.js').Language>} [options.loadLanguage] - for the same. A textarea cannot show a
 *   step's lines, so this gets CodeMirror on any device
 */
export function createScriptField({ field, host, undo, onInput, onFrame, look, loadLanguage }) {
  /** @type {import('./code.js').Code | null} */
  let code = null;
  /** @type {Promise<void> | null} */
  let loading = null;
  let replaced = '';

  /** Upgrades to CodeMirror, unless it fails to load or the device uses touch, where a textarea selects better. */
  async function improve() {
    if (code || (!loadLanguage && matchMedia('(pointer: coarse)').matches)) return;
    loading ??= load();
    await loading;
  }

  async function load() {
    try {
      code = await openCode(field, host, onInput, onFrame, { ...look, language: await loadLanguage?.() });
    } catch (error) {
      console.warn('Could not load the code editor; using a textarea:', error);
    }
    loading = null;
  }

  /** @param {string} text @param {() => void} write */
  function withUndo(text, write) {
    undo.hidden = field.value === text;
    replaced = field.value;
    write();
    onInput();
  }

  /** Replaces the text, as an undoable change. @param {string} text */
  function put(text) {
    withUndo(text, () => {
      field.value = text;
      code?.put(text);
    });
  }

  undo.addEventListener('click', () => {
    put(replaced);
    undo.hidden = true;
    (code ?? field).focus();
  });
  field.addEventListener('input', () => {
    code?.put(field.value);
    onInput();
  });

  return {
    improve,
    put,
    text: () => field.value,
    caret: () => code?.caret() ?? field.selectionEnd,
    focus: () => (code ?? field).focus(),
    mark: (/** @type {import('./code.js').Mark[]} */ marks) => code?.mark(marks),
    follow: (/** @type {import('./code.js').Progress} */ now) => code?.follow(now),
    showStep: (/** @type {import('./code.js').SourceLine[]} */ source) => code?.showStep(source),
    /** Loads another run's script and clears the undo history. @param {string} text */
    begin(text) {
      field.value = text;
      code?.begin(text);
      undo.hidden = true;
    },
    /** @param {number} from @param {number} to */
    select(from, to) {
      if (code) return code.select(from, to);
      field.focus();
      field.setSelectionRange(from, to);
    },
    /** @param {number} from @param {number} to @param {string} word */
    replace(from, to, word) {
      const text = field.value.slice(0, from) + word + field.value.slice(to);
      withUndo(text, () => (code ? code.replace(from, to, word) : field.setRangeText(word, from, to, 'end')));
      (code ?? field).focus();
    },
  };
}

/**
 * Replaces a textarea with CodeMirror. The textarea stays in sync and remains the source of the text.
 * @param {HTMLTextAreaElement} field
 * @param {HTMLElement} host
 * @param {() => void} onInput
 * @param {(frame: number) => void} onFrame
 * @param {Parameters<typeof createScriptField>[0]['look']} look
 */
async function openCode(field, host, onInput, onFrame, look) {
  const { createCode } = await import('./code.js');
  const hadFocus = document.activeElement === field;
  const code = createCode({
    host,
    text: field.value,
    onInput(text) {
      if (field.value === text) return;
      field.value = text;
      onInput();
    },
    onFrame,
    complete: async (...place) => (await import('../../lab/engine/editor.js')).complete(...place, pageCore()),
    ...look,
  });
  host.hidden = false;
  field.hidden = true;
  if (hadFocus) code.select(field.selectionStart, field.selectionEnd);
  // Re-run diagnostics, so that they are marked in the new editor.
  onInput();
  return code;
}
