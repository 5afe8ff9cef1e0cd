/**
 * Keeps the script editor's text. Every edit goes to the drafts, and the tab also notes the text that it shows, so that
 * a reload puts it back into the editor.
 */

import { discardDraft, listDrafts, saveDraft } from '../storage/drafts.js';
import { setSetting, setting } from '../storage/store.js';

/** `isOpen`: the editor was open. @typedef {{text: string, isOpen: boolean}} ShownDraft */

const KEY = 'consensus-lab.draft';

/** The text that belongs to the run which this page load continues. @returns {ShownDraft | null} */
export function loadDraft() {
  try {
    const { text, isShown, isOpen, address } = JSON.parse(setting(KEY, 'sessionStorage') ?? '{}');
    if (typeof text !== 'string') return null;
    // Versions up to 0.2.4 kept a script only here, and said whether the editor still showed it.
    if (isShown !== undefined) saveDraft({ kind: 'script', text }, null);
    const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
    const isOtherRun = navigation?.type === 'navigate' && ![address, ''].includes(location.hash);
    return isShown === false || isOtherRun ? null : { text, isOpen: isOpen === true };
  } catch {
    return null;
  }
}

/**
 * @param {object} options
 * @param {HTMLElement} options.button - offers the latest draft while the editor holds another run's script
 * @param {(text: string) => void} options.onRestore
 * @param {(words: string) => void} options.warn - reports, once, that the draft cannot be stored
 */
export function createDraftSaver({ button, onRestore, warn }) {
  let isRefused = false;
  const latest = () => listDrafts('script')[0];
  button.addEventListener('click', () => {
    const draft = latest();
    if (draft) onRestore(draft.text);
    else button.hidden = true;
  });
  return {
    /**
     * @param {string} text
     * @param {string | null} editOf - the text before this edit; null if all of it was replaced
     * @param {boolean} isWorthKeeping - false if the edit has only led back to a script that the user did not write
     */
    save(text, editOf, isWorthKeeping) {
      const isStored = saveDraft({ kind: 'script', text }, editOf);
      if (!isStored && !isRefused) warn('The browser cannot store this script. Copy it before you close the tab.');
      isRefused = !isStored;
      const saved = latest();
      if (!isWorthKeeping && saved?.text === text) discardDraft(saved.key);
    },
    /** @param {string | null} edited - the editor's text, or null if it is unedited @param {boolean} isOpen */
    noteShown(edited, isOpen) {
      button.hidden = edited !== null || !isOpen || !latest();
      // Remove the old text first, so that it is not restored if this write fails.
      setSetting(KEY, null, 'sessionStorage');
      if (edited !== null)
        setSetting(KEY, JSON.stringify({ text: edited, isOpen, address: location.hash }), 'sessionStorage');
    },
  };
}
