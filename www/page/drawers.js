/** The script's editor, the plug-in's editor and the checker, which take turns in one drawer beside the run. */

import { byId } from './by-id.js';
import { createChecking } from './checking.js';
import { readCoreQuery } from './core-query.js';
import { createEditor } from './editor.js';
import { stopAtFailure } from './navigation.js';
import { createPlugins } from './plugins.js';
import { screenOf } from './screens.js';
import { showsTrace } from '../element/scene.js';
import { ownPlugin } from '../run/plugin-code.js';

/** @typedef {ReturnType<typeof import('./draft.js').loadDraft>} Draft */
/**
 * @typedef {Pick<import('./lab-page.js').Parts, 'runs' | 'navigation' | 'editor'> &
 *   Pick<Parameters<typeof createChecking>[0], 'takeMission' | 'copyLink' | 'notify'>} Page
 */

/** @param {import('./runs.js').Runs} runs @param {Draft} draft @param {(words: string) => void} warn */
export function createScriptEditor(runs, draft, warn) {
  return createEditor({
    container: byId('editor'),
    field: byId('script'),
    host: byId('code'),
    list: byId('problems'),
    opener: byId('edit'),
    undo: byId('put-back'),
    diagnostic: byId('diagnostic'),
    lab: () => runs.shown().element.lab,
    onFrame: (frame) => void runs.shown().element.seek(frame),
    drafts: { draft, button: byId('restore-draft'), warn },
  });
}

export class Drawers {
  #page;
  /** The draft from before a reload; null once the first run is shown. */
  #draft;
  /** What is wrong with the page's address, until the first run is shown. */
  #refusal = '';
  /** Moves into the Check tab of whichever run is shown. */
  #findButton = /** @type {HTMLElement} */ (
    /** @type {HTMLTemplateElement} */ (byId('for-checking')).content.firstElementChild
  );

  /** @param {Page} page @param {Draft} draft */
  constructor(page, draft) {
    const { runs, navigation, editor, takeMission, copyLink, notify } = page;
    this.#page = page;
    this.#draft = draft;
    const shown = () => runs.shown().element;
    this.checking = createChecking({
      container: byId('checker'),
      opener: this.#findButton,
      shown,
      run: (script) => navigation.openOwn(script),
      runToFailure(script) {
        if (ownPlugin(shown().lab?.setup)) navigation.openAtFailure(script);
        else stopAtFailure(navigation.openOwn(script));
      },
      takeMission,
      copyLink,
      notify,
    });
    this.plugins = createPlugins({
      opener: byId('edit-plugin'),
      shownRun: runs.shown,
      run: (script, plugin, past) => navigation.openOwn(script, { plugin, past: past ?? null }),
      runToFailure: (script, plugin) => navigation.openAtFailure(script, plugin),
      hasRoom: () =>
        !editor.isOpen() &&
        byId('checker').hidden === true &&
        !runs.shown().guide &&
        !readCoreQuery(location.href, 'sources').core,
      onOpen: () => this.#closeScriptAndChecker(),
      showError: (message) => this.showError(message),
    });
    this.#listenToOpeners();
    listenToEditor(page);
  }

  /** @param {string} message */
  showError(message) {
    this.#page.editor.showError({ message, detail: null });
  }

  /** @param {boolean} hasEditor - the first run can take the draft @param {string} refusal - of the address, or '' */
  begin(hasEditor, refusal) {
    this.#refusal = refusal;
    if (!this.#draft?.isShown) return;
    if (hasEditor) this.#page.runs.shown().draft = this.#draft.text;
    else this.#draft = null;
  }

  /** Only the workbench has drawers. */
  close() {
    this.#closeScriptAndChecker();
    this.plugins.close();
    // Otherwise a reload would give this run the draft of the one before.
    if (this.#page.editor.text() !== '') this.#page.editor.show('', null, false);
  }

  /** Follows the shown run. @param {import('./runs.js').Run} run @param {import('../engine/messages.js').Lab} lab */
  show(run, lab) {
    const { editor } = this.#page;
    const { element, draft, isEdited } = run;
    const { script } = lab.setup;
    if (screenOf(run) !== 'tools') return;
    // A trace can be neither edited nor checked.
    const isTrace = showsTrace(lab);
    element.append(this.#findButton);
    byId('edit').hidden = isTrace;
    if (isTrace) this.#closeScriptAndChecker();
    editor.show(!isTrace && script.trim() === '' ? element.script : script, draft, isEdited);
    if (!isTrace && this.#draft?.isShown && this.#draft.isOpen) {
      this.plugins.close();
      editor.open(true);
    }
    this.#draft = null;
    if (this.#refusal) this.showError(this.#refusal);
    this.#refusal = '';
    this.checking.fill();
  }

  #closeScriptAndChecker() {
    this.#page.editor.open(false);
    this.checking.open(false);
  }

  #listenToOpeners() {
    const { checking, plugins } = this;
    const { editor } = this.#page;
    const findButton = this.#findButton;
    for (const opener of [byId('edit'), findButton]) opener.addEventListener('click', plugins.close);
    byId('edit').addEventListener('click', () => {
      checking.open(false);
      editor.open(!editor.isOpen());
    });
    findButton.addEventListener('click', () => editor.open(false));
    byId('close-checker').addEventListener('click', () => {
      checking.open(false);
      findButton.focus();
    });
    byId('close').addEventListener('click', () => {
      editor.open(false);
      byId('edit').focus();
    });
  }
}

/** @param {Page} page */
function listenToEditor({ runs, navigation, editor }) {
  const shown = () => runs.shown().element;
  async function run(isUpToCaret = false) {
    const text = editor.text();
    if (!(await editor.check(text))) return;
    const { lab } = shown();
    // Only a counterexample that has been played is known to fail with the current code.
    if (!isUpToCaret && ownPlugin(lab?.setup) && lab?.parseScript(text).finding) {
      navigation.openAtFailure(text);
      return;
    }
    const end = isUpToCaret ? await editor.upToCaret() : {};
    if (end) navigation.openOwn(text, end);
  }
  for (const change of ['lab-ready', 'lab-framechange', 'lab-branch', 'lab-pause'])
    document.addEventListener(change, ({ target }) => target === shown() && editor.follow());
  byId('recorded').addEventListener('click', () => editor.put(shown().script));
  byId('run').addEventListener('click', () => void run());
  byId('editor').addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) void run(event.shiftKey);
  });
}
