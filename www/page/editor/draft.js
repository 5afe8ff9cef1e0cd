/**
 * Keeps the script that was last edited across a reload. It uses sessionStorage, because each tab has its own draft
 * and a synchronous write cannot be cut off by the reload.
 */

/**
 * @typedef {object} Draft
 * @property {string} text
 * @property {boolean} isShown - it belongs to the shown run; otherwise a button offers it
 * @property {boolean} isOpen - the editor was open
 */

const KEY = 'consensus-lab.draft';

/** @returns {Draft | null} */
export function loadDraft() {
  try {
    const { text, isShown, isOpen, address } = JSON.parse(sessionStorage.getItem(KEY) ?? '{}');
    if (typeof text !== 'string') return null;
    const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
    const isOtherRun = navigation?.type === 'navigate' && ![address, ''].includes(location.hash);
    return { text, isShown: isShown === true && !isOtherRun, isOpen: isOpen === true };
  } catch {
    return null;
  }
}

/**
 * @param {object} options
 * @param {Draft | null} options.draft - the stored draft
 * @param {HTMLElement} options.button - offers the draft while the editor holds another run's script
 * @param {(text: string) => void} options.onRestore
 * @param {(words: string) => void} options.warn - reports, once, that the draft cannot be stored
 * @returns {(edited: string | null, isOpen: boolean) => void} takes the editor's text, or null if it is unedited
 */
export function createDraftSaver({ draft, button, onRestore, warn }) {
  let text = draft?.text ?? null;
  let isRefused = false;
  button.addEventListener('click', () => onRestore(text ?? ''));
  return (edited, isOpen) => {
    text = edited ?? text;
    button.hidden = text === null || edited !== null;
    if (text === null) return;
    try {
      // Remove the old draft first, so that it is not restored if this write fails.
      sessionStorage.removeItem(KEY);
      sessionStorage.setItem(KEY, JSON.stringify({ text, isShown: edited !== null, isOpen, address: location.hash }));
      isRefused = false;
    } catch {
      if (!isRefused) warn('The browser cannot store this script, so a reload would lose it.');
      isRefused = true;
    }
  };
}
