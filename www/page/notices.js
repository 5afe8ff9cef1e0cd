/**
 * The page's own messages. A toast answers what the user has just done, and goes by itself. A warning can come at any
 * time, even in a hidden tab, so it stays until it is dismissed.
 */

/** How long a toast is shown. */
const TOAST_MS = 6000;

/** @param {Record<'toast' | 'warning' | 'words' | 'dismiss', HTMLElement>} parts */
export function createNotices({ toast, warning, words, dismiss }) {
  let timer = 0;
  dismiss.addEventListener('click', () => {
    warning.hidden = true;
  });
  return {
    /** @param {string} text */
    notify(text) {
      toast.textContent = text;
      clearTimeout(timer);
      timer = window.setTimeout(() => toast.replaceChildren(), TOAST_MS);
    },
    /** @param {string} text */
    warn(text) {
      warning.hidden = false;
      words.textContent = text;
    },
    /** Takes back a warning that is no longer true. @param {string} text */
    retract(text) {
      if (words.textContent === text) warning.hidden = true;
    },
  };
}
