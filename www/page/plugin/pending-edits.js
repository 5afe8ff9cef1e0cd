/** Remembers which text the editor showed beside which run, so that Back and a reload bring both back. */

const KEY = 'consensus-lab.plugin-drafts';
/** One for each run that can be open. */
const EDITS_MAX = 8;

/** This tab's edits that no run has yet, such as one with a syntax error, by the code of their run. */
export function createPendingEdits() {
  /** @type {Map<string, string>} */
  let edits;
  try {
    edits = new Map(JSON.parse(sessionStorage.getItem(KEY) ?? '[]'));
  } catch {
    edits = new Map();
  }
  return {
    of: (/** @type {string} */ code) => edits.get(code) ?? code,
    /** @param {string} code @param {string} text - the code itself if it has no pending edit */
    set(code, text) {
      edits.delete(code);
      if (text !== code) edits.set(code, text);
      try {
        sessionStorage.setItem(KEY, JSON.stringify([...edits].slice(-EDITS_MAX)));
      } catch {
        // The text is still among the drafts.
      }
    },
  };
}
