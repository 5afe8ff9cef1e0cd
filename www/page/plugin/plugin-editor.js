/**
 * The editor of a JavaScript plug-in, beside its run. This connects the parts in plugin/, and decides which code the
 * editor shows and when it opens.
 */

import { crc32 } from '../../runtime/crc32.js';
import { loadEngine, messageOf } from '../../lab/run/open.js';
import { readPlugin } from '../../lab/run/plugin-code.js';
import { sendCommand } from '../../lab/view/send-command.js';
import { lastProtocol } from '../storage/drafts.js';
import { download } from '../share/download.js';
import { createResults, savedTestOf } from './results.js';
import { createSearching } from './searching.js';
import { createSession } from './session.js';
import { tryOut, warningsOf } from './trial.js';

/** @typedef {import('../../lab/engine/plugins.js').Plugin} Plugin */
/** @typedef {import('./plugins.js').Page} Page */
/** @typedef {import('./plugins.js').Tools} Tools */

/** The source of a shipped plug-in, or else the template. @param {string} [name] */
const sourceOf = async (name = '') => (await (await loadEngine()).pluginSource?.(name)) ?? '';

/** @param {import('./trial.js').Lab} lab @returns {string} what to do with the file */
function saveTest(lab) {
  const { name, script } = savedTestOf(lab);
  const { key } = lab.setup.protocol;
  // The checksum keeps two failures of one property apart.
  const file = `${name}-${crc32(new TextEncoder().encode(script)).toString(16)}.txt`;
  download(script, file, 'text/plain');
  return `Downloaded ${file}. If your code is in ${key}.js, put it in the folder ${key}.failures beside that file. “consensus-lab test ${key}.js” then replays it.`;
}

/** @param {import('../../lab/element.js').ConsensusLab} element */
async function showSteps(element) {
  const frame = element.lab?.mainFailure();
  if (frame === undefined) return;
  await sendCommand(element, { do: 'show-steps', failure: frame });
  element.scrollIntoView();
}

/**
 * Whether the editor opens by itself. It would cover the explanation of a failure that a rule prevents.
 * @param {import('./trial.js').Lab} lab
 * @param {boolean} isNewCode
 */
function needsCode({ setup, mainFailure }, isNewCode) {
  if (setup.verdict?.fixedBy.length) return false;
  return isNewCode || setup.parsed.finding !== null || mainFailure() !== undefined;
}

/** Creates the parts, and gives the buttons their jobs. @param {Page} page @param {Tools} tools */
function assemble(page, tools) {
  const lab = () => /** @type {import('./trial.js').Lab | null} */ (page.shownRun().element.lab);
  const onChange = () => draw();
  /** @type {Page['runToFailure']} */
  function onFound(script, plugin) {
    page.runToFailure(script, plugin);
    session.enter('idle');
    pane.report('');
  }
  const searching = createSearching({ onChange, onFound });
  const session = createSession(page, tools, { onEdit: searching.cancel, onChange });
  const draw = createResults(page, session, searching);
  const { pane, apply, replace } = session;
  const { buttons, source } = pane;
  const search = (isLonger = false) => {
    buttons.search.focus();
    return searching.start(session.version(), { js: source.text(), shownScript: lab()?.setup.script, isLonger });
  };
  buttons.search.onclick = () => (searching.latest()?.isRunning ? searching.stop() : search());
  buttons.longer.onclick = () => search(true);
  buttons.save.onclick = () => {
    const shown = lab();
    if (shown) pane.report(saveTest(shown));
  };
  buttons.steps.onclick = () => showSteps(page.shownRun().element);
  buttons.replay.onclick = () => apply();
  buttons.restart.onclick = () => apply({ isNew: true });
  buttons.adopt.onclick = () => replace(source.text());
  buttons.download.onclick = () =>
    download(source.text(), `${lab()?.setup.protocol.key ?? 'protocol'}.js`, 'text/javascript');
  buttons.template.onclick = async () => replace(await sourceOf());
  buttons.restore.onclick = () => replace(lastProtocol(source.text()) ?? source.text());

  /** Reports an error, or the warnings, that the shown run meets while it plays. */
  function showError() {
    const shown = lab();
    if (!shown || pane.container.hidden || session.shownCode() !== source.text()) return;
    const [error, warnings] = [shown.pluginFailure?.(), warningsOf(shown)];
    if (error) pane.report('', error);
    else if (warnings) pane.report(warnings.trim());
  }
  for (const name of ['lab-failure', 'lab-pause']) document.addEventListener(name, showError);

  /** @param {boolean} isOpen */
  async function open(isOpen) {
    pane.container.hidden = !isOpen;
    page.opener.setAttribute('aria-expanded', String(isOpen));
    if (!isOpen) return searching.cancel();
    page.onOpen();
    draw();
    void sendCommand(page.shownRun().element, { do: 'observe', onDraw: onChange, onTools: () => open(false) });
    await source.improve();
    draw({ isFresh: true });
    showError();
  }
  buttons.close.onclick = () => open(false).then(() => page.opener.focus());

  /** @type {typeof session.begin} */
  function begin(code, plugin) {
    searching.reset();
    session.begin(code, plugin);
  }
  return { ...session, lab, open, begin };
}

