/** The text in the editor, and its way into the run. An edit replaces the run only if the code does not fail there. */

import { messageOf } from '../../lab/run/open.js';
import { sendCommand } from '../../lab/view/send-command.js';
import { readCoreQuery } from '../runs/core-query.js';
import { lastProtocol, saveDraft } from '../storage/drafts.js';
import { withoutMap } from './bundle.js';
import { createPane } from './pane.js';
import { createPendingEdits } from './pending-edits.js';
import { comparisonOf, tryOut } from './trial.js';

/** @typedef {import('../../lab/engine/plugins.js').Plugin} Plugin */
/** @typedef {import('./plugins.js').Page} Page */
/** @typedef {ReturnType<typeof createSession>} Session */
/**
 * @typedef {object} State
 * @property {Plugin['from']} from - set while the text is a stranger's, which never counts as the user's code
 * @property {WeakMap<Plugin, string>} versions - the plug-ins that the text has been, each with its source
 * @property {string | null} lastText - the text before the last change; null if that replaced all of it
 * @property {'idle' | 'trying' | 'refused'} phase - of the last edit
 * @property {boolean} isSaved
 */

/** The pause in typing after which an edit is tried. */
const TYPING_MS = 300;
const KEPT = 'The last good run is kept.';

/** @param {State} state */
function storageNote({ isSaved }) {
  if (!isSaved) return 'The browser cannot store the code. Download it before you close the tab.';
  return readCoreQuery(location.href, 'plugin').core
    ? 'Edits do not change the served file. “Download” saves them.'
    : '';
}

/** @param {Page} page @param {Plugin} plugin @param {import('./trial.js').Trial} trial */
async function showRun(page, plugin, { script, record, tables = [], isSame }) {
  if (!record) return page.run(script, plugin);
  const run = page.shownRun();
  const { isFree, shownView, keptCards, paused } = run.element;
  const cards = { columns: [], computed: [], preferred: [], ...keptCards, tables, first: undefined };
  const refuse = (/** @type {string} */ why) => {
    throw new Error(`The run cannot be replayed with the edited plug-in: ${why}`);
  };
  const past = { record: Promise.resolve({ ...record, isFree, ...shownView, cards }), refuse };
  if (!isSame) return page.run(script, plugin, past);
  run.isEdited = true;
  Object.assign(run.element, { past, pluginCode: plugin });
  const lab = /** @type {import('./trial.js').Lab} */ (await run.element.ready);
  // The verdict counts the skipped lines. Their numbers in the element's notice would pass for those of the code.
  if (comparisonOf(lab)?.skipped) await sendCommand(run.element, { do: 'dismiss' });
  // The element reports its own errors.
  if (!paused) await run.element.play().catch(() => {});
}

/** @param {unknown} error */
function placed(error) {
  const { line, detail } = /** @type {{line?: number, detail?: {line: number | null}}} */ (error);
  const where = detail?.line ? `Line ${detail.line} of the run’s script: ` : '';
  return { message: where + messageOf(error), line };
}

/**
 * @param {Page} page
 * @param {import('./plugins.js').Tools} tools
 * @param {{onEdit: () => void, onChange: () => void}} listener
 */
export function createSession(page, { createScriptField }, { onEdit, onChange }) {
  const pending = createPendingEdits();
  const pane = createPane(createScriptField, onInput);
  const { source, report } = pane;
  /** @type {State} */
  const state = { from: undefined, versions: new WeakMap(), lastText: null, phase: 'idle', isSaved: true };
  let trying = new AbortController();
  let timer = 0;
  /** The text that the editor began with, and its source map. */
  let original = '';
  /** The source of the shown run, if that is a version of the text. */
  const shownCode = () => state.versions.get(/** @type {Plugin} */ (page.shownRun().element.lab?.setup.core));

  /** Cancels the trial of the last edit. @param {State['phase']} phase */
  function enter(phase) {
    clearTimeout(timer);
    trying.abort();
    state.phase = phase;
    pane.label.textContent = state.from ? `Code from this ${state.from}` : '';
    pane.buttons.adopt.hidden = !state.from;
    pane.buttons.restore.hidden = !lastProtocol(source.text());
    onChange();
  }

  function onInput() {
    const text = source.text();
    if (text === state.lastText) return;
    state.isSaved = saveDraft({ kind: 'protocol', text, from: state.from }, state.lastText);
    state.lastText = text;
    pending.set(shownCode() ?? text, text);
    onEdit();
    enter('trying');
    timer = window.setTimeout(apply, TYPING_MS);
  }

  /** The text as a plug-in. */
  function version() {
    const text = source.text();
    const plugin = { js: text === withoutMap(original) ? original : text, from: state.from };
    state.versions.set(plugin, text);
    return plugin;
  }

  /** @param {{isNew?: boolean}} [how] - start a new run, and do not replay the shown one */
  async function apply({ isNew = false } = {}) {
    enter('trying');
    const { signal } = (trying = new AbortController());
    const plugin = version();
    try {
      const shown = isNew ? null : await page.shownRun().element.ready.catch(() => null);
      const trial = await tryOut(plugin, /** @type {import('./trial.js').Lab | null} */ (shown), signal);
      if (signal.aborted) return;
      const show = () => showRun(page, plugin, trial);
      report(trial.error ? KEPT : storageNote(state) + trial.warnings, trial.error);
      Object.assign(pane.buttons.failing, { hidden: !trial.error, onclick: show });
      if (trial.error) return enter('refused');
      for (const code of [shownCode(), state.versions.get(plugin)]) if (code) pending.set(code, code);
      await show();
      await page.shownRun().element.ready;
      if (!signal.aborted) enter('idle');
    } catch (error) {
      if (signal.aborted) return;
      report(KEPT, placed(error));
      enter('refused');
    }
  }

  /** Shows a text that is not an edit. @param {string} given @param {Plugin} [plugin] - the shown run's, if it has that code */
  function begin(given, plugin) {
    // The textarea does the same, which must not count as an edit.
    original = given.replace(/\r\n?/g, '\n');
    const code = withoutMap(original);
    const text = plugin ? pending.of(code) : code;
    Object.assign(state, { from: plugin?.from, lastText: text, versions: new WeakMap(plugin ? [[plugin, code]] : []) });
    source.begin(text);
    report('');
    enter('idle');
  }

  /** Replaces the text, which stays as a draft. @param {string} text @param {Plugin['from']} [from] */
  function replace(text, from) {
    // It may be the code of an earlier run, which the new text is about to replace as well.
    if (!state.from) saveDraft({ kind: 'protocol', text: source.text() }, null);
    Object.assign(state, { from, lastText: null });
    source.put(text);
  }

  return { pane, pending, state, shownCode, version, enter, apply, begin, replace };
}
