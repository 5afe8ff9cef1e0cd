/**
 * Connects plug-ins to the page: which one the page's scripts may name, and the buttons that open their editor. The
 * editor is loaded on first use.
 */

import { messageOf } from '../../run/open.js';
import { ownPlugin } from '../../run/plugin-code.js';
import { setPagePlugin } from '../runs/core-query.js';
import { createScriptField } from '../editor/script-field.js';

/** @typedef {import('../../engine/plugins.js').Plugin} Plugin */

/**
 * @typedef {object} Page
 * @property {HTMLElement} opener - the button that shows the code of the run's plug-in
 * @property {() => import('../runs/runs.js').Run} shownRun
 * @property {(script: string, plugin: Plugin, past?: import('../../run/open.js').Past) => void} run
 * @property {(script: string, plugin: Plugin) => void} runToFailure - opens a run on the steps of its failure
 * @property {() => boolean} hasRoom - whether the editor may open without being asked for
 * @property {() => void} onOpen - closes the other drawers
 * @property {(message: string) => void} showError
 */

/** The localStorage key of the user's source. */
const SAVED = 'consensus-lab.plugin';

/** Passed to the editor, because importing them would split the chunks of a page that never opens it. */
const TOOLS = { SAVED, createScriptField };
/** @typedef {typeof TOOLS} Tools */

/** @returns {Plugin | undefined} */
function savedPlugin() {
  try {
    const js = localStorage.getItem(SAVED);
    return js ? { js } : undefined;
  } catch {
    return undefined;
  }
}

/** @param {Page} page */
export function createPlugins(page) {
  /** The last plug-in that was the user's own. */
  let own = savedPlugin();
  setPagePlugin(undefined, own);
  /** @type {ReturnType<typeof import('./plugin-editor.js').createPluginEditor> | undefined} */
  let editor;

  /** @param {(loaded: NonNullable<typeof editor>) => Promise<void>} use */
  const withEditor = (use) =>
    import('./plugin-editor.js')
      .then(({ createPluginEditor }) => use((editor ??= createPluginEditor(page, TOOLS))))
      .catch((error) => page.showError(messageOf(error)));

  page.opener.addEventListener('click', () => withEditor((loaded) => loaded.toggle()));
  return {
    own: () => own,
    create: () => withEditor((loaded) => loaded.create()),
    openFile: (/** @type {File} */ file) => withEditor((loaded) => loaded.openFile(file)),
    close: () => editor?.close(),
    /** Follows the shown run. @param {import('../../engine/messages.js').Setup} setup */
    show(setup) {
      const plugin = ownPlugin(setup);
      if (plugin && !plugin.from) own = plugin;
      setPagePlugin(plugin, own);
      page.opener.hidden = typeof setup.core !== 'object' || setup.core.wasm !== undefined;
      if (editor) void editor.follow();
      else if (plugin?.js !== undefined) void withEditor((loaded) => loaded.follow());
    },
  };
}
