/**
 * Explanations of failures from a core. A trace has none, and neither has a custom core that was built before they
 * existed.
 */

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
    explain(frame) {
      const { branch } = core.status();
      const work = async () => {
        if (core.status().branch !== branch || !core.explain?.(frame, true)) return null;
        for (;;) {
          await new Promise((resolve) => setTimeout(resolve));
          /** @type {Explanation | null | undefined} */
          const explanation = core.explained(SLICE_MS);
          if (explanation !== undefined) return explanation;
        }
      };
      const result = queue.then(work, work);
      queue = result;
      return result;
    },
  };
}
