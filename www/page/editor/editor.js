/**
 * The script editor: shows the script of the shown run, keeps the user's draft, and checks a script before it is run.
 */

import { errorIn } from './check-script.js';
import { createDraftSaver } from './draft.js';
import { createProblems } from './problems.js';
import { createScriptField } from './script-field.js';

/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */

/**
 * @param {object} options
 * @param {HTMLElement} options.container
 * @param {HTMLTextAreaElement} options.field
 * @param {HTMLElement} options.host - for the code editor, once it has loaded
 * @param {HTMLElement} options.list - for the problems in the text
 * @param {HTMLElement} options.undo - the button that restores a replaced text
 * @param {HTMLElement} options.diagnostic
 * @param {() => Lab | null} options.lab - returns the current run's lab
 * @param {(frame: number) => void} options.onFrame - the user asks for the frame that a line produced
 * @param {import('./draft.js').ShownDraft | null} options.draft - the text from before a reload
 * @param {Omit<Parameters<typeof createDraftSaver>[0], 'onRestore'>} options.drafts
 */
export function createEditor({ container, field, host, list, undo, diagnostic, lab, onFrame, draft, drafts }) {
  /** The script that the current run was opened with. */
  let own = '';
  /** Whether that script is the user's work, and so worth keeping even if it is unchanged. */
  let isOwnEdited = false;
  /** The text before the next edit; null while all of it is being replaced. @type {string | null} */
  let lastText = draft?.text ?? '';
  const saver = createDraftSaver({ ...drafts, onRestore: put });
  const isEdited = () => script.text() !== own || isOwnEdited;
  const keep = () => saver.noteShown(isEdited() ? script.text() : null, !container.hidden);
  const onInput = () => {
    if (script.text() !== lastText) saver.save(script.text(), lastText, isEdited());
    lastText = script.text();
    keep();
    problems.checkSoon();
  };
  const script = createScriptField({ field, host, undo, onInput, onFrame });
  if (draft) script.begin(draft.text);
  const problems = createProblems(list, script);
  const isShown = () => !container.hidden && script.text() === own;
  /** @type {ReturnType<typeof import('./progress.js').createProgress> | null} */
  let progress = null;

  /** Replaces the text, whose draft stays. @param {string} text */
  function put(text) {
    lastText = null;
    script.put(text);
  }

  /** Loaded when the editor first opens. */
  async function loadProgress() {
    const { createProgress } = await import('./progress.js');
    progress ??= createProgress({ script, lab, isShown, showError });
    return progress;
  }

  /** @param {boolean} isOpen */
  function open(isOpen) {
    container.hidden = !isOpen;
    keep();
    if (!isOpen) return;
    script.focus();
    void Promise.all([loadProgress(), script.improve()]).then(([{ follow }]) => follow());
    void problems.check();
  }

  /**
   * Shows the current run's script.
   * @param {string} text
   * @param {string | null} unrun - the editor's text from when that run was last shown, if it differed
   * @param {boolean} isWritten - whether the user wrote the run's script
   */
  function show(text, unrun, isWritten) {
    own = text;
    isOwnEdited = text !== '' && (isWritten || unrun === text);
    script.begin(unrun ?? text);
    lastText = script.text();
    keep();
    diagnostic.hidden = true;
    if (!container.hidden) void problems.check();
    progress?.follow();
  }

  /** @param {{message: string, detail: import('../../lab/engine/messages.js').Diagnostic | null}} error */
  function showError({ message, detail }) {
    diagnostic.textContent = message;
    diagnostic.hidden = false;
    if (detail?.line && !container.hidden) problems.go(detail);
  }

  /**
   * Validates a script, and shows any error.
   * @param {string} text
   * @returns {Promise<boolean>} whether it can be run
   */
  async function check(text) {
    const error = await errorIn(text);
    // A position is only useful while the text is visible.
    if (error) showError({ message: (container.hidden ? '' : error.where) + error.message, detail: error.detail });
    return error === null;
  }

  dismissOnReturn(diagnostic, lab);
  onKey(container, 'F8', problems.selectNext);

  return {
    open,
    isOpen: () => !container.hidden,
    text: script.text,
    draft: () => (script.text() === own ? null : script.text()),
    put,
    show,
    showError,
    check,
    follow: () => progress?.follow(),
    upToCaret: async () => (await loadProgress()).upToCaret(),
  };
}

/** @param {HTMLElement} container @param {string} key @param {() => void} act */
function onKey(container, key, act) {
  container.addEventListener('keydown', (event) => {
    if (event.key !== key) return;
    event.preventDefault();
    act();
  });
}

/**
 * The error message covers the run, so interacting with the run dismisses it.
 * @param {HTMLElement} diagnostic
 * @param {() => Lab | null} lab
 */
function dismissOnReturn(diagnostic, lab) {
  const dismiss = (/** @type {Event} */ { target }) => {
    if (lab() && target instanceof Element && target.closest('main')) diagnostic.hidden = true;
  };
  for (const type of ['pointerdown', 'keydown']) document.addEventListener(type, dismiss);
}
