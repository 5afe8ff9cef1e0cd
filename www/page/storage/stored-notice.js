/**
 * The notice about a stored run that cannot be continued as it was. The run stays available for download.
 */

/** @typedef {{key: string, words: string, text: unknown, canOpen: boolean}} Problem */

/**
 * @param {Record<'container' | 'words' | 'goOn' | 'download' | 'forget' | 'later', HTMLElement>} parts
 * @param {{onOpen: (key: string) => void, onDiscard: (key: string) => void}} actions
 * @returns {(problem: Problem | null) => void}
 */
export function createStoredNotice(parts, { onOpen, onDiscard }) {
  /** @type {Problem | null} */
  let shown = null;
  let postponed = '';
  parts.goOn.addEventListener('click', () => shown && onOpen(shown.key));
  parts.forget.addEventListener('click', () => shown && onDiscard(shown.key));
  parts.download.addEventListener('click', () => download(shown?.text));
  parts.later.addEventListener('click', () => {
    postponed = shown?.key ?? '';
    parts.container.hidden = true;
  });
  return (problem) => {
    shown = problem;
    parts.container.hidden = problem === null || problem.key === postponed;
    parts.words.textContent = problem?.words ?? '';
    parts.goOn.hidden = !problem?.canOpen;
  };
}

/** @param {unknown} stored */
function download(stored) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([textOf(stored)], { type: 'text/plain' }));
  link.download = 'consensus-lab-run.txt';
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href));
}

/** @param {unknown} stored */
function textOf(stored) {
  if (typeof stored === 'string') return stored;
  try {
    return JSON.stringify(stored) ?? String(stored);
  } catch {
    return String(stored);
  }
}
