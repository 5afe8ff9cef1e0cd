/** Opens the files that are dropped on the page or chosen in a dialog. Nothing is uploaded. */

import { pageCore } from './core-query.js';
import { errorIn } from '../editor/check-script.js';
import { showsTrace } from '../../lab/element/scene.js';
import { lineOf } from '../../lab/engine/script.js';
import { isLesson } from '../../lab/engine/script-text.js';
import { readText } from '../../lab/engine/text-file.js';
import { diagnosticOf, loadEngine, messageOf } from '../../lab/run/open.js';
import { ownPlugin } from '../../lab/run/plugin-code.js';

/** Larger files are rejected without being read. */
const BYTES_MAX = 256 * 2 ** 20;
/** More files would push the first ones out of the open runs. */
const FILES_MAX = 8;

const isPlugin = (/** @type {File} */ { name }) => /\.(m?js|wasm)$/i.test(name);

/**
 * @param {object} options
 * @param {HTMLInputElement} options.field - the file input; without `accept`, since iOS disables unknown extensions
 * @param {(text: string, name: string) => Promise<void>} options.onFile - rejects if the file is invalid
 * @param {(file: File) => Promise<unknown>} options.onPlugin
 * @param {() => Promise<unknown>} options.untilOpen - waits for the shown run
 * @param {(words: string) => void} options.notify
 * @param {(words: string) => void} options.showError
 */
export function receiveFiles({ field, onFile, onPlugin, untilOpen, notify, showError }) {
  /** @param {File} file */
  const open = async (file) => {
    if (file.size > BYTES_MAX)
      throw new Error(`${file.name} is ${Math.ceil(file.size / 2 ** 20)} MB; the limit is 256 MB.`);
    await (isPlugin(file) ? onPlugin(file) : onFile(await readText(file, file.name), file.name));
  };
  /** @param {File[]} files */
  const openAll = async (files) => {
    /** @type {string[]} */
    const errors = [];
    // The first file is opened last, so that it is the shown one. The others may need a plug-in.
    const taken = files.slice(0, FILES_MAX).toReversed();
    for (const file of [...taken.filter(isPlugin), ...taken.filter((one) => !isPlugin(one))]) {
      try {
        await open(file);
        if (files.length > 1) await untilOpen();
      } catch (error) {
        const words = error instanceof DOMException ? `${file.name} cannot be read.` : messageOf(error);
        errors.push(files.length > 1 && !words.includes(file.name) ? `${file.name}: ${words}` : words);
      }
    }
    const opened = taken.length - errors.length;
    if (opened > 1) notify(`Opened ${opened} files. The others are in the list, under “Open runs”.`);
    const left = files.slice(FILES_MAX).map(({ name }) => name);
    if (left.length > 0) errors.push(`At most ${FILES_MAX} files open at once. Not opened: ${left.join(', ')}.`);
    // Showing a run clears the error panel.
    if (errors.length > 0) setTimeout(() => showError(errors.join(' ')));
  };
  const hasFile = (/** @type {DragEvent} */ event) => event.dataTransfer?.types.includes('Files') ?? false;
  field.addEventListener('change', () => {
    void openAll([...(field.files ?? [])]);
    // The same file may be chosen again.
    field.value = '';
  });
  // Otherwise the browser navigates to the dropped file.
  document.addEventListener('dragover', (event) => {
    if (hasFile(event)) event.preventDefault();
  });
  document.addEventListener(
    'drop',
    (event) => {
      if (!hasFile(event)) return;
      event.preventDefault();
      // Otherwise the script editor would insert the file's text.
      event.stopPropagation();
      void openAll([...(event.dataTransfer?.files ?? [])]);
    },
    { capture: true },
  );
}

/**
 * Validates a file's text by opening it in a temporary lab.
 * @param {string} text
 * @param {Parameters<import('../../lab/run/open.js').OpenLab>[1]} [stored] - given for the script of a saved run
 * @returns {Promise<{error: string} | {isTrace: boolean, checksOwnCode: boolean, kept?: string}>} the error with its
 *   position, or the kind of file. `checksOwnCode`: it expects something of the user's JavaScript plug-in. `kept`: the
 *   script of a trace, which lacks what its reader has skipped
 */
export async function examine(text, stored) {
  if (!stored && isLesson(text)) {
    const error = await errorIn(text);
    return error ? { error: error.where + error.message } : { isTrace: false, checksOwnCode: false };
  }
  try {
    const { openLab } = await loadEngine();
    const lab = await openLab(text, { engine: 'in-page', core: pageCore(), isChecked: !stored, ...stored });
    const kept = showsTrace(lab) ? { kept: lab.script() } : {};
    try {
      if (!stored) lab.writtenTables();
    } finally {
      lab.dispose();
    }
    const checksOwnCode = ownPlugin(lab.setup)?.js !== undefined && lineOf(lab.setup.parsed, 'expect') !== undefined;
    return { isTrace: showsTrace(lab), checksOwnCode, ...kept };
  } catch (error) {
    const { line, column } = diagnosticOf(error) ?? {};
    const where = line ? `Line ${line}${column ? `, column ${column}` : ''}: ` : '';
    return { error: where + messageOf(error) };
  }
}
