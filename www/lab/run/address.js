/**
 * The short addresses of tours, their chapters, and missions: `#raft/4-one-vote-each` and `#raft/4-one-vote-each/2`.
 * Their names begin with a digit, and a scenario's never does, so the page can tell them apart without a list.
 */

/** @typedef {import('../engine/messages.js').Tour} Tour */

/** Whether a URL fragment has the form of such an address. @param {string} fragment */
export function isGuideAddress(fragment) {
  return /^#\w+\/\d/.test(fragment);
}

/** @param {string} id - of a tour or a mission @param {number} [at] - the index of a chapter */
export function guideAddress(id, at = 0) {
  return at === 0 ? `#${id}` : `#${id}/${at + 1}`;
}

/**
 * Splits off the chapter, as it was written; '' if there is none.
 * @param {string} name - an address without its `#`, in which the protocol may be missing
 */
export function splitAddress(name) {
  const [, id = name, chapter = ''] = /^((?:\w+\/)?\d[^/]*-[^/]*)\/(.*)$/.exec(name) ?? [];
  return { id, chapter };
}

/** @param {Tour[]} tours @param {string} name - its id or its former one, with or without the protocol */
export function findTour(tours, name) {
  const fits = (/** @type {string} */ id) => id !== '' && (id === name || id.endsWith(`/${name}`));
  return tours.find(({ id, formerly }) => fits(id) || fits(formerly));
}

/** The index of the chapter that an address names. Throws if there is none. @param {Tour} tour @param {string} chapter */
export function chapterIndex({ title, chapters }, chapter) {
  if (chapter === '') return 0;
  if (/^\d+$/.test(chapter) && chapters[Number(chapter) - 1]) return Number(chapter) - 1;
  throw new Error(`The lesson “${title}” has no chapter “${chapter}”: expected 1 to ${chapters.length}.`);
}
