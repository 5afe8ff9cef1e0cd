/** Opens the user's files as runs: saved runs, traces and scripts. */

import { byId } from '../by-id.js';
import { examine, receiveFiles } from './open-file.js';
import { readText } from '../../lab/engine/text-file.js';
import { restorePlugin } from '../../lab/run/plugin-code.js';
import { isSavedRun, readRecord } from '../../lab/run/saved/record.js';
import { sendCommand } from '../../lab/view/send-command.js';

/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'editor' | 'drawers' | 'notify'>} Page */

/** @param {Page} page */
export function listenToFiles(page) {
  receiveFiles({
    field: byId('file'),
    onFile: (text, name) => openFile(page, text, name),
    onPlugin: page.drawers.plugins.openFile,
    // The element reports its own errors.
    untilOpen: () => page.runs.shown().element.ready.catch(() => {}),
    notify: page.notify,
    showError: (message) => page.drawers.showError(message),
  });
}

/** Throws if the file is invalid, and the shown run stays. @param {Page} page @param {string} text @param {string} name */
async function openFile(page, text, name) {
  if (isSavedRun(text)) await openSavedRun(page, text);
  else {
    const found = await examine(text);
    if ('error' in found) throw new Error(found.error);
    const run = found.checksOwnCode ? page.navigation.openAtFailure(text) : page.navigation.openOwn(text);
    run.element.dataset['file'] = name;
    // A trace opens paused at its first state.
    if (found.isTrace) run.element.removeAttribute('autoplay');
    else pauseAtFailure(run.element);
  }
  // The next keys are for the run, and not for an editor that is open beside it.
  let focused = document.activeElement;
  // In Firefox, blurring a shadow host leaves the focus inside it.
  while (focused?.shadowRoot?.activeElement) focused = focused.shadowRoot.activeElement;
  /** @type {HTMLElement | null} */ (focused)?.blur();
}

/**
 * A script without an end plays as it opens, and any other is recorded at once.
 * @param {import('../../lab/element.js').ConsensusLab} element
 */
function pauseAtFailure(element) {
  const stop = async () => {
    if (!element.paused) return sendCommand(element, { do: 'pause-on', pause: 'failure', isOn: true });
    // This waits for the recording.
    await sendCommand(element, { do: 'redraw' });
    const frame = element.lab?.mainFailure();
    if (frame !== undefined) await sendCommand(element, { do: 'seek', frame });
  };
  element.addEventListener('lab-ready', () => void stop(), { once: true });
}

/**
 * The element has refused the file of `?src=`. It may be a saved run, which only the page reads.
 * @param {Page} page
 * @param {Parameters<Page['editor']['showError']>[0]} refusal
 */
export async function openServedRun(page, refusal) {
  const { src } = page.runs.shown().element;
  const text = await fetch(src)
    .then(async (response) => readText(await response.blob(), src))
    .catch(() => '');
  if (!isSavedRun(text)) return page.editor.showError(refusal);
  await openSavedRun(page, text).catch(({ message }) => page.drawers.showError(message));
}

/** @param {Page} page @param {string} text */
async function openSavedRun({ navigation, drawers: { plugins } }, text) {
  /** @type {(why: string) => never} */
  const refuse = (why) => {
    throw new Error(`This saved run cannot be opened: ${why.replace(/\.$/, '')}.`);
  };
  const reading = readRecord(text);
  if ('error' in reading) refuse(reading.error);
  const { record } = reading;
  let plugin;
  try {
    plugin = record.plugin && restorePlugin({ ...record.plugin, from: 'file' }, plugins.own());
  } catch (error) {
    refuse(/** @type {Error} */ (error).message);
  }
  const stored = { settings: record.settings, seed: record.seed, ...(plugin && { core: plugin }) };
  const found = await examine(record.script, stored);
  if ('error' in found) refuse(found.error);
  navigation.open(record.script, { plugin, past: { record: Promise.resolve(record), refuse } }).hasWork = true;
}
