/**
 * The editor of a JavaScript plug-in. Each edit is first tried on a copy of the shown run, and replaces that run only
 * if the plug-in does not fail there.
 */

import { whatRuns, withLine } from '../engine/fallbacks.js';

/** @typedef {import('../engine/plugins.js').Plugin} Plugin */
/** @typedef {import('./plugins.js').Page} Page */
/** @typedef {typeof import('./plugins.js').TOOLS} Tools */
/** @typedef {import('../run/record.js').Record} Record */
/** @typedef {{message: string, line?: number | null}} Failure */

/** The pause in typing after which an edit is tried. */
const TYPING_MS = 300;
/** How far a new run is tried before it is shown. */
const FIRST_TRIAL = { untilMs: 10_000, eventsMax: 100 };

/** The user's source in localStorage, and the one that it last displaced. @param {string} key */
function createStore(key) {
  const keys = [key, `${key}.before`];
  const read = () => {
    try {
      return keys.map((one) => localStorage.getItem(one));
    } catch {
      return [];
    }
  };
  return {
    saved: () => read()[0],
    other: (/** @type {string} */ text) => read().find((one) => one && one !== text),
    /** @param {string} text @param {string | null} editOf - the text that it was made from @returns {boolean} */
    save(text, editOf) {
      const [saved] = read();
      try {
        if (saved && saved !== editOf && saved !== text) localStorage.setItem(`${key}.before`, saved);
        localStorage.setItem(key, text);
        return true;
      } catch {
        return false;
      }
    },
  };
}

/**
 * The shown run, to be replayed with other code. Its recorded settings are dropped, because they would switch a new
 * rule off and hide a changed default.
 * @param {import('../element.js').ConsensusLab} element
 * @param {string} name - the protocol's name from now on
 * @returns {Record}
 */
function recordOf(element, name) {
  const { plugin: _, ...seen } = /** @type {import('../run/journal.js').JournalledLab} */ (element.lab).lastSeen();
  const script = whatRuns(seen.script).protocol === name ? seen.script : withLine(seen.script, 'protocol', name);
  return { ...seen, script, settings: '', isFree: element.isFree, address: '', ...element.shownView };
}

/**
 * Tries a plug-in without showing anything. Rejects if it cannot be loaded, or if the script does not fit it.
 * @param {Plugin} plugin
 * @param {import('../element.js').ConsensusLab | null} element - has the run to replay, unless the protocol is another
 * @param {Pick<Tools, 'loadEngine' | 'replay'>} tools
 * @param {AbortSignal} signal
 */
async function tryOut(plugin, element, { loadEngine, replay }, signal) {
  const { openLab } = await loadEngine();
  const options = { engine: /** @type {const} */ ('in-page'), core: plugin, signal };
  let lab = await openLab('', { ...options, seed: '1' });
  try {
    const { protocol, script } = lab.setup;
    const before = (await element?.ready.catch(() => null))?.setup;
    const isSame = before?.protocol.key === protocol.key;
    const isCopy = typeof before?.core === 'object' && `my_${before.core.shipped}` === protocol.key;
    const record = element?.lab && (isSame || isCopy) ? recordOf(element, protocol.key) : null;
    if (record) {
      lab.dispose();
      lab = await openLab(record.script, { ...options, seed: record.seed });
      await replay(lab, record, signal);
    } else {
      await lab.advance(FIRST_TRIAL);
    }
    // Columns are computed only when they are shown.
    lab.frame();
    return {
      script: record?.script ?? script,
      record,
      isSame,
      warnings: warningsOf(lab),
      failure: lab.pluginFailure?.() ?? null,
    };
  } finally {
    lab.dispose();
  }
}

/** The plug-in's warnings, each after a space. @param {import('../engine/messages.js').Lab} lab */
function warningsOf(lab) {
  return (lab.pluginWarnings?.() ?? []).map((text) => ` Warning: ${text}.`).join('');
}

/** @param {Page} page @param {Plugin} plugin @param {Awaited<ReturnType<typeof tryOut>>} trial */
async function showRun(page, plugin, { script, record, isSame }) {
  if (!record) return page.run(script, plugin);
  const refuse = (/** @type {string} */ why) => {
    throw new Error(`The run cannot be replayed with the edited plug-in: ${why}`);
  };
  const past = { record: Promise.resolve(record), refuse };
  if (!isSame) return page.run(script, plugin, past);
  const run = page.shownRun();
  const wasPlaying = !run.element.paused;
  run.isEdited = true;
  Object.assign(run.element, { past, pluginCode: plugin });
  // The element reports its own errors.
  if (wasPlaying) await run.element.play().catch(() => {});
}

