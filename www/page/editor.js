/**
 * The room in which a script is written: a run's script and diagnostics come in, the text that a person wants to run
 * goes out.
 */

import { pageCore } from './core-query.js';
import { diagnosticOf, loadEngine, sentenceOf } from '../run/open.js';
import { createDraftSaver } from './draft.js';
import { createProblems } from './problems.js';
import { createScriptField } from './script-field.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */

/**
 * @param {object} options
 * @param {HTMLElement} options.room
 * @param {HTMLTextAreaElement} options.field
 * @param {HTMLElement} options.host - where a better field stands once it has come
 * @param {HTMLElement} options.list - of what is wrong with the text
 * @param {HTMLElement} options.opener - the button that opens and closes it
 * @param {HTMLElement} options.undo - the button that puts back what another text has replaced
 * @param {HTMLElement} options.diagnostic
 * @param {() => Lab | null} options.lab - of the shown run
 * @param {(frame: number) => void} options.onFrame - somebody wants to see a frame to which a line has led
 * @param {Omit<Parameters<typeof createDraftSaver>[0], 'onRestore'>} options.drafts
 */
export function createEditor({ room, field, host, list, opener, undo, diagnostic, lab, onFrame, drafts }) {
  /** What the shown run was opened with. */
  let own = '';
  /** Whether that script is the user's work, and so worth keeping even if it is unchanged. */
  let isOwnEdited = false;
  const saveDraft = createDraftSaver({ ...drafts, onRestore: (text) => script.put(text) });
  const onInput = () => {
    keep();
    problems.lookSoon();
  };
  const script = createScriptField({ field, host, undo, onInput, onFrame });
  if (drafts.draft?.isShown) script.begin(drafts.draft.text);
  const problems = createProblems(list, script);
  const isShown = () => !room.hidden && script.text() === own;
  /** @type {ReturnType<typeof import('./progress.js').createProgress> | null} */
  let progress = null;

  function keep() {
    saveDraft(script.text() !== own || isOwnEdited ? script.text() : null, !room.hidden);
  }

  /** Loaded when somebody first writes. */
  async function loadProgress() {
    const { createProgress } = await import('./progress.js');
    progress ??= createProgress({ script, lab, isShown, showError });
    return progress;
  }

  /** @param {boolean} isOpen */
  function open(isOpen) {
    room.hidden = !isOpen;
    opener.setAttribute('aria-expanded', String(isOpen));
    keep();
    if (!isOpen) return;
    script.focus();
    void Promise.all([loadProgress(), script.improve()]).then(([{ follow }]) => follow());
    void problems.look();
  }

  /**
   * The script of the run that is shown now.
   * @param {string} text
   * @param {string | null} draft - what was being written when that run was left
   * @param {boolean} isEdited - the run's script was written here
   */
  function show(text, draft, isEdited) {
    own = text;
    isOwnEdited = text !== '' && (isEdited || draft === text);
    script.begin(draft ?? text);
    keep();
    diagnostic.hidden = true;
    if (!room.hidden) void problems.look();
    progress?.follow();
  }

  /** @param {{message: string, detail: import('../engine/messages.js').Diagnostic | null}} error */
  function showError({ message, detail }) {
    diagnostic.textContent = message;
    diagnostic.hidden = false;
    if (detail?.line && !room.hidden) problems.go(detail);
  }

  /**
   * Tries a script that a person has made; one with a mistake gets a diagnostic.
   * @param {string} text
   * @returns {Promise<boolean>} whether it can be run
   */
  async function check(text) {
    try {
      const { openLab } = await loadEngine();
      // A trial in the page first: what has a mistake must not end the run that is shown.
      (await openLab(text, { engine: 'in-page', core: pageCore() })).dispose();
      return true;
    } catch (error) {
      const detail = diagnosticOf(error);
      const where = detail?.line ? `Line ${detail.line}${detail.column ? `, column ${detail.column}` : ''}: ` : '';
      // A place in a text says something only to whoever sees the text.
      showError({ message: (room.hidden ? '' : where) + sentenceOf(error), detail });
      return false;
    }
  }

  room.addEventListener('keydown', (event) => {
    if (event.key !== 'F8') return;
    event.preventDefault();
    problems.goOn();
  });

  return {
    open,
    isOpen: () => !room.hidden,
    text: script.text,
    draft: () => (script.text() === own ? null : script.text()),
    put: script.put,
    show,
    showError,
    check,
    follow: () => progress?.follow(),
    upToCaret: async () => (await loadProgress()).upToCaret(),
  };
}