/** @param {Page} page @param {Tools} tools */
export function createPluginEditor(page, tools) {
  const { pane, pending, lab, shownCode, enter, apply, begin, replace, open } = assemble(page, tools);
  /** The run that was shown last, and its protocol. */
  let last = { id: page.shownRun().id, key: lab()?.setup.protocol.key };
  /** The runs for which the editor has had its chance to open by itself. */
  const seen = new WeakSet();

  async function openToType() {
    await open(true);
    pane.source.focus();
    // In a narrow window it is below the run.
    pane.container.scrollIntoView({ block: 'nearest' });
  }

  /** @param {Plugin} plugin */
  async function take({ js = '', from }) {
    replace(js, from);
    // This cancels the replay that typing would start. A second one would undo what the user has done after the first.
    enter('trying');
    await openToType();
    await apply();
  }

  return {
    openDraft: take,
    close: () => void open(false),
    /** Follows the shown run. Going back to one with an earlier version of the text keeps the text. */
    async follow() {
      const run = page.shownRun();
      const shown = lab();
      if (!shown) return;
      const { core, protocol } = shown.setup;
      const code = shownCode();
      const isOther = run.id !== last.id;
      const isFirst = !seen.has(run);
      // The editor has opened this run itself, and the user may have typed on since.
      const isOwn = isFirst && code !== undefined;
      const isKept = code !== undefined && (isOwn || protocol.key === last.key);
      seen.add(run);
      last = { id: run.id, key: protocol.key };
      if (isOther && !isOwn) enter('idle');
      if (isKept) pending.set(code, pane.source.text());
      else if (typeof core === 'object' && core.js !== undefined) begin(core.js, core);
      else return isOther ? open(false) : undefined;
      if (!page.hasRoom()) return open(!pane.container.hidden && !run.lesson);
      if (isFirst && run.element.src && !run.isEdited) void showSteps(run.element);
      if (!pane.container.hidden || (isFirst && needsCode(shown, !isKept))) await open(true);
    },
    async toggle() {
      const core = lab()?.setup.core;
      if (!pane.container.hidden || typeof core !== 'object') return open(false);
      if (shownCode() === undefined) {
        const { js, shipped } = core;
        // A shipped protocol keeps its name to itself.
        begin(js ?? (await sourceOf(shipped)).replace(`name: '${shipped}'`, `name: 'my_${shipped}'`), core);
      }
      await openToType();
    },
    /** Opens the user's latest protocol, or else the template. */
    async create() {
      begin(lastProtocol() ?? (await sourceOf()));
      await open(true);
      pane.source.focus();
      await apply({ isNew: true });
      pane.container.scrollIntoView({ block: 'nearest' });
    },
    /** Rejects, and changes nothing, unless the file loads as a plug-in. @param {File} file */
    async openFile(file) {
      const plugin = await readPlugin(file, file.name);
      const { script } = await tryOut(plugin, null, new AbortController().signal).catch((error) => {
        throw new Error(`${file.name} was not opened. ${messageOf(error)}`);
      });
      return plugin.js === undefined ? page.run(script, plugin) : take(plugin);
    },
  };
}
