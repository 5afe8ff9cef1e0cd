/**
 * Explanations of failures from a core. A trace has none, and neither has a custom core that was built before they
 * existed. Most built-in cores have only the headline, and the checker's module is loaded for the chain.
 */

import { checkerFiles } from './checker-files.js';
import { guarded } from './error.js';

/** @typedef {import('./shapes.js').Explanation} Explanation */

/** The core works for this long before the page gets a turn. */
const SLICE_MS = 8;

/**
 * @param {import('./drive.js').Core} core
 * @returns {Pick<import('./messages.js').Lab, 'mainFailure' | 'failure' | 'explain' | 'requirements'>}
 */
export function explaining(core) {
  /** The core computes one chain at a time. @type {Promise<unknown>} */
  let queue = Promise.resolve();
  return {
    mainFailure: () =>
      core.mainFailure
        ? core.mainFailure()
        : core.marks(0).find((/** @type {{kind: string}} */ { kind }) => kind === 'failure')?.frame,
    failure: (frame) => core.explain?.(frame, false) ?? null,
    requirements: () => core.requirements?.() ?? [],
    async explain(frame) {
      if (!core.explain?.(frame, false)) return null;
      if (!core.explains()) return fromChecker(core, frame);
      const { branch } = core.status();
      const work = async () => (core.status().branch === branch && core.explain(frame, true) ? inSlices(core) : null);
      const result = queue.then(work, work);
      queue = result;
      return result;
    },
  };
}

/** @param {{explained: (sliceMs: number) => Explanation | null | undefined}} explainer */
async function inSlices(explainer) {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve));
    const explanation = guarded(() => explainer.explained(SLICE_MS));
    if (explanation !== undefined) return explanation;
  }
}

/** By the URL of the glue. @type {Map<string, Promise<typeof import('../../pkg/checker/core.js')>>} */
const checkers = new Map();

/** Plays the current branch again in the checker's module. @param {import('./drive.js').Core} core @param {number} frame */
async function fromChecker(core, frame) {
  const [{ protocol, endMs }, script] = [core.setup(), core.script()];
  const { frame: failure } = core.explain(frame, false);
  const untilMs = Math.max(endMs ?? 0, core.story(failure, 1)[0].timeMs);
  const { glue, module } = checkerFiles(protocol.key);
  const load = async () => {
    const checker = await import(glue);
    await checker.default({ module_or_path: module });
    return checker;
  };
  const loading = checkers.get(glue) ?? load();
  checkers.set(glue, loading);
  const { Explainer } = await loading.catch(() => {
    checkers.delete(glue);
    throw new Error('Its code could not be loaded. Check your connection.');
  });
  const explainer = guarded(() => new Explainer(script, untilMs, failure));
  return inSlices(explainer).finally(() => explainer.free());
}
