/**
 * Maps script lines to the frames that they produced, for the editor's gutter and for running up to the caret.
 */

import { pageCore } from '../runs/core-query.js';
import { eachAction, marksOf } from '../../lab/run/time/marks.js';
import { toLine } from '../../lab/run/time/moment.js';
import { loadEngine } from '../../lab/run/open.js';

/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */

/**
 * @param {object} options
 * @param {import('./script-field.js').ScriptField} options.script
 * @param {() => Lab | null} options.lab - returns the current run's lab
 * @param {() => boolean} options.isShown - whether the editor is open and holds the running script
 * @param {(error: {message: string, detail: null}) => void} options.showError
 */
export function createProgress({ script, lab, isShown, showError }) {
  /** Updates the gutter, if the editor holds the running script. */
  function follow() {
    const shown = lab();
    if (shown === null || !isShown()) return;
    const status = shown.status();
    const done = eachAction(marksOf(shown, status)).filter(({ scriptLine }) => scriptLine !== null);
    const frames = new Map(done.toReversed().map(({ scriptLine, frame }) => [Number(scriptLine), frame]));
    script.follow({ frames, line: done.findLast(({ frame }) => frame <= status.frame)?.scriptLine ?? null });
  }

  /** The number of the last `at` or `nodes` line at or above the caret. @param {Lab} trial */
  function lineOfCaret({ setup }) {
    const caret = script.text().slice(0, script.caret()).split('\n').length;
    return setup.parsed.lines.findLast(({ number, keyword }) => number <= caret && ['at', 'nodes'].includes(keyword))
      ?.number;
  }

  /**
   * Finds the frame that the caret's line produces, using a temporary lab.
   * @returns {Promise<{startAt: string} | null>} null if the line never runs
   */
  async function upToCaret() {
    const { openLab } = await loadEngine();
    const trial = await openLab(script.text(), { engine: 'in-page', core: pageCore() });
    const line = lineOfCaret(trial);
    const isDone = line !== undefined && (await toLine(trial, line, new AbortController().signal));
    const { frame } = trial.status();
    trial.dispose();
    if (line === undefined) return { startAt: '' };
    if (isDone) return { startAt: `frame ${frame}` };
    showError({ message: `Line ${line} is never executed in this run.`, detail: null });
    return null;
  }

  return { follow, upToCaret };
}
