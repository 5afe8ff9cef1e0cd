/**
 * Keeps the script that is being edited across a reload. It uses sessionStorage, because each tab has its own draft
 * and a synchronous write cannot be cut off by the reload.
 */

/** @typedef {{text: string, isOpen: boolean}} Draft  `isOpen`: whether the editor was open */

const KEY = 'consensus-lab.draft';

/** @returns {Draft | null} */
export function loadDraft() {
  try {
    const { text, isOpen } = JSON.parse(sessionStorage.getItem(KEY) ?? '{}');
    return typeof text === 'string' ? { text, isOpen: isOpen === true } : null;
  } catch {
    return null;
  }
}

/**
 * @param {(words: string) => void} say - tells the user, once, that the browser refuses to store the draft
 * @returns {(draft: Draft | null) => void} stores a draft; null removes the stored one
 */
export function createDraftSaver(say) {
  let isRefused = false;
  return (draft) => {
    try {
      // If the new one is refused, the old one must not come back in its place.
      sessionStorage.removeItem(KEY);
      if (draft) sessionStorage.setItem(KEY, JSON.stringify(draft));
      isRefused = false;
    } catch {
      if (draft && !isRefused) say('The browser does not store this script: a reload would lose it.');
      isRefused ||= draft !== null;
    }
  };
}
