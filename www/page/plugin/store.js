/** Keeps the user's code in the browser. */

const DRAFTS = 'consensus-lab.plugin-drafts';
/** One for each run that can be open. */
const DRAFTS_MAX = 8;

/** The user's source in localStorage, and the one that it last displaced. @param {string} key */
export function createStore(key) {
  const keys = [key, `${key}.before`];
  const read = () => {
    try {
      return keys.map((one) => localStorage.getItem(one));
    } catch {
      return [];
    }
  };
  return {
    saved: () => read()[0],
    other: (/** @type {string} */ text) => read().find((one) => one && one !== text),
    /** @param {string} text @param {string | null} editOf - the text that it was made from @returns {boolean} */
    save(text, editOf) {
      const [saved] = read();
      try {
        if (saved && saved !== editOf && saved !== text) localStorage.setItem(`${key}.before`, saved);
        localStorage.setItem(key, text);
        return true;
      } catch {
        return false;
      }
    },
  };
}

/** This tab's edits that no run has yet, such as one with a syntax error, by the code of their run. */
export function createDrafts() {
  /** @type {Map<string, string>} */
  let drafts;
  try {
    drafts = new Map(JSON.parse(sessionStorage.getItem(DRAFTS) ?? '[]'));
  } catch {
    drafts = new Map();
  }
  return {
    of: (/** @type {string} */ code) => drafts.get(code) ?? code,
    /** @param {string} code @param {string} text - the code itself if there is no draft */
    set(code, text) {
      drafts.delete(code);
      if (text !== code) drafts.set(code, text);
      try {
        sessionStorage.setItem(DRAFTS, JSON.stringify([...drafts].slice(-DRAFTS_MAX)));
      } catch {
        // They still last until a reload.
      }
    },
  };
}
