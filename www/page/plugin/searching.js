/** The state of the search beside the code. A result belongs to the text that was searched. */

import { messageOf } from '../../lab/run/open.js';
import { withLab } from './trial.js';

/** @typedef {import('../../lab/engine/plugins.js').Plugin} Plugin */
/** @typedef {import('./search.js').Result} Result */

/** As long as `consensus-lab test` searches. */
const LIMIT_MS = 60_000;
/** “Search longer” multiplies the time by this. */
const LONGER = 4;

/**
 * The first of these scripts that fails with a plug-in. One that no longer fits it does not.
 * @param {string[]} scripts
 * @param {Plugin} plugin
 * @param {AbortSignal} signal
 */
async function firstFailing(scripts, plugin, signal) {
  for (const script of scripts) {
    const status = await withLab({ plugin, script, signal }, (lab) => lab.finish()).catch(() => null);
    if (status?.outcome.status === 'broken') return script;
  }
  return undefined;
}

/** @param {{onChange: () => void, onFound: (script: string, plugin: Plugin) => void}} listener */
export function createSearching({ onChange, onFound }) {
  /** The failures of earlier searches, which an edit may bring back. @type {Set<string>} */
  const found = new Set();
  /** @type {{js: string | undefined, result: Result, isRunning: boolean} | null} */
  let latest = null;
  let limitMs = LIMIT_MS;
  let stop = (/** @type {boolean} */ _opensFailure) => {};

  /** @param {Plugin} plugin @param {{js: string, shownScript?: string, isLonger: boolean}} options - `js` is the editor's text */
  async function start(plugin, { js, shownScript, isLonger }) {
    limitMs = isLonger ? limitMs * LONGER : LIMIT_MS;
    const control = new AbortController();
    const { signal } = control;
    let isWanted = true;
    const onProgress = (/** @type {string} */ text) => {
      latest = { js, result: { kind: 'open', title: 'Searching …', text }, isRunning: true };
      onChange();
    };
    const onEnd = (/** @type {Result} */ result) => {
      if (signal.aborted) return;
      control.abort();
      latest = { js, result, isRunning: false };
      if (result.script) found.add(result.script);
      if (result.script && isWanted) {
        // From here on the run speaks for itself.
        latest = null;
        onFound(result.script, plugin);
      }
      onChange();
    };
    let end = () => onEnd({ kind: 'open', title: 'The search was stopped', text: '' });
    stop = (opensFailure) => {
      isWanted = opensFailure;
      if (!signal.aborted) end();
    };
    onProgress('');
    try {
      const [{ searchPlugin }, { memoryLimit }] = await Promise.all([
        import('./search.js'),
        import('../checker/checker-form.js'),
      ]);
      const protocol = await withLab({ plugin, signal }, (lab) => lab);
      const script = await firstFailing(
        [...found].filter((one) => one !== shownScript),
        plugin,
        signal,
      );
      if (script) onEnd({ kind: 'fails', title: 'An earlier failure is back', text: '', script });
      if (!signal.aborted)
        end = searchPlugin(protocol, { limitMs, mayEndEarly: !isLonger, megabytes: memoryLimit(), onProgress, onEnd });
    } catch (error) {
      onEnd({ kind: 'open', title: 'The search cannot start', text: messageOf(error) });
    }
  }

  return {
    start,
    latest: () => latest,
    /** Opens the failure that the search has so far, if any. */
    stop: () => stop(true),
    cancel: () => stop(false),
    /** Forgets everything, for another protocol. */
    reset() {
      stop(false);
      found.clear();
      latest = null;
    },
  };
}
