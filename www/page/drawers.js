/** What the page adds to the element's drawer: the script's editor, the checker, and in its place the code of a plug-in. */

import { byId } from './by-id.js';
import { createChecking } from './checker/checking.js';
import { readCoreQuery } from './runs/core-query.js';
import { createEditor } from './editor/editor.js';
import { placeOf, returnTo } from './editor/keep-place.js';
import { inRun } from './in-run.js';
import { createPlugins } from './plugin/plugins.js';
import { showsTrace } from '../lab/element/scene.js';
import { ownPlugin } from '../lab/run/plugin-code.js';
import { sendCommand } from '../lab/view/send-command.js';

/** @typedef {ReturnType<typeof import('./editor/draft.js').loadDraft>} Draft */
/**
 * @typedef {Pick<import('./lab-page.js').Parts, 'runs' | 'navigation' | 'editor'> &
 *   Pick<Parameters<typeof createChecking>[0], 'takeAsLesson' | 'copyLink' | 'notify'>} Page
 */

/** @param {import('./runs/runs.js').Runs} runs @param {Draft} draft @param {(words: string) => void} warn */
export function createScriptEditor(runs, draft, warn) {
  return createEditor({
    container: byId('editor'),
    field: byId('script'),
    host: byId('code'),
    list: byId('problems'),
    undo: byId('put-back'),
    diagnostic: byId('diagnostic'),
    lab: () => runs.shown().element.lab,
    onFrame: (frame) => void runs.shown().element.seek(frame),
    draft,
    drafts: { button: byId('restore-draft'), warn },
  });
}

export class Drawers {
  #page;
  /** The draft from before a reload; null once the first run is shown. */
  #draft;
  /** What is wrong with the page's address, until the first run is shown. */
  #refusal = '';

  /** @param {Page} page @param {Draft} draft */
  constructor(page, draft) {
    const { runs, navigation, takeAsLesson, copyLink, notify } = page;
    this.#page = page;
    this.#draft = draft;
    const shown = () => runs.shown().element;
    this.checking = createChecking({
      container: inRun.checker,
      shown,
      run: (script) => navigation.openOwn(script),
      runToFailure: (script) => navigation.openAtFailure(script),
      takeAsLesson,
      copyLink,
      notify,
    });
    this.plugins = createPlugins({
      opener: byId('edit-plugin'),
      shownRun: runs.shown,
      run: (script, plugin, past) => navigation.openOwn(script, { plugin, past: past ?? null }),
      runToFailure: (script, plugin) => navigation.openAtFailure(script, plugin),
      hasRoom: () => !this.#isInUse() && !runs.shown().lesson && !readCoreQuery(location.href, 'sources').core,
      onOpen: () => this.#isInUse() && sendCommand(shown(), { do: 'tools', isOpen: false }),
      showError: (message) => this.showError(message),
    });
    document.addEventListener('lab-tool', ({ target }) => {
      if (target === shown()) this.follow();
    });
    // The element's own button is hidden here.
    document.addEventListener('lab-focus-tools', () => byId('tools').focus());
    byId('close').addEventListener('click', () => void this.toggle().then(() => byId('tools').focus()));
    listenToEditor(page);
  }

  /** @param {string} message */
  showError(message) {
    this.#page.editor.showError({ message, detail: null });
  }

  /** @param {boolean} isOwn - the draft was typed beside the first run @param {string} refusal - of the address, or '' */
  begin(isOwn, refusal) {
    this.#refusal = refusal;
    if (!this.#draft) return;
    if (isOwn) this.#page.runs.shown().draft = this.#draft.text;
    else this.#draft = null;
  }

  /** Shows a draft in its editor. A story is a script. @param {import('./storage/drafts.js').Draft} draft */
  async openDraft({ kind, text, from }) {
    if (kind === 'protocol') return this.plugins.openDraft({ js: text, from });
    const { runs, navigation, editor } = this.#page;
    const { element, lesson } = runs.shown();
    this.plugins.close();
    if (element.lab && !lesson && !showsTrace(element.lab)) {
      await sendCommand(element, { do: 'tool', tool: 'script' });
      return editor.put(text);
    }
    // The shown run has no editor.
    const run = navigation.open('', { scenario: '' });
    run.draft = text;
    run.element.dataset['tool'] = 'script';
  }

  /** Whether the user has opened a tab of the drawer. The explanation of a failure opens by itself. */
  #isInUse() {
    return ![undefined, 'why'].includes(this.#page.runs.shown().element.dataset['tool']);
  }

  /** Opens or closes the drawer. A run that could not be opened has only its script. */
  async toggle() {
    const { element } = this.#page.runs.shown();
    const isOpen = byId('tools').ariaExpanded !== 'true' || byId('edit-plugin').ariaExpanded === 'true';
    this.plugins.close();
    await element.ready.catch(() => {});
    if (element.lab) return sendCommand(element, { do: 'tools', isOpen });
    if (isOpen) element.dataset['tool'] = 'script';
    else element.removeAttribute('data-tool');
    this.follow();
  }

  /** Shows what belongs to the open tab of the shown run's drawer. */
  follow() {
    const { editor, runs } = this.#page;
    const run = runs.shown();
    const { tool } = run.element.dataset;
    byId('tools').ariaExpanded = String(tool !== undefined);
    if (editor.isOpen() !== (tool === 'script')) editor.open(tool === 'script');
    this.checking.open(tool === 'rules');
  }

  /** Follows the shown run. @param {import('./runs/runs.js').Run} run @param {import('../lab/engine/messages.js').Lab} lab */
  show(run, lab) {
    const { editor } = this.#page;
    const { element, isEdited } = run;
    // The home screen has opened a run of its own since `begin`.
    const draft = run.draft ?? this.#draft?.text ?? null;
    const { script } = lab.setup;
    // A trace can be neither edited nor checked.
    const isTrace = showsTrace(lab);
    if (isTrace && editor.isOpen()) void sendCommand(element, { do: 'tools', isOpen: false });
    editor.show(!isTrace && script.trim() === '' ? element.script : script, draft, isEdited);
    if (!isTrace && this.#draft?.isOpen) {
      this.plugins.close();
      void sendCommand(element, { do: 'tool', tool: 'script' });
    }
    this.#draft = null;
    if (this.#refusal) this.showError(this.#refusal);
    this.#refusal = '';
    this.checking.fill();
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
    if (!end) return;
    const place = placeOf(shown());
    const { element } = navigation.openOwn(text, end);
    if (!isUpToCaret) returnTo(element, place);
  }
  for (const change of ['lab-ready', 'lab-framechange', 'lab-branch', 'lab-pause'])
    document.addEventListener(change, ({ target }) => target === shown() && editor.follow());
  byId('recorded').addEventListener('click', () => editor.put(shown().script));
  byId('run').addEventListener('click', () => void run());
  byId('editor').addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) void run(event.shiftKey);
  });
}
