/**
 * Captions, labels and tables from a core. A custom core that was built before these existed gets plain substitutes.
 */

/** @typedef {import('./drive.js').Core} Core */

/** @param {Core} core @param {number} since @param {number} frame @returns {import('./shapes.js').Caption} */
export function captionOf(core, since, frame) {
  const plain = { columns: [], highlight: null, violates: '', hasAnswer: false, messages: [], events: [] };
  if (core.caption) return { ...plain, ...core.caption(since, frame) };
  const [before, line] = [since, frame].map((at) => (at > 0 ? core.story(at, 1)[0] : undefined));
  const headline = (line?.sentence ?? 'Nothing has happened yet').replace(/\.$/, '');
  return { ...plain, headline, text: '', label: headline, sinceMs: before?.timeMs ?? 0, steps: frame - since };
}

/** @param {Core} core @param {number} from @returns {import('./messages.js').Mark[]} */
export function labelledMarks(core, from) {
  const labels = core.markLabels?.(from) ?? [];
  return core
    .marks(from)
    .map((/** @type {import('./shapes.js').Mark} */ mark, /** @type {number} */ index) =>
      Object.assign(
        mark,
        labels[index] ?? { label: mark.words, isAssertion: false, isTurningPoint: false, earlier: [] },
      ),
    );
}

/** @param {Core} core @returns {number[]} */
export function tablesOf(core) {
  return core.tables ? [...core.tables()] : labelledMarks(core, 0).map(({ frame }) => frame);
}
