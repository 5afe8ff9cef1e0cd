/**
 * The text of a script while it is written: what others put in comes in, what a person writes goes out. It stands in a
 * plain field, and CodeMirror stands over that once it has come, where one types with keys.
 */

import { pageCore } from './core-query.js';

/** @typedef {ReturnType<typeof createScriptField>} ScriptField */

/**
 * @param {object} options
 * @param {HTMLTextAreaElement} options.field
 * @param {HTMLElement} options.host - where CodeMirror stands
 * @param {HTMLElement} options.undo - the button that puts back what another text has replaced
 * @param {() => void} options.onInput - the text has changed
 * @param {(frame: number) => void} options.onFrame - somebody wants to see a frame to which a line has led
 */
export function createScriptField({ field, host, undo, onInput, onFrame }) {
  /** @type {import('./code.js').Code | null} */
  let code = null;
  let isComing = false;
  let replaced = '';

  /** The plain field stays where CodeMirror cannot be loaded, and for a finger, which selects better in it. */
  async function improve() {
    if (code || isComing || matchMedia('(pointer: coarse)').matches) return;
    isComing = true;
    try {
      code = await openCode(field, host, onInput, onFrame);
    } catch (error) {
      console.warn('The script is written in a plain field:', error);
    }
    isComing = false;
  }

  /** @param {string} text @param {() => void} write */
  function withUndo(text, write) {
    undo.hidden = field.value === text;
    replaced = field.value;
    write();
    onInput();
  }

  /** Another text, which can be undone. @param {string} text */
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
    /** The text of another run: there is nothing to undo in it. @param {string} text */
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
 * Puts CodeMirror in the place of a field, which goes on to hold the text.
 * @param {HTMLTextAreaElement} field
 * @param {HTMLElement} host
 * @param {() => void} onInput
 * @param {(frame: number) => void} onFrame
 */
async function openCode(field, host, onInput, onFrame) {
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
    complete: async (...place) => (await import('../engine/typing.js')).complete(...place, pageCore()),
  });
  host.hidden = false;
  field.hidden = true;
  if (hadFocus) code.select(field.selectionStart, field.selectionEnd);
  // What is known to be wrong is marked in it, too.
  onInput();
  return code;
}
