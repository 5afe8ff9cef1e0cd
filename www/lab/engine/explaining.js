/**
 * Explanations of failures from a core; a trace has none. Raft's small core has only the headline, and the
 * module `lab` is loaded for the chain.
 */

import { loadTools as loadBuiltIn } from './cores.js';
import { nextTask } from './drive.js';
import { guarded } from './error.js';

/** @typedef {import('./shapes.js').Explanation} Explanation */
/** @typedef {Pick<typeof import('../../../pkg/wasm/core.js'), 'Explainer'>} Tools */

/** The core works for this long before the page gets a turn. */
const SLICE_MS = 8;

/**
 * @param {import('./drive.js').Core} core
 * @param {Pick<import('./messages.js').Setup, 'explains'>} setup
 * @param {() => Promise<Tools>} [loadTools] - loads the module that computes chains if the core does not
 * @returns {Pick<import('./messages.js').Lab, 'mainFailure' | 'failure' | 'explain' | 'rowsAt'>}
 */
export function explaining(core, setup, loadTools = loadBuiltIn) {
  /** The core computes one chain at a time. @type {Promise<unknown>} */
  let queue = Promise.resolve();
  const failure = (/** @type {number} */ frame) => core.view({ of: 'failure', frame });
  return {
    mainFailure: () => core.locate({ at: 'failure' }),
    failure,
    rowsAt: (frames) => byReplay(core, frames.at(-1), loadTools, frames),
    async explain(frame) {
      if (!setup.explains) return byReplay(core, failure(frame)?.frame, loadTools);
      const { branch } = core.status();
      const work = async () => {
        if (core.status().branch !== branch) return null;
        core.begin({ kind: 'explain', frame });
        return inSlices((sliceMs) => core.work('explain', sliceMs, false));
      };
      const result = queue.then(work, work);
      queue = result;
      return result;
    },
  };
}

/** @param {(sliceMs: number) => Explanation | null | undefined} work */
async function inSlices(work) {
  for (;;) {
    // A browser delays a nested timeout by 4 ms, which is half a slice.
    await nextTask();
    const explanation = guarded(() => work(SLICE_MS));
    if (explanation !== undefined) return explanation;
  }
}

/**
 * Plays the current branch again in another module.
 * @param {import('./drive.js').Core} core
 * @param {number | undefined} frame - that of the failure, or the last of `rows`
 * @param {() => Promise<Tools>} loadTools
 * @param {number[]} [rows] - the frames to write rows for, instead of explaining a failure
 */
async function byReplay(core, frame, loadTools, rows = []) {
  if (frame === undefined) return null;
  const script = core.view({ of: 'script' });
  const untilMs = Math.max(core.setup().endMs ?? 0, core.view({ of: 'story', from: frame, count: 1 })[0].timeMs);
  const { Explainer } = await loadTools().catch(() => {
    throw new Error('Its code could not be loaded. Check your connection.');
  });
  const explainer = guarded(() => new Explainer(script, untilMs, frame));
  for (const row of rows) explainer.addRow(row);
  return inSlices((sliceMs) => explainer.explained(sliceMs)).finally(() => explainer.free());
}
