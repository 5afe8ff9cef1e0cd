/**
 * Gives the Source view to the runs of the plug-in that the address names, if it also names that plug-in's sources.
 */

import { messageOf } from '../../lab/run/open.js';
import { ownPlugin } from '../../lab/run/plugin-code.js';
import { sendCommand } from '../../lab/view/send-command.js';
import { readCoreQuery } from './core-query.js';

/**
 * @param {(text: string) => void} warn
 * @returns {(element: import('../../lab/element.js').ConsensusLab) => Promise<void>} to be called for each run that is shown
 */
export function createSources(warn) {
  const { core: url, refusal } = readCoreQuery(location.href, 'sources');
  if (refusal) warn(refusal);
  /** @type {import('../../lab/engine/plugins.js').Plugin | undefined} */
  let served;
  /** @type {Promise<((scene: import('../../lab/element/scene.js').Scene) => void) | void> | undefined} */
  let loading;
  return async (element) => {
    const plugin = ownPlugin(element.lab?.setup);
    if (!url || !plugin) return;
    if (element.plugin && !element.pluginCode && !plugin.from) served = plugin;
    // The lines of other code are not those of these files.
    if (plugin.wasm !== served?.wasm || plugin.js !== served?.js) return;
    loading ??= import('../../lab/element/failure/source.js')
      .then(({ loadSource }) => loadSource(url))
      .catch((error) => warn(`The plug-in's source cannot be shown. ${messageOf(error)}`));
    const draw = await loading;
    if (draw) await sendCommand(element, { do: 'source', draw });
  };
}
