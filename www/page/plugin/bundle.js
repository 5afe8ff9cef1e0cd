/**
 * A bundle in the editor. The page cannot compile the author's files, so it edits the bundle, and names each line by its
 * place in those files. The source map is not shown, and holds only until the code is edited.
 */

/** @param {string} js */
export const withoutMap = (js) => js.replace(/(?<=\n)\/\/# sourceMappingURL=data:\S*\s*$/, '');

/**
 * A line of a step, where the editor has it.
 * @param {import('../../lab/engine/shapes.js').SourceLine} entry
 * @returns {import('../../lab/engine/shapes.js').SourceLine & {place?: string}}
 */
export function inBundle(entry) {
  if (entry.bundleLine === undefined) return entry;
  const place = `${entry.file}:${entry.line}`;
  return { ...entry, line: entry.bundleLine, place, text: entry.text ? `${place} · ${entry.text}` : place };
}