/** @param {Tools} tools @param {() => void} onInput */
function createDrawer({ h, createScriptField }, onInput) {
  const button = (/** @type {string} */ id, /** @type {string} */ text) =>
    h('button', { type: 'button', id: `plugin-${id}`, text });
  const buttons = {
    restart: button('restart', 'Start a new run'),
    line: button('line', 'Go to the line'),
    failing: button('failing', 'Show the failing run'),
    adopt: button('adopt', 'Keep as my own code'),
    download: button('download', 'Download'),
    template: button('template', 'Template'),
    restore: button('restore', 'Restore my last protocol'),
    undo: button('undo', 'Undo'),
    close: button('close', 'Close'),
  };
  const field = h('textarea', { id: 'plugin-source', spellcheck: 'false', autocomplete: 'off', rows: 14 });
  const host = h('div', { id: 'plugin-code', hidden: true });
  const label = h('label', { for: 'plugin-source' });
  const status = h('p', { id: 'plugin-status', class: 'plugin-status', role: 'status' });
  const handbook = /** @type {HTMLAnchorElement} */ (document.getElementById('handbook'));
  const reference = { href: new URL('../plugins.html', handbook.href).href, target: '_blank' };
  const container = h(
    'section',
    { id: 'plugin-editor', class: 'editor', 'aria-label': 'Protocol code', hidden: true },
    h('p', { class: 'drawer-head' }, label, h('a', { ...reference, text: 'Plug-in reference' })),
    h('p', { class: 'hint', text: 'Each edit replays the run. Tab leaves the field.' }),
    field,
    host,
    status,
    h('div', { class: 'editor-buttons' }, ...Object.values(buttons)),
  );
  document.getElementById('editor')?.after(container);
  const look = { label: 'Protocol code', complete: async () => [], hasFrames: false };
  const source = createScriptField({ field, host, undo: buttons.undo, onInput, onFrame() {}, look });

  /** @param {string} words @param {Failure | null} [failure] */
  function report(words, failure = null) {
    status.textContent = failure ? `${failure.message.replace(/\.$/, '')}. ${words}` : words;
    status.classList.toggle('failed', failure !== null);
    buttons.failing.hidden = true;
    const lines = source.text().split('\n');
    const index = Math.min(failure?.line ?? 0, lines.length) - 1;
    const line = lines[index];
    buttons.line.hidden = line === undefined;
    if (!failure || line === undefined) return source.mark([]);
    const to = lines.slice(0, index + 1).join('\n').length;
    const from = to - line.trimStart().length;
    source.mark([{ from, to, message: failure.message, isWarning: false }]);
    buttons.line.onclick = () => source.select(from, to);
  }
  return { container, label, buttons, source, report };
}

