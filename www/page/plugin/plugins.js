/**
 * Connects plug-ins to the page: which one the page's scripts may name, and the buttons that open their editor. The
 * editor is loaded on first use.
 */

import { messageOf } from '../../lab/run/open.js';
import { ownPlugin, sharedSource } from '../../lab/run/plugin-code.js';
import { setPagePlugin } from '../runs/core-query.js';
import { createScriptField } from '../editor/script-field.js';
import { lastProtocol } from '../storage/drafts.js';
import { setSetting, setting } from '../storage/store.js';

/** @typedef {import('../../lab/engine/plugins.js').Plugin} Plugin */

/**
 * @typedef {object} Page
 * @property {HTMLElement} opener - the button that shows the code of the run's plug-in
 * @property {() => import('../runs/runs.js').Run} shownRun
 * @property {(script: string, plugin: Plugin, past?: import('../../lab/run/open.js').Past) => void} run
 * @property {(script: string, plugin: Plugin) => void} runToFailure - opens a run on the steps of its failure
 * @property {() => boolean} hasRoom - whether the editor may open without being asked for
 * @property {() => void} onOpen - closes the other drawers
 * @property {(message: string) => void} showError
 */

/** The sessionStorage key of the code that this tab has last run. Its address has only a checksum of that. */
const SHOWN = 'consensus-lab.shown-plugin';

/** Passed to the editor, because importing them would split the chunks of a page that never opens it. */
const TOOLS = { createScriptField };
/** @typedef {typeof TOOLS} Tools */

/** @returns {Plugin | undefined} */
function shownBeforeReload() {
  try {
    const { js, from } = JSON.parse(setting(SHOWN, 'sessionStorage') ?? '{}');
    return typeof js === 'string' ? { js, from } : undefined;
  } catch {
    return undefined;
  }
}

/** @param {Page} page */
export function createPlugins(page) {
  const js = lastProtocol();
  /** The last plug-in that was the user's own. @type {Plugin | undefined} */
  let own = js === undefined ? undefined : { js };
  let beforeReload = shownBeforeReload();
  setPagePlugin(undefined, own);
  /** @type {ReturnType<typeof import('./plugin-editor.js').createPluginEditor> | undefined} */
  let editor;

  const loadEditor = () =>
    import('./plugin-editor.js').then(({ createPluginEditor }) => (editor ??= createPluginEditor(page, TOOLS)));
  /** @param {(loaded: NonNullable<typeof editor>) => Promise<void>} use */
  const withEditor = (use) =>
    loadEditor()
      .then(use)
      .catch((error) => page.showError(messageOf(error)));

  page.opener.addEventListener('click', () => withEditor((loaded) => loaded.toggle()));
  return {
    own: () => own,
    /** The code that the address most likely names. */
    forAddress: () => beforeReload ?? own,
    create: () => withEditor((loaded) => loaded.create()),
    openFile: async (/** @type {File} */ file) => (await loadEditor()).openFile(file),
    openDraft: (/** @type {Plugin} */ plugin) => withEditor((loaded) => loaded.openDraft(plugin)),
    close: () => editor?.close(),
    /** Follows the shown run. @param {import('../../lab/engine/messages.js').Setup} setup */
    show(setup) {
      const plugin = ownPlugin(setup);
      if (plugin && !plugin.from) own = plugin;
      beforeReload = undefined;
      const code = plugin?.js === undefined ? null : JSON.stringify({ js: sharedSource(plugin), from: plugin.from });
      setSetting(SHOWN, code, 'sessionStorage');
      setPagePlugin(plugin, own);
      page.opener.hidden = typeof setup.core !== 'object' || setup.core.wasm !== undefined;
      if (editor) void editor.follow();
      else if (plugin?.js !== undefined) void withEditor((loaded) => loaded.follow());
    },
  };
}