/** @param {string} text @param {string} name @param {Tools['h']} h */
function download(text, name, h) {
  const url = URL.createObjectURL(new Blob([text], { type: 'text/javascript' }));
  h('a', { href: url, download: `${name}.js` }).click();
  // The download has started by then.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}

/**
 * The text in the editor, and its way into the run.
 * @param {Page} page
 * @param {Tools} tools
 */
function createSession(page, tools) {
  const store = createStore(tools.SAVED);
  const drawer = createDrawer(tools, onInput);
  const { label, buttons, source, report } = drawer;
  const state = {
    /** Set while the text is a stranger's. It is then not saved. @type {Plugin['from']} */
    from: undefined,
    /** The plug-in of the run that the text belongs to. @type {unknown} */
    running: null,
    /** The text before the last change; null if that replaced all of it. @type {string | null} */
    lastText: null,
    trial: new AbortController(),
    isSaved: true,
  };
  let timer = 0;

  function refresh() {
    label.textContent = state.from ? `Code from this ${state.from}` : 'Protocol code';
    buttons.adopt.hidden = !state.from;
    buttons.restore.hidden = !store.other(source.text());
  }

  function cancel() {
    clearTimeout(timer);
    state.trial.abort();
  }

  function onInput() {
    const text = source.text();
    if (text === state.lastText) return;
    if (!state.from) state.isSaved = store.save(text, state.lastText);
    state.lastText = text;
    refresh();
    cancel();
    timer = window.setTimeout(apply, TYPING_MS);
  }

  /** @param {{isNew?: boolean}} [how] - start a new run, and do not replay the shown one */
  async function apply({ isNew = false } = {}) {
    cancel();
    const { signal } = (state.trial = new AbortController());
    const plugin = { js: source.text(), from: state.from };
    const kept = 'The last good run is kept.';
    try {
      const trial = await tryOut(plugin, isNew ? null : page.shownRun().element, tools, signal);
      if (signal.aborted) return;
      const show = () => {
        state.running = plugin;
        return showRun(page, plugin, trial);
      };
      if (trial.failure) {
        report(kept, trial.failure);
        Object.assign(buttons.failing, { hidden: false, onclick: show });
        return;
      }
      const unsaved = state.isSaved ? '' : ' The browser cannot store the code, so a reload would lose it.';
      report(`${trial.record ? 'The run was replayed.' : 'A new run has started.'}${unsaved}${trial.warnings}`);
      await show();
    } catch (error) {
      const { line, detail } = /** @type {{line?: number, detail?: {line: number | null}}} */ (error);
      const where = detail?.line ? `Line ${detail.line} of the run’s script: ` : '';
      if (!signal.aborted) report(kept, { message: where + tools.messageOf(error), line });
    }
  }

  /** Shows a text that is not an edit. @param {string} text @param {Plugin['from']} [from] */
  function begin(text, from) {
    cancel();
    Object.assign(state, { from, lastText: text });
    source.begin(text);
    refresh();
    report('');
  }

  /** Replaces the text by one that is the user's own. @param {string} text */
  function replace(text) {
    Object.assign(state, { from: undefined, lastText: null });
    source.put(text);
  }

  return { ...drawer, store, state, apply, begin, replace, cancel };
}

/** @param {Page} page @param {Tools} tools */
export function createPluginEditor(page, tools) {
  const { container, buttons, source, report, store, state, apply, begin, replace, cancel } = createSession(
    page,
    tools,
  );
  const lab = () => page.shownRun().element.lab;
  const sourceOf = async (/** @type {string} */ name = '') =>
    (await (await tools.loadEngine()).pluginSource?.(name)) ?? '';

  /** @param {boolean} isOpen */
  async function open(isOpen) {
    container.hidden = !isOpen;
    page.opener.setAttribute('aria-expanded', String(isOpen));
    if (!isOpen) return;
    page.onOpen();
    await source.improve();
    source.focus();
  }

  /** Reports a failure, or the warnings, that the shown run meets while it plays. */
  function showFailure() {
    const shown = lab();
    const core = shown?.setup.core;
    const isCurrent = !container.hidden && typeof core === 'object' && core.js === source.text();
    if (!isCurrent || !shown) return;
    const [failure, warnings] = [shown.pluginFailure?.(), warningsOf(shown)];
    if (failure) report('', failure);
    else if (warnings) report(warnings.trim());
  }

  buttons.restart.onclick = () => apply({ isNew: true });
  buttons.adopt.onclick = () => replace(source.text());
  buttons.download.onclick = () => download(source.text(), lab()?.setup.protocol.key ?? 'protocol', tools.h);
  buttons.template.onclick = async () => replace(await sourceOf());
  buttons.restore.onclick = () => replace(store.other(source.text()) ?? source.text());
  buttons.close.onclick = () => open(false).then(() => page.opener.focus());
  for (const name of ['lab-failure', 'lab-pause']) document.addEventListener(name, showFailure);

  return {
    close: () => void open(false),
    /** Closes the editor if another plug-in's run is shown. */
    follow() {
      if (lab()?.setup.core === state.running) return showFailure();
      cancel();
      void open(false);
    },
    async toggle() {
      const core = lab()?.setup.core;
      if (!container.hidden || typeof core !== 'object') return open(false);
      if (core !== state.running) {
        const { js, shipped, from } = core;
        // A shipped protocol keeps its name to itself.
        begin(js ?? (await sourceOf(shipped)).replace(`name: '${shipped}'`, `name: 'my_${shipped}'`), from);
        state.running = core;
      }
      await open(true);
      showFailure();
    },
    /** Opens the saved source, or else the template. */
    async create() {
      begin(store.saved() || (await sourceOf()));
      await open(true);
      await apply({ isNew: true });
    },
    /** @param {File} file */
    async openFile(file) {
      const plugin = await tools.readPlugin(file, file.name);
      if (plugin.js === undefined) {
        const { script } = await tryOut(plugin, null, tools, new AbortController().signal);
        return page.run(script, plugin);
      }
      replace(plugin.js);
      await open(true);
      await apply();
    },
  };
}
